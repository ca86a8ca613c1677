// Plans how the accounts that machines already have fit into the cluster, where one ID must mean one person everywhere. Pure.
import { z } from 'zod';
import { isSystemId } from './limits.ts';

/** A name becomes an argument of programs that root runs. */
export const accountName = z.string().regex(/^\w[\w.@$-]{0,63}$/);
const database = z.enum(['passwd', 'group']);
const id = z.int().min(0);

/** A user or a group of one machine. `isLocal` is false if it comes from a directory service. */
export const accountShape = z.object({ database, name: accountName, id, isLocal: z.boolean() });
export type Account = z.infer<typeof accountShape>;

/** Gives a local user or group another ID, together with its files in the usual places and in the folders `also`. */
export const renumberingShape = z.object({
  database,
  name: accountName,
  from: id,
  to: id,
  /** The home that the account had before the cluster. It may get the shared one before this change begins. */
  formerHome: z.string().optional(),
  /** Set for the files of somebody from an earlier cluster. Only a machine that is about to join has such a change. */
  hasNoAccount: z.boolean().optional(),
  also: z.array(z.string().startsWith('/')).readonly().optional(),
});
export type Renumbering = z.infer<typeof renumberingShape>;

export const isPerson = (value: number): boolean => value >= 1000 && !isSystemId(value);

/** Debian numbers new accounts from 1000, and the cluster from 20000, so the IDs from here on are likely to stay free. */
const firstSpareId = 10_000;

export const idText = ({ database }: Pick<Account, 'database'>) => (database === 'passwd' ? 'UID' : 'GID');

/** The locked account that keeps the ID of a removed user from being given out on a member. */
export const placeholderFor = (value: number) => `clusteros-retired-${value}`;

export const recordFolder = '/var/backups/clusteros-owners';
/** Lists the files that a change has given the new ID, each followed by a NUL. */
export const recordOf = (each: Renumbering) =>
  `${recordFolder}/${each.name}-${idText(each).toLowerCase()}-${each.from}-${each.to}`;

/** Continues "This will". */
export const renumberingText = (each: Renumbering): string =>
  each.hasNoAccount
    ? `change the ${idText(each)} ${each.from} to ${each.to} on the files of ${each.name} in the usual places, because it is somebody else's in this cluster`
    : `change the ${idText(each)} of ${each.name} from ${each.from} to ${each.to}, also on the files in the home and the usual places`;

/**
 * Returns the changes after which each of `users` has her ID on a machine, and nobody else has it. They must be made in order.
 * `fixed` lists the accounts that are in the way but cannot be changed.
 * @param reserved the IDs of the cluster's groups and removed users, which no account of another name may have
 */
export function planRenumbering(
  accounts: readonly Account[],
  users: readonly { readonly name: string; readonly uid: number }[],
  reserved: typeof users = [],
): { readonly changes: readonly Renumbering[]; readonly fixed: readonly Account[] } {
  const ownId = ({ name }: Account) => users.find(each => each.name === name)?.uid;
  const squats = (account: Account) =>
    [...users, ...reserved].some(({ name, uid }) => uid === account.id && name !== account.name);
  const wrong = accounts.filter(each => squats(each) || (ownId(each) ?? each.id) !== each.id);
  const isFixed = (each: Account) => !each.isLocal || !isPerson(each.id);
  const taken = new Set([...accounts.map(each => each.id), ...[...users, ...reserved].map(({ uid }) => uid)]);
  // A user and the group of her name keep the same number.
  const spares = new Map<string, number>();
  const spareFor = ({ name }: Account) => {
    let spare = spares.get(name) ?? firstSpareId;
    while (!spares.has(name) && taken.has(spare)) spare += 1;
    spares.set(name, spare);
    taken.add(spare);
    return spare;
  };
  const movable = wrong
    .filter(each => !isFixed(each))
    .toSorted((a, b) => b.database.localeCompare(a.database));
  const change = ({ database, name }: Account, from: number, to: number) => ({ database, name, from, to });
  const aside = movable.filter(squats).map(each => change(each, each.id, spareFor(each)));
  const home = movable.flatMap(each => {
    const to = ownId(each);
    return to === undefined ? [] : change(each, squats(each) ? spareFor(each) : each.id, to);
  });
  return { changes: [...aside, ...home], fixed: wrong.filter(isFixed) };
}

/** The accounts of each member, by the member's name. */
export type Survey = ReadonlyMap<string, readonly Account[]>;

/** Whether no member has given the ID to a user or a group of another name. */
export const isFreeFor = (survey: Survey, name: string, wanted: number): boolean =>
  [...survey.values()].flat().every(each => each.id !== wanted || each.name === name);

/** The UIDs that the person has on the members, the most common first. One from a directory service comes before all, since it cannot change. */
export function uidsOf(survey: Survey, name: string): readonly number[] {
  const own = [...survey.values()].flat().filter(each => each.database === 'passwd' && each.name === name);
  return [...Map.groupBy(own, each => each.id)]
    .toSorted(
      ([, a], [, b]) =>
        Number(a.every(each => each.isLocal)) - Number(b.every(each => each.isLocal)) || b.length - a.length,
    )
    .map(([uid]) => uid);
}

/** Says who has the UID on which member, if that is not the same person everywhere; undefined otherwise. */
export function clashOf(survey: Survey, uid: number): string | undefined {
  const holders = [...survey].flatMap(([member, accounts]) => {
    const account = accounts.find(each => each.database === 'passwd' && each.id === uid);
    return account ? [{ member, name: account.name }] : [];
  });
  const people = [...Map.groupBy(holders, ({ name }) => name)];
  if (people.length < 2) return undefined;
  const places = people.map(([name, [first]]) => `${name} on ${first?.member}`).sort();
  return `UID ${uid} is ${places.join(', but ')}`;
}
