// Finds the accounts that people already have on the members, and plans how a new user takes hers over.

import {
  accountName,
  clashOf,
  isFreeFor,
  isPerson,
  planRenumbering,
  renumberingText,
  type Survey,
  uidsOf,
} from '../../model/accounts.ts';
import { isHere } from '../../model/drains.ts';
import { shortfallOf } from '../../model/file-plan.ts';
import { lastKnownId } from '../../model/former-ids.ts';
import { homesFolder, isShared, storageInUse } from '../../model/home.ts';
import { isSystemId, sshKeysMax } from '../../model/limits.ts';
import { covers, type Grant } from '../../model/subordinate-ids.ts';
import { countText, sizeText } from '../../model/text.ts';
import { settingsIn } from '../../model/users.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';
import { surveyAccounts, surveyGrants } from '../../reconcile/survey.ts';
import { askMember, onlineMember } from '../request/ask.ts';
import { refuseConflict } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { invalid, rejected } from '../request/refusal.ts';

const counterpartsOf = ({ peers }: AdminContext): Counterparts => ({
  ask: (...request) => peers.ask(...request).catch(() => undefined),
});

/** The accounts that `name` had before the cluster, each with its member. */
async function formerAccounts(admin: AdminContext, survey: Survey, name: string) {
  const holders = admin.agent
    .view()
    .nodes.filter(node =>
      survey.get(node.name)?.some(each => each.database === 'passwd' && each.name === name),
    );
  const answers = holders.map(async node => {
    const former = await askMember(admin, node, 'users.former', { name });
    return former ? [{ member: node.name, ...former }] : [];
  });
  return (await Promise.all(answers)).flat().sort((a, b) => (a.member < b.member ? -1 : 1));
}

export interface NewUser {
  readonly name: string;
  readonly uid?: number | undefined;
  readonly home?: string | undefined;
  readonly sshKeys: readonly string[];
}

export interface AdoptionPlan {
  /** The fields to add to the user. */
  readonly fields: { readonly uid?: number; readonly renumber?: true; readonly sshKeys?: readonly string[] };
  /** The IDs up to this one must not be given out. */
  readonly lastId: number;
  readonly changes: readonly string[];
  readonly disruptions: readonly string[];
}

/** A directory service is asked about this many of the next IDs. */
const idsAhead = 8;

/** The first ID after `last` that is free, and in nobody's subordinate range. */
function nextFreeId(last: number, grants: readonly Grant[], isFree: (id: number) => boolean): number {
  let next = last + 1;
  for (;;) {
    const grant = grants.find(each => covers(each, next));
    if (!grant && !isSystemId(next) && isFree(next)) return next;
    next = grant ? grant.first + grant.count : next + 1;
  }
}

/** @throws Refusal if the person cannot have one UID on all members */
export async function planAdoption(admin: AdminContext, user: NewUser): Promise<AdoptionPlan> {
  const { name } = user;
  const view = admin.agent.view();
  const { issued, lastId } = settingsIn(view);
  const given = Math.max(lastId, lastKnownId(view));
  // The validation of the settings explains what is wrong with the name.
  if (!accountName.safeParse(name).success)
    return { fields: {}, lastId: given, changes: [], disruptions: [] };
  const look = (...ids: readonly number[]) =>
    surveyAccounts(view, counterpartsOf(admin), [name, ...ids.map(String)]);
  const own = uidsOf(await look(), name).filter(isPerson);
  const survey = await look(
    ...own,
    ...(user.uid ? [user.uid] : []),
    ...Array.from({ length: idsAhead }, (_, at) => given + at + 1),
  );
  const grants = [...(await surveyGrants(view, counterpartsOf(admin))).values()].flat();
  const next = nextFreeId(given, grants, id => isFreeFor(survey, name, id));
  const uid =
    user.uid ?? own.find(id => isFreeFor(survey, name, id) && (issued[id] ?? name) === name) ?? next;
  const plans = [...survey].map(([member, accounts]) => ({
    member,
    ...planRenumbering(accounts, [{ name, uid }]),
  }));
  for (const { member, changes, fixed } of isPerson(uid) && (own.length > 0 || user.uid) ? plans : []) {
    const other = [...changes, ...fixed].find(each => each.name !== name);
    if (other)
      throw rejected('id-taken', `ID ${uid} belongs to ${other.name} on ${member}: choose another UID`);
    if (fixed[0]?.isLocal === false)
      throw rejected(
        'id-taken',
        `${name} has ID ${fixed[0].id} from the directory service of ${member}, which another machine has given to somebody else`,
      );
  }
  if (own.length === 0)
    return { fields: {}, lastId: user.uid ? given : next - 1, changes: [], disruptions: [] };
  const former = await formerAccounts(admin, survey, name);
  const home = user.home ?? `${homesFolder}/${name}`;
  const moves = isShared(home) && storageInUse(view) !== 'none';
  const changes = former.map(({ member, keys, otherKeys, keepsHome, home: its }) =>
    [
      `adopt the account ${name} on ${member}, with ${countText(keys.length, 'SSH key')}`,
      ...(otherKeys > 0 ? [`${countText(otherKeys, 'key')} with options will not be taken over`] : []),
      moves && !keepsHome
        ? `its home becomes ${home}, and ${its} stays as it is`
        : `it keeps the home ${its} there`,
    ].join('; '),
  );
  const disruptions = plans.flatMap(({ member, changes }) =>
    changes.map(each => `${renumberingText(each)} of ${member}`),
  );
  const keys = [...user.sshKeys, ...former.flatMap(each => each.keys)];
  const sshKeys = [...new Map(keys.map(key => [key.split(' ')[1], key])).values()].slice(0, sshKeysMax);
  const away = view.nodes.filter(node => !isHere(node) || !survey.has(node.name));
  changes.push(...away.map(node => `${node.name} did not answer, so its accounts are unknown`));
  return {
    fields: { uid, sshKeys, ...(disruptions.length > 0 && { renumber: true }) },
    lastId: given,
    changes,
    disruptions,
  };
}

export const findAccounts: Handler<'FindAccounts'> = async (admin, { user }) => {
  if (!accountName.safeParse(user).success) throw invalid('bad-request', `invalid name or UID "${user}"`);
  const view = admin.agent.view();
  const survey = await surveyAccounts(view, counterpartsOf(admin), [user]);
  const isUid = /^\d+$/.test(user);
  const former = isUid ? [] : await formerAccounts(admin, survey, user);
  const sharedHome =
    storageInUse(view) !== 'none' &&
    settingsIn(view).users.some(({ name, home }) => name === user && isShared(home));
  const accounts = [...survey].flatMap(([member, all]) =>
    all
      .filter(({ database, name, id }) => database === 'passwd' && (isUid ? String(id) : name) === user)
      .map(({ name, id }) => {
        const { home = '' } = former.find(each => each.member === member) ?? {};
        return { member, name, uid: id, formerHome: sharedHome && !isShared(home) ? home : '' };
      }),
  );
  const clashes = new Set(accounts.map(({ uid }) => clashOf(survey, uid)));
  return { accounts, clash: [...clashes].filter(Boolean).join('; ') };
};

export const copyUserFiles: Handler<'CopyUserFiles'> = async (admin, { name, member, id, dryRun }) => {
  if (!accountName.safeParse(name).success) throw invalid('bad-request', `invalid name "${name}"`);
  const node = onlineMember(admin, member);
  if (dryRun) {
    refuseConflict(admin, 'files');
    const plan = await askMember(admin, node, 'users.planCopy', { name });
    const shortfall = shortfallOf(plan);
    if (shortfall === 0) return { plan };
    throw rejected(
      'no-room',
      `there is ${sizeText(shortfall)} too little room in ${plan.target}: delete files, or raise the quota with "clusterctl user set"`,
    );
  }
  const { result, ...status } = await askMember(admin, node, 'users.copyHome', { name, id });
  return { ...status, ...result };
};
