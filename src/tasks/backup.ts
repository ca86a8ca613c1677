// Saves the shared folders and the cluster's own files. A snapshot has /cluster, /cluster.json, /accounting and /kubernetes, so restic alone can read it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { z } from 'zod';
import { accountsInBackup, objectsInBackup, stateInBackup } from '../model/backup.ts';
import { sharedFolder } from '../model/home.ts';
import { type InputOf, type OutputOf, snapshotTop } from '../model/tasks.ts';
import { namesIn } from './folder.ts';
import { findHoles } from './holes.ts';
import { type Message, partialTag, Restic } from './restic.ts';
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
  work.progress('looking for sparse files');
  const skipped = input.skipped.map(name => `${source}/${name}`);
  const holes = await findHoles(source, skipped);
  const omitted = holes.paths.map(path => path.slice(top.length));
  let summary: z.infer<typeof summaryShape> | undefined;
  const unread: string[] = [];
  const showProgress = progressOf(work);
  const options = [
    `--host=${input.cluster}`,
    `--tag=${partialTag}`,
    // Inodes differ between the copies.
    '--ignore-inode',
    ...skipped.map(each => `--exclude=${each}`),
    `--exclude-file=${restic.patternFile(holes.paths)}`,
    `--exclude-larger-than=${holes.bytesMax}`,
  ];
  const entries = [sharedFolder, stateInBackup, ...dumps].map(each => basename(each));
  await restic.run(['backup', ...options, ...entries], {
    cwd: top,
    accepts: [incompleteCode],
    onMessage(message) {
      if (message.message_type === 'summary') summary = summaryShape.parse(message);
      else {
        requireSameSize(message, holes.totalBytes, top);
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
  };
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
