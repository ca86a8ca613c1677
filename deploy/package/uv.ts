// Packages uv, which Debian does not have, from the wheel that its makers publish (docs/decisions/0018-sharing-a-cluster.md).
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { shipped } from '../../src/model/shipped.ts';
import type { ArchitectureName } from './architectures.ts';
import { maintainer } from './clusteros.ts';
import type { Package } from './deb.ts';
import { sumOf } from './sums.ts';
import { BuildError, requirePrograms, run } from './tools.ts';

const { version } = shipped.uv;
const wheels = {
  amd64: {
    folder: '3c/02/3b4eb5ec9e7fa1dc7d195a09e46dbc828ba671f728d7fe257ae6ec77c7b5',
    platform: 'manylinux2014_x86_64.manylinux_2_17_x86_64',
    sha256: '58264a947daa2a6da71cd7d63542c0cb3369e70aec905fa13d936d7c67c93b28',
  },
  arm64: {
    folder: '1f/c5/10ce0dbd6da22cd6863ecdb9447377e14309719fd802fd7a9b042278ff46',
    platform: 'manylinux_2_28_aarch64',
    sha256: '7f8d136d62775710dbcf4b00b784ffbee59151d6f6a68e5dc832505290fb4086',
  },
} as const;

/** Returns a folder with `uv`, `uvx` and their licences. @param kept folder for downloads that later builds reuse @throws BuildError */
export async function downloadUv(architecture: ArchitectureName, kept: string): Promise<string> {
  const home = join(kept, `uv-${version}-${architecture}`);
  if (existsSync(home)) return home;
  requirePrograms({ curl: 'curl', unzip: 'unzip' });
  const { folder, platform, sha256 } = wheels[architecture];
  const url = `https://files.pythonhosted.org/packages/${folder}/uv-${version}-py3-none-${platform}.whl`;
  mkdirSync(kept, { recursive: true });
  const cwd = mkdtempSync(`${home}-`);
  try {
    run('curl', [url, '--fail', '--silent', '--show-error', '--location', '--output', 'wheel'], { cwd });
    if ((await sumOf(join(cwd, 'wheel'))) !== sha256)
      throw new BuildError(`${url} does not match its pinned checksum`);
    run('unzip', ['-qj', 'wheel', '*/scripts/*', '*/licenses/*', '-d', 'files'], { cwd });
    if (!existsSync(home)) renameSync(join(cwd, 'files'), home);
    return home;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

export async function uvPackage(architecture: ArchitectureName, kept: string): Promise<Package> {
  const folder = await downloadUv(architecture, kept);
  const licences = globSync(join(folder, 'LICENSE*'))
    .sort()
    .map(file => readFileSync(file, 'utf8'));
  return {
    name: shipped.uv.package,
    version,
    architecture,
    fields: {
      Maintainer: maintainer,
      Section: 'python',
      Priority: 'optional',
      Depends: 'libc6 (>= 2.28), libgcc-s1',
      Conflicts: 'uv',
    },
    summary: 'the release of uv that ClusterOS is tested with',
    description: ['uv installs Python packages and manages their environments.'],
    entries: [
      ...['uv', 'uvx'].map(name => ({ path: `/usr/bin/${name}`, copy: join(folder, name), mode: 0o755 })),
      {
        path: '/usr/share/doc/clusteros-uv/copyright',
        text: [`uv ${version}, unchanged, from https://pypi.org/project/uv/\n`, ...licences].join('\n'),
      },
    ],
    scripts: {},
  };
}
