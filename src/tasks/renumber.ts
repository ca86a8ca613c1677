// Gives an account of this machine another ID, together with its files. An ID on a disk can mean somebody else: on an NFS export, in a
// container's volume, or on a backup disk. So only the usual places change, and those that an operator has named.
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  realpathSync,
  writeSync,
} from 'node:fs';
import { isWithin, mountOf } from '../host/mounts.ts';
import { bytesOf } from '../host/raw-paths.ts';
import { dataRunFolder } from '../integrations/nfs/folder-server.ts';
import { runFolder } from '../integrations/nfs/server.ts';
import { type Renumbering, recordFolder, recordOf } from '../model/accounts.ts';
import { dataFolder } from '../model/folders.ts';
import { copiesFolder, formerFolder, sharedFolder } from '../model/home.ts';
import { scratchFolder } from '../model/scratch.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { Census, pruning } from './survey.ts';
import { hasOwnMounts, presentMounts, run, stream, type Work } from './work.ts';

/** The IDs in these folders are those of the cluster, or of a disk that is also mounted elsewhere. */
const clusterFolders = [sharedFolder, formerFolder, copiesFolder, runFolder, dataFolder, dataRunFolder];
const commonFolders = ['/tmp', '/var/tmp', '/dev/shm', '/var/crash', '/var/mail', '/var/spool'];
const slurmFolders = ['/etc/slurm', '/run/slurm', '/var/lib/slurm', '/var/log/slurm'];
/** It has most files of a system and few of its people's, so it is searched last. */
const programsFolder = '/usr';
/** Each entry of these folders is a place of its own. */
const containers = [
  '',
  '/export',
  '/home',
  '/media',
  '/mnt',
  '/opt',
  '/srv',
  '/var',
  '/var/lib',
  '/var/snap',
];
/** Ends the place that is only such a folder, without its entries. */
const itself = '/.';
const localTypes = /^(ext[234]|xfs|btrfs|zfs|f2fs|tmpfs|overlay|hostfs)$/;
const placesMax = 40;

/** What this machine has for one account. */
function layoutOf({
  name,
  formerHome = '',
  also = [],
  hasNoAccount,
}: Pick<Renumbering, 'name'> & Partial<Renumbering>) {
  const mounts = presentMounts();
  const entry = readFileSync('/etc/passwd', 'utf8')
    .split('\n')
    .find(line => line.startsWith(`${name}:`));
  const real = (paths: readonly string[]) =>
    paths
      .filter(path => existsSync(path))
      .map(path => realpathSync(path))
      .filter(path => !clusterFolders.some(each => isWithin(path, each)));
  const isLocal = (path: string) => {
    const { type = '', options = [] } = mountOf(mounts, path) ?? {};
    // The root of a container has the container's IDs.
    return (
      localTypes.test(type) &&
      options.includes('rw') &&
      (type !== 'overlay' || mountOf(mounts, path)?.folder === '/')
    );
  };
  const homes = [...new Set(real([entry?.split(':')[5] ?? '', formerHome]))].filter(each => each !== '/');
  const usual = real([
    ...homes,
    ...commonFolders,
    `${scratchFolder}/${name}`,
    ...(name === 'slurm' ? slurmFolders : []),
  ]);
  const folders = mounts.map(({ folder }) => folder);
  const named = also
    .map(place => place.replace(/(?<=.)\/+$/, ''))
    .filter(place => existsSync(place) && !clusterFolders.some(each => isWithin(place, each)));
  // A cluster without shared storage has left its homes and projects here.
  const leftBehind =
    hasNoAccount && existsSync(sharedFolder) && !folders.includes(sharedFolder) ? [sharedFolder] : [];
  // Other machines may use a home on a file server with the old ID.
  const changing = [...new Set([...[...usual, ...leftBehind].filter(isLocal), ...named])];
  const searchedLast = changing.includes('/') ? [] : [programsFolder];
  const local = real([...folders, ...searchedLast].filter(isLocal));
  return {
    homes,
    changing,
    others: [...new Set([...homes, '/', ...local])].filter(each => !changing.includes(each)),
    /** The arguments of find(1) for one place. -xdev would stop at the subvolumes of btrfs. */
    search: (place: string, more: readonly string[] = []) => [
      place,
      '-ignore_readdir_race',
      ...(place.endsWith(itself) ? ['-maxdepth', '0'] : []),
      ...pruning(
        [...clusterFolders, ...folders, ...more].filter(each => each !== place && isWithin(each, place)),
      ),
    ],
  };
}

const testOf = ({ database, from }: Renumbering) => [database === 'passwd' ? '-uid' : '-gid', String(from)];

/** Such as /data, /home/eve and /var/lib/docker, but nothing above `top`. */
function placeOf(path: string, top: string): string {
  let place = '';
  for (const name of path.split('/').slice(1, 5))
    if (containers.includes(place) || place.length < top.length) place += `/${name}`;
  if (containers.includes(place) || place === '/') return place.replace(/\/?$/, itself);
  return isWithin(place, top) ? place : top;
}

/** Counts the files that have one of the IDs. All `changes` are for one name. What could not be searched in time is an incomplete place. */
export async function findOwned({
  changes,
  budgetS,
}: InputOf<'find-owned'>): Promise<OutputOf<'find-owned'>> {
  const { changing, others, search } = layoutOf(changes[0] ?? { name: '' });
  const tests = ['(', ...changes.flatMap(each => ['-o', ...testOf(each)]).slice(1), ')'];
  const census = new Census(budgetS);
  const more = [...changing, ...others];
  for (const place of changing.filter(each => !each.endsWith(itself)))
    await census.count([...search(place, more), ...tests], place);
  for (const top of others)
    await census.count([...search(top, more), ...tests], top, raw => placeOf(bytesOf(raw).toString(), top));
  const places = [...census.amounts].map(([path, amount]) => ({
    ...amount,
    path,
    changes: changing.includes(path),
  }));
  const rest = { files: 0, bytes: 0, isComplete: false, path: '/', changes: false };
  return places.length > placesMax ? [...places.slice(0, placesMax), rest] : places;
}

/** Records the files, changes the ID, and then changes their owner. Repeating it completes an interrupted change. */
export async function renumber(change: InputOf<'renumber'>, work: Work): Promise<null> {
  const { database, from, to } = change;
  const { homes, changing, search } = layoutOf(change);
  const searches = changing.map(place => [...search(place), ...testOf(change)]);
  await record(change, searches, work);
  if (!change.hasNoAccount) changeAccount(change, homes);
  const owner = (id: number) => (database === 'passwd' ? `+${id}` : `:+${id}`);
  // With -execdir and --from, a user who swaps a folder for a link gains nothing.
  const chown = ['-execdir', 'chown', '--no-dereference', `--from=${owner(from)}`, owner(to), '{}', '+'];
  let count = 0;
  let problem: string | undefined;
  for (const each of searches) {
    const exitCode = await stream(['find', ...each, '-printf', '\\n', ...chown], {
      env: { PATH: '/usr/bin:/bin' },
      onOutput: () => work.progress(`${++count} files`),
      onError(line) {
        if (line.startsWith('chown') && !/No such file|Read-only/.test(line))
          problem ||= line.replace(/.*: /, '');
      },
    });
    // find also exits with 1 for a file that has vanished.
    if (exitCode !== 0 && exitCode !== 1) problem ||= 'find was killed';
  }
  if (problem) throw new Error(`some files keep their owner: ${problem}`);
  return null;
}

function changeAccount({ database, name, to }: Renumbering, homes: readonly string[]): void {
  if (database === 'passwd') withoutHomes(homes, () => run(['usermod', '--uid', String(to), name]));
  else run(['groupmod', '--gid', String(to), name]);
}

/** Afterwards, nothing else tells these files from those that had the new ID before. A second attempt adds to the record. */
async function record(
  change: Renumbering,
  searches: readonly (readonly string[])[],
  work: Work,
): Promise<void> {
  mkdirSync(recordFolder, { recursive: true, mode: 0o700 });
  const file = openSync(recordOf(change), 'a', 0o600);
  let count = 0;
  try {
    for (const search of searches)
      await stream(['find', ...search, '-print0'], {
        separator: '\0',
        encoding: 'latin1',
        onOutput(path) {
          writeSync(file, bytesOf(`${path}\0`));
          work.progress(`found ${++count} files`);
        },
      });
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** usermod would change everything below the home, also on a disk that is mounted there. */
function withoutHomes(homes: readonly string[], act: () => void): void {
  const hidden = hasOwnMounts() ? homes : [];
  for (const home of hidden) run(['mount', '-t', 'tmpfs', 'none', home]);
  try {
    act();
  } finally {
    for (const home of hidden) run(['umount', home]);
  }
}
