// Says which backups there are, and what they have.
import { renameSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { unescapedPath } from '../host/raw-paths.ts';
import type { Backup, Version } from '../model/backup.ts';
import { sharedFolder } from '../model/home.ts';
import type { Account, InputOf } from '../model/tasks.ts';
import { namesIn, permits } from './folder.ts';
import { decodedLikeRestic, exactPartOf, isPartial, type Node, Restic, type Snapshot } from './restic.ts';
import type { Work } from './work.ts';

/** Where a snapshot has the shared folders. Those of 0.2.0 have only /home, at their top. Undefined if it has no files at all. */
export function topIn({ paths }: Snapshot): string | undefined {
  if (paths.some(path => path.endsWith(sharedFolder))) return sharedFolder;
  return paths.some(path => path.endsWith('/home')) ? '' : undefined;
}

/** In another cluster's backup, the same UID may be somebody else. */
export const visibleTo = ({ account, clusters }: InputOf<'list'>, all: readonly Snapshot[]) =>
  all.filter(({ hostname }) => account === undefined || clusters.includes(hostname));

/** Whether the account could read an entry, or list and enter a folder, when the backup was made. */
export const mayRead = (node: Node, account: Account | undefined) =>
  account === undefined || permits(node, account, node.type === 'dir' ? 0o5 : 0o4);

export interface Found {
  readonly node: Node;
  /** The folders that lead to it, from the top of the shared folders down. */
  readonly parents: readonly Node[];
  /** The names in it. */
  readonly names: readonly string[];
}

/** Looks up a path of the API in the shared folders. Resolves with undefined if the snapshot lacks it, or if it was closed to the account. */
export async function lookUp(
  restic: Restic,
  snapshot: Snapshot,
  path: string,
  account?: Account,
): Promise<Found | undefined> {
  const top = topIn(snapshot);
  if (top === undefined) return undefined;
  const wanted = top + decodedLikeRestic(unescapedPath(path)).slice(sharedFolder.length) || '/';
  const way = namesIn(wanted).map((_, at, names) => `/${names.slice(0, at + 1).join('/')}`);
  const nodes: Node[] = [];
  const names: string[] = [];
  const onNode = (node: Node) => {
    if (way.includes(node.path)) nodes.push(node);
    else if (dirname(node.path) === wanted) names.push(basename(node.path));
  };
  const exact = way.filter(each => each === exactPartOf(each));
  await restic.list(snapshot.id, exact, false, onNode);
  // That has shown the entries of the last exact folder, but nothing in them.
  const firstInexact = way[exact.length];
  if (firstInexact !== undefined && firstInexact !== wanted)
    await restic.listBelow(snapshot.id, firstInexact, node => node.path !== firstInexact && onNode(node));
  // Several names that are not UTF-8 can look the same here.
  const node = nodes.findLast(each => each.path === wanted);
  const parents = nodes.filter(each => each.path !== wanted);
  const isOpen = !account || parents.every(each => permits(each, account, 0o1));
  return node && isOpen && mayRead(node, account) ? { node, parents, names } : undefined;
}

export async function listBackups(input: InputOf<'list'>, work: Work): Promise<readonly Backup[]> {
  const restic = await Restic.open(input.repository, work);
  return visibleTo(input, await restic.snapshots()).map(snapshot => ({
    id: snapshot.short_id,
    atMs: snapshot.time,
    bytes: snapshot.summary?.total_bytes_processed ?? 0,
    cluster: snapshot.hostname,
    hasHomes: topIn(snapshot) !== undefined,
    isOwn: input.clusters.includes(snapshot.hostname),
    isPartial: isPartial(snapshot),
  }));
}

/** Each lookup spends most of a second on the key derivation. */
const lookupsAtOnce = 3;

export async function listVersions(input: InputOf<'versions'>, work: Work): Promise<readonly Version[]> {
  const restic = await Restic.open(input.repository, work);
  const snapshots = visibleTo(input, await restic.snapshots());
  const versions: Version[] = [];
  for (let at = 0; at < snapshots.length; at += lookupsAtOnce) {
    const found = snapshots.slice(at, at + lookupsAtOnce).map(async snapshot => {
      const { node } = (await lookUp(restic, snapshot, input.path, input.account)) ?? {};
      if (!node) return [];
      return [
        {
          backup: snapshot.short_id,
          atMs: snapshot.time,
          type: node.type,
          bytes: node.size,
          modifiedAtMs: node.mtime,
        },
      ];
    });
    versions.push(...(await Promise.all(found)).flat());
  }
  // The time of a folder says nothing about the files deeper in it.
  const isRepeated = ({ type, bytes, modifiedAtMs }: Version, newer: Version | undefined) =>
    type !== 'dir' && type === newer?.type && bytes === newer.bytes && modifiedAtMs === newer.modifiedAtMs;
  return versions.filter((each, at) => !isRepeated(each, versions[at - 1]));
}

export async function extract(
  { repository, backup, file, target }: InputOf<'extract'>,
  work: Work,
): Promise<boolean> {
  const restic = await Restic.open(repository, work);
  let exists = false;
  await restic.list(backup, [file], false, ({ path, type }) => {
    exists ||= path === file && type === 'file';
  });
  if (!exists) return false;
  const folder = `${work.folder}/extracted`;
  await restic.run([
    '--no-lock',
    'restore',
    `${backup}:${dirname(file)}`,
    '--include',
    `/${basename(file)}`,
    '--target',
    folder,
  ]);
  renameSync(`${folder}/${basename(file)}`, target);
  return true;
}
