// Wraps upstream's Apptainer, which Debian and Ubuntu do not have (docs/decisions/0024-containers.md).
import { globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shipped } from '../../src/model/shipped.ts';
import { maintainer } from '../package/clusteros.ts';
import type { Entry, Package } from '../package/deb.ts';
import { sumOf } from '../package/sums.ts';
import { BuildError, run } from '../package/tools.ts';
import { curl } from './downloads.ts';

export const apptainerVersion = shipped.apptainer.version;
/** Of upstream's package for {@link apptainerArchitecture}. Upstream publishes no list of checksums; its release page shows this one. */
export const apptainerSha256 = '281cf9bd68f16b6f7c34a3a94d77668bc327b9c09db0412ce7890162734a97f7';
export const apptainerReleaseUrl = `https://github.com/${shipped.apptainer.source.name}/releases/download/v${apptainerVersion}`;
/** Upstream publishes no package for arm64. */
export const apptainerArchitecture = 'amd64';

const programs = ['/usr/bin/apptainer', '/usr/libexec/apptainer/bin/starter'];
/** The libraries that have the same name on all supported releases. */
const commonLibraries = /^(ld-linux|lib(c|dl|pthread|resolv|seccomp)\.so)/;

const fileOf = (name: string) => readFileSync(new URL(`../package/files/${name}`, import.meta.url), 'utf8');

/**
 * Takes the programs from upstream's package for Debian 11. Its helpers need a FUSE library that later releases lack, so the machine's own
 * take their place.
 * @param url the folder of an Apptainer release
 * @throws BuildError
 */
export async function apptainerPackage(url: string, sha256: string, work: string): Promise<Package> {
  const cwd = join(work, 'apptainer');
  const address = `${url}/apptainer_${apptainerVersion}_${apptainerArchitecture}.deb`;
  mkdirSync(cwd, { recursive: true });
  curl(address, '--output', join(cwd, 'upstream.deb'));
  if ((await sumOf(join(cwd, 'upstream.deb'))) !== sha256)
    throw new BuildError(`${address} does not match its pinned checksum`);
  run('dpkg-deb', ['--extract', 'upstream.deb', '.'], { cwd });
  const needed = run('readelf', ['--dynamic', ...programs.map(path => join(cwd, path))]);
  for (const [, library = ''] of needed.matchAll(/\(NEEDED\).*\[(.*)\]/g))
    if (!commonLibraries.test(library))
      throw new BuildError(`${address} needs ${library}, which some supported releases may not have`);
  const settings = globSync('etc/apptainer/**', { cwd, withFileTypes: true }).filter(each => each.isFile());
  const entries: Entry[] = [
    ...programs.map(path => ({ path, copy: join(cwd, path), mode: 0o755 })),
    ...settings
      .map(({ parentPath, name }) => join(parentPath, name))
      .sort()
      .map(copy => ({ path: copy.slice(cwd.length), copy, isSetting: true })),
    { path: '/var/lib/apptainer/mnt/session', folderMode: 0o755 },
    { path: '/usr/share/clusteros-apptainer/apparmor', text: fileOf('clusteros-apptainer.apparmor') },
    {
      path: '/usr/share/doc/clusteros-apptainer/copyright',
      copy: join(cwd, 'usr/share/doc/apptainer/copyright'),
    },
  ];
  return {
    name: shipped.apptainer.package,
    version: apptainerVersion,
    architecture: apptainerArchitecture,
    fields: {
      Maintainer: maintainer,
      Section: 'admin',
      Priority: 'optional',
      // Apptainer fails without /etc/localtime, which tzdata creates.
      Depends:
        'libc6 (>= 2.31), libseccomp2, ca-certificates, fuse-overlayfs, fuse3, squashfs-tools, squashfuse, tzdata',
      Conflicts: 'apptainer',
    },
    summary: 'the Apptainer that runs the containers of ClusterOS jobs',
    description: ["Contains upstream's programs, unchanged. Nothing in it is setuid."],
    entries,
    scripts: { postinst: fileOf('clusteros-apptainer.postinst'), prerm: fileOf('clusteros-apptainer.prerm') },
    triggers: ['/etc/apparmor.d/abi'],
  };
}
