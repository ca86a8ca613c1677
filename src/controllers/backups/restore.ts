// Lists the backups and restores from them, for an administrator or for the user who owns the files.
import { normalize } from 'node:path';
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { answerOf, Task } from '../../integrations/restic/restic.ts';
import type { Backup, ImportStateRequest } from '../../model/backup.ts';
import { storageMembers } from '../../model/home.ts';
import { settingsIn as usersIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';

const snapshotShape = z.object({
  short_id: z.hex(),
  time: z.string(),
  hostname: z.string(),
  paths: z.array(z.string()),
  summary: z.object({ total_bytes_processed: z.number() }).optional(),
});

/** The snapshots that ClusterOS has made, newest first. @throws Error */
export async function snapshotsOf(host: Host, view: ClusterView) {
  const all = z.array(snapshotShape).parse(JSON.parse(await answerOf(host, view, 'list')));
  return all
    .filter(({ paths }) => paths.some(path => path.endsWith('/cluster.json')))
    .map(({ short_id: id, time, hostname, paths, summary }) => ({
      id,
      atMs: Date.parse(time),
      bytes: summary?.total_bytes_processed ?? 0,
      cluster: hostname,
      hasHomes: paths.length > 1,
      isOwn: [view.clusterId, ...view.formerClusters].includes(hostname),
    }))
    .sort((a, b) => b.atMs - a.atMs);
}

export interface Requester {
  readonly uid: number;
  /** The folder within which the requester may restore. */
  readonly home: string;
}

export const administrator: Requester = { uid: 0, home: '/home' };

/** Returns the user who has signed `expected` with munge(1), as SLURM's commands do. munged accepts each credential only once. @throws Error */
export async function signerOf(
  host: Host,
  view: ClusterView,
  credential: string,
  expected: string,
): Promise<Requester> {
  const { exitCode, stdout, stderr } = await host.run('unmunge', ['--numeric', '--keys=UID'], {
    input: credential,
    timeoutMs: commandTimeoutMs,
  });
  const [, uid, request = ''] = /^UID:\s+(\d+)\n\n(.*)$/s.exec(stdout) ?? [];
  if (exitCode !== 0 || uid === undefined) throw new Error(`cannot tell who you are: ${stderr.trim()}`);
  if (request !== expected) throw new Error('the credential is for another request');
  const user = usersIn(view)?.users.find(each => each.uid === Number(uid) && each.home.startsWith('/home/'));
  if (!user)
    throw new Error('only the users of the cluster can restore their own files: run the command with sudo');
  return user;
}

export const restoreTask = (host: Host, { uid }: Requester) => new Task(host, `restore-${uid}`);

/** Resolves with the backups in which the task looks for the path. @throws Error for the user */
export async function startRestore(
  host: Host,
  view: ClusterView,
  who: Requester,
  request: ImportStateRequest,
): Promise<readonly Backup[]> {
  const { uid, home } = who;
  const path = normalize(request.path).replace(/\/$/, '');
  if (!`${path}/`.startsWith(`${home}/`)) throw new Error(`you can restore only files in ${home}`);
  if (!storageMembers(view).some(({ id }) => id === view.self.id))
    throw new Error('only replicated home folders have backups');
  // In another cluster's backup, the same name may be somebody else.
  const visible = (await snapshotsOf(host, view)).filter(({ isOwn }) => isOwn || uid === 0);
  const snapshots = visible.filter(({ id }) => ['', id].includes(request.backup));
  if (snapshots.length === 0) throw new Error('there is no such backup: run "clusterctl backup list"');
  await restoreTask(host, who).start(
    view,
    'restore',
    view.self.ip,
    path,
    request.overwrite ? 'always' : 'never',
    String(request.dryRun),
    String(uid),
    home,
    ...snapshots.map(({ id }) => id),
  );
  return snapshots;
}
