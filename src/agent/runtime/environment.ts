// Interfaces between the agent and the outside world: time, random numbers, peers and disks. The simulator has its own implementations.
import type { LogStore } from '../../election/log-store.ts';
import type { ElectionMessage } from '../../election/messages.ts';
import type { Host } from '../../host/host.ts';
import type { SignedClaim } from '../../membership/member.ts';
import type { MembershipMessage } from '../../membership/messages.ts';
import type { TcpProbeOutcome } from '../../membership/prober.ts';
import type { Seal } from '../../membership/seal.ts';
import type { TableStore } from '../../membership/table-store.ts';
import type { LogDisk } from '../storage/log-disk.ts';

export type PeerMessage =
  | { readonly layer: 'membership'; readonly message: MembershipMessage }
  | { readonly layer: 'election'; readonly message: ElectionMessage };

/** Why a connection to a peer failed. `refused` means that the remote machine is reachable, but nothing is listening on the port. */
export type UnreachableReason =
  | 'no-answer'
  | 'refused'
  | 'key-refused'
  /** This node has only an old cluster key or a ticket, and the peer did not give it the current key. */
  | 'old-key'
  | 'clock'
  /** The tailnet device at this address is not allowed to be a peer. */
  | 'device'
  /** The peer's tailnet device does not match the device named in its Hello message or its member record. */
  | 'other-device'
  | 'protocol'
  | 'duplicate'
  /** The peer has proved that a newer instance of this node (one with a higher boot epoch) is also running. */
  | 'superseded'
  /** The peer reports that an operator has removed this node from the cluster. */
  | 'removed';

/** A failed connection. */
export interface PeerRefusal {
  readonly address: string;
  readonly reason: UnreachableReason;
  readonly detail: string;
  /** Peer id authenticated in the handshake; empty if the connection failed before authentication. */
  readonly id?: string;
}

export type TransportEvent =
  /** A stream to `id` is open. Also sent when this node dials `address` and reaches a peer that is already connected. */
  | { readonly kind: 'up'; readonly id: string; readonly address: string; readonly epoch: number }
  | { readonly kind: 'down'; readonly id: string; readonly reason: 'reset' | 'closed' }
  /** This node could not connect to a peer. */
  | (PeerRefusal & { readonly kind: 'unreachable' })
  /** This node rejected a connection. */
  | (PeerRefusal & { readonly kind: 'turned-away' })
  | { readonly kind: 'own-address'; readonly address: string }
  /** This node is already connected to a newer instance of peer `id`, so it rejected a connection from the older one. */
  | { readonly kind: 'outdated'; readonly id: string; readonly address: string; readonly epoch: number }
  /** Another process uses this node's identity, for example because the disk was cloned. */
  | { readonly kind: 'duplicate-identity'; readonly address: string; readonly epoch: number }
  | { readonly kind: 'tcp-probed'; readonly address: string; readonly outcome: TcpProbeOutcome }
  | { readonly kind: 'message'; readonly from: string; readonly message: PeerMessage };

/** The first message on a stream, in which a node introduces itself. */
export interface Greeting {
  readonly epoch: number;
  /** Random per-boot value that distinguishes this process from a clone with the same epoch. */
  readonly boot: string;
  readonly name: string;
  /** HOST:PORT on which the node listens. */
  readonly address: string;
  readonly device?: string;
  readonly record?: SignedClaim;
}

/**
 * Streams to peers over mTLS, at most one for each pair of nodes. Implemented by `GrpcPeerTransport` in src/agent/peers/transport.ts, and
 * tested by test/unit/contract/transport.suite.ts.
 */
export interface PeerTransport {
  /** Starts listening and emitting events. Rejects with a StartError if it cannot listen on the address. */
  open(greeting: Greeting, onEvent: (event: TransportEvent) => void): Promise<void>;
  /** Makes one connection attempt. The result arrives as an event. */
  dial(address: string): void;
  /** Opens a TCP connection and closes it without starting a TLS handshake. The result arrives as an event within `tcpProbeTimeoutMs`. */
  probeTcp(address: string): void;
  /** Closes the stream to `id`. The peer sees `closed`, not `reset`. No event is emitted on this node. */
  disconnect(id: string): void;
  /** Like {@link disconnect}, but also closes all other connections from `id`. */
  expel(id: string): void;
  /** Sends a message. Drops the message if there is no stream or the send buffer is full. Delivered messages arrive in order. */
  send(to: string, message: PeerMessage): void;
  /** Replaces the listen address with `address` (HOST:PORT). On failure, keeps the old address and rejects with a StartError. */
  move(address: string): Promise<void>;
  close(): Promise<void>;
}

export interface Environment {
  /** Monotonic time, in milliseconds since an arbitrary starting point. */
  nowMs(): number;
  /** Wall-clock time, in milliseconds since 1970. Use only for display and for deadlines shared with other nodes or users. */
  wallMs(): number;
  random(): number;
  secretBytes(count: number): Uint8Array;
  /**
   * Calls `run` once after `delayMs`, but first delivers all messages that have arrived by then. Otherwise, a peer could be considered
   * unresponsive while its response is waiting in a socket. The returned function cancels the timer.
   */
  setTimer(delayMs: number, run: () => void): () => void;
  readonly seal: Seal;
  readonly transport: PeerTransport;
  readonly tableStore: TableStore;
  readonly logStore: LogStore;
  readonly logDisk: LogDisk;
  readonly host: Host;
}
