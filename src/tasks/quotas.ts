// Sets and reads the quotas on the server of the replicated folders (xfs_quota(8)). The ID of a folder's XFS project is its UID or GID.
import { existsSync, lstatSync, mkdirSync, readdirSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { homesFolder, projectsFolder, sharedFolder } from '../model/home.ts';
import type { InputOf, OutputOf, WantedFolder } from '../model/tasks.ts';
import { giveDefaultAcl } from './create-folders.ts';
import { run, stagingIn, stagingNameOf, stream, topOf, type Work } from './work.ts';

const below = (top: string, path: string) => top + path.slice(sharedFolder.length);

const xfsQuota = (volume: string, commands: readonly string[]) =>
  [
    'xfs_quota',
    '-x',
    '-D',
    '/dev/null',
    '-P',
    '/dev/null',
    ...commands.flatMap(each => ['-c', each]),
    volume,
  ] as const;

/** The folders of removed users and projects, and of people from a directory service. */
function unlisted(top: string, listed: readonly WantedFolder[]): readonly WantedFolder[] {
  const found = [homesFolder, projectsFolder].flatMap(parent => {
    const names = existsSync(below(top, parent)) ? readdirSync(below(top, parent)) : [];
    return names
      .filter(name => /^[\w.@-]+$/.test(name))
      .map((name): WantedFolder => {
        const path = `${parent}/${name}`;
        const { uid, gid } = lstatSync(below(top, path));
        return parent === homesFolder ? { path, kind: 'home', id: uid } : { path, kind: 'project', id: gid };
      });
  });
  return found.filter(
    ({ path, id }) =>
      id !== 0 && !listed.some(each => each.id === id || `${each.path}/`.startsWith(`${path}/`)),
  );
}

export async function setQuotas(input: InputOf<'set-quotas'>, work: Work): Promise<null> {
  const { volume, top, defaultBytes, defaultInodes, people } = input;
  topOf({ folder: volume, isMount: true });
  const folders = [
    ...input.folders,
    ...unlisted(top, input.folders).map(each => ({ ...each, bytes: defaultBytes })),
  ];
  const limit = (kind: string, id: number | '-d', bytes: number) =>
    `limit ${kind} bhard=${Math.ceil(bytes / 1024)}k ihard=${defaultInodes} ${id}`;
  const usage = usageBy(volume, '-u');
  const { bfree, bsize } = statfsSync(volume);
  const takenAtOnceMax = input.keepsReserve
    ? Math.ceil((1 - reserveShare) * bfree * bsize)
    : Number.POSITIVE_INFINITY;
  const ofPerson = (uid: number, bytes: number) =>
    limit('-u', uid, Math.min(bytes, (usage.get(uid)?.bytes ?? 0) + takenAtOnceMax));
  // XFS copies the default into an account when it first writes, so a new default does not reach it.
  const strangers = [...usage.keys()].filter(uid => uid !== 0 && !people.some(({ id }) => id === uid));
  run(
    xfsQuota(volume, [
      limit('-u', '-d', Math.min(defaultBytes, takenAtOnceMax)),
      ...strangers.slice(0, strangersMax).map(uid => ofPerson(uid, defaultBytes)),
      ...people.map(({ id, bytes }) => ofPerson(id, bytes)),
      ...folders.map(({ id, bytes }) => limit('-p', id, bytes)),
    ]),
  );
  // The volumes come last, because counting the folder around them would claim their files.
  const all = [...folders, ...input.volumes.map(each => ({ ...each, kind: 'service' }))];
  for (const { path, kind, id } of all) {
    const staging = stagingIn(top, stagingNameOf(path));
    mkdirSync(staging, { recursive: true, mode: 0o700 });
    if (kind === 'project') giveDefaultAcl(staging, id);
    await assign(volume, staging, id);
  }
  for (const { path } of input.volumes) mkdirSync(below(top, path), { recursive: true, mode: 0o700 });
  for (const [at, { path, id }] of all.entries()) {
    work.progress(`counting folder ${at + 1} of ${all.length}`);
    await assign(volume, below(top, path), id);
  }
  return null;
}

/** fallocate(2) is faster than any growth. This share of the free space is left for the others meanwhile. */
const reserveShare = 0.1;
/** A user's containers can own files under thousands of UIDs. */
const strangersMax = 1000;

/** Puts a folder with all its files into a project. New files inherit it. The volume is mounted with nosymfollow and nodev. */
async function assign(volume: string, folder: string, id: number): Promise<void> {
  const stats = lstatSync(folder, { throwIfNoEntry: false });
  if (!stats?.isDirectory()) return;
  const unfinished = `${volume}/counting-${stats.ino}`;
  if (!existsSync(unfinished) && run(['xfs_io', '-r', '-c', 'lsproj', folder]).trim() === `projid = ${id}`)
    return;
  writeFileSync(unfinished, '', { flush: true });
  // It also exits with 1 for a file that has vanished meanwhile.
  if ((await stream(xfsQuota(volume, [`project -s -p ${folder} ${id}`]), {})) < 0)
    throw new Error('xfs_quota was killed');
  rmSync(unfinished);
}

function usageBy(
  volume: string,
  kind: '-u' | '-p',
): ReadonlyMap<number, { bytes: number; quotaBytes: number }> {
  // The columns are the ID, and the use, the soft limit and the hard limit in KiB.
  const rows = run(xfsQuota(volume, [`report ${kind} -b -n -N`])).matchAll(/^#(\d+) +(\d+) +\d+ +(\d+)/gm);
  return new Map(
    rows.map(([, id, used, hard]) => [
      Number(id),
      { bytes: 1024 * Number(used), quotaBytes: 1024 * Number(hard) },
    ]),
  );
}

export async function readQuotas({
  volume,
  top,
  folders,
}: InputOf<'read-quotas'>): Promise<OutputOf<'read-quotas'>> {
  const { blocks, bfree, bsize } = statfsSync(topOf({ folder: volume, isMount: true }));
  const usage = usageBy(volume, '-p');
  const sizes = [...folders, ...unlisted(top, folders)].map(({ path, id }) => ({
    name: path,
    bytes: 0,
    quotaBytes: 0,
    ...usage.get(id),
  }));
  return {
    usedBytes: (blocks - bfree) * bsize,
    freeBytes: bfree * bsize,
    folders: sizes.sort((a, b) => b.bytes - a.bytes),
  };
}
