// Decides which members store the replicated shared folders, which of them serves, and how large the volume is. Pure.
//
// Every move is made of two changes. The leader replaces the standby, which DRBD then resyncs. The server hands over to a current standby.

import type { Continuity } from './availability.ts';
import { type Disruption, hasQuorum, isEvacuating, isHere, isShuttingDown, type Work } from './drains.ts';
import { mountReport, serverRole, service, storageInUse, storageReport, usesReplicas } from './home.ts';
import { runningOperations } from './operations.ts';
import type { Problem } from './problems/catalogue.ts';
import { newProblem, problemText, sentenceOf } from './problems/catalogue.ts';
import { isMeasuring, sitesOf } from './sites.ts';
import {
  type Copy,
  copiesOf,
  isSamePlace,
  type Place,
  type StorageChange,
  type Volume,
} from './state/storage.ts';
import { statusIn } from './statuses.ts';
import { isLaptop } from './tags.ts';
import type { ClusterView, Decision, ViewNode } from './view.ts';
import { resyncMs, standbyPatienceMs, wantedSizeGib } from './volume-sizes.ts';

/** Undefined if there is no such place, or its member has been removed. */
export const memberAt = ({ nodes }: ClusterView, place: Place | undefined) =>
  nodes.find(({ id }) => id === place?.node);

/** Where a new copy on the member `node` would be. */
export const placeOn = ({ storage }: ClusterView, node: string): Place =>
  storage.disks.find(each => each.node === node) ?? { node, disk: '' };

export const statusOf = (node: ViewNode | undefined) => statusIn(node && storageReport(node), 'copy');

/** Whether the member is online, and has seen this copy working. */
function isWorking(view: ClusterView, copy: Copy | undefined): boolean {
  const node = memberAt(view, copy);
  return node !== undefined && isHere(node) && statusOf(node).workingCopies?.includes(copy?.id ?? 0) === true;
}

export function isServed(view: ClusterView): boolean {
  const { server } = view.storage.volume ?? {};
  return isWorking(view, server) && statusOf(memberAt(view, server)).servedCopy === server?.id;
}

export const isServedHere = (view: ClusterView): boolean =>
  view.storage.volume?.server.node === view.self.id && isServed(view);

/** The size of the storage, for quotas and for people. It counts only the disks that are known, so it does not fall with a reboot. */
export function capacityGib(view: ClusterView): number {
  const known = copiesOf(view.storage).flatMap(each => statusOf(memberAt(view, each)).capacityGib ?? []);
  return Math.max(view.storage.volume?.sizeGib ?? 0, known.length > 0 ? Math.min(...known) : 0);
}

/** A member with a copy whose room nobody knows now. */
export function memberOfUnknownRoom(view: ClusterView): ViewNode | undefined {
  const members = copiesOf(view.storage).flatMap(each => memberAt(view, each) ?? []);
  return members.find(node => !isHere(node) || statusOf(node).capacityGib === undefined);
}

/** The size up to which the volume may grow now. It cannot shrink again, so it must be known to fit on both disks. */
export const growthLimitGib = (view: ClusterView): number =>
  memberOfUnknownRoom(view) ? (view.storage.volume?.sizeGib ?? 0) : capacityGib(view);

const holdsCopy = (view: ClusterView, { id }: ViewNode) =>
  copiesOf(view.storage).some(each => isSamePlace(each, placeOn(view, id)));

const hasReplacedCopy = (view: ClusterView, { id }: ViewNode) =>
  view.storage.volume?.replaced.some(each => isSamePlace(each, placeOn(view, id))) === true;

const hasImage = (view: ClusterView, node: ViewNode) => holdsCopy(view, node) || hasReplacedCopy(view, node);

const serverStatus = (view: ClusterView) => statusOf(memberAt(view, view.storage.volume?.server));

/** Estimates how long a new standby needs. @param hasFiles whether it begins with an earlier copy */
function newCopyMs(view: ClusterView, hasFiles: boolean): number {
  const { sizeGib = 0 } = view.storage.volume ?? {};
  const { usedGib = sizeGib } = serverStatus(view);
  const isWireless = copiesOf(view.storage).some(each => memberAt(view, each)?.facts.link === 'wireless');
  return resyncMs(sizeGib, hasFiles ? 0 : usedGib, isWireless ? 'wireless' : 'wired');
}

/** Estimates how long it would take until the member has a current copy. */
function msUntilCurrent(view: ClusterView, node: ViewNode): number {
  const copy = copiesOf(view.storage).find(each => isSamePlace(each, placeOn(view, node.id)));
  if (!copy) return newCopyMs(view, hasReplacedCopy(view, node));
  if (copy.hasFiles) return 0;
  const { syncedPercent = 0 } = serverStatus(view);
  return (1 - syncedPercent / 100) * newCopyMs(view, false);
}

/** Whether the member has been away for so long that a new copy is the better bet. */
function isOverdue(view: ClusterView, node: ViewNode): boolean {
  const { standby, isStandbyCurrent } = view.storage.volume ?? {};
  const wouldLoseFiles = standby?.hasFiles === true;
  const isPlanned = isEvacuating(node) || node.state === 'left';
  const patienceMs = wouldLoseFiles
    ? standbyPatienceMs(newCopyMs(view, false), isPlanned)
    : standbyPatienceMs(0, false);
  return !isStandbyCurrent && node.awayMs >= patienceMs;
}

/** Says why a member should have no copy; undefined if it may. The text continues its name. */
export function whyNoCopy(view: ClusterView, node: ViewNode): string | undefined {
  const { obstacle, capacityGib: room, disk, keptFolder } = statusOf(node);
  const neededGib = view.storage.volume?.sizeGib ?? 1;
  if (runningOperations(view, 'remove').some(each => each.node === node.id)) return 'is leaving';
  if (isLaptop(node)) return 'is a laptop';
  if (obstacle) return sentenceOf(obstacle);
  if (holdsCopy(view, node) && !isOverdue(view, node)) return undefined;
  if (!isHere(node)) return 'is offline';
  if (isEvacuating(node)) return 'is drained';
  if (room === undefined || disk !== placeOn(view, node.id).disk)
    return 'has not reported its free space yet';
  if (room >= neededGib) return undefined;
  const shortage = `has room for only ${room} of ${neededGib} GiB`;
  return keptFolder ? problemText('room-taken', { shortage, folder: keptFolder }) : shortage;
}

type Merits = readonly (number | boolean)[];

/** Positive if `a` is better. The first difference decides. */
const compare = (a: Merits, b: Merits) =>
  a.map((each, at) => Number(each) - Number(b[at])).find(Boolean) ?? 0;

/** Whether the files can still grow on the member. A new place must have room for twice as many, so that the move is worth its resync. */
function isRoomy(view: ClusterView, node: ViewNode): boolean {
  const { capacityGib: room = Number.POSITIVE_INFINITY } = statusOf(node);
  const { usedGib = 0 } = serverStatus(view);
  return hasImage(view, node) ? 0.9 * room >= usedGib : room >= 2 * usedGib;
}

/**
 * The best two places. A copy moves only to a disk that somebody has given, to the site of the other one, for which each write waits, away
 * from a full disk, to a cable, to a solid-state disk, or back to a copy that would be current sooner.
 */
export function wantedPlaces(view: ClusterView): readonly Place[] {
  const sites = sitesOf(view);
  const able = view.nodes.filter(
    node => whyNoCopy(view, node) === undefined && (holdsCopy(view, node) || !isMeasuring([node])),
  );
  const neighbours = (node: ViewNode, among: readonly ViewNode[]) =>
    among.filter(each => each !== node && sites.get(each.id) === sites.get(node.id)).length;
  const best = (among: readonly ViewNode[], partners: readonly ViewNode[]) => {
    const merits = (node: ViewNode) => [
      view.storage.disks.findIndex(each => each.node === node.id),
      neighbours(node, partners) > 0,
      isRoomy(view, node),
      node.facts.link !== 'wireless',
      // An agent that has just started has not said yet, which is no reason to move its copy.
      statusOf(node).isSolidState ?? hasImage(view, node),
      -msUntilCurrent(view, node),
      holdsCopy(view, node),
      node.id === view.storage.volume?.server.node,
      neighbours(node, view.nodes),
      statusOf(node).capacityGib ?? 0,
    ];
    return among.toSorted((a, b) => compare(merits(b), merits(a))).slice(0, 1);
  };
  const first = best(able, able);
  const second = best(
    able.filter(each => !first.includes(each)),
    first,
  );
  return [...first, ...second].map(({ id }) => placeOn(view, id));
}

export function canStandbyServe(view: ClusterView): boolean {
  const { standby, isStandbyCurrent = false } = view.storage.volume ?? {};
  const node = memberAt(view, standby);
  // Any user can fill its system disk, but the copy has the space that it needs so far.
  const { obstacle } = statusOf(node);
  const hasObstacle = obstacle !== undefined && obstacle.code !== 'copy-no-room';
  return isStandbyCurrent && isWorking(view, standby) && !hasObstacle;
}

/** Whether the standby can take over, and its own kernel confirms what the log says. */
export const isStandbyProven = (view: ClusterView): boolean =>
  canStandbyServe(view) &&
  statusOf(memberAt(view, view.storage.volume?.standby)).provenCopy === view.storage.volume?.standby?.id;

const isOnlyVoter = ({ nodes }: ClusterView, id: string) =>
  nodes.every(each => (each.standing === 'voter') === (each.id === id));

/**
 * Whether the server should go on alone now. A standby that just goes would pause all writes. Once the only voter has stopped, nobody could
 * even record that its copy is stale.
 */
export function isStandbyExcused(view: ClusterView): boolean {
  const [server, standby] = copiesOf(view.storage).map(each => memberAt(view, each));
  if (!server || !standby || isEvacuating(server)) return false;
  if (isShuttingDown(standby)) return true;
  return isEvacuating(standby) && standby.drain?.phase === 'drained' && isOnlyVoter(view, standby.id);
}

/** Whether the standby can take over now, and would be the better server. */
export function wantsHandover(view: ClusterView): boolean {
  const { server, standby } = view.storage.volume ?? {};
  if (!server || !standby || !canStandbyServe(view)) return false;
  const wanted = wantedPlaces(view);
  const merits = (copy: Copy) => [
    view.nodes.some(each => each.id === copy.node && !isEvacuating(each)),
    wanted.some(each => isSamePlace(each, copy)),
    // A server needs the log to go on without its standby, so the standby should not be the only voter.
    isOnlyVoter(view, copy.node),
  ];
  return compare(merits(standby), merits(server)) > 0;
}

export function decideStorage(view: ClusterView): Decision[] {
  const { volume, version } = view.storage;
  const change = volume ? nextChange(view, volume) : creation(view);
  return change ? [{ kind: 'change-storage', from: version, change }] : [];
}

function creation(view: ClusterView): StorageChange | undefined {
  if (!usesReplicas(view) || isMeasuring(view.nodes)) return undefined;
  const places = wantedPlaces(view);
  const [place] = places;
  const room = Math.min(...places.map(each => statusOf(memberAt(view, each)).capacityGib ?? 0));
  const name = `${view.clusterId.slice(0, 8)}-${view.storage.version}`;
  const sizeGib = wantedSizeGib({ sizeGib: 0, usedGib: 0, limitGib: room, hasTwoCopies: false });
  return place && { kind: 'create', place, name, sizeGib };
}

function nextChange(view: ClusterView, volume: Volume): StorageChange | undefined {
  const { server, standby, sizeGib } = volume;
  if (!usesReplicas(view)) {
    const hasSwitched = (node: ViewNode) =>
      mountReport(node)?.settingsVersion === view.settings[service]?.version;
    return view.nodes.filter(isHere).every(hasSwitched) ? { kind: 'discard' } : undefined;
  }
  const holder = memberAt(view, server);
  if (volume.isNew && (!holder || whyNoCopy(view, holder) !== undefined)) return { kind: 'discard' };
  // A removed server that still runs cannot record the loss of its standby any more, and so confirms nothing.
  if (!holder) return volume.isStandbyCurrent && memberAt(view, standby) ? { kind: 'hand-over' } : undefined;
  if (standby && !memberAt(view, standby)) return { kind: 'drop-standby' };
  // While the server is in doubt, the standby may be all that is left.
  if (!isServed(view)) return undefined;
  const grownGib = Math.min(growthLimitGib(view), statusOf(holder).wantedGib ?? 0);
  // A member reports the room on its newest disk, where its copy may not be yet.
  const areSettled = copiesOf(view.storage).every(each => isSamePlace(each, placeOn(view, each.node)));
  return grownGib > sizeGib && areSettled ? { kind: 'grow', sizeGib: grownGib } : standbyChange(view, volume);
}

function standbyChange(
  view: ClusterView,
  { server, standby, isStandbyHeld }: Volume,
): StorageChange | undefined {
  if (isStandbyHeld) return undefined;
  const wanted = wantedPlaces(view);
  if (wanted.some(each => isSamePlace(each, standby))) return undefined;
  const place = wanted.find(each => !isSamePlace(each, server));
  if (place) return { kind: 'place-standby', place };
  return standby?.node === server.node && wanted.length > 0 ? { kind: 'drop-standby' } : undefined;
}

/** A drain waits for the server to move, unless no other member could serve. */
export function homeWork(view: ClusterView, node: ViewNode): readonly Work[] {
  const { server, standby, isStandbyCurrent } = view.storage.volume ?? {};
  const other = memberAt(view, server?.node === node.id ? standby : server);
  if (!isEvacuating(node) || !isHere(node) || !other || !isHere(other) || isEvacuating(other)) return [];
  const isMoving =
    server?.node === node.id
      ? storageReport(other)?.state !== 'failing' && !statusOf(other).obstacle
      : standby?.node === node.id && !isServed(view);
  const isAwaited = standby?.node === node.id && isStandbyCurrent && isShuttingDown(node);
  return isMoving || isAwaited
    ? [{ text: `the shared folders are moving to ${other.name}`, isKnown: false, isRole: true }]
    : [];
}

export function homeDisruptions(view: ClusterView, node: ViewNode): readonly Disruption[] {
  const { server, standby, isStandbyCurrent } = view.storage.volume ?? {};
  if (server?.node !== node.id) return [];
  const other = memberAt(view, standby);
  const because = (why: string, more = {}) => [
    { text: `programs could not use /cluster: ${why}`, isPermanent: false, ...more },
  ];
  if (!other || other.id === node.id) return because(`${node.name} has the only copy`, { isPermanent: true });
  const { obstacle } = statusOf(other);
  if (obstacle) return because(`${other.name} ${sentenceOf(obstacle)}`, { isPermanent: true });
  if (!isHere(other)) return because(`${other.name} is offline`, { awayMs: other.awayMs });
  if (isEvacuating(other)) return because(`${other.name} is drained`);
  if (!isStandbyCurrent) return because(`the copy on ${other.name} is not complete yet`);
  return node.drain?.phase === 'drained' && isEvacuating(node)
    ? because(`${other.name} does not serve yet`)
    : [];
}

/** A member gives its copy up only when the next one is complete. */
export function removalDisruption(view: ClusterView, id: string): Disruption | undefined {
  const { volume } = view.storage;
  const node = view.nodes.find(each => each.id === id);
  if (!volume || !node || ![...copiesOf(view.storage), ...volume.replaced].some(each => each.node === id))
    return undefined;
  const { server, standby, isStandbyCurrent } = volume;
  const hasHeir = view.nodes.some(
    each => ![id, server.node].includes(each.id) && isHere(each) && whyNoCopy(view, each) === undefined,
  );
  const moving = {
    text: `the copy of the shared folders on ${node.name} must move first`,
    isPermanent: false,
  };
  if (server.node !== id && !isServed(view))
    return {
      text: `${node.name} may have the last copy of the shared folders: wait for their server`,
      isPermanent: false,
    };
  if (isHere(node) && hasHeir) return moving;
  if (server.node !== id || (!isHere(node) && isStandbyCurrent && standby?.node !== id)) return undefined;
  return {
    text: `${node.name} has the only current copy of the shared folders, and no other machine can take it now`,
    isPermanent: true,
  };
}

/** Says why no member serves the replicated folders; undefined if one does. */
export function whyNotServed(view: ClusterView): Problem | undefined {
  const { volume } = view.storage;
  if (!volume) {
    const reasons = view.nodes.map(each => `${each.name} ${whyNoCopy(view, each) ?? 'can'}`);
    return newProblem('home-nowhere', { why: reasons.join('; ') });
  }
  if (isServed(view)) return undefined;
  const server = memberAt(view, volume.server);
  if (server && isHere(server)) return newProblem('home-starting', { member: server.name });
  const heir = [volume.standby, ...volume.kept, ...volume.replaced]
    .map(each => memberAt(view, each))
    .find(each => each && isHere(each));
  const rescue = heir ? problemText('use-copy', { heir: heir.name }) : problemText('no-copy-left');
  if (!server) return newProblem('home-server-removed', { rescue });
  if (heir && canFailOver(view))
    return newProblem('home-failing-over', { member: server.name, heir: heir.name });
  const why = volume.isStandbyCurrent ? '' : ', because it has the only current copy';
  return newProblem('home-down', { member: server.name, why, rescue });
}

/** The standby takes over only if the log can record that. */
const canFailOver = (view: ClusterView): boolean => canStandbyServe(view) && hasQuorum(view);

export const homeContinuity: Continuity = {
  title: 'the shared folders',
  outage: view => {
    const problem = storageInUse(view) === 'replicated' ? whyNotServed(view) : undefined;
    return problem && { problem, role: serverRole };
  },
  survives(after, lost) {
    const { volume } = after.storage;
    if (!volume) return true;
    const server = memberAt(after, volume.server);
    if (!server || !isHere(server)) return canFailOver(after);
    // A server that loses its standby confirms no write until the log knows.
    const losesStandby = volume.isStandbyCurrent && volume.standby?.node === lost.id;
    return !losesStandby || hasQuorum(after);
  },
};
