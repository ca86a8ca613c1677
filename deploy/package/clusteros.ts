// Contents of the "clusteros" package: the programs and their units. Enabling and starting the units is left to the operator or the
// "clusteros-machine" package.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { protoFilesIn } from '../../src/api/proto-files.ts';
import { jobProgram } from '../../src/model/containers.ts';
import { shipped } from '../../src/model/shipped.ts';
import type { Entry, Package } from './deb.ts';
import { debianChangelog, manualPage, type Page } from './pages.ts';
import { addonName } from './program/native-addon.ts';
import { ownSecurityLevel, supportFields } from './security-fields.ts';
import type { PackageSettings } from './settings.ts';
import { fuseStandIns, resolver } from './spank.ts';
import { run } from './tools.ts';

export const maintainer = 'ClusterOS maintainers <maintainers@clusteros.invalid>';

/** Settings that determine a package's contents. */
export type ContentOptions = Pick<PackageSettings, 'root' | 'version' | 'epoch'>;

export interface ProgramParts {
  readonly executable: string;
  readonly addon: string;
  readonly plugins: readonly Entry[];
  /** Licences of Node and of all bundled packages. */
  readonly notices: string;
}

const pages: readonly Page[] = [
  { name: 'clusterctl', section: 1 },
  ...[
    'node-agent',
    'tailscale-auth',
    'wait-for-tailscale',
    'first-boot',
    'wifi-setup',
    'cluster-os-install',
    'import-settings',
    'renew-boot-loader',
  ].map(name => ({ name, section: 8 }) as const),
];

const completions = [
  ['bash', '/usr/share/bash-completion/completions/clusterctl'],
  ['zsh', '/usr/share/zsh/vendor-completions/_clusterctl'],
  ['fish', '/usr/share/fish/vendor_completions.d/clusterctl.fish'],
] as const;

/** Returns the names of the units in deploy/systemd, without the drop-ins for other packages' units, which "clusteros-machine" installs. */
export function unitsOf(root: string): readonly string[] {
  return readdirSync(join(root, 'deploy/systemd'))
    .filter(name => name.endsWith('.service'))
    .sort();
}

export function presetText(word: 'enable' | 'disable', units: readonly string[]): string {
  return units.map(unit => `${word} ${unit}\n`).join('');
}

export function clusteros(options: PackageSettings, parts: ProgramParts): Package {
  const { root, version } = options;
  const file = (name: string) => readFileSync(join(root, 'deploy/package/files', name), 'utf8');
  const units = unitsOf(root);
  const script = (name: string) => file(name).replaceAll('@UNITS@', units.join(' '));
  return {
    name: 'clusteros',
    version,
    architecture: options.architecture,
    fields: {
      Maintainer: maintainer,
      Section: 'admin',
      Priority: 'optional',
      // Libraries that the executable needs (libatomic1 is not an essential package), then programs that the agent runs.
      Depends:
        'libatomic1, libc6 (>= 2.28), libgcc-s1 (>= 4.2), libstdc++6 (>= 5.2), init-system-helpers (>= 1.54), btrfs-progs, iproute2, nftables, passwd, procps, systemd (>= 247)',
      Recommends:
        'munge, clusteros-slurm | slurm-wlm, clusteros-restic | restic, acl, libpam-systemd, libpmix-dev, lmod, logrotate, mtools, python-is-python3, rsync, xauth, chrony | time-daemon',
      Suggests:
        'clusteros-apptainer | apptainer, clusteros-machine, conntrack, drbd-utils, iw, mariadb-server-core, netplan.io, nfs-kernel-server, openmpi-bin, slurmdbd, tailscale, wireless-regdb, wpasupplicant, xfsprogs',
      ...supportFields(shipped.node),
      ...ownSecurityLevel(root),
    },
    summary: 'SLURM and Kubernetes cluster for the machines of a tailnet',
    description: [
      'The machines find each other and elect a leader. The leader assigns the SLURM\n and Kubernetes roles, and moves them when a machine fails. This package\n contains the daemon node-agent, the command clusterctl, and the programs that\n connect a machine to its tailnet at boot.',
      'Installing it does not enable or start any service, and does not change the\n network. To dedicate a machine to ClusterOS, also install clusteros-machine.',
    ],
    entries: [
      ...programs(parts),
      // The slice is not one of `units`, because stopping it would stop SLURM's daemons.
      ...[...units, 'clusteros.slice'].map(unit => ({
        path: `/usr/lib/systemd/system/${unit}`,
        copy: join(root, 'deploy/systemd', unit),
      })),
      {
        path: '/usr/lib/systemd/system/tailscaled.service.d/60-clusteros-control-plane.conf',
        copy: join(root, 'deploy/systemd/control-plane.conf'),
      },
      {
        path: '/usr/lib/udev/rules.d/90-clusteros-wifi.rules',
        copy: join(root, 'deploy/udev/90-clusteros-wifi.rules'),
      },
      {
        path: '/usr/lib/systemd/system-preset/90-clusteros.preset',
        text: `${file('90-clusteros.preset')}${presetText('disable', units)}`,
      },
      // This folder contains keys. Its mode must match ConfigurationDirectoryMode= in the agent's unit.
      { path: '/etc/clusteros', folderMode: 0o750 },
      { path: '/etc/clusteros/checks.d', folderMode: 0o755 },
      { path: '/etc/clusteros/node.yaml', text: file('node.yaml'), isSetting: true },
      ...documents(options, parts.notices),
      ...completions.map(([shell, path]) => ({
        path,
        text: run(join(root, 'bin/clusterctl'), ['completion', shell]),
      })),
    ],
    scripts: { postinst: script('postinst'), prerm: script('prerm'), postrm: script('postrm') },
  };
}

function programs({ executable, addon, plugins }: ProgramParts): Entry[] {
  return [
    { path: '/usr/lib/clusteros/clusteros', copy: executable, mode: 0o755 },
    { path: `/usr/lib/clusteros/${addonName}`, copy: addon },
    { path: jobProgram, link: 'clusteros' },
    ...plugins,
    resolver,
    ...fuseStandIns,
    ...pages.map(({ name }) => ({ path: `/usr/bin/${name}`, link: '../lib/clusteros/clusteros' })),
  ];
}

function documents({ root, version, epoch }: ContentOptions, notices: string): Entry[] {
  const folder = '/usr/share/doc/clusteros';
  const changes = readFileSync(join(root, 'CHANGELOG.md'));
  const copied = {
    copyright: 'deploy/package/files/copyright',
    // Do not compress the pages, because the units and the messages refer to them by name.
    ...Object.fromEntries(
      readdirSync(join(root, 'docs'))
        .filter(name => /\.(md|json)$/.test(name))
        .map(name => [name, `docs/${name}`]),
    ),
    ...Object.fromEntries(protoFilesIn(join(root, 'proto')).map(name => [`proto/${name}`, `proto/${name}`])),
    'SECURITY.md': 'SECURITY.md',
    ...Object.fromEntries(
      readdirSync(join(root, 'examples')).map(name => [
        `examples/${/^(cluster|api_)/.test(name) ? '' : 'jobs/'}${name}`,
        `examples/${name}`,
      ]),
    ),
    'examples/tailscale.env': 'deploy/package/files/tailscale.example.env',
    'examples/wifi.env': 'deploy/package/files/wifi.example.env',
  };
  return [
    ...Object.entries(copied).map(([name, from]) => ({ path: `${folder}/${name}`, copy: join(root, from) })),
    { path: `${folder}/third-party-licences.gz`, text: gzipSync(notices, { level: 9 }) },
    { path: `${folder}/changelog.gz`, text: debianChangelog('clusteros', version, maintainer, epoch) },
    { path: `${folder}/CHANGELOG.md.gz`, text: gzipSync(changes, { level: 9 }) },
    ...pages.map(page => ({
      path: `/usr/share/man/man${page.section}/${page.name}.${page.section}.gz`,
      text: manualPage(join(root, 'bin', page.name), page, version, epoch),
    })),
  ];
}
