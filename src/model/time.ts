// Measures time from a timestamp, which is a wall-clock time that another process has written into the log or into a file. Pure.

export interface Clocks {
  /** Monotonic time, in milliseconds since an arbitrary start. Use it to measure elapsed time. It means nothing to another process. */
  readonly nowMs: number;
  /** Wall-clock time, in milliseconds since the Unix epoch. Use it for schedules, for display, and to write a timestamp. */
  readonly wallMs: number;
  /** How far the wall clock has jumped since this process first asked about the timestamp, in milliseconds; positive for forwards. */
  readonly clockJumpMs: (timestampMs: number) => number;
}

type WallClock = Pick<Clocks, 'wallMs' | 'clockJumpMs'>;

/** Milliseconds since the timestamp; negative for one in the future. After the first call, a jump of the wall clock changes nothing. */
export function ageMsOf({ wallMs, clockJumpMs }: WallClock, timestampMs: number): number {
  return wallMs - clockJumpMs(timestampMs) - timestampMs;
}

/** Whether the timestamp is less than `limitMs` old. One that is as far in the future comes from a wrong clock, and is not recent. */
export function isRecent(clocks: WallClock, timestampMs: number, limitMs: number): boolean {
  return isNear(ageMsOf(clocks, timestampMs), 0, limitMs);
}

/** Whether two wall-clock times differ by less than `limitMs`. A schedule that asks this goes on after the clock was set back. */
export function isNear(oneMs: number, otherMs: number, limitMs: number): boolean {
  return Math.abs(oneMs - otherMs) < limitMs;
}

/** The timestamp at which a day such as `2027-09-30` begins in UTC. @throws RangeError for any other text */
export const startOfDayMs = (date: string): number =>
  Temporal.PlainDate.from(date).toZonedDateTime('UTC').epochMilliseconds;

/** When a running job reaches its time limit, from squeue's Unix times. 0 if it has none: SLURM then expects it to run for a year. */
export function limitAtMsFrom(startS = '', endS = ''): number {
  const hasLimit = Number(endS) - Number(startS) < 365 * 86_400;
  return hasLimit ? 1000 * Number(endS) : 0;
}

/** Converts a time limit as in sbatch(1), --time, to whole minutes. `infinite` and `unlimited` give Infinity. */
export function minutesOf(text: string): number {
  if (!/^\d/.test(text)) return Number.POSITIVE_INFINITY;
  const numbers = text.split(/[-:]/).map(Number);
  // Without days, one or two numbers begin with the minutes, and three begin with the hours.
  const leading = numbers.length === 3 ? [0] : [0, 0];
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = text.includes('-')
    ? numbers
    : [...leading, ...numbers];
  return (days * 24 + hours) * 60 + minutes + Math.ceil(seconds / 60);
}
