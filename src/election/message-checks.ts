// Decides whether to accept a message from another node. Raft trusts its members, but any machine with the cluster key can connect. A
// message is therefore accepted only if it comes from a member and is consistent with the protocol.
import type { ClusterState } from '../model/state/cluster-state.ts';
import { electionTimeoutMinMs, strangerTrustMs, termJumpMax } from './limits.ts';
import type { ElectionMessage, MessageOf } from './messages.ts';
import { isMember, isQuorum, isVoter } from './quorum.ts';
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
  nowMs: number,
): string {
  const isStranger = !isKnown(from, raft, state);
  // New nodes send these messages in order to join. The messages are safe to accept from any node, because they cannot change a term or a
  // vote. However, if approval is required, only members are allowed to read the log, because it contains encrypted secrets.
  if (message.kind === 'fetch-request' || message.kind === 'snapshot-request')
    return isStranger && state.approval.required ? 'the sender is not in the cluster' : '';
  if (Object.hasOwn(state.removed, from)) return 'the sender was removed from the cluster';
  // The local member list may be incomplete in two cases: this node has not yet applied its own admission entry, or it has been without a
  // leader for a long time. The second case does not apply to a sole voter, which has every committed entry.
  const isOutdated =
    !Object.hasOwn(state.nodes, raft.id) ||
    (leaderlessForMs >= strangerTrustMs && !isQuorum(raft.configuration, new Set([raft.id])));
  if (isStranger && !isOutdated) return 'the sender is not in the cluster';
  if (!isOutdated && isImpostor(from, message, raft, nowMs)) return 'the sender is not a voter';
  return contradictionIn(message, raft);
}

/**
 * True if a node that is not a voter acts as the leader, or as the target of a leadership transfer. This node might not know yet that the
 * sender has become a voter. In that case, it has either voted for the sender, or the sender can commit without it, and this node then
 * fetches the new configuration from a neighbour.
 */
function isImpostor(from: string, message: ElectionMessage, raft: Raft, nowMs: number): boolean {
  if (isVoter(raft.configuration, from) || from === raft.leader) return false;
  if (message.kind === 'vote-request')
    return message.transfer && raft.leader !== '' && raft.hearsLeader(electionTimeoutMinMs, nowMs);
  return claimsToLead(message) && message.term >= raft.term && !raft.replica.hasVotedFor(from, message.term);
}

function claimsToLead(message: ElectionMessage): message is MessageOf<'append-request' | 'snapshot-offer'> {
  return message.kind === 'append-request' || (message.kind === 'snapshot-offer' && message.leads);
}

/** Returns a description of how `message` violates the protocol, or an empty string if the message is plausible. */
function contradictionIn(message: ElectionMessage, raft: Raft): string {
  const { term, role, commitIndex, lastIndex } = raft;
  if (isTermTooFarAhead(message, raft)) return "the message's term is too far ahead";
  if (claimsToLead(message) && message.term === term && role === 'leader')
    return `the sender also claims to be the leader of term ${term}`;
  // A running node has its log in memory, so it can lose entries only while it is down. The leader then finds the gap at once.
  if (message.kind === 'log-lost' && raft.replica.hasMatchedLeader)
    return "this machine's log has matched a leader's log since the machine started";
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
