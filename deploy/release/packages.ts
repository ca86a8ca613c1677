// The packages that only a release has: k3s, and the apt sources with their keys.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { sourceText } from '../../src/integrations/apt/release.ts';
import { releaseFiles } from '../../src/model/install-line.ts';
import { controlFields, type ShippedPart, shipped } from '../../src/model/shipped.ts';
import { maintainer } from '../package/clusteros.ts';
import type { Package } from '../package/deb.ts';
import { supportFields } from '../package/security-fields.ts';
import { debianKeys, debianSources } from './debian.ts';

/** Has a folder for each release. */
export const k3sReleasesUrl = `https://github.com/${shipped.k3s[0].source.name}/releases/download`;

const fields = { Maintainer: maintainer, Section: 'admin', Priority: 'optional' };

export function k3sPackage(
  program: string,
  architecture: string,
  release: Pick<ShippedPart, 'version' | 'supportEnds'>,
): Package {
  const { version } = release;
  const script = (name: string) =>
    readFileSync(new URL(`../package/files/clusteros-k3s.${name}`, import.meta.url), 'utf8');
  const copyright = `k3s v${version}, unchanged, from https://github.com/k3s-io/k3s\nLicense: Apache-2.0 (/usr/share/common-licenses/Apache-2.0)\n`;
  return {
    name: 'clusteros-k3s',
    version,
    architecture,
    fields: { ...fields, Depends: 'iptables', ...supportFields(release) },
    summary: 'k3s, the Kubernetes distribution, for ClusterOS',
    description: ['Contains only the program. The ClusterOS agent configures and starts it.'],
    entries: [
      { path: '/usr/bin/k3s', copy: program, mode: 0o755 },
      { path: '/usr/share/doc/clusteros-k3s/copyright', text: copyright },
    ],
    scripts: { postinst: script('postinst'), prerm: script('prerm') },
  };
}

interface Source {
  readonly version: string;
  readonly url: string;
  readonly keys: Uint8Array;
}

function keyringPackage(name: string, { version, url, keys }: Source, file: string, suite: string): Package {
  const keyring = `/usr/share/keyrings/${name}.gpg`;
  return {
    name,
    version,
    architecture: 'all',
    // A new key must reach a lab that installs only security updates.
    fields: {
      ...fields,
      [controlFields.securityLevel]: createHash('sha256').update(keys).digest('hex').slice(0, 12),
    },
    summary: 'apt source and its signing keys',
    description: [`Lets apt install packages from ${url}.`],
    entries: [
      { path: keyring, text: keys },
      {
        path: file,
        text: sourceText(url, suite, keyring),
        isSetting: true,
      },
    ],
    scripts: {},
  };
}

/** @param scriptSum the checksum of install.sh, for invitations while the release's server is off */
export function ownKeyring(source: Source, scriptSum: string): Package {
  const deb = keyringPackage('clusteros-archive-keyring', source, releaseFiles.source, 'stable');
  const comment =
    '# With these lists, ClusterOS notices when Debian has fixed our SLURM or restic. It installs nothing from them.';
  const sources = [comment, ...debianSources('deb-src', releaseFiles.debianKeys), ''].join('\n');
  const entries = [
    ...deb.entries,
    { path: releaseFiles.scriptSum, text: `${scriptSum}\n` },
    { path: releaseFiles.debianKeys, copy: debianKeys },
    { path: releaseFiles.debianSources, text: sources, isSetting: true },
  ];
  return { ...deb, entries };
}

/** For the image, which is built without access to the network. */
export const tailscaleKeyring = (source: Source, suite: string) =>
  keyringPackage('clusteros-tailscale-keyring', source, '/etc/apt/sources.list.d/tailscale.sources', suite);
