// Repairs a compute node that slurmctld has drained with "Duplicate jobid". After a failover, slurmctld might start a job again because it
// does not know that the job is already running. When slurmd refuses to run the job twice, slurmctld drains the node and holds the job.
import type { Host } from '../../../host/host.ts';
import { waitUntil } from '../../../host/wait-until.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { scontrol, squeue } from '../commands.ts';
import { registrationPollMs, stepsEndTimeoutMs } from '../limits.ts';

/** The drain reason that slurmctld sets (22.05 and 24.11). */
export const duplicateJobReason = 'Duplicate jobid';

/** Waits until slurmctld has requeued the jobs, then resumes the node `name` and releases the jobs. */
export async function restartDuplicateJobs(host: Host, name: string): Promise<void> {
  // slurmctld puts a requeued job on hold when the job's first run has ended. Wait until then, because releasing the job any earlier would
  // have no effect and the job would stay on hold.
  const times = { timeoutMs: stepsEndTimeoutMs, pollMs: registrationPollMs };
  const completing = () => squeue(host, '--states', 'completing', '--nodelist', name, '--format', '%A');
  if (!(await waitUntil(host, times, async () => (await completing()).trim() === '')))
    throw new ServiceError(newProblem('jobs-completing', { member: name }), { hasWaited: true });
  const waiting = await squeue(host, '--states', 'pending', '--format', '%A %r');
  const held = [...waiting.matchAll(/^ *(\d+) launch failed requeued held/gm)];
  await scontrol(host, ['update', `nodename=${name}`, 'state=resume']);
  for (const [, job = ''] of held) await scontrol(host, ['release', job]);
}
