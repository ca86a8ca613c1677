// The replicated cluster state: the result of all commands in the Raft log. It is immutable, so `applyCommand` returns a new state.
import { z } from 'zod';
import { votersWanted } from '../limits.ts';
import type { Operation } from '../operations.ts';
import { operationShape } from '../operations.ts';
import type { ServiceRecord } from './command.ts';
import { formerStorage } from './migrations.ts';
import type { Sessions } from './sessions.ts';
import {
  count,
  drainPhase,
  recordedEvent,
  run,
  serviceRecord,
  settings,
  table,
  text,
  texts,
} from './shapes.ts';
import { type Storage, storageShape } from './storage.ts';
import { type Upgrade, upgradeShape } from './upgrade.ts';

export interface AdmittedNode {
  readonly id: string;
  /** Unique in the cluster; chosen when the node is admitted. */
  readonly name: string;
  /** Log index of the entry that admitted the node. */
  readonly admittedAt: number;
  /** Set once an operator has changed the name. */
  readonly isRenamed?: true;
}

export interface Assignment {
  readonly service: string;
  readonly role: string;
  readonly node: string;
  /** Fencing token: log index of the entry that assigned the role. */
  readonly token: number;
  /** Set for an exclusive role, which only one node holds at a time. */
  readonly exclusive?: true;
  /** The previous holder and its token; absent for the first holder. */
  readonly former?: { readonly node: string; readonly token: number };
}

/** Details of a drained node, which does not accept new work. */
export interface Drain {
  /** All reasons in one line. For display only. */
  readonly reason: string;
  /** Wall-clock time at which the remaining work is moved to other nodes, where possible. If 0, the work is never moved. */
  readonly requeueAtMs: number;
  /** Log index of the entry that began the drain. */
  readonly id: number;
  /** The reasons, keyed by their owner, such as `operator` or `health`. */
  readonly reasons: Readonly<Record<string, string>>;
  readonly phase: 'draining' | 'drained';
}

/** An operator's settings for a service. */
export interface ServiceSettings {
  /** Log index of the entry that last changed these settings. */
  readonly version: number;
  readonly settings: Readonly<Record<string, unknown>>;
}

/** Records that an operator recovered this cluster from one node of an earlier cluster. */
export interface Recovery {
  readonly formerId: string;
  /** The node whose log was used. */
  readonly node: string;
  /** Log index at which the recovered cluster starts. */
  readonly index: number;
  /** Wall-clock time of the recovery. For display only. */
  readonly atMs: number;
}

export interface SavedRecord extends ServiceRecord {
  readonly service: string;
  /** Wall-clock time at which the record was saved. For display only. */
  readonly atMs: number;
}

/** A ticket lets one machine join without the cluster key. */
export interface Ticket {
  /** The ticket's secret, encrypted with the cluster key. */
  readonly sealed: string;
  /** Wall-clock time at which the ticket expires. */
  readonly untilMs: number;
  /** The node that has used the ticket; absent while it is unused. */
  readonly node?: string;
}

/**
 * Describes the current cluster key, if an operator has replaced the original key. A node whose key does not match `id` is using an old
 * key.
 */
export interface ClusterKeyChange {
  readonly id: string;
  /**
   * The old keys, encrypted with the current key. They are kept because members that were offline during the replacement still use an old
   * key.
   */
  readonly former: string;
}

export interface HistoryEntry {
  /** Wall-clock time on the node that sent the command, in milliseconds since the Unix epoch. */
  readonly atMs: number;
  /** Name of the event, such as `member.failed`, or `operator.drain` for an operator's command. */
  readonly event: string;
  readonly level: 'info' | 'warn' | 'error';
  /** Name of the affected member; empty if there is none. */
  readonly member: string;
  readonly message: string;
  readonly service?: string;
  /** The operator; empty for events that the leader observed. */
  readonly by: string;
}

export interface ClusterState {
  /** The cluster version. Every admitted node supports it, and the leader never proposes a command that requires a higher version. */
  readonly clusterVersion: number;
  readonly clusterId: string;
  readonly clusterName: string;
  readonly founder: string;
  readonly nodes: Readonly<Record<string, AdmittedNode>>;
  /** Maps the ID of each removed node to the log index of its removal. The leader never admits these IDs again. */
  readonly removed: Readonly<Record<string, number>>;
  /** All past recoveries of this cluster, oldest first. */
  readonly recoveries: readonly Recovery[];
  readonly sessions: Sessions;
  readonly voting: {
    /** Target number of voters. A small cluster may have fewer voters. */
    readonly wanted: number;
    readonly overrides: Readonly<Record<string, VoterOverride>>;
  };
  readonly assignments: readonly Assignment[];
  /**
   * Exclusive assignments that ended without a new holder. The previous holder might not know yet that it has lost the role. This record
   * lets the next holder wait until the previous one has stopped.
   */
  readonly vacant: readonly Assignment[];
  /** The copies of the replicated shared folders; absent if the cluster has never had any. */
  readonly storage?: Storage;
  /** The drained nodes, keyed by node ID. */
  readonly drains: Readonly<Record<string, Drain>>;
  /** The sections of the configuration (config.ts). A section without an entry has its defaults. */
  readonly settings: Readonly<Record<string, ServiceSettings>>;
  /**
   * Maps each service to the log index of its latest `forget-service` entry. That entry invalidates all data that the service stored
   * earlier.
   */
  readonly forgotten: Readonly<Record<string, number>>;
  /** Encrypted secrets, keyed by name. Each value contains a nonce and the ciphertext, in base64. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Absent until an operator replaces the cluster key for the first time. */
  readonly clusterKey?: ClusterKeyChange;
  /** Tickets, keyed by the ID of their secret. */
  readonly tickets: Readonly<Record<string, Ticket>>;
  /** `required`: a new node needs an operator's approval or a ticket to join. `nodes`: nodes that are approved but not yet admitted. */
  readonly approval: { readonly required: boolean; readonly nodes: readonly string[] };
  readonly operations: readonly Operation[];
  /** The latest upgrade; absent before the first. */
  readonly upgrade?: Upgrade;
  /** The latest requests of `clusterctl run`. */
  readonly runs: readonly z.infer<typeof run>[];
  /** Oldest first. */
  readonly serviceRecords: readonly SavedRecord[];
  /** Oldest first. */
  readonly history: readonly HistoryEntry[];
}

/** The highest cluster version that this agent supports. */
export const clusterVersionMax = 1;

export const emptyState: ClusterState = {
  clusterVersion: 1,
  clusterId: '',
  clusterName: '',
  founder: '',
  nodes: {},
  removed: {},
  recoveries: [],
  sessions: [],
  voting: { wanted: votersWanted, overrides: {} },
  assignments: [],
  vacant: [],
  drains: {},
  settings: {},
  forgotten: {},
  secrets: {},
  tickets: {},
  approval: { required: false, nodes: [] },
  operations: [],
  runs: [],
  serviceRecords: [],
  history: [],
};

const assignment = z.object({
  service: text,
  role: text,
  node: text,
  token: count,
  exclusive: z.literal(true).exactOptional(),
  former: z.object({ node: text, token: count }).exactOptional(),
});
const drain = z.object({
  reason: text,
  requeueAtMs: count,
  id: count,
  reasons: table(text),
  phase: drainPhase,
});

/** Must accept every state that valid commands can produce. Otherwise, a node could not load its own snapshot. */
export const stateShape = z.object({
  clusterVersion: count,
  clusterId: text,
  clusterName: text,
  founder: text,
  nodes: table(
    z.object({ id: text, name: text, admittedAt: count, isRenamed: z.literal(true).exactOptional() }),
  ),
  removed: table(count),
  recoveries: z.array(z.object({ formerId: text, node: text, index: count, atMs: count })),
  sessions: z.array(z.object({ client: text, seq: count, index: count, refused: text })),
  voting: z.object({ wanted: count, overrides: table(z.enum(['always', 'never'])) }),
  assignments: z.array(assignment),
  vacant: z.array(assignment),
  storage: storageShape.exactOptional(),
  drains: table(drain),
  settings: table(z.object({ version: count, settings })),
  forgotten: table(count),
  secrets: table(text),
  clusterKey: z.object({ id: text, former: text }).exactOptional(),
  tickets: table(z.object({ sealed: text, untilMs: count, node: text.exactOptional() })),
  approval: z.object({ required: z.boolean(), nodes: texts }),
  operations: z.array(operationShape),
  upgrade: upgradeShape.exactOptional(),
  runs: z.array(run),
  serviceRecords: z.array(serviceRecord.extend({ service: text, atMs: count })),
  history: z.array(recordedEvent.extend({ by: text })),
}) satisfies z.ZodType<ClusterState>;

/** A state that needs a migration. */
export const formerStateShape = stateShape.extend({ storage: formerStorage.exactOptional() });

/** Checks every field of a state, and keeps those that only newer agents know. */
export function isClusterState(value: unknown): value is ClusterState {
  return stateShape.safeParse(value).success;
}

/** Returns the state of a snapshot in the present form; undefined if this version does not know its format. */
export const stateFrom = (value: unknown): ClusterState | undefined =>
  isClusterState(value) ? value : formerStateShape.safeParse(value).data;

/** An operator's override, which forces a node to be a voter or a non-voter. */
export type VoterOverride = 'always' | 'never';
