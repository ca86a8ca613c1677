// Gives each user a folder on this machine's own disk, points caches there, and deletes what has not been used for a month.
import { confMark, keepFiles } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { belongsTo, type Entry, entriesAt } from '../../host/owners.ts';
import { createScratch } from '../../host/scratch.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { reloadSshd } from '../../host/sshd.ts';
import { runAsUser } from '../../host/systemd.ts';
import { cacheVariables, jobsFolder, scratchFolder } from '../../model/scratch.ts';
import type { User } from '../../model/users.ts';

/** Names the folders that ClusterOS has created. It never cleans a folder that the lab had before. */
const marksFolder = `${scratchFolder}/.cleaned`;
const keptMs = 30 * 86_400_000;

/** Debian 13 keeps /tmp in memory, where pip's downloads would use up the share of logins. */
const loginVariables = (user: string) => [...cacheVariables(user), ['TMPDIR', `${scratchFolder}/${user}`]];

const profile = withVariables(
  readScript(new URL('./profile.sh', import.meta.url)),
  {
    clusteros_scratch: scratchFolder,
    clusteros_variables: loginVariables('%u')
      .map(pair => pair.join('='))
      .join('\n'),
  },
  confMark,
);

/** "ssh MEMBER COMMAND" reads no profile. */
const sshdText = (users: readonly User[]) =>
  `${confMark}\n${users
    .map(
      ({ name }) =>
        `Match User ${name}\n  SetEnv ${loginVariables(name)
          .map(pair => pair.join('='))
          .join(' ')}\n`,
    )
    .join('')}`;

/** Without users, removes the settings. */
export async function keepVariables(host: Host, users: readonly User[]): Promise<void> {
  const ifUsed = (text: string) => (users.length > 0 ? text : undefined);
  await keepFiles(host, { '/etc/profile.d/clusteros.sh': ifUsed(profile) });
  if (await keepFiles(host, { '/etc/ssh/sshd_config.d/zz-clusteros-scratch.conf': ifUsed(sshdText(users)) }))
    await reloadSshd(host);
}

/** Like `entriesAt`, but a folder on which its user has mounted something that root cannot read is `null`. */
async function foldersAt(host: Host, paths: readonly string[]): Promise<ReadonlyMap<string, Entry | null>> {
  return await entriesAt(host, paths).catch(async () => {
    if (paths.length === 1) return new Map(paths.map(path => [path, null]));
    const each = await Promise.all(paths.map(path => foldersAt(host, [path])));
    return new Map(each.flatMap(map => [...map]));
  });
}

/** @throws Error if somebody else could have prepared a user's folder */
export async function keepScratch(host: Host, users: readonly User[]): Promise<void> {
  await createScratch(host);
  const folderOf = ({ name }: User) => `${scratchFolder}/${name}`;
  const roots = [`${scratchFolder}/`, jobsFolder, marksFolder];
  const entries = await foldersAt(host, [...roots, ...users.map(folderOf)]);
  for (const path of roots) {
    const entry = entries.get(path);
    if (entry === null) throw new Error(`cannot read ${path}: check its disk`);
    if (!entry) await host.ensureFolder(path, { mode: 0o711 });
    else if (entry.uid !== 0 || (entry.mode & 0o022) !== 0)
      throw new Error(`users can change ${path}: give it to root, with mode 755`);
  }
  // The epilog does not run after a power cut.
  await keepFiles(host, { '/etc/tmpfiles.d/clusteros.conf': `${confMark}\nR! ${jobsFolder}/*\n` });
  const marks = await host.listFolder(marksFolder);
  const foreign: User[] = [];
  for (const user of users) {
    const entry = entries.get(folderOf(user));
    if (entry === null || (entry && belongsTo(entry, user.uid))) continue;
    if (entry && !marks.includes(user.name)) {
      foreign.push(user);
      continue;
    }
    // The name belonged to a user who was removed.
    if (entry) await host.rename(folderOf(user), `${jobsFolder}/${user.name}-${entry.uid}`);
    await host.writeFile(`${marksFolder}/${user.name}`, '', { mode: 0o600 });
    await host.ensureFolder(folderOf(user), { mode: 0o700, owner: user.name });
  }
  await keepVariables(
    host,
    users.filter(each => !foreign.includes(each)),
  );
  if (foreign.length > 0)
    throw new Error(`${foreign.map(folderOf).join(', ')} belongs to somebody else: move it away`);
}

export const cleanScript = readScript(new URL('./clean-scratch.sh', import.meta.url));

/** Whether caches must make room. They share their disk with the system, and often with a copy of the home folders. */
export async function isScratchTight(host: Host): Promise<boolean> {
  const [size, room] = [await host.sizeOf(scratchFolder), await host.roomIn(scratchFolder)];
  return size !== undefined && room !== undefined && room < 0.12 * size.bytes;
}

/** Cleans each folder with the rights of its owner, who may have been removed from the cluster. @param nowMs from `Context.trustedMs` */
export async function cleanScratch(host: Host, nowMs: number): Promise<void> {
  const folders = (await host.listFolder(marksFolder)).map(name => `${scratchFolder}/${name}`);
  // An epilog may have run out of time, or the lab may have its own.
  const old = [
    jobsFolder,
    '-mindepth',
    '1',
    '-maxdepth',
    '1',
    '!',
    '-newermt',
    `@${Math.floor((nowMs - keptMs) / 1000)}`,
    '(',
    '-empty',
    '-delete',
    '-o',
    '-print',
    ')',
  ];
  const left = (await host.run('find', old, { timeoutMs: commandTimeoutMs })).stdout.match(/^\/.+/gm) ?? [];
  for (const [folder, entry] of await foldersAt(host, [...folders, ...left.slice(-200)])) {
    const uid = entry?.uid ?? 0;
    if (uid === 0) continue;
    const isIdle =
      (await host.run('pgrep', ['--uid', String(uid)], { timeoutMs: commandTimeoutMs })).exitCode === 1;
    const cacheKeptMs = isIdle && (await isScratchTight(host)) ? 600_000 : keptMs;
    const times = [keptMs, cacheKeptMs].map(ms => String(Math.floor((nowMs - ms) / 1000)));
    const owner = [`--reuid=${uid}`, `--regid=${uid}`, '--clear-groups'];
    // A user can make this fail or hang. That costs only disk space, which the health checks watch.
    await runAsUser(host, [...owner, 'bash', '-s', folder, ...times], {
      input: cleanScript,
      timeoutMs: 600_000,
    });
  }
}
