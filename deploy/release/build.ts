// `make release`: builds one folder that any static web server can serve. README.md describes the settings.
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installLine, needsChecksum } from '../../src/model/install-line.ts';
import { byVersion, shipped } from '../../src/model/shipped.ts';
import { distributions } from '../image/distributions.ts';
import { imageNameOf } from '../image/layout.ts';
import { programTimeoutMs } from '../image/limits.ts';
import { type ArchitectureName, architectures } from '../package/architectures.ts';
import { makeDeb, type Package } from '../package/deb.ts';
import { workFolder } from '../package/folders.ts';
import { buildPackages } from '../package/packages.ts';
import { type Environment, isOn, packageSettings, setting } from '../package/settings.ts';
import { sumOf, sumsIn } from '../package/sums.ts';
import { BuildError, endWithBuildError, requirePrograms, run, sizeOf, step, warn } from '../package/tools.ts';
import { uvPackage } from '../package/uv.ts';
import { publishedSources, slurmPackage } from '../slurm/package.ts';
import { downloadSources } from '../slurm/sources.ts';
import {
  apptainerArchitecture,
  apptainerPackage,
  apptainerReleaseUrl,
  apptainerSha256,
} from './apptainer.ts';
import { resticPackage } from './debian.ts';
import { downloadK3s, downloadTailscale } from './downloads.ts';
import { k3sPackage, k3sReleasesUrl, ownKeyring, tailscaleKeyring } from './packages.ts';
import { indexRepository } from './repository.ts';
import { Signer } from './signer.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const versionsKept = 3;
/** The limit of GitHub and of many other hosts for one file. */
const downloadBytesMax = 2 * 2 ** 30;

function releaseSettings(environment: Environment) {
  setting(
    environment,
    'VERSION',
    '',
    /^\d+\.\d+\.\d+(~[\d.]+)?$/,
    'the version of the release, such as VERSION=1.2.3',
  );
  const address = (name: string, usual: string) =>
    setting(
      environment,
      name,
      usual,
      /^(https?|file):\/\/[\w:/.~%-]+$/,
      'an address such as https://example.org/clusteros',
    ).replace(/\/+$/, '');
  return {
    ...packageSettings(root, { RELEASE: '1', OUT: 'dist/release', ...environment }),
    url: address('URL', ''),
    imageUrl: address('IMAGE_URL', environment.URL ?? ''),
    k3sUrl: address('K3S_URL', k3sReleasesUrl),
    apptainerUrl: address('APPTAINER_URL', apptainerReleaseUrl),
    apptainerSha256: setting(
      environment,
      'APPTAINER_SHA256',
      apptainerSha256,
      /^[0-9a-f]{64}$/,
      'a SHA-256 checksum',
    ),
    tailscaleUrl: address('TAILSCALE_URL', 'https://pkgs.tailscale.com/stable'),
    signingKey: resolve(
      root,
      setting(
        environment,
        'SIGNING_KEY',
        '',
        /./,
        'a file with a secret OpenPGP key (deploy/release/README.md)',
      ),
    ),
    targets: (environment.ARCH ? [environment.ARCH] : Object.keys(architectures)) as ArchitectureName[],
    hasImage: isOn(environment, 'IMAGE', '1'),
    /** `make serve` says what to do next, and goes on without what it cannot download from GitHub. */
    isServed: isOn(environment, 'FOR_SERVE'),
    hasSlurm: isOn(environment, 'SLURM', '1'),
    slurmCache: resolve(root, environment.SLURM_CACHE || 'build/slurm'),
  };
}
type Settings = ReturnType<typeof releaseSettings>;

const partsOf = (deb: string) => basename(deb).split('_');

/** Returns the packages and sources of the earlier releases, as paths in the output folder. They come from the web server, so never sign them unchecked. */
async function earlierPackages({ out, version }: Settings, signer: Signer): Promise<readonly string[]> {
  if (!existsSync(out) || readdirSync(out).length === 0) return [];
  if (!signer.hasSigned(join(out, 'SHA256SUMS'), join(out, 'SHA256SUMS.sig')))
    throw new BuildError(
      `${out} is not empty, and contains no release that SIGNING_KEY has signed\nhint: choose another folder with OUT=`,
    );
  const debs = [...sumsIn(out)].filter(([name]) => /\.deb$|^source\//.test(name));
  for (const [name, sum] of debs) {
    if (!existsSync(join(out, name)) || (await sumOf(join(out, name))) !== sum)
      throw new BuildError(`${join(out, name)} has changed since it was released`);
    const [what, released = ''] = partsOf(name);
    if (what === 'clusteros' && byVersion(released, version) >= 0)
      throw new BuildError(`${out} already contains version ${released}\nhint: use a higher VERSION`);
  }
  return debs.map(([name]) => name);
}

/** k3s is large, and a cluster needs only the newest patch of each minor release. */
function versionsToKeep(name: string, versions: readonly string[]): readonly string[] {
  const branchOf = (version: string) =>
    name === shipped.k3s[0].package ? version.split('.', 2).join('.') : version;
  const newestOfBranch = new Map(versions.toSorted(byVersion).map(version => [branchOf(version), version]));
  return [...newestOfBranch.values()].slice(-versionsKept);
}

function removeOldVersions(folder: string): void {
  const pool = join(folder, 'apt/pool');
  for (const [name, debs] of Map.groupBy(readdirSync(pool), deb => partsOf(deb)[0] ?? '')) {
    const kept = versionsToKeep(
      name,
      debs.map(deb => partsOf(deb)[1] ?? ''),
    );
    for (const deb of debs) if (!kept.includes(partsOf(deb)[1] ?? '')) rmSync(join(pool, deb));
  }
  for (const source of globSync(join(folder, 'source/*')))
    if (!readdirSync(pool).some(deb => deb.startsWith(`${basename(source)}_`)))
      rmSync(source, { recursive: true });
}

function buildImage(
  { version }: Settings,
  folder: string,
  work: string,
  inputs: Readonly<Record<string, string>>,
): void {
  // Clear every setting that could put something private into a public image.
  const generic = {
    WITH_KEY: '',
    AUTHORIZED_KEYS: '',
    K3S: '',
    K3S_IMAGES: '',
    DISTRIBUTION: '',
    SUITE: '',
    ARCH: 'amd64',
  };
  const env = { ...generic, ...inputs, FORMATS: 'raw.gz', OUT: work };
  run(process.execPath, [join(root, 'deploy/image/build.ts')], {
    env,
    isShown: true,
    timeoutMs: 2 * programTimeoutMs,
  });
  const image = join(work, imageNameOf('amd64'));
  if (statSync(`${image}.raw.gz`).size >= downloadBytesMax)
    throw new BuildError(`the image has ${sizeOf(`${image}.raw.gz`)}, but a download must stay under 2 GiB`);
  for (const end of ['raw.gz', 'packages'])
    cpSync(`${image}.${end}`, join(folder, `cluster-os-${version}.${end}`));
}

/** Resolves with the checksum of install.sh. */
function writeInstaller(settings: Settings, signer: Signer, folder: string): Promise<string> {
  const values = {
    URL: settings.url,
    IMAGE_URL: settings.imageUrl,
    TAILSCALE_URL: settings.tailscaleUrl,
    KEYS: signer.keyring.toString('base64'),
  };
  const script = readFileSync(join(root, 'deploy/release/install.sh'), 'utf8');
  const file = join(folder, 'install.sh');
  writeFileSync(
    file,
    script.replace(/@([A-Z_]+)@/g, (_, name: keyof typeof values) => values[name]),
  );
  return sumOf(file);
}

/** @throws BuildError */
async function k3sPackages(
  url: string,
  architecture: ArchitectureName,
  work: string,
): Promise<readonly Package[]> {
  const packages: Package[] = [];
  for (const release of shipped.k3s)
    packages.push(
      k3sPackage(await downloadK3s(url, release.version, architecture, work), architecture, release),
    );
  return packages;
}

async function buildRelease(settings: Settings, signer: Signer, folder: string, work: string): Promise<void> {
  const { version, url, tailscaleUrl } = settings;
  const earlier = await earlierPackages(settings, signer);
  const pool = join(folder, 'apt/pool');
  const make = (deb: Package) =>
    step(
      `${deb.name} for ${deb.architecture}`,
      () => makeDeb(deb, { ...settings, compression: 'zstd', out: pool, work: join(work, 'deb') }),
      sizeOf,
    );
  const { suite } = distributions.debian;
  // Download first, so that a wrong address does not cost a build.
  const tailscale = settings.hasImage ? downloadTailscale(`${tailscaleUrl}/debian`, suite, work) : undefined;
  const sources = settings.hasSlurm ? downloadSources(work) : undefined;
  const hasApptainer = settings.hasImage || settings.targets.includes(apptainerArchitecture);
  const unlessServed = (name: string) => (error: unknown) => {
    if (!settings.isServed || !(error instanceof BuildError)) throw error;
    console.log(`warning: going on without ${name}: ${error.message}`);
  };
  const apptainer =
    hasApptainer &&
    (await apptainerPackage(settings.apptainerUrl, settings.apptainerSha256, work).then(
      make,
      unlessServed('Apptainer'),
    ));
  for (const architecture of settings.targets) {
    const k3s = await k3sPackages(settings.k3sUrl, architecture, work).catch(unlessServed('k3s'));
    for (const each of k3s ?? []) await make(each);
    await make(await uvPackage(architecture, join(root, 'build/uv')));
    await make(resticPackage(architecture, work));
    if (sources) await make(await slurmPackage(sources, architecture, settings.slurmCache));
  }
  for (const [name, file] of sources ? publishedSources(sources) : []) cpSync(file, join(folder, name));
  for (const architecture of settings.targets) await buildPackages({ ...settings, architecture, out: pool });
  const scriptSum = await writeInstaller(settings, signer, folder);
  const keyring = await make(ownKeyring({ version, url: `${url}/apt`, keys: signer.keyring }, scriptSum));
  if (tailscale) {
    const second = await make(
      tailscaleKeyring({ version, url: `${tailscaleUrl}/debian`, keys: tailscale.keys }, suite),
    );
    const slurm = sources && (await make(await slurmPackage(sources, 'amd64', settings.slurmCache)));
    buildImage(settings, folder, work, {
      TAILSCALE: tailscale.deb,
      EXTRA_DEBS: [keyring, second, apptainer, slurm].filter(Boolean).join(),
    });
  }
  // A released file never changes, even if k3s has the same version again.
  for (const name of earlier) cpSync(join(settings.out, name), join(folder, name));
  removeOldVersions(folder);
  await step('apt repository', () => indexRepository(join(folder, 'apt'), signer));
  writeFileSync(join(folder, 'clusteros.gpg'), signer.keyring);
  const files = globSync(['*.*', 'apt/pool/*', 'source/*/*'], { cwd: folder }).sort();
  writeFileSync(join(folder, 'SHA256SUMS'), run('sha256sum', files, { cwd: folder }));
  signer.sign('--detach-sign', join(folder, 'SHA256SUMS'), join(folder, 'SHA256SUMS.sig'));
}

await endWithBuildError(async () => {
  const settings = releaseSettings(process.env);
  const { out, url, version } = settings;
  requirePrograms({
    gpg: 'gnupg',
    'gpg-agent': 'gnupg',
    'apt-ftparchive': 'apt-utils',
    curl: 'curl',
    readelf: 'binutils',
  });
  if (!settings.hasSlurm) warn('With SLURM=0, only machines with the same release can form a cluster.');
  using signer = new Signer(settings.signingKey);
  // The web server must be able to read the files.
  process.umask(0o022);
  const [work, fresh, old] = [
    workFolder(join(root, 'build/release')),
    `${out}.new-${process.pid}`,
    `${out}.old-${process.pid}`,
  ];
  try {
    mkdirSync(fresh, { recursive: true });
    await buildRelease(settings, signer, fresh, work);
    if (existsSync(out)) renameSync(out, old);
    renameSync(fresh, out);
    rmSync(old, { recursive: true, force: true });
  } finally {
    for (const folder of [work, fresh]) rmSync(folder, { recursive: true, force: true });
  }
  if (settings.isServed) return;
  console.log(
    `Created release ${version} in ${out}. Serve this folder at ${url}, and then run on a new machine:`,
  );
  const sha256 = needsChecksum(url) ? await sumOf(join(out, 'install.sh')) : undefined;
  console.log(installLine({ url, sha256 }, 'init'));
});
