// Describes a service's jobs and their resource usage on each machine. The holder of the service's exclusive role returns this data in
// response to a `workload` request. The data appears on the web page, in `clusterctl top` and in the metrics.
import { z } from 'zod';

const count = z.int().min(0);
const job = z.object({
  /** Job ID, such as `17`, or `17_4` for an array task. */
  id: z.string(),
  name: z.string(),
  user: z.string(),
  /** SLURM job state, such as `RUNNING`. */
  state: z.string(),
  /** Why the job is pending, according to SLURM; empty if it is not pending. */
  reason: z.string(),
  partition: z.string(),
  /** Compute nodes that the job is running on, such as `node-[a-c]`. */
  nodes: z.string(),
  cores: count,
  /** Wall-clock time, in milliseconds since the Unix epoch. */
  submittedAtMs: count,
  /** 0 if the job has not started. */
  startedAtMs: count,
  /** The number of its own that each task of an array has. */
  rawId: z.string().default(''),
  gpus: count.default(0),
  /** When a running job reaches its time limit; 0 without one. */
  limitAtMs: count.default(0),
  /** `reason` in plain words. */
  note: z.string().default(''),
});
/** The resources allocated to jobs on one machine, and what new jobs can get there. */
const allocation = z.object({
  name: z.string(),
  cores: count,
  memoryMib: count,
  gpus: count,
  free: z.object({ cores: count, memoryMib: count, gpus: count }).optional(),
  /** What all jobs together can get. */
  offered: z.object({ cores: count, memoryMib: count }).optional(),
  /** Why the machine takes no new jobs; empty if it does. */
  whyClosed: z.string().optional(),
});
const kubernetesNode = z.object({ name: z.string(), ready: z.boolean(), pods: z.array(z.string()) });
/** `owner` is a user or a project; empty in an administrator's namespace. */
const inNamespace = z.object({ namespace: z.string(), name: z.string(), owner: z.string() });
/** `state` is the word that kubectl shows, or `Refused` for the pods of a controller that Kubernetes does not admit. */
const pod = inNamespace.extend({ state: z.string(), why: z.string(), node: z.string(), restarts: count });
/** The addresses are HOST:PORT. Unless `isOnTailnet` is set, they work only on the members. */
const service = inNamespace.extend({ addresses: z.array(z.string()), isOnTailnet: z.boolean() });
const jobCount = z.object({ partition: z.string(), state: z.string(), count });
export const workloadShape = z.object({
  /** Running jobs are listed first. */
  jobs: z.array(job).default([]),
  /** Whether `jobs` omits some. */
  isShortened: z.boolean().optional(),
  /** Counts of all jobs, including those that `jobs` omits. */
  jobCounts: z.array(jobCount).default([]),
  /** Submission time of the oldest job that is waiting for resources; 0 if there is no such job. */
  waitingSinceMs: count.default(0),
  /** Human-readable reason why some data is missing. */
  problem: z.string().default(''),
  allocations: z.array(allocation).default([]),
  kubernetesNodes: z.array(kubernetesNode).default([]),
  /** Those that are not running come first. Kubernetes' own appear only then. */
  pods: z.array(pod).default([]),
  services: z.array(service).default([]),
});

export type Pod = z.infer<typeof pod>;
export type Service = z.infer<typeof service>;
export type Job = z.infer<typeof job>;
export type Allocation = z.infer<typeof allocation>;
export type Workload = z.infer<typeof workloadShape>;

export const hoursShape = z.array(
  z.object({ user: z.string(), coreHours: z.number(), gpuHours: z.number() }),
);
