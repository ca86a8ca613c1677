// Defines what the installation copies to the disk: everything except identity files and files that are specific to the USB stick. If two
// machines had the same identity, the cluster would treat them as one node. Has no side effects.

/** Identity files, which are excluded so that the installed system becomes a new node. */
export const identities = [
  '/etc/machine-id',
  '/var/lib/dbus/machine-id',
  '/etc/hostid',
  '/etc/ssh/ssh_host_*',
  '/var/lib/clusteros/*',
  '/var/lib/tailscale/*',
  // Old identity files that first-boot has moved aside. They contain keys.
  '/etc/ssh/former-*',
  '/var/lib/dbus/former-*',
  '/var/lib/systemd/random-seed',
  '/var/lib/systemd/credential.secret',
  '/var/lib/urandom/random-seed',
  '/etc/munge/munge.key',
  '/var/lib/rancher/k3s/server',
  '/etc/rancher/node/*',
];

const others = [
  // Service state and keys, which the agent recreates.
  '/var/lib/munge/munge.seed',
  '/var/lib/slurm/*',
  '/var/spool/slurm*/*',
  '/etc/slurm/slurm.conf',
  '/etc/slurm/slurmdbd.conf',
  '/etc/slurm/clusteros-*',
  '/srv/clusteros/*',
  '/srv/clusteros-backup',
  '/etc/systemd/system/cluster.mount',
  '/etc/systemd/system/remote-fs.target.wants/cluster.mount',
  '/etc/systemd/system/cluster?x2ddata-*',
  '/etc/systemd/system/basic.target.wants/cluster?x2ddata-*',
  '/etc/systemd/system/clusteros-data-gate-*',
  '/var/lib/rancher/k3s/agent/*',
  '/var/lib/rancher/k3s/data/*',
  '/var/lib/rancher/k3s.before-*',
  '/etc/rancher/k3s/k3s.yaml',
  '/etc/rancher/k3s/config.yaml.d/10-clusteros.yaml',
  '/var/lib/kubelet/*',
  '/var/lib/cni/*',
  // Temporary files, and files that are specific to the USB stick or its users. /dev is not listed, because the initramfs may need
  // /dev/console on the root file system. The kernel's /dev is a separate mount, so it is never copied.
  '/proc/*',
  '/sys/*',
  '/run/*',
  '/tmp/*',
  '/var/tmp/*',
  '/scratch/*',
  '/scratch.img*',
  '/mnt/*',
  '/media/*',
  '/lost+found',
  '/etc/fstab',
  '/boot/efi/*',
  '/swapfile',
  '/swap.img',
  '/var/lib/cloud/*',
  '/var/lib/dhcp/*',
  '/etc/initramfs-tools/conf.d/resume',
  '/etc/udev/rules.d/70-persistent-net.rules',
  '/root/.*_history',
  '/home/*/.*_history',
  '/cluster/home/*/.*_history',
  '/var/cache/apt/archives/*.deb',
  '/var/crash/*',
];

/**
 * Returns filter rules for rsync, which applies the first rule that matches. Paths are relative to the root of the system being copied.
 * @param dataFolder the agent's data folder
 */
export function copyFilters(dataFolder: string): readonly string[] {
  return [
    // Copy the container images, because machines without internet access need them. Skip the rest of the k3s agent folder.
    '+ /var/lib/rancher/k3s/agent/images/***',
    '+ /var/lib/rancher/k3s/agent/',
    ...[...identities, `${dataFolder}/*`, ...others].map(path => `- ${path}`),
    // Skip the logs, but keep the folders in /var/log, because some daemons do not recreate them.
    '- /var/log/journal/*',
    '+ /var/log/**/',
    '- /var/log/**',
  ];
}

/** Folders that contain keys. The installer verifies that every file in these folders was copied correctly. */
export const keptFolders = ['etc/clusteros', 'root/.ssh'] as const;
/** Boot-critical files, which are always verified. */
export const vitalGlobs = [
  'boot/vmlinuz-*',
  'boot/initrd.img-*',
  'etc/passwd',
  'usr/lib/systemd/systemd',
] as const;

/**
 * Returns an fstab(5) for the disk. Keeps network and in-memory file systems from the old fstab, but drops its disk entries.
 * @param uuids UUIDs of the new root file system and the ESP
 */
export function fstabText(uuids: { readonly root: string; readonly esp: string }, former: string): string {
  const kept = former.split('\n').filter(line => {
    const [source = '', point = '', type = ''] = line.trim().split(/\s+/);
    const isDisk = /^(\/|(PART)?(UUID|LABEL)=|ID=)/.test(source) || type === 'swap';
    return source !== '' && !source.startsWith('#') && !isDisk && !['/', '/boot/efi'].includes(point);
  });
  return [
    '# Written by cluster-os-install.',
    `UUID=${uuids.root} / ext4 errors=remount-ro 0 1`,
    // Use nofail, because a machine that boots in BIOS mode does not need the ESP.
    `UUID=${uuids.esp} /boot/efi vfat umask=0077,nofail 0 2`,
    ...kept,
    '',
  ].join('\n');
}
