// Summarises measurements as text: minimum, median and maximum. A run that did not finish in time counts as longer than all others.

/** A measurement; undefined if the event did not happen in time. */
export type Sample = number | undefined;

/** Returns the time between two events; undefined if the second event did not happen in time. */
export function elapsedMs(fromMs: number, toMs: Sample): Sample {
  return toMs === undefined ? undefined : Math.max(0, toMs - fromMs);
}

export interface Unit {
  readonly name: string;
  readonly digits: number;
  /** Divide a sample by this number to convert it to this unit. */
  readonly divisor: number;
}

export const seconds: Unit = { name: 's', digits: 2, divisor: 1000 };
export const milliseconds: Unit = { name: 'ms', digits: 1, divisor: 1 };
export const percent: Unit = { name: '%', digits: 2, divisor: 1 };
export const mebibytes: Unit = { name: 'MiB', digits: 1, divisor: 1 << 20 };

/** Returns the median. A missing sample counts as infinite. */
export function median(samples: readonly Sample[]): number {
  const sorted = sortedOf(samples);
  const middle = sorted.length / 2;
  const upper = sorted[Math.floor(middle)] ?? Number.NaN;
  if (!Number.isInteger(middle)) return upper;
  return ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}

/** Returns the nearest-rank percentile. A missing sample counts as infinite. @param share from 0 to 100 */
export function percentile(samples: readonly Sample[], share: number): Sample {
  const value = sortedOf(samples)[Math.ceil((share / 100) * samples.length) - 1];
  return value === Number.POSITIVE_INFINITY ? undefined : value;
}

/**
 * Formats samples as "minimum / **median** / maximum unit (n=7)", with the number of runs that did not finish in time.
 * @param limit time limit of a run, in the same unit as the samples
 */
export function summary(samples: readonly Sample[], unit: Unit, limit?: number): string {
  if (samples.length === 0) return 'not measured';
  const show = (value: number) =>
    Number.isFinite(value) ? (value / unit.divisor).toFixed(unit.digits) : 'never';
  const sorted = sortedOf(samples);
  const [least = Number.NaN, most = Number.NaN] = [sorted[0], sorted.at(-1)];
  const missing = samples.filter(sample => sample === undefined).length;
  const within = limit === undefined ? '' : ` within ${limit / unit.divisor} ${unit.name}`;
  const misses = missing === 0 ? '' : `; ${missing} of ${samples.length} not${within}`;
  if (missing === samples.length) return `**never** (${missing} of ${missing} not${within})`;
  return `${show(least)} / **${show(median(samples))}** / ${show(most)} ${unit.name} (n=${samples.length}${misses})`;
}

/** Formats a single sample. */
export function single(sample: Sample, unit: Unit): string {
  return sample === undefined ? 'never' : `${(sample / unit.divisor).toFixed(unit.digits)} ${unit.name}`;
}

function sortedOf(samples: readonly Sample[]): number[] {
  return samples.map(sample => sample ?? Number.POSITIVE_INFINITY).sort((one, other) => one - other);
}
