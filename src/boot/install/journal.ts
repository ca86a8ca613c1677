// Prints the progress of an installation and keeps a log. The log contains no secrets: the installer passes only paths and numbers to the
// programs it runs, and they never print file contents.
import type { Host, Outcome } from '../../host/host.ts';
import { BootError } from '../exit.ts';
import { installCommandTimeoutMs } from './limits.ts';

export class Journal {
  readonly #host: Host;
  readonly #startedAtMs = performance.now();
  text = '';

  constructor(host: Host) {
    this.#host = host;
  }

  /** Prints a line and logs it. */
  say(line: string): void {
    console.error(line);
    this.note(line);
  }

  /** Logs a line without printing it. */
  note(line: string): void {
    const seconds = ((performance.now() - this.#startedAtMs) / 1000).toFixed(1).padStart(7);
    this.text += `${seconds} s  ${line}\n`;
  }

  /** Runs a program, and logs the command and its output. */
  async run(program: string, args: readonly string[], input = ''): Promise<Outcome> {
    this.note(`$ ${[program, ...args].join(' ')}`);
    const outcome = await this.#host.run(program, args, { timeoutMs: installCommandTimeoutMs, input });
    const { exitCode, stdout, stderr } = outcome;
    this.note(`${stdout}${stderr}exit code ${exitCode}`);
    return outcome;
  }

  /** Runs a program that must succeed. Resolves with its stdout. @throws BootError with the last lines of the program's output */
  async must(program: string, args: readonly string[], input?: string): Promise<string> {
    const { exitCode, stdout, stderr } = await this.run(program, args, input);
    if (exitCode === 0) return stdout;
    const output = `${stdout}${stderr}`.trim().split('\n').slice(-5).join(' / ');
    throw BootError.failed(`${program} failed with exit code ${exitCode}: ${output}`, startOver);
  }
}

export const startOver =
  'the installation is incomplete; fix this error, then run the same command again to start over';
