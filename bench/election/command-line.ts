// Parses the options of run.ts.
import { parseArgs } from 'node:util';
import { runsMax } from '../testbed/limits.ts';
import { rowsNamed, wholeNumber } from '../testbed/options.ts';
import { defaultRuns } from './limits.ts';
import { rows } from './rows/all.ts';
import type { Row } from './rows/row.ts';

export interface CommandLine {
  readonly help: boolean;
  readonly runs: number;
  readonly rows: readonly Row[];
  readonly withEtcd: boolean;
  readonly out: string | undefined;
}

export const usage = `usage: node bench/election/run.ts [--runs ${defaultRuns}] [--only ROW,...] [--peer etcd|none] [--out FILE]

Compare the node-agent of this checkout with Debian's etcd, and print one Markdown table. Needs root. Data is stored in TMPDIR (default: /tmp).

rows:
${rows.map(({ name, about }) => `  ${name.padEnd(10)}  ${about}`).join('\n')}
`;

/** @throws Error with a one-line message if an option is invalid */
export function parseCommandLine(args: readonly string[]): CommandLine {
  const { values } = parseArgs({
    args: [...args],
    options: {
      help: { type: 'boolean', short: 'h', default: false },
      runs: { type: 'string', default: String(defaultRuns) },
      only: { type: 'string' },
      peer: { type: 'string', default: 'etcd' },
      out: { type: 'string' },
    },
  });
  if (values.peer !== 'etcd' && values.peer !== 'none')
    throw new Error(`invalid value "${values.peer}" for --peer: use etcd or none`);
  return {
    help: values.help,
    runs: wholeNumber('--runs', values.runs, 1, runsMax),
    rows: rowsNamed(values.only, rows),
    withEtcd: values.peer === 'etcd',
    out: values.out,
  };
}
