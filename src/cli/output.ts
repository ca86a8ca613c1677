// Prints replies in the format selected by --output. Scripts rely on the JSON and YAML output, so new fields can be added, but existing
// fields must never change meaning. Table layouts may change at any time.
import { escapeBidiControls } from '../model/text.ts';
import { plain, plainLines, type Shell } from './shell.ts';
import { wrapped } from './wrap.ts';

export const formats = ['table', 'wide', 'json', 'yaml', 'name'] as const;
export type Format = (typeof formats)[number];
/** Formats for commands that do not print a list. */
export const detailFormats: readonly Format[] = ['table', 'json', 'yaml'];

export interface Output {
  readonly shell: Shell;
  readonly format: Format;
  readonly header: boolean;
}

export interface Column<Row> {
  readonly title: string;
  /** Minimum width in characters. Keeps columns from shifting when the content changes. */
  readonly widthMin?: number;
  /** Shown only with `-o wide`. */
  readonly wide?: true;
  readonly cell: (row: Row) => string;
  /** Used instead of `cell` when `-o wide` is set. */
  readonly wideCell?: (row: Row) => string;
}

/** Defines how one kind of object is printed. */
export interface Noun<Row> {
  readonly columns: readonly Column<Row>[];
  /** Returns the value to print with `-o json` or `-o yaml`. Defaults to the whole row. */
  readonly json?: (row: Row) => unknown;
  /** Returns the text to print with `-o name`. Defaults to the first column. */
  readonly name?: (row: Row) => string;
}

export const isTable = ({ format }: Output) => format === 'table' || format === 'wide';

/** @param value the value to print as JSON or YAML. Default: a list of the rows */
export async function printList<Row>(
  output: Output,
  noun: Noun<Row>,
  rows: readonly Row[],
  value: unknown = noun.json ? rows.map(noun.json) : rows,
): Promise<void> {
  if (isTable(output) || output.format === 'name') (await watchPrinter(output, noun))(rows);
  else await print(output, value, '');
}

/** Prints `value` if the output format is JSON or YAML. Otherwise, prints `text`. */
export async function print({ shell, format }: Output, value: unknown, text: string): Promise<void> {
  if (format === 'json') shell.stdout.write(`${escapeBidiControls(JSON.stringify(value, null, 2))}\n`);
  else if (format === 'yaml') shell.stdout.write((await import('./yaml-text.ts')).stringify(value));
  else shell.stdout.write(plainLines(text));
}

/**
 * In watch mode, prints the rows that are new or have changed. Each update contains all rows.
 * @param textOf returns the text that is compared to detect changes to a row
 */
export async function printChanges<Update, Row extends { readonly id: unknown }>(
  output: Output,
  noun: Noun<Row>,
  updates: AsyncIterable<Update>,
  rowsOf: (update: Update) => readonly Row[],
  textOf: (row: Row) => string,
): Promise<void> {
  const printRows = await watchPrinter(output, noun);
  let last: ReadonlyMap<unknown, string> = new Map();
  for await (const update of updates) {
    const rows = rowsOf(update);
    const next = new Map(rows.map(row => [row.id, textOf(row)]));
    printRows(rows.filter(({ id }) => last.get(id) !== next.get(id)));
    last = next;
  }
}

/** Returns a function that prints rows as they arrive in watch mode. Each row is printed as one line or one YAML document. */
export async function watchPrinter<Row>(
  { shell, format, header }: Output,
  { columns, json = row => row, name = row => columns[0]?.cell(row) ?? '' }: Noun<Row>,
): Promise<(rows: readonly Row[]) => void> {
  if (format === 'table' || format === 'wide') {
    const text = tableText(columns, { isWide: format === 'wide', header, width: shell.stdout.columns });
    return rows => shell.stdout.write(text(rows));
  }
  const { stringify } = format === 'yaml' ? await import('./yaml-text.ts') : JSON;
  const line = {
    name: (row: Row) => plainLines(name(row)),
    json: (row: Row) => escapeBidiControls(stringify(json(row))),
    yaml: (row: Row) => `---\n${stringify(json(row)).trimEnd()}`,
  }[format];
  return rows => {
    for (const row of rows) shell.stdout.write(`${line(row)}\n`);
  };
}

interface TableOptions {
  readonly isWide?: boolean;
  readonly header?: boolean;
  /** Of the terminal. The last column continues on further lines to fit. */
  readonly width?: number | undefined;
}

/** With less room than this, a column would be harder to read than a line that the terminal breaks. */
const lastColumnWidthMin = 24;

/**
 * Returns a function that formats rows as a table. The output of the first call includes the header. Later calls reuse the column widths,
 * so that watch output stays aligned with the header.
 */
export function tableText<Row>(
  all: readonly Column<Row>[],
  { isWide = false, header = true, width }: TableOptions = {},
): (rows: readonly Row[]) => string {
  const columns = all.filter(({ wide }) => isWide || !wide);
  let widths = columns.map(({ widthMin = 0 }) => widthMin);
  let titles = header ? [columns.map(({ title }) => title)] : [];
  return rows => {
    const cells = rows.map(row =>
      columns.map(({ cell, wideCell = cell }) => plain((isWide ? wideCell : cell)(row)) || '-'),
    );
    const lines = [...titles, ...cells];
    titles = [];
    widths = widths.map((width, at) => Math.max(width, ...lines.map(line => line[at]?.length ?? 0)));
    const lineText = (line: readonly string[]) => {
      const start = line
        .slice(0, -1)
        .map((cell, at) => `${cell.padEnd(widths[at] ?? 0)}  `)
        .join('');
      const last = line.at(-1) ?? '';
      const room = (width ?? 0) - start.length;
      const parts = room < lastColumnWidthMin ? [last] : wrapped(last, room);
      return `${start}${parts.join(`\n${' '.repeat(start.length)}`)}`.trimEnd();
    };
    return lines.map(line => `${lineText(line)}\n`).join('');
  };
}
