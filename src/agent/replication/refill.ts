// Repairs a state folder after a power cut. slurmctld syncs its queue, but not the scripts and environments of the jobs in it. So these can
// be empty afterwards, and the jobs would fail. The machine's own copy has been synced.
import { join } from 'node:path';
import type { Disk } from './disk.ts';
import type { CopyStore } from './store.ts';

/** Only for the files in subfolders, which never change once they are written. */
export async function refillEmptied(disk: Disk, store: CopyStore, folder: string): Promise<void> {
  const copied = store.manifest?.files;
  if (!copied || !disk.exists(folder)) return;
  for (const { path, bytes } of await disk.files(folder)) {
    const file = copied.get(path);
    if (!file || !path.includes('/') || bytes > 0 || file.bytes === 0) continue;
    const content = await store.content(file.sha256);
    if (content) await disk.refill(join(folder, path), content);
  }
}
