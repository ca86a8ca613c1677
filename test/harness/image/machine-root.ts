// Builds a root disk for test machines: Debian with a few settings that give the test access, but without ClusterOS. The disk is built once
// and kept in build/image. The folder name contains a hash of the recipe, so a changed recipe leads to a new disk.
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { storagePackages } from '../../../src/model/home.ts';
import { build } from './build.ts';
import { makeDisk } from './ext4-disk.ts';
import { rootBuildTimeoutMs, rootDiskMib } from './limits.ts';
import { programsLabel, programsPath } from './programs-disk.ts';

export interface RootRecipe {
  /** First part of the folder name. A new disk replaces older disks with the same name. */
  readonly name: string;
  readonly release: 'bookworm' | 'trixie';
  readonly packages: readonly string[];
  /** Shell commands that mmdebstrap runs with the path of the root file system as $1. */
  readonly customizations: readonly string[];
  /** The size of the disk; by default `rootDiskMib`. */
  readonly diskMib?: number;
  /** Keep the unpacked files instead of a disk, so that a test can add files to a copy before the first boot. */
  readonly keepsTree?: boolean;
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

/** Root disk for machines that run SLURM and get their network settings from the kernel command line. */
export const slurmMachine: RootRecipe = {
  name: 'root',
  release: 'bookworm',
  // linux-image-cloud-amd64 supports the same control groups as linux-image-amd64, but is only a quarter of the size.
  packages: [
    ...commonPackages,
    'linux-image-cloud-amd64',
    'slurm-wlm',
    'munge',
    'nftables',
    'nfs-kernel-server',
  ],
  customizations: [
    ...commonCustomizations,
    'chroot "$1" systemctl --quiet enable systemd-networkd.service systemd-network-generator.service',
  ],
};

/** Root disk for machines that store the shared folders, with the full kernel of their release. They have no SLURM. */
export const storageMachine = (release: RootRecipe['release']): RootRecipe => ({
  name: `storage-${release}`,
  release,
  packages: [...commonPackages, ...storagePackages, 'linux-image-amd64', 'python3'],
  customizations: slurmMachine.customizations,
  // With either release, this leaves room for a copy of 1 GiB. A larger one takes too long to resync.
  diskMib: 5376,
});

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
  /** File with an ext4 file system. Several tests use it, so only write to an overlay. */
  readonly disk: string;
  readonly kernel: string;
  readonly initrd: string;
  /** Folder with the unpacked files, if the recipe keeps them. Several tests use it, so only change a copy. */
  readonly tree: string;
}

/**
 * Returns the root disk. Builds it first if it does not exist, which takes one to two minutes and downloads packages from the host's apt
 * sources.
 */
export async function machineRoot(recipe: RootRecipe = slurmMachine): Promise<MachineRoot> {
  const key = createHash('sha256')
    .update(JSON.stringify([bootstrap(recipe), recipe.diskMib ?? rootDiskMib, recipe.keepsTree]))
    .digest('hex')
    .slice(0, 12);
  const home = `${folder}/${recipe.name}-${key}`;
  if (!existsSync(home)) await makeRoot(home, recipe);
  const [disk, kernel, initrd] = [`${home}/disk.img`, `${home}/vmlinuz`, `${home}/initrd.img`];
  return { disk, kernel, initrd, tree: `${home}/tree` };
}

async function makeRoot(home: string, recipe: RootRecipe): Promise<void> {
  sweep(recipe);
  const unfinished = `${folder}/unfinished-${process.pid}`;
  const tree = `${unfinished}/tree`;
  mkdirSync(unfinished, { recursive: true });
  try {
    await build([...bootstrap(recipe), tree], rootBuildTimeoutMs);
    for (const each of ['vmlinuz', 'initrd.img']) copyFileSync(`${tree}/${each}`, `${unfinished}/${each}`);
    if (!recipe.keepsTree) {
      await makeDisk(`${unfinished}/disk.img`, { tree, sizeMib: recipe.diskMib ?? rootDiskMib });
      rmSync(tree, { recursive: true });
    }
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
