// Divides test/faults and the simulator with all its seeds into slices of about ten minutes, of which each CI run takes one.
import { createHash } from 'node:crypto';

const sliceSeconds = 600;

/**
 * Packs the files into as few slices as first-fit decreasing finds. A file that takes longer than a slice is one by itself.
 * @param seconds how long each file has taken on two cores. With null, for a file that passes but was not timed, it is a slice by itself
 */
export function slicesOf(seconds: Readonly<Record<string, number | null>>): readonly (readonly string[])[] {
  const files = Object.entries(seconds).map(([file, takes]) => [file, takes ?? sliceSeconds] as const);
  const slices: { readonly files: string[]; seconds: number }[] = [];
  for (const [file, takes] of files.sort(([a, x], [b, y]) => y - x || (a < b ? -1 : 1))) {
    const slice = slices.find(each => each.seconds + takes <= sliceSeconds);
    slice?.files.push(file);
    if (slice) slice.seconds += takes;
    else slices.push({ files: [file], seconds: takes });
  }
  return slices.map(each => each.files.sort());
}

/**
 * Returns the journeys that CI leaves out to have the time for this slice. A file on machines with their own kernels cannot be divided, and
 * can take 45 minutes. It then stands in for the journeys on such machines.
 */
export function journeysReplacedBy(
  slice: readonly string[],
  seconds: Readonly<Record<string, number | null>>,
): readonly string[] {
  return slice.some(file => (seconds[file] ?? 0) > 1.5 * sliceSeconds)
    ? ['homes', 'kubernetes', 'limits']
    : [];
}

/** Returns the index of the slice that a commit gets, given its full ID. */
export const turnOf = (commit: string, count: number): number =>
  createHash('sha256').update(commit).digest().readUInt32BE() % count;

/** Returns the path of the file that test/faults/seconds.json calls `name`. */
export const fileOf = (name: string): string =>
  `test/${name.startsWith('simulation/') ? '' : 'faults/'}${name}.test.ts`;
