// The virtual network: machines at addresses, links that can be cut in one direction, and an in-memory fake of the peer transport.

import { hostOf } from '../../src/agent/address.ts';
import { HandshakeLimit } from '../../src/agent/peers/handshake-limit.ts';
import type {
  Greeting,
  PeerMessage,
  PeerTransport,
  TransportEvent,
} from '../../src/agent/runtime/environment.ts';
import { tcpProbeTimeoutMs } from '../../src/membership/limits.ts';
import type { Timeline } from './timeline.ts';

/** A listening agent process. Each restart creates a new endpoint. */
interface Endpoint {
  readonly id: string;
  readonly key: string;
  greeting: Greeting;
  readonly onEvent: (event: TransportEvent) => void;
  /** Returns true if the agent refuses the node with this ID, because it was removed. */
  readonly refuses: (id: string) => boolean;
  /** Peers with an open stream, by ID. */
  readonly streams: Map<string, Endpoint>;
  /** Limits the rate of handshakes, as the real listener does. */
  readonly admission: HandshakeLimit;
  open: boolean;
}

type UnreachableReason = Extract<TransportEvent, { kind: 'unreachable' }>['reason'];

/** Links are named "FROM TO", with the IDs of the nodes. */
export class VirtualNetwork {
  latencyMsMin = 0.5;
  latencyMsMax = 8;
  /** Number of copies of each message that arrive. Each copy has its own delay. */
  copies = 1;
  /** Returns true for messages that the network must drop. */
  drops: (from: string, to: string, message: PeerMessage) => boolean = () => false;
  /** Extra delay of a message. Later messages can overtake it. */
  lateness: (from: string, to: string, message: PeerMessage) => number = () => 0;
  /** IDs of machines that accept no new connections. Open connections continue to work. */
  readonly shut = new Set<string>();
  /** Node ID → number of handshakes that other nodes have started with this node. */
  readonly handshakes = new Map<string, number>();
  /** The largest number of bytes that waited for a narrow link. */
  backlogBytesMax = 0;
  /** Called for each message that is sent, even if it is then lost. */
  onSend: (from: string, to: string, message: PeerMessage) => void = () => {};
  onDeliver: (from: string, to: string, message: PeerMessage) => void = () => {};
  readonly #timeline: Timeline;
  readonly #random: () => number;
  readonly #listening = new Map<string, Endpoint>();
  readonly #cuts = new Set<string>();
  /** Link → share of lost packets. */
  readonly #losses = new Map<string, number>();
  /** Link → bytes per second. */
  readonly #narrow = new Map<string, number>();
  /** Narrow link → the time at which it has carried all messages. */
  readonly #busyUntilMs = new Map<string, number>();
  /** Arrival time of the last message on each lossy or narrow link. Later messages must not arrive before it. */
  readonly #arrivals = new Map<string, number>();
  /** Link → number of connections that have been opened on it. Identifies the current connection. */
  readonly #connections = new Map<string, number>();
  /** IP addresses of machines without power. These machines neither answer nor reset connections. */
  readonly #off = new Set<string>();

  constructor(timeline: Timeline, random: () => number) {
    this.#timeline = timeline;
    this.#random = random;
  }

  /** Silently drops all messages from node `a` to node `b`. */
  cutOneWay(a: string, b: string): void {
    this.#cuts.add(`${a} ${b}`);
  }
  cut(a: string, b: string): void {
    this.cutOneWay(a, b);
    this.cutOneWay(b, a);
  }
  isCut(a: string, b: string): boolean {
    return this.#cuts.has(`${a} ${b}`);
  }
  /** Delays a share of the messages from node `a` to node `b`, as if TCP had to retransmit them. */
  lossy(a: string, b: string, share: number): void {
    this.#losses.set(`${a} ${b}`, share);
  }
  /** Holds back all messages on the current connection from node `a` to node `b`, as TCP does after it has lost a segment many times. */
  stall(a: string, b: string, durationMs: number): void {
    // What is under way must not arrive earlier either.
    this.#renew(`${a} ${b}`);
    this.#arrivals.set(`${a} ${b}`, this.#timeline.nowMs + durationMs);
  }
  /** Limits the bandwidth between two nodes in each direction. Messages wait in a queue. */
  narrow(a: string, b: string, bytesPerSecond: number): void {
    this.#narrow.set(`${a} ${b}`, bytesPerSecond).set(`${b} ${a}`, bytesPerSecond);
  }
  /** Ends all faults except missing power. */
  healAll(): void {
    this.drops = () => false;
    this.lateness = () => 0;
    for (const faults of [this.shut, this.#cuts, this.#losses, this.#narrow]) faults.clear();
  }
  /** Switches the power of the machine at `address` off or on. */
  power(address: string, on: boolean): void {
    if (on) this.#off.delete(hostOf(address));
    else this.#off.add(hostOf(address));
  }
  /** Resets the stream between two nodes. Both nodes notice the reset and can connect again. */
  reset(a: string, b: string): void {
    const endpoints = [...this.#listening.values()];
    const [here, there] = [a, b].map(id => endpoints.find(endpoint => endpoint.id === id));
    if (!here || !there) return;
    this.#drop(here, there);
    this.#drop(there, here);
  }

  /** An in-memory fake of the gRPC transport, for one process. `key` stands for the cluster key. */
  transport(
    id: string,
    key: string,
    refuses: (id: string) => boolean = () => false,
  ): PeerTransport & { crash(): void } {
    let self: Endpoint | undefined;
    const end = (reason: 'reset' | 'closed') => {
      if (!self) return;
      self.open = false;
      const { address } = self.greeting;
      if (this.#listening.get(address) === self) this.#listening.delete(address);
      // A machine without power sends no reset, so its peers keep their streams until they time out.
      const isOff = reason === 'reset' && this.#off.has(hostOf(address));
      if (!isOff) for (const peer of self.streams.values()) this.#breakLater(self, peer, reason);
      self.streams.clear();
    };
    const disconnect = (peerId: string) => {
      const peer = self?.streams.get(peerId);
      if (!self || !peer) return;
      self.streams.delete(peerId);
      this.#breakLater(self, peer, 'closed');
    };
    return {
      open: async (greeting, onEvent) => {
        const admission = new HandshakeLimit(() => this.#timeline.nowMs);
        self = { id, key, greeting, onEvent, refuses, streams: new Map(), admission, open: true };
        this.#listening.set(greeting.address, self);
      },
      dial: address => self && this.#dial(self, address),
      send: (to, message) => self && this.#send(self, to, message),
      move: async address => {
        if (!self || this.#listening.has(address)) return;
        this.#listening.delete(self.greeting.address);
        self.greeting = { ...self.greeting, address };
        this.#listening.set(address, self);
      },
      close: async () => end('closed'),
      crash: () => end('reset'),
      probeTcp: address => self && this.#probeTcp(self, address),
      disconnect,
      expel: disconnect,
    };
  }

  #delayMs(): number {
    return this.latencyMsMin + this.#random() * (this.latencyMsMax - this.latencyMsMin);
  }

  #dial(from: Endpoint, address: string): void {
    if (address === from.greeting.address) {
      this.#timeline.after(1, () => from.onEvent({ kind: 'own-address', address }));
      return;
    }
    const arriving = this.#listening.get(address);
    const isAnswered = arriving !== undefined && !this.#isSilent(from, arriving, address);
    const isRefused = isAnswered && !arriving.admission.admits(hostOf(from.greeting.address));
    if (arriving && !isRefused) this.handshakes.set(arriving.id, (this.handshakes.get(arriving.id) ?? 0) + 1);
    this.#timeline.after(3 * this.#delayMs(), () => {
      if (!from.open) return;
      const to = this.#listening.get(address);
      const fail = (delayMs: number, reason: UnreachableReason) =>
        this.#timeline.after(delayMs, () => {
          if (from.open) from.onEvent({ kind: 'unreachable', address, reason, detail: reason });
        });
      if (isRefused) fail(0, 'no-answer');
      // If the machine is silent, the dial fails only after the whole timeout. If nothing listens at the address, it fails immediately.
      else if (this.#isSilent(from, to, address)) fail(5000, 'no-answer');
      else if (!to) fail(0, 'refused');
      else if (to.key === from.key) this.#connect(from, to, address);
      else {
        const reason = 'key-refused';
        fail(0, reason);
        to.onEvent({ kind: 'turned-away', address: from.greeting.address, reason, detail: reason });
      }
    });
  }

  #isSilent(from: Endpoint, to: Endpoint | undefined, address: string): boolean {
    if (this.#off.has(hostOf(address)) || this.#off.has(hostOf(from.greeting.address))) return true;
    if (to === undefined) return false;
    return this.shut.has(to.id) || this.isCut(from.id, to.id) || this.isCut(to.id, from.id);
  }

  #connect(from: Endpoint, to: Endpoint, address: string): void {
    const [there, here] = [from.streams.get(to.id), to.streams.get(from.id)];
    const refuse = (reason: UnreachableReason) =>
      from.onEvent({ kind: 'unreachable', address, reason, detail: reason, id: to.id });
    if (from.id === to.id) {
      // Two machines have the same identity. Each machine gets an event about the other machine.
      from.onEvent({ kind: 'duplicate-identity', ...bootOf(to) });
      to.onEvent({ kind: 'duplicate-identity', ...bootOf(from) });
    } else if (to.refuses(from.id)) refuse('removed');
    else if (from.refuses(to.id)) refuse('protocol');
    else if (there && there.greeting.epoch > to.greeting.epoch) {
      // A later boot of the same machine is also running.
      refuse('protocol');
      from.onEvent({ kind: 'outdated', id: to.id, ...bootOf(to) });
    } else if (here && here.greeting.epoch > from.greeting.epoch) {
      refuse('superseded');
      to.onEvent({ kind: 'outdated', id: from.id, ...bootOf(from) });
    } else {
      if (there !== to) {
        // A later boot of the same machine replaces the old streams.
        if (there) this.#drop(from, there);
        if (here) this.#drop(to, here);
        if (here) this.#drop(here, to);
        from.streams.set(to.id, to);
        to.streams.set(from.id, from);
        for (const link of [`${from.id} ${to.id}`, `${to.id} ${from.id}`]) this.#renew(link);
      }
      from.onEvent({ kind: 'up', id: to.id, address, epoch: to.greeting.epoch });
      if (there !== to) to.onEvent({ kind: 'up', id: from.id, ...bootOf(from) });
    }
  }

  /** A new TCP connection neither waits for the messages that are stuck in the previous connection, nor delivers them. */
  #renew(link: string): void {
    this.#arrivals.delete(link);
    this.#connections.set(link, (this.#connections.get(link) ?? 0) + 1);
  }

  #send(from: Endpoint, to: string, message: PeerMessage): void {
    const peer = from.streams.get(to);
    if (!peer || !from.open) return;
    this.onSend(from.id, to, message);
    const key = `${from.id} ${to}`;
    const connection = this.#connections.get(key);
    for (let copy = 0; copy < this.copies; copy++) {
      if (this.drops(from.id, to, message)) continue;
      const { nowMs } = this.#timeline;
      const moreMs = this.#resendMs(key) + this.#carryMs(key, message);
      // TCP delivers messages in order, so a later message must not overtake a retransmitted one.
      const atMs = Math.max(nowMs + this.#delayMs() + moreMs, this.#arrivals.get(key) ?? 0);
      if (this.#losses.has(key) || this.#narrow.has(key)) this.#arrivals.set(key, atMs);
      this.#timeline.after(atMs - nowMs + this.lateness(from.id, to, message), () => {
        if (this.#off.has(hostOf(peer.greeting.address))) return;
        if (!peer.open || this.#cuts.has(key) || peer.streams.get(from.id) !== from) return;
        if (this.#connections.get(key) !== connection) return;
        this.onDeliver(from.id, to, message);
        peer.onEvent({ kind: 'message', from: from.id, message });
      });
    }
  }

  /** Delay of a message that TCP has to retransmit. The timeout starts at 200 ms and doubles with each loss (RFC 6298, section 5.5). */
  #resendMs(key: string): number {
    const share = this.#losses.get(key) ?? 0;
    let lateMs = 0;
    if (share === 0) return 0;
    for (let timeoutMs = 200; this.#random() < share && timeoutMs < 60_000; timeoutMs *= 2)
      lateMs += timeoutMs;
    return lateMs;
  }

  /** Delay of a message on a narrow link, including the time for the messages before it in the queue. */
  #carryMs(key: string, message: PeerMessage): number {
    const bytesPerSecond = this.#narrow.get(key);
    if (bytesPerSecond === undefined) return 0;
    const inner = message.message;
    const bytes = inner.kind === 'snapshot-chunk' ? inner.data.length : JSON.stringify(message).length;
    const { nowMs } = this.#timeline;
    const untilMs = Math.max(nowMs, this.#busyUntilMs.get(key) ?? 0) + (bytes / bytesPerSecond) * 1000;
    this.#busyUntilMs.set(key, untilMs);
    this.backlogBytesMax = Math.max(this.backlogBytesMax, ((untilMs - nowMs) * bytesPerSecond) / 1000);
    return untilMs - nowMs;
  }

  /** The kernel answers a TCP probe as long as the machine has power, even if its processes are frozen. */
  #probeTcp(from: Endpoint, address: string): void {
    this.#timeline.after(2 * this.#delayMs(), () => {
      const to = this.#listening.get(address);
      const links = to ? [`${from.id} ${to.id}`, `${to.id} ${from.id}`] : [];
      const lost = links.reduce((sum, link) => sum + (this.#losses.get(link) ?? 0), 0);
      const isSilent = this.#isSilent(from, to, address) || (lost > 0 && this.#random() < lost);
      this.#timeline.after(isSilent ? tcpProbeTimeoutMs : 0, () => {
        const outcome = isSilent ? 'silent' : to ? 'accepted' : 'refused';
        if (from.open) from.onEvent({ kind: 'tcp-probed', address, outcome });
      });
    });
  }

  #breakLater(self: Endpoint, peer: Endpoint, reason: 'reset' | 'closed'): void {
    this.#timeline.after(this.#delayMs(), () => {
      // A reset cannot cross a cut link. The peer has to detect the failure with probes.
      if (!this.isCut(self.id, peer.id)) this.#drop(peer, self, reason);
    });
  }

  #drop(side: Endpoint, peer: Endpoint, reason: 'reset' | 'closed' = 'reset'): void {
    if (!side.open || side.streams.get(peer.id) !== peer) return;
    side.streams.delete(peer.id);
    side.onEvent({ kind: 'down', id: peer.id, reason });
  }
}

function bootOf({ greeting: { address, epoch } }: Endpoint) {
  return { address, epoch };
}
