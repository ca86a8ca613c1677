// Packs the real k3s like an official release: one program, and an archive of container images for machines without internet access. `make
// image` accepts both files (K3S, K3S_IMAGES). This happens once per machine, in the cache folder of build.ts. `node test/harness/k3s/release.ts`
// prints the paths of the two files.
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  globSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { must } from '../command.ts';
import { buildFlags, buildFolder, buildK3s, cacheFolder, go, isBuilt, missingForBuild } from './build.ts';

const sources = join(import.meta.dirname, 'program');
/** The folder in which build.ts has prepared the k3s module. All programs of the release are compiled there. */
const work = join(cacheFolder, 'work');

/** Packages to compile from modules that k3s depends on. */
const containerdShim = 'github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2';
const cniPlugins = ['main/bridge', 'main/loopback', 'ipam/host-local', 'meta/portmap', 'meta/bandwidth'];
/** Names by which k3s starts network plugins. They are links to one program (program/cni). */
const cniNames = ['bridge', 'loopback', 'host-local', 'portmap', 'bandwidth', 'flannel'];

/** Name of an image that contains only the program from program/pod. */
export const podImage = 'clusteros.invalid/pod:1';
/** Name of an image with a shell. */
export const shellImage = 'clusteros.invalid/shell:1';
/** Name of the image that k3s uses to create the network of each pod (k3s setting pause-image). */
const pauseImage = 'rancher/mirrored-pause:3.6';

/** The program that provides volumes. k3s v1.35.1 includes v0.0.34, which the module proxy does not have. */
const provisioner = { path: 'github.com/rancher/local-path-provisioner', version: 'v0.0.33' };
const busybox = '/bin/busybox';
/** Programs for the scripts that create and delete volumes, and for the tests. */
const busyboxPrograms = ['cat', 'chmod', 'id', 'mkdir', 'rm', 'sh', 'sleep'];

export interface K3sRelease {
  /** The program `k3s`. */
  readonly program: string;
  /** The archive of container images. */
  readonly images: string;
}

function releaseIn(folder: string): K3sRelease {
  return { program: join(folder, 'k3s'), images: join(folder, 'k3s-airgap-images.tar') };
}

/** The folder of this release. Its name contains a hash of the sources, so changed sources get a new folder. */
function releaseFolder(): string {
  const hash = createHash('sha256');
  for (const file of [...globSync('{cni,pod}/*.go', { cwd: sources }).sort(), '../release.ts'])
    hash.update(readFileSync(join(sources, file)));
  return join(buildFolder(), `release-${hash.digest('hex').slice(0, 12)}`);
}

export const isReleaseBuilt = () => existsSync(releaseFolder());

/** Lists everything that is missing on this machine to build a release; empty when nothing is missing. */
export function missingForRelease(): string {
  if (isReleaseBuilt()) return '';
  // containerd starts every pod with a system call filter, and runc supports these filters only if it was compiled with this library.
  const missing = [
    isBuilt() ? '' : missingForBuild(),
    existsSync('/usr/include/seccomp.h') ? '' : 'seccomp.h (package libseccomp-dev)',
    existsSync(busybox) ? '' : `${busybox} (package busybox-static)`,
  ];
  return missing.filter(each => each !== '').join(', ');
}

/**
 * Builds the release if necessary. Resolves with the paths of its files.
 * @param report called with a line of progress every few seconds during the compilation
 * @throws Error that lists the missing requirements, or contains the last lines from the compiler
 */
export async function buildRelease(report: (line: string) => void): Promise<K3sRelease> {
  const folder = releaseFolder();
  if (isReleaseBuilt()) return releaseIn(folder);
  const missing = missingForRelease();
  if (missing !== '') throw new Error(`building a release of k3s requires ${missing}`);
  const k3sPrograms = await buildK3s(report);
  report(`building a release of k3s in ${folder} (a few minutes, once per machine)`);
  const fresh = `${folder}.new`;
  rmSync(fresh, { recursive: true, force: true });
  const bin = join(fresh, 'data/bin');
  mkdirSync(join(fresh, 'data/etc'), { recursive: true });
  cpSync(k3sPrograms, bin, { recursive: true, verbatimSymlinks: true });
  await buildContainerPrograms(bin, report);
  const { program, images } = releaseIn(fresh);
  await buildLauncher(join(fresh, 'data'), program, report);
  await buildImages(join(fresh, 'images'), images, report);
  for (const temporary of ['data', 'images']) rmSync(join(fresh, temporary), { recursive: true });
  renameSync(fresh, folder);
  return releaseIn(folder);
}

const staticProgram = ['-mod=mod', '-trimpath', '-ldflags=-s -w'];
const withoutC = { CGO_ENABLED: '0' };

/** Compiles the programs that k3s needs to start containers and to connect them to the network. */
async function buildContainerPrograms(bin: string, report: (line: string) => void): Promise<void> {
  const build = (out: string, packages: readonly string[]) =>
    go(work, ['build', ...staticProgram, '-v', '-o', out, ...packages], report, withoutC);
  cpSync(join(sources, 'cni'), join(work, 'cni'), { recursive: true });
  await build(`${bin}/`, ['./cni', containerdShim]);
  const plugins = 'github.com/containernetworking/plugins/plugins';
  mkdirSync(join(bin, 'cni-plugins'));
  await build(
    `${bin}/cni-plugins/`,
    cniPlugins.map(each => `${plugins}/${each}`),
  );
  for (const name of cniNames) symlinkSync('cni', join(bin, name));
  await buildRunc(join(bin, 'runc'), report);
}

/** Compiles runc in a separate module, because runc needs a newer version of a library than k3s. */
function buildRunc(out: string, report: (line: string) => void): Promise<void> {
  const path = 'github.com/opencontainers/runc';
  const version = new RegExp(`=> ${path} (\\S+)`).exec(readFileSync(join(sources, 'go.mod'), 'utf8'))?.[1];
  const flags = [
    '-mod=mod',
    '-trimpath',
    '-tags=netgo,osusergo,seccomp',
    '-ldflags=-s -w -extldflags=-static',
  ];
  return buildModule(out, { path, version: version ?? '' }, { flags, report });
}

interface GoModule {
  readonly path: string;
  readonly version: string;
}

/** Compiles the main program of a Go module, with the versions of the libraries that this module requires. */
async function buildModule(
  out: string,
  { path, version }: GoModule,
  {
    flags,
    env,
    report,
  }: {
    readonly flags: readonly string[];
    readonly env?: Readonly<Record<string, string>>;
    readonly report: (line: string) => void;
  },
): Promise<void> {
  const folder = join(cacheFolder, basename(path));
  mkdirSync(folder, { recursive: true });
  const lines = [`module clusteros.invalid/${basename(path)}`, 'go 1.27.0', `require ${path} ${version}`];
  writeFileSync(join(folder, 'go.mod'), `${lines.join('\n\n')}\n`);
  await go(folder, ['build', ...flags, '-v', '-o', out, path], report, env);
}

/**
 * Builds the main program of the release. It contains the folder `data` as an archive, and unpacks it when it starts (k3s,
 * scripts/package-cli).
 */
async function buildLauncher(data: string, out: string, report: (line: string) => void): Promise<void> {
  const bin = join(data, 'bin');
  const files = (readdirSync(bin, { recursive: true }) as string[]).sort();
  const kindOf = (file: string) => lstatSync(join(bin, file));
  const sums = files
    .filter(file => kindOf(file).isFile())
    .map(file => `${sumOf(join(bin, file))}  ${file}\n`);
  const links = files
    .filter(file => kindOf(file).isSymbolicLink())
    .map(file => `${file} ${readlinkSync(join(bin, file))}\n`);
  writeFileSync(join(bin, '.sha256sums'), sums.join(''));
  writeFileSync(join(bin, '.links'), links.join(''));
  const archive = `${data}.tar.zst`;
  report('packing the programs of the k3s release');
  must('tar', ['--zstd', '-cf', archive, '-C', data, './bin', './etc']);
  const embedded = join(work, 'k3s/pkg/data/embed');
  rmSync(embedded, { recursive: true, force: true });
  mkdirSync(embedded);
  renameSync(archive, join(embedded, `${sumOf(archive)}.tar.zst`));
  const k3s = 'github.com/k3s-io/k3s/cmd/k3s';
  await go(work, ['build', ...buildFlags(), '-v', '-o', out, k3s], report, withoutC);
}

/**
 * Writes an image archive in the format of `docker save`. It contains the images of the tests, and those that k3s needs for a volume: its
 * provisioner, compiled from the nearest version that Go's module proxy has, and BusyBox from Debian.
 */
async function buildImages(folder: string, out: string, report: (line: string) => void): Promise<void> {
  cpSync(join(sources, 'pod'), join(work, 'pod'), { recursive: true });
  mkdirSync(join(folder, 'pod'), { recursive: true });
  await go(work, ['build', ...staticProgram, '-o', `${folder}/pod/pod`, './pod'], report, withoutC);
  await buildModule(join(folder, 'provisioner/bin/local-path-provisioner'), provisioner, {
    flags: staticProgram,
    env: withoutC,
    report,
  });
  mkdirSync(join(folder, 'busybox/bin'), { recursive: true });
  cpSync(busybox, join(folder, 'busybox/bin/busybox'));
  for (const name of busyboxPrograms) symlinkSync('busybox', join(folder, 'busybox/bin', name));
  const layers = ['pod', 'provisioner', 'busybox'];
  for (const layer of layers) must('tar', ['-cf', `${folder}/${layer}.tar`, '-C', join(folder, layer), '.']);
  const manifestText = readFileSync(join(work, 'k3s/manifests/local-storage.yaml'), 'utf8');
  const [provisionerImage = '', helperImage = ''] = [
    ...manifestText.matchAll(/image: "%{SYSTEM_DEFAULT_REGISTRY}%(.+)"/g),
  ].map(([, image]) => image);
  const images = [
    { name: pauseImage, layer: 'pod', command: ['/pod', 'pause'] },
    { name: podImage, layer: 'pod', command: ['/pod', 'serve'] },
    { name: provisionerImage, layer: 'provisioner', command: ['local-path-provisioner'] },
    { name: helperImage, layer: 'busybox', command: ['sh'] },
    { name: shellImage, layer: 'busybox', command: ['sh'] },
  ];
  const manifest = images.map(({ name, layer, command }, at) => {
    const config = {
      architecture: ownArchitecture,
      os: 'linux',
      config: { Cmd: command, Env: ['PATH=/bin'] },
      rootfs: { type: 'layers', diff_ids: [`sha256:${sumOf(`${folder}/${layer}.tar`)}`] },
    };
    writeFileSync(`${folder}/image-${at}.json`, JSON.stringify(config));
    return { Config: `image-${at}.json`, RepoTags: [name], Layers: [`${layer}.tar`] };
  });
  writeFileSync(`${folder}/manifest.json`, JSON.stringify(manifest));
  const files = ['manifest.json', ...layers.map(each => `${each}.tar`), ...manifest.map(each => each.Config)];
  must('tar', ['-cf', out, '-C', folder, ...files]);
}

const sumOf = (file: string) => createHash('sha256').update(readFileSync(file)).digest('hex');

if (import.meta.main) {
  try {
    const { program, images } = await buildRelease(line => console.error(line));
    console.log(`K3S=${program} K3S_IMAGES=${images}`);
  } catch (error) {
    console.error(`error: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}
