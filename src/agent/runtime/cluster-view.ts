// Combines the members and the cluster state into the view that controllers use.
import { createHash } from 'node:crypto';
import { type Configuration, isVoter } from '../../election/quorum.ts';
import type { MemberRecord } from '../../membership/member.ts';
import type { Tags } from '../../model/members.ts';
import { tagsIn } from '../../model/members.ts';
import type { ClusterState } from '../../model/state/cluster-state.ts';
import { evacuates, reasonsOf } from '../../model/state/drains.ts';
import { emptyStorage } from '../../model/state/storage.ts';
import type { Clocks } from '../../model/time.ts';
import type { ClusterView, RoleLeaseView, ViewNode } from '../../model/view.ts';
import { hostOf } from '../address.ts';
import { nonceOf } from '../identity/sealing.ts';
import type { AgentContext } from './context.ts';

export type MemberRole = 'leader' | ViewNode['standing'];

export function roleOf(id: string, leader: string, configuration: Configuration): MemberRole {
  return id === leader ? 'leader' : standingOf(id, configuration);
}

function standingOf(id: string, configuration: Configuration): ViewNode['standing'] {
  if (isVoter(configuration, id)) return 'voter';
  return configuration.learners.includes(id) ? 'learner' : 'observer';
}

/** Returns a member's name from the cluster state. Falls back to the name in the member's record, then to its id. */
export function nameOf(id: string, state: ClusterState, record: MemberRecord | undefined): string {
  return state.nodes[id]?.name ?? record?.name ?? id;
}

/**
 * Returns an ID (8 hex digits) for the current version of a secret, or an empty string if the secret does not exist. The ID stays the same
 * when the cluster key is replaced, so that no service restarts.
 */
export function secretIdOf({ secrets }: ClusterState, name: string): string {
  const sealed = secrets[name];
  return sealed === undefined ? '' : createHash('sha256').update(nonceOf(sealed)).digest('hex').slice(0, 8);
}

/** Returns the view of the cluster that controllers use. */
export function clusterViewFrom(
  context: AgentContext,
  clocks: Clocks,
  roleLease: RoleLeaseView,
  awayMs: (id: string, state: ViewNode['state']) => number,
): ClusterView {
  const { options, membership, consensus } = context;
  const { state, configuration } = consensus;
  const self = membership.self();
  const isCurrent = roleLease.leftMs() > 0;
  // Only the leader asks for the age of a step, but any member may lead next. So each notes the time as soon as it learns of the step,
  // unless it has no contact yet: after a boot, its clock may still be wrong.
  if (isCurrent) for (const { atMs } of Object.values(state.upgrade?.members ?? {})) clocks.clockJumpMs(atMs);
  const nodes = Object.values(state.nodes).map(({ id, name, admittedAt }): ViewNode => {
    const record = membership.record(id);
    const drain = state.drains[id];
    return {
      id,
      name,
      admittedAt,
      ip: record ? hostOf(record.address) : '',
      address: record?.address ?? '',
      standing: standingOf(id, configuration),
      state: record?.state ?? 'dead',
      awayMs: awayMs(id, record?.state ?? 'dead'),
      capabilities: record?.capabilities ?? [],
      facts: record?.facts ?? {},
      version: record?.version,
      tags: tagsIn(state, name),
      reports: record?.services ?? [],
      ...(drain && { drain: evacuates(reasonsOf(drain)) ? drain : { ...drain, isCordonOnly: true } }),
    };
  });
  return {
    storage: emptyStorage,
    ...state,
    formerClusters: state.recoveries.map(({ formerId }) => formerId),
    self: { id: self.id, name: nameOf(self.id, state, self), ip: hostOf(self.address) },
    nodes: nodes.sort((a, b) => (a.id < b.id ? -1 : 1)),
    ...clocks,
    isCurrent,
    secretNames: Object.keys(state.secrets).sort(),
    roleLease,
    secret: name => {
      const sealed = state.secrets[name];
      return sealed === undefined ? undefined : options.sealer.open(sealed);
    },
    secretId: name => secretIdOf(state, name),
  };
}

/** A member's tags. Until it is admitted, these are the ones in its node.yaml. */
export function tagsOf(state: ClusterState, { id, tags }: MemberRecord): Tags {
  const name = state.nodes[id]?.name;
  return name === undefined ? tags : tagsIn(state, name);
}
