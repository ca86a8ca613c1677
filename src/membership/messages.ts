// The membership state machine's inputs and effects, and the messages between members. The agent encodes the messages.
import type { CarriedRecord, MemberDescription, MemberRecord } from './member.ts';
import type { TcpProbeOutcome } from './prober.ts';

export type MembershipMessage =
  | {
      readonly kind: 'ping';
      readonly seq: number;
      /** Digest of the sender's table. */
      readonly digest: number;
      /** The sender's measurements of the link: the round-trip time in milliseconds (0 if unknown), and the fraction of lost probes. */
      readonly rttMs: number;
      readonly loss: number;
      readonly records: readonly CarriedRecord[];
    }
  | {
      readonly kind: 'ack';
      readonly seq: number;
      readonly digest: number;
      readonly records: readonly CarriedRecord[];
    }
  /** Asks for an indirect probe of `subject`. */
  | { readonly kind: 'ping-request'; readonly seq: number; readonly subject: string }
  /** Result of an indirect probe. `reached: false` is the negative acknowledgement (NACK) from the Lifeguard paper. */
  | {
      readonly kind: 'ping-report';
      readonly seq: number;
      readonly subject: string;
      readonly reached: boolean;
    }
  /**
   * Gossip, or an anti-entropy response. `buckets` lists the buckets that have been sent in full. The receiver replies with any
   * records in those buckets that the sender lacks. In gossip messages, `buckets` is empty.
   */
  | {
      readonly kind: 'records';
      readonly records: readonly CarriedRecord[];
      readonly buckets: readonly number[];
    }
  /** Starts anti-entropy. Carries the per-bucket digests of the sender's table. */
  | { readonly kind: 'buckets'; readonly digests: readonly number[] }
  /** Warns the receiver that a process with an earlier boot epoch is using the receiver's identity. */
  | { readonly kind: 'duplicate-identity'; readonly epoch: number; readonly address: string };

export type MembershipInput =
  /** Sent at the time returned by `nextWakeMs`. */
  | { readonly kind: 'tick' }
  /** A stream to `id` has opened. `epoch` is that member's boot counter. */
  | { readonly kind: 'up'; readonly id: string; readonly address: string; readonly epoch: number }
  /** The stream to `id` has ended. The reason is `reset` if the stream failed, or `closed` if either side closed it deliberately. */
  | { readonly kind: 'down'; readonly id: string; readonly reason: 'reset' | 'closed' }
  /** A second process is using the identity `id`. Its boot epoch is earlier than that of the process that is already connected. */
  | { readonly kind: 'outdated'; readonly id: string; readonly address: string; readonly epoch: number }
  /** A connection attempt failed. `refused` means that the machine is up but nothing is listening on the port. */
  | { readonly kind: 'unreachable'; readonly address: string; readonly refused: boolean }
  | { readonly kind: 'tcp-probed'; readonly address: string; readonly outcome: TcpProbeOutcome }
  /** This node has dialled one of its own addresses. */
  | { readonly kind: 'own-address'; readonly address: string }
  | { readonly kind: 'message'; readonly from: string; readonly message: MembershipMessage }
  /** This node's description has changed. */
  | { readonly kind: 'describe'; readonly change: Partial<MemberDescription> }
  /** Addresses to dial in order to find new peers. Replaces the previous list. */
  | { readonly kind: 'candidates'; readonly addresses: readonly string[] }
  /**
   * `streams` lists the members to which Raft needs a stream. `members` lists the admitted members, whose records are never deleted. Both
   * lists replace the previous ones.
   */
  | { readonly kind: 'hold'; readonly streams: readonly string[]; readonly members: readonly string[] }
  | { readonly kind: 'leave' };

export type MembershipEffect =
  | { readonly kind: 'send'; readonly to: string; readonly message: MembershipMessage }
  | { readonly kind: 'dial'; readonly address: string }
  /** Opens a bare TCP connection and closes it, to see whether the machine is up. The result arrives as `tcp-probed`. */
  | { readonly kind: 'tcp-probe'; readonly address: string }
  /** Closes the stream to a member. */
  | { readonly kind: 'disconnect'; readonly id: string }
  /** Saves records in the table store. Nothing needs to wait for the write, because the store is only a cache. */
  | { readonly kind: 'save'; readonly records: readonly MemberRecord[] }
  | { readonly kind: 'forget'; readonly id: string }
  | { readonly kind: 'changed'; readonly before: MemberRecord | undefined; readonly after: MemberRecord }
  /** This node has refuted reports from other members that it had failed. */
  | { readonly kind: 'refuted'; readonly accusers: readonly string[] }
  /** A record or accusation from a peer was rejected. */
  | { readonly kind: 'rejected'; readonly from: string; readonly subject: string; readonly reason: Rejection }
  /** This node was stalled for `durationMs`. Failure detection ignores any silence from other members during that time. */
  | { readonly kind: 'lapsed'; readonly durationMs: number }
  /**
   * Two processes are running with the same identity because a disk was cloned or restored from a backup. `yields` is true if this node
   * must stop.
   */
  | {
      readonly kind: 'duplicate-identity';
      readonly id: string;
      readonly epoch: number;
      readonly address: string;
      readonly yields: boolean;
    };

/** Why a record or accusation was rejected. */
export type Rejection =
  | 'oversized'
  | 'malformed'
  | 'absurd'
  | 'wrong-key'
  | 'bad-signature'
  | 'forged-accusation'
  | 'forgotten'
  | 'table-full';
