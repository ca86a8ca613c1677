// A command's environment: output streams, clock and terminal. Tests replace it with a fake.
import { withoutBidiControls } from '../model/text.ts';
import { CliError, exitCode, usageError } from './exit.ts';

export interface Shell {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Reserved for the command's result. */
  readonly stdout: {
    write(text: string | Uint8Array): unknown;
    readonly isTTY?: boolean;
    /** Terminal height. */
    readonly rows?: number;
    readonly columns?: number;
  };
  /** Resolves when the reader of `stdout` has closed the pipe. */
  readonly stdoutClosed?: Promise<void>;
  /** For summaries, hints, progress and errors. */
  readonly stderr: { write(text: string): unknown; readonly isTTY?: boolean };
  /** Wall-clock time, in milliseconds since the Unix epoch. */
  readonly nowMs: () => number;
  /** Asks the user a question. Undefined if there is no terminal. */
  readonly ask?: (question: string) => Promise<string>;
}

export function note(shell: Shell, text: string): void {
  shell.stderr.write(`${plain(text)}\n`);
}

export function hint(shell: Shell, text: string): void {
  note(shell, `hint: ${text}`);
}

/** Collapses `text` to one line and replaces control characters, so that text from another machine cannot control the terminal. */
export function plain(text: string): string {
  return withoutBidiControls(text)
    .replace(/\s+/g, ' ')
    .replace(/\p{Cc}/gu, '?');
}

/** Like {@link plain}, but keeps lines, spaces and tabs. */
export const plainLines = (text: string): string =>
  withoutBidiControls(text)
    .replace(/\r\n?/g, '\n')
    .replace(/[^\P{Cc}\n\t]/gu, '?');

/**
 * Asks the user to confirm a change by typing `expected`, unless `yes` is set.
 * @param what description of the change, in full sentences
 * @throws CliError if the answer does not match, or if there is no terminal
 */
export async function confirm(shell: Shell, what: string, expected: string, yes: boolean): Promise<void> {
  if (yes) return;
  if (!shell.ask) {
    note(shell, what);
    throw usageError('confirmation required', 'add --yes to confirm');
  }
  const answer = await shell.ask(`${plainLines(what)}\nType "${expected}" to continue: `);
  if (answer.trim() !== expected) throw new CliError(exitCode.failed, 'not confirmed; nothing was changed');
}

/** Makes an offer. Without a terminal, the answer is no. */
export const agrees = async (shell: Shell, question: string): Promise<boolean> =>
  /^y(es)?$/i.test((await shell.ask?.(`${plain(question)} [y/N] `))?.trim() ?? '');

/** @param effects each continues "This will" */
export const willText = (effects: readonly string[]) => effects.map(each => `This will ${each}.`).join('\n');

/** Shows the effects of a dry run and resolves with false, or asks for a confirmation. @throws CliError */
export async function confirmEffects(
  shell: Shell,
  effects: readonly string[],
  expected: string,
  { dryRun, yes }: { readonly dryRun: boolean; readonly yes: boolean },
): Promise<boolean> {
  if (dryRun) {
    shell.stdout.write(`${plainLines(willText(effects))}\n`);
    note(shell, 'Nothing was changed.');
  } else await confirm(shell, willText(effects), expected, yes);
  return !dryRun;
}
