// Finds jobs that ended after slurmctld last saved its queue. When slurmctld starts again, it still lists these jobs as running, so other
// jobs cannot use their CPUs. slurmctld checks a node's jobs when the node registers. slurmctld first asks nodes to register three seconds
// after startup, which is too early to find these jobs. After that, it repeats the request only once every 20 pings (100 minutes;
// see ping_nodes.c). That check covers only batch jobs: the allocation of an srun or salloc would stay until InactiveLimit.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { AnswerTo } from '../../../model/requests.ts';
import { isRecent } from '../../../model/time.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { outputOf, scontrol, squeue } from '../commands.ts';
import { pidOf, slurmd } from '../daemons/daemons.ts';
import { registrationDelayMs } from '../limits.ts';
import { folders } from '../names.ts';
import { restoredAtS } from '../unsaved-jobs/guarded-start.ts';

/** Makes slurmd on this machine register with slurmctld again. Running jobs are not affected. */
export async function registerAgain(host: Host): Promise<void> {
  const pid = await pidOf(host, slurmd);
  if (pid !== undefined) await host.signal(pid, 'SIGHUP');
}

/** Lists the last jobs that ended on this machine. */
export async function recentEpilogs(host: Host): Promise<AnswerTo<'slurm.epilogs'>> {
  let lines = '';
  for (const slot of await host.listFolder(folders.endedJobs))
    lines += await textOrEmpty(host, `${folders.endedJobs}/${slot}`);
  return [...lines.matchAll(/^(\d+) (\d+)$/gm)].map(([, id = '', atS]) => ({ id, atS: Number(atS) }));
}

type Check = (host: Host, view: ClusterView) => Promise<void>;

/** Returns a function that asks the nodes with running jobs to register again. It does so once after a crash or failover. */
export function endedJobs(counterparts: Counterparts): Check {
  return onceAfterRestore(async (host, { nodes, self }) => {
    const names = (await squeue(host, '--states', 'running', '--format', '%B')).split(/\s+/);
    await Promise.all(
      nodes
        .filter(({ name }) => names.includes(name))
        .map(node =>
          node.id === self.id ? registerAgain(host) : counterparts.ask(node, 'slurm.register', null),
        ),
    );
  });
}

/**
 * Returns a function that cancels each interactive job whose epilog has run on all of its nodes. It does so once after a crash or failover.
 * SLURM never requeues such a job, so the epilog cannot be from an earlier attempt. If a node does not answer, InactiveLimit decides.
 */
export function endedAllocations(counterparts: Counterparts): Check {
  return onceAfterRestore(async (host, { nodes, self }) => {
    // A colon lifts the limit on the width of a field.
    const format = 'JobID,BatchFlag,SubmitTime,NodeList:';
    const running = await squeue(host, '--states', 'running', '--Format', format);
    const allocations = [...running.matchAll(/^(\d+) +0 +(\S+) +(\S+)/gm)];
    if (allocations.length === 0) return;
    const epilogsOf = async (node: ViewNode) =>
      [
        node.name,
        await (node.id === self.id ? recentEpilogs(host) : counterparts.ask(node, 'slurm.epilogs', null)),
      ] as const;
    const epilogs = new Map(await Promise.all(nodes.filter(({ state }) => state === 'alive').map(epilogsOf)));
    for (const [, id = '', submitted = '', nodeList = ''] of allocations) {
      // An epilog from before the submission belongs to another job, because IDs start again with a new queue.
      const hasEndedOn = (name: string) =>
        (epilogs.get(name)?.find(each => each.id === id)?.atS ?? 0) * 1000 >= Date.parse(submitted);
      const names = (await scontrol(host, ['show', 'hostnames', nodeList])).trim().split('\n');
      if (names.every(hasEndedOn)) await outputOf(host, `cancelling the ended job ${id}`, ['scancel', id]);
    }
  });
}

/** Runs `check` until it has succeeded once for each start of slurmctld with a queue that may be out of date. */
function onceAfterRestore(check: Check): Check {
  let doneAtS: number | undefined;
  return async (host, view) => {
    const atS = await restoredAtS(host);

    if (atS === undefined || atS === doneAtS || isRecent(view, atS * 1000, registrationDelayMs)) return;
    await check(host, view);
    doneAtS = atS;
  };
}
