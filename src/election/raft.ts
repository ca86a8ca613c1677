// Implements a Raft node (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", extended version). Also implements
// these features from Ongaro's dissertation: pre-vote, check-quorum, leader stickiness, read index, leadership transfer and joint
// configuration changes. `Raft` handles elections and follower behaviour. While this node is the leader, `Leader` replicates the log.

import type { Command } from '../model/state/command.ts';
import { ElectionBackoff, SaveTimes } from './backoff.ts';
import { Leader } from './leader.ts';
import { Lease } from './lease.ts';
import {
  campaignDoublingsMax,
  campaignTimeoutMs,
  electionTimeoutMaxMs,
  electionTimeoutMinMs,
  lostLeaderMs,
  lostLeaderTurnMs,
  slowSaveMaxMs,
  termJumpMax,
  unfitElectionTimeouts,
} from './limits.ts';
import type { MessageOf, Role } from './messages.ts';
import type { Outbox } from './outbox.ts';
import { type Configuration, isQuorum, isVoter } from './quorum.ts';
import { type AppendOutcome, conflicts, matches, Replica, type Saved } from './replica.ts';

export type RaftMessage = MessageOf<
  | 'vote-request'
  | 'vote-reply'
  | 'timeout-now'
  | 'log-lost'
  | 'append-request'
  | 'append-reply'
  | 'snapshot-offer'
>;

/** Fields are read-only outside this class. */
export class Raft {
  readonly id: string;
  /** This node's persistent state: its term, its vote and its log. */
  readonly replica: Replica;
  /** This node has applied every entry that was committed up to the time `lease.baseMs`. */
  readonly lease = new Lease();
  role: Role = 'follower';
  /** ID of the current leader; empty if unknown. */
  leader = '';
  /** Set only while this node is the leader. */
  leading: Leader | undefined;
  readonly #random: () => number;
  readonly #outbox: Outbox;
  readonly #backoff = new ElectionBackoff();
  readonly #saves = new SaveTimes();
  /** Number of this node's elections in a row that timed out. Pre-votes do not count, because they need no disk. */
  #timedOutElections = 0;
  /** The members that report a slow disk. */
  #slow: ReadonlySet<string> = new Set();
  #heardLeaderAtMs: number;
  #electionAtMs: number;
  #electionTimeoutMs = electionTimeoutMaxMs;
  #votes = new Set<string>();
  /** False while this machine has a problem that makes it unfit to lead, such as a full disk. */
  #fit = true;

  constructor(id: string, saved: Saved, outbox: Outbox, random: () => number, nowMs: number) {
    this.id = id;
    this.#outbox = outbox;
    this.#random = random;
    this.replica = new Replica(id, saved);
    // Give an existing leader time to send a heartbeat.
    this.#heardLeaderAtMs = nowMs;
    this.#electionAtMs = nowMs + this.#drawElectionTimeoutMs();
  }

  get clusterId(): string {
    return this.replica.clusterId;
  }
  get term(): number {
    return this.replica.term;
  }
  get commitIndex(): number {
    return this.replica.commitIndex;
  }
  get lastIndex(): number {
    return this.replica.log.lastIndex();
  }
  /** The active configuration: the latest in the log, committed or not. */
  get configuration(): Configuration {
    return this.replica.configuration;
  }
  /** True if this node is the leader and has committed an entry in its own term. */
  get ready(): boolean {
    return this.leading?.ready === true;
  }
  get #isVoter(): boolean {
    return isVoter(this.configuration, this.id);
  }

  /** True if this node is the leader or has received a heartbeat within `timeoutMs`. Startup counts as a heartbeat. */
  hearsLeader(timeoutMs: number, nowMs: number): boolean {
    return this.role === 'leader' || nowMs < this.#heardLeaderAtMs + this.#adapted(timeoutMs, nowMs);
  }

  /** Extends a timeout after several leader losses, and on a slow disk. */
  #adapted(timeoutMs: number, nowMs: number): number {
    return timeoutMs * this.#backoff.factor(nowMs) + this.#saves.slackMs(nowMs);
  }

  /** Called right after a slow write. This node could not hear anybody during the write, so that time does not count towards its timeouts. */
  saved(durationMs: number, nowMs: number): void {
    const slackMs = this.#saves.slackMs(nowMs);
    this.#saves.saved(durationMs, nowMs);
    this.#heardLeaderAtMs += durationMs;
    this.#electionAtMs += durationMs + this.#saves.slackMs(nowMs) - slackMs;
  }

  nextWakeMs(): number {
    return this.leading?.nextWakeMs() ?? this.#electionAtMs;
  }

  /** Creates a cluster with this node as its leader and only voter. This node must not belong to a cluster yet. */
  found(clusterId: string, first: readonly Command[], nowMs: number): void {
    if (this.clusterId !== '' || this.lastIndex > 0)
      throw new Error('raft: cannot create a cluster: this machine already belongs to one');
    this.replica.found(clusterId);
    const configuration: Configuration = { voters: [this.id], outgoing: [], learners: [] };
    this.replica.append({ kind: 'configuration', configuration });
    for (const command of first) this.replica.append({ kind: 'command', command });
    this.#lead(nowMs);
  }

  tick(nowMs: number): void {
    if (this.leading) {
      // A new leader has not heard from anybody yet, and the voters need as long for its first entry as they did for their votes.
      const factor = this.ready ? 1 : 2 ** this.#timedOutElections;
      if (this.ready) this.#timedOutElections = 0;
      const theirSavesMs = this.configuration.voters.some(id => this.#slow.has(id)) ? slowSaveMaxMs : 0;
      if (this.leading.tick(this.#adapted(electionTimeoutMinMs * factor, nowMs) + theirSavesMs, nowMs))
        return;
      this.#backoff.lost(nowMs);
      this.#stepDown(this.term, nowMs);
      return;
    }
    if (this.#electionAtMs > nowMs) return;
    if (this.role === 'candidate')
      this.#timedOutElections = Math.min(this.#timedOutElections + 1, campaignDoublingsMax);
    this.#loseLeader(nowMs);
    if (this.clusterId !== '' && this.#isVoter) this.#campaign(true, nowMs);
    else this.#electionAtMs = nowMs + this.#drawElectionTimeoutMs();
  }

  receive(from: string, message: RaftMessage, nowMs: number): void {
    switch (message.kind) {
      case 'vote-request':
        this.#onVoteRequest(from, message, nowMs);
        break;
      case 'vote-reply':
        this.#onVoteReply(from, message, nowMs);
        break;
      case 'timeout-now':
        // The leader is transferring leadership to this node.
        if (message.term === this.term && from === this.leader && this.role === 'follower' && this.#isVoter)
          this.#campaign(false, nowMs, true);
        break;
      case 'log-lost':
        if (message.term === this.term && from === this.leader)
          this.replica.hadAcknowledged(message.matchIndex);
        break;
      case 'append-request':
        if (!this.#follow(from, message, nowMs)) break;
        this.#reply(from, message.round, this.replica.accept(message));
        this.lease.heard(message.term, message.round, message.echo, nowMs);
        if (this.commitIndex >= message.commitIndex) this.lease.confirmed(message.confirmed);
        break;
      case 'append-reply':
        if (message.term > this.term) this.#stepDown(message.term, nowMs);
        else if (message.term === this.term) this.leading?.onAppendReply(from, message, nowMs);
        break;
      case 'snapshot-offer':
        // The leader's offer is also a heartbeat. If this node has committed every entry that the snapshot covers, its log matches the
        // leader's log up to that point.
        if (this.#follow(from, message, nowMs))
          this.#reply(from, message.round, matches(message.index <= this.commitIndex ? message.index : 0));
        break;
    }
  }

  /**
   * Sets whether this machine is healthy enough to lead. An unhealthy leader transfers its leadership. An unhealthy voter delays its
   * campaign, so it becomes leader only if no healthy voter wins first.
   */
  setFit(fit: boolean, nowMs: number): void {
    if (fit === this.#fit) return;
    this.#fit = fit;
    if (!fit) this.leading?.transfer(0, '', nowMs);
  }

  /**
   * Called when the stream to a member is reset. If that member is the leader, this node asks for pre-votes after a short delay. Other
   * voters grant a pre-vote only if they have also lost contact with the leader, so a single broken connection does not depose the leader.
   */
  lost(id: string, nowMs: number): void {
    if (id !== this.leader || this.role !== 'follower' || !this.#isVoter) return;
    this.#heardLeaderAtMs = Number.NEGATIVE_INFINITY;
    if (!this.#fit) return;
    const turn = this.configuration.voters.filter(voter => voter !== id && voter < this.id).length;
    const delayMs = lostLeaderMs + lostLeaderTurnMs * (turn + 0.25 * this.#random());
    this.#electionAtMs = Math.min(this.#electionAtMs, nowMs + delayMs);
  }

  /** Sets the members with a slow disk. A leader waits longer for them before it concludes that it has lost its majority. */
  setSlow(ids: ReadonlySet<string>): void {
    this.#slow = ids;
  }

  /** Raises this node's term by `termJumpMax`, the largest increase that other nodes accept. */
  approachTerm(nowMs: number): void {
    this.#stepDown(this.term + termJumpMax, nowMs);
  }

  /** Called after every input, because any input can commit a configuration change that removes this node from the voters. */
  stepDownIfRemoved(nowMs: number): void {
    if (this.leading?.isRemoved) this.#stepDown(this.term, nowMs);
  }

  /** Chooses a new random election timeout. A heartbeat restarts the timer but keeps the same timeout. */
  #drawElectionTimeoutMs(): number {
    const drawnMs = electionTimeoutMinMs + this.#random() * (electionTimeoutMaxMs - electionTimeoutMinMs);
    this.#electionTimeoutMs = drawnMs + (this.#fit ? 0 : unfitElectionTimeouts * electionTimeoutMaxMs);
    return this.#electionTimeoutMs;
  }

  /**
   * Clears the current leader and counts the loss towards the election backoff. If the stream to the leader was reset, the leader has
   * probably stopped rather than become overloaded, so the loss is not counted.
   */
  #loseLeader(nowMs: number): void {
    if (this.leader !== '' && Number.isFinite(this.#heardLeaderAtMs)) this.#backoff.lost(nowMs);
    this.leader = '';
  }

  #stepDown(term: number, nowMs: number): void {
    if (term > this.term) this.replica.enterTerm(term);
    this.leading?.end();
    this.leading = undefined;
    this.role = 'follower';
    this.leader = '';
    this.#votes.clear();
    this.#electionAtMs = nowMs + this.#drawElectionTimeoutMs() + this.#saves.slackMs(nowMs);
  }

  /** @param transfer whether the leader asked for this election */
  #campaign(preVote: boolean, nowMs: number, transfer = false): void {
    this.role = preVote ? 'pre-candidate' : 'candidate';
    this.leader = '';
    if (!preVote) this.replica.enterTerm(this.term + 1, this.id);
    this.#votes = new Set([this.id]);
    const timeoutMs = campaignTimeoutMs * (1 + this.#random());
    this.#electionAtMs =
      nowMs + (preVote ? timeoutMs : timeoutMs * 2 ** this.#timedOutElections + this.#saves.slackMs(nowMs));
    if (this.#wonVotes(nowMs)) return;
    const { voters, outgoing } = this.configuration;
    for (const to of new Set([...voters, ...outgoing])) {
      if (to === this.id) continue;
      this.#outbox.send(to, {
        kind: 'vote-request',
        clusterId: this.clusterId,
        term: this.term + (preVote ? 1 : 0),
        preVote,
        transfer,
        lastLogIndex: this.lastIndex,
        lastLogTerm: this.replica.log.lastTerm(),
      });
    }
  }

  #wonVotes(nowMs: number): boolean {
    if (!isQuorum(this.configuration, this.#votes)) return false;
    if (this.role === 'pre-candidate') this.#campaign(false, nowMs);
    else this.#lead(nowMs);
    return true;
  }

  #lead(nowMs: number): void {
    this.role = 'leader';
    this.leader = this.id;
    this.leading = new Leader(this.replica, this.lease, this.#outbox, nowMs);
  }

  #onVoteRequest(from: string, message: MessageOf<'vote-request'>, nowMs: number): void {
    // Ignore vote requests while the leader is alive, even those with a higher term (Raft dissertation, section 4.2.3), so that a
    // partitioned node cannot depose the leader.
    const isLed = this.leader !== '' && this.hearsLeader(electionTimeoutMinMs, nowMs);
    if (isLed && !message.transfer) return;
    const { clusterId } = this;
    const { preVote, lastLogIndex, lastLogTerm } = message;
    const lastTerm = this.replica.log.lastTerm();
    const upToDate = lastLogTerm > lastTerm || (lastLogTerm === lastTerm && lastLogIndex >= this.lastIndex);
    if (preVote) {
      const granted = message.term > this.term && upToDate;
      const term = granted ? message.term : this.term;
      // The candidate must save its own vote before it asks for this one. A second candidate would split the votes.
      if (granted) this.#electionAtMs = Math.max(this.#electionAtMs, nowMs + this.#saves.slackMs(nowMs));
      this.#outbox.send(from, { kind: 'vote-reply', clusterId, term, preVote, granted });
      return;
    }
    if (message.term > this.term) {
      // Taking part in an election started by another node also counts as a leader loss. Record the loss so that the backoff grows at the
      // same rate on all nodes.
      if (!message.transfer) this.#loseLeader(nowMs);
      this.#stepDown(message.term, nowMs);
    }
    const granted = message.term === this.term && upToDate && this.replica.vote(from);
    if (granted) this.#electionAtMs = nowMs + this.#drawElectionTimeoutMs() + this.#saves.slackMs(nowMs);
    this.#outbox.send(from, { kind: 'vote-reply', clusterId, term: this.term, preVote, granted });
  }

  #onVoteReply(from: string, message: MessageOf<'vote-reply'>, nowMs: number): void {
    if (message.term > this.term && !(message.preVote && message.granted)) {
      this.#stepDown(message.term, nowMs);
      return;
    }
    // A late pre-vote must never be counted as a vote (canonical/raft#196).
    const expected = message.preVote ? 'pre-candidate' : 'candidate';
    const term = message.preVote ? this.term + 1 : this.term;
    if (!message.granted || this.role !== expected || message.term !== term) return;
    this.#votes.add(from);
    this.#wonVotes(nowMs);
  }

  /** Accepts the sender as the leader for the message's term. Rejects the message and returns false if that term is stale. */
  #follow(from: string, message: MessageOf<'append-request' | 'snapshot-offer'>, nowMs: number): boolean {
    this.replica.clusterId = message.clusterId;
    if (message.term < this.term) {
      this.#reply(from, message.round, conflicts(this.lastIndex + 1));
      return false;
    }
    if (message.term === this.term && this.role === 'leader')
      throw new Error(`raft: two leaders in term ${this.term}`);
    if (message.term > this.term || this.role !== 'follower') this.#stepDown(message.term, nowMs);
    this.leader = from;
    this.#heardLeaderAtMs = nowMs;
    this.#electionAtMs = nowMs + this.#adapted(this.#electionTimeoutMs, nowMs);
    this.#timedOutElections = 0;
    return true;
  }

  #reply(to: string, round: number, outcome: AppendOutcome): void {
    if (outcome.success) this.replica.acknowledge(outcome.matchIndex);
    const { clusterId, term } = this;
    this.#outbox.send(to, { kind: 'append-reply', clusterId, term, round, ...outcome });
  }
}
