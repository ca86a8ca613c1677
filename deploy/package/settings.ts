// Settings for `make package`, all read from environment variables.
import { existsSync, mkdtempSync, readFileSync, rmdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type ArchitectureName, architectures, ownArchitecture } from './architectures.ts';
import { BuildError, run } from './tools.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface PackageSettings {
  /** Path of the checkout. */
  readonly root: string;
  readonly architecture: ArchitectureName;
  readonly version: string;
  readonly compression: 'zstd' | 'xz';
  /** Output folder. */
  readonly out: string;
  /** Timestamp for all files, in seconds since the Unix epoch. */
  readonly epoch: number;
}

/**
 * Returns the value of a setting.
 * @param usual the default
 * @param valid pattern for valid values, or a list of them
 * @param hint describes the valid values. Default: lists them
 * @throws BuildError if the value is invalid
 */
export function setting(
  environment: Environment,
  name: string,
  usual: string,
  valid: RegExp | readonly string[],
  hint = Array.isArray(valid) ? valid.join(' or ') : '',
): string {
  const value = environment[name] || usual;
  if (valid instanceof RegExp ? valid.test(value) : valid.includes(value)) return value;
  throw new BuildError(`invalid value ${name}=${value}: use ${hint}`);
}

export const isOn = (environment: Environment, name: string, usual = '0') =>
  setting(environment, name, usual, ['1', '0']) === '1';

export const architectureFrom = (environment: Environment) =>
  setting(environment, 'ARCH', ownArchitecture, Object.keys(architectures)) as ArchitectureName;

/** @throws BuildError for an invalid setting */
export function packageSettings(root: string, environment: Environment): PackageSettings {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const date = environment.SOURCE_DATE_EPOCH || run('git', ['-C', root, 'log', '-1', '--format=%ct']).trim();
  return {
    root,
    architecture: architectureFrom(environment),
    // dpkg can compare these versions, and they are valid in a file name.
    version: setting(
      environment,
      'VERSION',
      manifest.version,
      /^\d[0-9A-Za-z.+~]*$/,
      'a Debian version: a digit followed by digits, letters and . + ~',
    ),
    compression: isOn(environment, 'RELEASE') ? 'xz' : 'zstd',
    out: outFrom(root, environment),
    epoch: Number(setting(environment, 'SOURCE_DATE_EPOCH', date, /^\d{1,10}$/, 'seconds since 1970')),
  };
}

/**
 * Returns the path of the output folder. @throws BuildError if it is not writable, because the build would otherwise fail only after
 * several minutes
 */
export function outFrom(root: string, { OUT }: Environment): string {
  const out = resolve(root, OUT || 'dist');
  let nearest = out;
  while (!existsSync(nearest)) nearest = dirname(nearest);
  try {
    // Test by creating a folder, because permission checks are unreliable. For example, root appears to have write access to /proc, but
    // cannot create files there. Node's recursive mkdir would retry there forever.
    rmdirSync(mkdtempSync(join(nearest, '.clusteros-')));
  } catch {
    throw new BuildError(
      `cannot create the output folder OUT=${OUT}: ${nearest} is ${statSync(nearest).isDirectory() ? 'not writable' : 'a file'}`,
    );
  }
  return out;
}
