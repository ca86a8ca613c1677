// Keeps the automatic backup within the size that its machine can spare.
import { statfsSync } from 'node:fs';
import type { Bound } from '../model/tasks.ts';
import { isPartial, type Restic } from './restic.ts';
import { run } from './work.ts';

/** One backup takes at most this part of the bound, so that there is room for the changes of earlier days. */
export const newestShare = 0.8;

const bytesIn = (folder: string) => Number.parseInt(run(['du', '--summarize', '--block-size=1', folder]), 10);

/** @throws Error if the disk has no more than it must keep for others. They may have taken the room since the backup began */
export function requireRoom(folder: string, { keptFreeBytes }: Bound): void {
  const { bavail, bsize } = statfsSync(folder);
  if (bavail * bsize < keptFreeBytes) throw noRoom();
}

export const noRoom = () =>
  new Error('its machine has no room for it: free some space there, or run "clusterctl backup set"');

/** Deletes the oldest backups until the repository fits. The newest complete one stays, and so do the `pinned` ones. */
export async function trim(
  restic: Restic,
  folder: string,
  { bytesMax }: Bound,
  pinned: readonly string[],
): Promise<void> {
  if (bytesIn(folder) <= bytesMax) return;
  await restic.run(['unlock']);
  // A backup that was stopped has left data that no snapshot uses.
  await restic.run(['prune', '--max-unused=0']);
  const { partial = [], complete = [] } = Object.groupBy(await restic.snapshots(), each =>
    isPartial(each) ? 'partial' : 'complete',
  );
  for (const { id } of [...complete.slice(1), ...partial].toReversed()) {
    if (bytesIn(folder) <= bytesMax) return;
    if (!pinned.includes(id)) await restic.run(['forget', '--prune', '--max-unused=0', id]);
  }
}
