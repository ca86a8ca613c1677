// Creates, updates and deletes ClusterOS accounts on this machine. Never touches other accounts, because they might be managed by an
// administrator or a directory service such as LDAP.
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import { idsOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { messageOf } from '../../model/service-error.ts';
import type { User, UserSettings } from '../../model/users.ts';
import { accountTimeoutMs, processEndMs } from './limits.ts';

/** Names of the groups that have the same ID on all machines, such as `video` (Debian policy, 9.2.2). */
export async function systemGroups(host: Host): Promise<readonly string[]> {
  return (await linesOf(host, '/etc/group'))
    .filter(([, , gid]) => Number(gid) < 100)
    .map(([name = '']) => name);
}

/** Returns the lines of a file such as /etc/passwd, each split into its fields. */
async function linesOf(host: Host, path: string): Promise<readonly (readonly string[])[]> {
  const text = await textOrEmpty(host, path);
  return text
    .split('\n')
    .filter(line => line !== '')
    .map(line => line.split(':'));
}

/**
 * Makes the accounts match the settings. Continues after an error, so that one account cannot block the others.
 * @param listFile file that lists the accounts that ClusterOS created; its folder must exist
 * @returns one message for each problem
 */
export async function matchAccounts(
  host: Host,
  listFile: string,
  { users, groups }: Pick<UserSettings, 'users' | 'groups'>,
): Promise<readonly string[]> {
  let saved = (await textOf(host, listFile)) ?? '{"users":{},"groups":{}}';
  const created = JSON.parse(saved) as Record<'users' | 'groups', Record<string, number>>;
  const save = async () => {
    if (saved === JSON.stringify(created)) return;
    saved = JSON.stringify(created);
    await host.writeFile(listFile, saved, { mode: 0o600 });
  };
  const problems: string[] = [];
  const attempt = async (what: string, act: () => Promise<void>) => {
    await act().catch(error => problems.push(`cannot ${what}: ${messageOf(error)}`));
    await save();
  };
  for (const [name, uid] of Object.entries(created.users))
    if (!users.some(each => each.name === name && each.uid === uid))
      await attempt(`delete user ${name}`, async () => {
        await deleteUser(host, name, uid);
        delete created.users[name];
      });
  for (const [name, gid] of Object.entries(created.groups))
    if (!groups.some(each => each.name === name && each.gid === gid))
      await attempt(`delete group ${name}`, async () => {
        if ((await localGroups(host)).get(name)?.gid === gid) await run(host, 'groupdel', [name]);
        delete created.groups[name];
      });
  const groupIds = await idsOf(host, 'group', groups);
  for (const { name, gid } of groups) {
    const its = groupIds.get(name);
    if (its === undefined)
      await attempt(`create group ${name}`, async () => {
        await run(host, 'groupadd', ['--gid', String(gid), name]);
        created.groups[name] = gid;
      });
    // Accept any GID below 1000, because groups that Debian packages create, such as docker, have different IDs on each machine.
    else if (its !== gid && its >= 1000)
      problems.push(
        `group ${name} already exists with GID ${its} instead of ${gid}: delete the group on this member`,
      );
  }
  const userIds = await idsOf(host, 'passwd', users);
  for (const user of users) {
    const { name, uid } = user;
    const its = userIds.get(name);
    if (its === undefined)
      await attempt(`create user ${name}`, async () => {
        // Record the account before creating it, so that a crash cannot leave an unrecorded account. If the agent crashes between the two
        // steps, the next pass creates the account.
        created.users[name] = uid;
        await save();
        try {
          await createUser(host, user);
        } catch (error) {
          // useradd may have created the account even if it timed out.
          if (!(await localUser(host, name))) delete created.users[name];
          throw error;
        }
      });
    else if (its !== uid)
      problems.push(
        `user ${name} already exists with UID ${its} instead of ${uid}: delete the user on this member, or use UID ${its} on all members`,
      );
    if (Object.hasOwn(created.users, name))
      await attempt(`update user ${name}`, () => updateUser(host, user));
  }
  return problems;
}

async function createUser(host: Host, { name, uid, home, shell }: User): Promise<void> {
  const gid = (await localGroups(host)).get(name)?.gid;
  if (gid !== undefined && gid !== uid) throw new Error(`the group ${name} already exists with GID ${gid}`);
  if (gid === undefined) await run(host, 'groupadd', ['--gid', String(uid), name]);
  const options = ['--uid', String(uid), '--gid', name, '--no-create-home', '--home-dir', home];
  try {
    await run(host, 'useradd', [...options, '--shell', shell, name]);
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

async function deleteUser(host: Host, name: string, uid: number): Promise<void> {
  if ((await localUser(host, name))?.uid !== uid) return;
  // userdel refuses to delete a user with running processes. pkill exits with 1 if the user has no processes.
  await run(host, 'pkill', ['--signal', 'KILL', '--uid', String(uid)], [0, 1]);
  await host.pause(processEndMs);
  await run(host, 'userdel', [name]);
}

async function localUser(host: Host, name: string) {
  const entry = (await linesOf(host, '/etc/passwd')).find(([its]) => its === name);
  if (!entry) return undefined;
  const [, , uid, , , home = '', shell = ''] = entry;
  return { uid: Number(uid), home, shell };
}

async function localGroups(host: Host) {
  const lines = await linesOf(host, '/etc/group');
  return new Map(
    lines.map(([name = '', , gid, members = '']) => [
      name,
      { gid: Number(gid), members: members.split(',') },
    ]),
  );
}

/** @throws Error with the program's output if it fails */
async function run(host: Host, program: string, args: readonly string[], expected: readonly number[] = [0]) {
  const { exitCode, stdout, stderr } = await host.run(program, args, { timeoutMs: accountTimeoutMs });
  if (!expected.includes(exitCode))
    throw new Error(`${stderr}${stdout}`.trim().replace(/\s+/g, ' ') || `exit code ${exitCode}`);
}
