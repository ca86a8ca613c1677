// Mounts the shared storage at /cluster on every member. Uses a systemd unit so that it is also mounted at boot.

import { dirname } from 'node:path';
import { Backoff } from '../../host/backoff.ts';
import { confMark, isGenerated, textOf } from '../../host/file-text.ts';
import type { Present } from '../../host/home-mount.ts';
import {
  clientFile,
  homeMountUnit,
  homeUnit,
  isMounted,
  mountingFile,
  presentMount,
} from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, mountTimeoutMs } from '../../host/limits.ts';
import { controlPlane, runUnconfined, systemctl } from '../../host/systemd.ts';
import { clientPid, isClient, prepareMount } from '../../integrations/gluster/backend.ts';
import { storageFacts } from '../../integrations/gluster/facts.ts';
import { sharedFolder, volumesFolder } from '../../model/home.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { Mountable } from '../../model/tasks.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { clearMountPoint, folderInUse, localFolders, whoUses } from './local-files.ts';

const fuseType = `fuse.${storageFacts.fileSystem}`;

/** What the passes of the mount remember. */
export class MountMemory {
  /** PID of the client of the replicated storage when it was last seen. */
  client: number | undefined;
  readonly attempts = new Backoff(2000, 30_000);
  /** Why the last attempt to mount failed. */
  failure: unknown;
  /** Attempts that may still fail without a report. The storage members need some seconds to admit a new member's address. */
  quietAttempts = 0;
}

/** Unmounts the shared folders, if ClusterOS mounted them. @throws ServiceError while they are in use */
export async function unmountHome(host: Host): Promise<void> {
  if (!(await isGenerated(host, homeMountUnit))) return;
  // Stop the unit before disabling it. If stopping fails because the folders are in use, the unit stays enabled, in case the operator
  // reverts the settings.
  await systemctl(host, 'stop', homeUnit);
  await systemctl(host, 'disable', homeUnit);
  if (await presentMount(host)) throw new Waiting('mount', `${sharedFolder} is still mounted`);
  await host.removeFile(volumesFolder);
  await host.removeFile(homeMountUnit);
}

/** Unmounts the shared folders of a machine that is no member any more, even if they are in use, and removes an empty mount point. */
export async function detachHome(host: Host): Promise<void> {
  if (!(await isGenerated(host, homeMountUnit))) return;
  if (await presentMount(host))
    await runUnconfined(host, ['umount', '--lazy', '--no-canonicalize', sharedFolder]);
  await unmountHome(host);
  await host.run('pkill', ['--uid', '0', '--full', storageFacts.clientPattern], {
    timeoutMs: commandTimeoutMs,
  });
  await host.run('rmdir', [sharedFolder], { timeoutMs: commandTimeoutMs });
}

/** @param isUp whether the storage is mounted already @throws Waiting, ServiceError */
export async function mountableOf(
  host: Host,
  view: ClusterView,
  storage: string,
  isUp: boolean,
): Promise<Mountable> {
  if (storage === 'replicated') {
    await need(host, `mount.${storageFacts.fileSystem}`, storageFacts.clientPackage);
    return await prepareMount(host, view, isUp);
  }
  await need(host, 'mount.nfs', 'nfs-common');
  // Without a version, mount.nfs(8) negotiates the highest that the server has.
  return { what: storage, type: 'nfs', options: ['hard'] };
}

function unitFor({ what, type, options }: Mountable): string {
  return `${confMark}
[Unit]
Description=Shared folders of the cluster
After=${storageFacts.unit}.service tailscaled.service
StartLimitIntervalSec=0

[Mount]
What=${what}
Where=${sharedFolder}
Type=${type}
Options=${[...options, '_netdev', 'nosuid', 'nodev'].join(',')}
TimeoutSec=${mountTimeoutMs / 1000}
${controlPlane.join('\n')}

[Install]
WantedBy=remote-fs.target
`;
}

/** @throws ServiceError if somebody else has mounted something at /cluster */
async function refuseForeignMount(host: Host): Promise<void> {
  const unit = await textOf(host, homeMountUnit);
  if (!unit?.startsWith(confMark) && (unit !== undefined || (await presentMount(host))))
    throw folderInUse(`${sharedFolder} is a file system of this machine`, 'mount it elsewhere');
}

/** @throws Waiting, ServiceError if this member could not switch to `storage` now */
export async function checkSwitch(
  host: Host,
  view: ClusterView,
  storage: string,
  mustBeIdle: boolean,
): Promise<void> {
  if (storage !== 'none') {
    await refuseForeignMount(host);
    await mountableOf(host, view, storage, false);
    if (!(await presentMount(host))) await localFolders(host, view);
  }
  const user = mustBeIdle ? await whoUses(host) : '';
  if (user !== '') throw new Waiting('mount', user);
}

/** Writes the unit and mounts the storage if necessary. @throws Waiting, ServiceError */
export async function mount(
  host: Host,
  view: ClusterView,
  storage: string,
  memory: MountMemory,
): Promise<void> {
  await refuseForeignMount(host);
  const former = await textOf(host, homeMountUnit);
  const present = await presentMount(host);
  const { isLoaded, state } = await unitState(host);
  const hasClient = present?.type === fuseType;
  // A client that is only cut off reconnects automatically, whereas a new mount would fail and expose the local disk.
  const hasDied = hasClient && !(await findClient(host, memory));
  const isUp = present !== undefined && !hasDied && state !== 'activating';
  const text = unitFor(await mountableOf(host, view, storage, isUp));
  // With the unit, the next boot would mount the storage over the local files.
  if (former === undefined) await clearMountPoint(host, view);
  if (former === undefined && storage === 'replicated') memory.quietAttempts = 3;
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
    throw memory.failure ?? new Waiting('mount', 'mounting the shared folders again');
  try {
    // The attempt at boot knows nothing about the members, so it may be waiting for one that is off. Look again, because it may have
    // begun since this pass did.
    await startMount(host, hasDied || (former !== text && (await unitState(host)).state === 'activating'));
    await findClient(host, memory);
    memory.failure = undefined;
    memory.quietAttempts = 0;
  } catch (error) {
    memory.quietAttempts -= 1;
    memory.failure =
      memory.quietAttempts < 0 ? error : new Waiting('mount', 'waiting for the storage to admit this member');
    throw memory.failure;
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
      await runUnconfined(host, ['umount', '--lazy', '--no-canonicalize', sharedFolder]);
    await systemctl(host, 'stop', homeUnit);
  }
  // This placeholder file stops pods from writing to the local disk while the folders are not mounted. Mounting the folders hides the file.
  if (!(await presentMount(host)))
    await host.writeFile(volumesFolder, 'The shared folders are not mounted.\n', { mode: 0o600 });
  await systemctl(host, 'start', homeUnit);
  // systemd also reports success for an attempt that it has ended after the timeout.
  if (!(await isMounted(host)))
    throw new ServiceError(
      'home-unavailable',
      false,
      `${sharedFolder} was not mounted: see "journalctl -u ${homeUnit}"`,
    );
  await host.removeFile(mountingFile);
}

/** Returns whether the client is running, and remembers its PID. */
async function findClient(host: Host, memory: MountMemory): Promise<boolean> {
  if (memory.client !== undefined && (await isClient(host, memory.client))) return true;
  memory.client = await clientPid(host);
  // The Prolog can do without the file, for example if /run is full.
  await host.writeFile(clientFile, `${memory.client}\n`, { mode: 0o644, isVolatile: true }).catch(() => {});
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

/** @throws ServiceError if the program is not installed */
async function need(host: Host, program: string, name: string): Promise<void> {
  if ((await host.which(program)) === undefined)
    throw new ServiceError(
      'program-missing',
      true,
      `${program} is not installed: run "apt-get install ${name}"`,
    );
}
