// Creates home folders, project folders and the folders of services. Each appears complete, and with the right owner, in one step.

import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { homesFolder, nobodyId, projectsFolder, sharedFolder, volumesFolder } from '../model/home.ts';
import { messageOf } from '../model/service-error.ts';
import type { InputOf, OutputOf, WantedFolder } from '../model/tasks.ts';
import { namesIn } from './folder.ts';
import { putBack } from './set-aside.ts';
import { codeOf, discard, run, stagingFor, topOf } from './work.ts';

export async function createFolders({
  shared,
  folders,
}: InputOf<'create-folders'>): Promise<OutputOf<'create-folders'>> {
  const top = topOf(shared);
  for (const parent of [homesFolder, projectsFolder]) ensureParents(top, `${parent}/NAME`);
  // An empty home must not take the place of one that a failed move has set aside.
  putBack(top);
  const problems: string[] = [];
  for (const folder of folders)
    try {
      create(top, folder);
    } catch (error) {
      problems.push(`cannot create ${folder.path}: ${messageOf(error)}`);
    }
  return { problems };
}

/** Creates the folders on the way to `path`, and closes them. A user who could create /cluster/home/NAME would run code as NAME. */
export function ensureParents(top: string, path: string): void {
  let parent = top;
  for (const name of ['', ...namesIn(dirname(path.slice(sharedFolder.length)))]) {
    parent += name && `/${name}`;
    // Each volume is open to all UIDs, so only this folder keeps logins out.
    const hasVolumes = sharedFolder + parent.slice(top.length) === volumesFolder;
    if (!existsSync(parent)) mkdirSync(parent, { recursive: true, mode: hasVolumes ? 0o700 : 0o755 });
    const stats = lstatSync(parent);
    const isOurs = stats.uid === 0 || (hasVolumes && stats.uid === nobodyId);
    if (!stats.isDirectory() || !isOurs) throw new Error(`${parent} is not a folder of root`);
    if ((stats.mode & 0o022) !== 0) chmodSync(parent, hasVolumes ? 0o700 : 0o755);
  }
}

function create(top: string, { path, kind, id, isPublic = false }: WantedFolder): void {
  const target = top + path.slice(sharedFolder.length);
  ensureParents(top, path);
  const present = lstatSync(target, { throwIfNoEntry: false });
  // Only root can replace an entry of this parent.
  const isProject = kind === 'project' && present?.isDirectory() && present.uid === 0 && present.gid === id;
  if (present && isProject) chmodSync(target, (present.mode & 0o7770) | readersOf(isPublic));
  if (present) return;
  const work = mkdtempSync(`${stagingFor(top, path)}/new-`);
  const staged = `${work}/folder`;
  try {
    mkdirSync(staged, { mode: 0o700 });
    if (kind === 'project') prepareProject(staged, id, isPublic);
    else if (kind === 'modules') chmodSync(staged, 0o755);
    else prepareHome(staged, id, kind);
    renameSync(staged, target);
  } catch (error) {
    // With an NFS server, another member may have been faster.
    if (!['EEXIST', 'ENOTEMPTY'].includes(codeOf(error))) throw error;
  } finally {
    discard(work);
  }
}

function prepareHome(folder: string, uid: number, kind: WantedFolder['kind']): void {
  if (kind !== 'service' && existsSync('/etc/skel')) run(['cp', '-RP', '/etc/skel/.', folder]);
  // rename(2) replaces an empty folder. A member that has just looked the first one up would lose it.
  if (readdirSync(folder).length === 0) writeFileSync(`${folder}/.keep`, '');
  run(['chmod', '-R', 'go=', folder]);
  // The owner's group can traverse the folder, because SLURM uses that group's permissions to read containers.
  chmodSync(folder, kind === 'private-home' ? 0o700 : 0o710);
  run(['chown', '-hR', `${uid}:${uid}`, folder]);
}

/** Only the mode of its top folder says who can read a project. So a change is one step, however many files there are. */
const readersOf = (isPublic: boolean) => (isPublic ? 0o005 : 0);

/** New files get the project's group from the setgid bit, and its write permission from the default ACL, whatever the umask is (acl(5)). */
function prepareProject(folder: string, gid: number, isPublic: boolean): void {
  chownSync(folder, 0, gid);
  chmodSync(folder, 0o2770 | readersOf(isPublic));
  giveDefaultAcl(folder, gid);
}

export function giveDefaultAcl(folder: string, gid: number): void {
  const acl = ['user::rwx', 'group::rwx', `group:${gid}:rwx`, 'mask::rwx', 'other::r-x'];
  // Unlike setfacl, this program is on every member. It ignores a file system without ACLs, such as NFS 4.
  run(
    ['systemd-tmpfiles', '--create', '-'],
    `a ${folder} - - - - ${acl.map(each => `default:${each}`).join()}\n`,
  );
}
