// Makes room for the mount at /cluster. A mount hides what is below it, so this member's own homes and projects move out first, and a
// /cluster that ClusterOS did not create stops the mount.
import { basename } from 'node:path';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { entriesAt } from '../../host/owners.ts';
import { modulesFolder } from '../../model/folders.ts';
import {
  formerFolder,
  homesFolder,
  projectsFolder,
  settingsIn,
  sharedFolder,
  stagingFolder,
  volumesFolder,
} from '../../model/home.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import { pendingSuffix } from '../../model/tasks.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';

const parents = [homesFolder, projectsFolder];

export const folderInUse = (what: string, verb: 'move' | 'mount') =>
  new ServiceError(newProblem('folder-in-use', { what, verb }), {
    isPermanent: true,
  });

/** Returns the homes, projects and modules in the local /cluster. @throws ServiceError if it has anything else */
export async function localFolders(host: Host, view: ClusterView): Promise<readonly string[]> {
  const listed = async (folder: string) => (await host.listFolder(folder)).map(name => `${folder}/${name}`);
  const ours = [...parents, stagingFolder, volumesFolder, modulesFolder];
  const others = (await listed(sharedFolder)).filter(path => !ours.includes(path));
  const folders = (await Promise.all(parents.map(listed))).flat();
  const { issued } = userSettingsIn(view);
  const entries = await entriesAt(host, folders);
  const isIssued = (path: string) => {
    const entry = entries.get(path);
    if (entry?.isCovered) return Object.values(issued).includes(basename(path));
    return entry && issued[path.startsWith(homesFolder) ? entry.uid : entry.gid] === basename(path);
  };
  const modules = await listed(modulesFolder);
  // A move that turns back has itself brought whatever the shared storage had.
  if (settingsIn(view).move?.isReturn && (await listed(sharedFolder)).includes(stagingFolder))
    return [...others, ...folders, ...modules];
  const [foreign] = [...others, ...folders.filter(path => !isIssued(path))];
  if (foreign !== undefined) throw folderInUse(`${foreign} is not from this cluster`, 'move');
  return [...folders, ...modules];
}

/** Describes a process that works in /cluster; undefined if there is none. Reads only /proc, so a dead server cannot block it. */
export async function whoUses(host: Host): Promise<string | undefined> {
  const inProcess = ['/proc', '-mindepth', '1', '-maxdepth', '3', '-regextype', 'posix-extended'];
  const others = ['!', '-regex', '/proc/[0-9]+(/cwd|/fd|/fd/[0-9]+)?', '-prune', '-o'];
  const inside = ['(', '-lname', sharedFolder, '-o', '-lname', `${sharedFolder}/*`, ')', '-print', '-quit'];
  // find fails if a process ends meanwhile.
  const { stdout } = await host.run('find', [...inProcess, ...others, ...inside], {
    timeoutMs: commandTimeoutMs,
  });
  const [, pid] = /^\/proc\/(\d+)/.exec(stdout) ?? [];
  if (pid === undefined) return undefined;
  const owner = await host.run('ps', ['-o', 'user=', '-p', pid], { timeoutMs: commandTimeoutMs });
  return problemText('home-in-use', { pid, user: owner.stdout.trim() });
}

/** Call this while nothing is mounted. @throws Waiting while the files are in use; ServiceError */
export async function clearMountPoint(host: Host, view: ClusterView): Promise<void> {
  if ((await localFolders(host, view)).length > 0) {
    const user = await whoUses(host);
    if (user !== undefined) throw new Waiting('mount', user);
    await host.ensureFolder(formerFolder, { mode: 0o700 });
    const name = new Date(view.wallMs).toISOString().replaceAll(':', '');
    await host.rename(
      sharedFolder,
      `${formerFolder}/${name}${settingsIn(view).moveFiles ? pendingSuffix : ''}`,
    );
  }
  await host.ensureFolder(sharedFolder, { mode: 0o755 });
}
