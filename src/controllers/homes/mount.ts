// Mounts the shared home folders on every member. Uses a systemd unit so that they are also mounted at boot.

import { dirname } from 'node:path';
import { Backoff } from '../../host/backoff.ts';
import { confMark, isGenerated, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Present, Space } from '../../host/home-mount.ts';
import { isMounted, presentMount, spaceInHome, unit } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, firstUserId } from '../../host/limits.ts';
import { controlPlane, failureUnconfined, runUnconfined, systemctl } from '../../host/systemd.ts';
import { ensureCertificate } from '../../integrations/gluster/certificate.ts';
import { mountOptions } from '../../integrations/gluster/consistency.ts';
import type { Coordinator } from '../../integrations/gluster/coordinator.ts';
import { glusterPortTimeoutMs, mountTimeoutMs } from '../../integrations/gluster/limits.ts';
import { clientPattern, files, glusterdPort, volumeName } from '../../integrations/gluster/names.ts';
import { removeRepairMount } from '../../integrations/gluster/repair-mount.ts';
import {
  hasMark,
  homeFolder,
  marks,
  service,
  settingsIn,
  storageMembers,
  storageReport,
  volumesFolder,
} from '../../model/home.ts';
import { isSystemId } from '../../model/limits.ts';
import { oneLine, ServiceError, serviceErrorFrom } from '../../model/service-error.ts';
import type { ClusterView, ServiceReport, ViewNode } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { type Home, keepEntries } from './entries.ts';

/** Interval between passes while all is well, and while there is a warning. */
const mountRestMs = 60_000;
const warningRestMs = 10_000;
/** `clusterctl status` warns when the home folders are this full. */
const warnPercent = 90;

/** What the passes of the mount remember. */
interface Memory {
  /** PID of the GlusterFS client when it was last seen. */
  client: number | undefined;
  readonly attempts: Backoff;
  /** Why the last attempt to mount failed. */
  failure: unknown;
}

export function mountGroup(
  homesIn: (view: ClusterView) => readonly Home[],
  coordinator: Coordinator,
): RoleGroup {
  const memory: Memory = { client: undefined, attempts: new Backoff(2000, 30_000), failure: undefined };
  let hasWarning = false;
  return {
    name: 'mount',
    restMs: () => (hasWarning ? warningRestMs : mountRestMs),
    async watch(host) {
      const { client } = memory;
      // The copy's disk tells how full the home folders are, and cannot hang as they can.
      const [size, room = 0] = [await host.sizeOf(files.copy), await host.roomIn(files.copy)];
      const fill = size ? Math.round((50 * room) / size.bytes) : 0;
      return `${fill} ${(await presentMount(host))?.type} ${client === undefined || (await host.isRunning(client, 'glusterfs'))}`;
    },
    async pass(host, view) {
      const reports = await mountHome(host, view, homesIn(view), memory, coordinator);
      hasWarning = reports.some(({ reason }) => reason !== '');
      return reports;
    },
  };
}

/**
 * Mounts or unmounts the home folders according to the settings. Resolves with a report, or with an empty list if the settings have never
 * been changed.
 */
async function mountHome(
  host: Host,
  view: ClusterView,
  homes: readonly Home[],
  memory: Memory,
  coordinator: Coordinator,
): Promise<readonly ServiceReport[]> {
  const settings = settingsIn(view);
  // This version of ClusterOS cannot read the settings, so change nothing.
  if (!settings) return [];
  const report = { service, role: 'mount', token: 0, step: '', reason: '', detail: '' } as const;
  const version = view.settings[service]?.version ?? 0;
  try {
    if (settings.storage === 'none') {
      await unmountHome(host);
      return version === 0 ? [] : [{ ...report, state: 'released', settingsVersion: version }];
    }
    await mount(host, view, settings.storage, memory);
    const space = spaceReport(view, await spaceInHome(host));
    const entries = await keepEntries(host, view, settings.storage === 'replicated', homes, coordinator);
    const outdated = await outdatedReport(host, view, memory);
    const found = { ...space, ...outdated, ...entries };
    return [{ ...report, state: 'ready', settingsVersion: version, ...found, detail: oneLine(found.detail) }];
  } catch (error) {
    if (error instanceof Waiting)
      return [{ ...report, state: 'starting', step: 'mount', detail: error.message }];
    const { reason, message } = serviceErrorFrom(error);
    return [{ ...report, state: 'failing', step: 'mount', reason, detail: message }];
  }
}

/** Unmounts the home folders, if ClusterOS mounted them. @throws ServiceError while they are in use */
export async function unmountHome(host: Host): Promise<void> {
  await removeRepairMount(host);
  if (!(await isGenerated(host, files.mountUnit))) return;
  // Stop the unit before disabling it. If stopping fails because the folders are in use, the unit stays enabled, in case the operator
  // reverts the settings.
  await systemctl(host, 'stop', unit);
  await systemctl(host, 'disable', unit);
  await host.removeFile(files.mountUnit);
}

/**
 * Returns the addresses from which to fetch the volume, in order. The client waits for each in turn, and a machine that is off never
 * refuses the connection, so the members that respond come first.
 * @throws Waiting while no member stores the home folders
 */
async function serversFor(host: Host, view: ClusterView, isUp: boolean): Promise<readonly string[]> {
  const members = storageMembers(view);
  // Mounted folders stay available while the volume changes.
  if (members.length === 0 || (!isUp && !members.some(each => storageReport(each)?.state === 'ready')))
    throw new Waiting('mount', 'waiting for a member that stores the home folders');
  const isOwn = ({ id }: ViewNode) => id === view.self.id;
  const ips = members.toSorted((a, b) => Number(isOwn(b)) - Number(isOwn(a))).map(({ ip }) => ip);
  if (isUp) return ips;
  const accepting = await Promise.all(ips.map(ip => host.accepts(ip, glusterdPort, glusterPortTimeoutMs)));
  if (!accepting.includes(true))
    throw new Waiting('mount', 'waiting for a member that stores the home folders');
  return [...ips.filter((_, at) => accepting[at]), ...ips.filter((_, at) => !accepting[at])];
}

/** Returns the text of the mount unit. @throws Waiting, ServiceError */
async function unitText(host: Host, view: ClusterView, storage: string, isUp: boolean): Promise<string> {
  if (storage !== 'replicated') {
    await need(host, 'mount.nfs', 'nfs-common');
    return unitFor(storage, 'nfs', ['vers=4.2', 'hard']);
  }
  await need(host, 'mount.glusterfs', 'glusterfs-client');
  const [first, ...others] = await serversFor(host, view, isUp);
  await ensureCertificate(host, view);
  const more = others.length === 0 ? [] : [`backup-volfile-servers=${others.join(':')}`];
  return unitFor(`${first}:/${volumeName}`, 'glusterfs', [...mountOptions, ...more]);
}

function unitFor(what: string, type: string, options: readonly string[]): string {
  return `${confMark}
[Unit]
Description=Home folders of the cluster
After=glusterd.service tailscaled.service
StartLimitIntervalSec=0

[Mount]
What=${what}
Where=${homeFolder}
Type=${type}
Options=${[...options, '_netdev', 'nosuid', 'nodev'].join(',')}
TimeoutSec=${mountTimeoutMs / 1000}
${controlPlane.join('\n')}

[Install]
WantedBy=remote-fs.target
`;
}

/** Writes the unit and mounts the folders if necessary. @throws Waiting, ServiceError */
async function mount(host: Host, view: ClusterView, storage: string, memory: Memory): Promise<void> {
  const former = await textOf(host, files.mountUnit);
  const present = await presentMount(host);
  if (!former?.startsWith(confMark) && (present !== undefined || former !== undefined)) {
    const fix = `back up its files, remove it from /etc/fstab, and run "umount ${homeFolder}"`;
    throw new ServiceError(
      'home-in-use',
      true,
      `${homeFolder} is a separate file system on this machine: ${fix}`,
    );
  }
  const { isLoaded, state } = await unitState(host);
  const isGluster = present?.type === 'fuse.glusterfs';
  // A client that is only cut off reconnects automatically, whereas a new mount would fail and expose the local disk.
  const hasDied = isGluster && !(await findClient(host, memory));
  const isUp = present !== undefined && !hasDied && state !== 'activating';
  const text = await unitText(host, view, storage, isUp);
  if (former !== text) await host.writeFile(files.mountUnit, text, { mode: 0o644 });
  // Enabling the unit also makes systemd reload the unit file.
  if (former !== text || !isLoaded) await systemctl(host, 'enable', unit);
  if (present && isUp) {
    await host.removeFile(files.mounting);
    // If the folders are in use, the restart fails and the next pass retries it.
    if (!isWanted(present, text)) await systemctl(host, 'restart', unit);
    else if (memory.client !== undefined && (await isOutdated(host, memory.client)))
      await remountIfIdle(host, memory);
    return;
  }
  if (!memory.attempts.tryNow(view.wallMs))
    throw memory.failure ?? new Waiting('mount', 'mounting the home folders again');
  try {
    // The attempt at boot knows nothing about the members, so it may be waiting for one that is off. Look again, because it may have
    // begun since this pass did.
    await startMount(host, hasDied || (former !== text && (await unitState(host)).state === 'activating'));
    await findClient(host, memory);
    memory.failure = undefined;
  } catch (error) {
    memory.failure = error;
    throw error;
  }
}

/** Warns about every outdated client. One that has been replaced keeps serving the pods that started before, in their own mount namespaces. */
async function outdatedReport(
  host: Host,
  view: ClusterView,
  memory: Memory,
): Promise<Partial<ServiceReport>> {
  if (memory.client === undefined) return {};
  const outdated: number[] = [];
  for (const pid of await clientPids(host)) if (await isOutdated(host, pid)) outdated.push(pid);
  if (outdated.length === 0) return {};
  const reboot = `run "clusterctl member reboot ${view.self.name}"`;
  const detail = outdated.includes(memory.client)
    ? `${homeFolder} can serve old files and lose writes until it is mounted again, which happens when nobody uses this machine: to hurry that, ${reboot}`
    : `pods or containers still use an earlier mount of ${homeFolder}, which can serve old files and lose writes: restart them, or ${reboot}`;
  return { reason: 'remount-needed', detail };
}

/** Whether a GlusterFS client was started by an older agent, without `mountOptions`. A running client cannot take new options. */
async function isOutdated(host: Host, client: number): Promise<boolean> {
  if (!(await host.isRunning(client, 'glusterfs'))) return false;
  const args = (await textOrEmpty(host, `/proc/${client}/cmdline`)).split('\0');
  return !mountOptions.every(each => args.includes(`--${each}`));
}

/** Mounts the folders again, unless a person has a process here. Even one without an open file could miss them meanwhile. */
async function remountIfIdle(host: Host, memory: Memory): Promise<void> {
  const isIdle = async () => {
    const { exitCode, stdout } = await host.run('ps', ['-e', '-o', 'uid='], { timeoutMs: commandTimeoutMs });
    return (
      exitCode === 0 &&
      stdout
        .split('\n')
        .map(Number)
        .every(uid => uid < firstUserId || isSystemId(uid))
    );
  };
  if (!(await isIdle())) return;
  await holdJobs(host);
  // Unlike systemctl, umount never stops the units that need the folders. It fails if they are in use, and the warning then stays.
  const isUnmounted =
    (await isIdle()) &&
    (await failureUnconfined(host, ['umount', homeFolder], mountTimeoutMs / 1000)) === undefined;
  if (!isUnmounted) return host.removeFile(files.mounting);
  memory.client = undefined;
  await startMount(host, true);
  await findClient(host, memory);
}

/** Makes SLURM's Prolog wait. */
async function holdJobs(host: Host): Promise<void> {
  await host.ensureFolder(dirname(files.mounting), { mode: 0o755 });
  await host.writeFile(files.mounting, '', { mode: 0o644, isVolatile: true });
}

async function startMount(host: Host, isInTheWay: boolean): Promise<void> {
  await holdJobs(host);
  if (isInTheWay) {
    // Programs may have their working directory in the dead mount, so only a lazy unmount succeeds.
    if (await presentMount(host))
      await runUnconfined(host, ['umount', '--lazy', '--no-canonicalize', homeFolder]);
    await systemctl(host, 'stop', unit);
  }
  // This placeholder file stops pods from writing to the local disk while the folders are not mounted. Mounting the folders hides the file.
  if (!(await presentMount(host)))
    await host.writeFile(volumesFolder, 'The shared home folders are not mounted.\n', { mode: 0o600 });
  await systemctl(host, 'start', unit);
  // systemd also reports success for an attempt that it has ended after the timeout.
  if (!(await isMounted(host)))
    throw new ServiceError(
      'home-unavailable',
      false,
      `${homeFolder} was not mounted: see "journalctl -u ${unit}"`,
    );
  await host.removeFile(files.mounting);
}

/** Returns whether the GlusterFS client is running, and remembers its PID. */
async function findClient(host: Host, memory: Memory): Promise<boolean> {
  if (memory.client !== undefined && (await host.isRunning(memory.client, 'glusterfs'))) return true;
  [memory.client] = await clientPids(host, '--newest');
  return memory.client !== undefined;
}

async function clientPids(host: Host, ...options: readonly string[]): Promise<readonly number[]> {
  const args = ['--uid', '0', ...options, '--full', clientPattern];
  const { exitCode, stdout, stderr } = await host.run('pgrep', args, { timeoutMs: commandTimeoutMs });
  // Only exit code 1 means that there is no such process. A working mount must not be detached after any other failure.
  if (exitCode !== 0 && exitCode !== 1)
    throw new ServiceError('unexpected', false, `pgrep failed: ${stderr}`);
  return exitCode === 0 ? stdout.trim().split('\n').map(Number) : [];
}

/** `isLoaded`: the unit is enabled, and systemd has loaded the current unit file. A pass can be interrupted before either step. */
async function unitState(host: Host): Promise<{ readonly isLoaded: boolean; readonly state: string }> {
  const properties = '--property=UnitFileState,NeedDaemonReload,ActiveState';
  const { stdout } = await host.run('systemctl', ['show', properties, unit], { timeoutMs: commandTimeoutMs });
  return {
    isLoaded: /^UnitFileState=enabled$/m.test(stdout) && /^NeedDaemonReload=no$/m.test(stdout),
    state: /^ActiveState=(.*)$/m.exec(stdout)?.[1] ?? '',
  };
}

/**
 * Whether the mounted file system matches the unit file. The address of the GlusterFS server does not matter, because GlusterFS notifies
 * its clients when the storage members change.
 */
function isWanted({ source, type }: Present, text: string): boolean {
  if (/^Type=glusterfs$/m.test(text)) return type === 'fuse.glusterfs';
  return text.replace(/^What=(.+)\/$/m, 'What=$1').includes(`\nWhat=${source.replace(/(.)\/$/, '$1')}\n`);
}

/** Describes the free space, rounded so that the report rarely changes. */
function spaceReport(view: ClusterView, { freeBytes, usedBytes }: Space): { reason: string; detail: string } {
  const gib = (bytes: number) => Number((bytes / 2 ** 30).toPrecision(2));
  const percent = Math.floor((100 * usedBytes) / (usedBytes + freeBytes));
  if (!(percent >= warnPercent))
    return { reason: '', detail: `${gib(freeBytes)} of ${gib(usedBytes + freeBytes)} GiB free` };
  const hasFewInodes = storageMembers(view).some(each => hasMark(each, marks.fewInodes));
  const what = hasFewInodes ? 'has too many files' : `is ${percent} % full`;
  const fix =
    settingsIn(view)?.storage === 'replicated' ? ' ("clusterctl home usage" shows who has the most)' : '';
  return { reason: 'home-full', detail: `${homeFolder} ${what}: delete files${fix}` };
}

/** @throws ServiceError if the program is not installed */
async function need(host: Host, program: string, name: string): Promise<void> {
  if ((await host.which(program)) === undefined)
    throw new ServiceError(
      'program-missing',
      true,
      `${program} is not installed: run "apt-get install ${name}"`,
    );
}
