// Runs a command on this machine, and throws if it fails.
import { spawnSync } from 'node:child_process';

export interface CommandOptions {
  /** Default: the current folder. */
  readonly cwd?: string;
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** Default: no timeout. */
  readonly timeoutMs?: number;
}

/** Returns the standard output. @throws Error with all output if the command fails */
export function must(
  program: string,
  argv: readonly string[],
  { cwd, env = {}, input, timeoutMs }: CommandOptions = {},
): string {
  const { status, stdout, stderr, error } = spawnSync(program, argv, {
    cwd,
    env: { ...process.env, ...env },
    input,
    encoding: 'utf8',
    timeout: timeoutMs,
    maxBuffer: 2 ** 28,
  });
  if (status === 0) return stdout;
  const said = `${error?.message ?? ''}${stdout}${stderr}`;
  throw new Error(`"${program} ${argv.join(' ')}" failed with exit code ${status}\n${said}`);
}
