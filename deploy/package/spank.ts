// Compiles the SPANK plugin (src/jobs/spank.c).
import { join } from 'node:path';
import { containerScript, jobProgram, pluginFor, pluginReleases } from '../../src/model/containers.ts';
import { type ArchitectureName, architectures, ownArchitecture } from './architectures.ts';
import type { Entry } from './deb.ts';
import { run } from './tools.ts';

const compilerFor = (architecture: ArchitectureName) => `${architectures[architecture].binutils.prefix}gcc`;

/** The compiler, with the Debian package that brings it together with the headers of the C library. */
export const compilerPackage = (architecture: ArchitectureName) => ({
  [compilerFor(architecture)]:
    architecture === ownArchitecture
      ? 'gcc libc6-dev'
      : `gcc-${architectures[architecture].binutils.prefix.replace('_', '-').slice(0, -1)} libc6-dev-${architecture}-cross`,
});

/** Returns the plugin for each release of SLURM. @throws BuildError */
export function spankPlugins(root: string, architecture: ArchitectureName, work: string): Entry[] {
  return pluginReleases.map(release => {
    const [year = 0, month = 0] = release.split('.').map(Number);
    const copy = join(work, `spank-${release}.so`);
    const macros = {
      // SLURM_VERSION_NUM in slurm_version.h.
      SLURM_RELEASE: (year << 16) + (month << 8),
      JOB_PROGRAM: JSON.stringify(jobProgram),
      CONTAINER_SCRIPT: JSON.stringify(containerScript),
    };
    run(compilerFor(architecture), [
      // Without the C library, the plugin asks for no version of it, and loads on every release.
      ...'-shared -fPIC -nostdlib -s -O2 -Wall -Wno-unused-result -Werror'.split(' '),
      ...Object.entries(macros).map(([name, value]) => `-D${name}=${value}`),
      join(root, 'src/jobs/spank.c'),
      `-o${copy}`,
    ]);
    return { path: pluginFor(release), copy };
  });
}
