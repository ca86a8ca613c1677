// Applies the commands for tickets, approvals and cluster key replacements.

import { approvalsMax, ticketLifeMaxMs, ticketsMax } from '../limits.ts';
import type { ClusterState } from './cluster-state.ts';
import type { CommandOf } from './command.ts';

type Change = Partial<ClusterState> | string;

/** True if the leader may admit the node `id`. */
export function isApproved({ approval }: ClusterState, id: string): boolean {
  return !approval.required || approval.nodes.includes(id);
}

/** Replaces the cluster key and stores the re-encrypted secrets. Skips secrets that have changed since the command was created. */
export function replaceClusterKey(
  { clusterKey, secrets, removed }: ClusterState,
  { id, from, former, secrets: renewed, having }: CommandOf<'replace-cluster-key'>,
): Change {
  if ((clusterKey?.id ?? '') !== from) return 'key-changed-meanwhile';
  if (having.some(node => Object.hasOwn(removed, node))) return 'member-removed-meanwhile';
  const sealed = Object.entries(secrets).map(([name, text]) => [name, renewed[text] ?? text] as const);
  // Delete the tickets, because a removed node may have read them.
  return { clusterKey: { id, former }, secrets: Object.fromEntries(sealed), tickets: {} };
}

/** Creates a ticket and removes expired ones. */
export function createTicket(
  { tickets }: ClusterState,
  { ticket, sealed, atMs, untilMs }: CommandOf<'create-ticket'>,
): Change {
  if (untilMs - atMs > ticketLifeMaxMs) return 'ticket-too-long';
  const valid = Object.entries(tickets).filter(([, each]) => each.untilMs > atMs);
  if (valid.length >= ticketsMax) return 'too-many-tickets';
  return { tickets: { ...Object.fromEntries(valid), [ticket]: { sealed, untilMs } } };
}

/**
 * A ticket works only for the first node that uses it. Until the ticket expires, that node can use it again, in case the first reply was
 * lost.
 */
export function useTicket(state: ClusterState, { ticket, node, atMs }: CommandOf<'use-ticket'>): Change {
  const { tickets, removed } = state;
  const found = Object.hasOwn(tickets, ticket) ? tickets[ticket] : undefined;
  if (!found || found.untilMs <= atMs) return 'ticket-expired';
  if (found.node !== undefined && found.node !== node) return 'ticket-used';
  if (Object.hasOwn(removed, node)) return 'removed';
  return { ...approved(state, node), tickets: { ...tickets, [ticket]: { ...found, node } } };
}

export function approveNode(state: ClusterState, node: string): Change {
  if (Object.hasOwn(state.nodes, node)) return 'already-admitted';
  if (Object.hasOwn(state.removed, node)) return 'removed';
  return approved(state, node);
}

function approved({ approval, nodes }: ClusterState, node: string): Partial<ClusterState> {
  if (Object.hasOwn(nodes, node)) return {};
  const others = approval.nodes.filter(each => each !== node);
  return { approval: { ...approval, nodes: [...others, node].slice(-approvalsMax) } };
}
