// A data folder on a disk of this member. The agent checks the disk, and then pins the folder with a bind mount that only root can reach.
// The server and the local mount use only that pin, so neither can ever get the empty folder below a disk.
import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Backoff } from '../../host/backoff.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { deviceNumberAt, type MountedTree, mountOf, readMountedTrees, userOf } from '../../host/mounts.ts';
import { detachMount, isSystemStopping, removeMountPoint, runUnconfined } from '../../host/systemd.ts';
import {
  dataRunFolder,
  isServerRunning,
  refreshGroups,
  removeFolderServer,
  startFolderServer,
  stopFolderServer,
} from '../../integrations/nfs/folder-server.ts';
import { guardsPort } from '../../integrations/nftables/table.ts';
import { type MemberFolder, pathOf, sourceOf } from '../../model/data.ts';
import { newProblem, type Problem } from '../../model/problems/catalogue.ts';
import { ServiceError, unexpected } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import type { MountPoint } from './mount-point.ts';
import { needPrograms } from './programs.ts';
import { checkSource, coverProblem, diskOf } from './source.ts';

export const pinOf = (port: number) => `${dataRunFolder}/folder-${port}`;

/** Every mount of a data folder has these. */
export const safetyOptions = (readOnly: boolean) => ['nosuid', 'nodev', ...(readOnly ? ['ro'] : [])];

async function unpin(host: Host, port: number): Promise<void> {
  if ((await deviceNumberAt(host, pinOf(port))) !== undefined) await detachMount(host, pinOf(port), false);
  if ((await host.listFolder(dataRunFolder)).includes(basename(pinOf(port))))
    await removeMountPoint(host, pinOf(port));
}

/** Stops serving the folder for good. @throws ServiceError */
export async function removeOwnFolder(host: Host, port: number): Promise<void> {
  await removeFolderServer(host, port);
  await unpin(host, port);
}

export class OwnFolder {
  readonly #starts = new Backoff(2000, 120_000);
  #startFailure: unknown;
  /** The version of /etc/group that the server knows. */
  #groupsVersion = '';

  /** Keeps the folder pinned while its disk is there, and lets go of the disk otherwise. @throws ServiceError */
  async keepPinned(host: Host, folder: MemberFolder, point: MountPoint): Promise<void> {
    const outage = await diskOutage(host, folder);
    if (outage || !(await isPinned(host, folder))) {
      await stopFolderServer(host, folder.served.port);
      // A mount of the server holds no disk, and its programs wait.
      if (await point.isBound()) await point.close();
      await unpin(host, folder.served.port);
      if (outage) throw new ServiceError(outage);
      await pin(host, folder);
    }
  }

  /** Call this after {@link keepPinned}. @throws Waiting, ServiceError */
  async keepServing(host: Host, view: ClusterView, folder: MemberFolder): Promise<void> {
    const { port } = folder.served;
    const groupsVersion = await host.versionOf('/etc/group');
    if (!(await isServerRunning(host, port))) await this.#start(host, view, folder);
    else if (groupsVersion !== this.#groupsVersion) await refreshGroups(host, port);
    this.#groupsVersion = groupsVersion;
  }

  async #start(host: Host, view: ClusterView, { served, readOnly }: MemberFolder): Promise<void> {
    const { port } = served;
    const device = host.interfaceWith(view.self.ip);
    await needPrograms(host, 'server');
    const isDue = device !== undefined && (await guardsPort(host, port)) && !(await isSystemStopping(host));
    if (!isDue) throw new Waiting('server', 'waiting for the firewall');
    if (!this.#starts.tryNow(view.nowMs))
      throw this.#startFailure ?? unexpected('its NFS server keeps stopping');
    this.#startFailure = undefined;
    const name = `clusteros-data-${port}`;
    await startFolderServer(host, { port, folder: pinOf(port), readOnly, name, device }).catch(error => {
      this.#startFailure = error;
      throw error;
    });
  }
}

const diskProblem = (code: 'data-disk-missing' | 'data-disk-failed', folder: MemberFolder) =>
  newProblem(code, { path: pathOf(folder), name: folder.name, mountPoint: folder.served.disk.mountPoint });

/** The mount that has the source now, if it is at the disk's mount point. What users have mounted on top does not count. */
async function sourceTree(host: Host, folder: MemberFolder): Promise<MountedTree | undefined> {
  const trees = (await readMountedTrees(host)).filter(each => userOf(each) === undefined);
  const tree = mountOf(trees, sourceOf(folder).path);
  return tree?.folder === folder.served.disk.mountPoint ? tree : undefined;
}

/** Whether the pin has the file system that is at the source now. */
async function isPinned(host: Host, folder: MemberFolder): Promise<boolean> {
  const tree = await sourceTree(host, folder);
  return tree !== undefined && tree.device === (await deviceNumberAt(host, pinOf(folder.served.port)));
}

/** Whether a file system is still mounted although its disk is gone, or although it has shut down. Wakes no disk that is asleep. */
async function hasFailed(host: Host, { folder, device, options }: MountedTree): Promise<boolean> {
  // btrfs, ZFS and FUSE have device numbers without a disk.
  const hasDisk = !device.startsWith('0:');
  if (hasDisk && !(await host.listFolder('/sys/dev/block')).includes(device)) return true;
  // ext4 shows it among its options, and XFS fails every stat(2).
  if (options.includes('shutdown')) return true;
  const { stderr } = await host.run('stat', [folder], { timeoutMs: commandTimeoutMs, env: { LC_ALL: 'C' } });
  return /Input\/output error/.test(stderr);
}

/** Says why the folder's disk cannot be used; undefined if it can. */
async function diskOutage(host: Host, folder: MemberFolder): Promise<Problem | undefined> {
  const tree = await sourceTree(host, folder);
  if (tree && (await hasFailed(host, tree))) return diskProblem('data-disk-failed', folder);
  if (await isPinned(host, folder)) return undefined;
  const { path } = sourceOf(folder);
  const cover = await coverProblem(host, path);
  if (cover) return cover;
  const isThere = isDeepStrictEqual(await diskOf(host, path), folder.served.disk);
  return isThere ? undefined : diskProblem('data-disk-missing', folder);
}

/** @throws ServiceError */
async function pin(host: Host, folder: MemberFolder): Promise<void> {
  const { port } = folder.served;
  const { path } = sourceOf(folder);
  // Root may have changed the folders on the way since the folder was added.
  await checkSource(host, path);
  await host.ensureFolder(dataRunFolder, { mode: 0o700 });
  // A bind mount of the pin has these options from its first moment, also in the namespaces of jobs that are running.
  const options = ['bind', 'private', 'X-mount.mkdir=0700', ...safetyOptions(folder.readOnly)];
  await runUnconfined(host, ['mount', '-o', options.join(), path, pinOf(port)]);
  if (await isPinned(host, folder)) return;
  await unpin(host, port);
  throw new ServiceError(diskProblem('data-disk-missing', folder));
}
