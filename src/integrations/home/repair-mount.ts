// A second mount of the replicated home folders, on which root keeps its privileges. GlusterFS allows this only on a storage member that
// mounts from its own address. The agent uses the mount to create home folders, and an administrator to repair them.
import { basename } from 'node:path';
import { confMark, isGenerated, textOf } from '../file-text.ts';
import type { Host } from '../host.ts';
import { ServiceError } from '../service-error.ts';
import { isActive, systemctl } from '../systemd.ts';
import { glusterTimeoutMs, mountTimeoutMs } from './limits.ts';
import { files, volumeName } from './names.ts';

const unit = basename(files.repairUnit);

/** Installs the unit without starting it. */
export async function installRepairMount(host: Host, ip: string): Promise<void> {
  const text = `${confMark}
[Unit]
Description=Home folders of the cluster, with full access for root
After=glusterd.service

[Mount]
What=${ip}:/${volumeName}
Where=${files.repair}
Type=glusterfs
Options=no-root-squash=yes,_netdev,nosuid,nodev,noexec
TimeoutSec=${mountTimeoutMs / 1000}
`;
  const former = await textOf(host, files.repairUnit);
  if (former === text) return;
  await host.writeFile(files.repairUnit, text, { mode: 0o644 });
  // systemd finds a new unit file on its own, but not a changed one.
  if (former !== undefined) await systemctl(host, 'daemon-reload');
}

/** @throws ServiceError while the mount is in use */
export async function removeRepairMount(host: Host): Promise<void> {
  if (!(await isGenerated(host, files.repairUnit))) return;
  await systemctl(host, 'stop', unit);
  await host.removeFile(files.repairUnit);
}

/** A shell script and its arguments. It runs in the top folder of the mount. */
export type Change = readonly [what: string, script: string, ...args: string[]];

/** Makes the changes in order, and continues after a failure. Resolves with a message for each failure. @throws ServiceError */
export async function changeAsRoot(host: Host, changes: readonly Change[]): Promise<readonly string[]> {
  const wasMounted = await isActive(host, unit);
  await systemctl(host, 'start', unit);
  const problems: string[] = [];
  try {
    for (const [what, script, ...args] of changes) {
      // mount.glusterfs can report success without a mount. The changes must not go to the local disk then.
      const inMount = `cd ${files.repair}; mountpoint . >&2; ${script}`;
      const { exitCode, stderr } = await host.run('sh', ['-ec', inMount, 'sh', ...args], {
        timeoutMs: glusterTimeoutMs,
      });
      if (exitCode < 0) throw new ServiceError('home-unavailable', false, `cannot ${what}: ${stderr}`);
      if (exitCode > 0) problems.push(`cannot ${what}: ${stderr.trim().split('\n').at(-1)}`);
    }
  } finally {
    // Leave the mount alone if an administrator is using it.
    if (!wasMounted) await systemctl(host, 'stop', unit);
  }
  return problems;
}
