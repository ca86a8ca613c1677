// Takes restic and the sources of SLURM from Debian 13, whose security team maintains them.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { privateRestic } from '../../src/model/backup.ts';
import { shipped, upstreamDebian } from '../../src/model/shipped.ts';
import { distributions } from '../image/distributions.ts';
import { type ArchitectureName, ownArchitecture } from '../package/architectures.ts';
import { maintainer } from '../package/clusteros.ts';
import type { Package } from '../package/deb.ts';
import { privateApt } from '../package/private-apt.ts';
import { supportFields } from '../package/security-fields.ts';
import { BuildError, requirePrograms, run } from '../package/tools.ts';

/** Debian's public archive keys. Ubuntu does not install them, and its package of them lacks those of later releases. */
export const debianKeys = join(import.meta.dirname, 'debian-keys.asc');

/** The lines of sources.list(5) for Debian's packages (`deb`) or sources (`deb-src`). @param keys the path of {@link debianKeys} */
export function debianSources(type: 'deb' | 'deb-src', keys = debianKeys): readonly string[] {
  const [{ mirror, security }, { suite }] = [distributions.debian, upstreamDebian];
  const start = `${type} [signed-by=${keys}]`;
  return [`${start} ${mirror} ${suite} main`, `${start} ${security} ${suite}-security main`];
}

/** Returns an apt-get for {@link debianSources}. @throws BuildError */
export const debianApt = (type: 'deb' | 'deb-src', architecture: ArchitectureName, cwd: string) =>
  privateApt(cwd, debianSources(type), architecture);

/** Finds the version of each source package in a text that names its `.dsc` file. @throws BuildError */
export function sourceVersionsIn(text: string, names: readonly string[]): Record<string, string> {
  const versionOf = (name: string) => {
    const [, version] = new RegExp(`(?:^| )${name}_(\\S+)\\.dsc\\b`, 'm').exec(text) ?? [];
    if (version === undefined) throw new BuildError(`Debian has no source package ${name}`);
    return version;
  };
  return Object.fromEntries(names.map(name => [name, versionOf(name)]));
}

/** Asks for the newest version of each source package, by its name. @param kept folder for the package lists @throws BuildError */
export function debianSourceVersions(names: readonly string[], kept: string): Record<string, string> {
  const aptGet = debianApt('deb-src', ownArchitecture, join(kept, 'sources'));
  return sourceVersionsIn(aptGet('source', '--print-uris', ...names), names);
}

/** Names all that a build would take from Debian now, with its versions. @param kept as above @throws BuildError */
export function debianInputs(kept: string): string {
  const sources = debianSourceVersions([shipped.slurm.source.name, shipped.pmix.source.name], kept);
  // Debian builds restic again from the same source when Go has a fix.
  const uri = debianApt('deb', ownArchitecture, join(kept, 'packages'))('download', '--print-uris', 'restic');
  const all = { ...sources, restic: / restic_([^_]+)_/.exec(uri)?.[1] };
  return Object.entries(all)
    .map(each => each.join(' '))
    .join(', ');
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
    name: shipped.restic.package,
    version: field('Version'),
    architecture,
    fields: {
      Maintainer: maintainer,
      Section: 'admin',
      Priority: 'optional',
      Depends: field('Depends'),
      ...supportFields(shipped.restic, { restic: field('Version').replace(/\+b\d+$/, '') }),
    },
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
