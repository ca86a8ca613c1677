// The further IDs that a user may take in her containers (subuid(5)). She can act as each of them, so none may be a person's. Pure.
import { z } from 'zod';
import { containerIds } from './limits.ts';

/** What a container gets, so that it has all IDs of a Linux system. */
const idsPerContainer = 65_536;
/** The kubelet needs a range for each pod that it could run, which is 110 by default. */
const podRanges = 510;

export interface IdRange {
  readonly first: number;
  readonly count: number;
}

/** The IDs of the pods in user namespaces. They are the same on all members, and belong to no login. */
export const podIds: IdRange = { first: containerIds.first, count: podRanges * idsPerContainer };

/**
 * A user's range, which is the same on all members; undefined once all 1536 have been given out.
 * @param owners the UIDs that have ever had a range, in the order of the ranges
 */
export function rangeOf(owners: readonly number[], uid: number): IdRange | undefined {
  const first = podIds.first + podIds.count + owners.indexOf(uid) * idsPerContainer;
  const isInside = owners.includes(uid) && first < containerIds.first + containerIds.count;
  return isInside ? { first, count: idsPerContainer } : undefined;
}

/** A line of /etc/subuid or /etc/subgid. `owner` is a name or a UID. */
export const grantShape = z.object({ owner: z.string(), first: z.int().min(0), count: z.int().min(1) });
export type Grant = z.infer<typeof grantShape>;

export function grantFrom(line: string): Grant | undefined {
  const [owner, first, count] = line.split(':');
  return line.startsWith('#')
    ? undefined
    : grantShape.safeParse({ owner, first: Number(first), count: Number(count) }).data;
}

export const covers = ({ first, count }: IdRange, id: number): boolean => id >= first && id < first + count;

/** No account has this name. Its lines keep useradd from giving out a range that contains a person's ID. */
const placeholder = 'clusteros-reserved';

/** Whether ClusterOS has written the line. */
export const isOurs = (grant: Grant): boolean =>
  grant.owner === placeholder || (grant.count === idsPerContainer && covers(containerIds, grant.first));

/**
 * Returns the text of /etc/subuid or /etc/subgid with the cluster's lines. All other lines stay. A user who has a range of this machine
 * keeps that instead, because the files of her containers carry it.
 * @param reserved the IDs of the cluster's people and groups
 */
export function withGrants(
  text: string,
  users: readonly { readonly name: string; readonly uid: number; readonly range: IdRange | undefined }[],
  reserved: readonly number[],
): string {
  const isKept = (line: string) => {
    const grant = grantFrom(line);
    return grant ? !isOurs(grant) : line !== '';
  };
  const kept = text.split('\n').filter(isKept);
  const owners = new Set(kept.map(line => grantFrom(line)?.owner));
  const lacking = users.filter(({ name, uid }) => !owners.has(name) && !owners.has(String(uid)));
  const lines = [
    ...kept,
    ...lacking.flatMap(({ name, range }) => (range ? `${name}:${range.first}:${range.count}` : [])),
    // useradd begins its ranges at 100000.
    ...reserved.filter(id => id >= idsPerContainer).map(id => `${placeholder}:${id}:1`),
  ];
  // useradd appends its line after ours. Rewriting the file for that would race with the next useradd, and lose its line.
  const present = text.split('\n').filter(line => line !== '');
  const differsOnlyInOrder = present.toSorted().join('\n') === lines.toSorted().join('\n');
  return differsOnlyInOrder ? text : lines.map(line => `${line}\n`).join('');
}

/** Somebody else whom the owner of a range could act as. */
export interface Overlap {
  readonly grant: Grant;
  readonly victim: string;
}

/** @param people the name and the ID of each user and group */
export function subordinateOverlaps(
  grants: readonly Grant[],
  people: readonly (readonly [name: string, id: number])[],
): readonly Overlap[] {
  return grants.flatMap(grant => {
    const isOwner = (name: string, id: number) => grant.owner === name || grant.owner === String(id);
    const person = people.find(([name, id]) => covers(grant, id) && !isOwner(name, id));
    if (person) return { grant, victim: `${person[0]} (ID ${person[1]})` };
    const reachesOurs = covers(containerIds, grant.first) || covers(grant, containerIds.first);
    return reachesOurs ? { grant, victim: "the cluster's containers" } : [];
  });
}

export const overlapText = ({ grant, victim }: Overlap): string =>
  `${grant.owner} has subordinate IDs with which she can act as ${victim}`;

export function overlapFix({ grant: { owner, first, count } }: Overlap): string {
  const range = `${first}-${first + count - 1}`;
  return `run "usermod --del-subuids ${range} --del-subgids ${range} ${owner}"`;
}
