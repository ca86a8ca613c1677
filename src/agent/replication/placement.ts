// Replaces a folder with a copy. First writes the whole copy under a temporary name, then renames the old folder, and finally moves the
// copy into its place. After a crash between these last two steps, `recoverPlacement` completes the replacement.
import { basename, dirname, join } from 'node:path';
import type { Disk } from './disk.ts';
import { formerFoldersKept, stateFilesAtOnce } from './limits.ts';
import type { Manifest } from './manifest.ts';
import { atOnce } from './time-slices.ts';

/** Name of the new folder while it is being written. */
const partName = (target: string) => `${target}.copy-part`;
/** Name of the complete new folder before its final rename. */
const readyName = (target: string) => `${target}.copy-ready`;

export interface Placement {
  readonly manifest: Manifest;
  readonly content: (sha256: string) => Promise<Uint8Array>;
  readonly target: string;
  /** User that owns the new files; the agent's user if undefined. */
  readonly owner: string | undefined;
}

export async function place(disk: Disk, { manifest, content, target, owner }: Placement): Promise<void> {
  await recoverPlacement(disk, target);
  const files = [...manifest.files.values()];
  const folder = dirname(target);
  const part = partName(target);
  const folders = new Set([part]);
  for (const { path } of files)
    for (let each = dirname(path); each !== '.'; each = dirname(each)) folders.add(join(part, each));
  for (const each of folders) await disk.makeFolder(each);
  await atOnce(stateFilesAtOnce, files, async ({ path, mode, sha256 }) =>
    disk.write(join(part, path), await content(sha256), mode),
  );
  if (owner !== undefined) await disk.own(part, owner);
  await disk.sync([...folders, ...files.map(({ path }) => join(part, path))]);
  await disk.rename(part, readyName(target));
  await disk.sync([folder]);
  if (disk.exists(target)) {
    await disk.rename(target, `${target}.before-${Date.now()}`);
    // Sync before the next rename. Otherwise, a power cut could undo this rename but preserve the next one.
    await disk.sync([folder]);
  }
  await disk.rename(readyName(target), target);
  await disk.sync([folder]);
  const former = (await disk.names(folder)).filter(name => name.startsWith(`${basename(target)}.before-`));
  for (const name of former.sort().slice(0, -formerFoldersKept)) await disk.remove(join(folder, name));
}

/**
 * Completes or undoes an interrupted replacement. Afterwards, `target` is either the old folder or the new one, unless neither existed.
 * Call this before anything uses the folder.
 */
export async function recoverPlacement(disk: Disk, target: string): Promise<void> {
  await disk.remove(partName(target));
  if (disk.exists(target)) {
    await disk.remove(readyName(target));
  } else if (disk.exists(readyName(target))) {
    await disk.rename(readyName(target), target);
    await disk.sync([dirname(target)]);
  }
}
