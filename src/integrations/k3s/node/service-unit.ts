// Runs k3s as our own systemd unit, or as an operator's unit with our drop-in. The agent does not wait for the unit to start, because the
// wait would never end if k3s had a bad token (k3s, install.sh: Type=notify, TimeoutStartSec=0). The agent, not systemd, decides whether to
// restart k3s after an exit, because a restart does not fix every failure.
import { dirname } from 'node:path';
import { textOf, textOrEmpty } from '../../../host/file-text.ts';
import type { Host, Outcome } from '../../../host/host.ts';
import { outputBytesMax, systemdReloadTimeoutMs } from '../../../host/limits.ts';
import { evictUsers } from '../../../host/port-holders.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { runInUnit } from '../../../host/systemd.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError, unexpected } from '../../../model/service-error.ts';
import { commandTimeoutMs, k3sMemoryGibMax, logTailLines, stopPollMs, stopTimeoutMs } from '../limits.ts';
import { apiPort, etcdPorts, folders, kubeletPort, localPorts } from '../names.ts';
import { enableImageSync, removeDamagedPrograms, removeEmptied } from './power-cut.ts';
import { prepareUserNamespaces } from './user-namespaces.ts';

export type Kind = 'server' | 'agent';

export const unitOf = (kind: Kind) => (kind === 'server' ? 'k3s' : 'k3s-agent');
const mark = '# Written by ClusterOS.';
/**
 * This file exists only while the agent allows k3s to run. The unit does not start without the file, so even an enabled unit cannot start
 * before the agent at boot.
 */
const leaveFile = (kind: Kind) => `/run/clusteros/k3s-${kind}.may-start`;
const unitFile = (kind: Kind) => `/etc/systemd/system/${unitOf(kind)}.service`;
const dropInFile = (kind: Kind) => `${unitFile(kind)}.d/10-clusteros.conf`;

/** True if k3s is running as `kind`, regardless of how it was started. */
export async function isRunning(host: Host, kind: Kind): Promise<boolean> {
  const isUp = async () =>
    ['active', 'activating', 'reloading', 'deactivating'].includes(
      await propertyOf(host, kind, 'ActiveState'),
    );
  if (await isUp()) return true;
  // The unit stays inactive while its start waits in the queue of systemd, which takes seconds on a busy machine.
  const isQueued = /^[1-9]/.test(await propertyOf(host, kind, 'Job'));
  return isQueued || (await isUp());
}

/** systemd's ID of the last start of k3s; empty if there was none. */
export const invocationOf = (host: Host, kind: Kind): Promise<string> =>
  propertyOf(host, kind, 'InvocationID');

/** The k3s log since the last start, newest line last; empty when there is no log. */
export async function logOf(host: Host, kind: Kind): Promise<string> {
  const invocation = await invocationOf(host, kind);
  if (invocation === '') return '';
  const asked = [`_SYSTEMD_INVOCATION_ID=${invocation}`, `--lines=${logTailLines}`, '--output=cat'];
  const { stdout } = await host.run('journalctl', [...asked, '--quiet', '--no-pager'], {
    timeoutMs: commandTimeoutMs,
  });
  return stdout;
}

async function propertyOf(host: Host, kind: Kind, name: string): Promise<string> {
  const unit = `${unitOf(kind)}.service`;
  const { stdout, hasTimedOut } = await systemctl(host, 'show', '--value', `--property=${name}`, unit);
  if (hasTimedOut) throw new ServiceError(newProblem('systemd-slow', { unit }), { hasWaited: true });
  return stdout.trim();
}

/**
 * Starts k3s without waiting for it to become ready.
 * @throws ServiceError when it cannot be started
 */
export async function startK3s(host: Host, kind: Kind): Promise<void> {
  const program = await host.which('k3s');
  if (program === undefined) throw missingK3s();
  await removeEmptied(host);
  await removeDamagedPrograms(host, folders.data);
  // If users cannot reach the programs that k3s unpacks, kubectl unpacks them again into each home.
  for (const each of [dirname(folders.data), folders.data]) await host.ensureFolder(each, { mode: 0o755 });
  await enableImageSync(host);
  await prepareUserNamespaces(host);
  await host.ensureFolder('/run/clusteros', { mode: 0o755 });
  await evictUsers(host, [apiPort, ...etcdPorts, kubeletPort, ...localPorts]);
  await startUnit(host, kind, program);
}

/** Writes our drop-in, and the unit itself unless the operator has provided one. */
async function startUnit(host: Host, kind: Kind, program: string): Promise<void> {
  const name = `${unitOf(kind)}.service`;
  const unitFolders = ['/etc/systemd/system', '/usr/local/lib/systemd/system', '/usr/lib/systemd/system'];
  const units = await Promise.all(unitFolders.map(folder => textOf(host, `${folder}/${name}`)));
  const isOwn = units.every(text => text === undefined || text.startsWith(mark));
  if (isOwn) await host.writeFile(unitFile(kind), unitText(kind, program), { mode: 0o644 });
  await host.ensureFolder(`${unitFile(kind)}.d`, { mode: 0o755 });
  await host.writeFile(dropInFile(kind), dropInText(kind), { mode: 0o644 });
  await commanded(host, 'systemctl', ['daemon-reload'], systemdReloadTimeoutMs);
  await host.writeFile(leaveFile(kind), '', { mode: 0o644 });
  // Reset systemd's start counter, so that a failed unit does not hit the start limit.
  await systemctl(host, 'reset-failed', name);
  await commanded(host, 'systemctl', ['start', '--no-block', name]);
}

/** The kubelet does not start without our getsubids, not even for a reset of the datastore. */
const pathSetting = `Environment=PATH=${folders.ownPrograms}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`;

const dropInText = (kind: Kind) => `${mark}
[Unit]
# Without the agent's settings, k3s would create a separate cluster.
ConditionPathExists=${leaveFile(kind)}
After=network-online.target wait-for-tailscale.service
[Service]
# The agent decides whether to restart k3s, because a restart does not fix a bad token.
Restart=no
# k3s must not take the memory of jobs. Go collects its garbage harder before the kernel would end it. Pods have a limit of their own.
MemoryMax=${k3sMemoryGibMax}G
Environment=GOMEMLIMIT=${k3sMemoryGibMax - 1}GiB
${pathSetting}
# containerd must not unpack device nodes from an image. A user could open one for a disk through /proc/PID/root of her own pod.
DevicePolicy=closed
DeviceAllow=char-* rw
DeviceAllow=block-* rw
DeviceAllow=char-nvidia* rwm
DeviceAllow=/dev/console rwm
DeviceAllow=/dev/ptmx rwm
`;

/** The unit file as written by the k3s installer. The drop-in contains our changes. */
const unitText = (kind: Kind, program: string) => `${mark}
[Unit]
Description=Kubernetes (k3s ${kind}), managed by ClusterOS
Documentation=https://docs.k3s.io
Wants=network-online.target
After=network-online.target

[Service]
Type=notify
# Containers keep running while k3s restarts.
KillMode=process
Delegate=yes
LimitNOFILE=1048576
LimitNPROC=infinity
LimitCORE=infinity
TasksMax=infinity
TimeoutStartSec=0
ExecStartPre=-/sbin/modprobe br_netfilter
ExecStartPre=-/sbin/modprobe overlay
ExecStart=${program} ${kind}
`;

/**
 * Stops k3s, but not its containers. Resolves when k3s has stopped.
 * @throws ServiceError when it does not stop in time
 */
export async function stopK3s(host: Host, kind: Kind): Promise<void> {
  await host.removeFile(leaveFile(kind));
  await systemctl(host, 'stop', '--no-block', `${unitOf(kind)}.service`);
  const limits = { timeoutMs: stopTimeoutMs, pollMs: stopPollMs };
  if (await waitUntil(host, limits, async () => !(await isRunning(host, kind)))) return;
  throw new ServiceError(newProblem('k3s-does-not-stop', { kind }), { hasWaited: true });
}

/** Stops k3s and its containers. @throws ServiceError when k3s does not stop in time */
export async function stopWithContainers(host: Host, kind: Kind): Promise<void> {
  await stopK3s(host, kind);
  // Containers run in a separate slice, and keep running when k3s stops (kubernetes.io, cgroup v2).
  for (const each of [`${unitOf(kind)}.service`, 'kubepods.slice'])
    await systemctl(host, 'kill', '--kill-who=all', '--signal=SIGKILL', each);
  const killAll = await host.which('k3s-killall.sh');
  if (killAll !== undefined) await runFreely(host, 'killall', [killAll], stopTimeoutMs);
}

/**
 * Runs a program outside the agent's own unit, because that unit's sandbox blocks operations such as unmounting. Only one program with a
 * given `name` can run at a time.
 */
export async function runFreely(
  host: Host,
  name: string,
  [program = '', ...args]: readonly string[],
  timeoutMs: number,
): Promise<Outcome> {
  const logFile = `/run/clusteros-k3s-${name}.log`;
  await host.writeFile(logFile, '', { mode: 0o600 });
  const unit = {
    unit: `clusteros-k3s-${name}`,
    type: 'oneshot',
    properties: [`StandardOutput=append:${logFile}`, pathSetting],
  } as const;
  const path = (await host.which(program)) ?? program;
  const outcome = await runInUnit(host, [path, ...args], unit, { timeoutMs });
  const { text: stdout } = await host.readEnd(logFile, outputBytesMax);
  await host.removeFile(logFile);
  // If the program has run, its own output explains a failure better than systemd's message does.
  return stdout === '' ? outcome : { ...outcome, stdout, stderr: '' };
}

/** Removes the unit and the drop-in that ClusterOS has written. */
export async function forgetUnit(host: Host, kind: Kind): Promise<void> {
  if ((await textOrEmpty(host, unitFile(kind))).startsWith(mark)) await host.removeFile(unitFile(kind));
  await host.removeFile(dropInFile(kind));
  // rmdir leaves a folder that has drop-ins of the machine's owner.
  await host.run('rmdir', [`${unitFile(kind)}.d`], { timeoutMs: commandTimeoutMs });
  await host.run('systemctl', ['daemon-reload'], { timeoutMs: systemdReloadTimeoutMs });
}

export function missingK3s(): ServiceError {
  return new ServiceError(newProblem('k3s-missing'), {
    isPermanent: true,
  });
}

const systemctl = (host: Host, ...args: readonly string[]) =>
  host.run('systemctl', args, { timeoutMs: commandTimeoutMs });

/** @throws ServiceError when the command fails */
async function commanded(
  host: Host,
  program: string,
  args: readonly string[],
  timeoutMs = commandTimeoutMs,
): Promise<void> {
  await runChecked(host, program, args, {
    timeoutMs,
    explain: ({ stderr, stdout }) =>
      unexpected(`${program} ${args[0]} failed: ${`${stderr}${stdout}`.trim()}`),
  });
}

/**
 * Resolves with the last line that matches `pattern` among those that one run of k3s has logged within `withinS`, or at all.
 * @throws ServiceError if the search fails
 */
export async function searchLog(
  host: Host,
  invocation: string,
  pattern: RegExp,
  withinS?: number,
): Promise<string | undefined> {
  const period = withinS === undefined ? [] : [`--since=-${withinS}s`];
  const search = [
    `_SYSTEMD_INVOCATION_ID=${invocation}`,
    `--grep=${pattern.source}`,
    ...period,
    '--lines=1',
    '--output=cat',
  ];
  const stdout = await runChecked(host, 'journalctl', [...search, '--quiet', '--no-pager'], {
    timeoutMs: commandTimeoutMs,
    // Exit code 1: no line matches.
    accepted: [0, 1],
  });
  return stdout.split('\n').findLast(line => pattern.test(line));
}
