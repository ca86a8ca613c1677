// Builds the image's root file system: unpacks the base system, installs the packages, writes the configuration and removes
// identities. Runs as root in its own namespaces (inside.ts), so that its mounts are private.
import { chmodSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { put } from '../package/deb.ts';
import { BuildError, run } from '../package/tools.ts';
import { configuration, enabledUnits, identities, leftovers, maskedUnits } from './configuration.ts';
import type { ImageBuild } from './settings.ts';

/** @param tree a folder that does not exist yet */
export function unpackBase(tree: string, { base }: ImageBuild): void {
  mkdirSync(tree);
  // Exclude device nodes. Only the real root user can create them here, so disk.ts writes /dev/console directly to the file system.
  run('tar', ['--xattrs', '--xattrs-include=*', '--exclude=./dev/*', '-xpf', base, '-C', tree]);
  mkdirSync(join(tree, 'dev'), { recursive: true });
}

/** Runs a program in the image's root file system. @throws BuildError if it fails */
export function inTree(tree: string, argv: readonly string[]): string {
  const env = {
    PATH: '/usr/sbin:/usr/bin:/sbin:/bin',
    HOME: '/root',
    LC_ALL: 'C.UTF-8',
    DEBIAN_FRONTEND: 'noninteractive',
  };
  return run('chroot', [tree, ...argv], { env });
}

/** Devices that programs need. Mount each device separately instead of the whole /dev, which a failed build could otherwise delete. */
const devices = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];

/** Runs `work` with /proc and /dev mounted in the tree. */
export function withKernel<T>(tree: string, work: () => T): T {
  const [proc, dev] = [join(tree, 'proc'), join(tree, 'dev')];
  run('mount', ['-t', 'proc', 'proc', proc]);
  run('mount', ['-t', 'tmpfs', '-o', 'mode=0755', 'tmpfs', dev]);
  try {
    for (const name of devices) {
      writeFileSync(join(dev, name), '');
      run('mount', ['--bind', `/dev/${name}`, join(dev, name)]);
    }
    return work();
  } finally {
    for (const point of [proc, dev]) run('umount', ['--recursive', '--lazy', point]);
  }
}

/** Removes the tree, without descending into file systems that are still mounted in it. */
export function removeTree(tree: string): void {
  run('rm', ['-rf', '--one-file-system', '--', tree]);
}

export function installPackages(tree: string, { debs }: ImageBuild): void {
  const folder = 'var/cache/clusteros-image';
  mkdirSync(join(tree, folder));
  for (const deb of debs) put(tree, { path: `/${folder}/${basename(deb)}`, copy: deb });
  const files = debs.map(deb => `/${folder}/${basename(deb)}`);
  // The tree contains no package lists, so apt fails if a dependency is missing from packages.ts.
  inTree(tree, ['apt-get', 'install', '--yes', '--no-install-recommends', ...files]);
  rmSync(join(tree, folder), { recursive: true });
}

export function configure(tree: string, build: ImageBuild): void {
  inTree(tree, ['systemctl', '--quiet', 'mask', ...maskedUnits]);
  inTree(tree, ['systemctl', '--quiet', 'enable', ...enabledUnits]);
  for (const name of [...identities, ...leftovers].flatMap(glob => globSync(glob, { cwd: tree })))
    rmSync(join(tree, name), { recursive: true, force: true });
  for (const entry of configuration(build)) {
    if (!('folderMode' in entry)) rmSync(join(tree, entry.path), { force: true });
    put(tree, entry);
  }
  chmodSync(join(tree, 'tmp'), 0o1777);
}

/** Returns every installed package with its version, one per line. */
export function manifestOf(tree: string): string {
  return inTree(tree, ['dpkg-query', '--show', `--showformat=\${Package} \${Version} \${Architecture}\n`]);
}

/** @throws BuildError if the tree contains data that must differ between nodes, such as keys */
export function refuseIdentities(tree: string, { clusterKey, authorizedKeys }: ImageBuild): void {
  const found = identities.flatMap(glob => globSync(glob, { cwd: tree }));
  const wrong = found.filter(path => !(path === 'root/.ssh/authorized_keys' && authorizedKeys !== undefined));
  if (readFileSync(join(tree, 'etc/machine-id'), 'utf8') !== '') wrong.push('etc/machine-id');
  if (clusterKey === undefined) wrong.push(...globSync('etc/clusteros/*.{key,env}', { cwd: tree }));
  const passwords = readFileSync(join(tree, 'etc/shadow'), 'utf8')
    .split('\n')
    .filter(line => /^[^:]+:[^:*!]/.test(line));
  wrong.push(...passwords.map(line => `the password of ${line.split(':')[0]}`));
  if (wrong.length > 0)
    throw new BuildError(`the image contains data that must differ between machines: ${wrong.join(', ')}`);
}
