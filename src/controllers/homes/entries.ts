// Keeps the homes, the projects and the folders of services in /cluster. Only root may create one, because a user who owns
// /cluster/home/NAME can run code as NAME at the next login. The cluster's own list and a directory service decide, and never the local accounts of one machine.
import { Backoff } from '../../host/backoff.ts';
import { sharedIn } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { belongsTo, type Entry, entriesAt } from '../../host/owners.ts';
import { Task } from '../../host/tasks.ts';
import { modulesFolder } from '../../model/folders.ts';
import {
  homesFolder,
  isShared,
  nobodyId,
  probeFolder,
  projectsFolder,
  settingsIn,
  sharedFolder,
  storageInUse,
  volumesFolder,
} from '../../model/home.ts';
import { service as k3s } from '../../model/k3s.ts';
import { runningOperations } from '../../model/operations.ts';
import { isServedHere } from '../../model/placement.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import type { WantedFolder } from '../../model/tasks.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import { limitsOf, Quotas } from './quotas.ts';

const createTimeoutS = 120;
const parents = [sharedFolder, homesFolder, projectsFolder];

/** Pure. */
export function wantedFolders(view: ClusterView): readonly WantedFolder[] {
  const { users, projects, groups } = userSettingsIn(view);
  const hasKubernetes = view.assignments.some(({ service, role }) => service === k3s && role === 'server');
  const services =
    storageInUse(view) === 'none' ? [] : [probeFolder, ...(hasKubernetes ? [volumesFolder] : [])];
  const ofProjects = groups.filter(({ name }) => projects.some(each => each.name === name));
  return [
    ...users
      .filter(({ home }) => isShared(home) && !home.includes('/.'))
      .map(({ home, uid }) => ({ path: home, kind: 'home' as const, id: uid })),
    ...ofProjects.map(({ name, gid }) => ({
      path: `${projectsFolder}/${name}`,
      kind: 'project' as const,
      id: gid,
      isPublic: projects.some(each => each.name === name && each.public),
    })),
    ...services.map(path => ({ path, kind: 'service' as const, id: nobodyId })),
    ...(storageInUse(view) === 'none' ? [] : [{ path: modulesFolder, kind: 'modules' as const, id: 0 }]),
  ];
}

/** Whether people's folders are about to arrive with their files. */
const areArriving = (view: ClusterView) =>
  settingsIn(view).move?.stage === 'copying' ||
  runningOperations(view, 'restore').some(({ steps }) =>
    steps.some(({ name, state }) => name === 'files' && state !== 'done'),
  );

const isOpen = (entry: Entry | undefined) => entry !== undefined && (entry.mode & 0o022) !== 0;

function hasWrongReaders({ kind, id, isPublic = false }: WantedFolder, entry: Entry | undefined): boolean {
  const isProject = kind === 'project' && entry?.isFolder && entry.uid === 0 && entry.gid === id;
  return isProject === true && (entry.mode & 0o007) !== (isPublic ? 0o005 : 0);
}

function problemWith({ path, kind, id }: WantedFolder, entry: Entry | undefined): readonly Problem[] {
  if (entry?.isCovered) return [newProblem('folder-covered', { uid: entry.uid, path })];
  if (kind === 'home' && entry && !belongsTo(entry, id))
    return [newProblem('foreign-home', { path, uid: entry.uid })];
  if (kind === 'project' && entry && !entry.isLink && (entry.gid !== id || entry.uid !== 0))
    return [newProblem('foreign-project', { path })];
  return [];
}

export class Entries {
  /** The version of the users' settings for which this member has no quota left to set. */
  quotaVersion = 0;
  readonly #quotas = new Quotas();
  /** The folders that the last attempt was for, and what went wrong. */
  #last = { wanted: '', attempts: new Backoff(5000, 300_000), problems: [] as readonly string[] };

  /**
   * Creates what is missing, unless that is the server's work. /cluster must be ready. Resolves with a message for each problem.
   * @throws ServiceError if the folders do not respond
   */
  async keep(host: Host, view: ClusterView, more: readonly WantedFolder[] = []): Promise<readonly Problem[]> {
    const wanted = [...wantedFolders(view), ...more];
    if (wanted.length === 0) return [];
    const look = () => entriesAt(host, [...parents, ...wanted.map(({ path }) => path)]);
    let entries = await look();
    const isHeld = areArriving(view);
    const isUnfinished = (each: WantedFolder) =>
      !entries.has(each.path) || hasWrongReaders(each, entries.get(each.path));
    const missing = wanted.filter(each => isUnfinished(each) && !(isHeld && each.kind !== 'service'));
    const isServer = isServedHere(view);
    // The quotas come first, because a new folder inherits its quota and its ACL from where it is staged.
    const areOff = isHeld || storageInUse(view) !== 'replicated';
    const problems = isServer
      ? [...(await this.#quotas.keep(host, view, limitsOf(view, wanted, areOff)))]
      : [];
    if (problems.length === 0) this.quotaVersion = view.settings.users?.version ?? 0;
    const isDue = missing.length > 0 || parents.some(path => isOpen(entries.get(path)));
    if (isDue && (storageInUse(view) !== 'replicated' || isServer)) {
      for (const cause of await this.#create(host, view, missing))
        problems.push(newProblem('folder-not-created', { cause }));
      entries = await look();
    } else this.#last.wanted = '';
    const open = parents.filter(path => isOpen(entries.get(path)));
    return [
      ...problems,
      ...open.map(path => newProblem('folder-open', { path })),
      ...wanted.flatMap(each => problemWith(each, entries.get(each.path))),
    ];
  }

  async #create(host: Host, view: ClusterView, folders: readonly WantedFolder[]): Promise<readonly string[]> {
    const wanted = JSON.stringify(folders);
    if (wanted !== this.#last.wanted)
      this.#last = { wanted, attempts: new Backoff(5000, 300_000), problems: [] };
    if (this.#last.problems.length > 0 && !this.#last.attempts.tryNow(view.nowMs)) return this.#last.problems;
    try {
      const task = new Task(host, 'create-folders');
      this.#last.problems = (await task.answer({ shared: sharedIn(view), folders }, createTimeoutS)).problems;
    } catch (error) {
      this.#last.problems = [`cannot create folders in ${sharedFolder}: ${messageOf(error)}`];
    }
    return this.#last.problems;
  }
}
