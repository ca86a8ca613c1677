// The IDs that a machine's clusters have given out. Files keep them after the machine has left, so its next cluster must not give
// them to other people. The same name with the same ID is the same person, as after the restore of a lost cluster. Pure.
import { z } from 'zod';
import type { Account, Renumbering } from './accounts.ts';
import type { UserSettings } from './users.ts';
import type { ClusterView } from './view.ts';

const holderShape = z.object({ name: z.string(), id: z.int() });
export type Holder = z.infer<typeof holderShape>;

export const knownIdsShape = z.object({
  /** Users and groups. Of several with one ID, the latest is last. */
  holders: z.array(holderShape),
  /** As in the settings of the latest cluster that had users. */
  rangeOwners: z.array(z.int()),
});
export type KnownIds = z.infer<typeof knownIdsShape>;

export const noKnownIds: KnownIds = { holders: [], rangeOwners: [] };

/** Above the IDs of SSSD and FreeIPA, and below `containerIds`. */
const nobodysIds = { first: 2_001_000_000, count: 10_000_000 };

/** Adds the IDs of the present cluster. */
export function withIssued(known: KnownIds, { issued, rangeOwners }: UserSettings): KnownIds {
  const present = Object.entries(issued).map(([id, name]) => ({ name, id: Number(id) }));
  return {
    holders: [...known.holders.filter(({ name, id }) => issued[id] !== name), ...present],
    rangeOwners: rangeOwners.length > 0 ? [...rangeOwners] : known.rangeOwners,
  };
}

/** The latest name of each ID. */
export const namesIn = ({ holders }: KnownIds): UserSettings['issued'] =>
  Object.fromEntries(holders.map(({ name, id }) => [id, name]));

/** The highest ID that files on a member may carry. A member that is off still counts. */
export const lastKnownId = ({ nodes }: Pick<ClusterView, 'nodes'>): number =>
  Math.max(0, ...nodes.map(({ facts }) => facts.lastKnownId ?? 0));

/** Those whose name or ID is somebody else's now. */
export const displacedBy = ({ holders }: KnownIds, present: readonly Holder[]): readonly Holder[] =>
  holders.filter(({ name, id }) => present.some(each => (each.name === name) !== (each.id === id)));

/**
 * Returns the changes that take files away from the IDs which a cluster has given to other people. They get an ID that is nobody's.
 * @param accounts those of the machine, which have changes of their own
 * @param issued the name and the ID of each user and group of that cluster
 */
export function retirementsFor(
  known: KnownIds,
  accounts: readonly Account[],
  issued: readonly (readonly [name: string, id: number])[],
): readonly Renumbering[] {
  const names = namesIn(known);
  return issued.flatMap(([name, from]) => {
    const former = names[from];
    if (former === undefined || former === name) return [];
    const to = nobodysIds.first + (from % nobodysIds.count);
    return (['passwd', 'group'] as const)
      .filter(database => !accounts.some(each => each.database === database && each.id === from))
      .map(database => ({ database, name: `former-${former}`, from, to, hasNoAccount: true }));
  });
}
