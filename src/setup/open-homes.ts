// Finds the homes on this machine that everybody can enter. Once it is a member, that includes every user of the cluster.
import { z } from 'zod';
import { textOf } from '../host/file-text.ts';
import { entriesOf, localEntries } from '../host/getent.ts';
import type { Host } from '../host/host.ts';
import { commandTimeoutMs } from '../host/limits.ts';
import { type Entry, entriesAt } from '../host/owners.ts';
import { isPerson } from '../model/accounts.ts';
import { isShared } from '../model/folders.ts';
import { parseStored } from '../model/stored.ts';

/** `mode` is the one that it had before the setup. */
const homeShape = z.object({ path: z.string(), uid: z.int(), gid: z.int(), mode: z.int() });
export const closedHomesShape = z.array(homeShape);
export type OpenHome = z.infer<typeof homeShape>;

const recordIn = (configDir: string) => `${configDir}/closed-homes.json`;
/** Without the right to list a folder, others can still read files with known names, such as .bash_history. */
const othersBits = 0o007;

const isOwner = (uid: number) => uid === 0 || isPerson(uid);

/** A final slash makes stat follow a home that is a link. @throws ServiceError */
async function foldersAt(host: Host, paths: readonly string[]): Promise<ReadonlyMap<string, Entry>> {
  const plain = await entriesAt(host, paths);
  const entries = await entriesAt(
    host,
    [...plain].filter(([, { isFolder, isLink }]) => isFolder || isLink).map(([path]) => `${path}/`),
  );
  return new Map([...entries].map(([path, entry]) => [path.slice(0, -1), entry]));
}

/** Leaves out a folder that is not its owner's home, such as /home/shared. @throws ServiceError */
export async function openHomes(host: Host): Promise<readonly OpenHome[]> {
  const local = (await localEntries(host, 'passwd')).filter(([, , uid]) => isOwner(Number(uid)));
  // The people of a directory service cannot be listed, but their homes can.
  const { stdout } = await host.run(
    'find',
    ['/home/', '-mindepth', '1', '-maxdepth', '1', '-type', 'd', '-print0'],
    {
      timeoutMs: commandTimeoutMs,
    },
  );
  const paths = [...local.map(([, , , , , home = '']) => home), ...stdout.split('\0')];
  const folders = await foldersAt(
    host,
    [...new Set(paths)].filter(path => /^\/./.test(path) && !isShared(path)),
  );
  const open = [...folders].filter(([, { mode, uid }]) => (mode & othersBits) !== 0 && isOwner(uid));
  const owners = await entriesOf(
    host,
    'passwd',
    open.map(([, { uid }]) => String(uid)),
  );
  return open
    .filter(([path, { uid }]) => owners.some(([, , id, , , home]) => Number(id) === uid && home === path))
    .map(([path, { uid, gid, mode }]) => ({ path, uid, gid, mode }))
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** Runs as the owner, who may control the path, and whom a file server may trust more than root. Resolves with the problem, if any. */
async function setOthers(
  host: Host,
  { path, uid, gid }: OpenHome,
  bits: number,
): Promise<string | undefined> {
  const letters = [...'rwx'].filter((_, at) => bits & (0o4 >> at)).join('');
  const owner = [`--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'];
  const { exitCode, stderr } = await host.run('setpriv', [...owner, 'chmod', `o=${letters}`, '--', path], {
    timeoutMs: commandTimeoutMs,
  });
  return exitCode === 0 ? undefined : `cannot change the mode of ${path}: ${stderr.trim()}`;
}

const closedIn = async (host: Host, configDir: string) =>
  parseStored(closedHomesShape, (await textOf(host, recordIn(configDir))) ?? '[]', recordIn(configDir));

/** Changes only the folders themselves, and notes their modes first. Resolves with the problems. */
export async function closeHomes(
  host: Host,
  configDir: string,
  homes: readonly OpenHome[],
): Promise<readonly string[]> {
  const earlier = (await closedIn(host, configDir)).filter(
    ({ path }) => !homes.some(each => each.path === path),
  );
  await host.writeFile(recordIn(configDir), JSON.stringify([...earlier, ...homes]), { mode: 0o600 });
  const problems = await Promise.all(homes.map(each => setOthers(host, each, 0)));
  return problems.filter(each => each !== undefined);
}

/** Undoes {@link closeHomes}, except where somebody has chosen another mode since. Resolves with one line for each home. */
export async function reopenHomes(host: Host, configDir: string): Promise<readonly string[]> {
  const homes = await closedIn(host, configDir);
  const folders = await foldersAt(
    host,
    homes.map(({ path }) => path),
  );
  const lines: string[] = [];
  for (const { path, mode } of homes) {
    // Its owner may have got another UID.
    const present = folders.get(path);
    if (present?.mode !== (mode & ~othersBits)) continue;
    const problem = await setOthers(host, { ...present, path }, mode & othersBits);
    lines.push(problem ?? `${path} has the mode ${mode.toString(8)} again.`);
  }
  await host.removeFile(recordIn(configDir));
  return lines;
}
