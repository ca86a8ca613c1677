// Lists the SLURM cluster's jobs and allocated resources, and cancels jobs. Runs on the member with the controller role.
import type { Host } from '../../../host/host.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import type { RequestOf } from '../../../model/requests.ts';
import { limitAtMsFrom } from '../../../model/time.ts';
import type { Allocation, Job, Workload } from '../../../model/workload.ts';
import { countIn, namedJobRecords, outputOf, scontrol, squeue, wordIn } from '../commands.ts';
import { cancelledTasksMax, jobNameLengthMax, jobsListedMax } from '../limits.ts';
import { reasonOf } from './reasons.ts';
import { gpuFields, gpusFrom } from './shortage.ts';

/** What {@link jobFrom} reads (squeue(1), --Format). The job name is the last field, because it can contain any character. */
export const jobFields = [
  ...'JobArrayID UserName State Reason Partition NodeList NumCPUs SubmitTime StartTime EndTime JobID'.split(
    ' ',
  ),
  ...gpuFields,
  'Name',
];
/** About 10,000 jobs. */
const queueBytesMax = 2 * 2 ** 20;

/** @throws ServiceError when slurmctld does not respond */
export async function workloadOn(host: Host): Promise<Workload> {
  const [{ records, isTruncated }, nodes] = await Promise.all([
    namedJobRecords(host, jobFields, [], queueBytesMax),
    scontrol(host, ['--details', '--oneliner', 'show', 'nodes']),
  ]);
  const jobs = jobsFrom(records);
  const waiting = jobs.find(({ reason }) => reason === 'Resources' || reason === 'Priority');
  return {
    jobs: sampleOf(jobs),
    jobCounts: countsOf(jobs),
    waitingSinceMs: waiting?.submittedAtMs ?? 0,
    allocations: allocationsFrom(nodes),
    kubernetesNodes: [],
    pods: [],
    services: [],
    isShortened: jobs.length > jobsListedMax,
    problem: isTruncated ? 'the queue is too long, so some jobs are not counted' : '',
  };
}

/** Shortens a long queue without hiding a user's few jobs behind somebody else's many, or a job that has a GPU. Keeps the order. */
export function sampleOf(jobs: readonly Job[]): Job[] {
  const groups = Map.groupBy(jobs, ({ user, state }) => `${user} ${state}`).values();
  const rankOf = ([at, { gpus, startedAtMs }]: [number, Job]) => (gpus > 0 && startedAtMs > 0 ? -1 : at);
  const ranked = [...groups].flatMap(group => [...group.entries()]).sort((a, b) => rankOf(a) - rankOf(b));
  const kept = new Set(ranked.slice(0, jobsListedMax).map(([, job]) => job));
  return jobs.filter(job => kept.has(job));
}

/** Number of tasks in an ID such as `17`, `17_4`, `17_[1-4,7%2]` or `17_[1-99:2]` (sbatch(1), --array). */
export function tasksIn(id: string): number {
  const ranges = /\[([\d,:-]+)/.exec(id)?.[1]?.split(',') ?? ['1'];
  return ranges.reduce((sum, range) => {
    const [first = 0, last = first, step = 1] = range.split(/[-:]/).map(Number);
    return sum + Math.floor((last - first) / step) + 1;
  }, 0);
}

function countsOf(jobs: readonly Job[]): Workload['jobCounts'] {
  const groups = Map.groupBy(jobs, ({ partition, state }) => `${partition} ${state}`);
  return [...groups.values()].flatMap(group => {
    const [first] = group;
    const count = group.reduce((sum, { id }) => sum + tasksIn(id), 0);
    return first ? [{ partition: first.partition, state: first.state, count }] : [];
  });
}

/** Converts the records of squeue to jobs. Sorts the jobs by submission time, with pending jobs last. */
export function jobsFrom(records: readonly (readonly string[])[]): Job[] {
  const jobs = records.map(jobFrom).sort((a, b) => a.submittedAtMs - b.submittedAtMs);
  const waits = ({ state }: Job) => state === 'PENDING';
  return [...jobs.filter(job => !waits(job)), ...jobs.filter(waits)];
}

/** Makes one short line of a text that a user has chosen. */
export const nameFrom = (text: string, lengthMax = jobNameLengthMax) =>
  text
    .trimEnd()
    .replace(/\p{Cc}/gu, ' ')
    .slice(0, lengthMax);

function jobFrom(record: readonly string[]): Job {
  const [id = '', user = '', state = '', reason = '', partition = '', nodes = '', ...rest] = record;
  const [cores, submittedS, startedS, endS, rawId = '', ...last] = rest;
  const name = last.splice(gpuFields.length);
  const waits = state === 'PENDING';
  return {
    id,
    name: nameFrom(name.join(' ')),
    user,
    state,
    reason: waits && reason !== 'None' ? reason : '',
    partition,
    nodes,
    cores: Number(cores) || 0,
    submittedAtMs: (Number(submittedS) || 0) * 1000,
    // For a pending job, SLURM reports the expected start time.
    startedAtMs: waits ? 0 : (Number(startedS) || 0) * 1000,
    rawId,
    gpus: gpusFrom(last),
    limitAtMs: waits ? 0 : limitAtMsFrom(startedS, endS),
    note: waits ? reasonOf(reason).why : '',
  };
}

/** By a node's state (sinfo(1), NODE STATE CODES). */
const closedStates: readonly (readonly [RegExp, string])[] = [
  [/DRAIN/, 'the machine is drained'],
  [/RESERVED|MAINT/, 'the machine is reserved'],
  [/NOT_RESPONDING|INVALID|^(?!IDLE|MIXED|ALLOCATED)/, 'SLURM cannot use the machine'],
];

/** Parses the output of `scontrol --details --oneliner show nodes`. */
export function allocationsFrom(text: string): Allocation[] {
  const lines = text.split('\n').filter(line => line.startsWith('NodeName='));
  return lines.map(line => {
    const number = (key: string) => Number(wordIn(line, key)) || 0;
    const gpusIn = (key: string) => countIn(wordIn(line, key), 'gpu');
    const cores = number('CPUAlloc');
    const memoryMib = number('AllocMem');
    const gpus = gpusIn('GresUsed');
    const state = wordIn(line, 'State');
    const [, whyClosed = ''] = closedStates.find(([pattern]) => pattern.test(state)) ?? [];
    const left = (count: number) => (whyClosed === '' ? Math.max(0, count) : 0);
    const offered = {
      cores: number('CPUEfctv'),
      memoryMib: Math.max(0, number('RealMemory') - number('MemSpecLimit')),
    };
    const free = {
      cores: left(offered.cores - cores),
      memoryMib: left(offered.memoryMib - memoryMib),
      gpus: left(gpusIn('Gres') - gpus),
    };
    return { name: wordIn(line, 'NodeName'), cores, memoryMib, gpus, free, offered, whyClosed };
  });
}

/** Matches `17`, `17_4` or `17_[1-4,7%2]` (pending array tasks, at most two of which can run at once). */
const jobId = /^\d+(\+\d+|_(\d+|\[([\d,-]+|\d+-\d+:\d+)(%\d+)?\]))?$/;

export const cancelMark = 'cancelled by ';

/** If the request names an account, the job must belong to that account. @throws Error with a message for the operator */
export async function cancelJob(
  host: Host,
  { id, account, by }: RequestOf<'slurm.cancelJob'>,
): Promise<void> {
  if (!jobId.test(id)) throw new Error(`invalid job ID "${id}"`);
  // For an array task, strip the task suffix, because squeue accepts only the ID of the whole array.
  const [user = ''] = (await squeue(host, '--job', id.replace(/_.*/, ''), '--format', '%u'))
    .trim()
    .split('\n');
  if (user === '') throw new Error(`job ${id} has already ended`);
  if (account !== '' && user !== account) throw new Error(`job ${id} belongs to ${user}, not to ${account}`);
  const tasks = idForScancel(id);
  // SLURM records only that root has cancelled the job. Tasks of an array that have ended refuse the comment.
  if (by)
    await scontrol(host, ['update', `JobId=${tasks}`, `AdminComment=${cancelMark}${by}`], /already finished/);
  await outputOf(host, `cancelling job ${id}`, ['scancel', tasks]);
}

/**
 * Converts a job ID from squeue to a form that scancel accepts. Removes any limit on concurrent array tasks (`%2`), and expands stepped
 * ranges (`1-99:2`) into lists.
 * @throws Error if the list would be empty or too long
 */
export function idForScancel(id: string): string {
  const tasks = tasksIn(id);
  if (id.includes(':') && !(tasks >= 1 && tasks <= cancelledTasksMax))
    throw new Error(problemText('array-too-large', { id }));
  return id.replace(/%\d+/, '').replace(/(\d+)-\d+:(\d+)/, (range, first: string, step: string) => {
    const length = tasksIn(`[${range}]`);
    return Array.from({ length }, (_, at) => Number(first) + at * Number(step)).join(',');
  });
}
