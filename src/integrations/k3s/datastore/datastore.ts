// Moves a server's datastore aside, or resets the datastore so that this server is its only member. Never deletes a datastore: old ones are
// renamed and kept in the same folder.
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { copyTimeoutMs, resetTimeoutMs } from '../limits.ts';
import { files, folders } from '../names.ts';
import { errorFrom } from '../node/failures.ts';
import { forgetKubelet, writeConfig } from '../node/local-k3s.ts';
import { runFreely } from '../node/service-unit.ts';
import { commitWholeLog } from './etcd-log.ts';

/** Renames the datastore and its credentials, because a server that still has them cannot join. */
export async function setAside(host: Host, nowMs: number): Promise<void> {
  await host.rename(folders.database, `${folders.database}.before-${nowMs}`);
  await forgetKubelet(host);
  for (const name of ['cred', 'tls'])
    await host.rename(`${folders.data}/server/${name}`, `${folders.data}/server/${name}.before-${nowMs}`);
}

/**
 * Resets the cluster: makes this server the only etcd member, at its current address. The datastore either keeps its data or is restored
 * from `snapshot`. A copy of the old datastore is kept in `db.before-LABEL`. After a crash, call this again with the same label.
 * k3s must not be running.
 * @param snapshot name of a snapshot; empty to keep the current data
 * @throws ServiceError
 */
export async function resetDatastore(host: Host, label: string, snapshot: string): Promise<void> {
  await copyOnce(host, folders.database, `${folders.database}.before-${label}`);
  // Remove the flag file, because k3s refuses to reset again while it exists. k3s writes the file before it resets etcd (k3s, pkg/etcd,
  // Reset), so even an interrupted reset leaves it behind. Repeating the reset is harmless.
  await host.removeFile(`${folders.database}/reset-flag`);
  if (snapshot === '') await commitWholeLog(host);
  // k3s refuses to reset if its configuration specifies a server to join (k3s, pkg/cli/server).
  await writeConfig(
    host,
    (await textOrEmpty(host, files.config)).replace(/^server: .*$/m, 'cluster-init: true'),
  );
  const restore = snapshot === '' ? [] : [`--cluster-reset-restore-path=${folders.snapshots}/${snapshot}`];
  const command = ['k3s', 'server', '--cluster-reset', ...restore];
  const { exitCode, stdout, stderr } = await runFreely(host, 'reset', command, resetTimeoutMs);
  const output = `${stdout}${stderr}`;
  if (exitCode !== 0 || !/membership has been reset|cluster-reset was successfully performed/i.test(output))
    throw errorFrom('k3s server --cluster-reset', output);
}

/**
 * Copies a folder atomically. Does nothing if `to` already exists, or if `from` is empty or missing (for example, after the disk was
 * replaced).
 */
async function copyOnce(host: Host, from: string, to: string): Promise<void> {
  if ((await host.listFolder(to)).length > 0 || (await host.listFolder(from)).length === 0) return;
  const unfinished = `${to}.unfinished`;
  for (const [program, ...args] of [
    ['rm', '-rf', '--', unfinished],
    ['cp', '--archive', '--reflink=auto', '--', from, unfinished],
    ['sync', '--file-system', unfinished],
  ] as const) {
    await runChecked(host, program, args, {
      timeoutMs: copyTimeoutMs,
      explain: ({ stderr }) =>
        new ServiceError(newProblem('datastore-not-copied', { path: to, output: stderr }), {
          hasWaited: true,
        }),
    });
  }
  await host.rename(unfinished, to);
}
