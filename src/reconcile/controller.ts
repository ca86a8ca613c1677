// The interface between the agent and the controllers and integrations that it runs.

import type { Host } from '../host/host.ts';
import type { Availability } from '../model/availability.ts';
import type { Capability, Facts } from '../model/facts.ts';
import type { FilePlan } from '../model/file-plan.ts';
import type { ServiceReport } from '../model/report.ts';
import type { Refused } from '../model/schema.ts';
import type { Assignment } from '../model/state/cluster-state.ts';
import type { ClusterView, Decision } from '../model/view.ts';
import type { RequestHandlers } from './counterparts.ts';

/** A group of a service's roles that a node reconciles sequentially. */
export interface RoleGroup {
  readonly name: string;
  /** Set for housekeeping that carries out no command and may take minutes. The member's observed generation does not wait for it. */
  readonly isBackground?: true;
  /** True if the group needs another pass soon, even if it reports no problem. */
  needsPassSoon?(): boolean;
  /**
   * Whether a change of this report of another member or group needs a pass. It is asked only about reports for the group's own service. Those of
   * the holder of its exclusive role always do.
   */
  follows?(report: ServiceReport): boolean;
  /** Milliseconds until the next pass while all is well, for a group whose passes are expensive. */
  restMs?(): number;
  /** Returns a text that changes when a pass is needed, such as the PIDs of the group's daemons. Runs often, so it must not start a program. */
  watch?(host: Host): Promise<string>;
  /**
   * Runs one pass over the group's roles on this node. Resolves with a report for each role. `onReport` receives reports while the pass is
   * still running.
   */
  pass(
    host: Host,
    view: ClusterView,
    onReport: (report: ServiceReport) => void,
  ): Promise<readonly ServiceReport[]>;
}

/** A randomly generated secret stored in the log. */
export interface SecretKey {
  /** Name in the log, such as `slurm/munge.key`. */
  readonly name: string;
  readonly bytes: number;
  /** Roles that use the secret; absent if all roles do. */
  readonly roles?: readonly string[];
}

/** Checks a section of the configuration before it is committed. */
export interface SettingsValidator {
  /** Set if every member applies the settings. Otherwise, only the holder of the exclusive role applies them. */
  readonly onEveryMember?: true;
  /** Validates `wanted` as far as possible on this machine. `view` has the present settings. Has no side effects. */
  validate(
    host: Host,
    view: ClusterView,
    wanted: unknown,
    context?: ChangeContext,
  ): Promise<Validated | Refused>;
  /** Returns the disruptions if the members get the tags that they have in `next`. Has no side effects. */
  retagged?(host: Host, view: ClusterView, next: ClusterView): Promise<readonly string[]>;
}

export interface ChangeContext {
  /** Whether the settings come from a backup. */
  readonly isRestored: boolean;
  /** Set if the settings will not be committed. */
  readonly isDryRun?: boolean;
  /** The storage of the shared folders after the change; absent if it is unknown. */
  readonly storage?: string;
  /** The packages that every member will have after the change. */
  readonly packages: readonly string[];
}

export interface Validated {
  /** The settings to save in the log. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** The settings that must be encrypted instead, keyed by the name of the secret. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Human-readable list of changes. */
  readonly changes: readonly string[];
  /** What the operator must confirm first. Each text continues "This will", such as `terminate 2 jobs`. */
  readonly disruptions?: readonly string[];
  /** Set if the change moves users' files, or gives them another owner. */
  readonly plan?: FilePlan;
}

/** Keeps one thing true. A controller implements only what it needs. */
export interface Controller extends Availability {
  /** The groups are reconciled in parallel, so a role that is waiting delays only its own group. */
  readonly roleGroups?: readonly RoleGroup[];
  /** Validates the section of the configuration that has the controller's name. */
  readonly settings?: SettingsValidator;
  readonly requests?: RequestHandlers;
  /** Names of secrets that are never restored from a backup, because they must match data stored on the machines. */
  readonly boundSecrets?: readonly string[];
  /** Returns what this machine can do, such as `slurm-worker`. The result is gossiped. */
  capabilities?(host: Host): Promise<Capability[]>;
  /** Returns the facts that only this controller can find. The result is gossiped. */
  facts?(host: Host): Promise<Facts>;
  /** Returns the pending decisions; empty if there are none. Runs only on the leader. Has no side effects. */
  decide?(view: ClusterView): Decision[];
  /** Gives up the reason for draining this member, because an operator has resumed it. Rejects with an Error for the operator. */
  resume?(host: Host): Promise<void>;
  /**
   * Stops all of the controller's processes on this node, and deletes its keys and settings. Called when the node leaves the
   * cluster, when no pass is running, and perhaps without an agent. Must leave alone what ClusterOS has not set up.
   * Resolves with a remark about what stays on purpose, or with undefined. Rejects if it could not finish, and can be repeated.
   */
  withdraw?(host: Host): Promise<string | undefined>;
}

/** A scheduler that the leader joins the members to: SLURM or k3s. */
export interface Integration extends Controller {
  readonly roleGroups: readonly RoleGroup[];
  readonly settings: SettingsValidator;
  readonly requests: RequestHandlers;
  capabilities(host: Host): Promise<Capability[]>;
  decide(view: ClusterView): Decision[];
  withdraw(host: Host): Promise<string | undefined>;

  /** Absent unless a daemon must stop the moment the role lease expires. */
  readonly exclusiveRole?: ExclusiveRole;
  /** Absent unless the service keeps a datastore of its own. */
  readonly datastore?: Datastore;
}

export const isIntegration = (controller: Controller): controller is Integration =>
  'exclusiveRole' in controller || 'datastore' in controller;

export interface ExclusiveRole {
  /** Lets this node run the role of the assignment `token` for another `leftMs()` milliseconds. Called repeatedly while the lease is valid. */
  renew(host: Host, leftMs: () => number, token: number): Promise<void>;
  /** Pauses the role at once, without waiting for the current pass, because the lease has expired. Resolves with true if it was running. */
  pause(host: Host): Promise<boolean>;
  /**
   * Called before the agent stops, when no pass is running. Stops the role on this node, unless the agent is only restarting. Resolves with
   * a `released` report if the role should move at once.
   */
  stop(host: Host, view: ClusterView): Promise<ServiceReport | undefined>;
}

/** The rules for `clusterctl k3s recover` and `forget`. All methods are pure. */
export interface Datastore {
  /** Returns the assignment and steps for recovering the service from the data on `node`; undefined if recovery is not possible. */
  recoverable(
    view: ClusterView,
    node: string,
  ): { readonly assignment: Assignment; readonly steps: readonly string[] } | undefined;
  /** Explains why the service's data must not be discarded now; undefined if it is safe to discard. */
  forgetRefusal(view: ClusterView): string | undefined;
  /** Explains why no member has a role in the service and how to fix that; undefined if any member has a role. */
  idleReason(view: ClusterView): string | undefined;
}
