// Runs SLURM's commands and parses their output. If a command fails, throws a ServiceError with the reason and the fix.
import { randomUUID } from 'node:crypto';
import type { Host } from '../../host/host.ts';
import { outputBytesMax } from '../../host/limits.ts';
import { numbersIn } from '../../host/processors.ts';
import { runChecked } from '../../host/run-checked.ts';
import { failureOf } from './errors.ts';
import { slurmQueryTimeoutMs } from './limits.ts';

/**
 * Runs a program and resolves with its output. `what` describes the action in error messages.
 * @param ignored matches error messages that can be ignored
 * @throws ServiceError when the program fails with any other error
 */
export async function outputOf(
  host: Host,
  what: string,
  [program, ...args]: readonly [string, ...string[]],
  timeoutMs: number = slurmQueryTimeoutMs,
  ignored?: RegExp,
): Promise<string> {
  return await runChecked(host, program, args, {
    timeoutMs,
    isHarmless: ({ stdout, stderr }) => ignored?.test(`${stderr}${stdout}`) === true,
    explain: outcome =>
      failureOf(what, program, { ...outcome, stderr: `${outcome.stderr}${outcome.stdout}` }),
  });
}

/** Runs scontrol, SLURM's administration command. @throws ServiceError when slurmctld refuses the request or does not respond */
export function scontrol(host: Host, args: readonly string[], ignored?: RegExp): Promise<string> {
  return outputOf(host, `"scontrol ${args.join(' ')}"`, ['scontrol', ...args], slurmQueryTimeoutMs, ignored);
}

/** Lists jobs, without a header line. @throws ServiceError when slurmctld refuses the request or does not respond */
export function squeue(host: Host, ...args: readonly string[]): Promise<string> {
  return outputOf(host, 'querying the slurmctld queue', ['squeue', '--noheader', ...args]);
}

const separator = '\x1f';

/**
 * Lists jobs whose last field is text that a user has chosen, such as the name. That text can contain line breaks and separators, so each
 * record begins with a random marker. The marker is passed in the environment, because users can read the arguments of a process.
 * @param fields format codes of squeue(1), such as `%A`
 * @returns the fields of each job, and whether the output was too long to be read completely
 * @throws ServiceError when slurmctld refuses the request or does not respond
 */
export async function jobRecords(
  host: Host,
  fields: readonly string[],
  args: readonly string[],
  outputMax = outputBytesMax,
) {
  const mark = randomUUID();
  const stdout = await listedJobs(
    host,
    { SQUEUE_FORMAT: [mark, ...fields].join(separator) },
    args,
    outputMax,
  );
  return { records: recordsFrom(stdout, mark), isTruncated: stdout.length >= outputMax };
}

/**
 * Like {@link jobRecords}, for the fields that only have a name, such as `tres-alloc` (squeue(1), --Format). The marker ends each record.
 * @throws ServiceError when slurmctld refuses the request or does not respond
 */
export async function namedJobRecords(
  host: Host,
  names: readonly string[],
  args: readonly string[],
  outputMax: number,
) {
  // A suffix that begins with a digit would be read as a width.
  const mark = `z${randomUUID()}`;
  const format = `${names.join(`:${separator},`)}:${mark}`;
  const stdout = await listedJobs(host, { SQUEUE_FORMAT2: format }, args, outputMax);
  return { records: recordsEndingIn(stdout, mark), isTruncated: stdout.length >= outputMax };
}

/** Splits the output of squeue into records that end with `mark`. The last field of a record may be split further. */
export function recordsEndingIn(text: string, mark: string): readonly (readonly string[])[] {
  return text
    .split(`${mark}\n`)
    .slice(0, -1)
    .map(record => record.split(separator));
}

function listedJobs(
  host: Host,
  format: Readonly<Record<string, string>>,
  args: readonly string[],
  outputMax: number,
) {
  // Make squeue print Unix timestamps and complete lists of array tasks.
  const env = { ...format, SLURM_TIME_FORMAT: '%s', SLURM_BITSTR_LEN: '0' };
  return runChecked(host, 'squeue', ['--noheader', '--all', ...args], {
    timeoutMs: slurmQueryTimeoutMs,
    env,
    outputMax,
    explain: outcome => failureOf('listing the jobs', 'squeue', outcome),
  });
}

/** Splits the output of squeue into records that begin with `mark`. The last field of a record may be split further. */
export function recordsFrom(text: string, mark: string): readonly (readonly string[])[] {
  return text
    .split(`${mark}${separator}`)
    .slice(1)
    .map(record => record.split(separator));
}

/** A compute node as slurmctld lists it. */
export interface SlurmNode {
  readonly name: string;
  /** The node's state in lower case, followed by flags such as `drain`. */
  readonly words: readonly string[];
  readonly reason: string;
  /** The member ID from the node's SLURM comment; empty if ClusterOS has not set the comment. */
  readonly member: string;
  readonly features: readonly string[];
  readonly partitions: readonly string[];
  /** Generic resources such as `gpu:nvidia:2`; empty if there are none. */
  readonly gres: string;
  readonly cores: number;
  readonly memoryMib: number;
  /** Number of processors that are kept free for each card. */
  readonly coresPerCard: number;
  /** Number of processors that jobs do not get. */
  readonly reservedCores: number;
  readonly scratchMib: number;
  readonly address: string;
}

const memberMark = 'clusteros:';

/** The SLURM comment that identifies a node as belonging to member `id`. */
export function commentOf(id: string): string {
  return `${memberMark}${id}`;
}

/** Prefix of every drain reason that ClusterOS sets. */
export const drainMark = 'ClusterOS: ';

/** A node that must get no job when it has just registered has this reason. */
export const registeringReason = `${drainMark}registering`;

export function isDrained({ words }: SlurmNode): boolean {
  return words.includes('drain') || words.includes('draining') || words.includes('drained');
}

/** Whether ClusterOS drained the node. False if the node was drained directly in SLURM. */
export function isOurDrain(node: SlurmNode): boolean {
  return isDrained(node) && node.reason.startsWith(drainMark);
}

/** Makes slurmctld requeue or end the node's jobs. The node leaves that state when slurmd registers (ReturnToService). @throws ServiceError */
export async function setDown(host: Host, node: SlurmNode, why: string): Promise<void> {
  // Keep the reason of an operator's drain.
  const reason = isDrained(node) && !isOurDrain(node) ? node.reason : `${drainMark}${why}`;
  await scontrol(host, ['update', `nodename=${node.name}`, 'state=down', `reason=${reason}`]);
}

/** @throws ServiceError */
export async function listNodes(host: Host): Promise<SlurmNode[]> {
  // If slurmctld has no nodes, scontrol exits with 0 or 1, depending on the version.
  return nodesFrom(await scontrol(host, ['--all', '--oneliner', 'show', 'nodes'], /no nodes/i));
}

/** Parses the output of `scontrol --oneliner show nodes`. Lines without a node name are skipped. */
export function nodesFrom(text: string): SlurmNode[] {
  const lines = text.split('\n').filter(line => line.startsWith('NodeName='));
  return lines.map(line => {
    const listIn = (key: string) => wordIn(line, key).split(',').filter(Boolean);
    const parseCount = (key: string) => Number.parseInt(wordIn(line, key), 10) || 0;
    const comment = wordIn(line, 'Comment');
    return {
      name: wordIn(line, 'NodeName'),
      words: wordIn(line, 'State').toLowerCase().split('+'),
      reason: /\bReason=(.*?) \[[^\]]*@[^\]]*\]/.exec(line)?.[1] ?? '',
      member: comment.startsWith(memberMark) ? comment.slice(memberMark.length) : '',
      features: listIn('AvailableFeatures'),
      partitions: listIn('Partitions'),
      gres: wordIn(line, 'Gres'),
      cores: Number(wordIn(line, 'CPUTot')),
      memoryMib: Number(wordIn(line, 'RealMemory')),
      coresPerCard: parseCount('RestrictedCoresPerGPU') * parseCount('ThreadsPerCore'),
      reservedCores: numbersIn(wordIn(line, 'CPUSpecList')).length,
      scratchMib: Number(wordIn(line, 'TmpDisk')),
      address: wordIn(line, 'NodeAddr'),
    };
  });
}

/** The value of a key in a line of scontrol's output; empty for `(null)`. */
export function wordIn(line: string, key: string): string {
  const word = new RegExp(`(?:^| )${key}=(\\S*)`).exec(line)?.[1] ?? '';
  return word === '(null)' ? '' : word;
}

/** Sums a resource in SLURM's notation, such as the GPUs in `gpu:t4:2(S:0),gpu:a6000:1`. */
export const countIn = (gres: string, name: 'gpu' | 'shard'): number =>
  [...gres.matchAll(new RegExp(`(?:^|,)${name}:(?:[^:,(]+:|\\(null\\):)?(\\d+)`, 'g'))].reduce(
    (sum, [, each]) => sum + Number(each),
    0,
  );
