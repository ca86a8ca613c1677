// Wraps upstream's Apptainer, which Debian and Ubuntu do not have (docs/decisions/0024-containers.md).
import { globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { maintainer } from '../package/clusteros.ts';
import type { Entry, Package } from '../package/deb.ts';
import { BuildError, run } from '../package/tools.ts';
import { curl } from './downloads.ts';

export const apptainerVersion = '1.5.3';
export const apptainerReleaseUrl = `https://github.com/apptainer/apptainer/releases/download/v${apptainerVersion}`;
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
export function apptainerPackage(url: string, work: string): Package {
  const cwd = join(work, 'apptainer');
  const address = `${url}/apptainer_${apptainerVersion}_${apptainerArchitecture}.deb`;
  mkdirSync(cwd, { recursive: true });
  curl(address, '--output', join(cwd, 'upstream.deb'));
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
    name: 'clusteros-apptainer',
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
