// Lets an integration query its counterpart: the same integration running on another node. Use these queries for data that only one node
// needs, or that is too large for gossip or the log. The agent implements this interface.

export interface Counterpart {
  readonly id: string;
  /** HOST:PORT of the node's agent. */
  readonly address: string;
}

export interface Counterparts {
  /** Resolves with the response, or with undefined if the peer does not respond within `timeoutMs`, by default a few seconds. */
  ask(peer: Counterpart, question: string, timeoutMs?: number): Promise<string | undefined>;
}
