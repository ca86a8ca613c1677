// Creates a root disk that has never booted, from an unpacked Debian and the files that a test adds. The disk has no machine-id, SSH host
// keys or host name.
import { mkdirSync, rmSync } from 'node:fs';
import { build } from './build.ts';
import { makeDisk } from './ext4-disk.ts';
import { rootBuildTimeoutMs, rootDiskMib } from './limits.ts';
import {
  commonCustomizations,
  commonPackages,
  type MachineRoot,
  machineRoot,
  type RootRecipe,
} from './machine-root.ts';

export type Release = RootRecipe['release'];

const recipeOf = (release: Release): RootRecipe => ({
  name: `bare-${release}`,
  release,
  packages: [
    ...commonPackages,
    // The smaller linux-image-cloud-amd64 has no WiFi drivers.
    'linux-image-amd64',
    // Network dependencies of the package clusteros-machine.
    'netplan.io',
    'wpasupplicant',
    'iw',
    'wireless-regdb',
    'systemd-resolved',
    'chrony',
    // For the access point: WiFi, DHCP and certificates.
    'hostapd',
    'dnsmasq-base',
    'openssl',
    'ca-certificates',
  ],
  customizations: [
    ...commonCustomizations,
    // Remove the host keys that openssh-server generated, as the real image does. Otherwise, all machines would have the same host keys.
    'rm -f "$1"/etc/ssh/ssh_host_*',
    'chroot "$1" systemctl --quiet enable systemd-networkd.service systemd-resolved.service chrony.service',
    // access-point.service runs hostapd instead.
    'chroot "$1" systemctl --quiet mask hostapd.service',
  ],
});

/** Creates a root disk in `folder`, with Debian and the files that `install` adds. */
export async function bareRoot(
  folder: string,
  release: Release,
  install: (tree: string) => void,
): Promise<MachineRoot & { readonly disk: string }> {
  const root = await machineRoot(recipeOf(release));
  const tree = `${folder}/${release}.tree`;
  mkdirSync(tree, { recursive: true });
  try {
    await build(['cp', '-a', '--reflink=auto', `${root.tree}/.`, tree], rootBuildTimeoutMs);
    install(tree);
    const disk = `${folder}/${release}.img`;
    await makeDisk(disk, { tree, sizeMib: rootDiskMib });
    return { ...root, disk };
  } finally {
    rmSync(tree, { recursive: true, force: true });
  }
}
