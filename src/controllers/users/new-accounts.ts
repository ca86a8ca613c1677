// Checks the users and group memberships that a change adds, so that an operator cannot give away a system account by accident. Settings
// that are already in force are not checked again, because members must always be able to read them.

import { entriesOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { firstUserId } from '../../host/limits.ts';
import { belongsTo, entriesAt } from '../../host/owners.ts';
import { foreignHomeText } from '../../model/home.ts';
import { isSystemId } from '../../model/limits.ts';
import { isPublicKey } from '../../model/public-key.ts';
import type { User, UserSettings } from '../../model/users.ts';

/** The accounts of the cluster's daemons. They are listed because this member may not have the packages that another member has. */
const daemonAccounts: readonly string[] = ['root', 'slurm', 'munge', 'mysql', 'gluster', 'sshd', 'nobody'];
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
 * Returns the reason to refuse the change, or an empty string.
 * @param hasHomes whether the home folders can be checked on this member
 * @throws ServiceError if the accounts or the home folders cannot be read
 */
export async function refusalOf(
  host: Host,
  before: UserSettings,
  after: UserSettings,
  hasHomes: boolean,
): Promise<string> {
  for (const user of after.users) {
    const closed = groupsAddedTo(user, before).find(each => closedGroups.includes(each));
    if (closed !== undefined)
      return `the group ${closed} belongs to the system, and its members can take over a machine: use the group sudo for administrators`;
  }
  const added = after.users.filter(
    ({ name, uid }) => !before.users.some(each => each.name === name && each.uid === uid),
  );
  for (const user of added) {
    const refusal = await accountRefusal(host, user, before);
    if (refusal !== '') return refusal;
  }
  const entries = await entriesAt(host, hasHomes ? added.map(({ home }) => home) : []);
  for (const { home, uid } of added) {
    const entry = entries.get(home);
    if (entry && !belongsTo(entry, uid)) return foreignHomeText(home, entry.uid);
  }
  return '';
}

/** Names a user who gets an SSH key that sshd would ignore; empty if there is none. */
export function keyRefusal(before: UserSettings, after: UserSettings): string {
  const known = before.users.flatMap(({ sshKeys }) => sshKeys);
  const user = after.users.find(({ sshKeys }) =>
    sshKeys.some(key => !known.includes(key) && !isPublicKey(key)),
  );
  return user
    ? `an SSH key of ${user.name} is incomplete: copy the whole line of the file that ends in .pub`
    : '';
}

async function accountRefusal(host: Host, { name, uid }: User, before: UserSettings): Promise<string> {
  const accounts = await entriesOf(host, 'passwd', [name, String(uid)]);
  const groups = await entriesOf(host, 'group', [name]);
  const isSystem = ([its, , id]: readonly string[]) =>
    its === name && (Number(id) < firstUserId || isSystemId(Number(id)));
  if (daemonAccounts.includes(name) || [...accounts, ...groups].some(isSystem))
    return `the name ${name} belongs to the system: choose another name`;
  if (isSystemId(uid)) return `UID ${uid} is reserved for the system: choose a UID below 60000`;
  // An account of the cluster is deleted before its UID is used again.
  const [other] =
    accounts.find(
      ([its, , id]) => its !== name && Number(id) === uid && !before.users.some(each => each.name === its),
    ) ?? [];
  return other === undefined
    ? ''
    : `UID ${uid} belongs to the account ${other} on this member: choose another UID`;
}

/** Returns a warning for each new membership that makes a user an administrator. */
export function warningsAbout(before: UserSettings, after: UserSettings): readonly string[] {
  return after.users.flatMap(user =>
    groupsAddedTo(user, before)
      .filter(each => rootGroups.includes(each))
      .map(
        each =>
          `the group ${each} can make ${user.name} root on every member, and so an administrator of the cluster`,
      ),
  );
}
