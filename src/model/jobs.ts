// What the SLURM controller tells other members about jobs, for `clusterctl job show` and the page. Times are milliseconds since the Unix
// epoch, and 0 if unknown.
import { z } from 'zod';

const text = z.string();
const count = z.int().min(0);

export const jobGroups = ['waiting', 'running', 'failed', 'cancelled', 'completed'] as const;

/** Sorts SLURM's job states (squeue(1), JOB STATE CODES) into the groups that people filter by. */
export function groupOf(state: string): (typeof jobGroups)[number] {
  if (/^(PENDING|REQUEUE|RESV_DEL_HOLD|SPECIAL_EXIT)/.test(state)) return 'waiting';
  if (/ING$|^(SUSPENDED|STOPPED|STAGE_OUT)$/.test(state)) return 'running';
  return state === 'COMPLETED' ? 'completed' : state === 'CANCELLED' ? 'cancelled' : 'failed';
}

const common = {
  id: text,
  name: text,
  user: text,
  state: text,
  partition: text,
  cores: count,
  submittedAtMs: count,
  startedAtMs: count,
  endedAtMs: count,
  /** How many tasks have each state; empty unless this is an array. */
  tasks: z.array(z.object({ state: text, count })),
};

export const jobRowShape = z.object({
  ...common,
  nodes: text,
  note: text,
  gpus: count.default(0),
  /** When a running job reaches its time limit; 0 without one. */
  limitAtMs: count.default(0),
});
export type JobRow = z.infer<typeof jobRowShape>;

export const jobSortKeys = [
  'id',
  'name',
  'user',
  'state',
  'gpus',
  'cores',
  'elapsed',
  'left',
  'submitted',
] as const;
export type JobSortKey = (typeof jobSortKeys)[number];

export const jobFilterShape = z.object({
  user: text,
  state: z.enum(['', ...jobGroups]),
  text,
  offset: count,
  /** A key, with `-` before it for the largest first; empty for the usual order. */
  sort: text.regex(new RegExp(`^(-?(${jobSortKeys.join('|')}))?$`)).default(''),
});

export const resourceKinds = ['gpus', 'shards', 'memoryMib', 'cores'] as const;

/** What a waiting job lacks on the machines that could run it. */
const shortageShape = z.object({
  resource: z.enum(resourceKinds),
  /** How much the job needs on a machine, and the most that is free on one. */
  needed: count,
  free: count,
  /** The running jobs that have it, beginning with the first to reach its time limit. `untilMs` is 0 for a job without one. */
  holders: z.array(z.object({ id: text, user: text, nodes: text, amount: count, untilMs: count })),
  /** The number of further such jobs. */
  others: count,
});
export type Shortage = z.infer<typeof shortageShape>;

/** An output whose name other jobs may have used too. */
const sharedOutputShape = z.object({
  path: text,
  /** What the file had before the job began to append. */
  earlierBytes: count,
  /** A job that has had this file since the job started. Empty if none has, and missing if that is unknown. */
  otherJob: text.optional(),
});
export type SharedOutput = z.infer<typeof sharedOutputShape>;

/** For a waiting job, `startedAtMs` is SLURM's estimate. */
export const jobFactsShape = z.object({
  ...common,
  /** The number of its own that each task of an array has. */
  rawId: text,
  uid: count,
  reason: text,
  /** The job's dependency or its comment. */
  remark: text,
  exitCode: count,
  signal: count,
  /** The first one runs the batch script. */
  nodes: z.array(text),
  /** The node whose loss has ended this or an earlier attempt. */
  lostNode: text,
  timeLimitMs: count,
  /** On all nodes together. */
  memoryMib: count,
  gpus: count,
  usedCpuMs: count,
  /** The peak of the largest step. */
  usedMemoryMib: count,
  isStepOutOfMemory: z.boolean(),
  cancelledBy: text,
  /** Paths that the job's owner has chosen. */
  outputs: z.array(text),
  sharedOutputs: z.array(sharedOutputShape).optional(),
  shortage: shortageShape.optional(),
});
export type JobFacts = z.infer<typeof jobFactsShape>;

/** Each sample is one look at one card. `busySum` is in percent, and `memoryMib` is the peak on one card. */
export const gpuUseShape = z.object({ samples: count, busySum: z.number(), memoryMib: z.number() });
export type GpuUse = z.infer<typeof gpuUseShape>;

/** A job's use on one node since the sample before. `gpuBusyPercent` is the mean of its cards, or -1. */
export const jobSampleShape = z.object({
  ageMs: z.number(),
  cores: z.number(),
  memoryMib: z.number(),
  gpuBusyPercent: z.number(),
});
export type JobSample = z.infer<typeof jobSampleShape>;

/** `17`, `17_4` for a task of an array, or `17+1` for a component of a heterogeneous job. */
export const jobId = text.regex(/^\d{1,10}([_+]\d{1,10})?$/);

const series = z.array(z.number());
/** Means over periods of `stepMs`, the last of which ends at `endMs`. */
export const loadShape = z.object({
  endMs: count,
  stepMs: count,
  cores: series,
  gpus: series,
  waiting: series,
});
