// Mounts the shared home folders on every member. Uses a systemd unit so that they are also mounted at boot.

import { dirname } from 'node:path';
import { Backoff } from '../../host/backoff.ts';
import { confMark, isGenerated, textOf } from '../../host/file-text.ts';
import type { Present, Space } from '../../host/home-mount.ts';
import {
  homeMountUnit,
  homeUnit,
  isMounted,
  mountingFile,
  presentMount,
  spaceInHome,
} from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, mountTimeoutMs } from '../../host/limits.ts';
import { controlPlane, runUnconfined, systemctl } from '../../host/systemd.ts';
import type { ReplicatedStorage } from '../../integrations/gluster/backend.ts';
import { clientPid, isClient, prepareMount, removeRepairMount } from '../../integrations/gluster/backend.ts';
import { storageFacts } from '../../integrations/gluster/facts.ts';
import { copyHas, homeFolder, service, settingsIn, storageMembers, volumesFolder } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import { oneLine, ServiceError, serviceErrorFrom } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { type Home, keepEntries } from './entries.ts';

/** Interval between passes while all is well, and while there is a warning. */
const mountRestMs = 60_000;
const warningRestMs = 10_000;
/** `clusterctl status` warns when the home folders are this full. */
const warnPercent = 90;

const fuseType = `fuse.${storageFacts.fileSystem}`;

/** What the passes of the mount remember. */
interface Memory {
  /** PID of the client of the replicated storage when it was last seen. */
  client: number | undefined;
  readonly attempts: Backoff;
  /** Why the last attempt to mount failed. */
  failure: unknown;
}

export function mountGroup(
  homesIn: (view: ClusterView) => readonly Home[],
  storage: ReplicatedStorage,
): RoleGroup {
  const memory: Memory = { client: undefined, attempts: new Backoff(2000, 30_000), failure: undefined };
  let hasWarning = false;
  return {
    name: 'mount',
    restMs: () => (hasWarning ? warningRestMs : mountRestMs),
    async watch(host) {
      const { client } = memory;
      // The copy's disk tells how full the home folders are, and cannot hang as they can.
      const [size, room = 0] = [
        await host.sizeOf(storageFacts.copyFolder),
        await host.roomIn(storageFacts.copyFolder),
      ];
      const fill = size ? Math.round((50 * room) / size.bytes) : 0;
      return `${fill} ${(await presentMount(host))?.type} ${client === undefined || (await isClient(host, client))}`;
    },
    async pass(host, view) {
      const reports = await mountHome(host, view, homesIn(view), memory, storage);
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
  storage: ReplicatedStorage,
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
    const entries = await keepEntries(host, view, settings.storage === 'replicated', homes, storage);

    const found = { ...space, ...entries };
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
  if (!(await isGenerated(host, homeMountUnit))) return;
  // Stop the unit before disabling it. If stopping fails because the folders are in use, the unit stays enabled, in case the operator
  // reverts the settings.
  await systemctl(host, 'stop', homeUnit);
  await systemctl(host, 'disable', homeUnit);
  await host.removeFile(homeMountUnit);
}

/** Returns the text of the mount unit. @throws Waiting, ServiceError */
async function unitText(host: Host, view: ClusterView, storage: string, isUp: boolean): Promise<string> {
  if (storage !== 'replicated') {
    await need(host, 'mount.nfs', 'nfs-common');
    return unitFor(storage, 'nfs', ['vers=4.2', 'hard']);
  }
  const { fileSystem, clientPackage } = storageFacts;
  await need(host, `mount.${fileSystem}`, clientPackage);
  const { what, options } = await prepareMount(host, view, isUp);
  return unitFor(what, fileSystem, options);
}

function unitFor(what: string, type: string, options: readonly string[]): string {
  return `${confMark}
[Unit]
Description=Home folders of the cluster
After=${storageFacts.unit}.service tailscaled.service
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
  const former = await textOf(host, homeMountUnit);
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
  const hasClient = present?.type === fuseType;
  // A client that is only cut off reconnects automatically, whereas a new mount would fail and expose the local disk.
  const hasDied = hasClient && !(await findClient(host, memory));
  const isUp = present !== undefined && !hasDied && state !== 'activating';
  const text = await unitText(host, view, storage, isUp);
  if (former !== text) await host.writeFile(homeMountUnit, text, { mode: 0o644 });
  // Enabling the unit also makes systemd reload the unit file.
  if (former !== text || !isLoaded) await systemctl(host, 'enable', homeUnit);
  if (present && isUp) {
    await host.removeFile(mountingFile);
    // If the folders are in use, the restart fails and the next pass retries it.
    if (!isWanted(present, text)) await systemctl(host, 'restart', homeUnit);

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

/** Makes SLURM's Prolog wait. */
async function holdJobs(host: Host): Promise<void> {
  await host.ensureFolder(dirname(mountingFile), { mode: 0o755 });
  await host.writeFile(mountingFile, '', { mode: 0o644, isVolatile: true });
}

async function startMount(host: Host, isInTheWay: boolean): Promise<void> {
  await holdJobs(host);
  if (isInTheWay) {
    // Programs may have their working directory in the dead mount, so only a lazy unmount succeeds.
    if (await presentMount(host))
      await runUnconfined(host, ['umount', '--lazy', '--no-canonicalize', homeFolder]);
    await systemctl(host, 'stop', homeUnit);
  }
  // This placeholder file stops pods from writing to the local disk while the folders are not mounted. Mounting the folders hides the file.
  if (!(await presentMount(host)))
    await host.writeFile(volumesFolder, 'The shared home folders are not mounted.\n', { mode: 0o600 });
  await systemctl(host, 'start', homeUnit);
  // systemd also reports success for an attempt that it has ended after the timeout.
  if (!(await isMounted(host)))
    throw new ServiceError(
      'home-unavailable',
      false,
      `${homeFolder} was not mounted: see "journalctl -u ${homeUnit}"`,
    );
  await host.removeFile(mountingFile);
}

/** Returns whether the client is running, and remembers its PID. */
async function findClient(host: Host, memory: Memory): Promise<boolean> {
  if (memory.client === undefined || !(await isClient(host, memory.client)))
    memory.client = await clientPid(host);
  return memory.client !== undefined;
}

/** `isLoaded`: the unit is enabled, and systemd has loaded the current unit file. A pass can be interrupted before either step. */
async function unitState(host: Host): Promise<{ readonly isLoaded: boolean; readonly state: string }> {
  const properties = '--property=UnitFileState,NeedDaemonReload,ActiveState';
  const { stdout } = await host.run('systemctl', ['show', properties, homeUnit], {
    timeoutMs: commandTimeoutMs,
  });
  return {
    isLoaded: /^UnitFileState=enabled$/m.test(stdout) && /^NeedDaemonReload=no$/m.test(stdout),
    state: /^ActiveState=(.*)$/m.exec(stdout)?.[1] ?? '',
  };
}

/**
 * Whether the mounted file system matches the unit file. The address of a storage member does not matter, because the storage notifies
 * its clients when the storage members change.
 */
function isWanted({ source, type }: Present, text: string): boolean {
  if (text.includes(`\nType=${storageFacts.fileSystem}\n`)) return type === fuseType;
  return text.replace(/^What=(.+)\/$/m, 'What=$1').includes(`\nWhat=${source.replace(/(.)\/$/, '$1')}\n`);
}

/** Describes the free space, rounded so that the report rarely changes. */
function spaceReport(view: ClusterView, { freeBytes, usedBytes }: Space): { reason: string; detail: string } {
  const gib = (bytes: number) => Number((bytes / 2 ** 30).toPrecision(2));
  const percent = Math.floor((100 * usedBytes) / (usedBytes + freeBytes));
  if (!(percent >= warnPercent))
    return { reason: '', detail: `${gib(freeBytes)} of ${gib(usedBytes + freeBytes)} GiB free` };
  const hasFewInodes = storageMembers(view).some(each => copyHas(each, 'few-inodes'));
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
