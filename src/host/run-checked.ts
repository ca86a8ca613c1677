// Runs a program and checks its exit code. Use `Host.run` only to tell several outcomes apart, or if a failure does not matter.

import { unexpected } from '../model/service-error.ts';
import type { Host, Outcome, RunOptions } from './host.ts';

/** Long enough to sync a file on a busy disk. */
const defaultTimeoutMs = 90_000;

export interface CheckOptions extends Partial<RunOptions> {
  /** The exit codes that count as success. Default: only 0. */
  readonly accepted?: readonly number[];
  /** Whether a failure can be ignored, because of what the program has printed. */
  readonly isHarmless?: (outcome: Outcome) => boolean;
  /** Returns the error for a failure. The default is a ServiceError that quotes the command and its `stderr`. */
  readonly explain?: (outcome: Outcome) => Error;
}

/** The `cause` of an error from a program that did not finish in time. */
const timeout = new Error('timeout');

/** Whether {@link runChecked} has thrown `error` because its program did not finish in time. */
export const isTimeout = (error: Error): boolean => error.cause === timeout;

/** Resolves with the program's `stdout`. @throws the error of `explain` if the program is missing, fails or times out */
export async function runChecked(
  host: Host,
  program: string,
  args: readonly string[],
  { accepted = [0], isHarmless, explain, ...options }: CheckOptions = {},
): Promise<string> {
  const outcome = await host.run(program, args, { timeoutMs: defaultTimeoutMs, ...options });
  if (accepted.includes(outcome.exitCode) || isHarmless?.(outcome)) return outcome.stdout;
  const cause =
    outcome.stderr.trim() === '' ? `exit code ${outcome.exitCode}, without a message` : outcome.stderr;
  const detail = `"${program} ${args.slice(0, 2).join(' ')}" failed: ${cause}`;
  const error = explain?.(outcome) ?? unexpected(detail, { hasWaited: true });
  if (outcome.hasTimedOut) error.cause = timeout;
  throw error;
}

/** Resolves with the program's `stdout`; undefined if the program is missing, fails or times out. */
export async function tryRun(
  host: Host,
  program: string,
  args: readonly string[],
  options: RunOptions,
): Promise<string | undefined> {
  const { exitCode, stdout } = await host.run(program, args, options);
  return exitCode === 0 ? stdout : undefined;
}

/** For a program that answers a question with its exit code. Resolves with false if the program is missing or times out. */
export async function succeeds(...command: Parameters<typeof tryRun>): Promise<boolean> {
  return (await tryRun(...command)) !== undefined;
}
