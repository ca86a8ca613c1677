// Remembers who was removed, and which keys and rights. An old file or a backup still has them, and must not bring them back unnoticed. Pure.
import { z } from 'zod';
import {
  settingsIn as accessIn,
  accessRoles,
  currentAccessIn,
  isPersonal,
  isSameLogin,
  accessIn as wholeAccessIn,
} from './access.ts';
import { settingsIn as firewallIn } from './firewall.ts';
import { settingsIn as packagesIn } from './packages.ts';
import { settingsError } from './schema.ts';
import { ifReadable, sectionReader } from './section.ts';
import { hasExpired, settingsIn as usersIn, withProjectGroups } from './users.ts';
import type { ClusterView } from './view.ts';

type Settings = Pick<ClusterView, 'settings'>;

/**
 * The log stores this like a section of the configuration, but it is not in the document, which a file replaces. An older agent ignores
 * it, whereas a new field in one of its own sections would keep it from editing the configuration.
 */
export const removalsSection = 'removals';
export const removalsShape = z.object({ ids: z.array(z.string()).default([]) });
type Removals = z.infer<typeof removalsShape>;
const removalsIn = sectionReader<Removals>(removalsSection, removalsShape, stored => {
  const { data, error } = removalsShape.safeParse(stored);
  return data ?? { refused: settingsError(error, []) };
});

/** Each removal writes the whole list, which is then about 200 kB. The oldest go first, but a user is never forgotten (`issued`). */
const removalsMax = 4000;
/** Enough of a key's base64 text to tell it from all others. */
const keyEndLength = 32;

/** One thing that lets somebody in, or lets her do more. */
interface Right {
  /** It is stored, so its form never changes. */
  readonly id: string;
  /** The names that confirm it. Messages use the first. */
  readonly names: readonly [string, ...string[]];
  /** For the operator. */
  readonly text: string;
}

const accountRight = (name: string): Right => ({ id: `user ${name}`, names: [name], text: 'the account' });
const lastingRight = (name: string): Right => ({
  id: `lasting ${name}`,
  names: [name],
  text: 'no expiry date',
});

function userRights(view: Settings): readonly Right[] {
  const settings = usersIn(view);
  const ofUsers = withProjectGroups(settings).flatMap(({ name, groups, sshKeys, expires }): Right[] => [
    accountRight(name),
    ...(expires === undefined ? [lastingRight(name)] : []),
    ...groups.map(
      (group): Right => ({
        id: `group ${name} ${group}`,
        names: [name],
        text: `the ${settings.projects.some(each => each.name === group) ? 'project' : 'group'} ${group}`,
      }),
    ),
    ...sshKeys.map((key): Right => {
      const [, encoded = '', ...comment] = key.split(' ');
      return {
        id: `key ${name} ${encoded.slice(-keyEndLength)}`,
        names: [name],
        text: `the SSH key ${comment.join(' ') || `...${encoded.slice(-8)}`}`,
      };
    }),
  ]);
  const ofProjects = settings.projects
    .filter(each => each.public)
    .map(({ name }): Right => ({ id: `public ${name}`, names: [name], text: 'read access for everybody' }));
  return [...ofUsers, ...ofProjects];
}

function accessRights(view: Settings): readonly Right[] {
  const { entries, networks } = accessIn(view);
  const ofEntries = entries.flatMap(({ who, role, account }): Right[] => {
    const isLinked = account !== undefined && isPersonal({ who });
    const names: Right['names'] = isLinked ? [account, who] : [who];
    // A role includes those below it, so a promotion removes nothing.
    const roles = accessRoles.slice(0, accessRoles.indexOf(role) + 1);
    return [
      ...roles.map(each => ({ id: `role ${who} ${each}`, names, text: `the role ${role} of ${who}` })),
      ...(isLinked ? [{ id: `login ${who} ${account}`, names, text: `the login ${who}` }] : []),
    ];
  });
  const ofNetworks = networks.map(
    (each): Right => ({ id: `page ${each}`, names: [each], text: 'access to the page' }),
  );
  return [...ofEntries, ...ofNetworks];
}

const firewallRights = (view: Settings): readonly Right[] =>
  firewallIn(view).trustedNetworks.map(each => ({
    id: `trusted ${each}`,
    names: [each],
    text: 'access to all ports',
  }));

/** The owner of an apt source is root on every machine. */
const sourceRights = (view: Settings): readonly Right[] =>
  packagesIn(view).sources.map(({ name, url }) => ({
    id: `source ${name}`,
    names: [name],
    text: `the apt source ${url}`,
  }));

/** A section that this version cannot read is never changed either, so it takes no part. */
const rightsIn = (view: Settings): readonly Right[] =>
  [userRights, accessRights, firewallRights, sourceRights].flatMap(
    read => ifReadable(() => read(view)) ?? [],
  );

const idsIn = (view: Settings) => new Set(rightsIn(view).map(({ id }) => id));

/** What a change would bring back under one name. */
export interface Reinstatement {
  readonly name: string;
  readonly rights: readonly string[];
}

export interface Change {
  readonly before: Settings;
  readonly after: Settings;
  /**
   * Settings that are known to have followed those of `after`, which then come from a backup. Whatever they lack was removed, even if a
   * release without this record did it.
   */
  readonly later?: Settings | undefined;
  readonly wallMs: number;
}

/** An entry that has ended with its account counts again if a change takes the account out of it. */
function unlinkedRights({ before, after, wallMs }: Change): readonly Right[] {
  const current = ({ settings }: Settings) => currentAccessIn({ settings, wallMs }).entries;
  const ended = wholeAccessIn(before).entries.filter(
    ({ who }) => !current(before).some(each => each.who === who),
  );
  return ended.flatMap(({ who, account = who }) =>
    current(after)
      .filter(each => each.who === who && each.account !== account)
      .map(
        ({ role }): Right => ({
          id: `role ${who} ${role}`,
          names: [account, who],
          text: `the role ${role} of ${who}`,
        }),
      ),
  );
}

/** Returns what the change would bring back, unless one of `confirmed` names it. */
export function reinstatementsBy(
  { before, after, later, wallMs }: Change,
  confirmed: readonly string[],
): readonly Reinstatement[] {
  const present = idsIn(before);
  const added = rightsIn(after).filter(({ id }) => !present.has(id));
  const { users = [], issued = {} } = ifReadable(() => usersIn(before)) ?? {};
  const removed = new Set([
    ...removalsIn(before).ids,
    ...Object.values(issued).map(name => accountRight(name).id),
    ...(later ? idsIn(after).difference(idsIn(later)) : []),
  ]);
  const nextUsers = ifReadable(() => usersIn(after))?.users ?? [];
  const returning = nextUsers
    .map(({ name }) => name)
    .filter(name => removed.has(accountRight(name).id) && !present.has(accountRight(name).id));
  const laterUsers = (later && ifReadable(() => usersIn(later))?.users) ?? [];
  const renewed = nextUsers
    .filter(user => !hasExpired(user, wallMs))
    .filter(({ name }) =>
      [...users, ...laterUsers].some(each => each.name === name && hasExpired(each, wallMs)),
    )
    .map(({ name }): Right => ({ ...accountRight(name), text: 'the expired account' }));
  // A user who returns is shown with all that she would get.
  const open = [
    ...renewed,
    ...unlinkedRights({ before, after, wallMs }),
    ...added.filter(({ id, names: [name] }) =>
      returning.includes(name) ? id !== lastingRight(name).id : removed.has(id),
    ),
  ].filter(
    ({ names }) => !names.some(name => confirmed.some(given => isSameLogin(name, given) || name === given)),
  );
  return [...Map.groupBy(open, ({ names: [name] }) => name)].map(([name, rights]) => ({
    name,
    rights: [...new Set(rights.map(({ text }) => text))],
  }));
}

/**
 * Returns the record after a change; undefined if it stays the same.
 * @param backup the settings that the change restores, whose removals still count
 */
export function removalsAfter(
  { before, after }: Pick<Change, 'before' | 'after'>,
  backup?: Settings,
): Removals | undefined {
  const known = removalsIn(before).ids;
  const inherited = (backup && ifReadable(() => removalsIn(backup).ids)) ?? [];
  const all = new Set([...inherited, ...known, ...idsIn(before)]).difference(idsIn(after));
  const ids = [...all].slice(-removalsMax);
  return ids.join('\n') === known.join('\n') ? undefined : { ids };
}
