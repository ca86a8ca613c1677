// `make image`: builds a disk image with Debian, SLURM and ClusterOS in dist/. deploy/image/README.md describes the environment variables.
import { chmodSync, existsSync, globSync, mkdirSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ArchitectureName, architectures, ownArchitecture } from '../package/architectures.ts';
import { makeDeb } from '../package/deb.ts';
import { workFolder } from '../package/folders.ts';
import { buildPackages, programsForPackages } from '../package/packages.ts';
import { sumOf, updateSums } from '../package/sums.ts';
import { BuildError, endWithBuildError, requirePrograms, run, sizeOf, step, warn } from '../package/tools.ts';
import { uvPackage } from '../package/uv.ts';
import { distributionBase, namespaceFlags } from './base.ts';
import { distributions } from './distributions.ts';
import { imageNameOf, usbNameOf } from './layout.ts';
import { programTimeoutMs } from './limits.ts';
import { diskNumbers } from './numbers.ts';
import { type Format, type ImageBuild, imageSettings } from './settings.ts';
import { requireGo, tailscalePackage } from './tailscale.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

await endWithBuildError(async () => {
  const settings = imageSettings(root, process.env);
  const { out, epoch, distribution, architecture, suite, formats, clusterKey, authorizedKeys, k3s } =
    settings;
  requireTools(architecture, formats);
  requireEmulator(architecture);
  // By default, QEMU emulates the pointer authentication in Debian's arm64 programs, which made Perl eight times slower (QEMU 7.2). This
  // processor does not have that feature.
  if (architecture === 'arm64') process.env.QEMU_CPU ??= 'cortex-a72';
  const warnOfKey = () => {
    if (clusterKey !== undefined)
      warn(
        `WITH_KEY=1: this image contains the cluster key ${clusterKey}. Anyone who has the`,
        'image, or a stick with it, can join the cluster and read its secrets. Never publish it.',
      );
  };
  warnOfKey();
  const kept = join(root, 'build/cluster-os-image');
  if (settings.tailscale === undefined) requireGo(kept, architecture);
  const work = workFolder(kept);
  const debs = [
    ...(await buildPackages({ ...settings, out: join(work, 'packages') })),
    await step(
      'uv',
      async () =>
        makeDeb(await uvPackage(architecture, join(root, 'build/uv')), {
          ...settings,
          compression: 'zstd',
          out: join(work, 'packages'),
          work: join(work, 'uv'),
        }),
      sizeOf,
    ),
    ...settings.extraDebs,
    settings.tailscale ??
      (await step('tailscale', () => tailscalePackage(kept, epoch, architecture), sizeOf)),
  ];
  const base = await step(
    `${distributions[distribution].name} ${suite}`,
    () => distributionBase(settings, kept, work),
    sizeOf,
  );
  const asked = [clusterKey, authorizedKeys, k3s?.program, k3s?.images].filter(each => each !== undefined);
  const sums = await Promise.all([base, ...debs, ...asked].map(sumOf));
  const numbers = diskNumbers([String(epoch), distribution, architecture, suite, ...sums]);
  makeRaw({ ...settings, base, debs, numbers, work });
  const image = join(work, imageNameOf(architecture));
  const made = [`${image}.packages`];
  for (const format of formats) {
    const file = `${image}.${format}`;
    if (format !== 'raw')
      await step(
        basename(file),
        () => convert(`${image}.raw`, file, format),
        () => sizeOf(file),
      );
    made.push(file);
  }
  for (const file of made) chmodSync(file, clusterKey === undefined ? 0o644 : 0o600);
  await replaceOutput(out, architecture, made);
  rmSync(work, { recursive: true });
  console.log(
    `Created ${made.map(file => basename(file)).join(', ')} in ${out}. To build a USB stick image, run "make usb" (deploy/image/README.md).`,
  );
  warnOfKey();
});

/** @throws BuildError if a program that the build needs is missing */
function requireTools(architecture: ArchitectureName, formats: readonly Format[]): void {
  requirePrograms({
    ...programsForPackages(architecture),
    mmdebstrap: 'mmdebstrap',
    mke2fs: 'e2fsprogs',
    'mkfs.vfat': 'dosfstools',
    mcopy: 'mtools',
    curl: 'curl',
    unzip: 'unzip',
    sgdisk: 'gdisk',
    unshare: 'util-linux',
    ...(formats.includes('qcow2') ? { 'qemu-img': 'qemu-utils' } : {}),
    ...(formats.includes('raw.gz') ? { pigz: 'pigz' } : {}),
    ...(process.getuid?.() === 0 ? {} : { newuidmap: 'uidmap' }),
    // mmdebstrap uses arch-test to check the emulation.
    ...(architecture === ownArchitecture ? {} : { 'arch-test': 'arch-test' }),
  });
}

/** The build runs binaries for the target architecture. @throws BuildError if this machine cannot run them */
function requireEmulator(architecture: ArchitectureName): void {
  const { emulator } = architectures[architecture];
  if (architecture === ownArchitecture || existsSync(`/proc/sys/fs/binfmt_misc/${emulator}`)) return;
  throw new BuildError(
    `this machine cannot run ${architecture} binaries\nhint: run "apt-get install --no-install-recommends qemu-user-static binfmt-support" and "update-binfmts --enable". An emulated build is many times slower than a build on an ${architecture} machine`,
  );
}

/** Runs inside.ts as root in its own namespaces, so that its mounts are private. @throws BuildError */
function makeRaw(build: ImageBuild): void {
  const user = process.getuid?.() === 0 ? [] : ['--map-auto', '--map-root-user'];
  const inside = join(root, 'deploy/image/inside.ts');
  const argv = [...user, ...namespaceFlags, process.execPath, inside, JSON.stringify(build)];
  run('unshare', argv, { timeoutMs: programTimeoutMs, isShown: true });
}

/** Moves the new files to the output folder, and updates its checksums. */
async function replaceOutput(
  out: string,
  architecture: ArchitectureName,
  files: readonly string[],
): Promise<void> {
  mkdirSync(out, { recursive: true });
  // Remove output from earlier builds, including the stick image, because it no longer matches the new image.
  for (const old of globSync([`${imageNameOf(architecture)}.*`, usbNameOf(architecture)], { cwd: out }))
    rmSync(join(out, old));
  // Use mv instead of a rename, because the output folder may be on another file system.
  run('mv', ['--force', '--target-directory', out, ...files]);
  await updateSums(
    out,
    files.map(file => join(out, basename(file))),
  );
}

function convert(raw: string, file: string, format: Exclude<Format, 'raw'>): void {
  const options = { timeoutMs: programTimeoutMs };
  if (format === 'raw.gz') run('pigz', ['--keep', '--no-name', raw], options);
  else run('qemu-img', ['convert', '-c', '-f', 'raw', '-O', format, raw, file], options);
}
