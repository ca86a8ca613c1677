// The interface between the agent and a service that it runs.

import type { Host } from '../host/host.ts';
import type { Harm, Work } from '../model/drains.ts';
import type { ClusterView, Decision, ServiceReport, ViewNode } from '../model/view.ts';
import type { ServiceCommands } from './service-commands.ts';

/** A group of a service's roles that a node reconciles sequentially. */
export interface RoleGroup {
  readonly name: string;
  /** Set for housekeeping that carries out no command and may take minutes. The member's observed generation does not wait for it. */
  readonly isBackground?: true;
  /** True if the group needs another pass soon, even if it reports no problem. */
  isRestless?(): boolean;
  /**
   * Milliseconds until the next pass while all is well, for a group whose passes are expensive. Such a group also gets a pass whenever
   * another member's reports for the service change.
   */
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

export const newerSettings =
  'the current settings were written by a newer version of ClusterOS: run this command on a member with that version';

/** Checks an operator's settings for a service. */
export interface SettingsChecker {
  /** Set if every member applies the settings. Otherwise, only the holder of the exclusive role applies them. */
  readonly onEveryMember?: true;
  /**
   * Returns the settings from the log with defaults filled in, or undefined if this version of ClusterOS cannot read them. Unreadable
   * settings must not be edited, because changing one setting would reset all the others.
   */
  inForce(decided: { readonly settings: unknown } | undefined): Readonly<Record<string, unknown>> | undefined;
  /**
   * Validates the requested settings as far as possible on this machine. Returns the effects of applying the settings, or the reason for
   * rejecting them.
   */
  judge(
    host: Host,
    view: ClusterView,
    wanted: unknown,
    options?: { readonly isRestored: boolean },
  ): Promise<Judgement | { readonly refused: string }>;
}

export interface Judgement {
  /** The settings to save in the log. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** The settings that must be encrypted instead, keyed by the name of the secret. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Human-readable list of changes. */
  readonly changes: readonly string[];
  /** Human-readable list of what the changes would destroy, such as running jobs. */
  readonly harms: readonly string[];
}

/** The request that asks an integration on a member to give up its reason for a drain, because an operator has resumed the member. */
export const resumeQuestion = 'resume';

/** A service that the agent can run, such as SLURM or k3s. */
export interface Integration {
  readonly name: string;
  /** Returns this machine's capabilities for the service, such as `slurm-worker`. The result is gossiped. */
  capabilities(host: Host): Promise<string[]>;
  /** The service's secrets in the log that can be replaced while the service runs. */
  readonly keys: readonly SecretKey[];
  readonly settings: SettingsChecker;
  /** Names of secrets that are never restored from a backup, because they must match data stored on the machines. */
  readonly boundSecrets?: readonly string[];
  /** Returns the pending decisions; empty if there are none. Runs only on the leader. Has no side effects. */
  decide(view: ClusterView): Decision[];
  /**
   * Pauses the service's exclusive role on this node immediately, without waiting for the current pass to finish. Called when the role lease
   * has expired. Resolves with true if anything was running. Services without an exclusive role omit this method and `renew`.
   */
  lapse?(host: Host): Promise<boolean>;
  /**
   * Allows this node to run the exclusive role of the assignment `token` for another `leftMs()` milliseconds. Called repeatedly while the
   * role lease is valid.
   */
  renew?(host: Host, leftMs: () => number, token: number): Promise<void>;
  /**
   * Called before the agent stops, when no pass is running. Stops the exclusive role on this node, unless the agent is only restarting.
   * Resolves with a `released` report if the role should move at once.
   */
  stop?(host: Host, view: ClusterView): Promise<ServiceReport | undefined>;
  /**
   * Stops all of the service's processes on this node, and deletes its keys and settings. Called after the node has been removed from the
   * cluster, when no pass is running. Resolves with a description of anything left behind, or with an empty string if the clean-up was
   * complete.
   */
  withdraw(host: Host): Promise<string>;
  /**
   * Handles a request from this integration's counterpart on the node `asker` (counterparts.ts). On failure, rejects with an Error that can
   * be shown to the operator.
   */
  answer?(host: Host, question: string, asker: string): Promise<string>;
  /** Absent if the service has no operator commands. */
  readonly commands?: ServiceCommands;
  /**
   * Explains why a member should not be removed now and what to do about it. Returns an empty string if removal is safe. Has no side
   * effects.
   */
  removalHarm?(view: ClusterView, node: string): string;
  /** Whether the present `removalHarm` ends without an operator, so that a removal can wait for that. */
  isRemovalHarmPassing?(view: ClusterView, node: string): boolean;
  /** Returns the service's work on a node. Empty only if the node is known to have none, and to accept none. Has no side effects. */
  workLeft?(view: ClusterView, node: ViewNode): readonly Work[];
  /** Returns what would break in the service if a reachable node stopped now. Has no side effects. */
  stopHarms?(view: ClusterView, node: ViewNode): readonly Harm[];
  /** The groups are reconciled in parallel, so a role that is waiting delays only its own group. */
  readonly roleGroups: readonly RoleGroup[];
}
