// Lists the waiting, running and finished jobs for the page. An array is one row. The filter applies here, because the whole list would not
// fit into a message.
import { randomUUID } from 'node:crypto';
import { CostlyAnswers } from '../../../host/costly-answers.ts';
import type { Host } from '../../../host/host.ts';
import { readScript } from '../../../host/scripts.ts';
import { groupOf, type JobRow, type JobSortKey } from '../../../model/jobs.ts';
import type { AnswerTo, RequestOf } from '../../../model/requests.ts';
import { messageOf } from '../../../model/service-error.ts';
import { limitAtMsFrom } from '../../../model/time.ts';
import { linesOf } from '../accounting/history.ts';
import { namedJobRecords } from '../commands.ts';
import { isRefused, reasonOf, refusedState, whyRefused } from './reasons.ts';
import { gpuFields, gpusFrom } from './shortage.ts';
import { jobFields, nameFrom, tasksIn } from './workload.ts';

const finishedMax = 10_000;
const rowsMax = 100;
/** A slower answer serves the next request. */
const accountingWaitMs = 5000;
/** The agent keeps each list in memory for a while, and this is about 100,000 jobs. */
const listBytesMax = 18 * 2 ** 20;
const finishedScript = readScript(new URL('./finished.sh', import.meta.url));
/** People expect to see a job that they have just submitted or cancelled. */
const queued = new CostlyAnswers<readonly Part[]>(20);
const finished = new CostlyAnswers<readonly Part[]>();

/** The tasks of a job that have the same state. */
export type Part = Omit<JobRow, 'tasks' | 'note'> & { readonly count: number; readonly reason: string };

const msFrom = (seconds = '') => (Number(seconds) || 0) * 1000;

/** @param fields as in {@link jobFields} */
function partFrom(fields: readonly string[], count: number): Part {
  const [id = '', user = '', words = '', reason = '', partition = '', nodes = '', cores, ...rest] = fields;
  const [submitted, started, ended, , ...last] = rest;
  const name = last.splice(gpuFields.length);
  const [given = ''] = words.split(' ');
  const hasNodes = nodes !== '' && !nodes.startsWith('None');
  const state = isRefused({ state: given, hasNodes, seconds: Number(ended) - Number(submitted) })
    ? refusedState
    : given;
  const group = groupOf(state);
  return {
    id,
    name: nameFrom(name.join(' ')),
    user,
    state,
    reason,
    partition,
    nodes: hasNodes ? nodes : '',
    cores: Number(cores) || 0,
    submittedAtMs: msFrom(submitted),
    startedAtMs: group === 'waiting' ? 0 : msFrom(started),
    endedAtMs: group === 'waiting' || group === 'running' ? 0 : msFrom(ended),
    gpus: gpusFrom(last),
    limitAtMs: group === 'running' ? limitAtMsFrom(started, ended) : 0,
    count: count - 1 + tasksIn(id),
  };
}

function noteOn(state: string, reason: string): string {
  if (state === refusedState) return whyRefused(reason);
  return state === 'PENDING' ? reasonOf(reason).why : '';
}

const arrayOf = (id: string) => id.replace(/_.*/, '');

function folded(parts: readonly Part[]): Part[] {
  return [...Map.groupBy(parts, ({ id, state }) => `${arrayOf(id)} ${state}`).values()].flatMap(same =>
    same.slice(-1).map(last => ({ ...last, count: same.reduce((sum, { count }) => sum + count, 0) })),
  );
}

async function fromQueue(host: Host): Promise<readonly Part[]> {
  const { records } = await namedJobRecords(host, jobFields, ['--states=all'], listBytesMax);
  return folded(records.map(record => partFrom(record, 1)));
}

async function fromAccounting(host: Host): Promise<readonly Part[]> {
  const separator = `z${randomUUID().slice(0, 8)}`;
  const lines = await linesOf(host, finishedScript, [separator, String(finishedMax)], listBytesMax);
  return lines.map(line => {
    const [ended = '', count, , ...fields] = line.split(separator);
    const [resources = '', ...name] = fields.splice(9);
    // The accounting's totals always have the GPUs, so the other fields for them stay empty.
    return partFrom([...fields, ended, '', resources, '', '', '', ...name], Number(count));
  });
}

const order = ['running', 'waiting', 'failed', 'cancelled', 'completed'];
const rankOf = ({ state }: { readonly state: string }) => order.indexOf(groupOf(state));

/**
 * Makes one row of each job or array: first those that run, then those that wait, then the others, each with the newest first. Pure.
 * @param recorded from the accounting, which lags behind the queue. The queue forgets a job some minutes after its end
 */
export function rowsFrom(queue: readonly Part[], recorded: readonly Part[]): JobRow[] {
  // A job that was requeued also has a record of its first attempt.
  const isActive = ({ state }: Part) => rankOf({ state }) < 2;
  const again = new Set(queue.filter(isActive).map(({ id }) => id));
  const all = [...recorded.filter(({ id }) => !again.has(id)), ...queue];
  const rows = [...Map.groupBy(all, ({ id }) => arrayOf(id))].flatMap(([id, own]) => {
    const parts = [...Map.groupBy(own, ({ state }) => state).values()]
      .map(same => same.reduce((best, each) => (each.count > best.count ? each : best)))
      .sort((a, b) => rankOf(a) - rankOf(b));
    const isArray = own.some(each => each.id !== id);
    return parts.slice(0, 1).map(first => {
      const { count, reason, ...row } = first;
      const tasks = isArray ? parts.map(({ state, count }) => ({ state, count })) : [];
      const running = first.state === 'RUNNING' ? count : 1;
      const endedAtMs = isActive(first) ? 0 : Math.max(...parts.map(each => each.endedAtMs));
      return {
        ...row,
        id,
        tasks,
        endedAtMs,
        note: noteOn(first.state, reason),
        cores: row.cores * running,
        gpus: row.gpus * running,
      };
    });
  });
  return rows.sort(
    (a, b) =>
      Math.min(rankOf(a), 2) - Math.min(rankOf(b), 2) ||
      b.endedAtMs - a.endedAtMs ||
      Number.parseInt(b.id, 10) - Number.parseInt(a.id, 10),
  );
}

/** The jobs with which ClusterOS has tested a machine. Anybody can use these names, so a job that still holds something is never hidden. */
const isPastTest = (row: JobRow) => rankOf(row) >= 2 && ['clusteros-join', 'doctor-test'].includes(row.name);

/** Undefined if the job has no such value. Those jobs come last in both directions. */
const sortValues: Readonly<Record<JobSortKey, (row: JobRow, nowMs: number) => number | string | undefined>> =
  {
    id: ({ id }) => Number.parseInt(id, 10),
    name: ({ name }) => name.toLowerCase(),
    user: ({ user }) => user,
    state: rankOf,
    gpus: ({ gpus }) => gpus,
    cores: ({ cores }) => cores,
    elapsed: ({ startedAtMs, endedAtMs }, nowMs) =>
      startedAtMs > 0 ? (endedAtMs || nowMs) - startedAtMs : undefined,
    left: ({ limitAtMs }) => limitAtMs || undefined,
    submitted: ({ submittedAtMs }) => submittedAtMs,
  };

function sorted(rows: readonly JobRow[], sort: string, nowMs: number): readonly JobRow[] {
  if (sort === '') return rows;
  const direction = sort.startsWith('-') ? -1 : 1;
  const sortValue = sortValues[sort.replace('-', '') as JobSortKey];
  return rows.toSorted((one, other) => {
    const a = sortValue(one, nowMs);
    const b = sortValue(other, nowMs);
    if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
    return direction * (Number(a > b) - Number(a < b));
  });
}

/** Our own test jobs appear only in a search. Pure. @param nowMs on the wall clock */
export function filtered(
  all: readonly JobRow[],
  filter: RequestOf<'slurm.jobs'>,
  nowMs: number,
): AnswerTo<'slurm.jobs'> {
  const text = filter.text.toLowerCase();
  const rows = text === '' ? all.filter(row => !isPastTest(row)) : all;
  const matching = rows.filter(
    row =>
      (filter.user === '' || row.user === filter.user) &&
      (filter.state === '' || [row, ...row.tasks].some(({ state }) => groupOf(state) === filter.state)) &&
      (row.id === arrayOf(text) ||
        [row.name, row.user, row.nodes, row.partition].join('\n').toLowerCase().includes(text)),
  );
  const users = [...new Set(rows.map(({ user }) => user))].sort();
  return {
    jobs: sorted(matching, filter.sort, nowMs).slice(filter.offset, filter.offset + rowsMax),
    total: matching.length,
    users,
    problem: '',
  };
}

/** @throws ServiceError when slurmctld does not respond */
export async function listJobs(host: Host, filter: RequestOf<'slurm.jobs'>): Promise<AnswerTo<'slurm.jobs'>> {
  const recorded = finished.get('', () => fromAccounting(host)).catch(messageOf);
  const late = host.pause(accountingWaitMs).then(() => 'the finished jobs are still being read');
  const [queue, past] = await Promise.all([
    queued.get('', () => fromQueue(host)),
    Promise.race([recorded, late]),
  ]);
  const hasFailed = typeof past === 'string';
  return {
    ...filtered(rowsFrom(queue, hasFailed ? [] : past), filter, Date.now()),
    problem: hasFailed ? past : '',
  };
}
