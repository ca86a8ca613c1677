// Limits for cluster-os-install, with their units and reasons.

/** Size of the BIOS boot partition in MiB. GRUB needs only about 160 KiB, but partitions are aligned to 1 MiB boundaries. */
export const biosBootMib = 1;
/**
 * Size of the ESP in MiB. Leaves room for firmware updates and other boot loaders. Some firmware cannot read smaller FAT32 file systems.
 */
export const espMib = 512;
/**
 * Space required for the installed system, as a multiple of the space used by the running system. The extra space covers inodes, the
 * journal and partly filled blocks.
 */
export const rootOverhead = 1.25;
/** Minimum free space on the new root file system, in MiB. Leaves room for logs, a kernel update and SLURM files. */
export const rootFreeMib = 1024;
/** Number of bytes in a MiB. */
export const mibBytes = 2 ** 20;
/** Timeout for each installation command except rsync. Allows for a slow USB stick, a multi-terabyte disk or an emulated CPU. */
export const installCommandTimeoutMs = 600_000;
/** Polling interval while waiting for a busy disk. */
export const busyPollMs = 100;
/** How long to wait for a disk that is busy but has no visible mounts or volumes. A process that was just killed may need a moment to exit. */
export const busyGraceMs = 3000;
/**
 * How long to wait for a busy disk after an interrupted installation. After the installer is killed, the kernel flushes the copied data
 * before unmounting, which can take minutes on a slow disk.
 */
export const writeBackGraceMs = 300_000;
/** Interval between progress messages while waiting for a disk. */
export const busyNoticeMs = 5000;
/** Approximate number of files sampled to verify the installation, in addition to keys and boot-critical files. */
export const comparedFilesMax = 300;
/** Number of samples read to decide whether an unpartitioned disk is blank. */
export const blankSamples = 64;
/** Size in bytes of each sample that is read to decide whether a disk is blank. */
export const blankSampleBytes = 4096;
/**
 * Number of bytes at the start of a disk that must all be zero for the disk to count as blank. This detects a disk that has lost only its
 * partition table, because the first file system starts in this area: at 31 KiB, at 1 MiB, or after a small partition.
 */
export const blankStartBytes = 16 * 2 ** 20;
