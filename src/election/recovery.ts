// Builds a new cluster from one node's log. This is the last resort when a majority of the voters is permanently lost. The caller makes a
// backup, asks for confirmation and saves the result. The new cluster is assigned a new ID, so that nodes cannot mistake it for the old
// cluster.
import { applyCommand } from '../model/state/apply-command.ts';
import { type ClusterState, clusterVersionMax, emptyState } from '../model/state/cluster-state.ts';
import { recoveredStorage } from '../model/state/storage.ts';
import { recoveryIndexGap } from './limits.ts';
import type { Save } from './messages.ts';
import type { Saved } from './replica.ts';
import { snapshotContent, snapshotText } from './snapshot.ts';

export interface RecoveryPlan {
  readonly state: ClusterState;
  /**
   * Number of entries in this node's log that are not known to be committed. The recovery keeps them, in case the old leader did commit
   * them.
   */
  readonly undecided: number;
  readonly lastIndex: number;
  /** The atomic write that performs the recovery. */
  readonly save: Save;
}

/**
 * Plans a recovery from the log of `node`. Every entry in the log is treated as committed, and `node` becomes the only voter.
 * @param clusterId ID of the new cluster
 * @param atMs wall-clock time, for display only
 * @throws Error if the recovery is impossible; the message says why
 */
export function planRecovery(saved: Saved, node: string, clusterId: string, atMs: number): RecoveryPlan {
  if (saved.clusterId === '')
    throw new Error('this machine does not belong to a cluster, so there is nothing to recover');
  const state = stateIn(saved);
  if (state.clusterVersion > clusterVersionMax)
    throw new Error(
      `the cluster version is ${state.clusterVersion}, but this agent supports only versions up to ${clusterVersionMax}: upgrade ClusterOS first`,
    );
  if (!Object.hasOwn(state.nodes, node))
    throw new Error(
      'this machine is not in the cluster according to its own log: run "node-agent recover --from-this-node" on another machine',
    );
  const lastIndex = saved.base.index + saved.entries.length;
  const index = lastIndex + recoveryIndexGap;
  const recovery = { formerId: saved.clusterId, node, index, atMs };
  const recovered = {
    ...state,
    clusterId,
    recoveries: [...state.recoveries, recovery],
    ...(state.storage && { storage: recoveredStorage(state.storage, index) }),
  };
  const configuration = { voters: [node], outgoing: [], learners: [] };
  // Continue from the term of the last entry, because a malicious peer may have inflated this node's current term. Old votes do not count
  // in the new cluster.
  const term = (saved.entries.at(-1)?.term ?? saved.base.term) + 1;
  const text = snapshotText({ configuration, state: recovered });
  return {
    state: recovered,
    undecided: lastIndex - Math.min(lastIndex, saved.commitIndex),
    lastIndex,
    save: {
      clusterId,
      term,
      votedFor: '',
      commitIndex: index,
      truncateFrom: saved.base.index + 1,
      entries: [],
      compaction: { snapshot: { index, term, text }, base: { index, term, configuration } },
    },
  };
}

function stateIn({ snapshot, entries }: Saved): ClusterState {
  let state = snapshot ? snapshotContent(snapshot.text).state : emptyState;
  for (const { index, payload } of entries)
    if (payload.kind === 'command' && index > (snapshot?.index ?? 0))
      state = applyCommand(state, payload.command, index, payload.session).state;
  return state;
}
