// Image sizes and limits, each with its unit and reason.

/** Size of the BIOS boot partition in MiB. GRUB needs only 163 KiB, but partitions are aligned to whole MiB. */
export const biosBootMib = 1;
/** Size of the ESP in MiB. FAT32 needs at least 33 MiB, and the ESP should have room for a kernel as well as shim and GRUB. */
export const espMib = 64;
/**
 * Size of the settings partition in MiB. This is 100 times what the files need, and large enough for FAT16, which every OS can read.
 */
export const settingsMib = 32;
/** Ratio of root file system size to total file size. The overhead covers inodes, the journal and partially filled blocks. */
export const rootOverhead = 1.06;
/** Free space on the root partition in MiB, for logs, keys and cloud-init's files until the partition grows on first boot. */
export const rootFreeMib = 96;
/**
 * Target maximum size of the raw image in MiB, excluding k3s, chosen to leave room for logs on a 4 GB stick. If Debian updates push the image
 * over this size, the build prints a warning.
 */
export const rawMibMax = 2560;
/** Sector size in bytes, used for the partition table and all offsets. */
export const sectorBytes = 512;
/** Delay before a machine reboots after a kernel panic or an error in the initramfs, in seconds. Long enough to photograph the screen. */
export const panicRebootS = 30;
/** Maximum age of a cached base system, in days. A cached system may lack the latest Debian updates; set FRESH=1 to rebuild it. */
export const baseDaysMax = 7;
/** Timeout for a single build command, in milliseconds. On two busy cores, bootstrapping takes 3 minutes, and compiling tailscaled takes 9 minutes. */
export const programTimeoutMs = 45 * 60_000;
/** Number of lines of mmdebstrap's output in an error message. The whole output has about a thousand lines. */
export const errorLinesMax = 30;
/** Maximum disk size that write-usb accepts without --yes-really, in bytes. A larger disk is unlikely to be a USB stick. */
export const stickBytesMax = 256e9;
/** Write chunk size, in bytes. */
export const writeBytes = 4 * 2 ** 20;
/** Interval between progress updates in milliseconds. */
export const progressMs = 500;
/** Interval between compiler progress messages, in milliseconds. */
export const compilerProgressMs = 10_000;
