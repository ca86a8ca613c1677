// Tracks the last time at which this node's log was known to be up to date. A node that holds an exclusive role checks this timestamp,
// because the role may have been reassigned in an entry that the node has not received yet. The clocks of different nodes are never
// compared.
import { leaseRoundsMax } from './limits.ts';

/**
 * If a quorum acknowledges a heartbeat round, the node that sent the heartbeats was still the leader at the start of that round. Followers
 * do not know when a round started. However, each heartbeat includes an `echo` field, which identifies the latest reply that the leader has
 * received from the follower. The follower sent that reply before the leader sent the heartbeat, so the time of the reply is a safe lower
 * bound for when the heartbeat was sent.
 */
export class Lease {
  /** This node has applied every entry that was committed up to this time (on its own clock). Never decreases. */
  baseMs = Number.NEGATIVE_INFINITY;
  #term = 0;
  /** The current leader's latest heartbeat rounds, and when this node first acknowledged each one. */
  #rounds: readonly { readonly round: number; readonly echo: number; readonly atMs: number }[] = [];

  /** Records a heartbeat from the leader of `term`, which this node is about to acknowledge. */
  heard(term: number, round: number, echo: number, nowMs: number): void {
    if (term !== this.#term) this.#rounds = [];
    this.#term = term;
    if (this.#rounds.some(each => each.round === round)) return;
    this.#rounds = [...this.#rounds, { round, echo, atMs: nowMs }].slice(-leaseRoundsMax);
  }

  /**
   * Extends the lease after a quorum has acknowledged round `confirmed`. Call this only if this node has caught up with the leader's commit
   * index.
   */
  confirmed(confirmed: number): void {
    const echoes = this.#rounds.filter(({ round }) => round <= confirmed).map(({ echo }) => echo);
    for (const { round, atMs } of this.#rounds) if (echoes.includes(round)) this.extendTo(atMs);
  }

  /** Advances `baseMs` to `atMs`, but never moves it backwards. */
  extendTo(atMs: number): void {
    this.baseMs = Math.max(this.baseMs, atMs);
  }
}
