// The election state machine's inputs, effects and messages. The agent encodes the messages for the network.

import type { ClusterState } from '../model/state/cluster-state.ts';
import type { Command } from '../model/state/command.ts';
import type { Session } from '../model/state/sessions.ts';
import type { Entry } from './entry.ts';
import { proposalsMax } from './limits.ts';
import type { Configuration } from './quorum.ts';
import type { LogBase } from './raft-log.ts';
import type { Snapshot } from './snapshot.ts';

/** The fields that most messages share. */
export interface Envelope {
  /** The sender's cluster. The receiver drops messages from other clusters and reports a conflict. */
  readonly clusterId: string;
  readonly term: number;
}

/** Identifies a snapshot. Snapshots with the same index and checksum are identical. */
export interface SnapshotName {
  readonly index: number;
  /** CRC-32 of the snapshot, as 8 hex digits. */
  readonly checksum: string;
}

export type ElectionMessage =
  | (Envelope & {
      readonly kind: 'vote-request';
      readonly preVote: boolean;
      /** True if this election is part of a leadership transfer. If so, voters reply even though the leader is still alive. */
      readonly transfer: boolean;
      readonly lastLogIndex: number;
      readonly lastLogTerm: number;
    })
  | (Envelope & { readonly kind: 'vote-reply'; readonly preVote: boolean; readonly granted: boolean })
  /** Leadership transfer: the leader tells the receiver to start an election immediately (Raft dissertation, section 3.10). */
  | (Envelope & { readonly kind: 'timeout-now' })
  /** Tells a follower that it has lost log entries: it acknowledged entries up to `matchIndex`, but no longer has all of them. */
  | (Envelope & { readonly kind: 'log-lost'; readonly matchIndex: number })
  | (Envelope & {
      readonly kind: 'append-request';
      readonly prevLogIndex: number;
      readonly prevLogTerm: number;
      readonly entries: readonly Entry[];
      readonly commitIndex: number;
      /**
       * Number of the leader's heartbeat round. The reply includes this number, which the leader needs for quorum checks and read index
       * requests.
       */
      readonly round: number;
      /** The last round for which the leader has received this follower's reply. */
      readonly echo: number;
      /** The last round acknowledged by a quorum; 0 until the leader has committed an entry in its own term. */
      readonly confirmed: number;
    })
  | (Envelope & {
      readonly kind: 'append-reply';
      readonly success: boolean;
      /** On success: the last index known to match the leader's log. */
      readonly matchIndex: number;
      /** On failure: the index from which the leader should try again. */
      readonly conflictIndex: number;
      readonly round: number;
    })
  /** Offers a snapshot of all entries up to `index`, because the sender no longer has these entries in its log. */
  | (Envelope &
      SnapshotName & {
        readonly kind: 'snapshot-offer';
        /** Term of the entry at `index`. */
        readonly lastTerm: number;
        readonly bytes: number;
        /** True if the offer comes from the leader and doubles as a heartbeat. False if it is a neighbour's reply to a fetch request. */
        readonly leads: boolean;
        readonly round: number;
      })
  /** Requests a chunk of a snapshot, starting at `offset`. */
  | (SnapshotName & {
      readonly kind: 'snapshot-request';
      readonly clusterId: string;
      readonly offset: number;
    })
  | (SnapshotName & {
      readonly kind: 'snapshot-chunk';
      readonly clusterId: string;
      readonly offset: number;
      readonly data: Uint8Array;
    })
  /** Announces the sender's commit index to neighbours outside the Raft configuration. */
  | (Envelope & { readonly kind: 'commit-notice'; readonly commitIndex: number; readonly leader: string })
  /** Requests committed entries, starting at `nextIndex`. */
  | { readonly kind: 'fetch-request'; readonly clusterId: string; readonly nextIndex: number }
  | {
      readonly kind: 'fetch-reply';
      readonly clusterId: string;
      readonly prevLogIndex: number;
      readonly prevLogTerm: number;
      /** Committed entries only. */
      readonly entries: readonly Entry[];
      readonly commitIndex: number;
    };

export type MessageOf<Kind extends ElectionMessage['kind']> = Extract<ElectionMessage, { kind: Kind }>;

/** A message and its recipient. */
export interface Send {
  readonly to: string;
  readonly message: ElectionMessage;
}

/** What the membership layer reports about a member. */
export interface MemberAdvice {
  readonly id: string;
  readonly name: string;
  readonly alive: boolean;
  /** True if the member is dead or has left. */
  readonly gone: boolean;
  /** True for a machine that often leaves, such as a laptop. It votes only if an operator says so, or if it is alone. */
  readonly isTransient?: boolean;
  /** True from the beginning of an orderly shutdown until the member is back. */
  readonly isShuttingDown?: boolean;
  /** Identifies the hardware; empty if the machine has no serial number. */
  readonly machine: string;
  /** Address of the member's agent (HOST:PORT), unique in a tailnet. */
  readonly address: string;
  /** Empty while the member belongs to no cluster. */
  readonly clusterId: string;
  readonly clusterSize: number;
  /** True if the member holds a service role, which means that its cluster is in use. */
  readonly isServing: boolean;
  /** A problem affecting a live member, such as `degraded` or `disk-full`; empty if the member is healthy. */
  readonly problem: string;
  /** A long-term reason to prefer other nodes as voters, such as `wireless`; empty if there is none. */
  readonly weakLink: string;
  /** Highest cluster version that the member's agent supports. */
  readonly clusterVersion: number;
  /** IDs of the clusters from which the member's cluster was recovered. */
  readonly formerClusters: readonly string[] /** The tags that the member brings along when it is admitted; absent if it has none. */;
  readonly tags?: Readonly<Record<string, string>>;
  /** The operator's `site` tag; empty if it is not set. */
  readonly site: string;
}

export type ElectionInput =
  | { readonly kind: 'tick' }
  | { readonly kind: 'message'; readonly from: string; readonly message: ElectionMessage }
  /**
   * The latest membership report, which replaces the previous one. `awaitsStrangers` is true if there is a possible peer address that this
   * node has not reached yet.
   */
  | { readonly kind: 'advice'; readonly members: readonly MemberAdvice[]; readonly awaitsStrangers: boolean }
  /** The members to which this node has an open stream. Replaces the previous list. */
  | { readonly kind: 'neighbours'; readonly ids: ReadonlySet<string> }
  /** The peer `by` refused a connection and reported that an operator has removed this node from the cluster. */
  | { readonly kind: 'refused-as-removed'; readonly by: string }
  /** Asks the leader to commit `command`. */
  | ({ readonly kind: 'propose' } & Proposal)
  /** Several of them, which share one write (see {@link mergedInput}). */
  | { readonly kind: 'propose-all'; readonly proposals: readonly Proposal[] }
  /** The last `save` was slow. Must be the first input after that save. */
  | { readonly kind: 'slow-save'; readonly durationMs: number }
  /** Whether this machine is healthy enough to lead. */
  | { readonly kind: 'fitness'; readonly fit: boolean }
  /** Asks for confirmation that this node is still the leader (read index). */
  | { readonly kind: 'read'; readonly request: number }
  /** The stream to a member was reset, because the member's process exited or the connection broke. */
  | { readonly kind: 'lost'; readonly id: string }
  /** Transfers leadership to `target`, or to the most up-to-date voter if `target` is empty. */
  | { readonly kind: 'transfer'; readonly request: number; readonly target: string };

/** Outcome of a proposal, a read or a leadership transfer. `request` is the request number from the corresponding input. */
export interface Answer {
  readonly request: number;
  /** Index of the committed entry, or the read index; 0 if the request was refused. */
  readonly index: number;
  readonly refused?: string | undefined;
}

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** State to write atomically. The write must be durable before any later effect is performed. */
export interface Save {
  readonly clusterId: string;
  readonly term: number;
  readonly votedFor: string;
  readonly commitIndex: number;
  /** Entries from this index onwards are deleted before `entries` are added. A value of 0 means that nothing is deleted. */
  readonly truncateFrom: number;
  readonly entries: readonly Entry[];
  /** A new snapshot, and the new base of the log. The store deletes the entries up to that base. */
  readonly compaction?: { readonly snapshot: Snapshot; readonly base: LogBase } | undefined;
}

export type ElectionEffect =
  | { readonly kind: 'save'; readonly save: Save }
  /**
   * This node is leaving a cluster that has been superseded or whose voters have all left. The agent copies the log to a file, then clears
   * the log. `inFavourOf`: ID of the cluster to join instead; empty if there is none.
   */
  | { readonly kind: 'abandon'; readonly clusterId: string; readonly inFavourOf: string }
  | (Send & { readonly kind: 'send' })
  /** This node must stop participating in the cluster because it has been removed, runs an outdated agent, or has lost log entries. */
  | { readonly kind: 'expelled'; readonly reason: 'removed' | 'outgrown' | 'log-lost'; readonly text: string }
  | { readonly kind: 'role'; readonly role: Role; readonly term: number; readonly leader: string }
  | {
      readonly kind: 'applied';
      /** Index of the last entry applied to `state`. */
      readonly index: number;
      /** Empty if `state` comes from a snapshot. */
      readonly entries: readonly Entry[];
      readonly state: ClusterState;
      readonly configuration: Configuration;
    }
  /**
   * This node has applied every entry that was committed up to the time `baseMs`. The holder of an exclusive role uses `baseMs` to confirm
   * that it still holds the role.
   */
  | { readonly kind: 'lease'; readonly baseMs: number }
  | (Answer & { readonly kind: 'answer' })
  /** A notice for the operator. Duplicates are suppressed. */
  | {
      readonly kind: 'notice';
      readonly reason: 'founded' | 'waiting' | Conflict;
      readonly text: string;
    };

/** A conflict between nodes. Only an operator can resolve it. */
export type Conflict =
  'two-clusters' | 'foreign-cluster' | 'too-old' | 'unapproved' | 'log-lost' | 'false-message';

export interface Proposal {
  readonly request: number;
  readonly command: Command;
  readonly session?: Session;
}

/**
 * Returns one input that replaces two waiting ones; undefined if there is none. This is group commit (Raft dissertation, section 10.2.2).
 * With a write for each proposal, a burst would keep the leader from reading the answers to its heartbeats.
 */
export function mergedInput(first: ElectionInput, second: ElectionInput): ElectionInput | undefined {
  if (second.kind !== 'propose') return undefined;
  const earlier = first.kind === 'propose' ? [first] : first.kind === 'propose-all' && first.proposals;
  return earlier && earlier.length < proposalsMax
    ? { kind: 'propose-all', proposals: [...earlier, second] }
    : undefined;
}
