// Decides which members store the home folders. Pure.

import { z } from 'zod';
import { isCurrent, isEvacuating, isHere, quorumHarms } from '../availability/drains.ts';
import type { Assignment, ClusterView, Decision, ServiceReport, ViewNode } from '../cluster-view.ts';
import type { Harm, Work } from '../integration.ts';
import { joinsOf } from '../joins.ts';
import { isLaptop } from '../tags.ts';
import { coordinatorAwayMs, homeCopies } from './limits.ts';
import { certificateKey, coordinatorCapability, coordinatorRole, storageParts } from './names.ts';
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

export const mountReport = ({ reports }: ViewNode): ServiceReport | undefined =>
  reports.find(each => each.service === service && each.role === 'mount');

export const coordinatorIn = ({ assignments }: ClusterView): Assignment | undefined =>
  assignments.find(each => each.service === service && each.role === coordinatorRole);

export const isCoordinator = (view: ClusterView): boolean => coordinatorIn(view)?.node === view.self.id;

/** The evidence in a storage report. */
export const marks = {
  /** The member has a copy on its disk, even if GlusterFS is not working at the moment. */
  copy: 'copy',
  /** A copy is missing some files, or it is unknown whether one does. */
  incomplete: 'incomplete',
  /** The copies contradicted each other when they were last compared. */
  splitBrain: 'split-brain',
  /** The copy has just started, so some members may not have connected to it yet. */
  young: 'young',
  /** Followed by the size of the system disk in MiB, if the copy is on that disk. */
  sharedDisk: 'shared-disk-mib=',
  /** The copy was started by an older agent, without the filter that protects the reserve. */
  unfiltered: 'unfiltered',
  /** The copy has a disk of its own. */
  ownDisk: 'own-disk',
  /** The system disk is running out of inodes. */
  fewInodes: 'few-inodes',
} as const;

export const hasMark = (node: ViewNode, mark: string): boolean =>
  storageReport(node)?.evidence?.includes(mark) === true;

/** A copy is no work, but its report may be minutes old. The member must look again before anybody relies on `homeHarms`. */
export function homeWork(view: ClusterView, node: ViewNode): readonly Work[] {
  const isStale =
    isHere(node) && storageMembers(view).includes(node) && !isCurrent(node, storageReport(node));
  return isStale
    ? [{ text: 'the copies of the home folders have not been compared yet', isKnown: false }]
    : [];
}

export function homeHarms(view: ClusterView, node: ViewNode): readonly Harm[] {
  if (settingsIn(view)?.storage !== 'replicated') return [];
  const members = storageMembers(view);
  const isWorking = (each: ViewNode) => storageReport(each)?.state === 'ready' && !hasMark(each, marks.young);
  const loss = 'programs could not use /home';
  const quorum = quorumHarms(node, { members, noun: 'storage member', loss, isWorking });
  const isCopying = members.some(each => isHere(each) && hasMark(each, marks.incomplete));
  if (
    quorum.length > 0 ||
    !members.includes(node) ||
    storageReport(node)?.reason === 'copy-offline' ||
    !isCopying
  )
    return quorum;
  return [
    {
      text: 'some files in /home would have only one good copy: they are still being copied',
      isPermanent: false,
    },
  ];
}

/** Gives the coordinator role to a storage member, unless its holder can do the work. */
function coordinatorMoves(view: ClusterView): Decision[] {
  const members = storageMembers(view);
  const present = coordinatorIn(view);
  const isCandidate = (node: ViewNode) =>
    node.capabilities.includes(coordinatorCapability) && storageReport(node) !== undefined;
  // The first holder waits until each member has said whether it has a copy, and no older agent makes changes on its own.
  if (!present && !members.filter(isHere).every(isCandidate)) return [];
  const lacksCopy = (node: ViewNode) =>
    !hasMark(node, marks.copy) && members.some(each => hasMark(each, marks.copy));
  const isUnfit = (node: ViewNode) => {
    const storage = storageReport(node);
    // A change that GlusterFS refuses would fail on the next holder too, and the role would move for ever.
    const isBroken = storage?.state === 'failing' && (storage.reason !== 'gluster-failed' || lacksCopy(node));
    return isBroken || isEvacuating(node) || mountReport(node)?.state === 'failing';
  };
  const holder = members.find(({ id }) => id === present?.node);
  if (holder && holder.awayMs < coordinatorAwayMs && !isUnfit(holder)) return [];
  const isReady = (node: ViewNode) => Number(storageReport(node)?.state === 'ready');
  const able = members
    .filter(each => isHere(each) && isCandidate(each) && !lacksCopy(each))
    .toSorted((a, b) => isReady(b) - isReady(a));
  const next = able.find(each => !isUnfit(each)) ?? (holder ? undefined : able[0]);
  return next
    ? [{ kind: 'move', service, role: coordinatorRole, node: next.id, from: present?.token ?? 0 }]
    : [];
}

const backupPlace = z.object({ member: z.string() });

export function decideHome(view: ClusterView): Decision[] {
  if (settingsIn(view)?.storage !== 'replicated') return [];
  const secret: Decision[] = view.secretNames.includes(certificateKey.name)
    ? []
    : [{ kind: 'secret', ...certificateKey }];
  const present = storageMembers(view);
  const able = view.nodes.filter(
    node =>
      node.state === 'alive' &&
      !isEvacuating(node) &&
      !isLaptop(node) &&
      node.capabilities.includes('home-storage') &&
      !present.includes(node),
  );
  // Two copies are worse than one: if either copy fails, GlusterFS rejects all writes, because it cannot know whether the remaining copy is
  // up to date.
  const wanted = present.length + able.length >= homeCopies ? homeCopies : 1;
  const [first] = present;
  const isWireless = ({ capabilities }: ViewNode) => Number(capabilities.includes('link=wireless'));
  const isElsewhere = ({ tags }: ViewNode) => Number(first !== undefined && first.tags.site !== tags.site);
  const roomOf = ({ capabilities }: ViewNode) =>
    Number(capabilities.find(each => each.startsWith('home-room-gib='))?.split('=')[1] ?? 0);
  // Only a storage member can restore, and the backups may be on a disk of one member.
  const hasBackups = ({ name }: ViewNode) =>
    Number(name === backupPlace.safeParse(view.settings.backup?.settings).data?.member);
  // Prefer members that have a wired connection and are at the same site as the other copies, because each write waits for all copies.
  const chosen = able
    .toSorted(
      (a, b) =>
        hasBackups(b) - hasBackups(a) ||
        isWireless(a) - isWireless(b) ||
        isElsewhere(a) - isElsewhere(b) ||
        roomOf(b) - roomOf(a) ||
        (a.id < b.id ? -1 : 1),
    )
    .slice(0, Math.max(0, wanted - present.length));
  return [
    ...secret,
    ...chosen.map(({ id }): Decision => ({ kind: 'assign', service, role: 'storage', node: id })),
    ...coordinatorMoves(view),
    ...joinsOf(view, service, {
      partsOf: role => (role === coordinatorRole ? ['takeover'] : storageParts),
      isPermanent: () => false,
    }),
  ];
}
