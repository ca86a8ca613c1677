// Differences between the distributions that an image can be built from: mirrors, package names and boot loader paths. The tests build and
// boot Debian. The Ubuntu entry is based on Ubuntu's package lists, and has never been used to build an image.
import type { ArchitectureName } from '../package/architectures.ts';

export interface Distribution {
  readonly name: string;
  readonly suite: string;
  readonly mirror: string;
  readonly security: string;
  /** Mirror for architectures other than amd64, if it differs. */
  readonly ports: string | undefined;
  /** Archive areas, such as main. */
  readonly parts: readonly string[];
  /** Archive area with firmware, if it is not one of `parts`. */
  readonly firmwarePart: string | undefined;
  /** Keys that the packages must be signed with; undefined for the keys that the build machine trusts. */
  readonly keyring: string | undefined;
  readonly kernel: Readonly<Record<ArchitectureName, string>>;
  readonly firmware: readonly string[];
  /** Folder with links to the newest kernel and initramfs. */
  readonly kernelFolder: string;
  /** Folder on the ESP where the signed GRUB reads its configuration. */
  readonly grubFolder: string;
  /** File name suffixes for the signed shim and its key manager in /usr/lib/shim. */
  readonly shimEnding: string;
  readonly keyManagerEnding: string;
}

export const distributions = {
  debian: {
    name: 'Debian',
    suite: 'trixie',
    mirror: 'http://deb.debian.org/debian',
    security: 'http://deb.debian.org/debian-security',
    parts: ['main'],
    firmwarePart: 'non-free-firmware',
    keyring: undefined,
    ports: undefined,
    kernel: { amd64: 'linux-image-amd64', arm64: 'linux-image-arm64' },
    firmware: [
      'firmware-iwlwifi',
      'firmware-realtek',
      'firmware-atheros',
      'firmware-brcm80211',
      'firmware-misc-nonfree',
      'firmware-bnx2',
      'firmware-bnx2x',
    ],
    kernelFolder: '',
    grubFolder: 'EFI/debian',
    shimEnding: '.efi.signed',
    keyManagerEnding: '.efi.signed',
  },
  ubuntu: {
    name: 'Ubuntu',
    suite: 'noble',
    mirror: 'http://archive.ubuntu.com/ubuntu',
    security: 'http://security.ubuntu.com/ubuntu',
    // SLURM is in the universe component.
    parts: ['main', 'universe'],
    firmwarePart: undefined,
    keyring: '/usr/share/keyrings/ubuntu-archive-keyring.gpg',
    ports: 'http://ports.ubuntu.com/ubuntu-ports',
    kernel: { amd64: 'linux-image-generic', arm64: 'linux-image-generic' },
    firmware: ['linux-firmware'],
    kernelFolder: '/boot',
    grubFolder: 'EFI/ubuntu',
    // The file without ".latest" is an absolute link (update-alternatives), which would point to a file on the build machine.
    shimEnding: '.efi.signed.latest',
    keyManagerEnding: '.efi',
  },
} as const satisfies Record<string, Distribution>;
export type DistributionName = keyof typeof distributions;

export function serversOf(
  distribution: DistributionName,
  architecture: ArchitectureName,
): { readonly mirror: string; readonly security: string } {
  const { mirror, security, ports } = distributions[distribution];
  return architecture === 'amd64' || ports === undefined
    ? { mirror, security }
    : { mirror: ports, security: ports };
}
