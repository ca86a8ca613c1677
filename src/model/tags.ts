// Reads the tags of a member. Pure.
import type { ViewNode } from './view.ts';

type Tagged = Pick<ViewNode, 'tags'>;

export const hasTags = ({ tags }: Tagged, wanted: Tagged['tags']): boolean =>
  Object.entries(wanted).every(([key, value]) => tags[key] === value);

/** Describes the members that these tags select. */
export function placeOf({ tags }: Tagged): string {
  const pairs = Object.entries(tags).map(pair => pair.join('='));
  return pairs.length === 0 ? 'all machines' : `machines with ${pairs.join(' and ')}`;
}

/** The values of the tag `kind`. */
export const kinds = ['server', 'workstation', 'laptop'] as const;
export type Kind = (typeof kinds)[number];

export const isLaptop = ({ tags }: Tagged): boolean => tags.kind === 'laptop';

/** Whether somebody sits at the machine. */
export const hasOwner = (node: Tagged): boolean => isLaptop(node) || node.tags.kind === 'workstation';
