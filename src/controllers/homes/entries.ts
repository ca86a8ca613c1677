// Controls the entries of /home. Only root may create one, because a user who owns /home/NAME can run code as NAME at the next login.
// Every member checks the homes of its own accounts. The coordinator makes the changes.

import { relative } from 'node:path';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { firstUserId } from '../../host/limits.ts';
import { type Entry, entriesAt } from '../../host/owners.ts';
import { readScript } from '../../host/scripts.ts';
import type { Change, ReplicatedStorage } from '../../integrations/gluster/backend.ts';
import { installRepairMount, isCoordinator } from '../../integrations/gluster/backend.ts';
import { foreignHomeText, homeFolder, mountReport, nobodyId, storageMembers } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import type { ClusterView } from '../../model/view.ts';

export interface Home {
  readonly home: string;
  readonly uid: number;
}

/** Only such a folder is ever moved aside, whatever another member reports. */
const movable = /^\/home\/(\w[\w.@-]*|\.(kubernetes|health))$/;

/**
 * Checks /home, which must be mounted, and corrects it if this member is the coordinator.
 * @param needed the folders that the cluster's services need
 * @returns the fields for the report of the mount
 * @throws Waiting for the coordinator's turn; ServiceError if the home folders do not respond
 */
export async function keepEntries(
  host: Host,
  view: ClusterView,
  isReplicated: boolean,
  needed: readonly Home[],
  storage: ReplicatedStorage,
): Promise<Partial<ServiceReport>> {
  const isShared = ({ home }: Home) => home.startsWith(`${homeFolder}/`) && !home.includes('/..');
  const wanted = isReplicated ? needed.filter(isShared) : [];
  const local = await localAccounts(host);
  const homes = [...wanted, ...local.filter(isShared)];
  const look = () => entriesAt(host, [homeFolder, ...new Set(homes.map(({ home }) => home))]);
  let entries = await look();
  /** The homes that somebody else could have filled. A folder of root is harmless. */
  const foreign = () =>
    homes.flatMap(({ home, uid }) => {
      const owner = entries.get(home)?.uid;
      const isRightful = wanted.some(each => each.home === home && each.uid === owner);
      return owner === undefined || owner === uid || owner === 0 || isRightful ? [] : [{ home, uid: owner }];
    });
  // The owner of any other folder may have been removed from the cluster. Only an administrator knows whose files these are.
  const taken = () => foreign().filter(({ uid }) => local.some(each => each.uid === uid));
  const problems: string[] = [];
  if (isReplicated && storageMembers(view).some(({ id }) => id === view.self.id)) {
    await installRepairMount(host, view.self.ip);
    const changes = changesFor(view, entries, wanted, taken());
    if (changes.length > 0) {
      problems.push(...(await storage.change(host, view, changes)));
      entries = await look();
    }
  }
  if (isOpen(entries.get(homeFolder))) {
    const fix = isReplicated
      ? 'see "clusterctl service show home"'
      : 'run "chmod 755" on the exported folder of the NFS server';
    problems.push(`users can create folders in ${homeFolder}, and so run code as a new user: ${fix}`);
  }
  for (const { home, uid } of new Map(foreign().map(each => [each.home, each])).values())
    problems.push(foreignHomeText(home, uid));
  const takenHomes = [...new Map(taken().map(each => [each.home, each])).values()]
    .filter(({ home }) => movable.test(home))
    .slice(0, takenHomesMax);
  return {
    ...(takenHomes.length > 0 && { status: { takenHomes } }),
    ...(problems.length > 0 && { reason: 'home-unsafe', detail: problems.join('; ') }),
  };
}

const isOpen = (top: Entry | undefined) => top !== undefined && (top.mode & 0o022) !== 0;

/** The accounts of people in /etc/passwd, including the cluster's users. */
async function localAccounts(host: Host): Promise<readonly Home[]> {
  const lines = (await textOrEmpty(host, '/etc/passwd')).split('\n').map(line => line.split(':'));
  return lines
    .map(([, , uid, , , home = '']) => ({ home, uid: Number(uid) }))
    .filter(({ uid }) => uid >= firstUserId && uid !== nobodyId);
}

/** Returns the changes that this storage member must make. Pure. */
function changesFor(
  view: ClusterView,
  entries: ReadonlyMap<string, Entry>,
  wanted: readonly Home[],
  taken: readonly Home[],
): readonly Change[] {
  if (!isCoordinator(view)) return [];
  const reported = view.nodes
    .filter(({ id, state }) => id !== view.self.id && state === 'alive')
    .flatMap(each => mountReport(each)?.status?.takenHomes ?? []);
  const aside = new Map(
    [...reported, ...taken].filter(({ home }) => movable.test(home)).map(each => [each.home, each]),
  );
  const argumentsOf = ({ home, uid }: Home) => [relative(homeFolder, home), String(uid)];
  return [
    ...(isOpen(entries.get(homeFolder)) ? [[`close ${homeFolder}`, ...run, 'close'] as const] : []),
    ...[...aside.values()].map(
      (each): Change => [`move ${each.home} aside`, ...run, 'move_aside', ...argumentsOf(each)],
    ),
    ...wanted
      .filter(({ home }) => !entries.has(home) || aside.has(home))
      .map(
        (each): Change => [
          `create ${each.home}`,
          ...run,
          'create',
          ...argumentsOf(each),
          each.uid === nobodyId ? '' : '/etc/skel',
        ],
      ),
  ];
}

export const entryScript = readScript(new URL('./change-entry.sh', import.meta.url));
const run = ['sh', '-c', entryScript, 'sh'] as const;

/** Maximum number of homes in the wrong hands that a member reports at once. The others are reported when these have been moved aside. */
export const takenHomesMax = 8;
