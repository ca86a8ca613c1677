// What all tasks share: their folder, the programs that they run, and their view of the shared folders.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { mountsFile, mountsFrom, userOf } from '../host/mounts.ts';
import { sharedFolder, stagingFolder, volumesFolder } from '../model/home.ts';
import type { Mountable, Shared } from '../model/tasks.ts';

export interface Work {
  /** A folder in memory that only root can enter. */
  readonly folder: string;
  /** Says what the task is doing. Every user can read the text, so it must not name a file. */
  progress(text: string): void;
}

export type Command = readonly [program: string, ...args: string[]];

const baseEnvironment = { PATH: process.env.PATH ?? '', HOME: '/root', LC_ALL: 'C' };

/** Runs a short program, and returns its output. @throws Error with its last message */
export function run([program, ...args]: Command, input = ''): string {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    input,
    env: baseEnvironment,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  if (status === 0) return stdout;
  throw new Error(error?.message ?? (stderr.trim().split('\n').at(-1) || `${program} failed`));
}

export interface StreamOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly timeoutMs?: number;
  readonly input?: Uint8Array;
  /** Kills the program. */
  readonly signal?: AbortSignal;
  /** What ends a record of the output. Default: a line break. */
  readonly separator?: string;
  readonly encoding?: 'utf8' | 'latin1';
  /** If a callback throws, the program is killed. */
  readonly onOutput?: (record: string) => void;
  readonly onError?: (line: string) => void;
}

/** Runs a program whose output may be of any size. Resolves with its exit code, or with -1 if it was killed. */
export async function stream([program, ...args]: Command, options: StreamOptions): Promise<number> {
  const { cwd, env, timeoutMs, separator = '\n', encoding = 'utf8', onOutput, onError } = options;
  const child = spawn(program, args, {
    cwd,
    env: { ...baseEnvironment, ...env },
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  // A program that ends early closes the pipe, and its exit code says why.
  child.stdin.on('error', () => {}).end(options.input);
  const read = async (chunks: AsyncIterable<string>, end: string, use = (_record: string) => {}) => {
    let rest = '';
    for await (const chunk of chunks) {
      const records = chunk.split(end);
      records[0] = rest + records[0];
      rest = records.pop() ?? '';
      for (const record of records) use(record);
    }
    if (rest !== '') use(rest);
  };
  const closed = once(child, 'close');
  options.signal?.addEventListener('abort', () => child.kill('SIGKILL'));
  try {
    await Promise.all([
      closed,
      read(child.stdout.setEncoding(encoding), separator, onOutput),
      read(child.stderr.setEncoding('utf8'), '\n', onError),
    ]);
  } finally {
    child.kill('SIGKILL');
    await closed;
  }
  return child.exitCode ?? -1;
}

export const presentMounts = () => mountsFrom(readFileSync(mountsFile, 'utf8'));
const isMounted = (folder: string) => presentMounts().some(each => each.folder === folder);

/** Whether this task has a mount namespace of its own. One that was started by hand has not. */
export const hasOwnMounts = () =>
  readlinkSync('/proc/self/ns/mnt') !== readlinkSync(`/proc/${process.ppid}/ns/mnt`);

/** Hides from this task what users have mounted with FUSE. Root cannot enter it, and it would cover their files. */
export function detachUserMounts(): void {
  const theirs = presentMounts().filter(each => userOf(each) !== undefined);
  if (theirs.length === 0 || !hasOwnMounts()) return;
  // One that cannot be detached stays an unreadable entry.
  for (const { folder } of theirs.toReversed())
    spawnSync('umount', ['--lazy', '--internal-only', '--no-canonicalize', folder], {
      timeout: 5000,
      killSignal: 'SIGKILL',
    });
}

/** Whether the message of a program is about the whole storage, and not about one entry. */
export const isStorageError = (cause: string) =>
  /^(No space left|Disk quota|Read-only file|Input\/output|Stale file|Remote I\/O|Connection|Cannot allocate|memory exh)/.test(
    cause,
  );

/** Returns the top of the shared folders. @throws Error if the local disk shows through */
export function topOf({ folder, isMount }: Shared): string {
  if (isMount && !isMounted(folder))
    throw new Error(`${folder} is not mounted: run "clusterctl service show home"`);
  return folder;
}

/** Returns the path of `name` in the folder for new files, which it creates. */
export function stagingIn(top: string, name: string): string {
  const folder = top + stagingFolder.slice(sharedFolder.length);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  return `${folder}/${name}`;
}

const quotaPrefix = 'quota';
export const stagingNameOf = (path: string) =>
  quotaPrefix + path.slice(sharedFolder.length).replaceAll('/', ':');

/** Returns the folder for new files that will go to `path`. XFS renames nothing from one quota into another, so each has its own. */
export function stagingFor(top: string, path: string): string {
  for (let each = path; each.startsWith(`${sharedFolder}/`); each = dirname(each)) {
    const folder = stagingIn(top, stagingNameOf(each));
    // A new folder for a namespace's volumes first belongs to the quota around it.
    const isNewInQuota =
      dirname(each) === volumesFolder && !existsSync(top + each.slice(sharedFolder.length));
    if (existsSync(folder) && !isNewInQuota) return folder;
  }
  return dirname(stagingIn(top, quotaPrefix));
}

/** Returns the paths of all that is staged under a name with this prefix. */
export function stagedAs(top: string, prefix: string): readonly string[] {
  const entries = (folder: string, start: string) =>
    readdirSync(folder)
      .filter(name => name.startsWith(start))
      .map(name => `${folder}/${name}`);
  const common = stagingFor(top, sharedFolder);
  return [common, ...entries(common, quotaPrefix)].flatMap(folder => entries(folder, prefix));
}

/** Deletes a folder that a task has created. Unlike Node.js, rm(1) copes with any depth and any name. */
export const discard = (folder: string) => void run(['rm', '-rf', '--one-file-system', '--', folder]);

/** Shows `source` at `target`, where the kernel follows no symbolic link, whenever a user creates it (mount(8), nosymfollow). */
export function attach(source: string, target: string, access: 'ro' | 'rw'): void {
  mkdirSync(target, { recursive: true });
  run(['mount', '--bind', '-o', `${access},nosymfollow,nodev,nosuid`, source, target]);
  if (!run(['findmnt', '--noheadings', '--output=OPTIONS', target]).includes('nosymfollow'))
    throw new Error('this kernel cannot mount with nosymfollow: upgrade it to Linux 5.10 or later');
}

/** Mounts a file system for this task alone, and returns its folder. */
export function mountPrivately({ what, type, options }: Mountable, { folder }: Work): string {
  const place = `${folder}/storage`;
  mkdirSync(place, { recursive: true });
  run(['mount', '-t', type, '-o', [...options, 'nodev', 'nosuid'].join(), what, place]);
  // A mount helper can report success without a mount.
  if (!isMounted(place)) throw new Error(`cannot mount ${what}`);
  return place;
}

export const codeOf = (error: unknown) => (error as NodeJS.ErrnoException).code ?? '';
