// A row of the table: a test of a cluster, and its results.
import type { Figure } from '../../testbed/table.ts';
import type { RowContext } from '../row-context.ts';

export interface Row {
  /** The value for --only. */
  readonly name: string;
  /** Description for --help and the progress output. */
  readonly about: string;
  /** Returns the requested cluster sizes for which this row is measured. */
  sizesOf(sizes: readonly number[]): readonly number[];
  measure(context: RowContext): Promise<Figure[]>;
}

/** For rows that are measured with every cluster size. */
export function everySize(sizes: readonly number[]): readonly number[] {
  return sizes;
}
