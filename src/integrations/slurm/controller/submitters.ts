// Keeps some jobs out of the queue: those of removed or expired users, and those of UIDs that are not the same person on all members.
// SLURM knows a job's owner only by the UID, so such a job would run as somebody else. job_submit.lua reads the list.
import { confMark, keepFiles } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { type Account, clashOf, isPerson } from '../../../model/accounts.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import { hasExpired, removedUsers, settingsIn } from '../../../model/users.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { surveyAccounts } from '../../../reconcile/survey.ts';
import { outputOf, squeue } from '../commands.ts';
import { files } from '../names.ts';

/** Until the next look, the Prolog stops the jobs of a new account. */
const intervalMs = 120_000;

/** Returns the owner's UID and the ID of each job. An array counts once. @throws ServiceError */
export async function queuedJobs(
  host: Host,
): Promise<readonly { readonly uid: number; readonly id: string }[]> {
  const lines = new Set((await squeue(host, '--all', '--format', '%U %F')).match(/^\d+ \d+(?=\n)/gm));
  return [...lines].map(line => line.split(' ')).map(([uid, id = '']) => ({ uid: Number(uid), id }));
}

/** Returns a maintenance step that tells job-submit.lua whose jobs to refuse. The step rejects if it cannot write that list. */
export function submitterWatch(counterparts: Counterparts) {
  /** A member that does not answer still has the accounts that it had. */
  const survey = new Map<string, readonly Account[]>();
  let last = { goal: '', atMs: Number.NEGATIVE_INFINITY };
  return async (host: Host, view: ClusterView): Promise<void> => {
    const states = view.nodes.map(({ name, reports }) => [
      name,
      reports.find(each => each.service === 'users')?.settingsVersion,
    ]);
    const expired = settingsIn(view).users.filter(user => hasExpired(user, view.wallMs));
    const goal = JSON.stringify([view.settings.users?.version, states, expired.length]);
    if (goal === last.goal && view.nowMs - last.atMs < intervalMs) return;
    const uids = () => [
      ...new Set(
        [...survey.values()]
          .flat()
          .filter(each => each.isLocal && isPerson(each.id))
          .map(({ id }) => id),
      ),
    ];
    for (const [name, accounts] of await surveyAccounts(view, counterparts, uids().map(String)))
      survey.set(name, accounts);
    for (const name of survey.keys()) if (!view.nodes.some(each => each.name === name)) survey.delete(name);
    const removed = removedUsers(settingsIn(view));
    const lines = [
      ...removed.map(({ uid, name }) => `${uid} ${name} was removed from the cluster`),
      ...expired.map(
        ({ uid, name, expires = '' }) => `${uid} ${problemText('account-expired', { name, date: expires })}`,
      ),
      ...uids().flatMap(uid => {
        const clash = clashOf(survey, uid);
        return clash === undefined ? [] : `${uid} ${problemText('uid-clash', { clash })}`;
      }),
    ];
    await keepFiles(host, {
      [files.refusedUsers]: lines.length === 0 ? undefined : `${confMark}\n${lines.join('\n')}\n`,
    });
    const doomed =
      removed.length === 0
        ? []
        : (await queuedJobs(host)).filter(job => removed.some(({ uid }) => uid === job.uid));
    if (doomed.length > 0)
      await outputOf(host, 'cancelling the jobs of removed users', [
        'scancel',
        '--quiet',
        ...doomed.map(({ id }) => id),
      ]);
    last = { goal, atMs: view.nowMs };
  };
}
