// SLURM's part in the availability of a member (../../availability/README.md). Pure.

import type { Disruption, Work } from '../../../model/drains.ts';
import { isCurrent, isEvacuating, keepReason, reasonsOf, workOf } from '../../../model/drains.ts';
import { hasJoined } from '../../../model/joins.ts';
import type { ClusterView, Decision, ViewNode } from '../../../model/view.ts';
import { service } from '../names.ts';
import { controllerAssignment, controllerCandidates, isControllerReady } from './candidates.ts';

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
    const reason = report.status?.foreignDrain;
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
    return [...jobs, { text: 'the SLURM controller has not moved to another member yet', isKnown: false }];
  // The next controller may still need this node's copy of the queue.
  if (controller?.former?.node === node.id && !isControllerReady(view))
    return [...jobs, { text: 'the SLURM controller is not ready on another member yet', isKnown: false }];
  return jobs;
}

export function slurmDisruptions(view: ClusterView, node: ViewNode): readonly Disruption[] {
  if (controllerAssignment(view)?.node !== node.id || successorsOf(view, node).length > 0) return [];
  const text = 'nobody could submit jobs: no other member can take over the SLURM controller';
  return [{ text, isPermanent: controllerCandidates(view).length === 1 }];
}
