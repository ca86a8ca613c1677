// A snapshot contains the cluster state as of a given log entry, so the node can delete the log entries before that point. The same entries
// produce the same snapshot on every node.

import { nestingMax } from '../model/limits.ts';
import { type ClusterState, stateFrom } from '../model/state/cluster-state.ts';
import { isTooDeep } from '../model/state/shapes.ts';
import { configurationFrom } from './entry.ts';
import type { Configuration } from './quorum.ts';

export interface Snapshot {
  readonly index: number;
  /** Term of the entry at `index`. */
  readonly term: number;
  /** The output of `snapshotText`. */
  readonly text: string;
}

/**
 * An agent cannot catch up from a snapshot with a higher number, so a new field must be optional and must not change this number
 * (docs/compatibility.md).
 */
export const snapshotVersion = 8;

/** The data is intact, but another version of ClusterOS has written it. */
export class UnknownFormat extends Error {
  override readonly name = 'UnknownFormat';
}

export interface SnapshotContent {
  readonly configuration: Configuration;
  readonly state: ClusterState;
}

export function snapshotText({ configuration, state }: SnapshotContent): string {
  return JSON.stringify({ version: snapshotVersion, configuration, state });
}

/** Parses a snapshot whose checksum is correct. @throws UnknownFormat if this version cannot read it */
export function snapshotContent(text: string): SnapshotContent {
  const { version, configuration, state } = JSON.parse(text) ?? {};
  if (version !== snapshotVersion)
    throw new UnknownFormat(
      `the snapshot has version ${JSON.stringify(version)}, but this agent reads version ${snapshotVersion}`,
    );
  const known = configurationFrom(configuration);
  if (!known) throw new UnknownFormat('the snapshot has an unknown form of Raft configuration');
  const read = isTooDeep(state, 2 * nestingMax) ? undefined : stateFrom(state);
  if (!read) throw new UnknownFormat('the snapshot has an unknown form of cluster state');
  return { configuration: known, state: read };
}
