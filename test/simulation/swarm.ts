// Simulates up to a thousand nodes that run only the membership core, to test and measure large clusters. `world.ts` simulates whole
// agents.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { identityFrom } from '../../src/agent/identity/identity.ts';
import type { Environment, TransportEvent } from '../../src/agent/runtime/environment.ts';
import type { CarriedRecord, MemberDescription } from '../../src/membership/member.ts';
import { Membership } from '../../src/membership/membership.ts';
import type { MembershipEffect, MembershipInput, MembershipMessage } from '../../src/membership/messages.ts';
import { type SavedRecord, savedFrom } from '../../src/membership/table-store.ts';
import { VirtualNetwork } from './network.ts';
import { randomFrom } from './random.ts';
import type { Finished } from './scenario.ts';
import { sealOf } from './seal.ts';
import { Timeline } from './timeline.ts';

/** Overhead of each message in bytes: 5 for gRPC, 9 for HTTP/2, 22 for TLS 1.3, and 52 for TCP/IP with timestamps. */
const framingBytes = 88;

export interface Cell {
  readonly id: string;
  readonly name: string;
  address: string;
  epoch: number;
  readonly disk: Map<string, SavedRecord>;
  core: Membership | undefined;
  /** Kills the process. This resets its streams, unless the machine has no power. */
  kill: () => void;
  /** Sends an input to the core, as the agent would. */
  send: (input: MembershipInput) => void;
  /** The largest number of streams that the node had at the same time. */
  streamsMax: number;
  messages: number;
  bytes: number;
}

interface Observation {
  readonly nowMs: number;
  readonly on: string;
  readonly event: string;
  readonly message: string;
  /** ID of the member whose state changed. */
  readonly member: string;
}

export class Swarm implements Finished {
  readonly timeline = new Timeline();
  readonly random: () => number;
  readonly network: VirtualNetwork;
  readonly cells: readonly Cell[];
  /** All changes of a member's state that a node has noticed. */
  readonly events: Observation[] = [];

  constructor(options: { readonly seed: number; readonly nodes: number }) {
    this.random = randomFrom(options.seed);
    this.network = new VirtualNetwork(this.timeline, this.random);
    this.cells = Array.from({ length: options.nodes }, (_, i) => {
      const seed = Uint8Array.from({ length: 32 }, () => Math.floor(this.random() * 256));
      const address = `100.${64 + (i >> 14)}.${(i >> 7) & 127}.${(i & 127) + 1}:7443`;
      const cell: Cell = {
        id: identityFrom(seed).id,
        name: `n${i}`,
        address,
        epoch: 0,
        disk: new Map(),
        core: undefined,
        kill: () => {},
        send: () => {},
        streamsMax: 0,
        messages: 0,
        bytes: 0,
      };
      return cell;
    });
  }

  cell(index: number): Cell {
    const cell = this.cells[index];
    assert.ok(cell, `the swarm has no cell ${index}`);
    return cell;
  }

  /** Starts a process with these peer addresses and with the contents of its disk. */
  boot(cell: Cell, peers: readonly string[]): void {
    assert.equal(cell.core, undefined, `${cell.name} is already running`);
    cell.epoch += 1;
    const transport = this.network.transport(cell.id, 'the cluster key');
    const core = new Membership({
      id: cell.id,
      epoch: cell.epoch,
      boot: `boot ${cell.epoch} of ${cell.address}`,
      known: [...cell.disk.values()],
      description: descriptionOf(cell.name, cell.address),
      seal: sealOf(cell.id),
      random: this.random,
      nowMs: this.timeline.nowMs,
    });
    cell.core = core;
    let cancel = () => {};
    cell.kill = () => {
      cancel();
      cell.core = undefined;
      cell.kill = () => {};
      cell.send = () => {};
      transport.crash();
    };
    const step = (input: MembershipInput): void => {
      if (cell.core !== core) return;
      for (const effect of core.step(input, this.timeline.nowMs)) this.#perform(effect, cell, transport);
      cell.streamsMax = Math.max(cell.streamsMax, core.connected().size);
      cancel();
      // Like the agent's timers, wait for a whole number of milliseconds, and for at least one.
      const delayMs = Math.max(1, Math.ceil(core.nextWakeMs() - this.timeline.nowMs));
      cancel = this.timeline.after(delayMs, () => step({ kind: 'tick' }));
    };
    const onEvent = (event: TransportEvent): void => {
      const input = inputFrom(event);
      if (input) step(input);
    };
    cell.send = step;
    const greeting = { epoch: cell.epoch, boot: '', name: cell.name, address: cell.address };
    void transport.open(greeting, onEvent);
    step({ kind: 'candidates', addresses: peers });
  }

  #perform(effect: MembershipEffect, cell: Cell, transport: Environment['transport']): void {
    switch (effect.kind) {
      case 'send':
        cell.messages += 1;
        cell.bytes += framingBytes + bytesOf(effect.message);
        transport.send(effect.to, { layer: 'membership', message: effect.message });
        break;
      case 'dial':
        transport.dial(effect.address);
        break;
      case 'tcp-probe':
        transport.probeTcp(effect.address);
        break;
      case 'disconnect':
        transport.disconnect(effect.id);
        break;
      case 'save':
        for (const record of effect.records) cell.disk.set(record.id, savedFrom(record));
        break;
      case 'forget':
        cell.disk.delete(effect.id);
        break;
      case 'changed': {
        const { before, after } = effect;
        if (before?.state === after.state) break;
        this.events.push({
          nowMs: this.timeline.nowMs,
          on: cell.name,
          event: after.state,
          member: after.id,
          message: after.name,
        });
        break;
      }
    }
  }

  /** Advances time by `durationMs`. */
  run(durationMs: number): void {
    const untilMs = this.timeline.nowMs + durationMs;
    while (this.timeline.next(untilMs));
  }

  /** Advances time until `done` returns true, in steps of `stepMs`. Returns the elapsed time. Throws after `limitMs`. */
  runUntil(done: () => boolean, limitMs: number, what: string, stepMs = 20): number {
    const fromMs = this.timeline.nowMs;
    while (!done()) {
      assert.ok(this.timeline.nowMs - fromMs < limitMs, `expected within ${limitMs} ms: ${what}`);
      this.run(stepMs);
    }
    return this.timeline.nowMs - fromMs;
  }

  running(): readonly Cell[] {
    return this.cells.filter(({ core }) => core);
  }

  /** Returns true if all running nodes have equal member tables in which exactly the running nodes are alive. */
  whole(): boolean {
    const running = this.running();
    const digest = running[0]?.core?.digest;
    if (!running.every(({ core }) => core?.digest === digest)) return false;
    const alive = (cell: Cell) => cell.core?.records().filter(({ state }) => state === 'alive').length;
    return running.every(cell => alive(cell) === running.length);
  }

  /** Returns true if `cell` has this state in the member tables of all other running nodes. */
  allCall(cell: Cell, state: string): boolean {
    return this.running().every(other => other === cell || other.core?.record(cell.id)?.state === state);
  }

  /** Number of times a node declared a healthy node dead. */
  deathsOf(isHealthy: (id: string) => boolean, sinceMs = 0): number {
    return this.events.filter(
      ({ nowMs, member, event }) => nowMs >= sinceMs && event === 'dead' && isHealthy(member),
    ).length;
  }

  traceHash(): string {
    const hash = createHash('sha256');
    for (const { nowMs, on, event, member } of this.events)
      hash.update(`${nowMs} ${on} ${event} ${member}\n`);
    for (const { messages, bytes } of this.cells) hash.update(`${messages} ${bytes}\n`);
    return hash.digest('hex');
  }

  /** Number of handshakes that other nodes have started with this node. */
  handshakesOf({ id }: Cell): number {
    return this.network.handshakes.get(id) ?? 0;
  }

  streams(): readonly number[] {
    return this.running().map(({ core }) => core?.connected().size ?? 0);
  }
}

/** Returns the core's input for an event; undefined if the event does not concern the core. */
function inputFrom(event: TransportEvent): MembershipInput | undefined {
  switch (event.kind) {
    case 'message':
      if (event.message.layer !== 'membership') return undefined;
      return { kind: 'message', from: event.from, message: event.message.message };
    case 'unreachable':
      return { kind: 'unreachable', address: event.address, refused: event.reason === 'refused' };
    case 'up':
    case 'down':
    case 'tcp-probed':
    case 'own-address':
      return event;
    case 'duplicate-identity':
    case 'outdated':
    case 'turned-away':
      return undefined;
  }
}

/** The description of a new member. */
function descriptionOf(name: string, address: string): Omit<MemberDescription, 'lossy'> {
  return {
    name,
    address,
    version: '0.1.0',
    clusterId: '',
    clusterSize: 0,
    capabilities: [],
    facts: { arch: 'x86_64', cores: 8, memoryMib: 24_016 },
    tags: {},
    services: [],
    clusterVersion: 1,
    problems: [],
    formerClusters: [],
  };
}

function bytesOf(message: MembershipMessage): number {
  switch (message.kind) {
    case 'ping':
      return 22 + recordBytes(message.records);
    case 'ack':
      return 14 + recordBytes(message.records);
    case 'records':
      return 4 + recordBytes(message.records) + message.buckets.length;
    case 'buckets':
      return 8 * message.digests.length;
    case 'ping-request':
    case 'ping-report':
    case 'duplicate-identity':
      return 44;
  }
}

/** Size in protobuf: the text of the record, the owner's key and signature, and about 140 bytes for each accusation. */
function recordBytes(records: readonly CarriedRecord[]): number {
  return records.reduce(
    (sum, { signed, accusations }) => sum + signed.body.length + 106 + 140 * accusations.length,
    0,
  );
}
