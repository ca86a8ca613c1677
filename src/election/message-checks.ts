// Decides whether to accept a message from another node. Raft trusts its members, but any machine with the cluster key can connect. A
// message is therefore accepted only if it comes from a member and is consistent with the protocol.
import type { ClusterState } from './cluster-state.ts';
import { strangerTrustMs, termJumpMax } from './limits.ts';
import type { ElectionMessage } from './messages.ts';
import { isMember, isQuorum } from './quorum.ts';
import type { Raft } from './raft.ts';

/** Whether `id` is a member, as far as this node knows. */
export function isKnown(id: string, { configuration }: Raft, { nodes }: ClusterState): boolean {
  return Object.hasOwn(nodes, id) || isMember(configuration, id);
}

/** True if the message's term is implausibly far ahead of this node's term. Each election raises the term by only one. */
export function isTermTooFarAhead(message: ElectionMessage, { clusterId, term }: Raft): boolean {
  return clusterId !== '' && 'term' in message && message.term > term + termJumpMax;
}

/**
 * Returns the reason this node must ignore `message`, or an empty string if the message is acceptable.
 * @param leaderlessForMs how long this node has been without a leader; 0 while it has one
 */
export function rejectionReason(
  from: string,
  message: ElectionMessage,
  raft: Raft,
  state: ClusterState,
  leaderlessForMs: number,
): string {
  const isStranger = !isKnown(from, raft, state);
  // New nodes send these messages in order to join. The messages are safe to accept from any node, because they cannot change a term or a
  // vote. However, if approval is required, only members are allowed to read the log, because it contains encrypted secrets.
  if (message.kind === 'fetch-request' || message.kind === 'snapshot-request')
    return isStranger && state.approval.required ? 'the sender is not a member' : '';
  if (Object.hasOwn(state.removed, from)) return 'the sender was removed from the cluster';
  // The local member list may be incomplete in two cases: this node has not yet applied its own admission entry, or it has been without a
  // leader for a long time. The second case does not apply to a sole voter, which has every committed entry.
  const isOutdated =
    !Object.hasOwn(state.nodes, raft.id) ||
    (leaderlessForMs >= strangerTrustMs && !isQuorum(raft.configuration, new Set([raft.id])));
  return isStranger && !isOutdated ? 'the sender is not a member' : contradictionIn(message, raft);
}

/** Returns a description of how `message` violates the protocol, or an empty string if the message is plausible. */
function contradictionIn(message: ElectionMessage, raft: Raft): string {
  const { term, role, commitIndex, lastIndex } = raft;
  if (isTermTooFarAhead(message, raft)) return "the message's term is too far ahead";
  const leads = message.kind === 'append-request' || (message.kind === 'snapshot-offer' && message.leads);
  if (leads && message.term === term && role === 'leader')
    return `the sender also claims to be the leader of term ${term}`;
  if (message.kind === 'append-reply' && message.matchIndex > lastIndex && message.term === term)
    return `the sender acknowledged entry ${message.matchIndex}, which does not exist`;
  if (message.kind === 'append-request' || message.kind === 'fetch-reply') {
    const wrong = message.entries.find(({ index, term: its }) => {
      const own = index <= commitIndex ? raft.replica.log.termAt(index) : undefined;
      return own !== undefined && own !== its;
    });
    if (wrong) return `entry ${wrong.index} in the message differs from the committed entry`;
  }
  return '';
}
