// A snapshot contains the cluster state as of a given log entry, so the node can delete the log entries before that point. The same entries
// produce the same snapshot on every node.

import { nestingMax } from '../model/limits.ts';
import { type ClusterState, isClusterState } from '../model/state/cluster-state.ts';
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
const snapshotVersion = 8;

export interface SnapshotContent {
  readonly configuration: Configuration;
  readonly state: ClusterState;
}

export function snapshotText({ configuration, state }: SnapshotContent): string {
  return JSON.stringify({ version: snapshotVersion, configuration, state });
}

/** Thrown when stored data is intact but was written by a newer version of ClusterOS. */
export class NewerFormat extends Error {
  override readonly name = 'NewerFormat';
}

/** Parses a snapshot. @throws Error if the snapshot is malformed or from a newer version of ClusterOS */
export function snapshotContent(text: string): SnapshotContent {
  const { version, configuration, state } = JSON.parse(text) ?? {};
  if (typeof version !== 'number' || version < snapshotVersion)
    throw new Error('the snapshot version is missing, or from before ClusterOS 0.3.0');
  if (version > snapshotVersion)
    throw new NewerFormat(
      `the snapshot has version ${version}, but this agent supports only versions up to ${snapshotVersion}`,
    );
  const known = configurationFrom(configuration);
  if (!known) throw new Error('the snapshot does not contain a valid Raft configuration');

  if (isTooDeep(state, 2 * nestingMax) || !isClusterState(state))
    throw new Error('the snapshot does not contain a valid cluster state');
  return { configuration: known, state };
}
