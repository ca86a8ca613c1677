// Runs commands from the pages in docs/, so that a test fails if a documented command stops working.
// tidy/documented-commands.ts assigns the commands to the test files.
import assert from 'node:assert/strict';
import { type DocumentedCommand, documentedCommands, runBy, testOf } from './documented-commands.ts';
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

export class Guide<File extends keyof typeof runBy> {
  readonly #file: File;
  readonly #commands: readonly DocumentedCommand[];
  readonly #remaining: Set<DocumentedCommand>;

  constructor(file: File) {
    this.#file = file;
    this.#commands = documentedCommands.filter(each => testOf(each) === file);
    this.#remaining = new Set(this.#commands);
  }

  /**
   * Runs one command, or the commands under a heading, and confirms their questions. Each command must succeed. Resolves with the commands
   * and their output.
   */
  async follow(
    entry: (typeof runBy)[File][number],
    shell: Shell,
    { values = {}, before, mayExitWith = 0 }: FollowOptions = {},
  ): Promise<string> {
    let [output, exports] = ['', ''];
    for (const command of this.#commandsOf(entry)) {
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
      this.#remaining.delete(command);
    }
    return output;
  }

  /** Call this in the last test of the file. */
  assertFinished(): void {
    assert.deepEqual([...this.#remaining], [], 'documented commands were not run');
  }

  #commandsOf(entry: string): readonly DocumentedCommand[] {
    const own: readonly string[] = runBy[this.#file];
    const commands = this.#commands.filter(({ line, task }) => (own.includes(line) ? line : task) === entry);
    assert.notEqual(commands.length, 0, `the documentation has no commands for "${entry}"`);
    return commands;
  }
}
