// What a controller declares about itself, and what it receives from the agent.

import type { Host } from '../host/host.ts';
import type { Problem } from '../model/problems/catalogue.ts';
import type { Finding } from '../model/problems/finding.ts';
import type { ServiceRecord } from '../model/state/command.ts';
import type { StorageChange } from '../model/state/storage.ts';
import type { ClusterView } from '../model/view.ts';
import type { Controller, SecretKey } from './controller.ts';
import type { Copies, FolderRules } from './copies.ts';
import type { Counterparts } from './counterparts.ts';
import type { Retry } from './reconciler.ts';

export interface Definition {
  readonly name: string;
  /** Absent if the controller always runs. */
  readonly software?: Software;
  /** Set if the controller's roles also run on a machine without systemd, because they start no program. */
  readonly needsNoSystemd?: true;
  /** Set if the controller leaves the machine alone while the agent listens on a loopback address, as in a test. */
  readonly needsNetwork?: true;
  /** Maps each flag to its description. A flag is set with `integrations.NAME.FLAG` in node.yaml, and is false by default. */
  readonly flags?: Readonly<Record<string, string>>;
  /** An exclusive role's state folder, which the standby nodes copy. `title` is the name used for the folder in log messages. */
  readonly copiedState?: { readonly role: string; readonly title: string; readonly rules: FolderRules };
  /** The secret that `clusterctl service rotate-key` replaces. A leader on which the integration is disabled must know it too. */
  readonly key?: SecretKey;
  /** Imports the controller's code lazily, because every `node-agent` command loads the definitions. */
  create(context: Context): Promise<Controller>;
}

/**
 * The software that an optional integration needs. Each optional integration gets the setting `integrations.NAME.enabled` and a check in
 * `clusterctl doctor`.
 */
export interface Software {
  /** Description of the `enabled` setting. */
  readonly aboutEnabled: string;
  /**
   * The error message and fix to show if `enabled` is true but the software is missing. The software counts as missing if no capability
   * starts with `NAME-`.
   */
  readonly notInstalled: Problem;
  /** Join steps that the service depends on, such as `munge`. `clusterctl doctor` checks them first and shows them separately. */
  readonly prerequisites?: readonly string[];
  /** Returns the installed version; undefined if it is unknown. */
  version(host: Host): Promise<string | undefined>;
  /** Returns problems on this machine that do not prevent the service from running. `clusterctl doctor` reports them in a note. */
  warnings?(host: Host, timeoutMs: number): Promise<readonly Problem[]>;
}

export interface Context {
  /** The agent's data folder. */
  readonly dataDir: string;
  /** The folder that contains the cluster key. */
  readonly configDir: string;
  /** The agent's ports for people: the local web page, unless it is disabled, and the page and admin API on the tailnet. */
  readonly ports: { readonly httpPort: number | undefined; readonly remotePort: number };
  /** Whether the agent listens on a loopback address. That never changes while it runs. */
  readonly isOnLoopback: boolean;
  /** The `peers` of node.yaml, as HOST:PORT. */
  readonly peers: readonly string[];
  /** The path of tailscaled's socket. */
  readonly tailscaled: string;
  readonly flag: (name: string) => boolean;
  readonly retry: Retry;
  /** The clocks of the view, for work outside a pass. */
  readonly nowMs: () => number;
  readonly wallMs: () => number;
  /** Resolves with the wall-clock time if it is safe to delete by (clock-check.ts), and with undefined otherwise. */
  readonly trustedMs: (host: Host) => Promise<number | undefined>;
  /** Available only to the integration that declares `copiedState`. */
  readonly copies: Copies;
  /** Sends requests to this controller on any node, including this one. */
  readonly counterparts: Counterparts;
  /** Resolves with the current view, for an answer that cannot wait for the next pass. */
  readonly view: () => Promise<ClusterView>;
  /** Resolves with true once this member has applied every entry that was committed before the call, and with false if that is unknown. */
  readonly catchUp: () => Promise<boolean>;
  /** Updates this member's capabilities, because software was installed or removed. */
  readonly detectSoftware: () => Promise<void>;
  /** Resolves with the ID of the last leader that this member knows, which may be gone; empty if there is none. */
  readonly leader: () => Promise<string>;
  /** Resolves with what `clusterctl status` knows, including the problems that others explain. */
  readonly findings: () => Promise<readonly Finding[]>;
  /** Resolves with the text that `clusterctl backup export` writes. */
  readonly stateBackup: () => Promise<string>;
  /** Opens the operation for a backup. Does nothing if the cluster cannot do that now. */
  readonly startBackup: () => Promise<void>;
  /** Commits a change of the replicated storage if its version is still `from`. Resolves with false if it was refused, or if that is unknown. */
  readonly changeStorage: (from: number, change: StorageChange) => Promise<boolean>;
  /** Saves records in the cluster state. Resolves with false if they were not saved. */
  readonly record: (records: readonly ServiceRecord[]) => Promise<boolean>;
}
