// Sizes and timeouts of the disk tests, each with its unit and reason. All times were measured on an emulated processor.

/** Factor by which the clocks of emulated machines run slower than real time (slow-clock.ts). */
export const emulatedSlowdown = 4;
/** Size of the stick in MiB: larger than the image, so that the root partition can grow. */
export const stickMib = 4096;
/** Size of the disk to install to, in MiB. */
export const targetMib = 8192;
/**
 * Timeout in milliseconds for a first boot, from power-on to a shell. A boot takes 50 s on a fast computer, and has taken 440 s
 * on a slow one that was running other tests.
 */
export const bootTimeoutMs = 900_000;
/** Interval in milliseconds between checks for the boot menu, which is visible for two seconds. */
export const menuPollMs = 200;
/** Timeout in milliseconds from `systemctl poweroff` until QEMU exits. */
export const powerOffTimeoutMs = 150_000;
/**
 * Timeout of `make image` in milliseconds. A build takes one minute if the base system exists, and otherwise four. Compiling Tailscale
 * takes another five minutes, and a slow mirror adds more.
 */
export const buildTimeoutMs = 30 * 60_000;
/**
 * Timeout of an installation in milliseconds. It has taken up to 800 s on two processors that were shared with two other emulated machines.
 */
export const installTimeoutMs = 1_800_000;
/**
 * Timeout in milliseconds from the start of an agent until SLURM is healthy on its machine. On a slow computer, creating the accounting
 * database alone has taken four minutes.
 */
export const clusterTimeoutMs = 900_000;
/** Timeout in milliseconds of a short job on an idle node. */
export const jobTimeoutMs = 120_000;
/** Size in MiB of a disk for Debian packages. The ClusterOS packages need 41 MiB; the packages of the kernel, GRUB and shim need 112 MiB. */
export const packagesMib = 192;
