// A data folder on a disk of this member. The agent checks the disk, and then pins the folder with a bind mount that only root can reach.
// The server and the local mount use only that pin, so neither can ever get the empty folder below a disk.
import { isDeepStrictEqual } from 'node:util';
import { Backoff } from '../../host/backoff.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { deviceNumberAt, mountAt, mountOf, readMountedTrees } from '../../host/mounts.ts';
import { detachMount, isSystemStopping, runUnconfined } from '../../host/systemd.ts';
import {
  dataRunFolder,
  isServing,
  refreshGroups,
  removeFolderServer,
  startFolderServer,
  stopFolderServer,
} from '../../integrations/nfs/folder-server.ts';
import { guardsPort } from '../../integrations/nftables/table.ts';
import { type MemberFolder, pathOf, sourceOf } from '../../model/data.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError, unexpected } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import type { MountPoint } from './mount-point.ts';
import { needPrograms } from './programs.ts';
import { checkSource, diskOf } from './source.ts';

export const pinOf = (port: number) => `${dataRunFolder}/folder-${port}`;

/** Every mount of a data folder has these. */
export const safetyOptions = (readOnly: boolean) => ['nosuid', 'nodev', ...(readOnly ? ['ro'] : [])];

async function unpin(host: Host, port: number): Promise<void> {
  if (await mountAt(host, pinOf(port))) await detachMount(host, pinOf(port), false);
  // This also takes the mount out of the namespaces of users (mount_namespaces(7)). It fails if there is no such folder.
  await host.run('rmdir', [pinOf(port)], { timeoutMs: commandTimeoutMs });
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

  /** Keeps the folder pinned and mounted while its disk is there, and lets go of the disk otherwise. @throws ServiceError */
  async keepMounted(host: Host, folder: MemberFolder, point: MountPoint): Promise<void> {
    const { port, disk } = folder.served;
    if (!(await isPinned(host, folder))) {
      const { path } = sourceOf(folder);
      const isThere = isDeepStrictEqual(await diskOf(host, path), disk);
      // A disk that is mounted on demand has just come back.
      if (!isThere || !(await isPinned(host, folder))) {
        await stopFolderServer(host, port);
        await point.close();
        await unpin(host, port);
        if (!isThere) throw missingDisk(folder);
        await pin(host, folder);
      }
    }
    if (!(await point.isMounted())) await point.open();
  }

  /** Call this after {@link keepMounted}. @throws Waiting, ServiceError */
  async keepServing(host: Host, view: ClusterView, folder: MemberFolder): Promise<void> {
    const { port } = folder.served;
    const groupsVersion = await host.versionOf('/etc/group');
    if (!(await isServing(host, port))) await this.#start(host, view, folder);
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

const missingDisk = (folder: MemberFolder) =>
  new ServiceError(
    newProblem('data-disk-missing', {
      path: pathOf(folder),
      name: folder.name,
      mountPoint: folder.served.disk.mountPoint,
    }),
  );

/** Whether the pin has the file system that is at the source now. Touches no disk, which may be asleep. */
async function isPinned(host: Host, folder: MemberFolder): Promise<boolean> {
  const { port, disk } = folder.served;
  const tree = mountOf(await readMountedTrees(host), sourceOf(folder).path);
  return tree?.folder === disk.mountPoint && tree.device === (await deviceNumberAt(host, pinOf(port)));
}

/** @throws ServiceError */
async function pin(host: Host, folder: MemberFolder): Promise<void> {
  const { port } = folder.served;
  const { path } = sourceOf(folder);
  // Root may have changed the folders on the way since the folder was added.
  await checkSource(host, path);
  await host.ensureFolder(dataRunFolder, { mode: 0o700 });
  await host.ensureFolder(pinOf(port), { mode: 0o700 });
  // A bind mount of the pin has these options from its first moment, also in the namespaces of jobs that are running.
  const options = ['bind', 'private', ...safetyOptions(folder.readOnly)];
  await runUnconfined(host, ['mount', '-o', options.join(), path, pinOf(port)]);
  if (await isPinned(host, folder)) return;
  await unpin(host, port);
  throw missingDisk(folder);
}
