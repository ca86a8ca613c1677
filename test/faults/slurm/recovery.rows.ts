// Two of three machines are lost for good, so no row can follow.
import { runJobOn, untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import { powerCut } from '../../harness/rows/faults.ts';
import type { SlurmRow } from '../../harness/slurm/slurm-lab.ts';
import { endJob, queueKept, runUntilEnded, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { finishJob, sbatch, skipDelays, startJob, untilListed } from '../../harness/slurm/user-jobs.ts';
import { waitFor } from '../../harness/wait-for.ts';

export function recoveryRows(row: SlurmRow): void {
  row(
    'after "node-agent recover", the remaining machine runs SLURM, and its jobs continue',
    async ({ controller, worker, other, inject, spend, shows }) => {
      spend();
      const running = await startJob(worker);
      const recent = await sbatch(
        worker,
        `--begin=now+1hour -w ${worker.name}`,
        `touch /var/tmp/recent; ${runUntilEnded}`,
      );
      await queueKept(controller, recent, 2);
      // The machine later gets back this copy of the queue, in which the job is still pending.
      const copies = `${worker.paths.dataDir}/copies`;
      await waitFor(() => exec(worker, `rm -rf /root/copies; cp -a ${copies} /root`), {
        what: 'a copy of the copies',
      });
      await exec(controller, `scontrol update jobid=${recent} starttime=now`);
      await untilOutput(worker, 'ls /var/tmp/recent', /^\/var/, 60_000);
      await inject(powerCut(controller, other));
      await shows(worker, 'quorum-lost');
      await exec(
        worker,
        `systemctl stop node-agent; rm -r ${copies}; mv /root/copies ${copies}
node-agent recover --from-this-node --yes; systemctl start node-agent`,
      );
      await untilListed(worker, recent);
      await untilOutput(
        worker,
        `${skipDelays}; scontrol -o show job ${recent}`,
        /JobState=RUNNING .*Restarts=1 /,
        120_000,
      );
      endJob([worker], recent);
      await untilJob(worker, recent, /JobState=COMPLETED/);
      await finishJob(worker, running);
      await runJobOn(worker);
    },
  );
}
