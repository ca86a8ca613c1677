// Raft configurations and their quorums (Raft dissertation, chapter 4).

/**
 * IDs of the nodes that receive the log from the leader. While `outgoing` is not empty, the configuration is joint: a commit or an election
 * needs a majority of `voters` and a majority of `outgoing` (Raft, section 6).
 */
export interface Configuration {
  readonly voters: readonly string[];
  readonly outgoing: readonly string[];
  /** Nodes that receive the log but do not count towards a quorum. */
  readonly learners: readonly string[];
}

export const emptyConfiguration: Configuration = { voters: [], outgoing: [], learners: [] };

export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/**
 * True if `ids` contains a majority of `voters` and, in a joint configuration, a majority of `outgoing`. False for an empty configuration.
 */
export function isQuorum({ voters, outgoing }: Configuration, ids: ReadonlySet<string>): boolean {
  const majority = (half: readonly string[]) =>
    half.filter(id => ids.has(id)).length >= quorumOf(half.length);
  return voters.length > 0 && majority(voters) && (outgoing.length === 0 || majority(outgoing));
}

/** Returns the highest index that a quorum of voters has reached. `reached` must return 0 for a node without entries. */
export function quorumIndex({ voters, outgoing }: Configuration, reached: (id: string) => number): number {
  const half = (ids: readonly string[]) =>
    ids.map(reached).sort((a, b) => b - a)[quorumOf(ids.length) - 1] ?? 0;
  if (voters.length === 0) return 0;
  return outgoing.length === 0 ? half(voters) : Math.min(half(voters), half(outgoing));
}

/** True if both lists contain the same nodes, in any order. */
export function sameMembers(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every(id => b.includes(id));
}

/** All nodes that receive the log from the leader, without duplicates. */
export function membersOf({ voters, outgoing, learners }: Configuration): string[] {
  return [...new Set([...voters, ...outgoing, ...learners])];
}

export function isVoter({ voters, outgoing }: Configuration, id: string): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

/** True if `id` receives the log from the leader. */
export function isMember(configuration: Configuration, id: string): boolean {
  return isVoter(configuration, id) || configuration.learners.includes(id);
}
