// The packages that only a release has: k3s, and the apt sources with their keys.
import { readFileSync } from 'node:fs';
import { sourceText } from '../../src/integrations/apt/release.ts';
import { releaseFiles } from '../../src/model/install-line.ts';
import { maintainer } from '../package/clusteros.ts';
import type { Package } from '../package/deb.ts';

/** The minor release that the tests run, with the patches that keep a user's image from reading the machine's files. */
export const k3sVersion = 'v1.35.8+k3s1';
export const k3sReleaseUrl = `https://github.com/k3s-io/k3s/releases/download/${encodeURIComponent(k3sVersion)}`;

const fields = { Maintainer: maintainer, Section: 'admin', Priority: 'optional' };

export function k3sPackage(program: string, architecture: string, version = k3sVersion): Package {
  const script = (name: string) =>
    readFileSync(new URL(`../package/files/clusteros-k3s.${name}`, import.meta.url), 'utf8');
  const copyright = `k3s ${version}, unchanged, from https://github.com/k3s-io/k3s\nLicense: Apache-2.0 (/usr/share/common-licenses/Apache-2.0)\n`;
  return {
    name: 'clusteros-k3s',
    version: version.slice(1),
    architecture,
    fields: { ...fields, Depends: 'iptables' },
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
    fields,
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
  return { ...deb, entries: [...deb.entries, { path: releaseFiles.scriptSum, text: `${scriptSum}\n` }] };
}

/** For the image, which is built without access to the network. */
export const tailscaleKeyring = (source: Source, suite: string) =>
  keyringPackage('clusteros-tailscale-keyring', source, '/etc/apt/sources.list.d/tailscale.sources', suite);
