// Checks the users and group memberships that a change adds, so that an operator cannot give away a system account by accident. Settings
// that are already in force are not checked again, because members must always be able to read them.

import { entriesOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { firstUserId } from '../../host/limits.ts';
import { belongsTo, entriesAt } from '../../host/owners.ts';
import { placeholderFor } from '../../model/accounts.ts';
import { containerIds, isSystemId } from '../../model/limits.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { isPublicKey } from '../../model/public-key.ts';
import type { Refused } from '../../model/schema.ts';
import { covers } from '../../model/subordinate-ids.ts';
import type { Group, User, UserSettings } from '../../model/users.ts';

/** The accounts of the cluster's daemons. They are listed because this member may not have the packages that another member has. */
const daemonAccounts: readonly string[] = ['root', 'slurm', 'munge', 'mysql', 'statd', 'sshd', 'nobody'];
/** Groups that exist to protect secrets, devices or programs of the system (wiki.debian.org/SystemGroups). */
const closedGroups: readonly string[] = [
  ...daemonAccounts,
  'nogroup',
  'shadow',
  'disk',
  'kmem',
  'staff',
  'tty',
  'utmp',
  'crontab',
  'ssl-cert',
];
/** Groups for administrators. */
const rootGroups: readonly string[] = ['sudo', 'wheel', 'docker', 'lxd', 'incus-admin', 'libvirt'];

const groupsAddedTo = ({ name, groups }: User, before: UserSettings) =>
  groups.filter(each => !before.users.find(former => former.name === name)?.groups.includes(each));

/**
 * Returns the reason to refuse the change, if there is one.
 * @param hasHomes whether the home folders can be checked on this member
 * @throws ServiceError if the accounts or the home folders cannot be read
 */
export async function refusalOf(
  host: Host,
  before: UserSettings,
  after: UserSettings,
  hasHomes: boolean,
): Promise<Refused | undefined> {
  const at = (user: User, refused: string) => ({ refused, path: ['users', after.users.indexOf(user)] });
  for (const user of after.users) {
    const closed = groupsAddedTo(user, before).find(each => closedGroups.includes(each));
    if (closed !== undefined) return at(user, problemText('group-closed', { group: closed }));
  }
  const isNew = ({ gid }: Group) => !before.groups.some(each => each.gid === gid);
  const reserved = after.groups.find(each => isNew(each) && covers(containerIds, each.gid));
  if (reserved) return { refused: problemText('gid-reserved', { gid: reserved.gid }) };
  for (const [index, { name }] of after.projects.entries()) {
    if (before.projects.some(each => each.name === name)) continue;
    // A member accepts its own group of that name, if it is a system group.
    const isSystem = (await entriesOf(host, 'group', [name])).some(
      ([its, , gid]) => its === name && Number(gid) < firstUserId,
    );
    if (isSystem || [...closedGroups, ...rootGroups].includes(name))
      return {
        refused: problemText('name-reserved', { name }),
        path: ['projects', index, 'name'],
      };
  }
  const added = after.users.filter(
    ({ name, uid }) => !before.users.some(each => each.name === name && each.uid === uid),
  );
  for (const user of added) {
    const refusal = await accountRefusal(host, user, before);
    if (refusal !== undefined) return at(user, refusal);
  }
  const entries = await entriesAt(host, hasHomes ? added.map(({ home }) => home) : []);
  for (const user of added) {
    const entry = entries.get(user.home);
    if (!entry || belongsTo(entry, user.uid)) continue;
    // Only the operator knows whether a removed user has come back, or another person has the same name.
    const isFormer = before.issued[entry.uid] === user.name;
    const comeback = isFormer
      ? `. If this is the earlier user ${user.name}, use --uid ${entry.uid} instead`
      : '';
    return at(user, problemText('foreign-home', { path: user.home, uid: entry.uid }) + comeback);
  }
  return undefined;
}

/** Names a user who gets an SSH key that sshd would ignore. */
export function keyRefusal(before: UserSettings, after: UserSettings): Refused | undefined {
  const known = before.users.flatMap(({ sshKeys }) => sshKeys);
  const user = after.users.find(({ sshKeys }) =>
    sshKeys.some(key => !known.includes(key) && !isPublicKey(key)),
  );
  return (
    user && {
      refused: problemText('ssh-key-incomplete', { name: user.name }),
      path: ['users', after.users.indexOf(user), 'sshKeys'],
    }
  );
}

async function accountRefusal(
  host: Host,
  { name, uid }: User,
  before: UserSettings,
): Promise<string | undefined> {
  const accounts = await entriesOf(host, 'passwd', [name, String(uid)]);
  const groups = await entriesOf(host, 'group', [name]);
  const isSystem = ([its, , id]: readonly string[]) =>
    its === name && (Number(id) < firstUserId || isSystemId(Number(id)));
  if (daemonAccounts.includes(name) || [...accounts, ...groups].some(isSystem))
    return problemText('name-reserved', { name });
  if (isSystemId(uid)) return problemText('uid-reserved', { uid });
  // A restore may replace an account of the cluster.
  const [other] =
    accounts.find(
      ([its, , id]) =>
        its !== name &&
        its !== placeholderFor(uid) &&
        Number(id) === uid &&
        !before.users.some(each => each.name === its),
    ) ?? [];
  return other === undefined ? undefined : problemText('uid-taken', { uid, account: other });
}

/** Returns a warning for each new membership that makes a user an administrator. */
export function warningsAbout(before: UserSettings, after: UserSettings): readonly string[] {
  return after.users.flatMap(user =>
    groupsAddedTo(user, before)
      .filter(each => rootGroups.includes(each))
      .map(
        each =>
          `the group ${each} can make ${user.name} root on every machine, which makes her an administrator of the cluster`,
      ),
  );
}
