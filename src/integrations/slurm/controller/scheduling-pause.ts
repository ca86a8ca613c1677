// Pauses job scheduling after a crash or a failover. The saved queue can list a job as pending even though it is already running. When the
// job's node registers, slurmctld aborts the job and revokes the job's credential. If the scheduler starts the job on the same node within
// the same second, slurmd rejects the new credential too, and the job fails with "Job credential revoked" (slurm_cred_handle_reissue).
import type { Host } from '../../../host/host.ts';
import { scontrol, squeue } from '../commands.ts';
import { schedulingPauseMs } from '../limits.ts';

/**
 * Reserves all nodes for `schedulingPauseMs` to give them time to register with the newly started slurmctld. The reservation ends
 * automatically, even if the agent crashes.
 * @throws ServiceError when slurmctld refuses the request or does not respond
 */
export async function pauseScheduling(host: Host, wallMs: number): Promise<void> {
  if ((await squeue(host, '--states', 'pending', '--format', '%A')).trim() === '') return;
  await scontrol(
    host,
    [
      'create',
      'reservation',
      `reservationname=clusteros-failover-${Math.round(wallMs)}`,
      'starttime=now',
      `endtime=now+${schedulingPauseMs / 1000}`,
      'nodes=ALL',
      'users=root',
      'flags=ignore_jobs,overlap',
    ],
    /Duplicate reservation/i,
  );
}
