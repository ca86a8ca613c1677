// Decides which members store the home folders. Pure.
import type { ClusterView, Decision, ServiceReport, ViewNode } from '../cluster-view.ts';
import { joinsOf } from '../joins.ts';
import { homeCopies } from './limits.ts';
import { certificateKey, storageParts } from './names.ts';
import { service, settingsIn } from './settings.ts';

/** The members that store the home folders, in the order of their assignments. */
export function storageMembers({ assignments, nodes }: ClusterView): readonly ViewNode[] {
  return assignments
    .filter(each => each.service === service && each.role === 'storage')
    .toSorted((a, b) => a.token - b.token)
    .flatMap(({ node }) => nodes.find(({ id }) => id === node) ?? []);
}

/** A member's own report on its copy of the home folders. */
export function storageReport({ reports }: ViewNode): ServiceReport | undefined {
  return reports.find(each => each.service === service && each.role === 'storage');
}

export function decideHome(view: ClusterView): Decision[] {
  if (settingsIn(view)?.storage !== 'replicated') return [];
  const secret: Decision[] = view.secretNames.includes(certificateKey.name)
    ? []
    : [{ kind: 'secret', ...certificateKey }];
  const present = storageMembers(view);
  const able = view.nodes.filter(
    ({ id, state, drain, capabilities }) =>
      state === 'alive' &&
      !drain &&
      capabilities.includes('home-storage') &&
      !present.some(each => each.id === id),
  );
  // Two copies are worse than one: if either copy fails, GlusterFS rejects all writes, because it cannot know whether the remaining copy is
  // up to date.
  const wanted = present.length + able.length >= homeCopies ? homeCopies : 1;
  const [first] = present;
  const isWireless = ({ capabilities }: ViewNode) => Number(capabilities.includes('link=wireless'));
  const isElsewhere = ({ tags }: ViewNode) => Number(first !== undefined && first.tags.site !== tags.site);
  const roomOf = ({ capabilities }: ViewNode) =>
    Number(capabilities.find(each => each.startsWith('home-room-gib='))?.split('=')[1] ?? 0);
  // Prefer members that have a wired connection and are at the same site as the other copies, because each write waits for all copies.
  const chosen = able
    .toSorted(
      (a, b) =>
        isWireless(a) - isWireless(b) ||
        isElsewhere(a) - isElsewhere(b) ||
        roomOf(b) - roomOf(a) ||
        (a.id < b.id ? -1 : 1),
    )
    .slice(0, Math.max(0, wanted - present.length));
  return [
    ...secret,
    ...chosen.map(({ id }): Decision => ({ kind: 'assign', service, role: 'storage', node: id })),
    ...joinsOf(view, service, { partsOf: () => storageParts, isPermanent: () => false }),
  ];
}
