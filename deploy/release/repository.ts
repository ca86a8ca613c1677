// Writes the signed indexes of a static apt repository (wiki.debian.org/DebianRepository/Format).
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { architectures } from '../package/architectures.ts';
import { run } from '../package/tools.ts';
import type { Signer } from './signer.ts';

/** Indexes the packages in `folder`/pool. */
export function indexRepository(folder: string, signer: Signer, suite = 'stable'): void {
  const dist = join(folder, 'dists', suite);
  const names = Object.keys(architectures);
  rmSync(dist, { recursive: true, force: true });
  for (const name of names) {
    mkdirSync(join(dist, `main/binary-${name}`), { recursive: true });
    writeFileSync(
      join(dist, `main/binary-${name}/Packages`),
      run('apt-ftparchive', ['--arch', name, 'packages', 'pool'], { cwd: folder }),
    );
  }
  const fields = {
    Origin: 'ClusterOS',
    Suite: suite,
    Codename: suite,
    Components: 'main',
    Architectures: names.join(' '),
  };
  const options = Object.entries(fields).map(
    ([name, value]) => `-oAPT::FTPArchive::Release::${name}=${value}`,
  );
  const unsigned = join(dist, 'Release');
  writeFileSync(unsigned, run('apt-ftparchive', [...options, 'release', dist]));
  signer.sign('--clearsign', unsigned, join(dist, 'InRelease'));
  rmSync(unsigned);
}
