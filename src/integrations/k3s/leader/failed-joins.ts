// Finds servers that have never joined, and decides which of them to replace. Pure.

import { hasJoined } from '../../../model/joins.ts';
import { service } from '../../../model/k3s.ts';
import { statusIn } from '../../../model/statuses.ts';
import type { ClusterView } from '../../../model/view.ts';
import { roles } from '../names.ts';
import { isPermanent } from '../node/failures.ts';
import {
  coordinatorOf,
  type Holder,
  holdersOf,
  isAway,
  isHere,
  isReadyServer,
  majorityOf,
  serverCandidates,
  serversWanted,
} from '../view.ts';

const serverJoins = ({ operations }: ClusterView) =>
  operations.filter(each => each.kind === 'join' && each.service === service && each.role === roles.server);

/**
 * True when neither the server's report nor the operation history shows that the server has joined. A server with no join operation in the
 * history is assumed to have joined. The operation is missing if the server joined long ago or is only just starting to join.
 */
export function hasNeverJoined(view: ClusterView, { token, report }: Holder): boolean {
  const joins = serverJoins(view).filter(each => each.token === token);
  return joins.length > 0 && joins.every(({ outcome }) => outcome !== 'done') && !hasJoined(report);
}

/**
 * Servers that will not join unless something changes. Either the join failed permanently and the server has reported no progress since, or
 * the coordinator reports that the server has been unreachable for a long time. Never includes the coordinator's own server, because that
 * server is either creating the cluster or already part of it.
 */
export function unjoinableServers(view: ClusterView): readonly Holder[] {
  const coordinator = coordinatorOf(view);
  return holdersOf(view, roles.server).filter(server => {
    if (server.node === coordinator?.node || !hasNeverJoined(view, server)) return false;
    const { token, member, report } = server;
    const latest = serverJoins(view).findLast(each => each.token === token);
    const hasFailed = latest?.outcome === 'failed' && isPermanent(latest.reason);
    const saysBetter = isHere(member) && report?.state !== 'failing';
    const isLongAway = statusIn(coordinator?.report, 'k3s').lostServers?.includes(token) === true;
    return (hasFailed && !saysBetter) || (isAway(member) && isLongAway);
  });
}

/**
 * True if the operation history shows that the member's last attempt to become a server failed, or that the member was replaced before it
 * joined.
 */
export function hasFailedBefore(view: ClusterView, id: string): boolean {
  const ended = serverJoins(view).findLast(({ node, outcome }) => node === id && outcome !== 'running');
  // Discarding a Kubernetes cluster marks all of its joins as failed. Ignore those failures, because the members did not cause them.
  return ended?.outcome === 'failed' && ended.reason !== 'forgotten';
}

/**
 * Returns a server to replace, but only if there are enough server candidates that have not failed before. Otherwise, two failing members
 * could replace each other forever, or the cluster could grow from one server to two, which is less reliable.
 */
export function serverToReplace(view: ClusterView, unjoinable: readonly Holder[]): Holder | undefined {
  const servers = holdersOf(view, roles.server);
  const fresh = serverCandidates(view).filter(
    ({ id }) => !servers.some(({ node }) => node === id) && !hasFailedBefore(view, id),
  );
  return servers.length - unjoinable.length + fresh.length >= serversWanted(view) ? unjoinable[0] : undefined;
}

/**
 * True if etcd has a quorum now and would keep it after `leaving` is removed, according to the members' own reports. If `leaving` has never
 * joined, only servers that have joined count as voters. If `leaving` has joined, any server that has not yet joined counts as an
 * unreachable voter, because etcd might already have given it a vote. The coordinator repeats this check against etcd's own member list
 * before removing a member.
 */
export function mayLose(view: ClusterView, leaving: Holder): boolean {
  const servers = holdersOf(view, roles.server);
  const hasMajority = (voters: readonly Holder[]) =>
    voters.filter(isReadyServer).length >= majorityOf(voters.length);
  const others = servers.filter(({ node }) => node !== leaving.node);
  return hasNeverJoined(view, leaving)
    ? hasMajority(others.filter(each => !hasNeverJoined(view, each)))
    : hasMajority(servers) && hasMajority(others);
}
