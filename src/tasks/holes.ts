// Finds the files that would make a backup read far more than the disks store. restic reads every hole and every hard link in full, so
// `truncate -s 15T x` would cost everybody a day.
import { lstatSync } from 'node:fs';
import { dirname } from 'node:path';
import { Census, isBelowAny, pruning } from './left-out.ts';
import { decodedLikeRestic, pathMax } from './restic.ts';
import { stream } from './work.ts';

/** What each user may add to the reading beyond her real data: about two minutes of restic's time. */
const excessBytesMax = 16 * 2 ** 30;
/** A file server that compresses also reports fewer blocks than a file has. Up to this ratio, a file counts as real data. */
const ratioMax = 16;
/** conda links each library into every environment, and restic reads a name only once, so further names count little. */
const repeatedShare = 1 / 64;
/** restic compares every file with every pattern, at about 50 ns each. */
const patternsPerUserMax = 5000;
/** Opening a smaller file costs more than reading it. */
const suspectBytesMin = 64 * 1024;

export interface FileSize {
  readonly path: string;
  readonly uid: number;
  readonly bytes: number;
  /** The space on the disk. */
  readonly storedBytes: number;
  /** Whether another name of the file has been counted. */
  readonly isRepeated?: boolean;
}

const excessOf = ({ bytes, storedBytes, isRepeated }: FileSize) =>
  Math.max(bytes - ratioMax * storedBytes, isRepeated ? bytes * repeatedShare : 0);

/** Returns the files to leave out: the worst of each user, until the others fit her allowance. Pure. */
export function beyondAllowance(files: readonly FileSize[]): readonly FileSize[] {
  const used = new Map<number, number>();
  return files
    .toSorted((a, b) => excessOf(a) - excessOf(b))
    .filter(file => {
      used.set(file.uid, (used.get(file.uid) ?? 0) + Math.max(0, excessOf(file)));
      return (used.get(file.uid) ?? 0) > excessBytesMax;
    })
    .reverse();
}

/**
 * Returns the paths to leave out, a size that no other file reaches, for those that appear during the backup, and the sizes of all other
 * files.
 * @param skipped folders that are not searched
 * @param caches the raw paths of more such folders, which may be too many for a command line
 */
export async function findHoles(
  folder: string,
  skipped: readonly string[],
  caches: ReadonlySet<string> = new Set(),
) {
  const census = new Census();
  const suspects: FileSize[] = [];
  const linked = new Set<string>();
  let largestBytes = 0;
  let totalBytes = 0;
  const keep = ({ bytes }: FileSize) => {
    largestBytes = Math.max(largestBytes, bytes);
    totalBytes += bytes;
    census.add(bytes);
  };
  const listing = ['-type', 'f', '-printf', '%U %s %b %n %i %p\\0'];
  // find fails if a file vanishes. The backup reports what cannot be read.
  await stream(['find', folder, ...pruning(skipped), ...listing], {
    separator: '\0',
    encoding: 'latin1',
    onOutput(record) {
      const [uid, bytes, blocks, links, inode = '', ...path] = record.split(' ');
      // restic cannot open a longer path.
      if (record.length > pathMax + 128 || isBelowAny(caches, path.join(' '))) return;
      const isRepeated = linked.has(inode);
      if (Number(links) > ratioMax) linked.add(inode);
      const file = {
        path: path.join(' '),
        uid: Number(uid),
        bytes: Number(bytes),
        storedBytes: 512 * Number(blocks),
        isRepeated,
      };
      if (file.bytes > suspectBytesMin && excessOf(file) > 0) suspects.push(file);
      else keep(file);
    },
  });
  const omitted = new Set(beyondAllowance(suspects));
  for (const file of suspects) if (!omitted.has(file)) keep(file);
  const paths = [...Map.groupBy(omitted, ({ uid }) => uid)].flatMap(([uid, files]) =>
    fewerPaths(
      files.map(({ path }) => path),
      parent => parent !== folder && dirname(parent) !== folder && mayEmpty(uid, parent),
    ),
  );
  return {
    paths: paths.map(decodedLikeRestic),
    bytesMax: 2 * largestBytes + excessBytesMax,
    totalBytes,
    census,
  };
}

/** Whether the user could delete what is in a folder anyway, because it is hers or a project's. */
function mayEmpty(uid: number, folder: string): boolean {
  try {
    const stats = lstatSync(Buffer.from(folder, 'latin1'));
    return stats.uid === uid || (stats.mode & 0o3020) === 0o2020;
  } catch {
    // It has been renamed, or is too deep. Its files keep their own patterns.
    return false;
  }
}

/** Replaces paths by the folders that hold the most of them, until there are few enough, or none of their folders may be left out. */
export function fewerPaths(
  all: readonly string[],
  mayOmit: (folder: string) => boolean,
  max = patternsPerUserMax,
): readonly string[] {
  const paths = new Set(all);
  for (let hasChanged = true; hasChanged && paths.size > max;) {
    hasChanged = false;
    for (const [folder, inside] of [...Map.groupBy(paths, path => dirname(path))].sort(
      (a, b) => b[1].length - a[1].length,
    )) {
      if (paths.size <= max || folder === '/' || !mayOmit(folder)) continue;
      for (const path of inside) paths.delete(path);
      paths.add(folder);
      hasChanged = true;
    }
  }
  return [...paths];
}
