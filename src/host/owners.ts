// Finds out who owns home folders. Only a child process accesses them, because a dead file server would block an agent thread forever.

import { dirname } from 'node:path';
import { newProblem, type Problem } from '../model/problems/catalogue.ts';
import { ServiceError } from '../model/service-error.ts';
import type { Host, Outcome } from './host.ts';
import { homeAnswerTimeoutMs } from './limits.ts';
import { isWithin, readMounts, userOf } from './mounts.ts';
import { runChecked } from './run-checked.ts';

export interface Entry {
  readonly uid: number;
  /** Permission bits. */
  readonly mode: number;
  readonly gid: number;
  readonly isLink: boolean;
  readonly isFolder: boolean;
  /** Equal for the entries of one file system. */
  readonly device: string;
  /** The inode and the time of creation, which tell the entry from a later one with the same name. */
  readonly identity: string;
  /** Set if a user has mounted something on it. `uid` is then hers, and the other fields are unknown. */
  readonly isCovered?: true;
}

/**
 * Describes each path, without following a link at its end. Paths that do not exist are left out.
 * @throws ServiceError `home-unavailable` if it is unknown whether a path exists
 */
export async function entriesAt(host: Host, paths: readonly string[]): Promise<ReadonlyMap<string, Entry>> {
  if (paths.length === 0) return new Map();
  const covered = new Map<string, Entry>();
  for (const mount of await readMounts(host)) {
    const uid = userOf(mount);
    if (uid === undefined) continue;
    for (const path of paths.filter(each => isWithin(each, mount.folder)))
      covered.set(path, {
        uid,
        gid: uid,
        mode: 0o700,
        isLink: false,
        isFolder: true,
        device: '',
        identity: '',
        isCovered: true,
      });
  }
  const others = paths.filter(path => !covered.has(path));
  return new Map([...covered, ...(others.length === 0 ? [] : await statOf(host, others))]);
}

async function statOf(host: Host, paths: readonly string[]): Promise<ReadonlyMap<string, Entry>> {
  const options = { timeoutMs: homeAnswerTimeoutMs, env: { LC_ALL: 'C' } };
  const problemIn = ({ stderr }: Outcome) =>
    stderr.split('\n').find(line => line !== '' && !line.endsWith('No such file or directory'));
  const stdout = await runChecked(host, 'stat', ['--printf=%u %g %f %d %i.%W %n\\0', '--', ...paths], {
    ...options,
    isHarmless: outcome => problemIn(outcome) === undefined,
    explain: outcome =>
      new ServiceError(
        newProblem('home-unavailable', { cause: `cannot read the home folders: ${problemIn(outcome)}` }),
      ),
  });
  return new Map(
    stdout
      .split('\0')
      .slice(0, -1)
      .map(record => {
        const [uid, gid, hex = '', device = '', identity = '', ...path] = record.split(' ');
        // See inode(7), "The file type and mode".
        const bits = Number.parseInt(hex, 16);
        const isLink = (bits & 0o170_000) === 0o120_000;
        const isFolder = (bits & 0o170_000) === 0o040_000;
        return [
          path.join(' '),
          { uid: Number(uid), gid: Number(gid), mode: bits & 0o7777, isLink, isFolder, device, identity },
        ];
      }),
  );
}

/** The folders from / down to `path`. */
export const wayTo = (path: string): readonly string[] =>
  path === '/' ? [path] : [...wayTo(dirname(path)), path];

/** Says why users could put something else into the folder `path`, or in its place; undefined if only root can. @throws like {@link entriesAt} */
export async function rootFolderProblem(host: Host, path: string): Promise<Problem | undefined> {
  const folders = wayTo(path);
  const entries = await entriesAt(host, folders);
  for (const folder of folders) {
    const entry = entries.get(folder);
    if (!entry) return newProblem('path-missing', { path: folder });
    if (entry.isLink) return newProblem('path-is-link', { path: folder });
    if (entry.uid !== 0 || (entry.mode & 0o022) !== 0) return newProblem('path-open', { path: folder });
  }
  return undefined;
}

/** Whether `entry` may be the home of the account `uid`. Root may link a home to another place. */
export function belongsTo({ uid: owner, isLink }: Entry, uid: number): boolean {
  return owner === uid || (owner === 0 && isLink);
}
