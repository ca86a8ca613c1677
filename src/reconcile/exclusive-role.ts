// Calculates when the new holder of an exclusive role can safely start. The new holder must wait until the previous holder is certain to
// have stopped. Has no side effects.
import type { Assignment } from '../model/state/cluster-state.ts';
import type { ClusterView } from '../model/view.ts';
import { roleLeaseMarginMs, roleLeaseMs } from './limits.ts';

/**
 * Milliseconds until the holder of `assignment` is allowed to start; infinity if it must not start at all. The previous holder stops within
 * `roleLeaseMs` after the new assignment has been committed. This node learns of the assignment only after the commit, so it can safely
 * start timing the delay when it receives the assignment.
 */
export function beginsInMs({ roleLease }: ClusterView, assignment: Assignment): number {
  // The role may have moved to another node since the current pass began.
  if (roleLease.leftMs() === 0 || !roleLease.stands(assignment.token)) return Number.POSITIVE_INFINITY;
  if (!assignment.former || roleLease.hasReleased(assignment)) return 0;
  return Math.max(0, roleLeaseMs + roleLeaseMarginMs - roleLease.knownForMs(assignment.token));
}
