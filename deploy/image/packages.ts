// Lists the distribution packages in the image, in addition to the essential ones, grouped by purpose.
import { storagePackages } from '../../src/model/home.ts';
import { jobPackages } from '../../src/model/releases.ts';
import { architectures } from '../package/architectures.ts';
import { distributions } from './distributions.ts';
import type { ImageSettings } from './settings.ts';

/** Releases that ship systemd-repart in the systemd package rather than separately. */
const suitesWithRepart: ReadonlySet<string> = new Set(['bookworm', 'jammy', 'noble']);

/** What researchers need on their first day. The build adds uv. */
const researchTools = ['acl', 'git', 'g++', 'make', 'python3-dev', 'python3-venv', 'tmux', ...jobPackages];
/** A release adds Apptainer itself. */
const forApptainer = ['fuse-overlayfs', 'fuse3', 'squashfs-tools', 'squashfuse'];
/** A release puts clusteros-slurm in place of Debian's, whose packages bring its other libraries. */
const forOwnSlurm = ['liblua5.4-0'];

export function imagePackages({
  hasFirmware,
  distribution,
  architecture,
  suite,
}: Pick<ImageSettings, 'hasFirmware' | 'distribution' | 'architecture' | 'suite'>): readonly string[] {
  const { kernel, firmware } = distributions[distribution];
  const { grubPackages, microcode } = architectures[architecture];
  return [
    // The machine: kernel with all drivers, boot, systemd.
    kernel[architecture],
    'initramfs-tools',
    'zstd',
    'systemd-sysv',
    'udev',
    'dbus',
    'libpam-systemd',
    'login',
    ...(suitesWithRepart.has(suite) ? [] : ['systemd-repart']),
    ...grubPackages,
    'shim-signed',
    'grub2-common',
    'efibootmgr',
    // The network. Includes all dependencies of clusteros-machine, because apt cannot download packages when it installs that package.
    'systemd-resolved',
    'chrony',
    'netplan.io',
    'wpasupplicant',
    'iw',
    'wireless-regdb',
    'rfkill',
    'openssh-server',
    'openssh-client',
    'ca-certificates',
    'iproute2',
    'iputils-ping',
    'iptables',
    'nftables',
    'cloud-init',
    'cloud-guest-utils',
    // The cluster.
    'libatomic1',
    'btrfs-progs',
    'slurm-wlm',
    ...forOwnSlurm,
    'munge',
    'logrotate',
    // Accounting, shared home folders, containers and MPI.
    'slurmdbd',
    'mariadb-server',
    ...storagePackages,
    ...forApptainer,
    'libpmix-dev',
    'openmpi-bin',
    // Backups.
    'restic',
    ...researchTools,
    // Needed by cluster-os-install.
    'gdisk',
    'fdisk',
    'dosfstools',
    'mtools',
    'e2fsprogs',
    'rsync',
    // Tools for interactive use.
    'sudo',
    'procps',
    'kmod',
    'less',
    'vim-tiny',
    'curl',
    'bash-completion',
    'pciutils',
    'usbutils',
    ...(hasFirmware ? [...firmware, ...microcode] : []),
  ];
}

/** Returns the lines of sources.list. */
export function sourcesOf({
  distribution,
  suite,
  hasFirmware,
  mirror,
  securityMirror,
  keyring,
}: Pick<
  ImageSettings,
  'distribution' | 'suite' | 'hasFirmware' | 'mirror' | 'securityMirror' | 'keyring'
>): string {
  const { parts, firmwarePart } = distributions[distribution];
  const all = [...parts, ...(hasFirmware && firmwarePart !== undefined ? [firmwarePart] : [])].join(' ');
  const deb = keyring === undefined ? 'deb' : `deb [signed-by=${keyring}]`;
  return [
    `${deb} ${mirror} ${suite} ${all}`,
    `${deb} ${mirror} ${suite}-updates ${all}`,
    `${deb} ${securityMirror} ${suite}-security ${all}`,
    '',
  ].join('\n');
}
