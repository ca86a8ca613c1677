// Makes the leader's decisions during a recovery. A recovery resets one server's datastore or restores it from a snapshot. The leader first
// revokes the roles of all other servers, because former etcd members would otherwise rejoin with stale data (k3s#7841). Unreachable
// servers also lose their roles, and must join from scratch when they come back. All functions are pure.

import { service } from '../../../model/k3s.ts';
import type { OperationView } from '../../../model/operations.ts';
import type { ClusterView, Decision, ViewNode } from '../../../model/view.ts';
import { roles } from '../names.ts';

import { coordinatorOf, holdersOf, isAway, operationsUnderWay } from '../view.ts';
import { advanced } from './progress.ts';

/** Reason codes that a server reports when it cannot recover the cluster. */
const unable = ['no-datastore', 'no-snapshot', 'snapshot-of-other-cluster', 'foreign-k3s'];

/**
 * Decisions for a recovery in progress: revoke the roles of all other servers, make the chosen server the coordinator, and record the
 * steps.
 */
export function recoveryDecisions(view: ClusterView, recovery: OperationView): Decision[] {
  const { id, node, steps } = recovery;
  const earlier = operationsUnderWay(view, 'recover')
    .filter(each => each.id !== id)
    .map(each => failed(each, 'superseded'));
  const servers = holdersOf(view, roles.server);
  const report = servers.find(each => each.node === node)?.report;
  if (!servers.some(each => each.node === node)) return [...earlier, failed(recovery, 'no-server')];
  if (report?.state === 'failing' && report.step === 'check' && unable.includes(report.reason))
    return [...earlier, failed(recovery, report.reason, report.detail)];
  const hasRestored = report?.status?.recovered === id;
  const isAble = hasRestored || steps[0]?.state === 'done' || report?.status?.canRecover === id;
  const others = servers.filter(each => each.node !== node);
  const isFenced = isAble && others.length === 0 && stillServing(view, node).length === 0;
  const progress = advanced(recovery, [isAble, isFenced || hasRestored, hasRestored]);
  if (!isAble) return [...earlier, ...progress];
  const revoked = others.map(
    ({ role, node: other, token }): Decision => ({ kind: 'revoke', service, role, node: other, token }),
  );
  const coordinator = coordinatorOf(view);
  const from = coordinator?.token ?? 0;
  const moved: Decision[] =
    coordinator?.node === node ? [] : [{ kind: 'move', service, role: roles.coordinator, node, from }];
  return [...earlier, ...revoked, ...moved, ...progress];
}

/** @param detail why the first step failed */
function failed({ id, steps }: OperationView, reason: string, detail = ''): Decision {
  const explained = steps.map((step, at) => (at === 0 && detail !== '' ? { ...step, detail } : step));
  return { kind: 'advance-operation', id, steps: explained, outcome: 'failed', reason };
}

/** Members that have not yet reported that their k3s server has stopped, including suspect members. */
export function stillServing(view: ClusterView, except: string): readonly ViewNode[] {
  const isServer = ({ reports }: ViewNode) =>
    reports.some(each => each.service === service && each.role === roles.server && each.state !== 'released');
  return view.nodes.filter(member => member.id !== except && !isAway(member) && isServer(member));
}
