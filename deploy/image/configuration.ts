// The image configuration: files to write, and units to enable or mask. The configuration contains no machine-specific data, and no
// secrets except for the cluster key, if requested.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ArchitectureName, architectures } from '../package/architectures.ts';
import type { Entry } from '../package/deb.ts';
import { distributions, serversOf } from './distributions.ts';
import { k3sEntries } from './k3s.ts';
import { panicRebootS } from './limits.ts';
import { sourcesOf } from './packages.ts';
import type { ImageBuild } from './settings.ts';

/** first-boot recognises this name as a default and replaces it. */
export const hostName = 'cluster-os-node';

export function configuration(build: ImageBuild): readonly Entry[] {
  const { root, distribution, architecture, clusterKey, authorizedKeys, k3s } = build;
  const text = (name: string) => readFileSync(join(root, 'deploy/image/files', name), 'utf8');
  const { mirror, security: securityMirror } = serversOf(distribution, architecture);
  return [
    {
      path: '/etc/apt/sources.list',
      text: sourcesOf({ ...build, mirror, securityMirror, keyring: undefined }),
    },
    { path: '/etc/fstab', text: fstab(build) },
    { path: '/etc/hostname', text: `${hostName}\n` },
    { path: '/etc/hosts', text: `127.0.0.1 localhost\n127.0.1.1 ${hostName}\n::1 localhost ip6-localhost\n` },
    // The file must be empty, not missing, so that systemd generates an ID on first boot without prompting.
    { path: '/etc/machine-id', text: '' },
    { path: '/etc/resolv.conf', link: '../run/systemd/resolve/stub-resolv.conf' },
    // Do not answer name queries from the LAN.
    {
      path: '/etc/systemd/resolved.conf.d/50-clusteros.conf',
      text: '[Resolve]\nLLMNR=no\nMulticastDNS=no\n',
    },
    { path: '/etc/default/grub', text: grubDefaults(text('default-grub'), architecture) },
    { path: '/boot/grub/grub.cfg', text: grubMenu(build) },
    { path: '/etc/repart.d/50-root.conf', text: text('50-root.repart.conf') },
    { path: '/etc/cloud/cloud.cfg.d/90-clusteros.cfg', text: text('90-clusteros.cloud.cfg') },
    { path: '/etc/cloud/ds-identify.cfg', text: text('ds-identify.cfg') },
    { path: '/etc/ssh/sshd_config.d/10-clusteros.conf', text: text('10-clusteros.sshd.conf') },
    {
      path: '/etc/systemd/system/node-agent.service.d/accounting.conf',
      text: '[Service]\nEnvironment=CLUSTEROS_INTEGRATIONS_SLURM_ACCOUNTING=true\n',
    },
    ...(authorizedKeys === undefined
      ? []
      : [
          { path: '/root/.ssh', folderMode: 0o700 },
          { path: '/root/.ssh/authorized_keys', copy: authorizedKeys, mode: 0o600 },
        ]),
    ...(clusterKey === undefined
      ? []
      : [{ path: '/etc/clusteros/cluster.key', copy: clusterKey, mode: 0o600 }]),
    ...(k3s === undefined ? [] : k3sEntries(k3s)),
  ];
}

/** The agent starts SLURM's daemons, NFS and DRBD. NFS 4 does not need rpcbind. systemd-firstboot would prompt on the console, so first-boot replaces it. */
export const maskedUnits = [
  'slurmctld.service',
  'slurmd.service',
  'munge.service',
  'slurmdbd.service',
  'mariadb.service',
  'drbd.service',
  'nfs-blkmap.service',
  'nfs-server.service',
  'rpcbind.service',
  'rpcbind.socket',
  'systemd-firstboot.service',
];
export const enabledUnits = ['tailscaled.service', 'chrony.service'];

/** Files that must differ between nodes, but that packages create during the build. Globs relative to the root folder. */
export const identities = [
  'etc/ssh/ssh_host_*',
  'etc/munge/munge.key',
  'var/lib/munge/munge.seed',
  'var/lib/dbus/machine-id',
  'var/lib/systemd/random-seed',
  'var/lib/systemd/credential.secret',
  'var/lib/clusteros/*',
  'var/lib/tailscale/*',
  'root/.ssh/*',
  'root/.bash_history',
  'etc/hostid',
  // MariaDB's default database contains random values. ClusterOS creates its own.
  'var/lib/mysql/*',
];

/** Files that are needed only during the build. */
export const leftovers = [
  'var/cache/apt/*.bin',
  'var/cache/apt/archives/*.deb',
  'var/cache/debconf/*-old',
  'var/cache/ldconfig/aux-cache',
  'var/lib/apt/lists/*_*',
  'var/lib/dpkg/*-old',
  'var/log/*.log',
  'var/log/apt/*',
  'var/log/journal/*',
  'var/tmp/*',
  'tmp/*',
  'etc/*-',
];

function fstab({ numbers: { rootUuid, espId } }: ImageBuild): string {
  return [
    `UUID=${rootUuid} / ext4 errors=remount-ro,x-systemd.growfs 0 1`,
    // nofail, because a machine without UEFI does not need the ESP.
    `UUID=${espId.slice(0, 4)}-${espId.slice(4)} /boot/efi vfat umask=0077,nofail 0 2`,
    '',
  ].join('\n');
}

/**
 * Returns the contents of /etc/default/grub with the architecture's serial console. If GRUB cannot use the serial port directly, it uses
 * the firmware's console, which is also on the serial port.
 */
function grubDefaults(file: string, architecture: ArchitectureName): string {
  const { serial, hasGrubSerial } = architectures[architecture];
  const text = file.replace('@SERIAL@', serial).replace('@PANIC@', String(panicRebootS));
  return hasGrubSerial
    ? text
    : text
        .replace('GRUB_TERMINAL="console serial"', 'GRUB_TERMINAL=console')
        .replace(/^GRUB_SERIAL_COMMAND=.*\n/m, '');
}

/**
 * Returns the GRUB menu that the machine uses until its first kernel upgrade. update-grub needs the real disk, so it cannot generate this
 * menu during the build.
 */
function grubMenu({ numbers: { rootUuid }, distribution, architecture }: ImageBuild): string {
  const { kernelFolder } = distributions[distribution];
  const { serial, hasGrubSerial } = architectures[architecture];
  return `# Menu of the image. update-grub replaces this file.
set timeout=2
${hasGrubSerial ? 'if serial --unit=0 --speed=115200; then terminal_input console serial; terminal_output console serial; fi\n' : ''}insmod part_gpt
insmod ext2
search --no-floppy --fs-uuid --set=root ${rootUuid}
menuentry "ClusterOS" {
  linux ${kernelFolder}/vmlinuz root=UUID=${rootUuid} ro console=${serial} console=tty0 panic=${panicRebootS}
  initrd ${kernelFolder}/initrd.img
}
menuentry "ClusterOS (rescue mode)" {
  linux ${kernelFolder}/vmlinuz root=UUID=${rootUuid} ro single console=${serial} console=tty0
  initrd ${kernelFolder}/initrd.img
}
`;
}
