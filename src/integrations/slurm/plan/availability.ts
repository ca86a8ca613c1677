// SLURM's part in the availability of a member (../../availability/README.md). Pure.

import type { Continuity } from '../../../model/availability.ts';
import { withoutMember } from '../../../model/availability.ts';
import type { Disruption, Work } from '../../../model/drains.ts';
import {
  hasQuorum,
  isCurrent,
  isEvacuating,
  isHere,
  keepReason,
  reasonsOf,
  workOf,
} from '../../../model/drains.ts';
import { hasJoined } from '../../../model/joins.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { statusIn } from '../../../model/statuses.ts';
import { isLaptop } from '../../../model/tags.ts';
import type { ClusterView, Decision, ViewNode } from '../../../model/view.ts';
import { service } from '../names.ts';
import {
  canAccount,
  controllerAssignment,
  controllerCandidates,
  controllerNode,
  isControllerReady,
} from './candidates.ts';
import { decideSlurm } from './decide.ts';

/** The reasons for which ClusterOS must drain the node in SLURM, in one line; empty if there are none. */
export function ownReasons(node: ViewNode | undefined): string {
  const reasons = Object.entries(node ? reasonsOf(node) : {});
  return reasons.flatMap(([owner, reason]) => (owner === service ? [] : reason)).join('; ');
}

/** Mirrors the drains that were made in SLURM into the cluster state. */
export function slurmDrains(view: ClusterView): Decision[] {
  return view.nodes.flatMap(node => {
    const report = node.reports.find(each => each.service === service && each.role === 'worker');
    if (!isCurrent(node, report) || !hasJoined(report)) return [];
    const reason = statusIn(report, 'slurm').foreignDrain;
    return keepReason(node, service, reason === undefined ? undefined : `SLURM: ${reason}`);
  });
}

/** The members that could take the controller role from `node`. */
const successorsOf = (view: ClusterView, node: ViewNode) =>
  controllerCandidates(view).filter(
    each => each.id !== node.id && each.state === 'alive' && !isEvacuating(each),
  );

export function slurmWork(view: ClusterView, node: ViewNode): readonly Work[] {
  const worker = view.assignments.find(
    each => each.service === service && each.role === 'worker' && each.node === node.id,
  );
  const jobs = worker ? workOf(node, worker, 'SLURM') : [];
  const controller = controllerAssignment(view);
  if (node.drain?.isCordonOnly) return jobs;
  if (controller?.node === node.id && successorsOf(view, node).length > 0)
    return [
      ...jobs,
      { text: 'the SLURM controller has not moved to another machine yet', isKnown: false, isRole: true },
    ];
  // The next controller may still need this node's copy of the queue.
  if (controller?.former?.node === node.id && !isControllerReady(view))
    return [
      ...jobs,
      { text: 'the SLURM controller is not ready on another machine yet', isKnown: false, isRole: true },
    ];
  return jobs;
}

export function slurmDisruptions(view: ClusterView, node: ViewNode): readonly Disruption[] {
  if (controllerAssignment(view)?.node !== node.id || successorsOf(view, node).length > 0) return [];
  const text = 'nobody could submit jobs: no other machine can take over the SLURM controller';
  return [{ text, isPermanent: controllerCandidates(view).length === 1 }];
}

/** Whether a controller runs, or the leader would move it to a member that can run it. Its lease needs a quorum. */
function survives(after: ClusterView): boolean {
  if (!controllerAssignment(after)) return true;
  if (!hasQuorum(after)) return false;
  const holder = controllerNode(after);
  return (holder !== undefined && isHere(holder)) || decideSlurm(after).some(({ kind }) => kind === 'move');
}

/** Names a voter that has SLURM's controller installed, but could not take it over. Being the only such machine is no problem. */
function missingStandby(view: ClusterView, holder: ViewNode): Problem | undefined {
  const after = withoutMember(view, holder);
  if (!hasQuorum(after) || survives(after)) return undefined;
  // The setup leaves MySQL where it is, so nobody could follow the fix.
  const isExcused = ({ capabilities }: ViewNode) => canAccount(holder) && capabilities.includes('mysql');
  const others = view.nodes.filter(
    each =>
      each !== holder &&
      each.standing === 'voter' &&
      each.capabilities.includes('slurm-controller') &&
      !isLaptop(each) &&
      !isExcused(each),
  );
  const other = others.find(each => !isHere(each) || isEvacuating(each)) ?? others[0];
  return other && newProblem('slurm-no-failover', { holder: holder.name, member: other.name });
}

export const slurmContinuity: Continuity = {
  title: 'SLURM',
  survives,
  outage(view) {
    const holder = controllerNode(view);
    if (!holder) return undefined;
    const isRunning = isHere(holder) && isControllerReady(view) && hasQuorum(view);
    if (!isRunning) return { problem: newProblem('slurm-down', { member: holder.name }), role: 'controller' };
    const problem = missingStandby(view, holder);
    return problem && { problem, role: 'standby' };
  },
};
