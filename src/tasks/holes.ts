// Finds the files that would make a backup read far more than the disks store. restic reads every hole and every hard link in full, so
// `truncate -s 15T x` would cost everybody a day.
import { stream } from './work.ts';

/** What each user may add to the reading beyond her real data: about two minutes of restic's time. */
const excessBytesMax = 16 * 2 ** 30;
/** A file server that compresses also reports fewer blocks than a file has. Up to this ratio, a file counts as real data. */
const ratioMax = 16;
/** conda links each library into every environment, and restic reads a name only once, so further names count little. */
const repeatedShare = 1 / 64;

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
 * Returns the paths to leave out, worst first, and a size that no other file reaches, for those that appear during the backup.
 * @param skipped folders that are not searched
 */
export async function findHoles(folder: string, skipped: readonly string[]) {
  const suspects: FileSize[] = [];
  const linked = new Set<string>();
  let largestBytes = 0;
  const pruning = skipped.flatMap(each => ['-path', each, '-prune', '-o']);
  const listing = ['-type', 'f', '-size', '+64k', '-printf', '%U %s %b %n %i %p\\0'];
  // find fails if a file vanishes. The backup reports what cannot be read.
  await stream(['find', folder, ...pruning, ...listing], {
    separator: '\0',
    onOutput(record) {
      const [uid, bytes, blocks, links, inode = '', ...path] = record.split(' ');
      const isRepeated = linked.has(inode);
      if (Number(links) > ratioMax) linked.add(inode);
      const file = {
        path: path.join(' '),
        uid: Number(uid),
        bytes: Number(bytes),
        storedBytes: 512 * Number(blocks),
        isRepeated,
      };
      if (excessOf(file) > 0) suspects.push(file);
      else largestBytes = Math.max(largestBytes, file.bytes);
    },
  });
  const omitted = new Set(beyondAllowance(suspects));
  for (const file of suspects) if (!omitted.has(file)) largestBytes = Math.max(largestBytes, file.bytes);
  const paths = [...omitted].map(({ path }) => path);
  return { paths, bytesMax: 2 * largestBytes + excessBytesMax };
}
