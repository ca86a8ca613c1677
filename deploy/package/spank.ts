// Compiles the SPANK plugin (src/jobs/spank.c), the libraries that slurmd and the cp of jobs preload, and the PAM module for sessions in jobs.
import { join } from 'node:path';
import { firstUserId } from '../../src/host/limits.ts';
import { readScript, withVariables } from '../../src/host/scripts.ts';
import { prologsKept, startCopyTimeoutMs, startsKept } from '../../src/integrations/slurm/limits.ts';
import { files, folders } from '../../src/integrations/slurm/names.ts';
import { manifestTypes } from '../../src/jobs/images/registry.ts';
import {
  containerScript,
  folderVariable,
  fuseHelpers,
  jobCommands,
  jobProgram,
  openModeVariable,
  pluginFor,
  pluginReleases,
  resolveScript,
} from '../../src/model/containers.ts';
import { imagesName, scratchFolder, scratchReadyFile } from '../../src/model/scratch.ts';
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

/** The script that the plugin calls. */
export const resolver: Entry = {
  path: resolveScript,
  text: withVariables(readScript(new URL('../../src/jobs/images/resolve.sh', import.meta.url)), {
    job_program: jobProgram,
    scratch: scratchFolder,
    scratch_ready: scratchReadyFile,
    images: imagesName,
    manifest_types: manifestTypes,
  }),
  mode: 0o755,
};

export const fuseStandIns: readonly Entry[] = ['squashfuse_ll', 'fuse-overlayfs'].map(name => ({
  path: `${fuseHelpers}/${name}`,
  text: readScript(new URL('../../src/jobs/fuse-helper.sh', import.meta.url)),
  mode: 0o755,
}));

/** @throws BuildError */
function compile(
  architecture: ArchitectureName,
  source: string | string[],
  library: string,
  macros: object,
): void {
  run(compilerFor(architecture), [
    // C23, by the name that the cross compilers of Debian 12 know too.
    '-std=gnu2x',
    // Without the C library, the result asks for no version of it, and loads on every release.
    ...'-shared -fPIC -nostdlib -s -O2 -Wall -Wno-unused-result -Werror'.split(' '),
    ...Object.entries(macros).map(([name, value]) => `-D${name}=${value}`),
    ...[source].flat(),
    `-o${library}`,
  ]);
}

/** Returns the plugin for each release of SLURM. @throws BuildError */
export function spankPlugins(root: string, architecture: ArchitectureName, work: string): Entry[] {
  return pluginReleases.map(release => {
    const [year = 0, month = 0] = release.split('.').map(Number);
    const copy = join(work, `spank-${release}.so`);
    const sources = ['src/jobs/spank.c', 'src/integrations/slurm/unsaved-jobs/note-start.c'];
    compile(
      architecture,
      sources.map(each => join(root, each)),
      copy,
      {
        // SLURM_VERSION_NUM in slurm_version.h.
        SLURM_RELEASE: (year << 16) + (month << 8),
        RESOLVE_SCRIPT: JSON.stringify(resolveScript),
        FOLDER_VARIABLE: JSON.stringify(folderVariable),
        OPEN_MODE_VARIABLE: JSON.stringify(openModeVariable),
        CONTAINER_SCRIPT: JSON.stringify(containerScript),
        RING: JSON.stringify(files.starts),
        NOTES_KEPT: startsKept,
        PROLOGS: JSON.stringify(folders.prologs),
        PROLOGS_KEPT: prologsKept,
        HAS_STANDBY: JSON.stringify(files.hasStandby),
        COPIED: JSON.stringify(folders.starts),
        UNCOPIED: JSON.stringify(folders.uncopiedStarts),
        COPY_WAIT_MS: startCopyTimeoutMs,
      },
    );
    return { path: pluginFor(release), copy };
  });
}

/** @throws BuildError */
export function reserveGuard(root: string, architecture: ArchitectureName, work: string): Entry {
  const source = join(root, 'src/integrations/slurm/worker/spare-reserve.c');
  const copy = join(work, 'spare-reserve.so');
  compile(architecture, source, copy, { FIRST_USER_ID: firstUserId });
  return { path: files.reserveGuard, copy };
}

/** @throws BuildError */
export function pamModule(root: string, architecture: ArchitectureName, work: string): Entry {
  const source = join(root, 'src/integrations/slurm/config/enter-job.c');
  const copy = join(work, 'pam_enter_job.so');
  compile(architecture, source, copy, { NAMESPACES: JSON.stringify(folders.namespaces) });
  return { path: files.enterJob, copy };
}

/** @throws BuildError */
export function jobCp(root: string, architecture: ArchitectureName, work: string): Entry[] {
  const library = '/usr/lib/clusteros/skip-nfs-acl.so';
  const copy = join(work, 'skip-nfs-acl.so');
  compile(architecture, join(root, 'src/jobs/skip-nfs-acl.c'), copy, {});
  const text = withVariables(readScript(new URL('../../src/jobs/cp.sh', import.meta.url)), { library });
  return [
    { path: library, copy },
    { path: `${jobCommands}/cp`, text, mode: 0o755 },
  ];
}
