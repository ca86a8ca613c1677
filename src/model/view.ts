// Types for the cluster view that controllers read and the decisions they can request. The agent builds a new view after
// every change.

import type { Capability, Facts } from './facts.ts';
import type { OperationView } from './operations.ts';
import type { ServiceReport } from './report.ts';
import type { Assignment, ClusterState, Drain, SavedRecord } from './state/cluster-state.ts';
import type { CommandOf } from './state/command.ts';
import type { Storage } from './state/storage.ts';
import type { Upgrade, UpgradeProgress } from './state/upgrade.ts';
import type { Clocks } from './time.ts';

/** A member's state as seen by this agent. */
export type MemberState = 'alive' | 'suspect' | 'degraded' | 'dead' | 'left';

/** An admitted node, with its current membership state. */
export interface ViewNode {
  readonly id: string;
  readonly name: string;
  /** Index of the log entry that has admitted the node. */
  readonly admittedAt: number;
  /** IP address at which other nodes reach this node. */
  readonly ip: string;
  /** HOST:PORT of the node's agent; empty while the address is unknown. */
  readonly address: string;
  /** Only voters and learners receive the log from the leader, so only they can hold an exclusive role. */
  readonly standing: 'voter' | 'learner' | 'observer';
  readonly state: MemberState;
  /**
   * How long the member has been dead or gone, in milliseconds; 0 if it is neither. The count restarts when this node itself was out of
   * contact with the majority, because every other member looks dead from the wrong side of a partition. It also restarts when the
   * member is resumed.
   */
  readonly awayMs: number;
  readonly capabilities: readonly Capability[];
  readonly facts: Facts;
  /** The release of its agent. */
  readonly version?: string | undefined;
  /** Labels set by an operator. */
  readonly tags: Readonly<Record<string, string>>;
  readonly reports: readonly ServiceReport[];
  /** Set while the node accepts no new work. */
  readonly drain?: ViewDrain;
}

/** Why a node accepts no new work, and how far it has come (src/operations/reboot/README.md). */
export interface ViewDrain extends Drain {
  /** Set if the node is not going to stop. It then keeps its pods and its exclusive roles. */
  readonly isCordonOnly?: true;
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

/** The only source of cluster state for a controller. The committed parts are identical on all nodes at the same log index. */
export interface ClusterView extends Clocks {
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
  readonly storage: Storage;
  /**
   * For each service, the operator's settings and the index of the log entry that set them. Services that use their defaults are omitted.
   * A newer version may have stored them, so only the model reads them, with a function for each section such as `settingsIn`.
   */
  readonly settings: Readonly<Record<string, { readonly version: number; readonly settings: unknown }>>;

  /**
   * Whether the leader has confirmed within the last few seconds that this view includes every committed log entry.
   * False until the first confirmation after the agent has started. Always false on observers, which the leader does not contact.
   */
  readonly isCurrent: boolean;
  readonly operations: readonly OperationView[];
  readonly upgrade?: Upgrade;
  /** The latest committed requests of `clusterctl run`. */
  readonly runs: ClusterState['runs'];
  /** The most recent records of all services, each with the wall-clock time at which it was saved. */
  readonly serviceRecords: readonly SavedRecord[];
  /** Names of the encrypted secrets in the log. */
  readonly secretNames: readonly string[];
  readonly roleLease: RoleLeaseView;
  /** Decrypts a secret from the log. Returns undefined if there is no secret with that name. */
  readonly secret: (name: string) => Uint8Array | undefined;
  /** Returns a secret's public ID, or an empty string if there is no such secret. The ID changes when the secret is replaced. */
  readonly secretId: (name: string) => string;
}

/**
 * A change to the cluster state that a controller requests while running on the leader. The agent writes each decision as one log entry.
 */
export type Decision =
  /** Continues an upgrade for the members that it has ended without. */
  | (Pick<Upgrade, 'changes' | 'saved' | 'untilMs'> & {
      readonly kind: 'start-upgrade';
      readonly nodes: readonly string[];
    })
  /**
   * Generates `bytes` random bytes, encrypts them and stores them in the log as `name`. Has no effect if a secret with this name exists.
   */
  | { readonly kind: 'secret'; readonly name: string; readonly bytes: number }
  /** Encrypts and stores the given string, such as a certificate hash. */
  | { readonly kind: 'keep'; readonly name: string; readonly text: string }
  /** Changes a service's settings, but only if they are still those that the decision was made from. */
  | {
      readonly kind: 'configure';
      readonly service: string;
      /** The version of the settings to replace. Default: there are none yet. */
      readonly from?: number;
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
  | CommandOf<'change-storage'>
  | Omit<CommandOf<'open-operation'>, 'atMs'>
  | { readonly kind: 'steer-upgrade'; readonly id: number; readonly state: Upgrade['state'] }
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

/** A secret that an operator has given as text; empty if there is none. */
export const secretText = ({ secret }: ClusterView, name: string): string =>
  new TextDecoder().decode(secret(name));
