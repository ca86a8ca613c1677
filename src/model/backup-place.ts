// Decides which member has the automatic backup, and how large that may be. Pure.
import { z } from 'zod';
import { holderIn, isAutomatic, placeIn, standingFailure } from './backup.ts';
import { isHere } from './drains.ts';
import { mountStatus, storageInUse, storageMembers } from './home.ts';
import { runningOperations } from './operations.ts';
import { hasOwner, isLaptop } from './tags.ts';
import type { ClusterView, ViewNode } from './view.ts';

/** The size of a member's repository, and what its system disk has left beyond the system's own reserve. */
export const offerShape = z.object({ usedBytes: z.number(), spareBytes: z.number() });
export type Offer = z.infer<typeof offerShape>;

/** Half of the room. The shared folders can grow into the other half, and a new backup fits beside the old ones even if every file has changed. */
export const bytesMaxOf = ({ usedBytes, spareBytes }: Offer) => Math.floor((usedBytes + spareBytes) / 2);

/** A smaller backup would have hardly any file. */
const usefulBytes = 64 * 2 ** 20;
/** A machine may be off for a weekend. After that, a new backup without the earlier ones is better than none. */
const holderAwayMsMax = 3 * 86_400_000;

const removalOf = (view: ClusterView, { id }: ViewNode) =>
  runningOperations(view, 'remove').find(({ node }) => node === id);

/** Whether the automatic backup must begin again on another member. */
export function isHolderLost(view: ClusterView): boolean {
  const holder = holderIn(view);
  return !holder || holder.awayMs >= holderAwayMsMax;
}

/** The members that could make the automatic backup now. */
export const ableMembers = (view: ClusterView): readonly ViewNode[] =>
  view.nodes.filter(
    node =>
      isHere(node) &&
      node.capabilities.includes('restic') &&
      mountStatus(node).storage === storageInUse(view),
  );

/** The member whose removal waits for the next backup, which takes the earlier ones to another member. One attempt is enough. */
export function leavingHolder(view: ClusterView): ViewNode | undefined {
  const holder = isAutomatic(view) ? holderIn(view) : undefined;
  const removal = holder && isHere(holder) ? removalOf(view, holder) : undefined;
  if (!removal || !ableMembers(view).some(each => !removalOf(view, each))) return undefined;
  const wasTried = view.operations.some(
    ({ kind, id, outcome }) => kind === 'backup' && id > removal.id && outcome !== 'running',
  );
  return wasTried ? undefined : holder;
}

/** Whether the removal of a member must wait. It goes on waiting for the backup after the move, so that the member deletes its own copy. */
export const isMovingFrom = (view: ClusterView, id: string): boolean =>
  leavingHolder(view)?.id === id ||
  (isAutomatic(view) && placeIn(view)?.from === id && runningOperations(view, 'backup').length > 0);

/** Chooses the member for the next backup. @param offers by the ID of each able member that has answered */
export function choosePlace(view: ClusterView, offers: ReadonlyMap<string, Offer>): ViewNode | undefined {
  const all = view.nodes.flatMap(node => {
    const offer = offers.get(node.id);
    return offer ? { node, offer } : [];
  });
  // The cluster state keeps only the newest records, so it may have forgotten the place.
  const holder = isHolderLost(view) ? all.find(({ offer }) => offer.usedBytes > 0)?.node : holderIn(view);
  const held = holder && offers.get(holder.id);
  if (holder && !held) return holder;
  const hasFailed = standingFailure(view, 'failed', 'done') !== undefined;
  const meritsOf = ({ node, offer }: (typeof all)[number]) => [
    !removalOf(view, node),
    bytesMaxOf(offer) >= usefulBytes,
    // No backup is given up for a better place.
    node === holder || offer.spareBytes + offer.usedBytes >= (held?.usedBytes ?? 0),
    // A move that keeps failing must not stop the backups.
    node === holder && hasFailed,
    !isLaptop(node),
    !storageMembers(view).includes(node),
    !hasOwner(node),
    (node === holder ? 2 : 1) * bytesMaxOf(offer),
  ];
  const [best] = all.toSorted((a, b) => {
    const others = meritsOf(a);
    return (
      meritsOf(b)
        .map((each, at) => Number(each) - Number(others[at]))
        .find(Boolean) ?? 0
    );
  });
  return best?.node;
}
