// Gives a project's members the access to files that were brought into it. cp, rsync, tar and mv keep a file's old mode or group, which
// neither the setgid bit nor a default ACL can prevent (acl(5)).
import { chmodSync, chownSync, type Stats } from 'node:fs';
import { copyAttribute } from '../host/libc.ts';
import { bytesOf } from '../host/raw-paths.ts';
import { isPerson } from '../model/accounts.ts';
import { projectsFolder } from '../model/folders.ts';
import { messageOf } from '../model/service-error.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { Folder } from './folder.ts';
import { codeOf, topOf, type Work } from './work.ts';

const repositoriesMax = 200;
const defaultAcl = 'system.posix_acl_default';

/** The group may do what the owner may. A file that others can now change must not keep setuid or setgid. */
const sharedMode = (stats: Stats, isPublic: boolean) =>
  (stats.mode & 0o777) |
  (isPublic ? (stats.mode & 0o500) >> 6 : 0) |
  ((stats.mode & 0o700) >> 3) |
  (stats.isDirectory() ? 0o2000 | (stats.mode & 0o1000) : 0);

export async function repairProject(
  { shared, name: project, gid, askerUid }: InputOf<'repair-project'>,
  work: Work,
): Promise<OutputOf<'repair-project'>> {
  using top = Folder.open(`${topOf(shared)}/projects/${project}`);
  if (top.stats.uid !== 0 || top.stats.gid !== gid)
    throw new Error(`${projectsFolder}/${project} does not belong to the project: run "clusterctl status"`);
  const result = { changed: 0, withheld: 0, ofSystem: 0, failed: 0, cause: '', repositories: [] as string[] };
  const isPublic = (top.stats.mode & 0o004) !== 0;
  let seen = 0;

  /** Returns false if the entry is the system's, or only its owner may decide: she has closed it, or it may have a name outside of the project. */
  function share(path: Buffer, stats: Stats): boolean {
    if (stats.gid === gid && (stats.mode & 0o7777) === sharedMode(stats, isPublic)) return true;
    // Root puts files there that the members may read but not change.
    if (!isPerson(stats.uid)) {
      result.ofSystem += 1;
      return false;
    }
    const isOwners =
      (stats.mode & (stats.gid === gid ? 0o044 : 0o004)) === 0 || (stats.isFile() && stats.nlink > 1);
    if (isOwners && askerUid !== stats.uid) {
      result.withheld += 1;
      return false;
    }
    chownSync(path, -1, gid);
    chmodSync(path, sharedMode(stats, isPublic));
    result.changed += 1;
    return true;
  }

  function visit(folder: Folder, path: string): void {
    const names = folder.names();
    const isRepository =
      names.includes('.git') ||
      (names.includes('HEAD') && names.includes('objects') && !path.endsWith('/.git'));
    if (
      isRepository &&
      result.repositories.length < repositoriesMax &&
      !/\p{Cc}|\*$/u.test(bytesOf(path).toString())
    )
      result.repositories.push(bytesOf(path).toString());
    for (const name of names)
      try {
        work.progress(`${++seen} files`);
        // Whatever somebody puts in its place meanwhile, the open entry stays the one that was looked at.
        using entry = folder.pinned(name);
        const { stats } = entry;
        if (!(stats.isFile() || stats.isDirectory()) || stats.dev !== top.stats.dev) continue;
        if (!share(entry.at(), stats) || stats.isFile()) continue;
        copyAttribute(top.at(), entry.at(), defaultAcl);
        visit(entry, `${path}/${name}`);
      } catch (error) {
        if (codeOf(error) === 'ENOENT') continue;
        if (['EIO', 'EROFS'].includes(codeOf(error))) throw error;
        result.failed += 1;
        result.cause ||= codeOf(error) || messageOf(error);
      }
  }

  visit(top, `${projectsFolder}/${project}`);
  return result;
}
