// Contents of the "clusteros-machine" package, which dedicates a machine to ClusterOS from the next boot onwards. It is a separate
// package because its netplan file takes precedence over an administrator's own network settings, so a server would lose its static
// address.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ContentOptions, maintainer, presetText, unitsOf } from './clusteros.ts';
import type { Entry, Package } from './deb.ts';
import { debianChangelog } from './pages.ts';
import { ownSecurityLevel } from './security-fields.ts';

export function clusterosMachine(options: ContentOptions): Package {
  const { root, version } = options;
  const deploy = join(root, 'deploy');
  const units = [...unitsOf(root), 'time-servers.path'];
  const script = (name: string) =>
    readFileSync(join(deploy, `package/files/clusteros-machine.${name}`), 'utf8').replaceAll(
      '@UNITS@',
      units.join(' '),
    );
  return {
    name: 'clusteros-machine',
    version,
    architecture: 'all',
    fields: {
      Maintainer: maintainer,
      Section: 'admin',
      Priority: 'optional',
      Depends: `clusteros (>= ${version}), iw, netplan.io, openssh-server, systemd-resolved, chrony | time-daemon, wireless-regdb, wpasupplicant`,
      Recommends: 'munge, clusteros-slurm | slurm-wlm',
      Suggests: 'tailscale',
      ...ownSecurityLevel(root),
    },
    summary: 'dedicated ClusterOS machine: network, time and services at boot',
    description: [
      'Configures every wired interface with DHCP and WiFi from\n /etc/clusteros/wifi.env, signs the machine in to its tailnet, and starts the\n ClusterOS agent at boot.',
      'Install it only on machines that run nothing but ClusterOS, because it controls\n the network and enables the services of the package clusteros. On machines with\n the ClusterOS image, it also updates the boot loader when GRUB or shim change.\n On a machine with its own network settings, install only clusteros.',
    ],
    entries: entriesOf(options, units),
    triggers: [
      ...['i386-pc', 'x86_64-efi', 'x86_64-efi-signed', 'arm64-efi', 'arm64-efi-signed'].map(
        name => `/usr/lib/grub/${name}`,
      ),
      '/usr/lib/shim',
    ],
    scripts: { postinst: script('postinst'), prerm: script('prerm') },
  };
}

function entriesOf({ root, version, epoch }: ContentOptions, units: readonly string[]): Entry[] {
  const deploy = join(root, 'deploy');
  const dropIns = ['systemd-networkd-wait-online', 'tailscaled'].map(
    unit => `${unit}.service.d/50-clusteros.conf`,
  );
  const documents = '/usr/share/doc/clusteros-machine';
  return [
    {
      path: '/etc/netplan/50-clusteros-wired.yaml',
      copy: join(deploy, 'netplan/50-clusteros-wired.yaml'),
      // netplan warns about files that other users can read.
      mode: 0o600,
      isSetting: true,
    },
    {
      path: '/etc/update-motd.d/50-clusteros',
      copy: join(deploy, 'motd/50-clusteros'),
      mode: 0o755,
      isSetting: true,
    },
    ...dropIns.map(name => ({
      path: `/usr/lib/systemd/system/${name}`,
      copy: join(deploy, 'systemd', name),
    })),
    ...['time-servers.path', 'time-servers.service'].map(name => ({
      path: `/usr/lib/systemd/system/${name}`,
      copy: join(deploy, 'chrony', name),
    })),
    { path: '/usr/lib/clusteros/time-servers', copy: join(deploy, 'chrony/time-servers'), mode: 0o755 },
    {
      path: '/usr/lib/systemd/system-preset/50-clusteros-machine.preset',
      text: presetText('enable', units),
    },
    { path: `${documents}/copyright`, copy: join(deploy, 'package/files/copyright') },
    {
      path: `${documents}/changelog.gz`,
      text: debianChangelog('clusteros-machine', version, maintainer, epoch),
    },
  ];
}
