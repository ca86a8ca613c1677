// Summarises the durations of several runs, which are in seconds.
import { median } from './samples.ts';

export const spread = (values: readonly number[]) =>
  `${median(values).toPrecision(3)} s (${Math.min(...values).toPrecision(3)} to ${Math.max(...values).toPrecision(3)})`;
