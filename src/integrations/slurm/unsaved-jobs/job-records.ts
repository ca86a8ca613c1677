// Converts recovered jobs to and from records in the cluster state, so that every member can list them.
import { z } from 'zod';
import type { ServiceRecord } from '../../../model/state/command.ts';
import { jobNameLengthMax } from '../limits.ts';
import { labelOf, type Repeat } from './repeats.ts';

/** A job that slurmctld acknowledged but then lost when the controller's machine failed. */
export interface RecoveredJob {
  readonly formerId: number;
  /** The new ID; 0 when the job was not resubmitted, and `formerId` when SLURM itself started the job again. */
  readonly id: number;
  /** Set for one task of an array. The IDs are then those of the array. */
  readonly task?: number | undefined;
  /** Empty when unknown. */
  readonly user: string;
  readonly name: string;
  /** One line that explains how the new job differs from the original, or why the job was not resubmitted. May be empty. */
  readonly note: string;
}

export function recordOf({ formerId, id, user, name, note }: RecoveredJob): ServiceRecord {
  const owner = user === '' ? '' : ` (${name}, user ${user})`;
  const outcome = id === 0 ? 'lost and cannot be resubmitted' : `resubmitted as ${id} and is on hold`;
  return {
    key: `job/${formerId}`,
    event: id === 0 ? 'job.lost' : 'job.recovered',
    message: `slurm job ${formerId}${owner} was ${outcome}${note === '' ? '' : `: ${note}`}`,
    fields: { formerId, newId: id, user, name, note },
  };
}

/** The record of a job that had already started, and that is in the queue again. */
export function repeatRecordOf({ job, formerId, node }: Repeat, isHeld: boolean): ServiceRecord {
  const { id, task, user } = job;
  const started = `it had already started on ${node} before the controller failed`;
  const note = isHeld
    ? `is on hold until its owner releases it, because it must not be requeued: ${started}`
    : `may have run twice: ${started}`;
  const name = job.name.replace(/\p{Cc}/gu, ' ').slice(0, jobNameLengthMax);
  return {
    key: `again/${labelOf(formerId, task)}`,
    event: 'job.repeated',
    message: `slurm job ${labelOf(formerId, task)} (${name}, user ${user}) ${note}`,
    fields: { formerId, newId: id, ...(task !== undefined && { task }), user, name, note },
  };
}

const jobFields = z.object({
  formerId: z.int(),
  newId: z.int(),
  task: z.int().optional(),
  user: z.string(),
  name: z.string(),
  note: z.string(),
});

/** Returns the jobs in `records`, each with the wall-clock time at which it was recorded. Skips records that are not about a job. */
export function recoveredJobsIn(
  records: readonly (ServiceRecord & { readonly atMs: number })[],
): (RecoveredJob & { readonly atMs: number })[] {
  const jobs = new Map<string, RecoveredJob & { readonly atMs: number }>();
  for (const { fields, atMs } of records) {
    const { data } = jobFields.safeParse(fields);
    if (!data) continue;
    const { newId, ...job } = data;
    // A job has two records if it was resubmitted although it had started.
    const label = labelOf(job.formerId, job.task);
    const note = [jobs.get(label)?.note, job.note].filter(Boolean).join('; ');
    jobs.set(label, { ...job, id: newId, note, atMs });
  }
  return [...jobs.values()];
}
