// A node's persistent Raft state (Raft, figure 2): its cluster, term and vote, and its copy of the log. Accepts or refuses appends,
// installs snapshots, and collects the changes to save.
import type { Entry, Payload } from './entry.ts';
import { trailingEntries } from './limits.ts';
import type { MessageOf, Save } from './messages.ts';
import { type Configuration, isVoter } from './quorum.ts';
import { type LogBase, noBase, RaftLog } from './raft-log.ts';
import type { Snapshot } from './snapshot.ts';

/** The state that a node loads from disk when it starts. It reflects every vote the node has cast and every entry it has acknowledged. */
export interface Saved {
  readonly clusterId: string;
  readonly term: number;
  readonly votedFor: string;
  readonly commitIndex: number;
  /** The latest snapshot, which covers at least the entries up to `base`. */
  readonly snapshot: Snapshot | undefined;
  readonly base: LogBase;
  /** Contiguous entries, starting after `base`. */
  readonly entries: readonly Entry[];
}

export const nothingSaved: Saved = {
  clusterId: '',
  term: 0,
  votedFor: '',
  commitIndex: 0,
  snapshot: undefined,
  base: noBase,
  entries: [],
};

/** The result of an append, as reported to the leader. */
export type AppendOutcome = Pick<MessageOf<'append-reply'>, 'success' | 'matchIndex' | 'conflictIndex'>;
export const matches = (matchIndex: number): AppendOutcome => ({
  success: true,
  matchIndex,
  conflictIndex: 0,
});
export const conflicts = (conflictIndex: number): AppendOutcome => ({
  success: false,
  matchIndex: 0,
  conflictIndex,
});

/** Fields are read-only outside this class. */
export class Replica {
  readonly id: string;
  readonly log: RaftLog;
  /** Empty while this node belongs to no cluster. */
  clusterId: string;
  term: number;
  commitIndex: number;
  /** Index of the last entry applied to the state machine. */
  lastApplied: number;
  snapshot: Snapshot | undefined;
  /** Index of the first entry that this node acknowledged and then lost; undefined if it has lost none. */
  lostFrom: number | undefined;
  /** True once this process has acknowledged an entry, or has been the leader. Unlike the other fields, this one starts as false after every restart. */
  hasMatchedLeader = false;
  #votedFor: string;
  /** The cluster ID, term and vote as last saved to disk. */
  #savedVote: string;
  #savedSnapshot: Snapshot | undefined;
  /** False until this node has created a cluster or acknowledged an entry. */
  #hasAcknowledged: boolean;

  constructor(id: string, { clusterId, term, votedFor, entries, base, snapshot, commitIndex }: Saved) {
    this.id = id;
    this.clusterId = clusterId;
    this.term = term;
    this.#votedFor = votedFor;
    this.#savedVote = this.#vote;
    this.#hasAcknowledged = clusterId !== '';
    this.log = new RaftLog(entries, base);
    this.snapshot = snapshot;
    this.#savedSnapshot = snapshot;
    this.lastApplied = snapshot?.index ?? 0;
    this.commitIndex = Math.max(this.lastApplied, Math.min(commitIndex, this.log.lastIndex()));
  }

  get #vote(): string {
    return `${this.clusterId} ${this.term} ${this.#votedFor}`;
  }
  /** False while a change to the cluster ID, term or vote is still unsaved. */
  get isVoteSaved(): boolean {
    return this.#savedVote === this.#vote;
  }
  /** The active configuration: the latest in the log, committed or not. */
  get configuration(): Configuration {
    return this.log.configuration().configuration;
  }
  /** True while a configuration change is in progress. */
  get reconfiguring(): boolean {
    const { index, configuration } = this.log.configuration();
    return index > this.commitIndex || configuration.outgoing.length > 0;
  }

  /** Creates a cluster with this node as the leader of term 1. */
  found(clusterId: string): void {
    this.clusterId = clusterId;
    this.#hasAcknowledged = true;
    this.enterTerm(1, this.id);
  }

  /** @param votedFor this node's own ID if it campaigns in the new term */
  enterTerm(term: number, votedFor = ''): void {
    this.term = term;
    this.#votedFor = votedFor;
  }

  /** Votes for `candidate` in the current term. Returns false if this node has already voted for another node. */
  vote(candidate: string): boolean {
    if (this.#votedFor === '') this.#votedFor = candidate;
    return this.#votedFor === candidate;
  }

  hasVotedFor(candidate: string, term: number): boolean {
    return this.term === term && this.#votedFor === candidate;
  }

  /** Appends an entry in the current term and returns its index. */
  append(payload: Payload): number {
    this.hasMatchedLeader = true;
    const index = this.log.lastIndex() + 1;
    this.log.append({ index, term: this.term, payload });
    return index;
  }

  /** Marks all entries up to `index` as committed. */
  commit(index: number): void {
    this.commitIndex = Math.max(this.commitIndex, index);
  }

  /** Appends the leader's entries if this log contains the entry that precedes them. */
  accept({ prevLogIndex, prevLogTerm, entries, commitIndex }: MessageOf<'append-request'>): AppendOutcome {
    const { base } = this.log;
    const matchIndex = prevLogIndex + entries.length;
    const termThere = prevLogIndex < base.index ? prevLogTerm : this.log.termAt(prevLogIndex);
    if (termThere === undefined) return conflicts(this.log.lastIndex() + 1);
    if (termThere !== prevLogTerm) return conflicts(this.log.firstIndexOfTermAt(prevLogIndex));
    // Entries up to the base are committed, so they are the same on every node.
    this.#take(entries.filter(({ index }) => index > base.index));
    this.commit(Math.min(commitIndex, matchIndex));
    return matches(Math.max(matchIndex, Math.min(base.index, this.commitIndex)));
  }

  /**
   * Appends committed entries from a neighbour. Overwrites any conflicting local entries, which cannot have been committed. Does nothing if
   * this log lacks the preceding entry.
   */
  adopt({ clusterId, prevLogIndex, prevLogTerm, entries }: MessageOf<'fetch-reply'>): void {
    if (this.log.termAt(prevLogIndex) !== prevLogTerm) return;
    this.clusterId = clusterId;
    this.#take(entries);
    this.commit(prevLogIndex + entries.length);
    this.#detectLostLog();
  }

  /** Records that this node acknowledges the entries up to `index`. */
  acknowledge(index: number): void {
    if (index === 0) return;
    this.hasMatchedLeader = true;
    if (this.#hasAcknowledged) return;
    this.#detectLostLog();
    this.#hasAcknowledged = true;
  }

  /**
   * Called when the leader reports that this node previously acknowledged the entries up to `index`. Sets `lostFrom` if any of those
   * entries are now missing.
   */
  hadAcknowledged(index: number): void {
    if (index > this.log.lastIndex()) this.lostFrom = this.log.lastIndex() + 1;
  }

  /** Stores `text` as the snapshot of all applied entries, and removes old entries from the log. */
  compact(text: string): void {
    const index = this.lastApplied;
    const term = this.log.termAt(index);
    if (term === undefined)
      throw new Error(`raft: cannot take a snapshot at entry ${index}: it is not in the log`);
    this.snapshot = { index, term, text };
    this.log.compact(index - trailingEntries);
  }

  /**
   * Installs a snapshot received from another node. If the log contains the last entry that the snapshot covers, the entries after it are
   * kept. Returns false if the snapshot contains nothing new.
   */
  install(clusterId: string, snapshot: Snapshot, configuration: Configuration): boolean {
    if (snapshot.index <= this.commitIndex) return false;
    this.clusterId = clusterId;
    const { index, term } = snapshot;
    if (this.log.termAt(index) === term) this.log.compact(index);
    else this.log.restart({ index, term, configuration });
    this.snapshot = snapshot;
    this.commitIndex = index;
    this.lastApplied = index;
    this.#detectLostLog();
    return true;
  }

  /**
   * Returns the changes made since the last call. If only the commit index has changed, saving is deferred until the next change, to avoid
   * an extra fsync.
   */
  takeSave(): Save | undefined {
    const { truncateFrom, entries } = this.log.takeUnsaved();
    const snapshot = this.snapshot === this.#savedSnapshot ? undefined : this.snapshot;
    if (this.isVoteSaved && truncateFrom === 0 && entries.length === 0 && !snapshot) return undefined;
    this.#savedVote = this.#vote;
    this.#savedSnapshot = this.snapshot;
    return {
      clusterId: this.clusterId,
      term: this.term,
      votedFor: this.#votedFor,
      commitIndex: this.commitIndex,
      truncateFrom,
      entries,
      compaction: snapshot && { snapshot, base: this.log.base },
    };
  }

  /** Returns the entries that were committed since the last call. */
  takeCommitted(): readonly Entry[] {
    const committed = this.log.slice(this.lastApplied + 1, this.commitIndex - this.lastApplied);
    this.lastApplied = this.commitIndex;
    return committed;
  }

  /**
   * A node becomes a voter only after it has acknowledged an entry. If a voter has no record of any acknowledgement, it must have lost its
   * log, along with the record of its votes.
   */
  #detectLostLog(): void {
    if (!this.#hasAcknowledged && isVoter(this.configuration, this.id)) this.lostFrom = 1;
  }

  /**
   * Appends entries, overwriting any existing entries that conflict with them. The log must already contain the entry that precedes
   * `entries`.
   */
  #take(entries: readonly Entry[]): void {
    for (const entry of entries) {
      const term = this.log.termAt(entry.index);
      if (term === entry.term) continue;
      if (term !== undefined) {
        if (entry.index <= this.commitIndex)
          throw new Error(`raft: an append conflicts with committed entry ${entry.index}`);
        this.log.truncate(entry.index);
      }
      this.log.append(entry);
    }
  }
}
