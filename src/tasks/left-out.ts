// Decides what a backup leaves out on purpose: caches, and the largest files if its size is bounded. The snapshot has the list, so that a
// restore can say what it cannot bring back.
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import { bytesOf } from '../host/raw-paths.ts';
import { leftOutInBackup } from '../model/backup.ts';
import { parseStored } from '../model/stored.ts';
import { namesIn } from './folder.ts';
import { decodedLikeRestic, hasInexactPattern, type Restic, type Snapshot } from './restic.ts';
import { stream } from './work.ts';

/** `caches` are folders in /cluster. `fileBytesMax` is set if larger files did not fit. */
export const leftOutShape = z.object({ caches: z.array(z.string()), fileBytesMax: z.number().optional() });
export type LeftOut = z.infer<typeof leftOutShape>;

/** Backups from before 0.4.0 have no such list. */
export async function leftOutOf(restic: Restic, { id, paths }: Snapshot): Promise<LeftOut> {
  if (!paths.some(path => path.endsWith(leftOutInBackup))) return { caches: [] };
  let text = '';
  const onText = (line: string) => {
    text += line;
  };
  await restic.run(['--no-lock', 'dump', id, leftOutInBackup], { onText });
  return parseStored(leftOutShape, text, leftOutInBackup);
}

/** See bford.info/cachedir. */
const tagSignature = Buffer.from('Signature: 8a477f597d28d172789f06886806bc55');
/** restic compares every file with every pattern. A user's further caches are saved. */
const cachesPerUserMax = 1000;
/** `uv venv .` tags the folder in which it runs. That must not cost a whole home or project, such as home/ada, its backup. */
const cacheDepthMin = 3;

function isTag(raw: string): boolean {
  const start = Buffer.alloc(tagSignature.length);
  let fd: number | undefined;
  try {
    fd = openSync(bytesOf(raw), constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    readSync(fd, start);
  } catch {
    // It has been deleted or replaced meanwhile, so its folder is saved.
    return false;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
  return start.equals(tagSignature);
}

/** Whether a folder above `path` is one of `folders`. */
export function isBelowAny(folders: ReadonlySet<string>, path: string): boolean {
  for (let end = path.indexOf('/', 1); end > 0 && folders.size > 0; end = path.indexOf('/', end + 1))
    if (folders.has(path.slice(0, end))) return true;
  return false;
}

/** Returns the arguments with which find(1) stays out of these folders. */
export const pruning = (skipped: readonly string[]) =>
  skipped.flatMap(each => ['-path', each, '-prune', '-o']);

/** Resolves with the raw paths of the outermost folders that have a CACHEDIR.TAG. */
export async function findCaches(top: string, skipped: readonly string[]): Promise<ReadonlySet<string>> {
  const found = new Set<string>();
  const counts = new Map<string, number>();
  const listing = ['-name', 'CACHEDIR.TAG', '-type', 'f', '-printf', '%U %p\\0'];
  await stream(['find', top, ...pruning(skipped), ...listing], {
    separator: '\0',
    encoding: 'latin1',
    onOutput(record) {
      const [uid = ''] = record.split(' ', 1);
      const tag = record.slice(uid.length + 1);
      const folder = dirname(tag);
      const count = counts.get(uid) ?? 0;
      if (count >= cachesPerUserMax || namesIn(folder.slice(top.length)).length < cacheDepthMin) return;
      // Such a pattern would also match folders that are no caches.
      if (hasInexactPattern(decodedLikeRestic(folder)) || !isTag(tag)) return;
      counts.set(uid, count + 1);
      found.add(folder);
    },
  });
  return new Set([...found].filter(each => !isBelowAny(found, each)));
}

/** What restic needs for a file's entry and its place in the index, before compression. */
const entryBytes = 512;
/** Sizes are counted in classes, this many for each doubling. */
const classesPerDoubling = 8;

export interface Cutoff {
  readonly fileBytesMax: number;
  /** The files that are larger, and their size. */
  readonly files: number;
  readonly bytes: number;
}

/** Counts files by their size, in constant memory. */
export class Census {
  readonly #classes = new Map<number, { files: number; bytes: number }>();

  add(bytes: number): void {
    const index = Math.ceil(classesPerDoubling * Math.log2(bytes + 1));
    const same = this.#classes.getOrInsert(index, { files: 0, bytes: 0 });
    same.files += 1;
    same.bytes += bytes;
  }

  /** Returns the size up to which all files together fit into `roomBytes`; undefined if every file does. */
  cutoff(roomBytes: number): Cutoff | undefined {
    let neededBytes = 0;
    const cutoff = { fileBytesMax: 0, files: 0, bytes: 0 };
    for (const [index, { files, bytes }] of [...this.#classes].sort(([a], [b]) => a - b)) {
      neededBytes += bytes + files * entryBytes;
      if (neededBytes <= roomBytes) continue;
      // The largest size of the class before this one.
      if (cutoff.files === 0) cutoff.fileBytesMax = Math.floor(2 ** ((index - 1) / classesPerDoubling)) - 1;
      cutoff.files += files;
      cutoff.bytes += bytes;
    }
    return cutoff.files === 0 ? undefined : cutoff;
  }
}
