// A node's membership state machine, covering failure detection, gossip and anti-entropy.

import { Counters } from './counters.ts';
import { evaluateLink, heard, isDeaf, perform, tcpProbed } from './failure-detection.ts';
import { reapIntervalMs } from './limits.ts';
import { LocalNode } from './local-node.ts';
import type { MemberDescription, MemberRecord } from './member.ts';
import type { MembershipEffect, MembershipInput, MembershipMessage } from './messages.ts';
import { neighboursOf } from './rings.ts';
import type { Seal } from './seal.ts';
import type { SavedRecord } from './table-store.ts';
import { accuse, announce, hearRecords, publish, reportDuplicate } from './updates.ts';

export interface MembershipOptions {
  readonly id: string;
  /** Boot epoch, which the caller has already incremented and saved. */
  readonly epoch: number;
  /** Random string that identifies this boot. */
  readonly boot: string;
  readonly description: Omit<MemberDescription, 'lossy'>;
  /** The member table loaded from disk; empty on first start. */
  readonly known: readonly SavedRecord[];
  readonly seal: Seal;
  readonly random: () => number;
  readonly nowMs: number;
}

/** The state of this node's link to a member. */
export interface Contact {
  readonly connected: boolean;
  /** True if this node monitors the member. */
  readonly watched: boolean;
  readonly rttMs: number | undefined;
  /** Fraction of late or lost replies, 0 to 1. */
  readonly loss: number;
  readonly lossy: boolean;
  /** Milliseconds since the last sign of life (a message or a successful indirect probe). Undefined if there has been none. */
  readonly heardAgoMs: number | undefined;
  /** Milliseconds since the last message from the member itself; infinity if none has arrived since monitoring began. */
  readonly directAgoMs: number;
}

export class Membership {
  readonly id: string;
  readonly counters = new Counters();
  readonly #node: LocalNode;
  #reapAtMs: number;
  #wakeMs = 0;

  constructor(options: MembershipOptions) {
    const { id, epoch, boot, description, known, seal, random, nowMs } = options;
    const node = new LocalNode(id, seal, random, nowMs);
    this.id = id;
    this.#node = node;
    this.#reapAtMs = nowMs + reapIntervalMs;
    node.table.publish({ ...description, id, epoch, boot, incarnation: 1, state: 'alive', lossy: [] }, nowMs);
    for (const record of known) {
      const { subject, ofSelf, rejections } = node.table.hear(record, nowMs);
      for (const { reason } of rejections) this.counters.reject(reason);
      if (record.dead && !ofSelf) node.table.markDead(subject, nowMs);
    }
    this.#schedule(nowMs);
  }

  /** This node's own record. */
  self(): MemberRecord {
    return this.#node.table.self();
  }
  /** All records, in no particular order. */
  records(): MemberRecord[] {
    return this.#node.table.records();
  }
  record(id: string): MemberRecord | undefined {
    return this.#node.table.get(id);
  }
  get digest(): number {
    return this.#node.table.digest.total();
  }
  /** IDs of the members with an open stream. */
  connected(): ReadonlySet<string> {
    return this.#node.streams.ids();
  }
  /** True if any candidate address has not been matched to a member yet. */
  get awaitsStrangers(): boolean {
    return this.#node.streams.awaitsStrangers;
  }
  /** IDs of the members that monitor `id`, according to this node's table. */
  watchersOf(id: string): ReadonlySet<string> {
    return neighboursOf(id, [...this.#node.table.present.members(), this.id]);
  }
  /** Local health score (0 is healthy, 8 is worst), and the number and total duration of this node's stalls. */
  get health(): { readonly score: number; readonly lapses: number; readonly lapseMs: number } {
    const { score, lapses } = this.#node.health;
    return { score, lapses: lapses.count, lapseMs: lapses.totalMs };
  }
  get probes(): { readonly sent: number; readonly late: number } {
    return this.#node.prober.counts;
  }

  contact(id: string, nowMs: number): Contact {
    const { health, prober, streams } = this.#node;
    const quality = prober.quality(id);
    const heardAtMs = this.#node.heardAtMs.get(id);
    return {
      connected: streams.has(id),
      watched: prober.watches(id),
      rttMs: quality?.rttMs,
      loss: quality?.loss ?? 0,
      lossy: quality?.lossy ?? false,
      directAgoMs: nowMs - health.realMs(prober.heardAtMs(id)),
      heardAgoMs: heardAtMs === undefined ? undefined : Math.max(0, nowMs - health.realMs(heardAtMs)),
    };
  }

  /** Time at which the next `tick` input is due; infinity if there is nothing to do. */
  nextWakeMs(): number {
    return this.#node.health.realMs(this.#wakeMs);
  }

  /** Handles one input and returns its effects, which must be performed in order. */
  step(input: MembershipInput, nowMs: number): MembershipEffect[] {
    const { health, effects } = this.#node;
    const lapsedMs = health.lapses.totalMs;
    const attendedMs = health.attend(nowMs, this.#wakeMs);
    const durationMs = health.lapses.totalMs - lapsedMs;
    if (durationMs > 0) effects.push({ kind: 'lapsed', durationMs });
    this.#handle(input, attendedMs);
    this.#schedule(attendedMs);
    this.counters.add(effects);
    return effects.splice(0);
  }

  /** Reschedules connection attempts and probes after an input, and sets the time of the next tick. */
  #schedule(nowMs: number): void {
    const { gossip, health, prober, streams, table } = this.#node;
    if (streams.isPlanDue) {
      streams.isPlanDue = false;
      streams.plan(nowMs);
      const watched = table.self().state === 'left' ? new Set<string>() : streams.edges();
      prober.watch(watched, 1 + health.score, nowMs);
    }
    this.#wakeMs = Math.min(
      gossip.flushAtMs,
      streams.nextMs(nowMs),
      prober.nextMs(),
      table.nextDeathMs(),
      this.#reapAtMs,
    );
  }

  #handle(input: MembershipInput, nowMs: number): void {
    const node = this.#node;
    switch (input.kind) {
      case 'tick':
        this.#tick(nowMs);
        break;
      case 'up':
        this.#up(input.id, input.address, input.epoch, nowMs);
        break;
      case 'down':
        this.#down(input.id, input.reason, nowMs);
        break;
      case 'outdated':
        reportDuplicate(node, input);
        break;
      case 'unreachable':
        this.#unreachable(input.address, input.refused, nowMs);
        break;
      case 'tcp-probed':
        if (input.outcome !== 'silent') node.heardAnyoneAtMs = nowMs;
        for (const id of node.table.at(input.address)) tcpProbed(node, id, input.outcome, nowMs);
        break;
      case 'own-address':
        node.streams.isOwn(input.address);
        break;
      case 'message':
        this.#receive(input.from, input.message, nowMs);
        break;
      case 'describe':
        publish(node, input.change, 'alive', nowMs);
        break;
      case 'candidates':
        node.streams.candidates(input.addresses);
        break;
      case 'hold':
        node.streams.hold(input.streams);
        node.table.hold(input.members);
        break;
      case 'leave':
        publish(node, {}, 'left', nowMs);
        node.gossip.flush(nowMs);
        break;
    }
  }

  #tick(nowMs: number): void {
    const node = this.#node;
    const { gossip, health, prober, streams, table } = node;
    const deaths = table.expireSuspects(() => isDeaf(node, nowMs), nowMs);
    announce(node, deaths, nowMs);
    const healthMultiplier = 1 + health.score;
    for (const action of prober.tick(streams.ids(), healthMultiplier, nowMs)) perform(node, action, nowMs);
    for (const id of streams.tick(healthMultiplier, nowMs)) node.disconnect(id);
    if (gossip.flushAtMs <= nowMs) gossip.flush(nowMs);
    if (this.#reapAtMs > nowMs) return;
    this.#reapAtMs = nowMs + reapIntervalMs;
    for (const id of table.reap(nowMs)) {
      node.heardAtMs.delete(id);
      node.effects.push({ kind: 'forget', id });
    }
  }

  #up(id: string, address: string, epoch: number, nowMs: number): void {
    const node = this.#node;
    const { gossip, prober, streams, table } = node;
    const record = table.get(id);
    if (record && epoch < record.epoch) {
      // This node has already seen a higher boot epoch for this ID, so two processes are using the same identity. Send the peer the newer
      // signed record as proof.
      streams.opened(id, address, epoch, nowMs);
      gossip.add(id);
      gossip.remind(id, id);
      gossip.flushTo(id);
      reportDuplicate(node, { id, epoch, address });
      node.disconnect(id);
      return;
    }
    if (streams.opened(id, address, epoch, nowMs)) {
      heard(node, id, nowMs);
      gossip.add(id);
      gossip.remind(id, this.id);
      if (record) gossip.remind(id, id);
      gossip.flushTo(id);
      // Anti-entropy syncs in both directions, so only one side needs to start it.
      if (this.id < id) gossip.ask(id);
      for (const action of prober.met(id)) perform(node, action, nowMs);
    }
    const spare = streams.spare();
    if (spare !== undefined) node.disconnect(spare);
  }

  #down(id: string, reason: 'reset' | 'closed', nowMs: number): void {
    const { gossip, prober, streams, table } = this.#node;
    if (!streams.closed(id)) return;
    gossip.remove(id);
    const record = table.get(id);
    if (!record || record.state === 'left' || reason === 'closed') return;
    // A broken stream does not prove that the member is dead. Redial and probe the member immediately to find out.
    streams.hurry(record.address);
    prober.hurry(id, nowMs);
  }

  #unreachable(address: string, refused: boolean, nowMs: number): void {
    const { prober, streams, table } = this.#node;
    streams.dials.failed(address, nowMs);
    for (const id of table.at(address)) {
      if (streams.has(id) || !prober.watches(id)) continue;
      prober.hurry(id, nowMs);
      // A refused connection means that the machine is up but the agent has exited.
      if (refused) accuse(this.#node, id, 'gone', nowMs);
    }
  }

  #receive(from: string, message: MembershipMessage, nowMs: number): void {
    const node = this.#node;
    const { gossip, health, prober, streams, table } = node;
    this.counters.messagesReceived += 1;
    heard(node, from, nowMs);
    switch (message.kind) {
      case 'ping': {
        prober.pinged(from, message.rttMs, message.loss, nowMs);
        hearRecords(node, message.records, from, nowMs);
        const records = gossip.take(from);
        streams.send(from, { kind: 'ack', seq: message.seq, digest: this.digest, records });
        evaluateLink(node, from, nowMs);
        this.#compare(from, message.digest, nowMs);
        break;
      }
      case 'ack': {
        hearRecords(node, message.records, from, nowMs);
        const rttMs = prober.acked(from, message.seq, nowMs);
        if (rttMs !== undefined) {
          this.counters.probed(rttMs);
          health.better();
          evaluateLink(node, from, nowMs);
        }
        this.#compare(from, message.digest, nowMs);
        break;
      }
      case 'ping-request': {
        const { seq, subject } = message;
        const connected = streams.has(subject);
        if (connected || table.get(subject))
          perform(node, prober.relay(from, seq, subject, connected, nowMs), nowMs);
        else streams.send(from, { kind: 'ping-report', seq, subject, reached: false });
        break;
      }
      case 'ping-report': {
        const { subject, seq, reached } = message;
        // If the indirect probe succeeded, the member is alive, although the direct path to it might be broken.
        if (prober.reported(subject, seq, reached, nowMs)) node.heardAtMs.set(subject, nowMs);
        break;
      }
      case 'records':
        hearRecords(node, message.records, from, nowMs);
        gossip.complete(from, message.buckets, message.records);
        break;
      case 'buckets':
        gossip.answer(from, message.digests, nowMs);
        break;
      case 'duplicate-identity': {
        const { epoch, address } = message;
        if (epoch < this.self().epoch)
          node.effects.push({ kind: 'duplicate-identity', id: this.id, epoch, address, yields: false });
        break;
      }
    }
  }

  /** Starts anti-entropy if the neighbour's table has been out of sync with this node's table for too long. */
  #compare(from: string, digest: number, nowMs: number): void {
    const { gossip } = this.#node;
    if (!gossip.compare(from, digest, nowMs)) return;
    this.counters.repairs += 1;
    gossip.ask(from);
  }
}
