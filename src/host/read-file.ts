// Reads small files cheaply. Most passes only learn that nothing has changed, and opening a file safely takes eight calls on the I/O threads.
import { type BigIntStats, lstatSync, readdirSync, readFileSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { inFolder, isOfKernel, openFile } from './safe-paths.ts';

/** The kernel makes up these files without waiting for a disk, a device or another process. */
const instant = /^\/proc\/(uptime|meminfo|1\/comm|self\/(mounts|cgroup))$|^\/sys\/(fs\/btrfs|block\/loop)/;
/** These are in memory, or on the disk from which the agent itself runs. A look at a cached inode costs less than waking a thread. */
export const isOfSystem = (path: string) => /^\/(etc|run|s?bin|usr\/(s?bin|lib))(\/|$)/.test(path);
const keptBytesMax = 64 * 1024;
const keptFilesMax = 200;
/** A file system's clock can be this coarse, so a second change of a younger file might not show (git's "racy clean" problem). */
const settledMs = 2000;

/** The name of an errno(3), such as `ENOENT`; undefined for other errors. */
export const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code;

/** The result of a file operation; undefined if the file or folder does not exist. */
export async function ifExists<T>(result: Promise<T>): Promise<T | undefined> {
  try {
    return await result;
  } catch (error) {
    // ESRCH: the file is in /proc, and its process has just exited.
    if (['ENOENT', 'ENOTDIR', 'ESRCH'].includes(codeOf(error) ?? '')) return undefined;
    throw error;
  }
}

/** Like lstat(2); undefined if the path does not exist. */
export const statsOf = (path: string): Promise<BigIntStats | undefined> =>
  ifExists(
    isOfSystem(path)
      ? Promise.try(() => lstatSync(path, { bigint: true, throwIfNoEntry: false }))
      : lstat(path, { bigint: true }),
  );

/** No program can set a file's ctime (inode(7)). */
const versionIn = ({ dev, ino, size, ctimeNs }: BigIntStats) => `${dev} ${ino} ${size} ${ctimeNs}`;

/** See `Host.versionOf`. */
export const versionOf = (path: string) => statsOf(path).then(stats => (stats ? versionIn(stats) : ''));

/** Returns a function that calls `read` only if the path has changed since the last time. It resolves with undefined if there is no such path. */
function keeping<T extends { readonly length: number; slice(): T }>(
  read: (path: string) => Promise<T | undefined>,
) {
  const kept = new Map<string, { readonly version: string; readonly value: T }>();
  return async (path: string): Promise<T | undefined> => {
    if (isOfKernel(path)) return await read(path);
    const stats = await statsOf(path);
    const known = kept.get(path);
    if (stats && known?.version === versionIn(stats)) return known.value.slice();
    kept.delete(path);
    if (!stats) return undefined;
    const isSettled = !stats.isSymbolicLink() && Date.now() - Number(stats.ctimeMs) > settledMs;
    const value = await read(path);
    if (!value || !isSettled || value.length > keptBytesMax || (await versionOf(path)) !== versionIn(stats))
      return value;
    if (kept.size >= keptFilesMax) kept.clear();
    kept.set(path, { version: versionIn(stats), value: value.slice() });
    return value;
  };
}

const contentOf = keeping<Uint8Array>(async path => {
  await using file = await ifExists(openFile(path));
  const content = await (file && ifExists(file.readFile()));
  return content && new Uint8Array(content);
});

/** See `Host.readFile`. */
export const readFile = (path: string): Promise<Uint8Array | undefined> =>
  instant.test(path) ? ifExists(Promise.try(() => new Uint8Array(readFileSync(path)))) : contentOf(path);

const namesIn = keeping<string[]>(path =>
  ifExists(instant.test(path) ? Promise.try(() => readdirSync(path)) : inFolder(path, at => readdir(at))),
);

/** See `Host.listFolder`. */
export const listFolder = async (path: string): Promise<readonly string[]> =>
  ((await namesIn(path)) ?? []).sort();
