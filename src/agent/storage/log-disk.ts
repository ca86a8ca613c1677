// Measures free space on the data folder's disk, and keeps a reserve file that can be deleted when the disk is full.
import { mkdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runChild } from '../../host/child-process.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { fileSystemOf, roomIn } from '../../host/room.ts';
import { diskNeededBytes, diskReserveBytes, diskSpareBytes, diskSpareInodes } from '../limits.ts';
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

/**
 * Returns the disk containing `dataDir`. The folder must exist.
 * @param isShared whether to reserve space and inodes for the other daemons too, because users can fill this disk
 */
export function logDiskOf(dataDir: string, isShared = false): LogDisk {
  const reserve = join(dataDir, 'reserve');
  const spare = join(dataDir, 'spare');
  return {
    async freeBytes() {
      const bytes = await roomIn(dataDir, 'daemons');
      if (bytes === undefined)
        throw new StartError(`cannot measure the disk containing ${dataDir}: check it`);
      return bytes;
    },
    async reserve() {
      if (isShared) await keepSpare(dataDir, spare);
      const held = await stat(reserve).then(
        ({ size }) => size >= diskReserveBytes,
        () => false,
      );
      if (held) return;
      // Write real bytes, because a sparse file would not reserve any space.
      await writeFile(reserve, new Uint8Array(diskReserveBytes), { mode: 0o600 });
    },
    async release() {
      await rm(reserve, { force: true });
      await rm(spare, { force: true, recursive: true });
    },
    probe: () => writeFile(join(dataDir, 'probe'), '\n', { mode: 0o600, flush: true }),
  };
}

/** Fills `folder` with space and inodes, but only while there are plenty. ext4 keeps no inodes for root, and other file systems keep nothing. */
async function keepSpare(dataDir: string, folder: string): Promise<void> {
  const last = join(folder, 'space');
  const disk = (await stat(last).catch(() => undefined)) ? undefined : await fileSystemOf(dataDir);
  if (!disk) return;
  const bytes = Math.min(diskSpareBytes, Math.floor(0.03 * disk.blocks * disk.bsize));
  if (disk.bavail * disk.bsize < 4 * bytes || (disk.files > 0 && disk.ffree < 4 * diskSpareInodes)) return;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  // One program is cheaper than a call for each file.
  const names = Array.from({ length: diskSpareInodes }, (_, number) => join(folder, String(number)));
  const { exitCode, stderr } = await runChild('truncate', ['--size=0', ...names], {
    timeoutMs: commandTimeoutMs,
  });
  if (exitCode !== 0) throw new Error(stderr);
  // This creates the file even where it cannot allocate, so it is tried only once.
  await runChild('fallocate', [`--length=${bytes}`, last], { timeoutMs: commandTimeoutMs });
}

/** Deletes the reserve if that is necessary to open the log. Resolves with the problem if the disk is still full; otherwise with nothing. */
export async function makeRoom(disk: LogDisk, dataDir: string): Promise<string | undefined> {
  if ((await disk.freeBytes()) < diskNeededBytes) await disk.release();
  return (await disk.freeBytes()) >= diskNeededBytes
    ? undefined
    : `the disk containing the data folder ${dataDir} is full: free ${diskNeededBytes / 2 ** 20} MiB, and the agent continues. No data has been lost`;
}
