// Mounts the shared storage at /cluster on every member, with a systemd unit. The unit's file always describes what is mounted.

import { Backoff } from '../../host/backoff.ts';
import { confMark, isGenerated, textOf } from '../../host/file-text.ts';
import { homeMountUnit, homeUnit, isMounted, presentMount, spaceInHome } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs, mountTimeoutMs } from '../../host/limits.ts';
import { detachMount, runUnconfined, systemctl } from '../../host/systemd.ts';
import { minorOf } from '../../integrations/drbd/drbd.ts';
import { exportAt, prepareClient, replicatedExport } from '../../integrations/nfs/client.ts';
import { serverUnit } from '../../integrations/nfs/server.ts';
import { forgetRelease, releaseAtShutdown } from '../../integrations/nfs/shutdown.ts';
import { isHere } from '../../model/drains.ts';
import {
  isIpv4,
  isPath,
  nfsPort,
  probeFolder,
  service,
  sharedFolder,
  sharedMark,
  storagePackages,
  volumesFolder,
} from '../../model/home.ts';
import { isServed, whyNotServed } from '../../model/placement.ts';
import { newProblem, sentenceOf, wordsOf } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import { hasOwner } from '../../model/tags.ts';
import type { Mountable } from '../../model/tasks.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { clearMountPoint, folderInUse, localFolders, whoUses } from './local-files.ts';
import { pathProblem } from './shared-path.ts';

/** What the passes of the mount remember. */
export class MountMemory {
  readonly attempts = new Backoff(2000, 30_000);
  /** Why the last attempt to mount failed. */
  failure: unknown;
  /** Attempts that may still fail without a report. The server needs some seconds to admit a new member's address. */
  quietAttempts = 0;
  /** The ID of the copy that was served when the client last asked what its server can do. */
  probedCopy: number | undefined;
}

/** @throws ServiceError while the folders are in use */
async function stopMount(host: Host): Promise<void> {
  // Stop the unit before disabling it. If stopping fails, the unit stays enabled, in case the operator reverts the settings.
  await systemctl(host, 'stop', homeUnit);
  await systemctl(host, 'disable', homeUnit);
  if (await presentMount(host)) throw new Waiting('mount', `${sharedFolder} is still mounted`);
  await forgetRelease(host, service);
}

/** Unmounts the shared folders, if ClusterOS mounted them. @throws ServiceError while they are in use */
export async function unmountHome(host: Host): Promise<void> {
  if (!(await isGenerated(host, homeMountUnit))) return;
  await stopMount(host);
  await host.removeFile(volumesFolder);
  await host.removeFile(homeMountUnit);
}

const isSilent = (host: Host) =>
  spaceInHome(host).then(
    () => false,
    () => true,
  );

const describes = (unit: string | undefined, storage: string) =>
  unit?.includes(`\nWhat=${storage === 'replicated' ? replicatedExport.what : storage}\n`) === true;

/** Lets go of a former storage that does not respond. Its programs would otherwise keep it in use for ever. */
export async function abandonFormer(host: Host, storage: string): Promise<void> {
  const isFormer = (await isMounted(host)) && !describes(await textOf(host, homeMountUnit), storage);
  if (isFormer && (await isSilent(host))) await detachMount(host, sharedFolder, true);
}

/** Unmounts the shared folders of a machine that is no member any more, even if they are in use, and removes an empty mount point. */
export async function detachHome(host: Host): Promise<void> {
  if (!(await isGenerated(host, homeMountUnit))) return;
  // The server no longer answers a removed member.
  if (await presentMount(host)) await detachMount(host, sharedFolder, await isSilent(host));
  await unmountHome(host);
  await host.run('rmdir', [sharedFolder], { timeoutMs: commandTimeoutMs });
}

/** @param isUp whether the storage is mounted already @throws Waiting, ServiceError */
export async function mountableOf(
  host: Host,
  view: ClusterView,
  storage: string,
  isUp: boolean,
): Promise<Mountable> {
  if (isPath(storage)) {
    const problem = isUp ? undefined : await pathProblem(host, storage, sharedMark);
    if (problem !== undefined) throw new ServiceError(newProblem('home-unavailable', { cause: problem }));
    return { what: storage, type: 'none', options: ['bind'] };
  }
  if (storage !== 'replicated') {
    await need(host, 'mount.nfs', 'nfs-common');
    return exportAt(storage);
  }
  for (const program of ['mount.nfs', 'conntrack']) await need(host, program, storagePackages.join(' '));
  if (!isIpv4(view.self.ip)) throw new ServiceError(newProblem('home-needs-ipv4'), { isPermanent: true });
  await prepareClient(host, view.self.id);
  if (!isUp && !isServed(view)) throw missingServer(view);
  return replicatedExport;
}

/** Says why nobody serves the replicated storage. */
export function missingServer(view: ClusterView): Error {
  const outage = whyNotServed(view) ?? newProblem('home-silent');
  const isWaiting = outage.code === 'home-nowhere' || outage.code === 'home-starting';
  if (isWaiting) return new Waiting('mount', wordsOf(outage).text);
  return new ServiceError(newProblem('home-unavailable', { cause: sentenceOf(outage) }));
}

function unitFor(mountable: Mountable, isAttended: boolean): string {
  const { what, type, options } = mountable;
  return `${confMark}
[Unit]
Description=Shared folders of the cluster
After=${serverUnit} tailscaled.service
StartLimitIntervalSec=0
${isPath(what) ? `AssertPathExists=${what}/${sharedMark}\n` : ''}
[Mount]
What=${what}
Where=${sharedFolder}
Type=${type}
Options=${[...options, '_netdev', 'nosuid', 'nodev'].join(',')}
TimeoutSec=${mountTimeoutMs / 1000}
${mountable === replicatedExport || isAttended ? '' : '\n[Install]\nWantedBy=remote-fs.target\n'}`;
}

/** @throws ServiceError if somebody else has mounted something at /cluster */
async function refuseForeignMount(host: Host): Promise<void> {
  const unit = await textOf(host, homeMountUnit);
  if (!unit?.startsWith(confMark) && (unit !== undefined || (await presentMount(host))))
    throw folderInUse(`${sharedFolder} is a file system of this machine`, 'mount');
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
  const user = mustBeIdle ? await whoUses(host) : undefined;
  if (user !== undefined) throw new Waiting('mount', user);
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
  const isSame = describes(former, storage);
  const isUp = isSame && (await isMounted(host));
  const isAttended = view.nodes.some(each => each.id === view.self.id && hasOwner(each));
  const text = unitFor(await mountableOf(host, view, storage, isUp), isAttended);
  // With the unit, the next boot would mount the storage over the local files.
  if (former === undefined) await clearMountPoint(host, view);
  // If the folders are in use, this fails, and the next pass tries again.
  else if (!isSame) await stopMount(host);
  else if (isAttended && former.includes('[Install]')) await systemctl(host, 'disable', homeUnit);
  if (!isSame && storage === 'replicated') memory.quietAttempts = 3;
  if (former !== text) await host.writeFile(homeMountUnit, text, { mode: 0o644 });
  // Enabling the unit also makes systemd reload the unit file.
  if (former !== text || !(await isLoaded(host))) await systemctl(host, 'enable', homeUnit);
  if (!isUp) await startMount(host, view, memory);
  else if (storage === 'replicated') await probeServer(host, view, memory);
  if (isPath(storage)) return;
  await releaseAtShutdown(host, service, {
    folder: sharedFolder,
    port: nfsPort,
    probe: `${probeFolder}/${view.self.name}`,
    minors: [minorOf(0), minorOf(1)],
    waitsForFailover: !isAttended,
  });
}

/** A client would keep asking a server with an older kernel for what only the previous one could do, and give programs I/O errors. */
async function probeServer(host: Host, view: ClusterView, memory: MountMemory): Promise<void> {
  const { server } = view.storage.volume ?? {};
  if (server?.id === memory.probedCopy || !view.nodes.some(each => each.id === server?.node && isHere(each)))
    return;
  // This waits for the new server, and so is among the first requests that it gets.
  await runUnconfined(host, ['mount', '--internal-only', '--no-canonicalize', '-o', 'remount', sharedFolder]);
  memory.probedCopy = server?.id;
}

async function startMount(host: Host, view: ClusterView, memory: MountMemory): Promise<void> {
  if (!memory.attempts.tryNow(view.nowMs))
    throw memory.failure ?? new Waiting('mount', 'mounting the shared folders again');
  try {
    // This placeholder file stops pods from writing to the local disk while the folders are not mounted. Mounting the folders hides the file.
    if (!(await presentMount(host)))
      await host.writeFile(volumesFolder, 'The shared folders are not mounted.\n', { mode: 0o600 });
    await systemctl(host, 'start', homeUnit);
    // systemd also reports success for an attempt that it has ended after the timeout.
    if (!(await isMounted(host))) throw new ServiceError(newProblem('home-not-mounted'));
    memory.failure = undefined;
    memory.quietAttempts = 0;
    memory.probedCopy = view.storage.volume?.server.id;
  } catch (error) {
    memory.quietAttempts -= 1;
    memory.failure =
      memory.quietAttempts < 0
        ? error
        : new Waiting('mount', 'waiting for the storage to admit this machine');
    throw memory.failure;
  }
}

/** Whether the unit is enabled, and systemd has loaded the current unit file. A pass can be interrupted before either step. */
async function isLoaded(host: Host): Promise<boolean> {
  const args = ['show', '--property=UnitFileState,NeedDaemonReload', homeUnit];
  const { stdout } = await host.run('systemctl', args, { timeoutMs: commandTimeoutMs });
  return /^UnitFileState=(enabled|static)$/m.test(stdout) && /^NeedDaemonReload=no$/m.test(stdout);
}

/** @throws ServiceError if the program is not installed */
async function need(host: Host, program: string, name: string): Promise<void> {
  if ((await host.which(program)) === undefined)
    throw new ServiceError(newProblem('program-missing', { program, packages: name }), {
      isPermanent: true,
    });
}
