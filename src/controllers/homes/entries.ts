// Controls the entries of /home. Only root may create one, because a user who owns /home/NAME can run code as NAME at the next login.
// Every member checks the homes of its own accounts. The coordinator makes the changes.

import { relative } from 'node:path';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { firstUserId } from '../../host/limits.ts';
import { type Entry, entriesAt } from '../../host/owners.ts';
import type { Coordinator } from '../../integrations/gluster/coordinator.ts';
import { takenHomesMax } from '../../integrations/gluster/limits.ts';
import { isCoordinator } from '../../integrations/gluster/placement.ts';
import { type Change, changeAsRoot, installRepairMount } from '../../integrations/gluster/repair-mount.ts';
import { foreignHomeText, homeFolder, mountReport, nobodyId, storageMembers } from '../../model/home.ts';
import type { ClusterView, ServiceReport } from '../../model/view.ts';

export interface Home {
  readonly home: string;
  readonly uid: number;
}

/** Evidence such as `taken=20001:/home/admin`: a home on the reporting member belongs to another account there. */
const takenPattern = /^taken=(\d+):(\/home\/\w[\w.@-]*|\/home\/\.(?:kubernetes|health))$/;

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
  coordinator: Coordinator,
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
      problems.push(...(await changeAsRoot(host, changes, work => coordinator.change(host, view, work))));
      entries = await look();
    }
  }
  if (isOpen(entries.get(homeFolder))) {
    const fix = isReplicated
      ? 'upgrade ClusterOS on a storage member'
      : 'run "chmod 755" on the exported folder of the NFS server';
    problems.push(`users can create folders in ${homeFolder}, and so run code as a new user: ${fix}`);
  }
  for (const { home, uid } of new Map(foreign().map(each => [each.home, each])).values())
    problems.push(foreignHomeText(home, uid));
  const evidence = [
    ...new Set(
      taken()
        .slice(0, takenHomesMax)
        .map(({ home, uid }) => `taken=${uid}:${home}`),
    ),
  ];
  return { evidence, ...(problems.length > 0 && { reason: 'home-unsafe', detail: problems.join('; ') }) };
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
    .flatMap(each => mountReport(each)?.evidence ?? [])
    .flatMap(each => {
      const [, uid, home] = takenPattern.exec(each) ?? [];
      return home === undefined ? [] : [{ home, uid: Number(uid) }];
    });
  const aside = new Map(
    [...reported, ...taken.filter(({ home, uid }) => takenPattern.test(`taken=${uid}:${home}`))].map(each => [
      each.home,
      each,
    ]),
  );
  const argumentsOf = ({ home, uid }: Home) => [relative(homeFolder, home), String(uid)];
  return [
    ...(isOpen(entries.get(homeFolder)) ? [[`close ${homeFolder}`, 'chmod 755 .'] as const] : []),
    ...[...aside.values()].map(
      (each): Change => [`move ${each.home} aside`, moveAside, ...argumentsOf(each)],
    ),
    ...wanted
      .filter(({ home }) => !entries.has(home) || aside.has(home))
      .map(
        (each): Change => [
          `create ${each.home}`,
          createScript,
          ...argumentsOf(each),
          each.uid === nobodyId ? '' : '/etc/skel',
        ],
      ),
  ];
}

/** Moves the entry $1 into a new folder that only root can enter, if the entry still belongs to the UID $2. */
const moveAside = `[ "$(stat --format=%u "./$1" 2>/dev/null)" = "$2" ] || exit 0
mv "./$1" "$(mktemp --directory moved-aside.XXXXXX)"`;

/**
 * Creates the folder $1 for the UID $2, with the files in $3. The folder appears complete, and with the right owner, in one step. Its group
 * can traverse it, because SLURM uses that group's permissions to read containers.
 *
 * The folder is never empty, so that a second member's rename(2) fails on all copies. GlusterFS does not lock the folder that a rename
 * replaces: if a file is created in it meanwhile, only some copies replace it, and they never agree again (a split-brain).
 */
export const createScript = `for parent in $(dirname "$1" | tr / ' '); do
  [ -e "$parent" ] || mkdir --mode=755 "$parent"
  [ ! -L "$parent" ] && [ -O "$parent" ] || { echo "its parent folder does not belong to root" >&2; exit 1; }
  cd "$parent"
done
name=$(basename "$1")
[ ! -e "$name" ] && [ ! -L "$name" ] || exit 0
work=$(mktemp --directory .new.XXXXXX)
trap 'rm -rf "$work"' EXIT
mkdir "$work/home"
[ ! -d "$3" ] || cp -RP "$3/." "$work/home"
[ -n "$(ls -A "$work/home")" ] || touch "$work/home/.keep"
chmod -R go= "$work/home"
chmod 710 "$work/home"
chown -hR "$2:$2" "$work/home"
mv --no-target-directory "$work/home" "./$name" || [ -d "./$name" ]`;
