// Gossip and anti-entropy: collects the updates for each neighbour, and compares whole tables. The queues are bounded, because each
// neighbour's queue holds at most one entry per member.

import { bucketOf } from './digest.ts';
import {
  busyComparisonMs,
  comparisonIntervalMs,
  digestMissesMax,
  gossipRestMsMax,
  gossipSpacingMs,
  gossipWindowMs,
  recordBytesPerMessageMax,
  recordsPerMessageMax,
} from './limits.ts';
import type { LocalHealth } from './local-health.ts';
import type { CarriedRecord, MemberRecord } from './member.ts';
import type { MembershipMessage } from './messages.ts';
import type { Streams } from './streams.ts';
import type { Table } from './table.ts';

interface Neighbour {
  /** IDs of the members whose latest record has not been sent to the neighbour yet. */
  readonly unreported: Set<string>;
  /** Number of consecutive digests from the neighbour that differed from this node's digest. */
  misses: number;
  /** Both digests at the last mismatch. */
  mismatch: string;
  /** Earliest time at which the neighbour can request another table comparison. */
  comparableAtMs: number;
  /** Digest buckets whose records this node has requested but not received yet. */
  asked: Set<number>;
}

export class Gossip {
  readonly #table: Table;
  readonly #streams: Streams;
  readonly #health: Pick<LocalHealth, 'score'>;
  readonly #neighbours = new Map<string, Neighbour>();
  #flushAtMs = Number.POSITIVE_INFINITY;
  #restsUntilMs = Number.NEGATIVE_INFINITY;
  #comparedAtMs = Number.NEGATIVE_INFINITY;

  constructor(table: Table, streams: Streams, health: Pick<LocalHealth, 'score'>) {
    this.#health = health;
    this.#table = table;
    this.#streams = streams;
  }

  get flushAtMs(): number {
    return this.#flushAtMs;
  }

  /** Starts sending updates to the neighbour `id`. */
  add(id: string): void {
    this.#neighbours.set(id, {
      unreported: new Set(),
      misses: 0,
      mismatch: '',
      comparableAtMs: 0,
      asked: new Set(),
    });
  }
  remove(id: string): void {
    this.#neighbours.delete(id);
  }

  /**
   * Queues a changed record for all neighbours except `from`, the neighbour that sent it.
   * @param isUrgent whether to send it even while this node rests (`gossipSpacingMs`), and also on temporary streams. If all news used those,
   * they would never become idle, and a busy cluster would stay a full mesh
   */
  news(id: string, from: string | undefined, nowMs: number, isUrgent: boolean): void {
    let isQueued = false;
    const edges = isUrgent ? undefined : this.#streams.edges();
    for (const [neighbour, { unreported }] of this.#neighbours) {
      if (neighbour === from || edges?.has(neighbour) === false) continue;
      unreported.add(id);
      isQueued = true;
    }
    const dueMs = Math.max(nowMs + gossipWindowMs, isUrgent ? nowMs : this.#restsUntilMs);
    if (isQueued) this.#flushAtMs = Math.min(this.#flushAtMs, dueMs);
  }

  /** Queues member `id`'s record for `neighbour`, even if it was sent before. */
  remind(neighbour: string, id: string): void {
    this.#neighbours.get(neighbour)?.unreported.add(id);
  }
  /** Removes member `id`'s record from a neighbour's queue, because the neighbour already has the record. */
  knows(neighbour: string, id: string): void {
    this.#neighbours.get(neighbour)?.unreported.delete(id);
  }

  /** Dequeues as many of a neighbour's pending records as fit in one message. */
  take(neighbour: string): CarriedRecord[] {
    const taken: CarriedRecord[] = [];
    const unreported = this.#neighbours.get(neighbour)?.unreported ?? new Set();
    let bytes = 0;
    for (const id of unreported) {
      if (taken.length === recordsPerMessageMax || bytes > recordBytesPerMessageMax) break;
      unreported.delete(id);
      const record = this.#table.get(id);
      if (!record) continue;
      taken.push(carried(record));
      bytes += record.signed.body.length;
    }
    return taken;
  }

  /** Sends the pending updates to all neighbours. */
  flush(nowMs: number): void {
    const waiting = [...this.#neighbours].filter(([, { unreported }]) => unreported.size > 0);
    const spacingMs = gossipSpacingMs * this.#table.size * (1 + this.#health.score);
    this.#restsUntilMs = nowMs + Math.min(gossipRestMsMax, waiting.length * spacingMs);
    this.#flushAtMs = Number.POSITIVE_INFINITY;
    for (const [neighbour] of waiting) this.flushTo(neighbour);
  }
  flushTo(neighbour: string): void {
    for (let records = this.take(neighbour); records.length > 0; records = this.take(neighbour))
      this.#streams.send(neighbour, { kind: 'records', records, buckets: [] });
  }

  /**
   * Compares a neighbour's digest with this node's digest. Returns true if a mismatch has lasted longer than an update takes to propagate.
   */
  compare(neighbour: string, digest: number, nowMs: number): boolean {
    const state = this.#neighbours.get(neighbour);
    if (!state) return false;
    const own = this.#table.digest.total();
    const former = state.mismatch;
    state.mismatch = digest === own ? '' : `${own} ${digest}`;
    state.misses = digest === own ? 0 : state.misses + 1;
    if (state.misses < digestMissesMax) return false;
    const isBusy = state.mismatch !== former || this.#health.score > 0;
    if (isBusy && nowMs < this.#comparedAtMs + busyComparisonMs * (1 + this.#health.score)) return false;
    this.#comparedAtMs = nowMs;
    state.misses = 0;
    return true;
  }

  /** Asks `neighbour` for the records in all buckets whose digests differ. */
  ask(neighbour: string): void {
    const digests = [...this.#table.digest.buckets];
    const state = this.#neighbours.get(neighbour);
    if (state) state.asked = new Set(digests.keys());
    this.#streams.send(neighbour, { kind: 'buckets', digests });
  }

  /** Responds to a neighbour's bucket request. Responses are rate-limited, because each one scans the whole table. */
  answer(neighbour: string, digests: readonly number[], nowMs: number): void {
    const state = this.#neighbours.get(neighbour);
    if (!state || nowMs < state.comparableAtMs) return;
    state.comparableAtMs = nowMs + comparisonIntervalMs;
    for (const message of this.differing(digests)) this.#streams.send(neighbour, message);
  }

  /**
   * Called when a neighbour has sent all its records for the given buckets. If this node requested those buckets, it sends back the records
   * that the neighbour lacks.
   */
  complete(neighbour: string, buckets: readonly number[], sent: readonly CarriedRecord[]): void {
    const asked = this.#neighbours.get(neighbour)?.asked;
    const due = buckets.filter(bucket => asked?.delete(bucket));
    if (due.length === 0) return;
    for (const message of this.#lacking(due, sent)) this.#streams.send(neighbour, message);
  }

  /** Returns all records in each bucket for which this node and a neighbour have different digests. */
  differing(digests: readonly number[]): MembershipMessage[] {
    const own = this.#table.digest.buckets;
    const buckets = own.flatMap((digest, bucket) => (digest === digests[bucket] ? [] : [bucket]));
    return this.#recordsIn(buckets, () => true, true);
  }

  /** Returns the records in `buckets` that a neighbour lacks. `sent` contains all records that the neighbour has in these buckets. */
  #lacking(buckets: readonly number[], sent: readonly CarriedRecord[]): MembershipMessage[] {
    const known = new Map(sent.map(({ signed, accusations }) => [signed.signature, accusations.length]));
    const lacks = (record: MemberRecord) =>
      (known.get(record.signed.signature) ?? -1) < record.accusations.length;
    return this.#recordsIn(buckets, lacks, false);
  }

  /**
   * Splits the `wanted` records in `buckets` into as many messages as needed.
   * @param isWhole whether the messages contain all records in these buckets. If so, the message with a bucket's last record also lists
   * that bucket, which prompts the neighbour to reply with the records that this node lacks
   */
  #recordsIn(
    buckets: readonly number[],
    wanted: (record: MemberRecord) => boolean,
    isWhole: boolean,
  ): MembershipMessage[] {
    const chosen = Map.groupBy(this.#table.records().filter(wanted), ({ id }) => bucketOf(id));
    const packer = new Packer();
    for (const bucket of new Set(buckets)) {
      const records = chosen.get(bucket) ?? [];
      if (records.length === 0 && !isWhole) continue;
      // Keep each bucket in one message if possible. Otherwise, the neighbour would send some of the same records back.
      packer.reserve(
        records.length,
        records.reduce((sum, { signed }) => sum + signed.body.length, 0),
      );
      for (const record of records) packer.add(record);
      if (isWhole) packer.last.buckets.push(bucket);
    }
    return packer.messages.map(({ records, buckets }) => ({ kind: 'records', records, buckets }));
  }
}

/** Packs records into messages that stay within the size limits. */
class Packer {
  readonly messages: { readonly records: CarriedRecord[]; readonly buckets: number[]; bytes: number }[] = [];

  /** The message to which the next record is added. */
  get last() {
    return this.messages.at(-1) ?? this.#next();
  }

  /** Starts a new message if the last one has no room for `count` more records with a total size of `bytes`. */
  reserve(count: number, bytes: number): void {
    const { last } = this;
    const isFull =
      last.records.length + count > recordsPerMessageMax || last.bytes + bytes > recordBytesPerMessageMax;
    if (isFull && last.records.length > 0) this.#next();
  }

  add(record: MemberRecord): void {
    const { length } = record.signed.body;
    this.reserve(1, length);
    this.last.records.push(carried(record));
    this.last.bytes += length;
  }

  #next() {
    const message = { records: [], buckets: [], bytes: 0 };
    this.messages.push(message);
    return message;
  }
}

function carried({ signed, accusations }: MemberRecord): CarriedRecord {
  return { signed, accusations };
}
