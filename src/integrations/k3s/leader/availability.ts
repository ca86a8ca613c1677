// Kubernetes' part in the availability of a member (../../availability/README.md). Pure.

import type { Continuity } from '../../../model/availability.ts';
import type { Disruption, Work } from '../../../model/drains.ts';
import { isEvacuating, isHere, quorumDisruptions, workOf } from '../../../model/drains.ts';
import { service } from '../../../model/k3s.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { roles } from '../names.ts';
import { coordinatorOf, holdersOf, isReadyServer, majorityOf, readyServers } from '../view.ts';

export function k3sWork(view: ClusterView, node: ViewNode): readonly Work[] {
  const own = view.assignments.find(
    each => each.service === service && each.node === node.id && !each.exclusive,
  );
  const pods = own ? workOf(node, own, service) : [];
  const canMove = readyServers(view).some(
    each => each.id !== node.id && each.standing !== 'observer' && !isEvacuating(each),
  );
  if (node.drain?.isCordonOnly || coordinatorOf(view)?.node !== node.id || !canMove) return pods;
  return [...pods, { text: 'the k3s coordinator has not moved to another machine yet', isKnown: false }];
}

export function k3sDisruptions(view: ClusterView, node: ViewNode): readonly Disruption[] {
  const ready = readyServers(view);
  return quorumDisruptions(node, {
    members: holdersOf(view, roles.server).map(({ member }) => member),
    noun: 'etcd member',
    loss: 'Kubernetes would stop',
    isWorking: member => ready.includes(member),
  });
}

/** The servers that keep etcd from having a quorum; empty if it has one. */
function missingServers(view: ClusterView): readonly ViewNode[] {
  const servers = holdersOf(view, roles.server);
  const missing = servers.filter(each => !isReadyServer(each)).map(({ member }) => member);
  const hasMajority = servers.length - missing.length >= majorityOf(servers.length);
  return hasMajority ? [] : missing;
}

export const k3sContinuity: Continuity = {
  title: 'Kubernetes',
  outage(view) {
    const missing = missingServers(view);
    const server = missing.find(each => !isHere(each)) ?? missing[0];
    return server && { problem: newProblem('k3s-down', { member: server.name }), role: roles.server };
  },
  survives: after => missingServers(after).length === 0,
};
