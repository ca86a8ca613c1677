// Finds the files with a job's output, and what other jobs have written to them.
import { normalize } from 'node:path';
import type { Host } from '../../../host/host.ts';
import { groupOf, type SharedOutput } from '../../../model/jobs.ts';
import { earlierBytesMark } from '../names.ts';
import { type Row, rowsOf } from './job-rows.ts';
import { ask } from './queries.ts';

/** Replaces the symbols of sbatch(1), "filename pattern". */
export function outputPath(pattern: string, job: Row, node: string): string {
  const { id = '', rawId = '', user = '', name = '', folder = '' } = job;
  const [array = '', task = '4294967294'] = id.split('_');
  const numbers: Readonly<Record<string, string>> = {
    A: array,
    a: task,
    b: task.slice(-1),
    j: rawId,
    J: rawId,
    n: '0',
    t: '0',
  };
  const texts: Readonly<Record<string, string>> = { '%': '%', N: node, s: 'batch', u: user, x: name };
  const path = pattern.includes('\\')
    ? pattern.replace(/\\(.)/g, '$1')
    : pattern.replace(
        /%(\d*)(.)/g,
        (all, width, symbol) =>
          numbers[symbol]?.padStart(Math.min(Number(width), 10), '0') ?? texts[symbol] ?? all,
      );
  return path.startsWith('/') ? path : `${folder}/${path}`;
}

const patternsOf = ({ stdout, stderr }: Row) => [stdout, stderr].filter(each => each !== undefined);

export const outputsOf = (job: Row, node: string): string[] =>
  [...new Set(patternsOf(job).map(pattern => outputPath(pattern, job, node)))].filter(
    path => path !== '/dev/null',
  );

/** Whether the name has the ID of the job, so that no other job gets it. */
function isUnique(pattern: string, { id = '' }: Row): boolean {
  const has = (letters: string) => new RegExp(`%\\d*[${letters}]`).test(pattern.replaceAll('%%', '/'));
  return !pattern.includes('\\') && (has('jJ') || (has('A') && (has('a') || !id.includes('_'))));
}

/** Whether `other` ran while or after `job` did. SLURM's times are whole seconds, so the IDs decide within one. */
function ranSince(other: Row, job: Row): boolean {
  const startS = Number(job.started);
  // The components of a heterogeneous job, such as 17+0 and 17+1, have one script.
  const wholeOf = ({ id = '' }: Row) => id.split('+')[0];
  if (wholeOf(other) === wholeOf(job) || other.nodes === undefined) return false;
  if (groupOf(other.state ?? '') === 'running' || Number(other.ended) > startS) return true;
  return (
    Number(other.started) === startS &&
    Number(job.ended) === startS &&
    Number(other.rawId) > Number(job.rawId)
  );
}

/**
 * Says for each output of a job what in it is not that job's. Pure.
 * @param others the jobs of its owner; undefined if they are unknown
 */
export function sharedOutputsFrom(
  job: Row,
  node: string,
  others: readonly Row[] | undefined,
): SharedOutput[] {
  const sizes = new RegExp(`^${earlierBytesMark}(\\d{1,15}),(\\d{1,15})$`).exec(job.extra ?? '');
  const later = others?.filter(other => ranSince(other, job)) ?? [];
  return [job.stdout, job.stderr].flatMap((pattern, at) => {
    if (pattern === undefined || isUnique(pattern, job)) return [];
    const path = outputPath(pattern, job, node);
    const other = later.findLast(each =>
      outputsOf(each, each.nodes ?? '').some(its => normalize(its) === normalize(path)),
    );
    return { path, earlierBytes: Number(sizes?.[at + 1] ?? 0), otherJob: others && (other?.id ?? '') };
  });
}

const startedStates = 'R,S,CG,CD,CA,F,TO,NF,PR,OOM';
const needed = [
  'id',
  'rawId',
  'user',
  'name',
  'state',
  'nodes',
  'started',
  'ended',
  'folder',
  'stdout',
  'stderr',
] as const;

/** The queue forgets a job only after those that have ended before it. So without accounting, it still has all that ran later. */
async function jobsSince(host: Host, { uid, started }: Row, isRecorded: boolean): Promise<Row[]> {
  const queued = await rowsOf(host, 'squeue', [`--user=${uid}`, `--states=${startedStates}`], needed);
  const period = [`--starttime=uts${started}`, '--endtime=now'];
  const recorded = isRecorded
    ? await rowsOf(host, 'sacct', ['--allocations', `--user=${uid}`, ...period], needed)
    : [];
  // The accounting lags behind, and may list a job that has ended as running.
  const queuedIds = new Set(queued.map(({ rawId }) => rawId));
  return [...recorded.filter(({ rawId }) => !queuedIds.has(rawId)), ...queued];
}

export async function sharedOutputsOf(
  host: Host,
  job: Row,
  node: string,
  isRecorded: boolean,
): Promise<SharedOutput[]> {
  if (patternsOf(job).every(pattern => pattern === '/dev/null' || isUnique(pattern, job))) return [];
  // squeue has no such field.
  const extra =
    job.extra ??
    /^ +Extra=(.*?) *$/m.exec(await ask(host, ['scontrol', 'show', 'job', job.rawId ?? '']))?.[1] ??
    '';
  // A job that waits to start again has last run before SLURM gave it a new time of submission.
  const started = (groupOf(job.state ?? '') === 'waiting' ? job.submitted : job.started) ?? '';
  const own = { ...job, extra, started };
  // The list can be too long. The rest of the report does not need it.
  const others = await jobsSince(host, own, isRecorded).catch(() => undefined);
  return sharedOutputsFrom(own, node, others);
}
