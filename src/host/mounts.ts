// Reads the kernel's mount table (proc_pid_mounts(5)), which never waits for a file system.
import { textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';

export const mountsFile = '/proc/self/mounts';

export interface Mount {
  readonly source: string;
  readonly folder: string;
  readonly type: string;
  readonly options: readonly string[];
}

const unescaped = (field: string) =>
  field.replace(/\\([0-7]{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8)));

/** Parses the mount table, or lines of fstab(5) without comments and indentation. */
export function mountsFrom(text: string): readonly Mount[] {
  return text.split('\n').flatMap(line => {
    // A user's mount point can contain other white space, which is not escaped.
    const [source = '', folder, type = '', options = ''] = line.split(/[ \t]+/);
    if (!folder) return [];
    return { source, folder: unescaped(folder), type, options: options.split(',') };
  });
}

export async function readMounts(host: Host): Promise<readonly Mount[]> {
  return mountsFrom(await textOrEmpty(host, mountsFile));
}

/** The file system that is visible at the mount point `folder`. It is the last of those that are mounted there. */
export async function mountAt(host: Host, folder: string): Promise<Mount | undefined> {
  return (await readMounts(host)).findLast(each => each.folder === folder);
}

/** A mount shows the folder `root` of the file system `device`, which is MAJOR:MINOR. `options` are those of the file system. */
export interface MountedTree extends Omit<Mount, 'source'> {
  readonly device: string;
  readonly root: string;
}

/**
 * Reads proc_pid_mountinfo(5). A mount that covers another comes after it. The table is the machine's, because the agent's own can keep a
 * mount that the machine has unmounted.
 */
export async function readMountedTrees(host: Host): Promise<readonly MountedTree[]> {
  const lines = (await textOrEmpty(host, '/proc/1/mountinfo')).split('\n');
  return lines.flatMap(line => {
    const [, , device = '', root = '', folder, ...rest] = line.split(' ');
    if (!folder) return [];
    const [type = '', _source, options = ''] = rest.slice(rest.indexOf('-') + 1);
    return { folder: unescaped(folder), device, root: unescaped(root), type, options: options.split(',') };
  });
}

/** The device number of the first file system at the mount point `folder`. An automount point and a user's mount do not count. */
export async function deviceNumberAt(host: Host, folder: string): Promise<string | undefined> {
  const trees = (await readMountedTrees(host)).filter(each => each.folder === folder);
  return trees.find(each => each.type !== 'autofs' && userOf(each) === undefined)?.device;
}

export async function fstabEntries(host: Host): Promise<readonly Mount[]> {
  const lines = (await textOrEmpty(host, '/etc/fstab')).split('\n').map(line => line.trim());
  return mountsFrom(lines.filter(line => !line.startsWith('#')).join('\n'));
}

/** The folders at which this machine is meant to have a file system, by fstab(5) or by a unit. */
export async function plannedMountPoints(host: Host): Promise<readonly string[]> {
  const unitFolder = '/etc/systemd/system';
  const units = (await host.listFolder(unitFolder)).filter(name => name.endsWith('.mount'));
  // A masked unit is a link to /dev/null.
  const texts = await Promise.all(
    units.map(name => textOrEmpty(host, `${unitFolder}/${name}`).catch(() => '')),
  );
  return [
    ...(await fstabEntries(host)).map(({ folder }) => folder.replace(/(?<=.)\/+$/, '')),
    ...texts.flatMap(text => /^Where=(.*)$/m.exec(text)?.[1] ?? []),
  ];
}

/**
 * Resolves with these columns of findmnt(8) for the file system that has `path`; empty if that is unknown. Unlike the other functions
 * here, it follows links, and so waits for the file system.
 */
export async function describeMount(
  host: Host,
  path: string,
  columns: readonly string[],
): Promise<readonly string[]> {
  const args = ['--noheadings', '--raw', '--nofsroot', `--output=${columns.join(',')}`, '--target', path];
  const { stdout } = await host.run('findmnt', args, { timeoutMs: commandTimeoutMs });
  // A mount that covers another comes last.
  const visible = stdout.trim().split('\n').at(-1);
  return visible ? visible.split(' ') : [];
}

export const isWithin = (path: string, folder: string) =>
  folder === '/' || `${path}/`.startsWith(`${folder}/`);

/** The mount that has `path`, which must contain no link. */
export const mountOf = <Each extends { readonly folder: string }>(
  mounts: readonly Each[],
  path: string,
): Each | undefined =>
  mounts
    .filter(({ folder }) => isWithin(path, folder))
    .toSorted((a, b) => a.folder.length - b.folder.length)
    .at(-1);

/** The UID of the user who has mounted this with FUSE; undefined for every other mount. Root cannot look into it, and it may hang. */
export function userOf({ type, options }: Pick<Mount, 'type' | 'options'>): number | undefined {
  const uid = options.find(each => each.startsWith('user_id='))?.slice('user_id='.length);
  return (type.startsWith('fuse') && Number(uid)) || undefined;
}
