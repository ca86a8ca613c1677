// Keeps a short history of what each job on this node uses, for the plots of the page. It is only in memory, and has a fixed size.
import type { Host } from '../../../host/host.ts';
import type { JobSample } from '../../../model/jobs.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { RoleGroup } from '../../../reconcile/controller.ts';
import { gpuUsage } from '../worker/gpu-usage.ts';
import { type Counters, countersOfJobs } from '../worker/job-counters.ts';

const intervalMs = 5000;
/** About one for each pixel of a plot on a phone. When they are used up, each one comes to cover twice the time. */
const pointsMax = 240;
/** Those that were measured longest ago are forgotten. With all points, they need about 3 MB. */
const jobsMax = 200;

/** Means over `spanMs`, which end at `endMs` on the monotonic clock. `memoryMib` is the peak. */
export interface Point extends Omit<JobSample, 'ageMs'> {
  readonly endMs: number;
  readonly spanMs: number;
}

export interface Series {
  /** A point is complete when it covers this time. */
  readonly stepMs: number;
  readonly points: readonly Point[];
}

function joined(first: Point, second: Point): Point {
  const spanMs = first.spanMs + second.spanMs;
  const mean = (key: 'cores' | 'gpuBusyPercent') =>
    (first[key] * first.spanMs + second[key] * second.spanMs) / spanMs;
  const knowsGpu = first.gpuBusyPercent >= 0 && second.gpuBusyPercent >= 0;
  return {
    endMs: second.endMs,
    spanMs,
    cores: mean('cores'),
    memoryMib: Math.max(first.memoryMib, second.memoryMib),
    gpuBusyPercent: knowsGpu ? mean('gpuBusyPercent') : Math.max(first.gpuBusyPercent, second.gpuBusyPercent),
  };
}

/** Pure. */
export function withPoint({ stepMs, points }: Series, point: Point): Series {
  const last = points.at(-1);
  if (last && last.spanMs < stepMs) return { stepMs, points: points.with(-1, joined(last, point)) };
  if (points.length < pointsMax) return { stepMs, points: [...points, point] };
  const halved = Array.from({ length: pointsMax / 2 }, (_, at) =>
    points.slice(2 * at, 2 * at + 2).reduce(joined),
  );
  return { stepMs: 2 * Math.max(stepMs, intervalMs), points: [...halved, point] };
}

/**
 * Adds up the samples of a job's nodes, at the times of the first one that has any. Pure.
 * @param nodes each with the oldest sample first
 */
export function summed(nodes: readonly (readonly JobSample[])[]): JobSample[] {
  const measured = nodes.filter(samples => samples.length > 0);
  return (measured[0] ?? []).map(({ ageMs }) => {
    const parts = measured.flatMap(samples => samples.find(each => each.ageMs <= ageMs) ?? samples.slice(-1));
    const total = (key: keyof JobSample, of = parts) => of.reduce((sum, each) => sum + each[key], 0);
    const withCards = parts.filter(({ gpuBusyPercent }) => gpuBusyPercent >= 0);
    return {
      ageMs,
      cores: total('cores'),
      memoryMib: total('memoryMib'),
      gpuBusyPercent: withCards.length > 0 ? total('gpuBusyPercent', withCards) / withCards.length : -1,
    };
  });
}

export class JobSamples implements RoleGroup {
  readonly name = 'job-samples';
  readonly isBackground = true;
  readonly #series = new Map<string, Series>();
  #before = { atMs: 0, counters: new Map<string, Counters>() };

  restMs = () => (this.#before.counters.size > 0 ? intervalMs : 2 * intervalMs);

  pass: RoleGroup['pass'] = async (host, view) => {
    const counters = await countersOfJobs(host, view, jobsMax);
    const atMs = performance.now();
    const spanMs = atMs - this.#before.atMs;
    // A change in the cluster starts a pass too, and the counters of such a short time would be too coarse.
    if (spanMs < intervalMs / 2) return [];
    const busyOf = counters.size > 0 ? await busyPercents(host, view) : () => -1;
    for (const [job, { cpuMs, memoryMib }] of counters) {
      const earlier = this.#before.counters.get(job);
      // The first reading is only the base for the next. One that is missing must not cost the history.
      if (!earlier) continue;
      const series = this.#series.get(job) ?? { stepMs: 0, points: [] };
      this.#series.delete(job);
      const cores = Math.max(0, cpuMs - earlier.cpuMs) / spanMs;
      this.#series.set(
        job,
        withPoint(series, { endMs: atMs, spanMs, cores, memoryMib, gpuBusyPercent: busyOf(job) }),
      );
    }
    for (const job of [...this.#series.keys()].slice(0, -jobsMax)) this.#series.delete(job);
    this.#before = { atMs, counters };
    return [];
  };

  of(job: string): JobSample[] {
    const nowMs = performance.now();
    return (this.#series.get(job)?.points ?? []).map(({ endMs, spanMs: _span, ...use }) => ({
      ...use,
      ageMs: Math.round(nowMs - endMs),
    }));
  }
}

/** Resolves with a function that returns the mean of a job's cards; -1 if it is unknown. */
async function busyPercents(host: Host, view: ClusterView): Promise<(job: string) => number> {
  const cards = (await gpuUsage(host, view)).filter(({ busyPercent }) => busyPercent >= 0);
  return job => {
    const own = cards.filter(({ jobs }) => jobs.includes(job));
    return own.length === 0 ? -1 : own.reduce((sum, { busyPercent }) => sum + busyPercent, 0) / own.length;
  };
}
