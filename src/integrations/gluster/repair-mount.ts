// A second mount of the replicated home folders, which does not depend on /home. The agent uses the mount to create home folders, and an
// administrator to repair them.
import { confMark, isGenerated, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { mountTimeoutMs } from '../../host/limits.ts';
import { readScript } from '../../host/scripts.ts';
import { systemctl } from '../../host/systemd.ts';
import { messageOf } from '../../model/service-error.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { mountOptions } from './consistency.ts';
import { glusterTimeoutMs, takeoverMs } from './limits.ts';
import { files, volumeName } from './names.ts';

/** The agent has a mount of its own, so that it never unmounts the one that an administrator has just started. */
const mountPoints = [files.repair, files.agentMount];
const unitOf = (mountPoint: string) => `${mountPoint.slice(1).replaceAll('/', '-')}.mount`;
const fileOf = (mountPoint: string) => `/etc/systemd/system/${unitOf(mountPoint)}`;

export const repairUnits = mountPoints.map(unitOf);

/** Installs the units without starting them. */
export async function installRepairMount(host: Host, ip: string): Promise<void> {
  for (const each of mountPoints) await install(host, ip, each);
}

async function install(host: Host, ip: string, mountPoint: string): Promise<void> {
  const text = `${confMark}
[Unit]
Description=Home folders of the cluster, with full access for root
After=glusterd.service

[Mount]
What=${ip}:/${volumeName}
Where=${mountPoint}
Type=glusterfs
Options=${mountOptions.join()},no-root-squash=yes,_netdev,nosuid,nodev,noexec
TimeoutSec=${mountTimeoutMs / 1000}
`;
  const former = await textOf(host, fileOf(mountPoint));
  if (former === text) return;
  await host.writeFile(fileOf(mountPoint), text, { mode: 0o644 });
  // systemd finds a new unit file on its own, but not a changed one.
  if (former !== undefined) await systemctl(host, 'daemon-reload');
}

/** @throws ServiceError while the mount is in use */
export async function removeRepairMount(host: Host): Promise<void> {
  for (const each of mountPoints) {
    if (!(await isGenerated(host, fileOf(each)))) continue;
    await systemctl(host, 'stop', unitOf(each));
    await host.removeFile(fileOf(each));
  }
}

/** A command, which runs in the top folder of the mount. */
export type Change = readonly [what: string, ...command: string[]];

/**
 * Makes the changes in order, and continues after one has failed, unless it hung. Resolves with a message for each failure.
 * @param fenced runs one change (`Coordinator.change`)
 * @throws Waiting
 */
export async function changeAsRoot(
  host: Host,
  changes: readonly Change[],
  fenced: <T>(work: () => Promise<T>) => Promise<T>,
): Promise<readonly string[]> {
  const unit = unitOf(files.agentMount);
  const problems: string[] = [];
  try {
    await fenced(() => systemctl(host, 'start', unit));
    for (const [what, ...command] of changes) {
      const inMount = [
        'sh',
        '-c',
        readScript(new URL('./in-mount.sh', import.meta.url)),
        'sh',
        files.agentMount,
      ];
      // timeout(1) also ends the script's children, and does so even if the agent has died.
      const limited = ['--signal=KILL', String(glusterTimeoutMs / 1000), ...inMount, ...command];
      const { exitCode, stderr } = await fenced(() =>
        host.run('timeout', limited, { timeoutMs: takeoverMs }),
      );
      if (exitCode < 0) throw new Error(`cannot ${what}: the home folders do not respond`);
      if (exitCode > 0) problems.push(`cannot ${what}: ${stderr.trim().split('\n').at(-1)}`);
    }
  } catch (error) {
    if (error instanceof Waiting) throw error;
    problems.push(messageOf(error));
  } finally {
    await systemctl(host, 'stop', unit);
  }
  return problems;
}
