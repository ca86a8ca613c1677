// Kubernetes' part in the availability of a member (../../availability/README.md). Pure.

import type { Disruption, Work } from '../../../model/drains.ts';
import { isEvacuating, quorumDisruptions, workOf } from '../../../model/drains.ts';
import { service } from '../../../model/k3s.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import { roles } from '../names.ts';
import { coordinatorOf, holdersOf, readyServers } from '../view.ts';

export function k3sWork(view: ClusterView, node: ViewNode): readonly Work[] {
  const own = view.assignments.find(
    each => each.service === service && each.node === node.id && !each.exclusive,
  );
  const pods = own ? workOf(node, own, service) : [];
  const canMove = readyServers(view).some(
    each => each.id !== node.id && each.standing !== 'observer' && !isEvacuating(each),
  );
  if (node.drain?.isCordonOnly || coordinatorOf(view)?.node !== node.id || !canMove) return pods;
  return [...pods, { text: 'the k3s coordinator has not moved to another member yet', isKnown: false }];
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
