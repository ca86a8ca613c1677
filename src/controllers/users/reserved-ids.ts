// Keeps this machine's own useradd and adduser away from the cluster's IDs. The files of a removed user still carry hers, on every member.
import { textOf } from '../../host/file-text.ts';
import { localEntries } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { idText, placeholderFor } from '../../model/accounts.ts';
import { firstSharedId } from '../../model/limits.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { UserSettings } from '../../model/users.ts';
import { runAccountTool } from './account-tool.ts';

const mark =
  '# ClusterOS gives out the higher IDs. It removes these lines when the machine leaves the cluster.';
const last = firstSharedId - 1;

/** Neither file has a folder for additions. In both, the last value of a setting counts (login.defs(5), adduser.conf(5)). */
const settingsFiles = [
  { path: '/etc/login.defs', lines: `UID_MAX ${last}\nGID_MAX ${last}`, lowest: /^\s*[UG]ID_MIN\s+(\d+)/gm },
  {
    path: '/etc/adduser.conf',
    lines: `LAST_UID=${last}\nLAST_GID=${last}`,
    lowest: /^\s*FIRST_[UG]ID\s*=\s*"?(\d+)/gm,
  },
];

/** Appends the limits, or takes them away again. A machine whose own accounts begin above them gets none. */
export async function reserveRange(host: Host, isWanted: boolean): Promise<void> {
  for (const { path, lines, lowest } of settingsFiles) {
    const present = await textOf(host, path);
    if (present === undefined) continue;
    const block = `\n${mark}\n${lines}\n`;
    const own = present.replace(block, '');
    const fits = [...own.matchAll(lowest)].every(([, id]) => Number(id) < last);
    const wanted = isWanted && fits ? own + block : own;
    if (wanted !== present) await host.writeFile(path, wanted, { mode: 0o644 });
  }
}

const retiredIn = ({ users, groups, issued }: UserSettings) =>
  Object.keys(issued)
    .map(Number)
    .filter(id => !users.some(({ uid }) => uid === id) && !groups.some(({ gid }) => gid === id));

/** Frees the IDs of those who have come back. Call this before the accounts are created. @throws Error */
export async function dropPlaceholders(host: Host, settings: UserSettings): Promise<void> {
  const retired = retiredIn(settings);
  for (const [database, program] of [
    ['passwd', 'userdel'],
    ['group', 'groupdel'],
  ] as const)
    for (const [name = '', , id] of await localEntries(host, database))
      if (name === placeholderFor(Number(id)) && !retired.includes(Number(id)))
        await runAccountTool(host, program, [name]);
}

/**
 * An adopted account has an ID below the reserved range, so a locked account keeps it after her removal.
 * Resolves with a message for each account of this machine that has a retired ID. @throws Error
 */
export async function keepPlaceholders(host: Host, settings: UserSettings): Promise<readonly Problem[]> {
  const clashes: Problem[] = [];
  for (const id of retiredIn(settings))
    for (const database of ['group', 'passwd'] as const) {
      const former = settings.issued[id];
      const name = placeholderFor(id);
      const holders = (await localEntries(host, database)).filter(([, , its]) => Number(its) === id);
      const [other] = holders.find(([its]) => its !== name && its !== former) ?? [];
      const command = database === 'passwd' ? 'usermod --uid' : 'groupmod --gid';
      if (other)
        clashes.push(
          newProblem('id-reused', { other, kind: idText({ database }), id, former: former ?? '', command }),
        );
      if (holders.length > 0 || id >= firstSharedId) continue;
      const locked = [
        '--gid',
        String(id),
        '--system',
        '--no-create-home',
        '--home-dir',
        '/nonexistent',
        '--shell',
        '/usr/sbin/nologin',
      ];
      if (database === 'group') await runAccountTool(host, 'groupadd', ['--gid', String(id), name]);
      else await runAccountTool(host, 'useradd', ['--uid', String(id), ...locked, name]);
    }
  return clashes;
}
