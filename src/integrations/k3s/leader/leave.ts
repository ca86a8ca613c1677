// Reads from the members' reports how far a `leave` operation has come. Pure.

import { isHere } from '../../../model/drains.ts';
import { reportOf } from '../../../model/joins.ts';
import { service } from '../../../model/k3s.ts';
import type { OperationView } from '../../../model/operations.ts';
import { reportText } from '../../../model/report.ts';
import { statusIn } from '../../../model/statuses.ts';
import type { ClusterView, Decision } from '../../../model/view.ts';
import { roles } from '../names.ts';
import { coordinatorOf, nodeOf } from '../view.ts';

export interface LeaveProgress {
  /** Whether the leaving server has become the coordinator. */
  readonly isCoordinator: boolean;
  readonly isDrained: boolean;
  /** Whether the coordinator has deleted the node, and removed it from etcd. */
  readonly isDeleted: boolean;
  /** Whether the role is revoked, and k3s has stopped or its member is away. */
  readonly hasStopped: boolean;
  /** What the coordinator or the member says that it waits for. */
  readonly waitsFor: string | undefined;
}

export function leaveProgress(view: ClusterView, operation: OperationView): LeaveProgress {
  const { node, token } = operation;
  const coordinator = coordinatorOf(view);
  const leave = statusIn(coordinator?.report, 'k3s').leaves?.find(each => each.token === token);
  const assignment = view.assignments.find(each => each.token === token);
  const isRevoked = assignment === undefined;
  const isDeleted = isRevoked || leave?.isGone === true;
  const member = nodeOf(view, node);
  const report = reportOf(view.nodes, operation);
  const isAway = !member || !isHere(member);
  // Ignore reports about other steps, because they were sent before the node learned that it had lost the role.
  const cannotStop = report?.state === 'failing' && report.step === 'stop';
  return {
    isCoordinator: assignment?.role === roles.server && coordinator?.node === node,
    isDrained: isDeleted || leave?.isDrained === true,
    isDeleted,
    hasStopped: isRevoked && (isAway || report?.state === 'released'),
    waitsFor: cannotStop ? reportText(report) : leave?.waitsFor || undefined,
  };
}

/** Revokes the role once the coordinator has deleted the node. */
export function leaveDecisions(view: ClusterView, operation: OperationView): Decision[] {
  const { role, node, token } = operation;
  const { isCoordinator, isDeleted } = leaveProgress(view, operation);
  const isAssigned = view.assignments.some(each => each.token === token);
  return isAssigned && isDeleted && !isCoordinator ? [{ kind: 'revoke', service, role, node, token }] : [];
}
