// Types for the cluster view that integrations read and the decisions they can request. The agent builds a new view after
// every change.

/** A member's state as seen by this agent. */
export type MemberState = 'alive' | 'suspect' | 'degraded' | 'dead' | 'left';

/** A node's own report on one of its roles. Gossiped in the node's member record. */
export interface ServiceReport {
  readonly service: string;
  readonly role: string;
  /** Fencing token (log index) of the role assignment being reported on. */
  readonly token: number;
  /**
   * `draining`: the node accepts no new work, and some work is still running. `drained`: no work is left. `released`: this node has
   * stopped all work for the role, because the assignment with this `token` moved the role away, or because its agent stops. `absent`: the software for the role
   * is not installed, which is not an error. An absent role has no assignment, so its `token` is 0.
   */
  readonly state: 'starting' | 'ready' | 'draining' | 'drained' | 'failing' | 'released' | 'absent';
  /** The step that is running or has failed; empty when the role is ready. */
  readonly step: string;
  /**
   * Reason code, such as `slurmctld-missing`; empty if there is no problem. A ready role can also have a reason code, which then indicates
   * a non-fatal problem.
   */
  readonly reason: string;
  /** One-line description of the problem and how to fix it; may be empty. */
  readonly detail: string;
  /** Public ID of the service key in use. The ID reveals nothing about the key. */
  readonly keyId?: string;
  /** Version of the settings in use (`ClusterView.settings`); 0 for the defaults. */
  readonly settingsVersion?: number;
  /** Machine-readable facts, such as `ca=...`, that this node reports for the leader to use in its decisions. */
  readonly evidence?: readonly string[];
  /** The drain of this node that was in force when the node made the observation; absent if there was none. */
  readonly drainId?: number;
}

/** An admitted node, with its current membership state. */
export interface ViewNode {
  readonly id: string;
  readonly name: string;
  /** IP address at which other nodes reach this node. */
  readonly ip: string;
  /** HOST:PORT of the node's agent; empty while the address is unknown. */
  readonly address: string;
  /** Only voters and learners receive the log from the leader, so only they can hold an exclusive role. */
  readonly standing: 'voter' | 'learner' | 'observer';
  readonly state: MemberState;
  /**
   * How long the member has been dead or gone, in milliseconds; 0 if it is neither. The count restarts when this node itself was out of
   * contact with the majority, because every other member looks dead from the wrong side of a partition.
   */
  readonly awayMs: number;
  /** Capabilities detected by the node's agent, such as `slurm-controller`, `slurm-worker`, `cores=8`, `memory-mib=7950`. */
  readonly capabilities: readonly string[];
  /** Labels set by an operator. */
  readonly tags: Readonly<Record<string, string>>;
  readonly reports: readonly ServiceReport[];
  /** Set while the node accepts no new work. */
  readonly drain?: Drain;
}

/** Why a node accepts no new work, and how far it has come (availability/README.md). */
export interface Drain {
  /** Identifies the drain; absent before cluster version 3. */
  readonly id?: number;
  /** All reasons in one line. */
  readonly reason: string;
  /** The reasons, keyed by owner: `operator`, `reboot`, or the name of an integration. Absent if only an operator has a reason. */
  readonly reasons?: Readonly<Record<string, string>>;
  /** Set if the node is not going to stop. It then keeps its pods and its exclusive roles. */
  readonly isCordonOnly?: true;
  /** Wall-clock time at which work that is still running moves to other nodes; 0 for never. */
  readonly requeueAtMs: number;
  /** As committed by the leader; absent before cluster version 3. */
  readonly phase?: 'draining' | 'drained';
}

/** A committed assignment of a service role to a node. */
export interface Assignment {
  readonly service: string;
  readonly role: string;
  readonly node: string;
  /** Fencing token: the log index of the assignment, so a newer assignment has a larger token. */
  readonly token: number;
  /** Set for an exclusive role, which only one node holds at a time. */
  readonly exclusive?: true;
  /** The previous holder and the token of its assignment; absent if the role had no holder before. */
  readonly former?: { readonly node: string; readonly token: number };
}

/**
 * The role lease limits how long this node is allowed to run its exclusive roles. The methods return current values even if the view is
 * outdated. Integrations check the lease immediately before and after each action.
 */
export interface RoleLeaseView {
  /** Milliseconds until the lease expires; 0 if the node must not run an exclusive role. */
  leftMs(): number;
  /** Whether the assignment with this token is still valid in the latest cluster state that this node has received. */
  stands(token: number): boolean;
  /** Milliseconds since this process learned of the assignment with this token. */
  knownForMs(token: number): number;
  /** True once the previous holder has reported that it has stopped all work for the role. */
  hasReleased(assignment: Assignment): boolean;
}

/** A committed record of an operation that the leader coordinates on one node. A new leader can resume the operation. */
export interface OperationView {
  /** Log index of the entry that opened the operation. */
  readonly id: number;
  readonly kind: 'join' | 'leave' | 'recover' | 'reboot';
  readonly service: string;
  readonly role: string;
  readonly node: string;
  readonly token: number;
  /** A parameter of the operation, such as the name of a snapshot. */
  readonly argument?: string;
  readonly steps: readonly {
    readonly name: string;
    readonly state: 'pending' | 'running' | 'done' | 'failed';
    readonly detail: string;
  }[];
  readonly outcome: 'running' | 'done' | 'failed';
  readonly reason: string;
}

/** One member's part in an upgrade. upgrade/README.md describes the steps. */
export interface UpgradeProgress {
  readonly step:
    | 'download'
    | 'queued'
    | 'busy'
    | 'drain'
    | 'evacuate'
    | 'install'
    | 'reboot'
    | 'check'
    | 'confirm'
    | 'rollback'
    | 'failed'
    | 'done';
  /** Whether the member's turn includes a drain and a reboot. */
  readonly reboots: boolean;
  /** Why the member has failed, or was skipped. */
  readonly detail: string;
  /** The leader's wall-clock time when the step began. */
  readonly atMs: number;
  /** Log index of the entry that began the latest download or installation. The member's reports name it. */
  readonly token: number;
}

export interface UpgradeView {
  /** Log index of the entry that started the upgrade. */
  readonly id: number;
  readonly atMs: number;
  readonly state: 'running' | 'paused' | 'failed' | 'aborted' | 'done';
  /** The frozen versions. `from` is empty for a new package. `members` are the names of the members that found this change. */
  readonly changes: readonly {
    readonly name: string;
    readonly from: string;
    readonly to: string;
    /** Such as `debian 13 amd64`. */
    readonly platform: string;
    readonly members: readonly string[];
  }[];
  /** Where the services have saved their state, for people. */
  readonly saved: readonly string[];
  /** Wall-clock time at which the window of a scheduled upgrade closes; otherwise 0. */
  readonly untilMs: number;
  /** Keyed by node ID. */
  readonly members: Readonly<Record<string, UpgradeProgress>>;
}

/** The only source of cluster state for an integration. The committed parts are identical on all nodes at the same log index. */
export interface ClusterView {
  readonly clusterId: string;
  /**
   * IDs of the clusters that this cluster was recovered from. Any data that a machine still has from those clusters is treated as this
   * cluster's data.
   */
  readonly formerClusters: readonly string[];
  /** Maps each service to the log index at which an operator last discarded the service's data. */
  readonly forgotten: Readonly<Record<string, number>>;
  readonly clusterName: string;
  /** The current cluster version. Every member's agent supports this version. */
  readonly clusterVersion: number;
  readonly self: { readonly id: string; readonly name: string; readonly ip: string };
  /** Admitted nodes, sorted by ID. */
  readonly nodes: readonly ViewNode[];
  readonly assignments: readonly Assignment[];
  /**
   * For each service, the operator's settings and the index of the log entry that set them. Services that use their defaults are omitted.
   */
  readonly settings: Readonly<Record<string, { readonly version: number; readonly settings: unknown }>>;
  /** This node's wall-clock time, in milliseconds since the Unix epoch. */
  readonly wallMs: number;
  /**
   * Whether the leader has confirmed within the last few seconds that this view includes every committed log entry.
   * False until the first confirmation after the agent has started. Always false on observers, which the leader does not contact.
   */
  readonly isCurrent: boolean;
  readonly operations: readonly OperationView[];
  readonly upgrade?: UpgradeView;
  /** The latest committed requests of `clusterctl run`. */
  readonly runs?: readonly {
    readonly id: string;
    readonly script: string;
    readonly nodes: readonly string[];
    readonly timeoutS: number;
    readonly atMs: number;
  }[];
  /** The most recent records of all services, each with the wall-clock time at which it was saved. */
  readonly serviceRecords: readonly (ServiceRecord & { readonly service: string; readonly atMs: number })[];
  /** Names of the encrypted secrets in the log. */
  readonly secretNames: readonly string[];
  readonly roleLease: RoleLeaseView;
  /** Decrypts a secret from the log. Returns undefined if there is no secret with that name. */
  readonly secret: (name: string) => Uint8Array | undefined;
  /** Returns a secret's public ID, or an empty string if there is no such secret. The ID changes when the secret is replaced. */
  readonly secretId: (name: string) => string;
}

/**
 * A change to the cluster state that an integration requests while running on the leader. The agent writes each decision as one log entry.
 */
export type Decision =
  /**
   * Generates `bytes` random bytes, encrypts them and stores them in the log as `name`. Has no effect if a secret with this name exists.
   */
  | { readonly kind: 'secret'; readonly name: string; readonly bytes: number }
  /** Encrypts and stores the given string, such as a certificate hash. */
  | { readonly kind: 'keep'; readonly name: string; readonly text: string }
  /** Changes a service's settings, but only if the service is still using the defaults. */
  | {
      readonly kind: 'configure';
      readonly service: string;
      readonly settings: Readonly<Record<string, unknown>>;
    }
  /** Sets or lifts one owner's reason for a node to accept no new work. */
  | {
      readonly kind: 'drain';
      readonly node: string;
      readonly owner: string;
      readonly reason: string;
      readonly requeueAtMs: number;
    }
  | { readonly kind: 'resume'; readonly node: string; readonly owner: string }
  | {
      readonly kind: 'advance-drain';
      readonly node: string;
      readonly id: number;
      readonly phase: 'draining' | 'drained';
    }
  | { readonly kind: 'assign'; readonly service: string; readonly role: string; readonly node: string }
  /** Removes a role assignment, if it still has this token. */
  | {
      readonly kind: 'revoke';
      readonly service: string;
      readonly role: string;
      readonly node: string;
      readonly token: number;
    }
  /** Moves an exclusive role to another node. `from` is the token of the role's last assignment, or 0 if there is no such assignment. */
  | {
      readonly kind: 'move';
      readonly service: string;
      readonly role: string;
      readonly node: string;
      readonly from: number;
    }
  | {
      readonly kind: 'open-operation';
      readonly operation: OperationView['kind'];
      readonly service: string;
      readonly role: string;
      readonly node: string;
      readonly token: number;
      readonly steps: readonly string[];
      readonly argument?: string;
    }
  | { readonly kind: 'steer-upgrade'; readonly id: number; readonly state: UpgradeView['state'] }
  | ({ readonly kind: 'advance-upgrade'; readonly id: number; readonly node: string } & Pick<
      UpgradeProgress,
      'step' | 'reboots' | 'detail'
    >)
  | {
      readonly kind: 'advance-operation';
      readonly id: number;
      /** Replaces the states of all steps. */
      readonly steps: OperationView['steps'];
      readonly outcome: OperationView['outcome'];
      readonly reason: string;
    };

/** A record that a service publishes to all members. Only the most recent records are kept in the cluster state. */
export interface ServiceRecord {
  /** A later record with the same key replaces this one. */
  readonly key: string;
  /** Name and message of the event that each member reports when the record is added. */
  readonly event: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, string | number>>;
}

/** An agent that listens on localhost, such as one in a test, runs no jobs and leaves its machine alone. */
export const isOnLoopback = ({ self }: ClusterView) => /^(127\.|::1$|localhost$)/.test(self.ip);

/** A secret that an operator has given as text; empty if there is none. */
export const secretText = ({ secret }: ClusterView, name: string): string =>
  new TextDecoder().decode(secret(name));
