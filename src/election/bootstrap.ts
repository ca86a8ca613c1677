// Decides whether a node creates a cluster, waits to be admitted to one, or switches clusters. Two rules prevent competing clusters. A node
// never creates a cluster if it knows any node that already belongs to one. Among new nodes, only the one with the lowest ID creates the
// cluster.
import type { ClusterState, Recovery } from '../model/state/cluster-state.ts';
import { aloneMaxMs, discoveryWindowMs, leaderlessBeforeYieldMs } from './limits.ts';
import type { MemberAdvice } from './messages.ts';
import type { Raft } from './raft.ts';

/**
 * `auto`: create a cluster unless another node does. `join`: never create one. `expect`: like `auto`, but first wait for `nodes` new nodes,
 * including this one. `found`: an operator chose this node as the founder.
 */
export type FoundingPolicy =
  | { readonly kind: 'auto' }
  | { readonly kind: 'join' }
  | { readonly kind: 'expect'; readonly nodes: number }
  | { readonly kind: 'found' };

/** The action that this node takes when it discovers other clusters. */
type ClusterDecision =
  | { readonly kind: 'stay' }
  /** `inFavourOf`: ID of the cluster to join instead; empty if there is none. */
  | { readonly kind: 'leave'; readonly inFavourOf: string }
  | { readonly kind: 'conflict'; readonly other: string; readonly text: string };

const keepOneCluster =
  'Choose which cluster to keep. On each machine of the other cluster, stop the agent, move its data folder aside, and start the agent again';

/** True if a cluster has only its founder and no roles. It can then join a preferred cluster, which a second node would prevent. */
export const mayStillYield = ({ nodes, removed, assignments }: ClusterState): boolean =>
  assignments.length === 0 && Object.keys(nodes).length + Object.keys(removed).length === 1;

/** Tracks what a node knows about other nodes and their clusters, and decides whether the node should create or leave a cluster. */
export class Discovery {
  readonly #id: string;
  readonly #policy: FoundingPolicy;
  #members: readonly MemberAdvice[] = [];
  /** True if this node has not yet reached one of the addresses where a peer might be running. */
  #awaitsStrangers = false;
  /** IDs of the members that have no cluster, and the time at which that set last changed. */
  #newMembers = '';
  #stableSinceMs: number;
  /** When this node began to look for peers: when it got their addresses, or when it last left a cluster. */
  #lookingSinceMs: number;
  /** When this node became leaderless; infinity while it has a leader or belongs to no cluster. */
  #leaderlessSinceMs: number;
  /** When to check again whether another cluster has replaced this node's cluster. */
  #yieldAtMs: number;
  /** Clusters that this node has left. It never rejoins them, because it has no record of the votes it cast there. */
  readonly #abandoned = new Set<string>();

  constructor(id: string, policy: FoundingPolicy, nowMs: number) {
    this.#id = id;
    this.#policy = policy;
    this.#stableSinceMs = nowMs;
    this.#lookingSinceMs = nowMs;
    this.#leaderlessSinceMs = nowMs;
    this.#yieldAtMs = nowMs + leaderlessBeforeYieldMs;
  }

  /** When the next decision is due. @param clusterId empty while this node belongs to no cluster */
  nextWakeMs(clusterId: string): number {
    return clusterId === '' ? this.#stableSinceMs + discoveryWindowMs : this.#yieldAtMs;
  }

  nameOf(id: string): string {
    return this.#members.find(member => member.id === id)?.name ?? id;
  }

  hasLeft(clusterId: string): boolean {
    return this.#abandoned.has(clusterId);
  }

  /** True if the member `id` is no longer alive, or has moved to a cluster other than `clusterId`. */
  isGone(id: string, clusterId: string): boolean {
    return this.#members.some(
      member => member.id === id && !(member.alive && member.clusterId === clusterId),
    );
  }

  /**
   * True if this node has left cluster `clusterId`, or if either that cluster or `own` was recovered from the other. Messages from such a
   * cluster do not indicate a conflict.
   */
  isRelated(own: string, recoveries: readonly Recovery[], sender: string, clusterId: string): boolean {
    return (
      this.#abandoned.has(clusterId) ||
      recoveries.some(({ formerId }) => formerId === clusterId) ||
      this.#members.some(({ id, formerClusters }) => id === sender && formerClusters.includes(own))
    );
  }

  advise(members: readonly MemberAdvice[], awaitsStrangers: boolean, nowMs: number): void {
    // After this node leaves a cluster, that cluster's other members will follow, so treat them as having no cluster.
    this.#members = members.map(member =>
      this.#abandoned.has(member.clusterId) ? { ...member, clusterId: '' } : member,
    );
    // A busy machine needs seconds to listen and to list its peers, which cannot answer before that.
    if (awaitsStrangers && !this.#awaitsStrangers) this.#lookingSinceMs = nowMs;
    this.#awaitsStrangers = awaitsStrangers;
    const newMembers = this.#newNodes().sort().join(' ');
    if (newMembers !== this.#newMembers) this.#stableSinceMs = nowMs;
    this.#newMembers = newMembers;
  }

  /** Returns how long this node has been without a leader. */
  leaderlessForMs(nowMs: number): number {
    return Math.max(0, nowMs - this.#leaderlessSinceMs);
  }

  watchLeader(isMissed: boolean, nowMs: number): void {
    if (!isMissed) this.#leaderlessSinceMs = Number.POSITIVE_INFINITY;
    else if (this.#leaderlessSinceMs === Number.POSITIVE_INFINITY) {
      this.#leaderlessSinceMs = nowMs;
      this.#yieldAtMs = nowMs + leaderlessBeforeYieldMs;
    }
  }

  /** Returns what this node is waiting for, or undefined if it should create a cluster now. Called only while this node has no cluster. */
  waitsFor(nowMs: number): string | undefined {
    const reason = this.#reasonToWait(nowMs);
    // Check again after the next discovery window, or when the members change.
    if (reason !== undefined && this.nextWakeMs('') <= nowMs) this.#stableSinceMs = nowMs;
    return reason;
  }

  #reasonToWait(nowMs: number): string | undefined {
    const others = this.#members.filter(({ id }) => id !== this.#id);
    const existing = others.find(({ clusterId }) => clusterId !== '');
    if (existing)
      return existing.alive
        ? `waiting to be admitted to ${existing.name}'s cluster (${existing.clusterId})`
        : `waiting for ${existing.name}, a machine of cluster ${existing.clusterId}, to respond`;
    if (this.#policy.kind === 'found') return undefined;
    if (this.#policy.kind === 'join') return 'waiting for an existing cluster (bootstrap is "join")';
    const fresh = this.#newNodes();
    if (this.#policy.kind === 'expect' && fresh.length < this.#policy.nodes)
      return `waiting for ${this.#policy.nodes} new machines, ${fresh.length} found so far (bootstrap is "expect")`;
    const aloneMs = others.length === 0 && this.#awaitsStrangers ? aloneMaxMs : 0;
    if (nowMs < Math.max(this.#lookingSinceMs + aloneMs, this.#stableSinceMs + discoveryWindowMs))
      return 'looking for peers';
    const founder = [this.#id, ...fresh].sort()[0] ?? this.#id;
    if (founder === this.#id) return undefined;
    return `waiting for ${this.nameOf(founder)}, which has the lowest ID, to create the cluster`;
  }

  /** Decides what this node should do if it discovers another cluster with the same key, or if its own cluster has lost all its voters. */
  decideLeaving(
    raft: Pick<Raft, 'clusterId' | 'configuration' | 'commitIndex' | 'lastIndex'>,
    { nodes, assignments, recoveries }: Pick<ClusterState, 'nodes' | 'assignments' | 'recoveries'>,
    nowMs: number,
  ): ClusterDecision {
    const own = raft.clusterId;
    const { voters } = raft.configuration;
    this.#yieldAtMs = Number.POSITIVE_INFINITY;
    const others = this.#members.filter(
      ({ alive, clusterId }) => alive && clusterId !== '' && clusterId !== own,
    );
    // Check whether an operator has recovered this cluster under a new ID. Trust only admitted nodes, because any machine with the cluster
    // key could falsely report a recovery.
    const successor = others.find(
      ({ id, formerClusters }) => Object.hasOwn(nodes, id) && formerClusters.includes(own),
    );
    // If all voters have left (for example, while this node was being admitted), the cluster can never elect a leader again. This node then
    // leaves too, unless the cluster has role assignments.
    const hasLeft = (voter: string) =>
      this.#members.some(({ id, alive, clusterId }) => id === voter && alive && clusterId !== own);
    if (successor || (assignments.length === 0 && voters.length > 0 && voters.every(hasLeft))) {
      const yieldAtMs = this.#leaderlessSinceMs + leaderlessBeforeYieldMs;
      if (yieldAtMs <= nowMs) return { kind: 'leave', inFavourOf: successor?.clusterId ?? '' };
      this.#yieldAtMs = yieldAtMs;
      if (!successor || yieldAtMs < Number.POSITIVE_INFINITY) return { kind: 'stay' };
      const { name, clusterId: other } = successor;
      const text = `${name} belongs to cluster ${other}, which an operator recovered from this machine's cluster (${own}), but ${own} still has a leader`;
      return { kind: 'conflict', other, text: `${text}. ${keepOneCluster}` };
    }
    const [rival] = others
      .filter(({ clusterId }) => !recoveries.some(({ formerId }) => formerId === clusterId))
      .toSorted((a, b) => (this.#isPreferred(a.clusterId, b.clusterId) ? -1 : 1));
    if (!rival) return { kind: 'stay' };
    const { name, clusterId: other } = rival;
    // True if all log entries are committed, and every other node of this cluster already belongs to the rival cluster. Also true for a
    // newly admitted node if all known members have moved to the rival cluster.
    const isIdle =
      raft.commitIndex === raft.lastIndex &&
      [...voters, ...Object.keys(nodes)].every(
        id => id === this.#id || this.#members.some(each => each.id === id && each.clusterId === other),
      );
    if (assignments.length > 0 || !isIdle) {
      const text = `${name} belongs to cluster ${other}, but this machine belongs to cluster ${own}. Both clusters use the same cluster key`;
      return { kind: 'conflict', other, text: `${text}. ${keepOneCluster}` };
    }
    return this.#isPreferred(other, own) ? { kind: 'leave', inFavourOf: other } : { kind: 'stay' };
  }

  /** Records that this node has left its cluster. */
  leave(clusterId: string, nowMs: number): void {
    this.#abandoned.add(clusterId);
    this.advise(this.#members, this.#awaitsStrangers, nowMs);
    this.#stableSinceMs = nowMs;
    this.#lookingSinceMs = nowMs;
    this.#leaderlessSinceMs = Number.POSITIVE_INFINITY;
  }

  /**
   * True if cluster `one` is preferred over `two`. All nodes must reach the same result; otherwise, each cluster could try to join the
   * other. A cluster that runs services ranks highest, because its nodes never leave. Large clusters rank next. In a tie, the lower ID
   * wins. A cluster is large if it has several known members, or if a member reports a size above two. A reported size of two does not
   * count as large, because one of those two nodes may already have switched clusters.
   */
  #isPreferred(one: string, two: string): boolean {
    const [first = 0, second = 0] = [one, two].map(id => {
      const members = this.#members.filter(({ clusterId }) => clusterId === id);
      if (members.some(({ isServing }) => isServing)) return 2;
      return members.length > 1 || members.some(({ clusterSize }) => clusterSize > 2) ? 1 : 0;
    });
    return first === second ? one < two : first > second;
  }

  #newNodes(): string[] {
    return this.#members.filter(({ alive, clusterId }) => alive && clusterId === '').map(({ id }) => id);
  }
}
