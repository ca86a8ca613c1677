// Settings for `make image`, all read from environment variables.
import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { contentProblem } from '../../src/boot/import/files.ts';
import {
  type Environment,
  isOn,
  type PackageSettings,
  packageSettings,
  setting,
} from '../package/settings.ts';
import { BuildError } from '../package/tools.ts';
import { type DistributionName, distributions, serversOf } from './distributions.ts';
import { type K3sFiles, k3sFiles } from './k3s.ts';
import type { DiskNumbers } from './numbers.ts';

export interface ImageSettings extends PackageSettings {
  readonly distribution: DistributionName;
  readonly suite: string;
  readonly mirror: string;
  readonly securityMirror: string;
  /** Keys that the packages must be signed with; undefined for the keys that this machine trusts. */
  readonly keyring: string | undefined;
  readonly hasFirmware: boolean;
  /** Whether to bootstrap a new base system, even if a recent one exists. */
  readonly isFresh: boolean;
  /** Path of the cluster key to put into the image; undefined for none. */
  readonly clusterKey: string | undefined;
  /** File containing the public SSH keys authorised for root; undefined for none. */
  readonly authorizedKeys: string | undefined;
  /** Path to a Tailscale Debian package; undefined to build from source. */
  readonly tailscale: string | undefined;
  /** Files of additional packages, such as those with the apt sources that bring updates. */
  readonly extraDebs: readonly string[];
  /** k3s files; undefined for an image without Kubernetes. */
  readonly k3s: K3sFiles | undefined;
  readonly formats: readonly Format[];
}

/** Everything that an image is built from. */
export interface ImageBuild extends ImageSettings {
  /** Archive of the base system. */
  readonly base: string;
  /** Packages to install. */
  readonly debs: readonly string[];
  readonly numbers: DiskNumbers;
  /** Temporary folder. */
  readonly work: string;
}

export const formats = ['raw', 'qcow2', 'raw.gz'] as const;
export type Format = (typeof formats)[number];

/** @throws BuildError for an invalid setting */
export function imageSettings(root: string, environment: Environment): ImageSettings {
  const packages = packageSettings(root, environment);
  const distribution = setting(
    environment,
    'DISTRIBUTION',
    'debian',
    Object.keys(distributions),
  ) as DistributionName;
  const usual = distributions[distribution];
  const servers = serversOf(distribution, packages.architecture);
  const mirror = (name: string, server: string) =>
    setting(environment, name, server, /^https?:\/\/\S+$/, `the URL of a server, such as ${server}`);
  const file = (name: string, otherwise?: string) => {
    const path = environment[name] || otherwise;
    return path === undefined ? undefined : readableFile(name, resolve(root, path));
  };
  const [program, images] = [file('K3S'), file('K3S_IMAGES')];
  if (images !== undefined && program === undefined)
    throw new BuildError('K3S_IMAGES has no effect without K3S=FILE: set K3S to the path of the k3s binary');
  const wanted = (environment.FORMATS || formats.join()).split(',');
  for (const FORMATS of wanted) setting({ FORMATS }, 'FORMATS', '', formats);
  return {
    ...packages,
    distribution,
    suite: setting(
      environment,
      'SUITE',
      usual.suite,
      /^[a-z]+$/,
      `the name of a release, such as ${usual.suite}`,
    ),
    mirror: mirror('MIRROR', servers.mirror),
    securityMirror: mirror('SECURITY_MIRROR', servers.security),
    keyring: file('KEYRING', usual.keyring),
    hasFirmware: isOn(environment, 'FIRMWARE', '1'),
    isFresh: isOn(environment, 'FRESH'),
    clusterKey: clusterKeyFrom(root, environment),
    authorizedKeys: publicKeysFrom(root, environment),
    tailscale: file('TAILSCALE'),
    extraDebs: (environment.EXTRA_DEBS?.split(',') ?? [])
      .filter(Boolean)
      .map(path => readableFile('EXTRA_DEBS', resolve(root, path))),
    k3s: program === undefined ? undefined : k3sFiles({ program, images }, packages.architecture),
    formats: formats.filter(format => wanted.includes(format)),
  };
}

/** Returns the path. @throws BuildError unless the file can be read */
function readableFile(name: string, file: string): string {
  try {
    accessSync(file, constants.R_OK);
  } catch {
    throw new BuildError(`${name}: cannot read ${file}`);
  }
  if (!statSync(file).isFile()) throw new BuildError(`${name}: ${file} is not a regular file`);
  return file;
}

/** Returns the path of AUTHORIZED_KEYS, if it is set. @throws BuildError unless the file contains only public SSH keys */
export function publicKeysFrom(root: string, { AUTHORIZED_KEYS }: Environment): string | undefined {
  if (!AUTHORIZED_KEYS) return undefined;
  const file = readableFile('AUTHORIZED_KEYS', resolve(root, AUTHORIZED_KEYS));
  const problem = contentProblem('authorized_keys', readFileSync(file, 'utf8'));
  if (problem === undefined) return file;
  throw new BuildError(`AUTHORIZED_KEYS: ${file} ${problem.why}\nhint: ${problem.fix}`);
}

/**
 * Returns the path of the cluster key, if WITH_KEY=1 is set. Agents reject keys that are invalid or readable by other users.
 * @throws BuildError
 */
export function clusterKeyFrom(root: string, environment: Environment): string | undefined {
  if (!isOn(environment, 'WITH_KEY')) return undefined;
  const file = readableFile('KEY', resolve(root, environment.KEY || 'cluster.key'));
  if ((statSync(file).mode & 0o077) !== 0)
    throw new BuildError(`other users can read the cluster key ${file}\nhint: run "chmod 600 ${file}"`);
  if (contentProblem('cluster.key', readFileSync(file, 'utf8')) !== undefined)
    throw new BuildError(`${file} is not a cluster key\nhint: run "make cluster-key" to create one`);
  return file;
}
