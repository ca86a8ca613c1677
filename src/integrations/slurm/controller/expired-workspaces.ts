// Cancels the notebooks and the editors of expired users. They are jobs, which would otherwise finish, but each is also a way in.
import type { Host } from '../../../host/host.ts';
import { hasExpired, settingsIn } from '../../../model/users.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Context } from '../../../reconcile/definition.ts';
import { jobRecords, outputOf } from '../commands.ts';

/** The names that src/jobs/workspaces gives to its jobs. */
const workspaceName = /^(notebook|workspace):/;
/** An expired user cannot submit, so a further look is needed only while the clock is not trusted. */
const intervalMs = 120_000;

/** Returns a maintenance step. The step rejects if slurmctld does not answer. */
export function expiredWorkspaces(trustedMs: Context['trustedMs'] | undefined) {
  let last = { uids: '', atMs: Number.NEGATIVE_INFINITY };
  return async (host: Host, view: ClusterView): Promise<void> => {
    const expired = settingsIn(view).users.filter(user => hasExpired(user, view.wallMs));
    const uids = expired.map(({ uid }) => uid).join();
    if (uids === last.uids && view.nowMs - last.atMs < intervalMs) return;
    const jobs = uids === '' ? [] : (await jobRecords(host, ['%U', '%A', '%j'], [`--user=${uids}`])).records;
    const workspaces = jobs.filter(([, , name = '']) => workspaceName.test(name));
    const nowMs = workspaces.length > 0 ? await trustedMs?.(host) : undefined;
    const doomed = workspaces
      .filter(([uid]) =>
        expired.some(user => String(user.uid) === uid && nowMs !== undefined && hasExpired(user, nowMs)),
      )
      .map(([, id = '']) => id);
    if (doomed.length > 0)
      await outputOf(host, 'cancelling the workspaces of expired users', ['scancel', '--quiet', ...doomed]);
    last = { uids, atMs: view.nowMs };
  };
}
