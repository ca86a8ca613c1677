// Keeps jobs from running twice in silence after a crash or failover. The saved queue can be seconds old, so it may list a job as pending
// that has started. The controller asks the machines what they have started, marks and lists these jobs, and only then resumes scheduling.

import type { Host } from '../../../host/host.ts';
import { isShuttingDown } from '../../../model/drains.ts';
import type { ServiceReport } from '../../../model/report.ts';
import type { ServiceRecord } from '../../../model/state/command.ts';
import { someOf } from '../../../model/text.ts';
import { isRecent } from '../../../model/time.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { namedJobRecords, scontrol } from '../commands.ts';
import { errorFrom } from '../errors.ts';
import { repeatWatchMs, schedulingPauseMaxMs, schedulingPauseMs } from '../limits.ts';
import { repeatMark, service } from '../names.ts';
import { ownNode } from '../plan/candidates.ts';
import { restoredAtS } from './guarded-start.ts';
import { repeatRecordOf } from './job-records.ts';
import { labelOf, type Queued, repeatsIn } from './repeats.ts';
import { pausedPartitions, resumeScheduling } from './scheduling-pause.ts';
import { copiedStarts, keepStartsFolder, ownStarts, type Start } from './starts.ts';

/** What the controller has learned since it restored the queue at `atS`. */
class Watch {
  /** The answers, by the ID of the member. */
  readonly starts = new Map<string, readonly Start[]>();
  /** The jobs that were pending at first. When a machine returns, SLURM may have forgotten them long ago. */
  pending: readonly Queued[] | undefined;
  /** The keys of the saved records. */
  readonly listed = new Set<string>();
  readonly atS: number;

  constructor(atS: number) {
    this.atS = atS;
  }
}

export class RepeatedJobs {
  readonly #counterparts: Counterparts;
  readonly #record: (records: readonly ServiceRecord[]) => Promise<boolean>;
  #watch = new Watch(0);

  constructor(counterparts: Counterparts, record: (records: readonly ServiceRecord[]) => Promise<boolean>) {
    this.#counterparts = counterparts;
    this.#record = record;
  }

  /** A maintenance step for the active controller. @throws ServiceError */
  readonly run = async (host: Host, view: ClusterView): Promise<Partial<ServiceReport>> => {
    const atS = await restoredAtS(host);
    const isPaused = (await pausedPartitions(host)).length > 0;
    if (!isPaused) await keepStartsFolder(host);
    if (atS === undefined) return {};
    if (this.#watch.atS !== atS) this.#watch = new Watch(atS);
    const isWithin = (limitMs: number) => isRecent(view, atS * 1000, limitMs);
    // Until a node has registered, it can still start a script that the previous controller has sent.
    if (isPaused) this.#watch.starts.clear();
    let mayResume = !isWithin(schedulingPauseMaxMs);
    try {
      const { hasNews, silent } = await this.#ask(host, view);
      if (!isPaused && !hasNews && !isWithin(repeatWatchMs)) return {};
      const starts = [...[...this.#watch.starts.values()].flat(), ...(await copiedStarts(host))];
      const queue = await queueOn(host);
      await this.#settle(host, view, queue, starts);
      mayResume ||=
        !queue.some(job => job.isPending) || (silent.length === 0 && !isWithin(schedulingPauseMs));
      if (!isPaused || mayResume || silent.length === 0) return {};
      return { detail: `jobs wait until it is known what has started on ${someOf(silent)}` };
    } finally {
      if (isPaused && mayResume) await resumeScheduling(host);
    }
  };

  /** Asks the machines that have not answered yet. Resolves with the names of those that are worth waiting for. */
  async #ask(host: Host, view: ClusterView) {
    const { starts } = this.#watch;
    const isWorker = ({ id }: ViewNode) =>
      view.assignments.some(each => each.service === service && each.role === 'worker' && each.node === id);
    const asked = view.nodes.filter(
      node => isWorker(node) && !starts.has(node.id) && node.state !== 'dead' && node.state !== 'left',
    );
    await Promise.all(
      asked.map(async node => {
        const answer = await (node.id === view.self.id
          ? ownStarts(host)
          : this.#counterparts.ask(node, 'slurm.starts', null));
        // The jobs of a machine that shuts down are just being requeued.
        const seen = (start: Start) => (isShuttingDown(node) ? { ...start, wasRequeued: true } : start);
        if (answer) starts.set(node.id, answer.map(seen));
      }),
    );
    const silent = asked.filter(({ id }) => !starts.has(id));
    return {
      hasNews: silent.length < asked.length,
      // During an upgrade, an agent may not know the request.
      silent: silent.filter(({ version }) => version === ownNode(view)?.version).map(({ name }) => name),
    };
  }

  async #settle(host: Host, view: ClusterView, queue: readonly Queued[], starts: readonly Start[]) {
    const watch = this.#watch;
    const earlier = starts.filter(({ startS }) => startS < watch.atS);
    watch.pending ??= queue.filter(({ isPending }) => isPending);
    const present = repeatsIn(queue, starts, watch.atS);
    const waiting = present.filter(({ job, isUnknown }) => isUnknown && job.isPending).map(({ job }) => job);
    for (const job of waiting) await mark(host, job);
    const records = [...repeatsIn(watch.pending, earlier, watch.atS), ...present].map(repeat =>
      repeatRecordOf(repeat, waiting.includes(repeat.job) && !repeat.job.mayRequeue),
    );
    const known = watch.listed.union(new Set(view.serviceRecords.map(({ key }) => key)));
    const news = new Map(records.filter(({ key }) => !known.has(key)).map(each => [each.key, each]));
    if (await this.#record([...news.values()])) for (const key of news.keys()) watch.listed.add(key);
  }
}

/** In characters of up to three bytes. */
const commentKeptMax = 300;

/**
 * SLURM can only requeue a job that runs or has ended, and cancelling it first would fail the jobs that depend on it. So prolog.sh finds
 * this mark at the next start, and requeues the job before its script runs. A job that must not be requeued waits for its owner.
 */
async function mark(host: Host, { id, task, comment, restarts, mayRequeue }: Queued): Promise<void> {
  const text = `${repeatMark}${restarts}`;
  if (comment.endsWith(text)) return;
  const hasEnded = /invalid job id|already (done|finished)/i;
  if (!mayRequeue) await scontrol(host, ['uhold', labelOf(id, task)], hasEnded);
  // job_submit.lua refuses a long comment, also from root.
  const marked = [comment.slice(0, commentKeptMax), text].filter(Boolean).join('; ');
  await scontrol(host, ['update', `jobid=${labelOf(id, task)}`, `comment=${marked}`], hasEnded);
}

/** Enough for a full queue. */
const outputMax = 64 * 2 ** 20;

async function listed(host: Host, fields: string, ...args: readonly string[]) {
  const { records, isTruncated } = await namedJobRecords(
    host,
    fields.split(' '),
    ['--states=all', ...args],
    outputMax,
  );
  if (isTruncated) throw errorFrom('listing the jobs', 'too many jobs');
  return records;
}

async function queueOn(host: Host): Promise<readonly Queued[]> {
  const fields = 'JobID ArrayJobID ArrayTaskID UserID UserName State SubmitTime StartTime RestartCnt Requeue';
  const tasks = await listed(host, fields, '--array');
  // With --array, one submission could repeat its long texts for 20,000 tasks. Those that wait share the ID of their array.
  const texts = new Map((await listed(host, 'JobID Comment Name')).map(([id, ...rest]) => [id, rest]));
  return tasks.map(([id, array, task = '', uid, user = '', state, submitS, startS, restarts, requeue]) => {
    const [comment = '', ...name] = texts.get(id) ?? [];
    return {
      ...(/^\d+$/.test(task) ? { id: Number(array), task: Number(task) } : { id: Number(id) }),
      uid: Number(uid),
      user,
      name: name.join(' '),
      comment: comment === '(null)' ? '' : comment,
      isPending: state === 'PENDING',
      submitS: Number(submitS),
      startS: Number(startS) || 0,
      restarts: Number(restarts),
      mayRequeue: requeue === '1',
    };
  });
}
