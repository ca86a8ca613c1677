// Lists the waiting, running and finished jobs for the page. An array is one row. The filter applies here, because the whole list would not
// fit into a message.
import { randomUUID } from 'node:crypto';
import { CostlyAnswers } from '../../../host/costly-answers.ts';
import type { Host } from '../../../host/host.ts';
import { readScript } from '../../../host/scripts.ts';
import { groupOf, type JobRow } from '../../../model/jobs.ts';
import type { AnswerTo, RequestOf } from '../../../model/requests.ts';
import { messageOf } from '../../../model/service-error.ts';
import { linesOf } from '../accounting/history.ts';
import { jobRecords } from '../commands.ts';
import { nameFrom, tasksIn } from '../controller/workload.ts';
import { isRefused, reasonOf, refusedState, whyRefused } from './reasons.ts';

const finishedMax = 10_000;
const rowsMax = 100;
/** A slower answer serves the next request. */
const accountingWaitMs = 5000;
/** The agent keeps each list in memory for a while, and this is about 100,000 jobs. */
const listBytesMax = 12 * 2 ** 20;
const finishedScript = readScript(new URL('./finished.sh', import.meta.url));
/** People expect to see a job that they have just submitted or cancelled. */
const queued = new CostlyAnswers<readonly Part[]>(20);
const finished = new CostlyAnswers<readonly Part[]>();

/** The tasks of a job that have the same state. */
export type Part = Omit<JobRow, 'tasks' | 'note'> & { readonly count: number; readonly reason: string };

const msFrom = (seconds = '') => (Number(seconds) || 0) * 1000;

/** @param fields ID, user, state, reason, partition, nodes, cores, three times and the name */
function partFrom(fields: readonly string[], count: number): Part {
  const [id = '', user = '', words = '', reason = '', partition = '', nodes = '', cores, ...rest] = fields;
  const [submitted, started, ended, ...name] = rest;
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
  const fields = ['%i', '%u', '%T', '%r', '%P', '%N', '%C', '%V', '%S', '%e', '%j'];
  const { records } = await jobRecords(host, fields, ['--states=all'], listBytesMax);
  return folded(records.map(record => partFrom(record, 1)));
}

async function fromAccounting(host: Host): Promise<readonly Part[]> {
  const separator = `z${randomUUID().slice(0, 8)}`;
  const lines = await linesOf(host, finishedScript, [separator, String(finishedMax)], listBytesMax);
  return lines.map(line => {
    const [ended = '', count, , ...fields] = line.split(separator);
    return partFrom(fields.toSpliced(9, 0, ended), Number(count));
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
      const endedAtMs = isActive(first) ? 0 : Math.max(...parts.map(each => each.endedAtMs));
      return {
        ...row,
        id,
        tasks,
        endedAtMs,
        note: noteOn(first.state, reason),
        cores: row.cores * (first.state === 'RUNNING' ? count : 1),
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

/** Pure. */
export function filtered(rows: readonly JobRow[], filter: RequestOf<'slurm.jobs'>): AnswerTo<'slurm.jobs'> {
  const text = filter.text.toLowerCase();
  const matching = rows.filter(
    row =>
      (filter.user === '' || row.user === filter.user) &&
      (filter.state === '' || [row, ...row.tasks].some(({ state }) => groupOf(state) === filter.state)) &&
      (row.id === arrayOf(text) ||
        [row.name, row.user, row.nodes, row.partition].join('\n').toLowerCase().includes(text)),
  );
  const users = [...new Set(rows.map(({ user }) => user))].sort();
  return {
    jobs: matching.slice(filter.offset, filter.offset + rowsMax),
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
  return { ...filtered(rowsFrom(queue, hasFailed ? [] : past), filter), problem: hasFailed ? past : '' };
}
