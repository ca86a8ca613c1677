// Asks all members who has which ID on them.
import type { Survey } from '../model/accounts.ts';
import { isHere } from '../model/drains.ts';
import type { Grant } from '../model/subordinate-ids.ts';
import type { ClusterView } from '../model/view.ts';
import type { Counterparts } from './counterparts.ts';

/** Leaves out the members that do not answer. @param keys names and IDs to look up in directory services too */
export async function surveyAccounts(
  { nodes }: ClusterView,
  counterparts: Counterparts,
  keys: readonly string[],
): Promise<Survey> {
  const answers = nodes.filter(isHere).map(async node => {
    const accounts = await counterparts.ask(node, 'users.accounts', { keys });
    return accounts ? [[node.name, accounts] as const] : [];
  });
  return new Map((await Promise.all(answers)).flat().sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The subordinate IDs that each member has given out by itself, by the member's name. Leaves out the members that do not answer. */
export async function surveyGrants(
  { nodes }: ClusterView,
  counterparts: Counterparts,
): Promise<ReadonlyMap<string, readonly Grant[]>> {
  const answers = nodes.filter(isHere).map(async node => {
    const grants = await counterparts.ask(node, 'users.subordinateIds', null);
    return grants ? [[node.name, grants] as const] : [];
  });
  return new Map((await Promise.all(answers)).flat());
}
