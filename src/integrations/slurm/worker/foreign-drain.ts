// Handles a drain that was made in SLURM rather than by ClusterOS. SLURM drains a node after certain faults, and never resumes it. The agent
// resumes the node once the fault is gone. A drain that a person has made with scontrol stays until a person ends it.

import { Backoff } from '../../../host/backoff.ts';
import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { passesChecks } from '../../../model/checks.ts';
import { oneLine } from '../../../model/one-line.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { isRecent } from '../../../model/time.ts';
import type { ClusterView } from '../../../model/view.ts';
import { isDrained, isOurDrain, nodesFrom, outputOf, type SlurmNode, scontrol } from '../commands.ts';
import { files } from '../names.ts';
import { ownReasons } from '../plan/availability.ts';
import { ownNode } from '../plan/candidates.ts';

/** If a refused job ends before slurmd can cancel it, slurmd reports the failure again until slurmctld forgets the job (MinJobAge). */
const refusalMs = 420_000;

/** The reasons that slurmctld and slurmd 24.11 set (node_mgr.c, job_mgr.c, step_terminate_monitor.c). */
const slurmReasons =
  /^(Kill task failed|SlurmdSpoolDir is full|(Prolog|Epilog) error|Prolog\/Epilog failure|batch job complete failure|Low (RealMemory|CPUs|TmpDisk|socket)|gres\/\S+ count)/;

const isForeign = (node: SlurmNode) => isDrained(node) && !isOurDrain(node);

export class ForeignDrain {
  /** slurmctld's latest record of this node. */
  node: SlurmNode | undefined;
  /** The health checks cannot see every fault. Each attempt may cost a job a restart, so try ever more rarely. */
  readonly #backoff = new Backoff(60_000, 3_600_000);
  /** Whether an earlier pass has reported the present drain. */
  #isReported = false;

  /** Whether slurmctld keeps new jobs away from the node, for whatever reason. */
  holds(): boolean {
    return this.node !== undefined && isDrained(this.node);
  }

  /** Resumes the node if its time has come. Otherwise, returns the fields that describe the drain in a ready worker's report. */
  async keep(host: Host, view: ClusterView): Promise<Partial<ServiceReport>> {
    const { node } = this;
    if (!node || !isForeign(node)) {
      this.#isReported = false;
      return {};
    }
    // The machine has no fault, and one user's job must not keep it from the others.
    if (/^Prolog/.test(node.reason) && (await hasJustRefused(host, view))) {
      await resumeInSlurm(host, node.name);
      this.node = { ...node, words: [] };
      return {};
    }
    const isAutomatic = slurmReasons.test(node.reason);
    const isSeenBefore = this.#isReported;
    this.#isReported = true;
    if (
      isAutomatic &&
      isSeenBefore &&
      (await isRepaired(host, view, node)) &&
      this.#backoff.tryNow(view.nowMs)
    ) {
      await resumeInSlurm(host, node.name);
      this.node = { ...node, words: [] };
      this.#isReported = false;
      return {};
    }
    const why = node.reason;
    return {
      problems: [
        isAutomatic
          ? newProblem('resumes-in-slurm', { why })
          : newProblem('drained-in-slurm', { why, member: node.name }),
      ],
      status: { foreignDrain: oneLine(node.reason) },
    };
  }
}

async function isRepaired(host: Host, view: ClusterView, node: SlurmNode): Promise<boolean> {
  const own = ownNode(view);
  if (!own || ownReasons(own) !== '' || node.words.includes('completing')) return false;
  // The checks run again as soon as the drain is in the cluster state. An earlier result says nothing about this fault.
  if (!own.drain || !passesChecks(view, own)) return false;
  // "Kill task failed" means that a process sleeps in the kernel (state D) although SIGKILL, bit 0x100, is pending.
  const processes = await outputOf(host, 'listing the processes', ['ps', '-e', '-o', 'stat=,pending=']);
  return !/^D\S*\s+\w*[13579bdf]\w\w$/m.test(processes);
}

/** Ends a drain that was made in SLURM, if there is one. @throws ServiceError */
export async function resumeInSlurm(host: Host, name: string): Promise<void> {
  const [node] = nodesFrom(await scontrol(host, ['--oneliner', 'show', 'node', name], /not found/i));
  if (node && isForeign(node)) await scontrol(host, ['update', `nodename=${name}`, 'state=resume']);
}

/** Several prologs may refuse their jobs at once, so the mark counts for a time, and not for one drain. */
async function hasJustRefused(host: Host, view: ClusterView): Promise<boolean> {
  const refusedAtS = Number(await textOrEmpty(host, files.refusalMark));
  return isRecent(view, 1000 * refusedAtS, refusalMs);
}
