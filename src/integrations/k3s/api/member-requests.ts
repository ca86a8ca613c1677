// Kubernetes-related requests between members, sent over the agent-to-agent streams. A node asks the coordinator for admission
// and for its own status. Join tokens are sent only in the responses, and never appear in logs, gossip or command arguments. Responses are
// JSON; an invalid response is treated as no response.
import { z } from 'zod';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { shareShape } from '../../../reconcile/ledger.ts';
import { coordinatorOf, isHere, nodeOf } from '../view.ts';

const admission = z.discriminatedUnion('kind', [
  /** `token` is empty for a server, which already has the cluster's server token. */
  z.object({ kind: z.literal('welcome'), token: z.string() }),
  z.object({ kind: z.literal('wait'), detail: z.string() }),
  z.object({ kind: z.literal('refused'), reason: z.string(), detail: z.string() }),
]);
export type Admission = z.infer<typeof admission>;

const nodeStatus = z.object({
  /** Whether the node exists in Kubernetes. */
  isThere: z.boolean(),
  ready: z.boolean(),
  why: z.string(),
  isCordoned: z.boolean(),
  /** The first few pods that a drain is still waiting for, as `NAMESPACE/NAME`. */
  podsLeft: z.array(z.string()),
});
/** The status of a member's node in Kubernetes. */
export type NodeStatus = z.infer<typeof nodeStatus>;

export const admissionFrom = (text: string) => parsed(admission, text);

/** Asks the coordinator to admit this member. @param role `server` or `agent` */
export const askForAdmission = (view: ClusterView, counterparts: Counterparts, role: string) =>
  askCoordinator(view, counterparts, `admit ${role}`, admission);

/** The status of this member's node, according to the coordinator; undefined when the coordinator does not respond. */
export const ownStatus = (view: ClusterView, counterparts: Counterparts) =>
  askCoordinator(view, counterparts, 'node', nodeStatus);

/** What Kubernetes offers or uses on this member; undefined when the coordinator does not respond. */
export const ownBooking = (view: ClusterView, counterparts: Counterparts) =>
  askCoordinator(view, counterparts, `booking ${view.self.name}`, shareShape);

async function askCoordinator<Value>(
  view: ClusterView,
  counterparts: Counterparts,
  question: string,
  shape: z.ZodType<Value>,
): Promise<Value | undefined> {
  const { id, address } = coordinatorOf(view)?.member ?? { id: '', address: '' };
  const text = address === '' ? undefined : await counterparts.ask({ id, address }, question);
  return text === undefined ? undefined : parsed(shape, text);
}

function parsed<Value>(shape: z.ZodType<Value>, text: string): Value | undefined {
  try {
    return shape.parse(JSON.parse(text));
  } catch {
    return undefined;
  }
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
    const answer = await counterparts.ask({ id, address }, `role ${token}`);
    if (answer !== undefined) return answer === 'true';
  }
  return false;
}

/**
 * True if the member `asker` still has the role assignment with this token.
 * @throws Error if this member has not yet synchronised with a leader
 */
export function hasRole(view: ClusterView | undefined, asker: string, token: number): boolean {
  if (!view?.isCurrent) throw new Error('this member has not yet synchronised with the leader');
  return view.assignments.some(each => each.node === asker && each.token === token);
}
