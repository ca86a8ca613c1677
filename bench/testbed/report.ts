// Prints the results of a benchmark: the table, the conditions and the versions of the programs. If a file is given, also writes the
// results to it after each measurement.
import { writeFileSync } from 'node:fs';
import { MachineFacts } from './machine-facts.ts';
import { type Figure, Table } from './table.ts';

interface Versioned {
  readonly name: string;
  /** Name and version of the program, for the report. */
  version(): string;
}

export class Report {
  readonly table: Table;
  readonly #facts: MachineFacts;
  readonly #versions: string;
  readonly #out: string | undefined;
  #isComplete = true;

  private constructor(contenders: readonly Versioned[], facts: MachineFacts, out: string | undefined) {
    this.table = new Table(contenders.map(({ name }) => name));
    this.#facts = facts;
    this.#versions = contenders.map(contender => contender.version()).join('; ');
    this.#out = out;
  }

  /**
   * Creates a report. Call this before the benchmark starts anything, because it measures the load on the machine. @param out path of a
   * file for the report
   */
  static async begin(contenders: readonly Versioned[], out: string | undefined): Promise<Report> {
    return new Report(contenders, await MachineFacts.measure(), out);
  }

  /** Adds the results of one program. @param figures undefined if the measurement failed */
  add(contender: string, size: number, about: string, figures: readonly Figure[] | undefined): void {
    this.#isComplete &&= figures !== undefined;
    this.table.add(contender, size, figures ?? [{ what: about, text: 'measurement failed' }]);
    if (this.#out !== undefined) writeFileSync(this.#out, this.#text());
  }

  /** Prints the report. @returns true if everything was measured */
  end(): boolean {
    process.stdout.write(this.#text());
    return this.#isComplete;
  }

  #text(): string {
    const facts = [...this.#facts.lines(), this.#versions].join('. ');
    return `${this.table.markdown()}\nCells: minimum / **median** / maximum. ${facts}.\n`;
  }
}
