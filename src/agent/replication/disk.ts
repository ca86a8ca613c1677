// File system access for copying a service's state. Tests substitute an implementation that fails after a given number of write operations.
import { type FSWatcher, statSync, watch } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runChild } from '../../host/child-process.ts';
import { roomIn } from '../../host/room.ts';
import { openFile } from '../../host/safe-paths.ts';
import { fileListBytesMax, syncEachMax } from './limits.ts';

/** Resolves with the whole output, however slow the disk is. @param isHarmless whether a line of errors can be ignored */
async function run(
  program: string,
  args: readonly string[],
  isHarmless = (_line: string) => false,
): Promise<string> {
  const options = { timeoutMs: Number.POSITIVE_INFINITY, outputMax: fileListBytesMax, env: { LC_ALL: 'C' } };
  const { exitCode, stdout, stderr } = await runChild(program, args, options);
  if (stdout.length >= fileListBytesMax)
    throw new Error(`${program} printed more than ${fileListBytesMax} bytes`);
  if (exitCode === 0 || (exitCode === 1 && stderr.trim().split('\n').every(isHarmless))) return stdout;
  throw new Error(`${program} failed: ${stderr.trim()}`);
}

export interface ListedFile {
  /** Relative to the listed folder. */
  readonly path: string;
  /** Permission bits. */
  readonly mode: number;
  readonly bytes: number;
  /** Combines the inode number, modification time and size. A file keeps its version when it is renamed. */
  readonly version: string;
}

/** Returns a folder and its direct subfolders. */
async function topFolders(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  return [folder, ...entries.filter(entry => entry.isDirectory()).map(({ name }) => join(folder, name))];
}

export type Disk = typeof realDisk;

export const realDisk = {
  /** Lists the files in a folder and its subfolders, without following links. Rejects if the folder does not exist. */
  async files(folder: string): Promise<readonly ListedFile[]> {
    const format = '%P\\0%m\\0%s\\0%i %T@\\0';
    const args = [folder, '-ignore_readdir_race', '-type', 'f', '-printf', format];
    // slurmctld deletes a subfolder after each job. If that happens during the search, find(1) fails but still lists all other files.
    const hasVanished = (line: string) =>
      line.startsWith(`find: '${folder}/`) && line.endsWith(': No such file or directory');
    const fields = (await run('find', args, hasVanished)).split('\0');
    return Array.from({ length: Math.floor(fields.length / 4) }, (_, at) => {
      const [path = '', mode = '', bytes = '', changed = ''] = fields.slice(4 * at, 4 * at + 4);
      return { path, mode: Number.parseInt(mode, 8), bytes: Number(bytes), version: `${changed} ${bytes}` };
    });
  },
  /** Returns a string that changes when a file is created, replaced or deleted in a folder or one of its direct subfolders. */
  async changesIn(folder: string): Promise<string> {
    const stats = await Promise.all((await topFolders(folder)).map(each => stat(each, { bigint: true })));
    return stats.map(({ ino, mtimeNs }) => `${ino} ${mtimeNs}`).join();
  },
  /**
   * Waits until `changesIn` may no longer return `known`, or until `signal` aborts. Rejects if the folder cannot be watched, for example
   * because inotify(7) has reached its limit.
   */
  async untilChange(folder: string, known: string, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<unknown>();
    const watchers: FSWatcher[] = [];
    signal.addEventListener('abort', resolve);
    try {
      for (const each of await topFolders(folder)) watchers.push(watch(each, resolve).on('error', resolve));
      if (!signal.aborted && (await realDisk.changesIn(folder)) === known) await promise;
    } finally {
      signal.removeEventListener('abort', resolve);
      for (const watcher of watchers) watcher.close();
    }
  },
  /** Reads a file. Returns undefined if the file no longer exists. */
  async read(path: string) {
    try {
      // A symbolic link or a pipe may have replaced the file or one of its folders since it was listed.
      await using file = await openFile(path);
      const { ino, mtimeNs, size } = await file.stat({ bigint: true });
      // Match the format of `files`: find(1) prints the time with ten decimal places.
      const version = `${ino} ${mtimeNs / 10n ** 9n}.${String(mtimeNs).slice(-9)}0 ${size}`;
      return { content: await file.readFile(), version, changedMs: Number(mtimeNs / 10n ** 6n) };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
  },
  exists: (path: string) => statSync(path, { throwIfNoEntry: false }) !== undefined,
  names: (folder: string) => readdir(folder),
  /** Free space on the disk containing this folder, in bytes. */
  roomIn: async (folder: string) => (await roomIn(folder, 'daemons')) ?? 0,
  makeFolder: (path: string) => mkdir(path, { recursive: true, mode: 0o700 }),
  /** Writes a new file, which must not exist yet. Does not sync the file. */
  async write(path: string, content: Uint8Array, mode: number): Promise<void> {
    await using file = await open(path, 'wx', 0o600);
    await file.writeFile(content);
    await file.chmod(mode);
  },
  /** Writes into an existing file, which keeps its owner, and syncs it. */
  async refill(path: string, content: Uint8Array): Promise<void> {
    await using file = await openFile(path);
    await writeFile(`/proc/self/fd/${file.fd}`, content, { flush: true });
  },
  /** Recursively changes a folder's ownership to `user` and that user's group. */
  own: (folder: string, user: string) =>
    run('chown', ['--recursive', '--no-dereference', `${user}:`, folder]),
  /** Flushes file contents and folder entries to disk, so that they survive a power cut. All paths must be on the same disk. */
  async sync([first = '', ...others]: readonly string[]): Promise<void> {
    await run('sync', others.length >= syncEachMax ? ['--file-system', first] : [first, ...others]);
  },
  rename: (from: string, to: string) => rename(from, to),
  remove: (path: string) => rm(path, { recursive: true, force: true }),
};
