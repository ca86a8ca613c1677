// Makes the leader's decisions during a recovery. A recovery resets one server's datastore or restores it from a snapshot. The leader first
// revokes the roles of all other servers, because former etcd members would otherwise rejoin with stale data (k3s#7841). Unreachable
// servers also lose their roles, and must join from scratch when they come back. All functions are pure.

import { service } from '../../../model/k3s.ts';
import type { OperationView } from '../../../model/operations.ts';
import type { ProblemCode } from '../../../model/problems/catalogue.ts';
import { faultOf, reportText } from '../../../model/report.ts';
import { statusIn } from '../../../model/statuses.ts';
import type { ClusterView, Decision, ViewNode } from '../../../model/view.ts';
import { roles } from '../names.ts';
import { coordinatorOf, holdersOf, isAway } from '../view.ts';

/** Reason codes that a server reports when it cannot recover the cluster. */
const unable: readonly (ProblemCode | undefined)[] = [
  'no-datastore',
  'no-snapshot',
  'snapshot-of-other-cluster',
  'foreign-k3s',
];

export interface RecoveryProgress {
  /** Set if the recovery cannot go on. */
  readonly failure: { readonly reason: string; readonly detail: string } | undefined;
  /** Whether the chosen server has found the data. */
  readonly isAble: boolean;
  /** Whether all other servers have lost their roles and stopped. */
  readonly isFenced: boolean;
  readonly hasReset: boolean;
}

export function recoveryProgress(view: ClusterView, recovery: OperationView): RecoveryProgress {
  const { id, node } = recovery;
  const servers = holdersOf(view, roles.server);
  const status = statusIn(servers.find(each => each.node === node)?.report, 'k3s');
  const hasReset = status.recovered === id;
  const isAlone = servers.every(each => each.node === node) && stillServing(view, node).length === 0;
  return {
    failure: failureOf(view, recovery),
    isAble: hasReset || status.canRecover === id,
    isFenced: hasReset || isAlone,
    hasReset,
  };
}

function failureOf(view: ClusterView, { id, node }: OperationView): RecoveryProgress['failure'] {
  const later = view.operations.find(each => each.kind === 'recover' && each.id > id);
  if (later) return { reason: 'superseded', detail: `operation ${later.id} replaces it` };
  const server = holdersOf(view, roles.server).find(each => each.node === node);
  if (!server) return { reason: 'no-server', detail: 'the machine is no longer a Kubernetes server' };
  const { report } = server;
  const isUnable = report?.state === 'failing' && report.step === 'check' && unable.includes(faultOf(report));
  return isUnable ? { reason: faultOf(report) ?? '', detail: reportText(report) } : undefined;
}

/** Revokes the roles of all other servers, and makes the chosen server the coordinator. */
export function recoveryDecisions(view: ClusterView, recovery: OperationView): Decision[] {
  const { node, steps } = recovery;
  // Until the log has the end of the check, an operator can cancel.
  if (steps[0]?.state !== 'done' || failureOf(view, recovery)) return [];
  const others = holdersOf(view, roles.server).filter(each => each.node !== node);
  const decisions = others.map(
    ({ role, node: other, token }): Decision => ({ kind: 'revoke', service, role, node: other, token }),
  );
  const coordinator = coordinatorOf(view);
  if (coordinator?.node !== node)
    decisions.push({ kind: 'move', service, role: roles.coordinator, node, from: coordinator?.token ?? 0 });
  return decisions;
}

/** Members that have not yet reported that their k3s server has stopped, including suspect members. */
export function stillServing(view: ClusterView, except: string): readonly ViewNode[] {
  const isServer = ({ reports }: ViewNode) =>
    reports.some(each => each.service === service && each.role === roles.server && each.state !== 'released');
  return view.nodes.filter(member => member.id !== except && !isAway(member) && isServer(member));
}
