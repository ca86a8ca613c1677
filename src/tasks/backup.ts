// Saves the shared folders and the cluster's own files. A snapshot has /cluster, /cluster.json, /accounting, /kubernetes and /left-out.json,
// so restic alone can read it.
import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { z } from 'zod';
import { accountsInBackup, leftOutInBackup, objectsInBackup, stateInBackup } from '../model/backup.ts';
import { sharedFolder } from '../model/home.ts';
import { type Bound, type InputOf, type OutputOf, snapshotTop } from '../model/tasks.ts';
import { newestShare, noRoom, requireRoom, trim } from './bound.ts';
import { namesIn } from './folder.ts';
import { findHoles } from './holes.ts';
import { type Census, findCaches, type LeftOut } from './left-out.ts';
import { Pins } from './pins.ts';
import { decodedLikeRestic, type Message, partialTag, Restic } from './restic.ts';
import { attach, topOf, type Work } from './work.ts';

const summaryShape = z.object({
  snapshot_id: z.hex(),
  total_files_processed: z.number(),
  total_bytes_processed: z.number(),
});

/** restic's exit code if it has saved a snapshot without some files. */
const incompleteCode = 3;
/** The causes that only mean that a file was deleted or replaced during the backup. */
const vanished =
  /(no such file or directory|not a directory|refusing to archive|too many levels of symbolic links|stale (NFS )?file handle)$/;
const tooDeep = /file name too long$/;
const omittedMax = 100;
const growthBytesMax = 256 * 2 ** 30;
/** restic gives up on a repository after a quarter of an hour. */
const stallMsMax = 30 * 60_000;

export async function backUp(input: InputOf<'backup'>, work: Work): Promise<OutputOf<'backup'>> {
  const top = `${work.folder}/${snapshotTop}`;
  const source = top + sharedFolder;
  attach(topOf(input.source), source, 'ro');
  writeFileSync(top + stateInBackup, input.state, { mode: 0o600 });
  const dumps = [accountsInBackup, objectsInBackup].map(each => dirname(each));
  for (const each of dumps) mkdirSync(top + each, { recursive: true });
  const restic = await Restic.open(input.repository, work, input.creates);
  await restic.run(['unlock']);
  const { bound, repository } = input;
  if (bound) {
    await trim(restic, repository.address, bound, new Pins(topOf(input.source)).snapshots());
    requireRoom(repository.address, bound);
  }
  work.progress('looking for caches and sparse files');
  const skipped = input.skipped.map(name => `${source}/${name}`);
  const rawCaches = await findCaches(source, skipped);
  const holes = await findHoles(source, skipped, rawCaches);
  const caches = [...rawCaches].map(decodedLikeRestic);
  const cutoff = bound && cutoffFor(bound, holes.census, top);
  const leftOut: LeftOut = {
    caches: caches.map(path => path.slice(top.length)),
    fileBytesMax: cutoff?.fileBytesMax,
  };
  writeFileSync(top + leftOutInBackup, JSON.stringify(leftOut), { mode: 0o600 });
  // restic would leave these out like any other file.
  const neededBytes = Math.max(...[stateInBackup, leftOutInBackup].map(each => statSync(top + each).size));
  if (cutoff && cutoff.fileBytesMax < neededBytes) throw noRoom();
  const omitted = holes.paths.map(path => path.slice(top.length));
  let summary: z.infer<typeof summaryShape> | undefined;
  const unread: string[] = [];
  const showProgress = progressOf(work);
  const options = [
    `--host=${input.cluster}`,
    `--tag=${partialTag}`,
    ...skipped.map(each => `--exclude=${each}`),
    `--exclude-file=${restic.patternFile([...holes.paths, ...caches])}`,
    `--exclude-larger-than=${cutoff?.fileBytesMax ?? holes.bytesMax}`,
  ];
  // restic reads a file again if its size, mtime, ctime or inode has changed since the last snapshot with the same entries. Those without
  // /left-out.json went by size and mtime alone, so their contents must never be taken over.
  const entries = [sharedFolder, stateInBackup, leftOutInBackup, ...dumps].map(each => basename(each));
  await restic.run(['backup', ...options, ...entries], {
    cwd: top,
    accepts: [incompleteCode],
    onMessage(message) {
      if (message.message_type === 'summary') summary = summaryShape.parse(message);
      else {
        requireSameSize(message, holes.totalBytes, top);
        if (bound) requireRoom(repository.address, bound);
        showProgress(message);
      }
    },
    onError(item, cause) {
      const path = `/${item.replace(top, '').replace(/^\//, '')}`;
      if (tooDeep.test(cause)) omitted.push(path);
      // A whole home vanishes only if the storage does.
      else if (!vanished.test(cause) || namesIn(path).length <= 3)
        unread.push(`${path} (${cause.replace(/.*: /s, '')})`);
    },
  });
  if (!summary) throw new Error('restic did not name the snapshot');
  if (unread.length > 0)
    throw new Error(
      `backup ${summary.snapshot_id.slice(0, 8)} is partial, because ${unread.length} files could not be read, such as ${unread[0]}`,
    );
  return {
    backup: await markComplete(restic, summary.snapshot_id),
    files: summary.total_files_processed,
    bytes: summary.total_bytes_processed,
    omitted: omitted.slice(0, omittedMax),
    ...(cutoff && { cutoff }),
  };
}

function cutoffFor({ bytesMax }: Bound, census: Census, top: string) {
  for (const file of [stateInBackup, accountsInBackup, objectsInBackup])
    census.add(statSync(top + file, { throwIfNoEntry: false })?.size ?? 0);
  return census.cutoff(newestShare * bytesMax);
}

/** @throws Error if restic has read far more than there was. Sparse files that were created after the search could keep it busy for days */
export function requireSameSize(
  { bytes_done, files_done, current_files = [] }: Message,
  foundBytes: number,
  top: string,
): void {
  if (bytes_done > 2 * foundBytes + 64 * 1024 * files_done + growthBytesMax)
    throw new Error(
      `huge files have appeared during the backup, such as ${current_files[0]?.replace(top, '') ?? 'sparse ones'}`,
    );
}

/** Returns a function that shows restic's status, and throws if restic is stuck, such as on a file that has just become a named pipe. */
export function progressOf(work: Pick<Work, 'progress'>, nowMs = () => performance.now()) {
  let last = { count: -1, atMs: 0 };
  return ({ percent_done: share, files_done, bytes_done }: Message) => {
    const count = files_done + bytes_done;
    if (count !== last.count) last = { count, atMs: nowMs() };
    if (nowMs() - last.atMs > stallMsMax) throw new Error('restic has read nothing for half an hour');
    work.progress(`saved ${Math.floor(100 * share)} %`);
  };
}

/** Resolves with the short form of the snapshot's new ID. */
async function markComplete(restic: Restic, snapshot: string): Promise<string> {
  let id = '';
  await restic.run(['tag', `--remove=${partialTag}`, snapshot], {
    onMessage(message) {
      if (message.message_type === 'changed') id = z.hex().parse(message.new_snapshot_id);
    },
  });
  if (id === '') throw new Error('restic could not mark the backup as complete');
  return id.slice(0, 8);
}
