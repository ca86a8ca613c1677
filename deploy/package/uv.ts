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
    folder: '82/2e/71128f4d8235d7d82560f0c9ab305f26880a2122e4402f464dff7aae14f1',
    platform: 'manylinux2014_x86_64.manylinux_2_17_x86_64',
    sha256: 'db600d1278ae358b79cad74f956e1e147a9d234303dbf67c2749bb9f0446bb66',
  },
  arm64: {
    folder: 'c0/6d/7b67b9def9b7f3fa40141c2fba461f33e88d3c55f0be90e55c77386b201d',
    platform: 'manylinux_2_28_aarch64',
    sha256: '48006965143d897c13ea391911db5611305bddbfb87cd3703ee5ffe72515a471',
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
