// Kubernetes-related requests between members. A node asks the coordinator for admission and for its own status. Join tokens are sent only
// in the responses, and never appear in logs, gossip or command arguments. An invalid response is treated as no response.
import type { AnswerTo, RequestName, RequestOf } from '../../../model/requests.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { coordinatorOf, isHere, nodeOf } from '../view.ts';

export type Admission = AnswerTo<'k3s.admit'>;

/** The status of a member's node in Kubernetes. */
export type NodeStatus = AnswerTo<'k3s.node'>;

/** Asks the coordinator to admit this member. @param role `server` or `agent` */
export const askForAdmission = (view: ClusterView, counterparts: Counterparts, role: string) =>
  askCoordinator(view, counterparts, 'k3s.admit', { role });

/** The status of this member's node, according to the coordinator; undefined when the coordinator does not respond. */
export const ownStatus = (view: ClusterView, counterparts: Counterparts) =>
  askCoordinator(view, counterparts, 'k3s.node', null);

/** What Kubernetes offers or uses on this member; undefined when the coordinator does not respond. */
export const ownBooking = (view: ClusterView, counterparts: Counterparts) =>
  askCoordinator(view, counterparts, 'k3s.booking', { name: view.self.name });

async function askCoordinator<Name extends RequestName>(
  view: ClusterView,
  counterparts: Counterparts,
  name: Name,
  request: RequestOf<Name>,
): Promise<AnswerTo<Name> | undefined> {
  const { id, address } = coordinatorOf(view)?.member ?? { id: '', address: '' };
  return address === '' ? undefined : await counterparts.ask({ id, address }, name, request);
}

/**
 * True when a leader has confirmed that the role assignment with this token still exists. After a restart, a node has only the cluster
 * state that it saved before stopping. If two servers acted on that old state, they could form a quorum for a datastore that has since been
 * replaced. The leader does not contact observers, so an observer asks a voter or learner instead.
 */
export async function isRoleConfirmed(
  view: ClusterView,
  counterparts: Counterparts,
  token: number,
): Promise<boolean> {
  if (view.isCurrent) return true;
  if (nodeOf(view, view.self.id)?.standing !== 'observer') return false;
  for (const { id, address, standing } of view.nodes.filter(isHere)) {
    if (standing === 'observer' || address === '') continue;
    const answer = await counterparts.ask({ id, address }, 'k3s.hasRole', { token });
    if (answer !== undefined) return answer;
  }
  return false;
}

/**
 * True if the member `asker` still has the role assignment with this token.
 * @throws Error if this member has not yet synchronised with a leader
 */
export function hasRole(view: ClusterView | undefined, asker: string, token: number): boolean {
  if (!view?.isCurrent) throw new Error('this machine has not yet synchronised with the leader');
  return view.assignments.some(each => each.node === asker && each.token === token);
}
