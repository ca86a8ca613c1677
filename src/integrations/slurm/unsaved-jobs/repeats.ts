// Compares the starts that the machines have noted with a queue that was restored after a crash or failover. Pure.
import { repeatWatchMs } from '../limits.ts';
import { formerIdIn } from '../submission/job-request.ts';
import type { Start } from './starts.ts';

/** A job, or one task of an array. The times are Unix times. */
export interface Queued {
  readonly id: number;
  /** Then `id` is that of the array. */
  readonly task?: number | undefined;
  readonly uid: number;
  readonly user: string;
  readonly name: string;
  readonly comment: string;
  readonly isPending: boolean;
  /** SLURM sets this anew when it requeues the job. */
  readonly submitS: number;
  readonly startS: number;
  readonly restarts: number;
  readonly mayRequeue: boolean;
}

export interface Repeat {
  readonly job: Queued;
  /** Differs from the job's ID if ClusterOS has resubmitted the job. */
  readonly formerId: number;
  /** Where it had started. */
  readonly node: string;
  /** Whether SLURM takes the next start for the first. */
  readonly isUnknown: boolean;
}

export const labelOf = (id: number, task?: number): string =>
  task === undefined ? `${id}` : `${id}_${task}`;

/** Returns the jobs that had started before `restoredS`, and wait or have started again. @param starts must have been read before `queue` */
export function repeatsIn(queue: readonly Queued[], starts: readonly Start[], restoredS: number): Repeat[] {
  // The owner is part of the key, because users can forge the comment that names a former job.
  const byJob = Map.groupBy(starts, ({ job, uid }) => `${job} ${uid}`);
  return queue.flatMap(job => {
    if (!job.isPending && job.startS < restoredS) return [];
    const runsOf = (id: number) =>
      (byJob.get(`${labelOf(id, job.task)} ${job.uid}`) ?? []).filter(
        ({ startS }) => job.isPending || startS < job.startS,
      );
    const runs = runsOf(job.id);
    const unknown = runs.find(({ startS }) => startS >= job.submitS);
    if (unknown) return { job, formerId: job.id, node: unknown.node, isUnknown: true };
    const formerId = formerIdIn(job.comment) ?? job.id;
    const [lost] = formerId === job.id ? [] : runsOf(formerId);
    if (lost) return { job, formerId, node: lost.node, isUnknown: false };
    // SLURM itself requeues a job whose end it has missed, or whose machine has failed with the controller.
    const isRequeuedSince = job.submitS >= restoredS && job.submitS < restoredS + repeatWatchMs / 1000;
    const cut = runs.find(({ startS, wasRequeued }) => startS < restoredS && wasRequeued === false);
    return isRequeuedSince && cut ? { job, formerId: job.id, node: cut.node, isUnknown: false } : [];
  });
}
