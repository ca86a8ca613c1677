// A row of the table: a test of a cluster with three members, and its results.
import type { Figure } from '../../testbed/table.ts';
import type { RowContext } from '../row-context.ts';

export interface Row {
  /** The value for --only. */
  readonly name: string;
  /** Description for --help and the progress output. */
  readonly about: string;
  measure(context: RowContext): Promise<Figure[]>;
}
