// Measures free space on the data folder's disk, and keeps a reserve file that can be deleted when the disk is full.
import { rm, stat, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { diskNeededBytes, diskReserveBytes } from '../limits.ts';
import { StartError } from '../start-error.ts';

/** The disk that stores the Raft log. The simulator has its own implementation. */
export interface LogDisk {
  freeBytes(): Promise<number>;
  reserve(): Promise<void>;
  /** Deletes the reserve file, to make room for writes that must not fail. */
  release(): Promise<void>;
  /** Makes one small durable write, so that the caller can measure its duration. */
  probe(): Promise<void>;
}

/** Returns the disk containing `dataDir`. The folder must exist. */
export function logDiskOf(dataDir: string): LogDisk {
  const reserve = join(dataDir, 'reserve');
  return {
    async freeBytes() {
      const { bavail, bsize } = await statfs(dataDir);
      return bavail * bsize;
    },
    async reserve() {
      const held = await stat(reserve).then(
        ({ size }) => size >= diskReserveBytes,
        () => false,
      );
      if (held) return;
      // Write real bytes, because a sparse file would not reserve any space.
      await writeFile(reserve, new Uint8Array(diskReserveBytes), { mode: 0o600 });
    },
    release: () => rm(reserve, { force: true }),
    probe: () => writeFile(join(dataDir, 'probe'), '\n', { mode: 0o600, flush: true }),
  };
}

/**
 * Ensures that there is enough space to open the log, deleting the reserve file if necessary.
 * @throws StartError if the disk is still full
 */
export async function makeRoom(disk: LogDisk, dataDir: string): Promise<void> {
  if ((await disk.freeBytes()) >= diskNeededBytes) return;
  await disk.release();
  const bytes = await disk.freeBytes();
  if (bytes >= diskNeededBytes) return;
  throw new StartError(
    `the disk containing the data folder ${dataDir} is full (${Math.floor(bytes / 1024)} KiB left): free ${diskNeededBytes / 1024 / 1024} MiB ` +
      'and start the agent again. No data has been lost',
  );
}
