// The one place where the agent starts processes. A child inherits only what it is given on purpose.
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { exitCodeOf, type Spawned, separateUmask, spawn } from './libc.ts';
import { outputBytesMax, outputDrainMs, stuckAfterMs } from './limits.ts';
import { SerialQueue } from './serial.ts';

export interface Outcome {
  /** 127 if the program does not exist, or -1 if it was killed or timed out. */
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
  /** Set if the program was killed because it did not finish in time. */
  readonly hasTimedOut?: true;
}

export const isMissing = ({ exitCode }: Pick<Outcome, 'exitCode'>): boolean => exitCode === 127;

/** Whether the program gave no answer of its own: it timed out, got a signal, or could not start. */
export const wasKilled = ({ exitCode }: Pick<Outcome, 'exitCode'>): boolean => exitCode < 0;

export interface RunOptions {
  /** May be infinite. */
  readonly timeoutMs: number;
  readonly input?: string;
  /** Additional environment variables. Unlike arguments, these are not visible to other users. */
  readonly env?: Readonly<Record<string, string>>;
  /** Output is dropped once it has reached this length. Default: `outputBytesMax`. */
  readonly outputMax?: number;
}

let childUmask: number | undefined;

/** The commands whose process has survived SIGKILL so far, because it waits for a dead mount. Another would only pile up behind it. */
const stuck = new Set<string>();

/** What to do when each child ends, by its PID. */
const running = new Map<number, (exitCode: number) => void>();

/** A start blocks this thread until the child has got a processor. On a busy machine, many in a row would delay the heartbeats. */
const turns = new SerialQueue();

/** From now on, only its owner can open a file that this process creates. Children still get the former umask. */
export function keepNewFilesPrivate(): void {
  if (childUmask !== undefined) return;
  childUmask = process.umask(0o077);
  // A child inherits the umask, so it changes for a moment at each start. LevelDB's threads must not create a file with it.
  separateUmask();
}

function collect(): void {
  for (const [pid, onExit] of running) {
    const exitCode = exitCodeOf(pid);
    if (exitCode === undefined) continue;
    running.delete(pid);
    onExit(exitCode);
  }
}

/** @throws Error if the program cannot start */
function start(command: readonly string[], env: Readonly<Record<string, string | undefined>>): Spawned {
  if (process.listenerCount('SIGCHLD', collect) === 0) process.on('SIGCHLD', collect);
  const own = childUmask === undefined ? undefined : process.umask(childUmask);
  try {
    return spawn(
      command,
      Object.entries(env).map(([name, value]) => `${name}=${value}`),
    );
  } finally {
    if (own !== undefined) process.umask(own);
  }
}

/**
 * Runs a program, and kills it after `timeoutMs`. Resolves even if the program is missing or fails. A command that contains setpriv(1),
 * which is how the agent changes the UID, gets only the variables in `env`.
 */
export async function runChild(
  program: string,
  args: readonly string[],
  options: RunOptions,
): Promise<Outcome> {
  const command = [program, ...args];
  const key = command.join('\0');
  const lateText = `${program} did not finish within ${options.timeoutMs} ms`;
  if (stuck.has(key)) return { exitCode: -1, stdout: '', stderr: lateText, hasTimedOut: true };
  const changesUser = command.some(word => /(^|\/)setpriv$/.test(word));
  await turns.run(() => nextTurn());
  let child: Spawned;
  try {
    child = start(command, { ...(changesUser ? {} : process.env), ...options.env });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { exitCode: code === 'ENOENT' ? 127 : -1, stdout: '', stderr: message };
  }
  const exited = new Promise<number>(resolve => running.set(child.pid, resolve));
  using pipes = openPipes(child, options);
  const exitCode = await within(options.timeoutMs, exited);
  if (exitCode !== undefined) {
    // A daemon may inherit the pipes of the command that started it, so do not wait long for the end of the output.
    await within(outputDrainMs, pipes.ended);
    return { exitCode, ...pipes.output };
  }
  if (running.has(child.pid)) process.kill(child.pid, 'SIGKILL');
  const mark = setTimeout(() => stuck.add(key), stuckAfterMs).unref();
  void exited.then(() => {
    clearTimeout(mark);
    stuck.delete(key);
  });
  return {
    exitCode: -1,
    stdout: pipes.output.stdout,
    stderr: pipes.output.stderr + lateText,
    hasTimedOut: true,
  };
}

/** Resolves with undefined after `timeoutMs`. The timer also keeps this process alive, which a signal handler does not. */
function within<T>(timeoutMs: number, result: Promise<T>): Promise<T | undefined> {
  const { promise: late, resolve } = Promise.withResolvers<undefined>();
  // After a stall, timers run before pipes and signals are read. setImmediate runs after that, so nothing is lost.
  const timer = Number.isFinite(timeoutMs)
    ? setTimeout(() => setImmediate(resolve, undefined), timeoutMs)
    : setInterval(() => {}, 3_600_000);
  return Promise.race([result, late]).finally(() => clearTimeout(timer));
}

/** Writes the input and collects the output. Disposing closes the pipes, which a leftover process could hold open for ever. */
function openPipes(
  { fds: [stdin, ...outputs] }: Spawned,
  { input = '', outputMax = outputBytesMax }: RunOptions,
) {
  const output = { stdout: '', stderr: '' };
  const sockets = (['stdout', 'stderr'] as const).map((name, at) =>
    new Socket({ fd: outputs[at], writable: false }).setEncoding('utf8').on('data', (chunk: string) => {
      if (output[name].length < outputMax) output[name] += chunk;
    }),
  );
  const ended = Promise.all(sockets.map(each => new Promise(resolve => each.once('close', resolve))));
  if (input === '') closeSync(stdin);
  else sockets.push(new Socket({ fd: stdin, readable: false }).end(input));
  // The program may end without reading its input. Its exit code tells whether that matters.
  for (const each of sockets) each.on('error', () => {});
  return {
    output,
    ended,
    [Symbol.dispose]() {
      for (const each of sockets) each.destroy();
    },
  };
}
