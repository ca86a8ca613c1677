// Runs the programs that fill a user's scratch folder, one at a time and with progress.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { scratchFolder, scratchReadyFile } from '../model/scratch.ts';
import { JobError } from './job-error.ts';

const progressMs = 5000;
/** Errors come last, and the list of changed files can be long. */
const outputCharactersMax = 16_000;

export type Say = (line: string) => void;

/** The user's folder on this machine's own disk; undefined if there is none. */
export function ownScratch(): string | undefined {
  const { username, uid } = userInfo();
  const folder = `${scratchFolder}/${username}`;
  const isOwn = existsSync(scratchReadyFile) && statSync(folder, { throwIfNoEntry: false })?.uid === uid;
  return isOwn ? folder : undefined;
}

interface Options {
  /** The program holds this lock too, so that it stays locked if only this process is killed. */
  readonly lock?: FileHandle;
  readonly env?: Readonly<Record<string, string>>;
  readonly onOutput?: (text: string) => void;
}

/** Resolves with the exit code, which is null after a signal, and the end of each output. @throws JobError if the program is missing */
export async function run([program, ...args]: readonly [string, ...string[]], options: Options = {}) {
  const { lock, env, onOutput } = options;
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe', ...(lock ? [lock.fd] : [])],
    env: {
      ...process.env,
      PATH: [process.env.PATH, '/usr/bin:/bin'].filter(Boolean).join(':'),
      LC_ALL: 'C',
      ...env,
    },
  });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const)
    child[name]?.setEncoding('utf8').on('data', (text: string) => {
      output[name] = `${output[name]}${text}`.slice(-outputCharactersMax);
      onOutput?.(text);
    });
  const [exitCode] = (await once(child, 'close').catch(({ message }: Error) => {
    throw new JobError(`cannot run ${program}: ${message}`, 'ask an administrator to install it');
  })) as [number | null];
  return { exitCode, ...output };
}

/** Waits for `work`, and says every few seconds how far it is. */
export async function withProgress<T>(work: Promise<T>, say: Say, state: () => string | Promise<string>) {
  const timer = setInterval(async () => say(await state()), progressMs);
  return await work.finally(() => clearInterval(timer));
}

/** Waits for the lock on a folder (flock(2)). It lasts until the handle is closed, or the process ends. */
export async function lockFolder(folder: string, say: Say, waiting: string): Promise<FileHandle> {
  const lock = await open(folder);
  const { exitCode, stderr } = await withProgress(run(['flock', '3'], { lock }), say, () => waiting);
  if (exitCode === 0) return lock;
  await lock.close();
  throw new Error(`cannot lock ${folder}: ${stderr.trim()}`);
}

/** Deletes a folder, even if it has read-only folders. Leaves the modes of files alone, because they may have other hard links. */
export async function removeTree(folder: string): Promise<void> {
  if (!existsSync(folder)) return;
  await run(['find', folder, '-type', 'd', '!', '-perm', '-u+rwx', '-exec', 'chmod', 'u+rwx', '{}', ';']);
  const { exitCode, stderr } = await run(['rm', '-rf', '--one-file-system', folder]);
  if (exitCode !== 0) throw new Error(stderr.trim());
}
