// Builds the package clusteros-slurm: one SLURM for all supported releases. README.md explains why.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  chmodSync,
  closeSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { slurmPackages } from '../../src/model/releases.ts';
import { shipped } from '../../src/model/shipped.ts';
import { namespaceFlags } from '../image/base.ts';
import { distributions } from '../image/distributions.ts';
import { compilerProgressMs, errorLinesMax } from '../image/limits.ts';
import { type ArchitectureName, ownArchitecture } from '../package/architectures.ts';
import { maintainer } from '../package/clusteros.ts';
import type { Entry, Package } from '../package/deb.ts';
import { pathsIn } from '../package/folders.ts';
import { supportFields } from '../package/security-fields.ts';
import { BuildError, requirePrograms } from '../package/tools.ts';
import { debianKeys } from '../release/debian.ts';
import { recipeDigest, type Sources } from './sources.ts';

/** Programs that are built on Debian 11 run on every later release. */
const base = 'bullseye';
const buildTools = 'build-essential autoconf automake libtool flex pkg-config python3'.split(' ');
/** The packages of the libraries to build with, and to run with. Their sonames are the same on all releases. */
const libraries = {
  'libdbus-1-dev': 'libdbus-1-3',
  'libevent-dev':
    'libevent-core-2.1-7t64 | libevent-core-2.1-7, libevent-pthreads-2.1-7t64 | libevent-pthreads-2.1-7',
  'libhwloc-dev': 'libhwloc15',
  'libjson-c-dev': 'libjson-c5',
  'liblua5.4-dev': 'liblua5.4-0',
  'liblz4-dev': 'liblz4-1',
  'libmariadb-dev': 'libmariadb3',
  'libmunge-dev': 'libmunge2',
  'libnuma-dev': 'libnuma1',
  'libpam0g-dev': 'libpam0g',
  'zlib1g-dev': 'zlib1g',
};
/** Without these, slurmd would start, but could not limit jobs, or MPI would hang. */
const requiredPlugins =
  'accounting_storage_mysql cgroup_v2 job_submit_lua mpi_pmix serializer_json task_affinity'.split(' ');

/** Debian moves a release to its archive some time after its support has ended. */
function baseMirror(): string {
  const { mirror } = distributions.debian;
  const isThere = spawnSync('curl', ['--fail', '--head', `${mirror}/dists/${base}/InRelease`]).status === 0;
  return isThere ? mirror : 'http://archive.debian.org/debian';
}

function bootstrapArguments(
  { files }: Sources,
  architecture: ArchitectureName,
  out: string,
  keys: string,
): string[] {
  const packages = [
    ...buildTools,
    ...(architecture === ownArchitecture ? [] : [`crossbuild-essential-${architecture}`]),
    ...Object.keys(libraries).map(name => `${name}:${architecture}`),
  ];
  return [
    '--variant=apt',
    '--format=null',
    `--architectures=${[...new Set([ownArchitecture, architecture])]}`,
    `--include=${packages}`,
    '--customize-hook=mkdir "$1/build"',
    `--customize-hook=copy-in ${files.map(each => `'${each}'`).join(' ')} /build`,
    `--customize-hook=chroot "$1" env -i -C /build PATH=/usr/sbin:/usr/bin:/sbin:/bin sh build.sh ${architecture}`,
    `--customize-hook=sync-out /build/files '${out}'`,
    base,
    '-',
    `deb [signed-by=${keys}] ${baseMirror()} ${base} main`,
  ];
}

/** Returns the folder with the built files. @param kept folder for builds that later ones reuse @throws BuildError */
async function compile(sources: Sources, architecture: ArchitectureName, kept: string): Promise<string> {
  const recipe = [sources.version, recipeDigest(), ...Object.keys(libraries)];
  const key = createHash('sha256').update(recipe.join()).digest('hex').slice(0, 12);
  const home = join(kept, `slurm-${key}-${architecture}`);
  if (existsSync(home)) return home;
  requirePrograms({ mmdebstrap: 'mmdebstrap', mount: 'mount' });
  mkdirSync(kept, { recursive: true });
  const [out, log] = [mkdtempSync(`${home}-`), `${home}.log`];
  // apt verifies as another user, who may not be able to read the checkout.
  using shared = mkdtempDisposableSync(join(tmpdir(), 'clusteros-keys-'));
  const keys = join(shared.path, 'debian.asc');
  writeFileSync(keys, readFileSync(debianKeys), { mode: 0o644 });
  chmodSync(shared.path, 0o755);
  const command = ['mmdebstrap', ...bootstrapArguments(sources, architecture, out, keys)];
  // mmdebstrap creates its own namespaces only for an ordinary user.
  const [program = '', ...args] =
    process.getuid?.() === 0 ? ['unshare', ...namespaceFlags, ...command] : command;
  const lines = () => readFileSync(log, 'utf8').trim().split('\n');
  const descriptor = openSync(log, 'w');
  const report = () => console.log(`building SLURM for ${architecture}: ${lines().length} lines in ${log}`);
  const timer = setInterval(report, compilerProgressMs);
  try {
    const [code] = await once(spawn(program, args, { stdio: ['ignore', descriptor, descriptor] }), 'close');
    if (code !== 0)
      throw new BuildError(
        `cannot build SLURM\n${lines().slice(-errorLinesMax).join('\n')}\nhint: see ${log}`,
      );
    const missing = requiredPlugins.filter(
      name => !existsSync(`${out}/usr/lib/clusteros-slurm/slurm/${name}.so`),
    );
    if (missing.length > 0)
      throw new BuildError(`SLURM was built without ${missing.join(', ')}\nhint: see ${log}`);
    if (!existsSync(home)) renameSync(out, home);
    return home;
  } finally {
    clearInterval(timer);
    closeSync(descriptor);
    rmSync(out, { recursive: true, force: true });
  }
}

function entriesIn(folder: string): readonly Entry[] {
  return pathsIn(folder).flatMap((file): Entry[] => {
    const [path, stats] = [file.slice(folder.length), lstatSync(file)];
    if (stats.isSymbolicLink()) return [{ path, link: readlinkSync(file) }];
    return stats.isFile() ? [{ path, copy: file, mode: stats.mode & 0o100 ? 0o755 : 0o644 }] : [];
  });
}

/** The files to publish beside the package, by their path in the release. SLURM's licence requires that. */
export const publishedSources = ({ version, files }: Sources) =>
  files.map(file => [`source/clusteros-slurm_${version}/${basename(file)}`, file] as const);

/** @throws BuildError */
export async function slurmPackage(
  sources: Sources,
  architecture: ArchitectureName,
  kept: string,
): Promise<Package> {
  const replaced = slurmPackages.join(', ');
  return {
    name: shipped.slurm.package,
    version: sources.version,
    architecture,
    fields: {
      Maintainer: maintainer,
      Section: 'admin',
      Priority: 'optional',
      Depends: ['libc6 (>= 2.31)', 'munge', 'passwd', ...Object.values(libraries)].join(', '),
      Conflicts: replaced,
      Replaces: replaced,
      Provides: slurmPackages.map(name => `${name} (= ${sources.version})`).join(', '),
      ...supportFields(shipped.slurm, sources.debianVersions),
    },
    summary: 'the SLURM that all machines of a ClusterOS cluster run',
    description: [
      "Built from Debian 13's source, with a private PMIx and our own security patches.\n Contains only the programs. The ClusterOS agent configures and starts them.",
    ],
    entries: [
      ...entriesIn(await compile(sources, architecture, kept)),
      ...['/etc/slurm', '/var/lib/slurm', '/var/log/slurm'].map(path => ({ path, folderMode: 0o755 })),
    ],
    scripts: {
      postinst: readFileSync(new URL('../package/files/clusteros-slurm.postinst', import.meta.url), 'utf8'),
    },
  };
}
