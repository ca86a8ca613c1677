// What a machine needs in order to store and serve a copy of the shared folders. Each text continues the name of the machine.
import { dirname } from 'node:path';
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { failureUnconfined, runUnconfined } from '../../host/systemd.ts';
import { copiesFolder, storagePackages } from '../../model/home.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { hasOwnExports } from '../nfs/server.ts';
import { drbdOf, isUsableDrbd, loadedDrbd } from './kernels.ts';

const programs = ['conntrack', 'drbdsetup', 'mkfs.xfs', 'rpc.nfsd'];

async function unloadedModules(host: Host): Promise<readonly string[]> {
  const types = (await textOrEmpty(host, '/proc/filesystems')).split(/\s+/);
  const hasDrbd = (await textOf(host, '/proc/drbd')) !== undefined;
  return [...(hasDrbd ? [] : ['drbd']), ...['nfsd', 'xfs'].filter(each => !types.includes(each))];
}

/** @throws ServiceError */
export async function loadModules(host: Host): Promise<void> {
  const names = await unloadedModules(host);
  if (names.length > 0) await runUnconfined(host, ['modprobe', '--all', ...names]);
}

/** Says what no package of ours can change; undefined if there is nothing. Needs root. */
export async function machineObstacle(host: Host): Promise<Problem | undefined> {
  if ((await textOf(host, '/run/systemd/container')) !== undefined) return newProblem('no-own-kernel');
  if (await hasOwnExports(host)) return newProblem('own-exports');
  const hasResources = (await host.listFolder('/etc/drbd.d')).some(name => name.endsWith('.res'));
  if (hasResources) return newProblem('own-drbd');
  const version = (await loadedDrbd(host)) ?? (await drbdOf(host));
  if (version !== undefined && !isUsableDrbd(version)) return newProblem('drbd-unusable', { version });
  const names = await unloadedModules(host);
  // The agent's sandbox hides the modules.
  const probe = ['modprobe', '--dry-run', '--all', ...names];
  if (names.length > 0 && (await failureUnconfined(host, probe, 30)) !== undefined)
    return newProblem('modules-missing', { names: names.join(', ') });
  return undefined;
}

/** Says why the machine can have no copy on any disk; undefined if it can. */
export async function softwareObstacle(host: Host): Promise<Problem | undefined> {
  const found = await Promise.all(programs.map(each => host.which(each)));
  return found.includes(undefined)
    ? newProblem('storage-programs-missing', { packages: storagePackages.join(' ') })
    : await machineObstacle(host);
}

/** Says why the system disk can have no copy; undefined if it can. ZFS, for one, only pretends to reserve space. */
export async function systemDiskObstacle(host: Host): Promise<Problem | undefined> {
  const folder = (await host.sizeOf(copiesFolder)) ? copiesFolder : dirname(copiesFolder);
  const { stdout } = await host.run('stat', ['--file-system', '--format=%T', folder], {
    timeoutMs: commandTimeoutMs,
  });
  const type = stdout.trim();
  return ['', 'ext2/ext3', 'xfs', 'btrfs'].includes(type)
    ? undefined
    : newProblem('cannot-reserve', { type });
}
