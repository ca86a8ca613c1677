// Decides when a node must stop taking part in its cluster.
import type { ClusterState } from '../model/state/cluster-state.ts';
import type { ElectionEffect } from './messages.ts';
import { isQuorum } from './quorum.ts';
import type { Raft } from './raft.ts';

const again =
  'To let this machine join again with a new identity, move its data folder aside, check that it has the current cluster key or a ticket, and start the agent';

/**
 * Returns the reason this node must stop, or undefined if it may continue.
 * @param name this node's name
 * @param clusterVersion highest cluster version that this agent supports
 * @param refusedBy peers that report this node as removed. The reports count only if these peers form a quorum, because a single node may
 * be faulty or malicious
 */
export function expulsionOf(
  name: string,
  clusterVersion: number,
  { id, configuration, replica: { lostFrom } }: Raft,
  { clusterVersion: needed, removed, clusterName }: ClusterState,
  refusedBy: ReadonlySet<string>,
): Extract<ElectionEffect, { kind: 'expelled' }> | undefined {
  if (lostFrom !== undefined) {
    const text = `${name} has lost previously acknowledged log entries for cluster ${clusterName}, starting at entry ${lostFrom}`;
    const cause = 'Its disk lost data or was restored to an older state, so the machine must not vote';
    return { kind: 'expelled', reason: 'log-lost', text: `${text}. ${cause}. ${again}` };
  }
  if (needed > clusterVersion) {
    const text = `cluster ${clusterName} now requires cluster version ${needed}, but this agent supports only versions up to ${clusterVersion}`;
    return { kind: 'expelled', reason: 'outgrown', text: `${text}: upgrade ClusterOS on this machine` };
  }
  if (Object.hasOwn(removed, id) || isQuorum(configuration, refusedBy)) {
    const text = `${name} was permanently removed from cluster ${clusterName} by an operator`;
    return { kind: 'expelled', reason: 'removed', text: `${text}. ${again}` };
  }
  return undefined;
}
