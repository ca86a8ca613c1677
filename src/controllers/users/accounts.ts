// Creates, updates and deletes ClusterOS accounts on this machine. Touches another account only if it is that of a cluster user
// (adoption.ts), because it might be managed by an administrator or a directory service such as LDAP.

import { type Adoption, readRecord } from '../../host/account-record.ts';
import { idsOf, localEntries } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import { rangeOf } from '../../model/subordinate-ids.ts';
import { startOfDayMs } from '../../model/time.ts';
import type { User, UserSettings } from '../../model/users.ts';
import { runAccountTool as run } from './account-tool.ts';
import { releaseAdopted, updateAdopted } from './adoption.ts';
import { processEndMs } from './limits.ts';
import { endSessions, type Person, stopSchedules } from './sessions.ts';

const dayMs = 86_400_000;
const shadowExpiryField = 7;

/** Names of the groups that have the same ID on all machines, such as `video` (Debian policy, 9.2.2). */
export async function systemGroups(host: Host): Promise<readonly string[]> {
  return (await localEntries(host, 'group'))
    .filter(([, , gid]) => Number(gid) < 100)
    .map(([name = '']) => name);
}

/** Saves the record after each change, and collects the problems, so that one account cannot block the others. */
async function openRecord(host: Host, listFile: string) {
  const record = await readRecord(host, listFile);
  let saved = JSON.stringify(record);
  const save = async () => {
    if (saved === JSON.stringify(record)) return;
    saved = JSON.stringify(record);
    await host.writeFile(listFile, saved, { mode: 0o600 });
  };
  const problems: Problem[] = [];
  const attempt = async (what: string, act: () => Promise<void>) => {
    await act().catch(error =>
      problems.push(newProblem('accounts-differ', { cause: `cannot ${what}: ${messageOf(error)}` })),
    );
    await save();
  };
  return { record, save, problems, attempt };
}
type Work = Awaited<ReturnType<typeof openRecord>>;
type Wanted = Pick<UserSettings, 'users' | 'groups' | 'rangeOwners'>;

async function dropUnwanted(
  host: Host,
  { record, attempt }: Work,
  { users, groups, rangeOwners }: Wanted,
): Promise<void> {
  const isWanted = (name: string, uid: number) => users.some(each => each.name === name && each.uid === uid);
  for (const [name, uid] of Object.entries(record.users))
    if (!isWanted(name, uid))
      await attempt(`delete user ${name}`, async () => {
        // A machine that leaves has no list. It may come back, and her slice may hold the sudo that removes the package.
        if (rangeOwners.includes(uid))
          await endRemoved(host, name, { uid, range: rangeOf(rangeOwners, uid) });
        await deleteUser(host, name, uid);
        delete record.users[name];
      });
  for (const [name, adoption] of Object.entries(record.adopted))
    if (!isWanted(name, adoption.uid))
      await attempt(`release user ${name}`, async () => {
        await releaseAdopted(host, name, adoption);
        delete record.adopted[name];
      });
  for (const [name, gid] of Object.entries(record.groups))
    if (!groups.some(each => each.name === name && each.gid === gid))
      await attempt(`delete group ${name}`, async () => {
        if ((await localGroups(host)).get(name)?.gid === gid) await run(host, 'groupdel', [name]);
        delete record.groups[name];
      });
}

/**
 * Makes the accounts match the settings.
 * @param listFile file that lists the accounts that ClusterOS created; its folder must exist
 * @param hasHome whether a user's shared home is ready
 * @returns one message for each problem
 */
export async function matchAccounts(
  host: Host,
  listFile: string,
  wanted: Wanted,
  hasHome: (user: User) => boolean = () => false,
): Promise<readonly Problem[]> {
  const work = await openRecord(host, listFile);
  const { record, save, problems, attempt } = work;
  const { users, groups } = wanted;
  await dropUnwanted(host, work, wanted);
  const groupIds = await idsOf(host, 'group', groups);
  for (const { name, gid } of groups) {
    const its = groupIds.get(name);
    if (its === undefined)
      await attempt(`create group ${name}`, async () => {
        await run(host, 'groupadd', ['--gid', String(gid), name]);
        record.groups[name] = gid;
      });
    // Accept any GID below 1000, because groups that Debian packages create, such as docker, have different IDs on each machine.
    else if (its !== gid && its >= 1000)
      problems.push(newProblem('group-clash', { name, own: its, wanted: gid }));
  }
  const userIds = await idsOf(host, 'passwd', users);
  for (const user of users) {
    const { name, uid } = user;
    const its = userIds.get(name);
    if (its === undefined)
      await attempt(`create user ${name}`, async () => {
        // Record the account before creating it, so that a crash cannot leave an unrecorded account. If the agent crashes between the two
        // steps, the next pass creates the account.
        record.users[name] = uid;
        await save();
        try {
          await createUser(host, user);
        } catch (error) {
          // useradd may have created the account even if it timed out.
          if (!(await localUser(host, name))) delete record.users[name];
          throw error;
        }
      });
    else if (its !== uid && !user.renumber)
      problems.push(newProblem('user-clash', { name, own: its, wanted: uid }));
    if (Object.hasOwn(record.users, name))
      await attempt(`update user ${name}`, async () => {
        await updateUser(host, user);
        await matchExpiry(host, user);
      });
    else if (its === uid) {
      const adoption = Object.hasOwn(record.adopted, name)
        ? (record.adopted[name] as Adoption)
        : { uid, groups: [] };
      record.adopted[name] = adoption;
      await attempt(`adopt user ${name}`, () =>
        updateAdopted(host, user, adoption, { hasHome: hasHome(user), save }),
      );
    }
  }
  return problems;
}

async function createUser(host: Host, { name, uid, home, shell }: User): Promise<void> {
  const gid = (await localGroups(host)).get(name)?.gid;
  if (gid !== undefined && gid !== uid) throw new Error(`the group ${name} already exists with GID ${gid}`);
  if (gid === undefined) await run(host, 'groupadd', ['--gid', String(uid), name]);
  // With --system, useradd gives out no subordinate IDs. They come from the log (subordinate-ids.ts).
  const options = ['--system', '--uid', String(uid), '--gid', name, '--no-create-home', '--home-dir', home];
  try {
    // Without PAM, sshd refuses even the keys of an account whose password is the default, "!".
    await run(host, 'useradd', [...options, '--password', '*', '--shell', shell, name]);
  } catch (error) {
    if (gid === undefined && !(await localUser(host, name))) await run(host, 'groupdel', [name]);
    throw error;
  }
}

async function updateUser(host: Host, { name, home, shell, groups }: User): Promise<void> {
  const entry = await localUser(host, name);
  if (!entry) return;
  const its = [...(await localGroups(host))].filter(([, { members }]) => members.includes(name));
  const isSame =
    entry.home === home &&
    entry.shell === shell &&
    its.length === groups.length &&
    its.every(([each]) => groups.includes(each));
  if (isSame) return;
  await run(host, 'usermod', ['--home', home, '--shell', shell, '--groups', groups.join(','), name]);
}

/** sshd, cron and sudo refuse an account from the day in its entry of shadow(5) on. */
async function matchExpiry(host: Host, { name, expires }: User): Promise<void> {
  const entry = (await localEntries(host, 'shadow')).find(([its]) => its === name);
  const wanted = expires === undefined ? '' : String(startOfDayMs(expires) / dayMs);
  const present = entry?.[shadowExpiryField] ?? '';
  if (entry && present !== wanted) await run(host, 'usermod', ['--expiredate', expires ?? '', name]);
}

async function endRemoved(host: Host, name: string, person: Person): Promise<void> {
  if ((await localUser(host, name))?.uid !== person.uid) return;
  await stopSchedules(host, name, person.uid);
  await endSessions(host, person);
}

async function deleteUser(host: Host, name: string, uid: number): Promise<void> {
  if ((await localUser(host, name))?.uid !== uid) return;
  // userdel refuses to delete a user with running processes, such as those of her jobs. pkill exits with 1 if the user has no processes.
  await run(host, 'pkill', ['--signal', 'KILL', '--uid', String(uid)], [0, 1]);
  await host.pause(processEndMs);
  await run(host, 'userdel', [name]);
}

async function localUser(host: Host, name: string) {
  const entry = (await localEntries(host, 'passwd')).find(([its]) => its === name);
  if (!entry) return undefined;
  const [, , uid, , , home = '', shell = ''] = entry;
  return { uid: Number(uid), home, shell };
}

async function localGroups(host: Host) {
  const lines = await localEntries(host, 'group');
  return new Map(
    lines.map(([name = '', , gid, members = '']) => [
      name,
      { gid: Number(gid), members: members.split(',') },
    ]),
  );
}
