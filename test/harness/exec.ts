// Runs a command on a machine of a lab. A command that may fail uses `Machine.run`, which resolves with the exit code.
import type { Machine, RunOptions } from './lab/machine.ts';

const defaultTimeoutMs = 120_000;

/**
 * Resolves with the standard output.
 * @param command a program and its arguments, or a bash script that stops at its first error
 * @throws Error with all output if the command fails or times out
 */
export async function exec(
  machine: Pick<Machine, 'name' | 'run'>,
  command: string | readonly string[],
  options: RunOptions = {},
): Promise<string> {
  const argv = typeof command === 'string' ? ['bash', '-ec', command] : command;
  const { exitCode, stdout, stderr } = await machine.run(argv, { timeoutMs: defaultTimeoutMs, ...options });
  if (exitCode === 0) return stdout;
  throw new Error(
    `"${argv.join(' ')}" failed on ${machine.name} with exit code ${exitCode}\n${stdout}${stderr}`,
  );
}
