// Checks whether this computer can run a lab.
import { spawnSync } from 'node:child_process';
import { accessSync, constants } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isBuilt } from '../k3s/build.ts';

const programs: Readonly<Record<string, string>> = {
  ip: 'iproute2',
  bridge: 'iproute2',
  mount: 'mount',
  unshare: 'util-linux',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
  flock: 'util-linux',
  nft: 'nftables',
};

/** Debian packages for a lab whose hosts run systemd and the built package. */
export const clusterPackages: readonly string[] = [
  'binutils',
  'btrfs-progs',
  'gcc',
  'iproute2',
  'libc6-dev',
  'mmdebstrap',
  'mount',
  'nftables',
];

/** Lists and installs missing packages. @returns whether all packages are installed */
export function installPackages(reason: string, packages: readonly string[]): boolean {
  const program = fileURLToPath(new URL('../../../deploy/dev/install-packages', import.meta.url));
  return spawnSync(program, ['--for', reason, ...packages], { stdio: 'inherit' }).status === 0;
}

/** Returns whether a program is in one of the folders that packages install programs to. */
export function isInstalled(program: string): boolean {
  return ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'].some(folder => {
    try {
      accessSync(`${folder}/${program}`, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/** Returns the reason to skip tests with a lab; undefined if this computer can run them. */
export function missingForLab(): string | undefined {
  return missingFor(programs);
}

/**
 * Returns the reason to skip tests that need root, namespaces and these programs.
 * @param needed program → the Debian package that contains it
 */
export function missingFor(needed: Readonly<Record<string, string>>): string | undefined {
  if (process.platform !== 'linux') return 'needs Linux';
  if (!isRoot()) return 'needs root';
  for (const [program, name] of Object.entries(needed))
    if (!isInstalled(program)) return `needs ${program} (package ${name})`;
  const missing = missingNamespaces();
  return missing && `needs namespaces (${missing})`;
}

/** Returns the error message of unshare if this process cannot create namespaces; undefined if it can. */
export function missingNamespaces(): string | undefined {
  const namespaces = ['--mount', '--uts', '--ipc', '--net', '--pid', '--fork', '--mount-proc'];
  const { status, stderr, error } = spawnSync('unshare', [...namespaces, 'true'], { encoding: 'utf8' });
  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}

/** Like {@link missingForLab}, for tests with the real k3s. */
export function missingForK3s(version?: string): string | undefined {
  const missing = ['curl', 'iptables'].find(program => !isInstalled(program));
  if (missing !== undefined) return missingForLab() ?? `needs ${missing} (package ${missing})`;
  return (
    missingForLab() ??
    (isBuilt(version) ? undefined : 'k3s is not built yet: run "make test-faults ONLY=k3s" to build it')
  );
}

/** Like {@link missingForLab}, for tests with systemd on the hosts. */
export function missingForSystemd(): string | undefined {
  return missingFor({ ...programs, mmdebstrap: 'mmdebstrap', 'mkfs.btrfs': 'btrfs-progs' });
}
