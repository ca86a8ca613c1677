// Builds a root disk for test machines: Debian with a few settings that give the test access, but without ClusterOS. The disk is built once
// and kept in build/image. The folder name contains a hash of the recipe, so a changed recipe leads to a new disk.
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from './build.ts';
import { rootBuildTimeoutMs } from './limits.ts';
import { programsLabel, programsPath } from './programs-disk.ts';

export interface RootRecipe {
  /** First part of the folder name. A new disk replaces older disks with the same name. */
  readonly name: string;
  readonly release: 'bookworm' | 'trixie';
  readonly packages: readonly string[];
  /** Shell commands that mmdebstrap runs with the path of the root file system as $1. */
  readonly customizations: readonly string[];
}

export const commonPackages = [
  'systemd-sysv',
  'udev',
  'dbus',
  'libpam-systemd',
  'login',
  'kmod',
  'iproute2',
  'iputils-ping',
  'procps',
  'util-linux',
  'openssh-server',
  'nftables',
  'btrfs-progs',
  // Needed by Node.
  'libatomic1',
];

export const commonCustomizations = [
  // With an empty file, systemd creates a machine-id at the first boot. Without the file, it would also ask for settings on the console.
  ': > "$1/etc/machine-id"',
  // mmdebstrap copies these files from the host.
  'rm -f "$1/etc/hostname" "$1/etc/resolv.conf"',
  `mkdir "$1${programsPath}"`,
  // With a full kernel on a busy computer, udev needs more than the default of 90 s to find the second disk.
  `printf '/dev/vda / ext4 errors=remount-ro 0 1\\nLABEL=${programsLabel} ${programsPath} ext4 noatime,x-systemd.device-timeout=600 0 0\\n' > "$1/etc/fstab"`,
  // These timers would slow down an emulated processor at random times.
  'chroot "$1" systemctl --quiet mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer fstrim.timer',
];

const bootstrap = ({ release, packages, customizations }: RootRecipe) => [
  'mmdebstrap',
  '--variant=apt',
  '--format=directory',
  `--include=${packages.join(',')}`,
  ...['doc', 'man', 'locale'].map(each => `--dpkgopt=path-exclude=/usr/share/${each}/*`),
  '--dpkgopt=force-unsafe-io',
  ...customizations.map(each => `--customize-hook=${each}`),
  release,
];

const folder = fileURLToPath(new URL('../../../build/image', import.meta.url));

export interface MachineRoot {
  readonly kernel: string;
  readonly initrd: string;
  /** Folder with the unpacked files. Several tests use it, so only change a copy. */
  readonly tree: string;
}

/**
 * Returns the root disk. Builds it first if it does not exist, which takes one to two minutes and downloads packages from the host's apt
 * sources.
 */
export async function machineRoot(recipe: RootRecipe): Promise<MachineRoot> {
  const key = createHash('sha256')
    .update(JSON.stringify(bootstrap(recipe)))
    .digest('hex')
    .slice(0, 12);
  const home = `${folder}/${recipe.name}-${key}`;
  if (!existsSync(home)) await makeRoot(home, recipe);
  return { kernel: `${home}/vmlinuz`, initrd: `${home}/initrd.img`, tree: `${home}/tree` };
}

async function makeRoot(home: string, recipe: RootRecipe): Promise<void> {
  sweep(recipe);
  const unfinished = `${folder}/unfinished-${process.pid}`;
  const tree = `${unfinished}/tree`;
  mkdirSync(unfinished, { recursive: true });
  try {
    await build([...bootstrap(recipe), tree], rootBuildTimeoutMs);
    for (const each of ['vmlinuz', 'initrd.img']) copyFileSync(`${tree}/${each}`, `${unfinished}/${each}`);
    // If another process has built the same disk in the meantime, use that disk.
    if (!existsSync(home)) renameSync(unfinished, home);
  } finally {
    rmSync(unfinished, { recursive: true, force: true });
  }
}

/** Removes disks that killed processes have left unfinished, and older disks with the same name. Each takes half a gigabyte. */
function sweep({ name }: RootRecipe): void {
  if (!existsSync(folder)) return;
  for (const each of readdirSync(folder)) {
    const pid = /^unfinished-(\d+)$/.exec(each)?.[1];
    const isLeft = pid !== undefined && !existsSync(`/proc/${pid}`);
    if (isLeft || new RegExp(`^${name}-[0-9a-f]{12}$`).test(each))
      rmSync(`${folder}/${each}`, { recursive: true });
  }
}
