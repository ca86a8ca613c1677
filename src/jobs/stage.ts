// Keeps a read-only copy of a folder on this machine's scratch space. A copy never changes: if the folder has, rsync makes a new one, with
// hard links to the files that are the same.
//
//   /scratch/USER/.staged/NAME-HASH/
//     1/, 2/     complete copies. The highest number is the present one
//     partial/   the copy that is being made
//     holds/     a link COPY.JOB to the /tmp of each job that uses a copy. It dangles once the Epilog has run
//     compared   the time at which the last comparison with the folder began
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { hostname, uptime } from 'node:os';
import { basename } from 'node:path';
import { stagedName, tmpdirsName } from '../model/scratch.ts';
import { isFull, JobError } from './job-error.ts';
import { lockFolder, removeTree, run, type Say, withProgress } from './programs.ts';

/** Nothing tells us when a program outside of a job has finished with its copy. */
const loginHoldMs = 86_400_000;
/** rsync(1): some files vanished during the transfer. */
const vanished = 24;
const attemptsMax = 3;

const copiesIn = (store: string) =>
  fs
    .readdirSync(store)
    .filter(name => /^\d+$/.test(name))
    .sort((a, b) => Number(a) - Number(b));

/** Resolves with rsync's output; undefined if the folder has changed meanwhile. */
async function rsync(
  args: readonly string[],
  lock: FileHandle,
  say: Say,
  doing: string,
): Promise<string | undefined> {
  let done = '';
  const onOutput = (text: string) => {
    const [, size, files] = [...text.matchAll(/(\S+) +\d+%.*?xfr#(\d+)/g)].at(-1) ?? [];
    if (size) done = `: ${files} files, ${size}B`;
  };
  // A file can change twice within a second. Links that lead out of the folder would break, or lead back to the network.
  const usual = ['-rlpth', '--modify-window=-1', '--copy-unsafe-links', '--chmod=a-w', '--delete'];
  const copying = run(['rsync', ...usual, ...args], { lock, onOutput });
  const { exitCode, stdout, stderr } = await withProgress(copying, say, () => `${doing}${done}`);
  if (exitCode !== 0 && exitCode !== vanished)
    throw new Error(stderr.trim().split('\n').slice(0, 3).join('\n'));
  return exitCode === 0 ? stdout : undefined;
}

async function update(source: string, store: string, lock: FileHandle, say: Say): Promise<void> {
  const present = copiesIn(store).at(-1);
  const partial = `${store}/partial`;
  if (present) {
    const args = ['--dry-run', '--itemize-changes', `${source}/`, `${store}/${present}`];
    const changes = await rsync(args, lock, say, `comparing ${source} with its copy`);
    // Other lines name what rsync skips, such as sockets.
    if (changes !== undefined && !/^[<>ch.*]/m.test(changes)) return;
  }
  const copy = [
    '--info=progress2',
    ...(present ? [`--link-dest=${store}/${present}`] : []),
    `${source}/`,
    partial,
  ];
  for (let attempt = 1; ; attempt++) {
    // rsync would change the modes of its files in place, and they are hard links into a copy that may be in use.
    if (present) await removeTree(partial);
    if ((await rsync(copy, lock, say, `copying ${source}`)) !== undefined) break;
    if (attempt === attemptsMax)
      throw new JobError(`${source} keeps changing while it is copied`, 'wait until nothing writes to it');
  }
  const { exitCode, stderr } = await run(['sync', '--file-system', partial]);
  if (exitCode !== 0) throw new Error(stderr.trim());
  fs.renameSync(partial, `${store}/${Number(present ?? 0) + 1}`);
}

/** Deletes the older copies that nobody uses. */
async function prune(store: string): Promise<void> {
  const held = new Set<string>();
  for (const name of fs.readdirSync(`${store}/holds`)) {
    const hold = `${store}/holds/${name}`;
    const stats = fs.statSync(hold, { throwIfNoEntry: false });
    if (stats && (stats.isDirectory() || Date.now() - stats.mtimeMs < loginHoldMs))
      held.add(name.split('.')[0] ?? '');
    else fs.unlinkSync(hold);
  }
  for (const copy of copiesIn(store).slice(0, -1)) if (!held.has(copy)) await removeTree(`${store}/${copy}`);
}

function sourceOf(folder: string, scratch: string): string {
  const source = fs.existsSync(folder) ? fs.realpathSync(folder) : undefined;
  if (source === undefined || !fs.statSync(source).isDirectory())
    throw new JobError(`${folder} is not a folder`, 'name the folder that contains your data');
  if (`${scratch}/${stagedName}/`.startsWith(`${source}/`.replace('//', '/')))
    throw new JobError(`${folder} would contain its own copy`, 'name a folder in your home or in a project');
  return source;
}

export interface StageOptions {
  /** The user's scratch folder. */
  readonly scratch: string;
  /** The ID of the job that will use the copy; undefined in a login. */
  readonly job: string | undefined;
  readonly say: Say;
}

/** Resolves with the path of a copy that has all changes made before the call. @throws JobError */
export async function stage(folder: string, { scratch, job, say }: StageOptions): Promise<string> {
  // The wall clock can jump. The boot's ID keeps the uptimes of two boots apart.
  const boot = fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  const calledS = uptime();
  const source = sourceOf(folder, scratch);
  const hash = createHash('sha256').update(source).digest('hex').slice(0, 12);
  const store = `${scratch}/${stagedName}/${basename(source)
    .replace(/[^\w-]/g, '_')
    .slice(0, 40)}-${hash}`;
  try {
    fs.mkdirSync(`${store}/holds`, { recursive: true });
    await using lock = await lockFolder(store, say, `waiting for another task to stage ${source}`);
    const compared = fs.readFileSync(`${store}/compared`, { encoding: 'utf8', flag: 'a+' }).split(' ');
    if (compared[0] !== boot || !(Number(compared[1]) > calledS)) {
      const begunS = uptime();
      await prune(store);
      await update(source, store, lock, say).catch(async error => {
        // Otherwise, the next call continues where this one has stopped.
        if (isFull(error.message) || /Too many levels/.test(error.message))
          await removeTree(`${store}/partial`);
        throw error;
      });
      fs.writeFileSync(`${store}/compared`, `${boot} ${begunS}`);
    }
    const copy = copiesIn(store).at(-1);
    const hold = `${store}/holds/${copy}.${job ?? 'login'}`;
    fs.rmSync(hold, { force: true });
    if (job === undefined) fs.writeFileSync(hold, '');
    else {
      fs.mkdirSync(`${scratch}/${tmpdirsName}/${job}`, { recursive: true });
      fs.symlinkSync(`${scratch}/${tmpdirsName}/${job}`, hold);
    }
    await prune(store);
    return `${store}/${copy}`;
  } catch (error) {
    if (error instanceof JobError) throw error;
    const { message } = error as Error;
    throw isFull(message)
      ? new JobError(
          `cannot stage ${source} on ${hostname()}: there is no room in ${scratch}`,
          'delete some of your files there, or choose a machine with a larger disk, such as with --tmp=100G',
        )
      : new JobError(
          `cannot stage ${source}: ${message}`,
          'check that you can read all of its files, and that no link in it is broken or leads back to it',
        );
  }
}
