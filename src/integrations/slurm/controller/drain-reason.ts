// Says why a member's node must be drained in SLURM. Pure.
import type { ViewNode } from '../../../model/view.ts';
import { drainMark } from '../commands.ts';
import { ownReasons } from '../plan/availability.ts';

/**
 * The reason to drain the node in SLURM, or undefined if the node should stay in service. The reasons in the cluster state take precedence, because they
 * stay in place when the machine comes back online.
 */
export function drainReason(member: ViewNode): string | undefined {
  const { state } = member;
  const reasons = ownReasons(member);
  if (reasons !== '') return `${drainMark}${reasons}`;
  if (state === 'dead') return `${drainMark}the machine is dead`;
  return state === 'left' ? `${drainMark}the agent was stopped` : undefined;
}
