// Takes restic and the sources of SLURM from Debian 13, whose security team maintains them.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { privateRestic } from '../../src/model/backup.ts';
import { distributions } from '../image/distributions.ts';
import type { ArchitectureName } from '../package/architectures.ts';
import { maintainer } from '../package/clusteros.ts';
import type { Package } from '../package/deb.ts';
import { privateApt } from '../package/private-apt.ts';
import { BuildError, requirePrograms, run } from '../package/tools.ts';

/** Debian's public archive keys. Ubuntu does not install them, and its package of them lacks those of later releases. */
export const debianKeys = join(import.meta.dirname, 'debian-keys.asc');

/** Returns an apt-get for Debian's packages (`deb`) or sources (`deb-src`). @throws BuildError */
export function debianApt(type: 'deb' | 'deb-src', architecture: ArchitectureName, cwd: string) {
  const { mirror, security, suite } = distributions.debian;
  const start = `${type} [signed-by=${debianKeys}]`;
  const sources = [`${start} ${mirror} ${suite} main`, `${start} ${security} ${suite}-security main`];
  return privateApt(cwd, sources, architecture);
}

/** Ubuntu 22.04 has the oldest C library of all supported releases. */
const oldestLibc = '2.35';

/** Repackages Debian's restic, because the older releases have one that lacks what the backups need. @throws BuildError */
export function resticPackage(architecture: ArchitectureName, work: string): Package {
  requirePrograms({ 'dpkg-deb': 'dpkg' });
  const cwd = join(work, `restic-${architecture}`);
  debianApt('deb', architecture, cwd)('download', 'restic');
  const [deb = ''] = globSync(join(cwd, '*.deb'));
  const field = (name: string) => run('dpkg-deb', ['--field', deb, name]).trim();
  const [, libc] = /^libc6 \(>= ([\d.]+)\)$/.exec(field('Depends')) ?? [];
  if (libc === undefined || libc.localeCompare(oldestLibc, 'en', { numeric: true }) > 0)
    throw new BuildError(`Debian's restic needs ${field('Depends')}, which Ubuntu 22.04 may not have`);
  run('dpkg-deb', ['--extract', deb, 'files'], { cwd });
  return {
    name: 'clusteros-restic',
    version: field('Version'),
    architecture,
    fields: { Maintainer: maintainer, Section: 'admin', Priority: 'optional', Depends: field('Depends') },
    summary: 'the release of restic that ClusterOS is tested with',
    description: ["Contains Debian 13's program, unchanged. A machine can keep its own restic beside it."],
    entries: [
      { path: privateRestic, copy: join(cwd, 'files/usr/bin/restic'), mode: 0o755 },
      {
        path: '/usr/share/doc/clusteros-restic/copyright',
        copy: join(cwd, 'files/usr/share/doc/restic/copyright'),
      },
    ],
    scripts: {},
  };
}
