// Replaces each boot loader file atomically. If grub-install overwrote the files that the machine boots from, a power cut could leave the
// machine unable to boot. Instead, grub-install writes to a separate folder on the ESP, and this module then moves the files into place.
import { existsSync } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';

export interface Placing {
  /** Temporary folder for the new files, on the same file system as `place`. */
  readonly staging: string;
  readonly place: string;
  /** Writes the new files to `staging`. If `make` fails, `place` stays unchanged. */
  make(): Promise<void>;
  /** Flushes the file system that contains `place` to disk. */
  sync(): Promise<void>;
}

/** Creates files under `staging` and moves each one to the same path under `place`. */
export async function replaceWhole({ staging, place, make, sync }: Placing): Promise<void> {
  // An interrupted run may have left this folder behind.
  await rm(staging, { recursive: true, force: true });
  await mkdir(staging);
  // Keep the old files open, so that their blocks are not reused before the renames reach the disk. This is needed because FAT has no
  // journal.
  const formers: FileHandle[] = [];
  try {
    await make();
    await sync();
    for (const entry of await readdir(staging, { recursive: true, withFileTypes: true })) {
      if (!entry.isFile()) continue;
      const from = join(entry.parentPath, entry.name);
      const to = join(place, relative(staging, from));
      await mkdir(dirname(to), { recursive: true });
      if (existsSync(to)) formers.push(await open(to, 'r'));
      await rename(from, to);
    }
    await sync();
  } finally {
    for (const former of formers) await former.close();
    await rm(staging, { recursive: true });
  }
}
