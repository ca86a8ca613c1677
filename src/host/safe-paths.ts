// Opens paths that lead through folders of other accounts, such as slurm's state folder. The owner of such a folder can replace any entry
// with a symbolic link at any moment (CWE-59), so root follows only its own links, and then works relative to the open folder.
import { constants, existsSync, type Stats, statSync } from 'node:fs';
import { type FileHandle, open, readlink } from 'node:fs/promises';
import { basename, dirname, isAbsolute, resolve } from 'node:path';
import { problemText } from '../model/problems/catalogue.ts';
import { firstUserId, linksMax } from './limits.ts';

/** Opens a path only to refer to it, without read permission (open(2)). Node.js has no constant for this flag. */
const O_PATH = 0o10_000_000;
const { O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = constants;

const pathOf = ({ fd }: FileHandle) => `/proc/self/fd/${fd}`;
const isOurs = ({ uid }: Stats) => uid === 0 || uid === process.geteuid?.();
/** False in a chroot without /proc, such as during an image build. Nobody else runs programs there. */
const hasProc = existsSync('/proc/self/fd');
/** Only the kernel and root create links in these file systems. */
export const isOfKernel = (path: string) => /^\/(proc|sys|dev(?!\/shm))(\/|$)/.test(path);
const needsNoCheck = (path: string) => !hasProc || isOfKernel(path);

/**
 * Calls `use` with a path that refers to `folder`, even if the folder is replaced meanwhile.
 * @throws Error if the way to the folder leads through another account's link; the errors of open(2), such as ENOENT
 */
export async function inFolder<T>(folder: string, use: (at: string) => Promise<T>): Promise<T> {
  if (needsNoCheck(folder)) return use(folder);
  await using handle = await openFolder(resolve(folder));
  const at = pathOf(handle);
  try {
    return await use(at);
  } catch (error) {
    if (error instanceof Error) error.message = error.message.replaceAll(new RegExp(`${at}\\b`, 'g'), folder);
    throw error;
  }
}

async function openFolder(folder: string, links = 0): Promise<FileHandle> {
  const handle = await open(folder, O_PATH | O_DIRECTORY);
  // The usual case: the kernel reports the same path, so it has followed no link.
  if ((await readlink(pathOf(handle))) === folder) return handle;
  await handle.close();
  await using parent = await openFolder(dirname(folder), links);
  const target = await ownLinkIn(pathOf(parent), folder, links);
  if (target !== undefined) return openFolder(target, links + 1);
  return await open(`${pathOf(parent)}/${basename(folder)}`, O_PATH | O_DIRECTORY | O_NOFOLLOW);
}

/**
 * Returns the absolute target of the link `path`, or undefined if `path` is not a link.
 * @param at refers to the folder that contains `path`
 * @throws Error if another account owns the link or its folder
 */
async function ownLinkIn(at: string, path: string, links: number): Promise<string | undefined> {
  const entry = `${at}/${basename(path)}`;
  await using link = await open(entry, O_PATH | O_NOFOLLOW);
  const stats = await link.stat();
  if (!stats.isSymbolicLink()) return undefined;
  if (!isOurs(stats) || !isOurs(statSync(at)) || links >= linksMax)
    throw new Error(problemText('unsafe-link', { path }));
  return resolve(await readlink(at), await readlink(entry));
}

/**
 * Opens a regular file for reading. Never blocks on a named pipe.
 * @throws like {@link inFolder}; Error if the path is not a regular file
 */
export function openFile(path: string, links = 0): Promise<FileHandle> {
  if (needsNoCheck(path)) return open(path, O_RDONLY);
  return inFolder(dirname(path), async at => {
    let file: FileHandle;
    try {
      file = await open(`${at}/${basename(path)}`, O_RDONLY | O_NOFOLLOW | O_NONBLOCK);
    } catch (error) {
      const isLink = (error as NodeJS.ErrnoException).code === 'ELOOP';
      const target = isLink ? await ownLinkIn(at, path, links) : undefined;
      if (target === undefined) throw error;
      return openFile(target, links + 1);
    }
    const stats = await file.stat();
    // Reading a folder fails with EISDIR.
    if (stats.isFile() || stats.isDirectory()) return file;
    await file.close();
    throw new Error(problemText('not-a-file', { path }));
  });
}

/** Returns the folders of a PATH value in which no ordinary user can install a program. */
export function trustedFolders(path: string): readonly string[] {
  return path.split(':').filter(folder => isAbsolute(folder) && isTrusted(resolve(folder)));
}

/** @param hasOurEntry true if the caller needs only an existing entry of ours, which the sticky bit protects */
function isTrusted(folder: string, hasOurEntry = false): boolean {
  let stats: Stats | undefined;
  try {
    stats = statSync(folder, { throwIfNoEntry: false });
  } catch {
    // No program can be found in a folder that cannot be entered.
    return false;
  }
  if (stats) {
    const isWritable =
      (stats.mode & 0o002) !== 0 ||
      ((stats.mode & 0o020) !== 0 && stats.gid >= firstUserId && stats.gid !== process.getegid?.());
    const isSticky = (stats.mode & 0o1000) !== 0;
    if (!isOurs(stats) || (isWritable && !(isSticky && hasOurEntry))) return false;
  }
  return folder === '/' || isTrusted(dirname(folder), stats !== undefined);
}
