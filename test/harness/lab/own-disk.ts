// An ext4 disk of its own for a host with systemd, so that a power cut loses what was not synced. Killing a host alone loses nothing,
// because this computer's kernel keeps the page cache. systemd-init.sh mounts the disk.
import { existsSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { must } from '../command.ts';
import { waitFor } from '../wait-for.ts';

/** Where a host sees the top of its disk. */
export const diskMountPoint = '/dev/.disk';
export const imageIn = (folder: string) => `${folder}/disk.img`;

const defaultGib = 40;
const sparse = 'lazy_itable_init=1,lazy_journal_init=1';

export function createDisk(folder: string, gib = defaultGib): void {
  mkdirSync(folder, { recursive: true });
  // The file is sparse. There is no reserve for root, because the overlay on top writes everybody's files as root.
  must('mkfs.ext4', ['-q', '-m', '0', '-E', sparse, imageIn(folder), `${gib}G`]);
}

/** Creates a disk with the whole Debian system, for a host with its own kernel. The original is cached beside the tree. */
export function createSystemDisk(folder: string, tree: string, gib = defaultGib): void {
  const original = `${tree}-${gib}G.img`;
  if (!existsSync(original) || statSync(original).mtimeMs < statSync(tree).ctimeMs) {
    const fresh = `${original}.${process.pid}`;
    must('mkfs.ext4', ['-q', '-E', sparse, '-d', tree, fresh, `${gib}G`]);
    renameSync(fresh, original);
  }
  mkdirSync(folder, { recursive: true });
  must('cp', ['--reflink=auto', original, imageIn(folder)]);
}

/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. The check keeps it away from this computer's own disks. */
const shutdown = `import fcntl, os, struct, sys
fd = os.open(sys.argv[1], os.O_RDONLY)
device = os.fstat(fd).st_dev
if not open(f"/sys/dev/block/{os.major(device)}:{os.minor(device)}/loop/backing_file").read().endswith(sys.argv[2] + "\\n"):
    sys.exit("not the disk of this host")
fcntl.ioctl(fd, 0x8004587D, struct.pack("I", 2))`;

/** Stops all writes to the disk at once. This must come before the host is killed, because its last process would flush the disk. */
export function cutDisk(folder: string, mountPoint: string): void {
  must('python3', ['-c', shutdown, mountPoint, imageIn(folder).split('/').slice(-3).join('/')]);
}

/** Waits until the kernel has unmounted the disk of a host that is off. */
export async function untilDiskFree(folder: string): Promise<void> {
  const isFree = () => must('losetup', ['--associated', imageIn(folder)]) === '';
  await waitFor(isFree, { what: `${imageIn(folder)} to be unmounted`, timeoutMs: 60_000 });
}
