// Exit codes, errors and options shared by the boot programs. Scripts and systemd units depend on the exit codes.
import { Command, CommanderError } from 'commander';
import { endProcess } from '../api/end-process.ts';
import { version } from '../api/version.ts';

export const exitCode = {
  done: 0,
  failed: 1,
  usage: 2,
  refused: 4,
  timedOut: 7,
} as const;

export interface Problem {
  readonly why: string;
  readonly fix: string;
}

export class BootError extends Error {
  override readonly name = 'BootError';
  readonly exitCode: number;
  readonly fix: string;

  /**
   * @param message what failed and why, in one line
   * @param fix what the operator should do, in one line; empty if there is nothing to do
   */
  constructor(code: number, message: string, fix: string) {
    super(message);
    this.exitCode = code;
    this.fix = fix;
  }

  /** Creates an error for a failure that may be temporary and is worth retrying. */
  static failed(message: string, fix: string): BootError {
    return new BootError(exitCode.failed, message, fix);
  }

  /** Creates an error for an invalid command line or settings file. */
  static usage(message: string, fix: string): BootError {
    return new BootError(exitCode.usage, message, fix);
  }

  /** Creates an error for a failure that a retry cannot fix, such as missing permissions. */
  static refused(message: string, fix: string): BootError {
    return new BootError(exitCode.refused, message, fix);
  }
}

/** @param help text to show after the list of options */
export function newProgram(name: string, description: string, help: string): Command {
  return new Command(name)
    .description(description)
    .version(version, '-V, --version', 'print the version')
    .exitOverride()
    .addHelpText('after', help);
}

/** Runs a boot program and exits with its exit code. Prints errors and hints to stderr, using `hide` to redact secrets. */
export async function runProgram(
  main: () => Promise<number>,
  hide: (text: string) => string = text => text,
): Promise<never> {
  try {
    return await endProcess(await main());
  } catch (error) {
    if (error instanceof CommanderError)
      await endProcess(error.exitCode === 0 ? exitCode.done : exitCode.usage);
    if (error instanceof BootError) {
      console.error(hide(`error: ${error.message}`));
      if (error.fix !== '') console.error(hide(`hint: ${error.fix}`));
      await endProcess(error.exitCode);
    }
    // An operating system error, such as a full disk or missing permissions.
    const { code, syscall, message } = error as NodeJS.ErrnoException;
    if (syscall !== undefined) {
      const isDenied = code === 'EACCES' || code === 'EPERM';
      console.error(hide(`error: ${message}${isDenied ? '\nhint: run this as root' : ''}`));
      await endProcess(isDenied ? exitCode.refused : exitCode.failed);
    }
    // Any other error is a bug, so print the stack trace for the bug report.
    console.error(hide((error as Error).stack ?? String(error)));
    return await endProcess(exitCode.failed);
  }
}

/** Applies a change, then prints what was done. */
export type Act = (what: string, change: () => Promise<unknown>) => Promise<void>;

/** Counts the changes a program makes. A dry run prints the changes without applying them. */
export class Changes {
  readonly #isDryRun: boolean;
  count = 0;

  constructor(isDryRun: boolean) {
    this.#isDryRun = isDryRun;
  }

  readonly act: Act = async (what, change) => {
    this.count += 1;
    if (!this.#isDryRun) await change();
    console.log(`${this.#isDryRun ? 'would do: ' : ''}${what}`);
  };
}

const unitMs = { ms: 1, s: 1000, m: 60_000, h: 3600_000 } as const;

/** Converts `500ms`, `90s`, `2m` or `1h` to milliseconds, and `infinity` to Infinity. @throws BootError for anything else */
export function timeoutMsFrom(text: string): number {
  if (text === 'infinity') return Number.POSITIVE_INFINITY;
  const [, count, unit] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text) ?? [];
  const ms = Number(count) * unitMs[unit as keyof typeof unitMs];
  if (ms > 0) return ms;
  throw BootError.usage(`invalid value "${text}" for --timeout`, 'use a duration such as 90s, 2m or 1h');
}
