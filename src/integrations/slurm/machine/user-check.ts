// Checks that users have the same UID on all machines. SLURM identifies a job's owner by UID, but the same UID can belong to different
// users on different machines. At most once a minute, each worker compares the owners of queued jobs with its local accounts.

import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import type { AnswerTo } from '../../../model/requests.ts';
import { someOf } from '../../../model/text.ts';
import { removedUsers, settingsIn } from '../../../model/users.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { squeue } from '../commands.ts';
import { queueUsersMax, userCheckMs, usersShownMax } from '../limits.ts';
import { controllerNode, isControllerReady } from '../plan/candidates.ts';
import { every } from './interval.ts';

/** Resolves with the report fields that describe a problem, if any. Rejects with a ServiceError if the users cannot be checked. */
type Check = (host: Host, view: ClusterView) => Promise<Partial<ServiceReport>>;

/** On the controller: the users who have jobs in the queue, and their user names on this machine. */
export class QueueUsers {
  readonly #isDue = every(userCheckMs);
  users: AnswerTo<'slurm.queueUsers'> = [];

  /** Finds owners of queued jobs who have no account on this machine. */
  readonly check: Check = async (host, view) => {
    if (this.#isDue(view.nowMs)) {
      // For a very long queue, the output is truncated, so the last line may be incomplete.
      const listed = (await squeue(host, '--format', '%U')).match(/\d+(?=\s*\n)/g) ?? [];
      const uids = [...new Set(listed)].sort((a, b) => Number(a) - Number(b)).slice(0, queueUsersMax);
      const names = new Map((await entriesOf(host, 'passwd', uids)).map(([name, , uid]) => [uid, name]));
      this.users = uids.map(uid => ({ uid, name: names.get(uid) ?? '' }));
    }
    // Their jobs have just been cancelled.
    const removed = removedUsers(settingsIn(view)).map(({ uid }) => String(uid));
    this.users = this.users.filter(({ uid }) => !removed.includes(uid));
    const unknown = this.users.filter(({ name }) => name === '').map(({ uid }) => uid);
    if (unknown.length === 0) return {};
    return { problems: [newProblem('uid-unknown', { uids: summaryOf(unknown) })] };
  };
}

/** On a worker: returns a function that compares the owners of queued jobs with this machine's users. */
export function userWatch(counterparts: Counterparts): Check {
  let isDue = every(userCheckMs);
  let found: readonly string[] = [];
  let usersVersion: number | undefined;
  return async (host, view) => {
    // The users controller reports on the users of the cluster, also while it is still creating or deleting one.
    if (usersVersion !== view.settings.users?.version) {
      found = [];
      isDue = every(userCheckMs);
    }
    usersVersion = view.settings.users?.version;
    const controller = controllerNode(view);
    if (!controller || controller.id === view.self.id) return {};
    if (isControllerReady(view) && isDue(view.nowMs)) {
      const answer = await counterparts.ask(controller, 'slurm.queueUsers', null);
      if (answer !== undefined)
        found = await differences(
          host,
          answer.filter(({ uid }) => !(uid in settingsIn(view).issued)),
          [controller.name, view.self.name],
        );
    }
    if (found.length === 0) return {};
    return { problems: [newProblem('uid-differs', { differences: summaryOf(found) })] };
  };
}

const summaryOf = (texts: readonly string[]) => someOf(texts, { shownMax: usersShownMax, separator: '; ' });

/** Describes each user whose UID on this machine differs from their UID on the controller. */
async function differences(
  host: Host,
  queued: AnswerTo<'slurm.queueUsers'>,
  [there, here]: readonly [string, string],
): Promise<readonly string[]> {
  // A name becomes an argument of getent.
  const users = queued.filter(({ name }) => /^\w[\w.@$-]*$/.test(name));
  const names = users.map(({ name }) => name);
  const own = new Map((await entriesOf(host, 'passwd', names)).map(([name, , uid]) => [name, uid]));
  return users
    .filter(({ uid, name }) => own.get(name) !== uid)
    .map(({ uid, name }) => `${name} has UID ${uid} on ${there} and ${own.get(name) ?? 'no UID'} on ${here}`);
}
