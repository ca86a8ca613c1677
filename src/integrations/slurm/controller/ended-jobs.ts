// Finds jobs that ended after slurmctld last saved its queue. When slurmctld starts again, it still lists these jobs as running, so other
// jobs cannot use their CPUs. slurmctld checks a node's jobs when the node registers. slurmctld first asks nodes to register three seconds
// after startup, which is too early to find these jobs. After that, it repeats the request only once every 20 pings (100 minutes;
// see ping_nodes.c).
import type { ClusterView } from '../../cluster-view.ts';
import type { Counterparts } from '../../counterparts.ts';
import type { Host } from '../../host.ts';
import { squeue } from '../commands.ts';
import { pidOf, slurmd } from '../daemons/daemons.ts';
import { registrationDelayMs } from '../limits.ts';
import { restoredAtS } from '../unsaved-jobs/guarded-start.ts';

/** The request handled by `registerAgain`. */
export const registerQuestion = 'register';

/** Makes slurmd on this machine register with slurmctld again. Running jobs are not affected. */
export async function registerAgain(host: Host): Promise<string> {
  const pid = await pidOf(host, slurmd);
  if (pid !== undefined) await host.signal(pid, 'SIGHUP');
  return '';
}

/** Returns a function that asks the nodes with running jobs to register again. It does so once after a crash or failover. */
export function endedJobs(counterparts: Counterparts): (host: Host, view: ClusterView) => Promise<void> {
  /** The start of slurmctld after which the nodes have registered again. */
  let doneAtS: number | undefined;
  return async (host, { nodes, self, wallMs }) => {
    const atS = await restoredAtS(host);
    // Use the absolute difference, in case the clock has been set back.
    if (atS === undefined || atS === doneAtS || Math.abs(wallMs - atS * 1000) < registrationDelayMs) return;
    const names = (await squeue(host, '--states', 'running', '--format', '%B')).split(/\s+/);
    await Promise.all(
      nodes
        .filter(({ name }) => names.includes(name))
        .map(node => (node.id === self.id ? registerAgain(host) : counterparts.ask(node, registerQuestion))),
    );
    doneAtS = atS;
  };
}
