// Says why a member's node must be drained in SLURM. Pure.
import { fenceOf } from '../../../model/fence.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { drainMark } from '../commands.ts';
import { ownReasons } from '../plan/availability.ts';

/**
 * The reason to drain the node in SLURM, or undefined if the node should stay in service. The reasons in the cluster state take precedence, because they
 * stay in place when the machine comes back online.
 */
export function drainReason(view: Pick<ClusterView, 'assignments'>, member: ViewNode): string | undefined {
  const { state } = member;
  const reasons = ownReasons(member);
  if (reasons !== '') return `${drainMark}${reasons}`;
  if (state === 'dead') return `${drainMark}the machine is dead`;
  if (state === 'left') return `${drainMark}the agent was stopped`;
  return fenceOf(view, member.id) && `${drainMark}the machine is fenced`;
}
