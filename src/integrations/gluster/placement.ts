// Decides which members store the home folders. Pure.

import { z } from 'zod';
import type { Disruption, Work } from '../../model/drains.ts';
import { isCurrent, isEvacuating, isHere, quorumDisruptions } from '../../model/drains.ts';
import {
  copyHas,
  mountReport,
  roomGibOf,
  service,
  storageMembers,
  storageReport,
  usesReplicas,
} from '../../model/home.ts';
import { joinsOf } from '../../model/joins.ts';
import { isMeasuring, sitesOf } from '../../model/sites.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import type { ClusterView, Decision, ViewNode } from '../../model/view.ts';
import { storageFacts } from './facts.ts';
import { coordinatorAwayMs } from './limits.ts';
import { certificateKey, coordinatorRole, files, storageParts } from './names.ts';
import { fittingMembers } from './versions.ts';

export const coordinatorIn = ({ assignments }: ClusterView): Assignment | undefined =>
  assignments.find(each => each.service === service && each.role === coordinatorRole);

export const isCoordinator = (view: ClusterView): boolean => coordinatorIn(view)?.node === view.self.id;

/** A copy is no work, but its report may be minutes old. The member must look again before anybody relies on `homeDisruptions`. */
export function homeWork(view: ClusterView, node: ViewNode): readonly Work[] {
  const isStale =
    isHere(node) && storageMembers(view).includes(node) && !isCurrent(node, storageReport(node));
  return isStale
    ? [{ text: 'the copies of the home folders have not been compared yet', isKnown: false }]
    : [];
}

const isGone = ({ state }: ViewNode) => state === 'dead' || state === 'left';

export function homeDisruptions(view: ClusterView, node: ViewNode): readonly Disruption[] {
  if (!usesReplicas(view)) return [];
  const members = storageMembers(view);
  const isWorking = (each: ViewNode) => storageReport(each)?.state === 'ready' && !copyHas(each, 'young');
  const loss = 'programs could not use /cluster';
  const quorum = quorumDisruptions(node, { members, noun: 'storage member', loss, isWorking });
  const isCopying = members.some(each => !isGone(each) && copyHas(each, 'incomplete'));
  if (
    quorum.length > 0 ||
    !members.includes(node) ||
    storageReport(node)?.reason === 'copy-offline' ||
    !isCopying
  )
    return quorum;
  return [
    {
      text: 'some files in /cluster would have only one good copy: they are still being copied',
      isPermanent: false,
    },
  ];
}

/**
 * Explains why removing this member would put the files at risk. Two other members must have a complete copy, because GlusterFS rejects
 * writes when only one of the three copies is available.
 */
function removalRefusal(view: ClusterView, own: ViewNode): string {
  const members = storageMembers(view);
  if (members.length === 1)
    return `${own.name} has the only copy of the shared folders, in ${files.copy}: run "clusterctl leave" on it, which moves them first`;
  // If this member is down, do not require the others to be ready, because they might report problems until this member is replaced.
  const others = members.filter(
    each =>
      each !== own &&
      isHere(each) &&
      !copyHas(each, 'rebuilding') &&
      (isGone(own) || storageReport(each)?.state === 'ready'),
  );
  if (others.length < 2)
    return `${own.name} has one of the last two copies of the shared folders: wait until a third member has a copy, or run "clusterctl leave" on it`;
  if (isGone(own) || copyHas(own, 'rebuilding')) return '';
  const [disruption] = homeDisruptions(view, own);
  return disruption
    ? `${own.name} may have the only copy of some files (${disruption.text}): wait until "clusterctl service show home" shows that copying has finished`
    : '';
}

export function removalDisruption(view: ClusterView, node: string): Disruption | undefined {
  const members = storageMembers(view);
  const own = members.find(({ id }) => id === node);
  const text = own && usesReplicas(view) ? removalRefusal(view, own) : '';
  const working = members.filter(each => !isGone(each) && storageReport(each)?.state !== 'failing');
  return text === '' ? undefined : { text, isPermanent: working.length < storageFacts.copies };
}

/** Gives the coordinator role to a storage member, unless its holder can do the work. */
function coordinatorMoves(view: ClusterView): Decision[] {
  const members = storageMembers(view);
  const present = coordinatorIn(view);
  const isCandidate = (node: ViewNode) => storageReport(node) !== undefined;
  // The first holder waits until each member has said whether it has a copy.
  if (!present && !members.filter(isHere).every(isCandidate)) return [];
  const lacksCopy = (node: ViewNode) => !copyHas(node, 'copy') && members.some(each => copyHas(each, 'copy'));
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

const isWireless = ({ capabilities }: ViewNode) => Number(capabilities.includes('link=wireless'));

/** Each write waits for all copies, so they belong at one site, and on wired members. */
function bestFirst(
  view: ClusterView,
  present: readonly ViewNode[],
  able: readonly ViewNode[],
): readonly ViewNode[] {
  const sites = sitesOf(view);
  const countAt = (node: ViewNode, among: readonly ViewNode[]) =>
    among.filter(({ id }) => sites.get(id) === sites.get(node.id)).length;
  const wired = able.filter(each => !isWireless(each));
  // The member that makes the backups reads a copy of its own fastest.
  const backups = able.filter(
    ({ name }) => name === backupPlace.safeParse(view.settings.backup?.settings).data?.member,
  );
  const merits = (node: ViewNode) => [
    countAt(node, present),
    Math.min(storageFacts.copies, countAt(node, able)),
    Math.min(storageFacts.copies, countAt(node, wired)),
    countAt(node, view.nodes),
    -(sites.get(node.id) ?? 0),
    -isWireless(node),
    Number(backups.includes(node)),
    roomGibOf(node),
  ];
  const compare = (a: readonly number[], b: readonly number[]) =>
    b.map((each, at) => each - (a[at] ?? 0)).find(Boolean);
  return able.toSorted((a, b) => compare(merits(a), merits(b)) ?? (a.id < b.id ? -1 : 1));
}

/** Whether the copies are at several sites, although one site could have them all. */
export function couldBeCloser(view: ClusterView): boolean {
  const sites = sitesOf(view);
  const groups = (nodes: readonly ViewNode[]) => [...Map.groupBy(nodes, ({ id }) => sites.get(id)).values()];
  return (
    groups(storageMembers(view)).length > 1 &&
    groups(fittingMembers(view)).some(({ length }) => length >= storageFacts.copies)
  );
}

export function decideHome(view: ClusterView): Decision[] {
  if (!usesReplicas(view)) return [];
  const secret: Decision[] = view.secretNames.includes(certificateKey.name)
    ? []
    : [{ kind: 'secret', ...certificateKey }];
  const present = storageMembers(view);
  const able = fittingMembers(view).filter(node => !present.includes(node));
  // Two copies are worse than one: if either copy fails, GlusterFS rejects all writes, because it cannot know whether the remaining copy is
  // up to date.
  const wanted = present.length + able.length >= storageFacts.copies ? storageFacts.copies : 1;
  const chosen =
    present.length >= wanted || isMeasuring(able)
      ? []
      : bestFirst(view, present, able).slice(0, wanted - present.length);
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
