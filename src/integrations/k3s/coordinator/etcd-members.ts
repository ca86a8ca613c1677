// Removes nodes from etcd and from Kubernetes. Finds etcd members without a Kubernetes Node, which k3s itself cannot remove.

import { problemText } from '../../../model/problems/catalogue.ts';
import type { ClusterView } from '../../../model/view.ts';
import { Waiting } from '../../../reconcile/reconciler.ts';
import type { EtcdMember, Kube, KubeNode } from '../api/kube-client.ts';
import { leaseLateMs } from '../limits.ts';
import { etcdAnnotations, roles } from '../names.ts';
import { holdersOf, isHere, leaveOf, majorityOf, nodeOf } from '../view.ts';
import { memberOf } from './node-changes.ts';

export interface Etcd {
  readonly members: readonly EtcdMember[];
  readonly nodes: readonly KubeNode[];
}

export async function etcdOf(kube: Kube): Promise<Etcd> {
  return { members: await kube.etcdMembers(), nodes: await kube.nodes() };
}

/** The suffix that k3s appends to a node's name to form its etcd member name (k3s, pkg/etcd). */
const suffix = /-[0-9a-f]{8}$/;

/** The name of the node that an etcd member belongs to; empty if the member has never started. */
export const nodeNameOf = ({ name }: EtcdMember) => (suffix.test(name) ? name.replace(suffix, '') : '');

/** Returns the name of a Node's etcd member, or an empty string if the Node has none or the member was removed from etcd. */
function etcdMemberOf({ annotations }: KubeNode): string {
  const name = annotations[etcdAnnotations.name] ?? '';
  return name === annotations[etcdAnnotations.removed] ? '' : name;
}

/**
 * Removes a node from etcd, then from Kubernetes. The Node is deleted only once etcd no longer lists the member, because k3s would
 * otherwise recreate the Node (k3s#12920). Call repeatedly until the node no longer exists.
 * @throws Waiting when etcd would lose its majority
 */
export async function removeNode(kube: Kube, view: ClusterView, node: KubeNode): Promise<void> {
  const etcd = await etcdOf(kube);
  const member = etcd.members.find(({ name }) => name !== '' && name === etcdMemberOf(node));
  if (member) {
    assertMajorityWithout(view, etcd, member);
    if (node.annotations[etcdAnnotations.remove] !== 'true')
      await kube.changeNode(node.name, { annotations: { [etcdAnnotations.remove]: 'true' } });
    return;
  }
  await kube.deleteNode(node.name);
  await kube.deleteNodePassword(node.name);
}

/** @throws Waiting when etcd would lose its majority without `leaving` */
export function assertMajorityWithout(view: ClusterView, etcd: Etcd, leaving: EtcdMember): void {
  if (holdsWithout(view, etcd, leaving)) return;
  const why = problemText('etcd-needs-member', { name: leaving.name });
  throw new Waiting('admission', why);
}

/**
 * True if etcd would still have a quorum after `leaving` is removed. A voter counts as available if its node has recently renewed its lease
 * and its ClusterOS member is alive. A learner has no vote, so removing it is always safe.
 */
export function holdsWithout(view: ClusterView, { members, nodes }: Etcd, leaving: EtcdMember): boolean {
  if (leaving.isLearner) return true;
  const others = members.filter(({ id, isLearner }) => !isLearner && id !== leaving.id);
  const well = others.filter(({ name }) => {
    const node = nodes.find(each => name !== '' && etcdMemberOf(each) === name);
    const member = node && nodeOf(view, memberOf(node));
    return node?.ready && node.leaseAgeMs <= leaseLateMs && (!member || isHere(member));
  });
  return well.length >= majorityOf(others.length);
}

/** An etcd member that has no Node and therefore cannot be removed by k3s. */
export interface Orphan extends EtcdMember {
  /** True when the ClusterOS member is losing its role and so will never register a Node. Other orphans might still register one. */
  readonly isLeaving: boolean;
}

/**
 * Finds orphaned etcd members. An orphan has no Node, and its ClusterOS member is not a server, is losing the server role, or is waiting to
 * be readmitted. Excludes servers that might be joining, because their nodes are about to register. Also excludes unnamed members (which
 * have never started), because k3s itself drops learners that make no progress.
 */
export function orphansIn(view: ClusterView, { members, nodes }: Etcd): readonly Orphan[] {
  return members.flatMap(member => {
    const name = nodeNameOf(member);
    const hasNode = nodes.some(node => node.name === name || etcdMemberOf(node) === member.name);
    if (name === '' || name === view.self.name || hasNode) return [];
    const server = holdersOf(view, roles.server).find(each => each.member.name === name);
    const isWaiting = server?.report?.state === 'starting' && server.report.step === 'admission';
    const isLeaving = server !== undefined && leaveOf(view, server.node) !== undefined;
    return !server || isWaiting || isLeaving ? [{ ...member, isLeaving }] : [];
  });
}
