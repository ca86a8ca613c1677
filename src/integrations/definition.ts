// What an integration declares about itself, and what it receives from the agent.
import type { ServiceRecord } from './cluster-view.ts';
import type { Copies } from './copies.ts';
import type { Counterparts } from './counterparts.ts';
import type { Host } from './host.ts';
import type { Integration } from './integration.ts';
import type { Retry } from './reconciler.ts';
import type { FolderRules } from './state-copy/source.ts';

export interface Definition {
  readonly name: string;
  /** Absent if the integration always runs. */
  readonly software?: Software;
  /** Descriptions of the settings `integrations.NAME.FLAG` in node.yaml, by flag. Each flag is false by default. */
  readonly flags?: Readonly<Record<string, string>>;
  /** An exclusive role's state folder, which the standby nodes copy. `title` names the state in the log. */
  readonly copiedState?: { readonly role: string; readonly title: string; readonly rules: FolderRules };
  /** Imports the integration's code lazily, because every `node-agent` command loads the definitions. */
  create(context: Context): Promise<Integration>;
}

/**
 * The software that an optional integration needs. Each optional integration gets the setting `integrations.NAME.enabled` and a doctor
 * check.
 */
export interface Software {
  /** Description of the `enabled` setting. */
  readonly aboutEnabled: string;
  /** The problem and the fix if the integration is required but reports no capability that starts with `NAME-`. */
  readonly notInstalled: string;
  /** Join steps that the doctor checks first and shows separately, because the service depends on them. */
  readonly prerequisites?: readonly string[];
  /** Returns the installed version; undefined if it is unknown. */
  version(host: Host): Promise<string | undefined>;
  /** Returns problems on this machine that do not stop the service. The doctor shows them as a note. */
  warnings?(host: Host, timeoutMs: number): Promise<readonly Warning[]>;
}

export type Warning = readonly [text: string, fix: string];

export interface Context {
  /** The agent's data folder. */
  readonly dataDir: string;
  /** The folder that contains the cluster key. */
  readonly configDir: string;
  readonly flag: (name: string) => boolean;
  readonly retry: Retry;
  readonly wallMs: () => number;
  /** Available only to the integration that declares `copiedState`. */
  readonly copies: Copies;
  /** Sends requests to this integration on any node, including this one. */
  readonly counterparts: Counterparts;
  /** Saves records in the cluster state. Resolves with false if they were not saved. */
  readonly record: (records: readonly ServiceRecord[]) => Promise<boolean>;
}
