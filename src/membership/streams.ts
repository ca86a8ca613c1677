// Decides which streams to open and which to close. A node keeps streams to its ring neighbours and Raft peers, and dials dead or departed
// members so that network partitions heal. The number of streams is limited.
import { DialSchedule } from './dial-schedule.ts';
import {
  deadStreamMs,
  dialBurst,
  dialsPerSecond,
  edgeSettleMs,
  fullMeshMembersMax,
  healIntervalMs,
  helperTimeoutMs,
  higherIdDialDelayMs,
  streamIdleMs,
  streamSweepMs,
  streamsMax,
} from './limits.ts';
import type { MembershipEffect, MembershipMessage } from './messages.ts';
import type { Table } from './table.ts';
import { TokenBucket } from './token-bucket.ts';

interface Stream {
  readonly addresses: Set<string>;
  readonly epoch: number;
  usedAtMs: number;
}

export class Streams {
  /** True if the streams or the table have changed since the last call to `plan`. */
  isPlanDue = true;
  readonly #table: Table;
  readonly #effects: MembershipEffect[];
  readonly #random: () => number;
  readonly #open = new Map<string, Stream>();
  readonly dials: DialSchedule;
  readonly #tokens: TokenBucket;
  readonly #hurried = new Set<string>();
  readonly #ownAddresses = new Set<string>();
  readonly #sought = new Map<string, number>();
  #candidates: readonly string[] = [];
  #held: ReadonlySet<string> = new Set();
  #healing = '';
  #healAtMs: number;
  #sweepAtMs: number;
  #healthMultiplier = 1;
  #starting = true;

  constructor(table: Table, effects: MembershipEffect[], random: () => number, nowMs: number) {
    this.#table = table;
    this.#effects = effects;
    this.#random = random;
    this.dials = new DialSchedule(random);
    this.#healAtMs = nowMs + healIntervalMs * random();
    this.#sweepAtMs = nowMs + streamSweepMs;
    this.#tokens = new TokenBucket(dialBurst, dialsPerSecond, nowMs);
  }

  /** IDs of the members with an open stream. */
  ids(): ReadonlySet<string> {
    return new Set(this.#open.keys());
  }
  has(id: string): boolean {
    return this.#open.has(id);
  }
  /** Sends a message to `to`, or drops it if there is no stream. */
  send(to: string, message: MembershipMessage): void {
    if (this.#open.has(to)) this.#effects.push({ kind: 'send', to, message });
  }

  /**
   * Members to which this node keeps a permanent stream: ring neighbours, Raft peers, and dead members whose stream is still open (they may
   * in fact be alive).
   */
  edges(): ReadonlySet<string> {
    const { present } = this.#table;
    const edges = new Set(present.neighbours());
    for (const id of this.#held) if (present.has(id)) edges.add(id);
    for (const id of this.#open.keys()) if (this.#table.get(id)?.state === 'dead') edges.add(id);
    return edges;
  }

  /** Returns true if the stream is new. */
  opened(id: string, address: string, epoch: number, nowMs: number): boolean {
    this.isPlanDue = true;
    const known = this.#open.get(id);
    if (known?.epoch === epoch) {
      known.addresses.add(address);
      return false;
    }
    this.#open.set(id, { addresses: new Set([address]), epoch, usedAtMs: nowMs });
    return true;
  }

  /** Returns false if there was no stream. */
  closed(id: string): boolean {
    const isClosed = this.#open.delete(id);
    this.isPlanDue ||= isClosed;
    return isClosed;
  }

  /** Marks a stream as used, so that the next check for idle streams does not close it. */
  used(id: string, nowMs: number): void {
    const stream = this.#open.get(id);
    if (stream) stream.usedAtMs = nowMs;
  }

  isOwn(address: string): void {
    this.#ownAddresses.add(address);
    this.isPlanDue = true;
  }
  candidates(addresses: readonly string[]): void {
    this.#candidates = addresses;
    this.isPlanDue = true;
  }
  /** True if any candidate address has not been matched to a member yet. */
  get awaitsStrangers(): boolean {
    return this.#candidates.some(
      address => this.#table.at(address).size === 0 && !this.#ownAddresses.has(address),
    );
  }
  hold(ids: readonly string[]): void {
    this.#held = new Set(ids);
    this.isPlanDue = true;
  }
  /** Requests a short-lived stream to `id`, for an indirect probe. */
  seek(id: string, nowMs: number): void {
    if (this.#open.size < streamsMax) this.#sought.set(id, nowMs + helperTimeoutMs);
    this.isPlanDue = true;
  }
  /** Makes the next call to `plan` skip the backoff for `address`, if the address still needs to be dialled. */
  hurry(address: string): void {
    this.#hurried.add(address);
  }

  /** Updates the dial schedule from the table and the open streams. */
  plan(nowMs: number): void {
    const table = this.#table;
    const wanted = new Map<string, number>();
    if (table.self().state !== 'left') {
      for (const id of this.edges()) {
        const address = table.get(id)?.address;
        if (address !== undefined && !this.#open.has(id)) wanted.set(address, nowMs + this.#delayMs(id));
      }
      const others = [...table.known.neighbours(), ...this.#sought.keys(), this.#healing];
      for (const id of others) {
        const record = table.get(id);
        if (!record || this.#open.has(id) || wanted.has(record.address)) continue;
        // Also dial dead or departed members. They may still be running on the other side of a network partition.
        if (this.#sought.has(id) || !table.present.has(id)) wanted.set(record.address, nowMs);
      }
      for (const address of this.#candidates) {
        if (table.at(address).size === 0 && !wanted.has(address)) wanted.set(address, nowMs);
      }
    }
    for (const address of this.#ownAddresses) wanted.delete(address);
    wanted.delete(table.self().address);
    for (const { addresses } of this.#open.values()) for (const each of addresses) wanted.delete(each);
    this.dials.want(wanted);
    for (const address of this.#hurried) this.dials.hurry(address, nowMs);
    this.#hurried.clear();
    this.#starting = false;
  }

  /**
   * Delay before a neighbour is dialled. Neighbours loaded from disk at startup skip the `edgeSettleMs` delay because they are not expected
   * to change.
   */
  #delayMs(id: string): number {
    const { present } = this.#table;
    const settled = this.#starting || this.#held.has(id) || present.size < fullMeshMembersMax;
    return (
      (settled ? 0 : edgeSettleMs * this.#healthMultiplier) + (this.#table.id < id ? 0 : higherIdDialDelayMs)
    );
  }

  /**
   * Dials each address that is due for a connection attempt. Returns the unused streams to close. The dial rate is divided by
   * `healthMultiplier`.
   */
  tick(healthMultiplier: number, nowMs: number): readonly string[] {
    for (const [id, untilMs] of this.#sought) if (untilMs <= nowMs) this.#sought.delete(id);
    if (this.#healAtMs <= nowMs) this.#chooseMemberToHeal(nowMs);
    this.#healthMultiplier = healthMultiplier;
    const dials = this.dials.take(nowMs, this.#tokens.available(nowMs, healthMultiplier));
    this.#tokens.take(dials.length);
    for (const address of dials) this.#effects.push({ kind: 'dial', address });
    return this.#sweepAtMs <= nowMs ? this.#sweep(nowMs) : [];
  }

  nextMs(nowMs: number): number {
    const dialMs = Math.max(this.dials.nextMs(nowMs), this.#tokens.nextMs(this.#healthMultiplier));
    return Math.min(dialMs, this.#healAtMs, this.#sweepAtMs);
  }

  /**
   * If there are too many streams, returns the one to close: the least recently used temporary stream.
   */
  spare(): string | undefined {
    if (this.#open.size <= streamsMax) return undefined;
    const edges = this.edges();
    const unneeded = [...this.#open].filter(([id]) => !edges.has(id));
    const [oldest] = unneeded.sort(([, a], [, b]) => a.usedAtMs - b.usedAtMs);
    return oldest?.[0];
  }

  #chooseMemberToHeal(nowMs: number): void {
    this.#healAtMs = nowMs + healIntervalMs * (0.75 + 0.5 * this.#random());
    const absent = [...this.#table.known.members()].filter(id => !this.#table.present.has(id));
    this.#healing = absent[Math.floor(this.#random() * absent.length)] ?? '';
    this.plan(nowMs);
  }

  #sweep(nowMs: number): string[] {
    this.#sweepAtMs = nowMs + streamSweepMs;
    const edges = this.edges();
    return [...this.#open].flatMap(([id, { usedAtMs }]) => {
      const dead = this.#table.get(id)?.state === 'dead';
      if (dead) return nowMs - usedAtMs < deadStreamMs ? [] : [id];
      return edges.has(id) || nowMs - usedAtMs < streamIdleMs ? [] : [id];
    });
  }
}
