// The interface of a machine that can run an agent: a host of a lab, or, without root privileges, a folder on this computer.

import type { Child, LaunchOptions } from './child.ts';
import { runTimeoutMs } from './limits.ts';

/** Paths of an agent's files, as programs on the machine see them. */
export interface AgentPaths {
  readonly config: string;
  readonly clusterKey: string;
  readonly dataDir: string;
  readonly socket: string;
  /** The agent's standard output: one JSON object per line. */
  readonly log: string;
}

export interface RunResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly timeoutMs?: number;
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
}

export interface FileOptions {
  /** Default: 0o644. */
  readonly mode?: number;
  /** Numeric IDs. Default: the user who runs the lab. */
  readonly owner?: { readonly uid: number; readonly gid: number };
}

export interface Machine {
  readonly name: string;
  readonly ip: string;
  readonly paths: AgentPaths;
  /** Runs a command. @throws Error if the command takes too long and is killed */
  run(argv: readonly string[], options?: RunOptions): Promise<RunResult>;
  /** Starts a command. `logFile` is a path on the machine. */
  spawn(argv: readonly string[], options?: Omit<LaunchOptions, 'wrapped'>): Promise<Child>;
  writeFile(path: string, content: string | Uint8Array, options?: FileOptions): void;
}

/** A fixed environment, so that commands do not inherit the environment of the test runner. HOME is private to each host. */
export const environment = {
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  HOME: '/run/home',
  LANG: 'C.UTF-8',
  USER: 'root',
} as const;

const awaited = new Map<Child, string>();

/** Describes each command that {@link resultOf} is waiting for, with the end of its output. */
export const commandsInProgress = (): readonly string[] =>
  [...awaited].map(([{ stdout, stderr }, what]) =>
    [`"${what}" is still running`, ...stdout.slice(-2), ...stderr.slice(-2)].join('\n'),
  );

/**
 * Waits until a command exits.
 * @param what name of the command for error messages
 * @throws Error if the command takes too long and is killed
 */
export async function resultOf(child: Child, what: string, timeoutMs = runTimeoutMs): Promise<RunResult> {
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    child.kill('SIGKILL');
  }, timeoutMs);
  awaited.set(child, what);
  const { exitCode } = await child.exited;
  awaited.delete(child);
  clearTimeout(timer);
  const stdout = child.stdout.map(line => `${line}\n`).join('');
  const stderr = child.stderr.map(line => `${line}\n`).join('');
  if (isLate) throw new Error(`"${what}" timed out after ${timeoutMs} ms: ${stdout}${stderr}`);
  return { exitCode, stdout, stderr };
}
