// Names the ways in that a removal or an expiry cannot end, because ClusterOS does not own them or cannot link them to the person.
import { accessRoles, currentAccessIn, isPersonal } from '../../model/access.ts';
import { isHere } from '../../model/drains.ts';
import { allListed, listed, someOf } from '../../model/text.ts';
import { encodedKey, settingsIn, type User } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { AdminContext } from '../request/handler.ts';

type Settings = Pick<ClusterView, 'settings'>;

/** The entries with the most rights come first, and a lab has few of those. */
const entriesShownMax = 10;

/** The users whom a change removes, or gives another expiry date, with the keys that they have. */
function leaversIn(before: Settings, after: Settings): readonly User[] {
  const next = settingsIn(after).users;
  return settingsIn(before).users.filter(({ name, expires }) => {
    const kept = next.find(each => each.name === name);
    return !kept || (kept.expires !== undefined && kept.expires !== expires);
  });
}

function unlinkedEntries(after: Settings, wallMs: number, names: readonly string[]): readonly string[] {
  const unlinked = currentAccessIn({ ...after, wallMs })
    .entries.filter(each => each.account === undefined || !isPersonal(each))
    .toSorted((a, b) => accessRoles.indexOf(b.role) - accessRoles.indexOf(a.role))
    .map(({ who, role }) => `${who} (${role})`);
  if (unlinked.length === 0) return [];
  return [
    `these entries of the access list have no account, and stay: ${someOf(unlinked, { shownMax: entriesShownMax })}. If one lets ${listed(names, 'or')} in, run "clusterctl user access revoke WHO"`,
  ];
}

function sharedKeys(after: Settings, leavers: readonly User[]): readonly string[] {
  const others = settingsIn(after).users.filter(({ name }) => !leavers.some(each => each.name === name));
  return leavers.flatMap(({ name, sshKeys }) => {
    const keys = new Set(sshKeys.map(encodedKey));
    return others
      .filter(other => other.sshKeys.some(key => keys.has(encodedKey(key))))
      .map(
        other =>
          `${other.name} keeps an SSH key of ${name}: replace it with "clusterctl user key ${other.name} FILE"`,
      );
  });
}

async function onMachines({ peers }: AdminContext, { nodes }: ClusterView, leavers: readonly User[]) {
  const people = leavers.map(({ name, sshKeys }) => ({ name, keys: sshKeys.map(encodedKey) }));
  const asked = nodes.map(async node => ({
    member: node.name,
    // The last line names a member that fails, or whose agent is too old for the question.
    answer: isHere(node)
      ? await peers.ask(node, 'users.remainingAccess', { people }).catch(() => undefined)
      : undefined,
  }));
  const answers = await Promise.all(asked);
  const where = (has: (answer: (typeof answers)[number]['answer']) => boolean | undefined) =>
    allListed(
      answers
        .filter(({ answer }) => has(answer))
        .map(({ member }) => member)
        .sort(),
    );
  const found = people.flatMap(({ name }) => {
    const roots = where(answer => answer?.withRootKey.includes(name));
    const own = where(answer => answer?.withOwnAccount.includes(name));
    return [
      roots &&
        `root keeps an SSH key of ${name} on ${roots}: delete it from /root/.ssh/authorized_keys there`,
      own &&
        `${name} keeps an account that ClusterOS has not created, with its password and its logins, on ${own}: to end them, run "usermod --expiredate 1 ${name}; pkill --uid ${name}" there`,
    ];
  });
  const silent = where(answer => answer === undefined);
  const unknown =
    silent && `${silent} did not answer, so root's SSH keys and the local accounts there are unknown`;
  return [...found, unknown].filter(line => line !== '');
}

/** Returns one line for the operator about each; empty if the change ends nobody's access. */
export async function remainingAccess(
  admin: AdminContext,
  before: ClusterView,
  after: Settings,
): Promise<readonly string[]> {
  const leavers = leaversIn(before, after);
  if (leavers.length === 0) return [];
  const names = leavers.map(({ name }) => name);
  return [
    ...unlinkedEntries(after, before.wallMs, names),
    ...sharedKeys(after, leavers),
    ...(await onMachines(admin, before, leavers)),
  ];
}
