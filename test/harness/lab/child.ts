// Starts a process, and provides its output and its PID. The PID is that of the process itself, even if nsenter starts it. The process has
// its own session, so Ctrl-C in the terminal does not stop it.
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { drainMs, followPollMs, keptLinesMax, launchPollMs, launchTimeoutMs } from './limits.ts';
import { childrenOf, identityOf, type ProcessIdentity, sendSignal } from './processes.ts';

export interface Exit {
  /** Exit code as in a shell: 128 plus the signal's number if a signal ended the process. */
  readonly exitCode: number;
  readonly signal: NodeJS.Signals | null;
}

export interface LaunchOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** Text for the standard input. Default: no input. */
  readonly input?: string;
  /** Write stdout and stderr to this file, and read them from there. The child can then outlive the process that started it. */
  readonly logFile?: string;
  /** True if argv starts with a wrapper, such as nsenter, that forks the actual process. */
  readonly wrapped?: boolean;
  /** True if the process stands for a command in a guest, and passes signals on (../kernel/remote.py). */
  readonly isRelay?: boolean;
}

const signalNumbers: Readonly<Record<string, number>> = { SIGINT: 2, SIGKILL: 9, SIGSEGV: 11, SIGTERM: 15 };

export class Child {
  readonly stdout: string[] = [];
  readonly stderr: string[] = [];
  /** Resolves when the process has exited and its output has been read. Rejects if the process could not be started. */
  readonly exited: Promise<Exit>;
  readonly #spawned: ChildProcess;
  readonly #listeners = new Set<(line: string) => void>();
  #wrapper: ProcessIdentity | undefined;
  #process: ProcessIdentity | undefined;
  #running = true;
  readonly #isRelay: boolean;

  private constructor(spawned: ChildProcess, log: LogFile | undefined, isRelay = false) {
    this.#isRelay = isRelay;
    this.#spawned = spawned;
    // Listen immediately, because output without a listener is lost when the process ends.
    if (spawned.stdout) this.#readLines(spawned.stdout, this.stdout);
    if (spawned.stderr) this.#readLines(spawned.stderr, this.stderr);
    const stopFollowing = log && this.#follow(log.file, log.from);
    const closed = new Promise<void>(resolve => spawned.once('close', () => resolve()));
    const ended = new Promise<Exit>((resolve, reject) => {
      spawned.once('error', reject);
      spawned.once('exit', (code, signal) => resolve({ exitCode: codeOf(code, signal), signal }));
    });
    this.exited = ended.then(async exit => {
      await Promise.race([closed, sleep(drainMs)]);
      stopFollowing?.();
      this.release();
      this.#running = false;
      return exit;
    });
    this.exited.catch(() => {}); // prevent an unhandled rejection; callers that await the promise still get the error
  }

  /** Starts a command and waits until its process exists. @throws Error if the command cannot be started */
  static async launch(argv: readonly string[], options: LaunchOptions = {}): Promise<Child> {
    const [command = '', ...args] = argv;
    const log = options.logFile === undefined ? undefined : openLog(options.logFile);
    const output = log?.descriptor ?? 'pipe';
    const spawned = spawn(command, args, {
      detached: true,
      env: { ...options.env },
      stdio: [options.input === undefined ? 'ignore' : 'pipe', output, output],
    });
    const child = new Child(spawned, log, options.isRelay);
    if (log !== undefined) {
      closeSync(log.descriptor);
      spawned.unref();
    }
    spawned.stdin?.once('error', () => {}); // the process may exit without reading its input
    spawned.stdin?.end(options.input);
    if (spawned.pid === undefined) await child.exited;
    await child.#find(options.wrapped ?? false);
    return child;
  }

  /** The process; undefined if it ended before its PID could be read. */
  get process(): ProcessIdentity | undefined {
    return this.#process;
  }

  /** PID of the process, as seen in the root PID namespace. @throws Error if the process ended immediately */
  get pid(): number {
    if (this.#process === undefined) throw new Error('the process ended before its PID was known');
    return this.#process.pid;
  }

  get isRunning(): boolean {
    return this.#running;
  }

  /** Sends a signal to the process. @returns whether the process still existed */
  kill(signal: NodeJS.Signals = 'SIGTERM'): boolean {
    if (signal === 'SIGSTOP' && this.#isRelay) return this.kill('SIGTSTP');
    // nsenter stops itself when its child is stopped, so it needs its own SIGCONT.
    if (signal === 'SIGCONT' && this.#wrapper !== undefined) sendSignal(this.#wrapper, signal);
    return this.#process !== undefined && sendSignal(this.#process, signal);
  }

  /** Stops reading the output, so that this process can exit before the child. */
  release(): void {
    this.#spawned.stdout?.destroy();
    this.#spawned.stderr?.destroy();
    this.#spawned.unref();
  }

  /** Calls the listener for each future line of stdout and stderr. @returns a function that removes the listener */
  onLine(listener: (line: string) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async #find(isWrapped: boolean): Promise<void> {
    const outer = identityOf(this.#spawned.pid ?? 0);
    if (!isWrapped || outer === undefined) {
      this.#process = outer;
      return;
    }
    this.#wrapper = outer;
    const deadline = performance.now() + launchTimeoutMs;
    while (
      this.#process === undefined &&
      this.#spawned.exitCode === null &&
      this.#spawned.signalCode === null
    ) {
      if (performance.now() > deadline)
        throw new Error(`the wrapper with PID ${outer.pid} did not start a process`);
      this.#process = childrenOf(outer.pid)[0];
      if (this.#process === undefined) await sleep(launchPollMs);
    }
  }

  #keep(line: string, into: string[]): void {
    into.push(line);
    if (into.length > keptLinesMax) into.shift();
    for (const listener of this.#listeners) listener(line);
  }

  #readLines(from: Readable, into: string[]): void {
    const take = lineSplitter(line => this.#keep(line, into));
    from.setEncoding('utf8');
    from.on('data', take);
    from.once('close', () => take('', true));
  }

  /**
   * Reads the file from this offset on, including lines that are added later.
   * @returns a function that reads the rest and closes the file
   */
  #follow(file: string, from: number): () => void {
    const descriptor = openSync(file, 'r');
    const decoder = new TextDecoder();
    const buffer = Buffer.alloc(65_536);
    const take = lineSplitter(line => this.#keep(line, this.stdout));
    let position = from;
    const look = () => {
      for (;;) {
        const length = readSync(descriptor, buffer, 0, buffer.length, position);
        if (length === 0) return;
        position += length;
        take(decoder.decode(buffer.subarray(0, length), { stream: true }));
      }
    };
    const timer = setInterval(look, followPollMs);
    timer.unref();
    return () => {
      clearInterval(timer);
      look();
      take('', true);
      closeSync(descriptor);
    };
  }
}

interface LogFile {
  readonly file: string;
  readonly descriptor: number;
  /** Length of the file in bytes before the child started. */
  readonly from: number;
}

function openLog(file: string): LogFile {
  const descriptor = openSync(file, 'a', 0o600);
  return { file, descriptor, from: fstatSync(descriptor).size };
}

function lineSplitter(onLine: (line: string) => void): (text: string, isLast?: boolean) => void {
  let rest = '';
  return (text, isLast = false) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
    if (isLast && rest !== '') onLine(rest);
    if (isLast) rest = '';
  };
}

function codeOf(code: number | null, signal: NodeJS.Signals | null): number {
  return code ?? 128 + (signalNumbers[signal ?? ''] ?? 0);
}
