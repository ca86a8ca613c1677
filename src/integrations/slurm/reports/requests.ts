// The requests behind `clusterctl job show`, `clusterctl top` and the page.
import type { RequestHandlers } from '../../../reconcile/counterparts.ts';
import type { Context } from '../../../reconcile/definition.ts';
import { loadOver, usedHours } from '../accounting/history.ts';
import type { GpuUses } from './gpu-use.ts';
import { jobFacts } from './job-facts.ts';
import { listJobs } from './job-list.ts';
import { jobPorts } from './job-ports.ts';
import type { JobSamples } from './job-samples.ts';
import { jobOutput } from './output.ts';
import { cancelJob, workloadOn } from './workload.ts';

export const reportRequests = (
  gpuUses: GpuUses,
  samples: JobSamples,
  view: Context['view'],
): RequestHandlers => ({
  'slurm.workload': host => workloadOn(host),
  'slurm.cancelJob': cancelJob,
  'slurm.hours': async (host, period) => usedHours(host, await view(), period),
  'slurm.load': async (host, period) => loadOver(host, await view(), period),
  'slurm.jobs': listJobs,
  'slurm.job': jobFacts,
  'slurm.jobOutput': jobOutput,
  'slurm.gpuUse': (host, { id }) => gpuUses.of(host, id),
  'slurm.jobSamples': async (_host, { id }) => samples.of(id),
  'slurm.jobPorts': jobPorts,
});
