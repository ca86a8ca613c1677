// Decides whether a folder of this machine may be shared, and whether its disk is there. Only programs with a timeout touch the disk.
import { dirname } from 'node:path';
import { localEntries } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import {
  describeMount,
  isWithin,
  type MountedTree,
  mountOf,
  plannedMountPoints,
  readMountedTrees,
  userOf,
} from '../../host/mounts.ts';
import { entriesAt, rootFolderProblem, wayTo } from '../../host/owners.ts';
import { isPerson } from '../../model/accounts.ts';
import type { Disk } from '../../model/data.ts';
import { dataFolder } from '../../model/folders.ts';
import { copiesFolder, formerFolder, sharedFolder } from '../../model/home.ts';
import { newProblem, type Problem } from '../../model/problems/catalogue.ts';
import { scratchFolder } from '../../model/scratch.ts';
import { ServiceError } from '../../model/service-error.ts';

/** No folder in these, or around them, is shared. */
const systemFolders = [
  ...'/bin /boot /dev /etc /lib /lib64 /proc /root /run /sbin /snap /sys /tmp /usr /var'.split(' '),
  sharedFolder,
  formerFolder,
  copiesFolder,
  dataFolder,
  scratchFolder,
];
/** The folders in these may be shared. */
const systemParents = ['/home', '/opt'];
/** They are on this machine, and the kernel can export them. */
const servedTypes = /^(ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|ntfs3|fuseblk|fuse\.mergerfs)$/;

export interface Layout {
  readonly trees: readonly MountedTree[];
  /** The people with an account in /etc/passwd. */
  readonly homes: readonly { readonly user: string; readonly home: string }[];
}

/** Whether the folder `inner` is in the folder `outer`, by its path or on its disk. A bind mount can give /etc a second name. */
function contains(trees: Layout['trees'], outer: string, inner: string): boolean {
  const [ofOuter, ofInner] = [outer, inner].map(path => {
    const tree = mountOf(trees, path);
    const below = path.slice(tree?.folder === '/' ? 0 : tree?.folder.length);
    return { device: tree?.device, path: `${tree?.root}${below}`.replace(/^\/+/, '/') };
  });
  const isOnDisk = ofOuter?.device === ofInner?.device && isWithin(ofInner?.path ?? '', ofOuter?.path ?? '');
  return isOnDisk || isWithin(inner, outer);
}

/** Says why the folder `path`, which contains no link, must not be shared; undefined if it may. Pure. */
export function placeProblem({ trees, homes }: Layout, path: string): Problem | undefined {
  // Our own mounts show the folder again.
  const others = trees.filter(({ folder }) => folder === dataFolder || !isWithin(folder, dataFolder));
  const other =
    systemFolders.find(each => contains(others, each, path) || contains(others, path, each)) ??
    systemParents.find(each => contains(others, path, each));
  if (other !== undefined) return newProblem('data-system-folder', { path, other });
  const person = homes.find(({ home }) => contains(others, path, home));
  if (person) return newProblem('data-has-home', { path, user: person.user });
  const { type = 'unknown' } = mountOf(trees, path) ?? {};
  return servedTypes.test(type) ? undefined : newProblem('data-wrong-type', { path, type });
}

async function layoutOn(host: Host): Promise<Layout> {
  const people = (await localEntries(host, 'passwd')).filter(([, , uid]) => isPerson(Number(uid)));
  return {
    trees: await readMountedTrees(host),
    homes: people.map(([user = '', , , , , home = '']) => ({ user, home })).filter(({ home }) => home !== ''),
  };
}

/** Root cannot look at a folder on which a user has mounted something with FUSE. */
export async function coverProblem(host: Host, path: string): Promise<Problem | undefined> {
  const tree = mountOf(await readMountedTrees(host), path);
  const uid = tree && userOf(tree);
  return tree && uid !== undefined ? newProblem('folder-covered', { uid, path: tree.folder }) : undefined;
}

async function pathProblem(host: Host, path: string): Promise<Problem | undefined> {
  const early = placeProblem(await layoutOn(host), path);
  // The type may be that of an automount point, until the folder is used.
  if (early && early.code !== 'data-wrong-type') return early;
  const ofParent = await rootFolderProblem(host, dirname(path));
  if (ofParent?.code === 'path-open')
    return newProblem('data-replaceable', { path, parent: String(ofParent.args.path) });
  if (ofParent) return ofParent;
  const entry = (await entriesAt(host, [path])).get(path);
  if (!entry) return newProblem('path-missing', { path });
  if (entry.isLink) return newProblem('path-is-link', { path });
  if (!entry.isFolder) return newProblem('data-not-a-folder', { path });
  return undefined;
}

/** The file system that has `path` now. Looking at it mounts one that is mounted on demand. */
export async function diskOf(host: Host, path: string): Promise<Disk> {
  await entriesAt(host, [`${path}/.`]).catch(() => undefined);
  const [uuid, source = ''] = await describeMount(host, path, ['UUID', 'SOURCE']);
  return { mountPoint: mountOf(await readMountedTrees(host), path)?.folder ?? '', id: uuid || source };
}

/** Resolves with the disk of a folder that may be shared. @throws ServiceError */
export async function checkSource(host: Host, path: string): Promise<Disk> {
  const ofPath = (await coverProblem(host, path)) ?? (await pathProblem(host, path));
  if (ofPath) throw new ServiceError(ofPath);
  const disk = await diskOf(host, path);
  const ofPlace = placeProblem(await layoutOn(host), path);
  if (ofPlace) throw new ServiceError(ofPlace);
  const missing = (await plannedMountPoints(host)).find(
    each => wayTo(path).includes(each) && !isWithin(disk.mountPoint, each),
  );
  if (missing !== undefined) throw new ServiceError(newProblem('data-not-mounted', { path: missing }));
  return disk;
}

/** What an operator should know before sharing `path`. */
export async function remarksOn(host: Host, path: string, { mountPoint }: Disk): Promise<readonly string[]> {
  const trees = await readMountedTrees(host);
  const nested = new Set(
    trees.map(({ folder }) => folder).filter(each => each !== path && isWithin(each, path)),
  );
  const parents = await entriesAt(host, wayTo(dirname(path)));
  const [closed] = [...parents].find(([, { mode }]) => (mode & 0o001) === 0) ?? [];
  const isPlanned = mountPoint === '/' || (await plannedMountPoints(host)).includes(mountPoint);
  const mountsItself = mountOf(trees, path)?.type === 'zfs';
  return [
    ...[...nested].slice(0, 5).map(each => `${each} is another file system, and is left out`),
    ...(closed === undefined ? [] : [`${closed} is closed to users, but will no longer keep them out`]),
    ...(mountPoint === '/' ? [`${path} is on the system disk`] : []),
    ...(isPlanned || mountsItself
      ? []
      : [`${mountPoint} is not in /etc/fstab, so the folder will be away after a boot until you mount it`]),
  ];
}
