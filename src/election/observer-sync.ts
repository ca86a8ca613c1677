// Replicates the log to observers: the nodes outside the Raft configuration. Neighbours tell each other their commit index, and an observer
// fetches committed entries from a neighbour that is ahead. The leader therefore sends entries to only a few nodes, however large the
// cluster is.
import type { ClusterState } from '../model/state/cluster-state.ts';
import {
  electionTimeoutMaxMs,
  fetchTimeoutMs,
  noticeRepeatMs,
  noticeSpacingMs,
  noticeWindowMs,
  snapshotRetryMs,
  snapshotTriesMax,
} from './limits.ts';
import { isKnown } from './message-checks.ts';
import type { MessageOf } from './messages.ts';
import type { Outbox } from './outbox.ts';
import { isMember } from './quorum.ts';
import type { Raft } from './raft.ts';
import { offerSnapshot } from './snapshot-transfer.ts';

const noLeader = { term: 0, leader: '' };

export class ObserverSync {
  /** The latest term that neighbours have reported, and the leader of that term. */
  heard = noLeader;
  readonly #outbox: Outbox;
  #neighbours: ReadonlySet<string> = new Set();
  /** Maps each neighbour to its commit index. */
  readonly #ahead = new Map<string, number>();
  /** Summary of the state last announced to neighbours. When the summary changes, this node sends a new commit notice. */
  #reported = '';
  #noticeAtMs = Number.POSITIVE_INFINITY;
  #restsUntilMs = Number.NEGATIVE_INFINITY;
  #repeatAtMs = 0;
  #repeatCount = 0;
  /** Nodes that this node has asked for entries. */
  readonly #sources = new Set<string>();
  #asked: { readonly id: string; readonly untilMs: number } | undefined;

  constructor(outbox: Outbox) {
    this.#outbox = outbox;
  }

  nextWakeMs(): number {
    const repeatMs = this.#neighbours.size > 0 ? this.#repeatAtMs : Number.POSITIVE_INFINITY;
    return Math.min(this.#noticeAtMs, repeatMs, this.#asked?.untilMs ?? Number.POSITIVE_INFINITY);
  }

  /** Replaces the set of neighbours, and sends this node's commit index to new neighbours. */
  meet(neighbours: ReadonlySet<string>, raft: Raft): void {
    for (const id of this.#ahead.keys()) if (!neighbours.has(id)) this.#ahead.delete(id);
    this.#notify(neighbours.difference(this.#neighbours), raft);
    this.#neighbours = neighbours;
  }

  /** Clears all state after this node leaves its cluster. */
  reset(): void {
    this.heard = noLeader;
    this.#ahead.clear();
    this.#sources.clear();
    this.#asked = undefined;
    this.#reported = '';
  }

  noticed(from: string, message: MessageOf<'commit-notice'>, raft: Raft, nowMs: number): void {
    const { term, leader, commitIndex } = message;
    // A node without a cluster may receive commit notices from several clusters, so it does not record a leader until it has joined a
    // cluster.
    const isNewer = term > this.heard.term || (term === this.heard.term && leader !== '');
    if (raft.clusterId !== '' && isNewer) this.heard = { term, leader };
    this.#ahead.set(from, commitIndex);
    this.#fetch(message.clusterId, raft, nowMs);
  }

  /** Called when an unknown node claims to have newer entries. Requests the entries from known members rather than from that node. */
  catchUp(raft: Raft, state: ClusterState): void {
    const next = raft.commitIndex + 1;
    for (const id of this.#neighbours)
      if (isKnown(id, raft, state)) this.#ahead.set(id, Math.max(this.#ahead.get(id) ?? 0, next));
  }

  /** Sends the committed entries that a neighbour requests, or offers a snapshot if those entries have been compacted. */
  requested(from: string, nextIndex: number, { clusterId, commitIndex, replica }: Raft): void {
    const { log, snapshot } = replica;
    if (nextIndex > log.base.index && nextIndex <= commitIndex) {
      const prevLogIndex = nextIndex - 1;
      const prevLogTerm = log.termAt(prevLogIndex) ?? 0;
      const entries = log.batch(nextIndex).filter(({ index }) => index <= commitIndex);
      const committed = { prevLogIndex, prevLogTerm, entries, commitIndex };
      this.#outbox.send(from, { kind: 'fetch-reply', clusterId, ...committed });
    } else if (nextIndex <= (snapshot?.index ?? 0)) offerSnapshot(this.#outbox, from, replica, 0);
  }

  /** Accepts a snapshot offer and extends the timeout for the transfer. Returns false if this node has not asked the sender for entries. */
  offered(from: string, nowMs: number): boolean {
    if (this.#asked?.id !== from) return false;
    this.#asked = { id: from, untilMs: nowMs + snapshotRetryMs * snapshotTriesMax };
    return true;
  }

  installed(): void {
    this.#asked = undefined;
  }

  fetched(from: string, message: MessageOf<'fetch-reply'>, raft: Raft, nowMs: number): void {
    const { clusterId, prevLogIndex, entries, commitIndex } = message;
    // Accept late replies, but only from nodes that this node has asked for entries.
    if (!this.#sources.has(from) || prevLogIndex + entries.length > commitIndex) return;
    if (this.#asked?.id === from) this.#asked = undefined;
    this.#ahead.set(from, commitIndex);
    // A leader ignores the reply, because it already has all committed entries.
    if (!raft.leading) raft.replica.adopt(message);
    this.#fetch(clusterId, raft, nowMs);
  }

  /** Sends any fetch requests and commit notices that are due. Called after every input. */
  update(raft: Raft, nowMs: number): void {
    if (this.#asked && this.#asked.untilMs <= nowMs) {
      this.#ahead.delete(this.#asked.id);
      this.#asked = undefined;
    }
    if (raft.clusterId !== '') this.#fetch(raft.clusterId, raft, nowMs);
    const { clusterId, commitIndex, term, leader } = raft;
    const news = [clusterId, commitIndex, term, leader, this.heard.term, this.heard.leader].join(' ');
    if (clusterId !== '' && news !== this.#reported) {
      this.#reported = news;
      this.#noticeAtMs = Math.min(this.#noticeAtMs, Math.max(nowMs + noticeWindowMs, this.#restsUntilMs));
    }
    if (Math.min(this.#noticeAtMs, this.#repeatAtMs) > nowMs) return;
    // Notify only observers, because voters and learners get the commit index from the leader.
    const observers = [...this.#neighbours].filter(id => !isMember(raft.configuration, id));
    if (this.#noticeAtMs <= nowMs) {
      this.#noticeAtMs = Number.POSITIVE_INFINITY;
      this.#restsUntilMs = nowMs + observers.length * noticeSpacingMs;
      this.#notify(observers, raft);
    }
    if (this.#repeatAtMs > nowMs) return;
    // An earlier notice may have been lost and the next change may be hours away, so resend the notice to each observer in turn.
    this.#repeatAtMs = nowMs + noticeRepeatMs;
    this.#repeatCount += 1;
    this.#notify(observers.slice(this.#repeatCount % observers.length).slice(0, 1), raft);
  }

  /** Sends this node's commit index and the last known leader. */
  #notify(neighbours: Iterable<string>, { clusterId, commitIndex, term, leader }: Raft): void {
    if (clusterId === '') return;
    const latest = leader !== '' && term >= this.heard.term ? { term, leader } : this.heard;
    for (const to of neighbours)
      this.#outbox.send(to, { kind: 'commit-notice', clusterId, commitIndex, ...latest });
  }

  #fetch(clusterId: string, raft: Raft, nowMs: number): void {
    // Followers must not fetch from neighbours. Otherwise, the leader would not notice if they lost acknowledged entries.
    const isFollower = isMember(raft.configuration, raft.id) && raft.hearsLeader(electionTimeoutMaxMs, nowMs);
    if (this.#asked || isFollower) return;
    const [id] = [...this.#ahead].find(([, commitIndex]) => commitIndex > raft.commitIndex) ?? [];
    if (id === undefined) return;
    this.#asked = { id, untilMs: nowMs + fetchTimeoutMs };
    this.#sources.add(id);
    this.#outbox.send(id, { kind: 'fetch-request', clusterId, nextIndex: raft.commitIndex + 1 });
  }
}
