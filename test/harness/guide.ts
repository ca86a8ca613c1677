// Runs commands from the pages in docs/, so that a test fails if a documented command stops working.
import assert from 'node:assert/strict';
import { documentedCommands, entryOf } from './documented-commands.ts';
import { environment, type Machine, type RunResult } from './lab/machine.ts';

/** Longer than the default timeouts of clusterctl, so that a command can report why it failed. */
const commandTimeoutMs = 600_000;

export type Shell = (script: string) => Promise<RunResult>;

/** Returns a shell in `folder` on a machine. @param programs folders to add at the start of the PATH */
export function shellOn(
  machine: Pick<Machine, 'run'>,
  folder: string,
  ...programs: readonly string[]
): Shell {
  return script =>
    machine.run(['bash', '-o', 'pipefail', '-c', `cd ${folder} && ${script}`], {
      env: { PATH: [...programs, environment.PATH].join(':') },
      timeoutMs: commandTimeoutMs,
    });
}

export interface FollowOptions {
  /** Values for the placeholders of the page. */
  readonly values?: Readonly<Record<string, string>>;
  /** Called before each command, for the steps that the page describes in its text. */
  readonly before?: (line: string) => Promise<unknown> | undefined;
  /** Another exit code that the page allows. */
  readonly mayExitWith?: number;
}

/** Replaces placeholders, but not inside longer words. */
export function replaced(text: string, values: Readonly<Record<string, string>>): string {
  const names = Object.keys(values).map(name => name.replaceAll('.', '[.]'));
  const placeholder = new RegExp(`(?<![A-Za-z0-9])(${names.join('|')})(?![A-Za-z0-9])`, 'g');
  return text.replace(placeholder, name => values[name] ?? name);
}

/**
 * Runs one command, or the commands under a heading, and confirms their questions. Each command must succeed. Resolves with the commands and
 * their output.
 * @param entry a string literal, in this call or in that of a wrapper whose name begins with `followDocs`
 */
export async function followDocs(
  entry: string,
  shell: Shell,
  { values = {}, before, mayExitWith = 0 }: FollowOptions = {},
): Promise<string> {
  const commands = documentedCommands.filter(each => entryOf(each) === entry);
  assert.notEqual(commands.length, 0, `the documentation has no commands for "${entry}"`);
  let [output, exports] = ['', ''];
  for (const command of commands) {
    const line = replaced(command.line, values);
    await before?.(line);
    const first = await shell(`${exports}${line}`);
    const asks = first.exitCode === 2 && /confirmation/.test(first.stderr);
    const { exitCode, stdout, stderr } = asks ? await shell(`${exports}${line} --yes`) : first;
    output += `$ ${line}\n${stdout}${stderr}`;
    // The summary of a run keeps only the first lines of an error.
    const failure = `"${line}" exited with ${exitCode}: ${stderr}\n${output}`;
    assert.ok(exitCode === 0 || exitCode === mayExitWith, failure);
    // Each command has its own shell, so repeat the exports.
    if (line.startsWith('export ')) exports += `${line}; `;
  }
  return output;
}
