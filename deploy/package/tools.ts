// Runs build commands and reports progress. Missing programs are reported together before the build starts, with the command
// that installs them.
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { outputBytesMax, programTimeoutMs } from './limits.ts';

/** An error that the user can fix, so it is printed without a stack trace. */
export class BuildError extends Error {
  override readonly name = 'BuildError';
}

/** Runs a build and prints a BuildError without a stack trace. */
export async function endWithBuildError(work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    console.error(`error: ${error.message}`);
    process.exitCode = 1;
  }
}

const installPackages = fileURLToPath(new URL('../dev/install-packages', import.meta.url));

/**
 * Installs any missing programs if the build is running as root.
 * @param needed the programs, each with its Debian package
 * @throws BuildError that lists all programs that are still missing
 */
export function requirePrograms(needed: Readonly<Record<string, string>>): void {
  const missing = Object.keys(needed).filter(program => !isOnPath(program));
  if (missing.length === 0) return;
  const packages = [...new Set(missing.flatMap(program => needed[program]?.split(' ') ?? []))];
  const canInstall = process.getuid?.() === 0 && process.env.DEMO_INSTALL !== '0';
  const argv = ['--for', 'this build', ...packages];
  if (canInstall && spawnSync(installPackages, argv, { stdio: 'inherit' }).status === 0) return;
  throw new BuildError(
    `missing programs: ${missing.join(', ')}\nhint: run "apt-get install --no-install-recommends ${packages.join(' ')}"`,
  );
}

const isOnPath = (program: string) => spawnSync('which', [program]).status === 0;

export interface RunOptions {
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  readonly timeoutMs?: number;
  /** Whether to print stdout immediately, and stderr at the end, instead of returning the output. */
  readonly isShown?: boolean;
}

/** Runs a program and returns its stdout. @throws BuildError with its stderr if it fails */
export function run(
  program: string,
  args: readonly string[],
  { env, timeoutMs = programTimeoutMs, isShown = false, ...options }: RunOptions = {},
): string {
  const { status, signal, stdout, stderr, error } = spawnSync(program, args, {
    ...options,
    env: { ...process.env, ...env },
    stdio: ['pipe', isShown ? 'inherit' : 'pipe', 'pipe'],
    encoding: 'utf8',
    timeout: timeoutMs,
    maxBuffer: outputBytesMax,
  });
  if (status === 0) {
    if (isShown) process.stderr.write(stderr);
    return stdout ?? '';
  }
  const end = error?.message ?? `exit ${status ?? signal}`;
  throw new BuildError(`"${program} ${args.slice(0, 2).join(' ')}" failed (${end})\n${stderr}`.trimEnd());
}

/** Runs a build step and prints its duration and result. @param result a short summary, such as a size */
export async function step<T>(
  what: string,
  work: () => T | Promise<T>,
  result: (made: T) => string = () => '',
): Promise<T> {
  const startedAtMs = performance.now();
  const made = await work();
  const seconds = ((performance.now() - startedAtMs) / 1000).toFixed(1).padStart(6);
  console.log(`${seconds} s  ${what}  ${result(made)}`.trimEnd());
  return made;
}

/** Formats a size, such as `27.7 MB`. */
export const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;

/** Formatted size of a file. */
export const sizeOf = (file: string) => megabytes(statSync(file).size);

/** Prints a prominent warning. */
export function warn(...lines: readonly string[]): void {
  const bar = '!'.repeat(78);
  console.error([bar, ...lines.map(line => `!! ${line}`), bar].join('\n'));
}
