// Implements the leader side of Raft: log replication, commits, reads, configuration changes and leadership transfer. `Raft` creates a
// `Leader` for each term in which this node leads.
import type { Payload } from './entry.ts';
import type { Lease } from './lease.ts';
import {
  electionTimeoutMinMs,
  heartbeatMs,
  leaseRoundsMax,
  payloadBytesMax,
  proposalsMax,
  readsMax,
  transferTimeoutMs,
} from './limits.ts';
import type { MessageOf } from './messages.ts';
import type { Outbox } from './outbox.ts';
import { Progress } from './progress.ts';
import { isQuorum, isVoter, membersOf, quorumIndex, sameMembers } from './quorum.ts';
import { bytesOf } from './raft-log.ts';
import type { Replica } from './replica.ts';
import { offerSnapshot } from './snapshot-transfer.ts';

export class Leader {
  readonly #replica: Replica;
  readonly #lease: Lease;
  readonly #outbox: Outbox;
  /** Index of the first entry in this leader's term. */
  readonly #termStartIndex: number;
  /** Number of the current heartbeat round. */
  #round = 0;
  /** Start times of the latest heartbeat rounds. */
  #begun: readonly { readonly round: number; readonly atMs: number }[] = [];
  #heartbeatAtMs = 0;
  #quorumCheckAtMs: number;
  readonly #progress = new Map<string, Progress>();
  /** Maps the index of each uncommitted entry to the request waiting for it. */
  readonly #proposals = new Map<number, number>();
  #reads: readonly { readonly request: number; readonly index: number; readonly round: number }[] = [];
  #transfer: { readonly request: number; readonly target: string; readonly untilMs: number } | undefined;

  /** Becomes leader for the current term of `replica`: appends a no-op entry and sends it to all members. */
  constructor(replica: Replica, lease: Lease, outbox: Outbox, nowMs: number) {
    this.#replica = replica;
    this.#lease = lease;
    this.#outbox = outbox;
    this.#termStartIndex = replica.append({ kind: 'noop' });
    this.#quorumCheckAtMs = nowMs + electionTimeoutMinMs;
    this.#heartbeat(nowMs);
    this.#advanceCommit(nowMs);
  }

  /** True once an entry from the current term is committed. Until then, the leader's commit index might be out of date. */
  get ready(): boolean {
    return this.#replica.commitIndex >= this.#termStartIndex;
  }
  /** True once this node's removal from the voters is committed. This node must then step down (Raft dissertation, section 4.2.2). */
  get isRemoved(): boolean {
    const { id, configuration, reconfiguring } = this.#replica;
    return this.ready && !reconfiguring && !isVoter(configuration, id);
  }

  /** True during a leadership transfer. The leader refuses all proposals until the transfer ends. */
  get isTransferring(): boolean {
    return this.#transfer !== undefined;
  }

  /**
   * Returns the number of entries by which follower `id` lags behind the leader. Returns infinity if the follower has not acknowledged any
   * entries.
   */
  lagOf(id: string): number {
    const matchIndex = this.#matchOf(id);
    return matchIndex === 0 ? Number.POSITIVE_INFINITY : this.#replica.log.lastIndex() - matchIndex;
  }

  nextWakeMs(): number {
    const transferMs = this.#transfer?.untilMs ?? Number.POSITIVE_INFINITY;
    return Math.min(this.#heartbeatAtMs, this.#quorumCheckAtMs, transferMs);
  }

  /**
   * Sends heartbeats and cancels a leadership transfer that has timed out. Returns false if this node must step down because it has not
   * heard from a quorum within `silentMs` (check-quorum).
   */
  tick(silentMs: number, nowMs: number): boolean {
    if (this.#transfer && this.#transfer.untilMs <= nowMs) {
      this.#outbox.refuse(this.#transfer.request, 'target-silent');
      this.#transfer = undefined;
    }
    if (this.#quorumCheckAtMs <= nowMs) {
      this.#quorumCheckAtMs = nowMs + electionTimeoutMinMs;
      const answering = new Set([this.#replica.id, ...this.#answering(nowMs - silentMs)]);
      if (!isQuorum(this.#replica.configuration, answering)) return false;
    }
    if (this.#heartbeatAtMs <= nowMs) this.#heartbeat(nowMs);
    return true;
  }

  /**
   * Appends a payload to the log. The response is sent once the entry is committed, unless `request` is 0. Returns false if the request was
   * refused.
   */
  propose(request: number, payload: Payload, nowMs: number): boolean {
    return this.proposeAll([{ request, payload }], nowMs);
  }

  /** Like {@link propose}, with one message to each follower. Returns false if all requests were refused. */
  proposeAll(
    proposals: readonly { readonly request: number; readonly payload: Payload }[],
    nowMs: number,
  ): boolean {
    let hasAppended = false;
    for (const { request, payload } of proposals) {
      const isTooLarge = bytesOf(payload) > payloadBytesMax;
      if (isTooLarge || this.#transfer || this.#proposals.size >= proposalsMax) {
        this.#outbox.refuse(request, isTooLarge ? 'too-large' : this.#transfer ? 'handing-over' : 'busy');
        continue;
      }
      const index = this.#replica.append(payload);
      if (request !== 0) this.#proposals.set(index, request);
      hasAppended = true;
    }
    if (!hasAppended) return false;
    this.#replicate(nowMs);
    this.#advanceCommit(nowMs);
    return true;
  }

  /**
   * Proposes a configuration. Changing the voters requires a joint configuration; changing only the learners does not. Returns false if a
   * configuration change is not currently possible.
   */
  reconfigure(voters: readonly string[], learners: readonly string[], nowMs: number): boolean {
    if (!this.ready || this.#replica.reconfiguring) return false;
    const present = this.#replica.configuration.voters;
    const outgoing = sameMembers(voters, present) ? [] : present;
    return this.propose(0, { kind: 'configuration', configuration: { voters, outgoing, learners } }, nowMs);
  }

  /**
   * Sends a round of heartbeats to confirm that this node is still the leader. This implements the read index protocol (Raft dissertation,
   * section 6.4).
   */
  read(request: number, nowMs: number): void {
    if (this.#reads.length >= readsMax) {
      this.#outbox.refuse(request, 'busy');
      return;
    }
    // A new leader's commit index might be out of date until the first entry of its term is committed.
    const index = Math.max(this.#replica.commitIndex, this.#termStartIndex);
    this.#reads = [...this.#reads, { request, index, round: this.#round + 1 }];
    this.#heartbeat(nowMs);
  }

  /**
   * Transfers leadership to another voter. The leader stops accepting proposals, sends the target any missing entries, and tells it to
   * start an election. The response is sent when this node steps down, unless `request` is 0. If the transfer takes longer than
   * `transferTimeoutMs`, the leader cancels it and remains leader.
   * @param target a voter; empty for the most up-to-date one
   */
  transfer(request: number, target: string, nowMs: number): void {
    const { voters } = this.#replica.configuration;
    const chosen = target === '' ? this.#furthest(voters, nowMs) : target;
    if (this.#transfer) this.#outbox.refuse(request, 'busy');
    else if (chosen === this.#replica.id) this.#outbox.refuse(request, 'already-leader');
    else if (chosen === undefined || !voters.includes(chosen)) this.#outbox.refuse(request, 'no-such-voter');
    else {
      this.#transfer = { request, target: chosen, untilMs: nowMs + transferTimeoutMs };
      this.#continueTransfer(chosen, nowMs);
    }
  }

  /** Handles a follower's reply to an append request sent in the current term. */
  onAppendReply(from: string, message: MessageOf<'append-reply'>, nowMs: number): void {
    const progress = this.#progress.get(from);
    if (!progress) return;
    progress.heard(message.round, nowMs);
    this.#confirmedRound();
    this.#answerReads();
    if (!message.success) {
      if (progress.hasLostEntries(message.conflictIndex, message.round)) {
        const { clusterId, term } = this.#replica;
        this.#outbox.send(from, { kind: 'log-lost', clusterId, term, matchIndex: progress.matchIndex });
      } else if (progress.conflicted(message.conflictIndex, message.round)) this.#sendAppend(from, progress);
      return;
    }
    if (!progress.matched(message.matchIndex, this.#round)) return;
    this.#advanceCommit(nowMs);
    if (this.isRemoved) return;
    if (from === this.#transfer?.target) this.#continueTransfer(from, nowMs);
    else if (progress.nextIndex <= this.#replica.log.lastIndex() && !progress.full)
      this.#sendAppend(from, progress);
  }

  /**
   * Completes all pending requests when this node steps down. Proposals and reads fail with `leadership-lost`, because their outcome is
   * unknown. A pending leadership transfer counts as successful.
   */
  end(): void {
    for (const request of [...this.#proposals.values(), ...this.#reads.map(read => read.request)])
      this.#outbox.refuse(request, 'leadership-lost');
    this.#outbox.answer(this.#transfer?.request ?? 0, 0);
  }

  #heartbeat(nowMs: number): void {
    this.#heartbeatAtMs = nowMs + heartbeatMs;
    this.#round += 1;
    this.#begun = [...this.#begun, { round: this.#round, atMs: nowMs }].slice(-leaseRoundsMax);
    this.#replicate(nowMs);
    // If this leader is the only voter, no replies are needed, so the round is confirmed immediately.
    this.#confirmedRound();
    this.#answerReads();
  }

  #replicate(nowMs: number): void {
    for (const id of membersOf(this.#replica.configuration))
      if (id !== this.#replica.id) this.#sendAppend(id, this.#follow(id, nowMs));
  }

  /** Returns the progress of follower `id`. A new follower is initially considered responsive, to give it time to reply. */
  #follow(id: string, nowMs: number): Progress {
    const progress = this.#progress.get(id) ?? new Progress(this.#replica.log.lastIndex(), nowMs);
    this.#progress.set(id, progress);
    return progress;
  }

  /**
   * Sends missing entries to the follower `to`, unless too many messages are unacknowledged. A message without entries serves as a
   * heartbeat.
   */
  #sendAppend(to: string, progress: Progress): void {
    const { log, clusterId, term, commitIndex } = this.#replica;
    const { nextIndex } = progress;
    const prevLogIndex = nextIndex - 1;
    if (prevLogIndex < log.base.index) {
      offerSnapshot(this.#outbox, to, this.#replica, this.#round);
      return;
    }
    const entries = progress.full ? [] : log.batch(nextIndex);
    const bytes = entries.reduce((sum, { payload }) => sum + bytesOf(payload), 0);
    progress.sent(entries.length, bytes, this.#round);
    this.#outbox.send(to, {
      kind: 'append-request',
      clusterId,
      term,
      prevLogIndex,
      prevLogTerm: log.termAt(prevLogIndex) ?? 0,
      entries,
      commitIndex,
      round: this.#round,
      echo: progress.ackedRound,
      confirmed: this.#confirmedRound(),
    });
  }

  #advanceCommit(nowMs: number): void {
    const { id: own, log, commitIndex, term, configuration } = this.#replica;
    const index = quorumIndex(configuration, id => (id === own ? log.lastIndex() : this.#matchOf(id)));
    // Only entries of the current term are committed by counting replicas (Raft, section 5.4.2).
    if (index <= commitIndex || log.termAt(index) !== term) return;
    this.#replica.commit(index);
    for (const [each, request] of this.#proposals)
      if (each <= index) {
        this.#proposals.delete(each);
        this.#outbox.answer(request, each);
      }
    this.#answerReads();
    if (log.configuration().index <= index && configuration.outgoing.length > 0)
      this.propose(0, { kind: 'configuration', configuration: { ...configuration, outgoing: [] } }, nowMs);
    else if (!this.isRemoved) this.#replicate(nowMs);
  }

  /** The last heartbeat round acknowledged by a quorum. */
  #answeredRound(): number {
    const { id: own, configuration } = this.#replica;
    return quorumIndex(configuration, id =>
      id === own ? this.#round : (this.#progress.get(id)?.ackedRound ?? 0),
    );
  }

  /**
   * Returns the last round acknowledged by a quorum, and extends this node's lease to the start of that round. Returns 0 until the leader
   * is `ready`.
   */
  #confirmedRound(): number {
    const answered = this.ready ? this.#answeredRound() : 0;
    const confirmed = this.#begun.findLast(({ round }) => round <= answered);
    if (confirmed) this.#lease.extendTo(confirmed.atMs);
    return confirmed?.round ?? 0;
  }

  #answerReads(): void {
    if (this.#reads.length === 0 || !this.ready) return;
    const answered = this.#answeredRound();
    for (const { request, index, round } of this.#reads)
      if (round <= answered) this.#outbox.answer(request, index);
    this.#reads = this.#reads.filter(({ round }) => round > answered);
  }

  /** Tells the transfer target to start an election if its log is up to date. Otherwise, sends the target the missing entries. */
  #continueTransfer(target: string, nowMs: number): void {
    const { clusterId, term, log } = this.#replica;
    if (this.#matchOf(target) === log.lastIndex())
      this.#outbox.send(target, { kind: 'timeout-now', clusterId, term });
    else this.#sendAppend(target, this.#follow(target, nowMs));
  }

  /** The most up-to-date responsive voter, other than the leader. */
  #furthest(voters: readonly string[], nowMs: number): string | undefined {
    const answering = this.#answering(nowMs - electionTimeoutMinMs);
    const others = voters.filter(id => id !== this.#replica.id && answering.includes(id));
    return others.sort((a, b) => this.#matchOf(b) - this.#matchOf(a) || (a < b ? -1 : 1))[0];
  }

  /** The last index at which a follower's log is known to match the leader's; 0 if the follower has not acknowledged any entry. */
  #matchOf(id: string): number {
    return this.#progress.get(id)?.matchIndex ?? 0;
  }

  #answering(sinceMs: number): string[] {
    return [...this.#progress].filter(([, { ackedAtMs }]) => ackedAtMs > sinceMs).map(([id]) => id);
  }
}
