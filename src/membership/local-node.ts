// Holds the components of a node's membership state and the effects produced while handling the current input.
import { Gossip } from './gossip.ts';
import { LocalHealth } from './local-health.ts';
import type { MembershipEffect } from './messages.ts';
import { Prober } from './prober.ts';
import type { Seal } from './seal.ts';
import { Streams } from './streams.ts';
import { Table } from './table.ts';

export class LocalNode {
  readonly id: string;
  readonly effects: MembershipEffect[] = [];
  readonly health: LocalHealth;
  readonly table: Table;
  readonly streams: Streams;
  readonly gossip: Gossip;
  readonly prober: Prober;
  /** Time of the last sign of life from each member, received directly or through an indirect probe. */
  readonly heardAtMs = new Map<string, number>();
  heardAnyoneAtMs = Number.NEGATIVE_INFINITY;
  readonly duplicatesReported = new Set<string>();

  constructor(id: string, seal: Seal, random: () => number, nowMs: number) {
    this.id = id;
    this.health = new LocalHealth(nowMs);
    this.table = new Table(id, seal);
    this.streams = new Streams(this.table, this.effects, random, nowMs);
    this.gossip = new Gossip(this.table, this.streams, this.health);
    this.prober = new Prober(random);
  }

  disconnect(id: string): void {
    this.effects.push({ kind: 'disconnect', id });
    if (this.streams.closed(id)) this.gossip.remove(id);
  }
}
