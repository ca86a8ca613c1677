// Runs commands on a machine over SSH. All commands share one connection, because opening a connection takes a second on an emulated
// processor.
import { existsSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from '../lab/child.ts';
import { environment, type RunOptions, type RunResult, resultOf } from '../lab/machine.ts';
import { dieWithUs } from './build.ts';
import { connectPollMs, greetingTimeoutS, runGraceS, runTimeoutMs } from './limits.ts';

export interface Door {
  /** Port on 127.0.0.1 that is forwarded to the machine's SSH server. */
  readonly port: number;
  readonly keyFile: string;
  /** Path of the control socket for the shared connection. */
  readonly socket: string;
}

/** Exit code of ssh when it cannot connect or loses the connection. */
const unreachable = 255;

export class Shell {
  readonly #door: Door;
  #connection: Child | undefined;

  constructor(door: Door) {
    this.#door = door;
  }

  /**
   * Tries to log in. sshd accepts the key before it opens the PAM session, which can take minutes while the machine is booting, so a login
   * counts only when a command has run.
   * @param deadline value of `performance.now()` at which to give up
   * @returns whether commands can run
   */
  async open(deadline: number): Promise<boolean> {
    rmSync(this.#door.socket, { force: true });
    const connection = await this.#ssh(['-M', '-N']);
    this.#connection = connection;
    const timer = setTimeout(() => connection.kill('SIGKILL'), Math.max(0, deadline - performance.now()));
    while (connection.isRunning && !existsSync(this.#door.socket)) await sleep(connectPollMs);
    // Without ProxyCommand=false, ssh would open its own connection if the shared one is lost.
    const first = connection.isRunning ? await this.#ssh(['-oProxyCommand=false'], 'true') : undefined;
    const isOpen = (await first?.exited)?.exitCode === 0;
    clearTimeout(timer);
    if (!isOpen) await this.close();
    return isOpen;
  }

  async close(): Promise<void> {
    this.#connection?.kill('SIGKILL');
    await this.#connection?.exited;
  }

  /** @throws Error if the command does not exit in time, or if the connection is lost */
  async run(
    argv: readonly string[],
    { timeoutMs = runTimeoutMs, input, env = {} }: RunOptions = {},
  ): Promise<RunResult> {
    const what = argv.join(' ');
    // Also set a timeout on the machine, because a command there keeps running when ssh is killed.
    const limit = ['timeout', '--signal=KILL', String(Math.ceil(timeoutMs / 1000) + runGraceS)];
    const values = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const command = ['env', ...values, ...limit, ...argv].map(quoted).join(' ');
    const child = await this.#ssh([], command, input);
    const result = await resultOf(child, what, timeoutMs);
    if (result.exitCode === unreachable && this.#connection?.isRunning !== true)
      throw new Error(`the connection was lost during "${what}": ${result.stderr}`);
    return result;
  }

  #ssh(options: readonly string[], command?: string, input?: string): Promise<Child> {
    const { port, keyFile, socket } = this.#door;
    const settings = [
      // The host key of a new machine is unknown. Accepting it is safe, because the connection does not leave this computer.
      'StrictHostKeyChecking=no',
      'UserKnownHostsFile=/dev/null',
      'LogLevel=ERROR',
      'BatchMode=yes',
      'IdentitiesOnly=yes',
      `IdentityFile=${keyFile}`,
      `ControlPath=${socket}`,
      `ConnectTimeout=${greetingTimeoutS}`,
      'ServerAliveInterval=15',
      'ServerAliveCountMax=8',
    ].map(each => `-o${each}`);
    const words = ['ssh', '-F', 'none', ...settings, '-p', String(port), ...options, 'root@127.0.0.1'];
    const argv = [...dieWithUs, ...words, ...(command === undefined ? [] : ['--', command])];
    return Child.launch(argv, { env: environment, ...(input === undefined ? {} : { input }) });
  }
}

/** Quotes a word for the machine's shell. */
function quoted(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/** For a command that shuts the machine down, which can end the session before the command has answered. @throws any other error */
export function ignoreLostConnection(error: Error): void {
  if (!error.message.includes('the connection was lost')) throw error;
}
