// Requeues batch jobs whose script has ended without slurmctld hearing of it. slurmstepd does not repeat a message that was refused, for
// example because the munge key was replaced while its machine was cut off. SLURM requeues such a job only if its node reports no step of
// it (node_mgr.c), but with PrologFlags=Contain, the extern step stays for ever.
import type { Host } from '../../../host/host.ts';
import { longWaitMs } from '../../../model/time-scale.ts';
import { outputOf, scontrol, squeue } from '../commands.ts';
import { messageTimeoutS } from '../limits.ts';
import { folders } from '../names.ts';

/** As long as SLURM itself waits for a script to start: BatchStartTimeout and MessageTimeout. */
const graceMs = longWaitMs(2 * messageTimeoutS * 1000);
/** The numbers of these steps in the names of slurmstepd's sockets (slurm.h). */
const externStep = 0xfffffffc;
const batchStep = 0xfffffffb;

export class LostEndings {
  /** When each run of a job was first seen without its script. */
  #sinceMs = new Map<string, number>();

  /** Cancels a job that its owner does not allow to be requeued. @param nowMs a monotonic time @throws ServiceError */
  async requeue(host: Host, node: string, nowMs: number): Promise<void> {
    const before = this.#sinceMs;
    // Time in which slurmctld does not answer does not count, because it could not have sent the script either.
    this.#sinceMs = new Map();
    for (const { name, run, mayRequeue } of await jobsWithoutScript(host, node)) {
      const sinceMs = before.get(run) ?? nowMs;
      if (nowMs - sinceMs < graceMs) this.#sinceMs.set(run, sinceMs);
      else if (mayRequeue) await scontrol(host, ['requeue', name]);
      else await outputOf(host, `cancelling the ended job ${name}`, ['scancel', name]);
    }
  }
}

async function jobsWithoutScript(host: Host, node: string) {
  const sockets = new Set(await host.listFolder(folders.spool));
  const lacksScript = (id: string) =>
    sockets.has(`${node}_${id}.${externStep}`) && !sockets.has(`${node}_${id}.${batchStep}`);
  if (![...sockets].some(each => lacksScript(/_(\d+)\.\d+$/.exec(each)?.[1] ?? ''))) return [];
  // JobID is also the ID of the whole array for one of its tasks, so commands get JobArrayID.
  const format = 'JobID,JobArrayID:40,BatchFlag,Requeue,StartTime:40,BatchHost:300,Reason';
  const lines = await squeue(host, '--nodelist', node, '--states', 'running', '--Format', format);
  return lines.split('\n').flatMap(line => {
    const [id = '', name = '', batchFlag, requeue, start, batchHost, reason] = line.trim().split(/ +/);
    // Only the first component of a heterogeneous job, such as 7+0, has the script.
    const hasScriptHere = batchFlag !== '0' && batchHost === node && !/\+[1-9]/.test(name);
    return hasScriptHere && reason !== 'Prolog' && lacksScript(id)
      ? [{ name, run: `${id} ${start}`, mayRequeue: requeue === '1' }]
      : [];
  });
}
