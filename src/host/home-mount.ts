// Observes the file system that is mounted at /cluster.

import { probeFolder, sharedFolder, storageInUse } from '../model/home.ts';
import { newProblem } from '../model/problems/catalogue.ts';
import { ServiceError } from '../model/service-error.ts';
import type { Shared } from '../model/tasks.ts';
import type { ClusterView } from '../model/view.ts';
import { isGenerated } from './file-text.ts';
import type { Host } from './host.ts';
import { homeAnswerTimeoutMs } from './limits.ts';
import { mountAt } from './mounts.ts';
import { runChecked } from './run-checked.ts';

export const homeUnit = 'cluster.mount';

/** True if /cluster is the shared file system rather than a local disk. */
export const isMounted = async (host: Host): Promise<boolean> =>
  (await presentMount(host)) !== undefined && (await isGenerated(host, homeMountUnit));

/**
 * The file system that is mounted at /cluster, if any. Reads only the kernel's mount table, because accessing the folder can hang.
 */
export async function presentMount(host: Host): Promise<Present | undefined> {
  const mount = await mountAt(host, sharedFolder);
  return mount && { source: mount.source, type: mount.type };
}

export type Present = { readonly source: string; readonly type: string };

export interface Space {
  readonly freeBytes: number;
  readonly usedBytes: number;
}

/** Queries the mounted file system. @throws ServiceError if the storage is not responding */
export async function spaceInHome(host: Host): Promise<Space> {
  const args = ['--file-system', '--format', '%a %f %b %S', sharedFolder];
  const stdout = await runChecked(host, 'stat', args, {
    timeoutMs: homeAnswerTimeoutMs,
    explain: () => new ServiceError(newProblem('home-silent')),
  });
  const [available = 0, free = 0, all = 0, blockBytes = 0] = stdout.split(' ').map(Number);
  return { freeBytes: available * blockBytes, usedBytes: (all - free) * blockBytes };
}

/**
 * Syncs one byte to the member's own file. Resolves with the reason if that fails, and with undefined otherwise.
 * @throws ServiceError if the storage is not responding
 */
export async function writeFailure(host: Host, member: string): Promise<string | undefined> {
  // The folder belongs to nobody, so do not follow a link in it.
  const flags = ['oflag=nofollow,nonblock', 'conv=fsync,notrunc'];
  const args = ['if=/dev/zero', `of=${probeFolder}/${member}`, 'bs=1', 'count=1', 'status=none', ...flags];
  const { exitCode, stderr } = await host.run('dd', args, {
    timeoutMs: homeAnswerTimeoutMs,
    env: { LC_ALL: 'C' },
  });
  if (exitCode === 0) return undefined;
  const why = exitCode < 0 ? 'no response' : stderr.trim().split('\n')[0]?.replace(/.*: /, '') || 'failed';
  // Full home folders must not stop the cluster.
  if (/^(No space left|Disk quota|No such file|Permission denied)/.test(why))
    return spaceInHome(host).then(() => undefined);
  return why;
}

export const homeMountUnit = `/etc/systemd/system/${homeUnit}`;

/** Tells a task where the shared folders are. */
export const sharedIn = (view: ClusterView): Shared => ({
  folder: sharedFolder,
  isMount: storageInUse(view) !== 'none',
});
