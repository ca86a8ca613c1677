// Reads the same fields of jobs from the queue and from the accounting.
import { randomUUID } from 'node:crypto';
import type { Host } from '../../../host/host.ts';
import { ask } from './queries.ts';

/** The name of each field in squeue(1) and in sacct(1). */
const fields = {
  id: ['JobArrayID', 'JobID'],
  rawId: ['JobID', 'JobIDRaw'],
  uid: ['UserId', 'UID'],
  user: ['UserName', 'User'],
  state: ['State', 'State'],
  reason: ['Reason', 'Reason'],
  exitCode: ['exit_code', 'ExitCode'],
  partition: ['Partition', 'Partition'],
  nodes: ['NodeList', 'NodeList'],
  failedNode: ['', 'FailedNode'],
  submitted: ['SubmitTime', 'Submit'],
  started: ['StartTime', 'Start'],
  ended: ['EndTime', 'End'],
  limit: ['TimeLimit', 'Timelimit'],
  resources: ['tres-alloc', 'AllocTRES'],
  requested: ['', 'ReqTRES'],
  usage: ['', 'TRESUsageInTot'],
  cpuTime: ['', 'TotalCPU'],
  adminComment: ['admin_comment', 'AdminComment'],
  comment: ['Comment', 'Comment'],
  extra: ['', 'Extra'],
  dependency: ['Dependency', ''],
  folder: ['WorkDir', 'WorkDir'],
  stdout: ['STDOUT', 'StdOut'],
  stderr: ['STDERR', 'StdErr'],
  name: ['Name', 'JobName'],
} as const;
type Field = keyof typeof fields;
export type Row = Partial<Record<Field, string>>;

/**
 * Users choose some of the fields, so a random text ends each one.
 * @param selection the program's options that choose the jobs
 */
export async function rowsOf(
  host: Host,
  source: 'squeue' | 'sacct',
  selection: readonly string[],
  wanted = Object.keys(fields) as readonly Field[],
): Promise<Row[]> {
  const column = source === 'squeue' ? 0 : 1;
  // SLURM 22.05 lacks some.
  const offered = source === 'sacct' ? (await ask(host, ['sacct', '--helpformat'])).split(/\s+/) : undefined;
  const keys = wanted.filter(
    key => fields[key][column] !== '' && offered?.includes(fields[key][column]) !== false,
  );
  const names = keys.map(key => fields[key][column]);
  const end = `z${randomUUID()}`;
  const text = await (source === 'squeue'
    ? ask(host, ['squeue', '-h', '--all', ...selection], {
        SQUEUE_FORMAT2: names.map(name => `${name}:${end}`).join(),
      })
    : ask(host, [
        'sacct',
        '-anp',
        '--duplicates',
        '--noconvert',
        ...selection,
        `--delimiter=${end}`,
        `--format=${names}`,
      ]));
  const values = text.split(end);
  return Array.from({ length: Math.floor(values.length / keys.length) }, (_, row) =>
    Object.fromEntries(
      keys.flatMap((key, at) => {
        const value = values[row * keys.length + at]?.replace(/^\n/, '') ?? '';
        return /^(\(null\)|None assigned|)$/.test(value) ? [] : [[key, value]];
      }),
    ),
  );
}
