// Ends job steps that hold a node after their job has ended. slurmstepd opens a job's output before it handles signals, so it waits for ever
// if that is a named pipe. A fork bomb can outlast it too. The node then stays COMPLETING, and gets no jobs.
import type { Host } from '../../../host/host.ts';
import { pgrep } from '../../../host/pgrep.ts';
import { type SlurmNode, scontrol, squeue } from '../commands.ts';
import { killWaitS } from '../limits.ts';
import { folders } from '../names.ts';
import { killPrograms } from './job-cgroups.ts';

/** SLURM kills a job's programs after this time, unless the lab gives them more. */
const graceMs = killWaitS * 1000;
/** An epilog may take two minutes, and slurmctld needs up to 160 s to repeat a request that got lost. */
const reportAfterMs = 300_000;

export class StuckSteps {
  /** When each job was first seen to be completing, by ID. */
  #sinceMs = new Map<string, number>();

  /**
   * @param nowMs a monotonic time, because a jump of the wall clock would cut a job's last checkpoint short
   * @param isDataAway whether a data folder does not respond on this member
   * @throws Error that names a job which has been completing for too long
   */
  async end(host: Host, node: SlurmNode | undefined, nowMs: number, isDataAway = false): Promise<void> {
    // Ask first, so that the listing is fresh. A requeued job runs again under the same ID.
    const waitMs =
      this.#sinceMs.size > 0 && node?.words.includes('completing')
        ? await killWaitMs(host)
        : Number.POSITIVE_INFINITY;
    const listing = node?.words.includes('completing')
      ? await squeue(host, '--nodelist', node.name, '--states', 'completing', '--format', '%A %u')
      : '';
    const jobs = [...listing.matchAll(/^ *(\d+) (\S+)/gm)].map(([, id = '', user]) => ({
      id,
      user,
      sinceMs: this.#sinceMs.get(id) ?? nowMs,
    }));
    this.#sinceMs = new Map(jobs.map(({ id, sinceMs }) => [id, sinceMs]));
    const stuck = jobs.filter(({ sinceMs }) => nowMs - sinceMs >= graceMs);
    // Kill the programs of all jobs first, because pgrep can time out beside a fork bomb.
    for (const { id, sinceMs } of stuck) if (nowMs - sinceMs > waitMs) await killPrograms(host, id);
    for (const { id, sinceMs } of stuck) {
      const wasKilled = nowMs - sinceMs > waitMs;
      // A program keeps its GPU until it has ended, so the next job could not use that.
      const hasGpu = (await host.listFolder(folders.gpuJobs)).includes(id);
      await killEmptySteps(host, id, wasKilled && isDataAway && !hasGpu);
    }
    const late = jobs.find(({ sinceMs }) => nowMs - sinceMs >= reportAfterMs);
    if (late)
      throw new Error(
        `job ${late.id} of ${late.user} does not end: look for its processes, or reboot this machine`,
      );
  }
}

/** A lab may give its jobs more time to save their work. */
async function killWaitMs(host: Host): Promise<number> {
  const [, seconds] = /^KillWait\s*= (\d+)/m.exec(await scontrol(host, ['show', 'config'])) ?? [];
  return 1000 * Number(seconds ?? Number.POSITIVE_INFINITY);
}

/**
 * A step that still has programs stays, because SLURM drains the node if they cannot be killed.
 * @param ignoresBlocked set if a killed program may be waiting to write its last bytes to a data folder. The node has no fault then
 */
async function killEmptySteps(host: Host, job: string, ignoresBlocked: boolean): Promise<void> {
  // The extern step only waits for the others, and then deletes the job's namespace.
  const steps = await pgrep(host, '--full', `^slurmstepd: \\[${job}\\.[^e]`);
  if (steps.length === 0) return;
  const children = ['--parent', steps.join()];
  const blocked = ignoresBlocked ? await pgrep(host, '--runstates', 'D,Z', ...children) : [];
  const programs = (await pgrep(host, ...children)).filter(pid => ![...steps, ...blocked].includes(pid));
  if (programs.length > 0) return;
  for (const pid of steps) await host.signal(pid, 'SIGKILL');
}
