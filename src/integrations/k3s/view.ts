// Kubernetes-specific queries on the cluster view: role holders, eligible members and running operations. Pure.

import { isEvacuating, isHere } from '../../model/drains.ts';
import { hasJoined, reportOf } from '../../model/joins.ts';
import { type K3sSettings, service, settingsIn } from '../../model/k3s.ts';
import type { OperationKind } from '../../model/operations.ts';
import { isDeparting, runningOperations } from '../../model/operations.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { roles } from './names.ts';
import { compareVersions, skewOf, unsupportedText, versionFrom, versionOf } from './versions.ts';

/** A role assignment, together with the assigned member and that member's report for the role. */
export interface Holder extends Assignment {
  readonly member: ViewNode;
  readonly report: ServiceReport | undefined;
}

export function holdersOf(view: ClusterView, role: string): readonly Holder[] {
  const members = new Map(view.nodes.map(member => [member.id, member]));
  return view.assignments.flatMap(assignment => {
    const member = members.get(assignment.node);
    if (assignment.service !== service || assignment.role !== role || !member) return [];
    return [{ ...assignment, member, report: reportOf([member], assignment) }];
  });
}

export const coordinatorOf = (view: ClusterView) => holdersOf(view, roles.coordinator)[0];

/** This node's assignment for `role`, if any. */
export const ownRole = (view: ClusterView, role: string) =>
  holdersOf(view, role).find(({ node }) => node === view.self.id);

export const nodeOf = ({ nodes }: ClusterView, id: string) => nodes.find(each => each.id === id);

export { isHere };

/** True if the member is dead or has left; false if it is only suspect. */
export const isAway = ({ state }: ViewNode) => state === 'dead' || state === 'left';

/** True if the server is reachable and reports that it has joined. */
export const isReadyServer = ({ member, report }: Holder) => isHere(member) && hasJoined(report);

const byId = (a: ViewNode, b: ViewNode) => (a.id < b.id ? -1 : 1);

/** The members whose k3s servers have joined the cluster. The coordinator comes first, followed by the rest in ID order. */
export function readyServers(view: ClusterView): readonly ViewNode[] {
  const coordinator = coordinatorOf(view)?.node;
  const rank = ({ id }: ViewNode) => (id === coordinator ? 0 : 1);
  const ready = holdersOf(view, roles.server).filter(isReadyServer);
  return ready.map(({ member }) => member).toSorted((a, b) => rank(a) - rank(b) || byId(a, b));
}

/** Says which minor release a new member must install, because a newer one than that of a server could not join. Empty without servers. */
export function k3sBranchOf(view: ClusterView): Readonly<Record<string, string>> {
  const minors = holdersOf(view, roles.server).flatMap(({ member }) => versionOf(member)?.minor ?? []);
  return minors.length === 0 ? {} : { 'clusteros-k3s': `1.${Math.min(...minors)}.` };
}

/** The role that an operator chose for a member; undefined if the choice is left to the leader. */
export function wantedRole(view: ClusterView, member: ViewNode): K3sSettings['roles'][string] | undefined {
  return isDeparting(view, member) ? 'none' : settingsIn(view).roles[member.name];
}

/** True if the member is allowed to be a server. False if an operator has chosen another role for it. */
export function mayStay(view: ClusterView, member: ViewNode): boolean {
  const wanted = wantedRole(view, member);
  return wanted === undefined ? !isLaptop(member) || view.nodes.every(isLaptop) : wanted === 'server';
}

/** Explains why a member's k3s version disqualifies it from any role, and how to fix that; undefined for a supported or unknown version. */
export function versionProblem(
  view: Pick<ClusterView, 'settings'>,
  member: Pick<ViewNode, 'facts'>,
): string | undefined {
  const { minimumVersion } = settingsIn(view);
  const own = versionOf(member);
  const least = versionFrom(minimumVersion);
  return own && least && compareVersions(own, least) < 0
    ? problemText('version-below-minimum', { minimum: minimumVersion })
    : unsupportedText(own);
}

/** Members that are currently eligible for a role: they have a supported k3s version and are not excluded or drained. */
export function candidates(
  view: ClusterView,
  states: readonly ViewNode['state'][] = ['alive'],
): readonly ViewNode[] {
  return view.nodes.filter(
    member =>
      member.capabilities.includes('k3s-node') &&
      versionProblem(view, member) === undefined &&
      wantedRole(view, member) !== 'none' &&
      states.includes(member.state) &&
      member.ip !== '' &&
      !isEvacuating(member),
  );
}

/**
 * Server candidates, in order of preference: members that an operator has chosen, then those with a direct wired connection, then voters.
 */
export function serverCandidates(
  view: ClusterView,
  states?: readonly ViewNode['state'][],
): readonly ViewNode[] {
  const rank = (member: ViewNode) =>
    (wantedRole(view, member) === 'server' ? 0 : 8) +
    (member.facts.link === 'wireless' ? 4 : 0) +
    { voter: 0, learner: 1, observer: 2 }[member.standing];
  const servers = readyServers(view);
  return candidates(view, states)
    .filter(member => mayStay(view, member))
    .filter(member => servers.every(server => skewOf(versionOf(member), versionOf(server)) === undefined))
    .toSorted((a, b) => rank(a) - rank(b) || byId(a, b));
}

/**
 * The target number of servers: 1, 3 or 5, depending on the settings and the number of suitable members. Current servers count as
 * suitable even when they are unreachable.
 */
export function serversWanted(view: ClusterView): number {
  const { servers } = settingsIn(view);
  const present = holdersOf(view, roles.server).filter(({ member }) => mayStay(view, member));
  // Include suspect members, because a few missed probes must not reduce the number of servers.
  const able = serverCandidates(view, ['alive', 'suspect']);
  const count = new Set([...present.map(({ node }) => node), ...able.map(({ id }) => id)]).size;
  return [5, 3].find(each => each <= (servers === 'auto' ? 3 : servers) && each <= count) ?? 1;
}

/** Number of etcd members that form a majority of `count` members. */
export const majorityOf = (count: number) => Math.floor(count / 2) + 1;

export function operationsUnderWay<Kind extends OperationKind>(view: ClusterView, kind: Kind) {
  return runningOperations(view, kind).filter(each => each.service === service);
}

/** The running `leave` operation of the member `id`. */
export const leaveOf = (view: ClusterView, id: string) =>
  operationsUnderWay(view, 'leave').find(({ node }) => node === id);

/** The most recently requested recovery that is still running. */
export const recoveryOf = (view: ClusterView) => operationsUnderWay(view, 'recover').at(-1);
