// Keeps the copies on servers of one major version. Those of 10 and 11 reject each other, although each client can use either. Pure.
import { isEvacuating } from '../../model/drains.ts';
import { storageMembers } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import { isLaptop, numberOf } from '../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { storageFacts } from './facts.ts';

const versionOf = (node: ViewNode) => numberOf(node, 'home-version');

/** The members that could get a copy, whatever their version is. */
const ableMembers = ({ nodes }: ClusterView): readonly ViewNode[] =>
  nodes.filter(
    node =>
      node.state === 'alive' &&
      !isEvacuating(node) &&
      !isLaptop(node) &&
      node.capabilities.includes('home-storage'),
  );

/** The members of the newest version that `enough` of them have, or else of the newest. */
function bestGroup(members: readonly ViewNode[], enough: number): readonly ViewNode[] {
  const sizeOf = (group: readonly ViewNode[]) => (group.length >= enough ? 1 : 0);
  const groups = [...Map.groupBy(members, versionOf)];
  return groups.toSorted(([a, one], [b, other]) => sizeOf(other) - sizeOf(one) || b - a)[0]?.[1] ?? [];
}

/** The version of the majority of the copies; undefined if there are none. */
function servingVersion(view: ClusterView): number | undefined {
  const [first] = bestGroup(storageMembers(view), 2);
  return first && versionOf(first);
}

/** The members that can work with the present copies, or that would give a new storage the most copies. */
export function fittingMembers(view: ClusterView): readonly ViewNode[] {
  const version = servingVersion(view);
  const able = ableMembers(view);
  return version === undefined
    ? bestGroup(able, storageFacts.copies)
    : able.filter(each => versionOf(each) === version);
}

/** Says when the versions cost a copy. */
export function withVersionAdvice(view: ClusterView, report: ServiceReport): ServiceReport {
  const members = storageMembers(view);
  const own = members.find(({ id }) => id === view.self.id);
  const [version, fix] = [servingVersion(view), 'run "clusterctl home relocate"'];
  if (!own) return report;
  if (versionOf(own) !== version) {
    const detail = `this member has GlusterFS ${versionOf(own)}, which cannot serve a copy with version ${version}: ${fix}`;
    return { ...report, state: 'failing', reason: 'version-differs', detail };
  }
  const best = bestGroup(ableMembers(view), storageFacts.copies);
  const couldBeSafer =
    members.length === 1 &&
    best.length >= storageFacts.copies &&
    best.every(each => versionOf(each) !== version);
  if (!couldBeSafer || report.state !== 'ready' || report.reason !== '') return report;
  const detail = `the shared folders have only one copy, because too few members have GlusterFS ${version}: ${fix}`;
  return { ...report, reason: 'one-copy', detail };
}
