// Lists the backups and restores from them, for an administrator or for the user who owns the files.
import { normalize } from 'node:path';
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { answerOf, Task } from '../../integrations/restic/restic.ts';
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

const requestShape = z.discriminatedUnion('verb', [
  z.object({ verb: z.enum(['list', 'status']) }),
  z.object({
    verb: z.literal('restore'),
    path: z.string().regex(/^\/[^\0]*$/),
    snapshot: z.string().default(''),
    overwrite: z.boolean(),
    dryRun: z.boolean(),
  }),
]);

interface Requester {
  readonly uid: number;
  /** The folder within which the requester may restore. */
  readonly home: string;
}

export const administrator: Requester = { uid: 0, home: '/home' };

/** Reads a request that a user has signed with munge(1), as SLURM's commands do. munged accepts each credential only once. @throws Error */
export async function signedRequest(
  host: Host,
  view: ClusterView,
  credential: string,
): Promise<readonly [Requester, string]> {
  const { exitCode, stdout, stderr } = await host.run('unmunge', ['--numeric', '--keys=UID'], {
    input: credential,
    timeoutMs: commandTimeoutMs,
  });
  const [, uid, request = ''] = /^UID:\s+(\d+)\n\n(.*)$/s.exec(stdout) ?? [];
  if (exitCode !== 0 || uid === undefined) throw new Error(`cannot tell who you are: ${stderr.trim()}`);
  const user = usersIn(view)?.users.find(each => each.uid === Number(uid) && each.home.startsWith('/home/'));
  if (!user)
    throw new Error('only the users of the cluster can restore their own files: run the command with sudo');
  return [user, request];
}

/** Answers with JSON. @throws Error for the user */
export async function restoreAnswer(
  host: Host,
  view: ClusterView,
  { uid, home }: Requester,
  text: string,
): Promise<string> {
  const request = requestShape.parse(JSON.parse(text));
  const task = new Task(host, `restore-${uid}`);
  if (request.verb !== 'restore')
    return JSON.stringify(await (request.verb === 'list' ? snapshotsOf(host, view) : task.status()));
  const path = normalize(request.path).replace(/\/$/, '');
  if (!`${path}/`.startsWith(`${home}/`)) throw new Error(`you can restore only files in ${home}`);
  if (!storageMembers(view).some(({ id }) => id === view.self.id))
    throw new Error('only replicated home folders have backups');
  // In another cluster's backup, the same name may be somebody else.
  const visible = (await snapshotsOf(host, view)).filter(({ isOwn }) => isOwn || uid === 0);
  const snapshots = visible.filter(({ id }) => ['', id].includes(request.snapshot));
  if (snapshots.length === 0) throw new Error('there is no such backup: run "clusterctl home backup list"');
  await task.start(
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
  return JSON.stringify(snapshots);
}
