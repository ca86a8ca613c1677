// Runs clusterctl for a test, either in the process of the test or as a separate process.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { run } from '../../../src/cli/program.ts';
import type { Shell } from '../../../src/cli/shell.ts';
import { nowMs } from './cluster.ts';
import { type FakeAgent, fakeAgent, type Replies } from './fake-agent.ts';

export interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs one command line in this process.
 * @param options environment variables, a function that answers questions as if there were a terminal, and a replacement for stderr
 */
export async function clusterctl(
  args: string,
  { env = {}, ...terminal }: Partial<Pick<Shell, 'env' | 'ask' | 'stderr'>> = {},
): Promise<Result> {
  let stdout = '';
  let stderr = '';
  const code = await run(args.split(' ').filter(Boolean), {
    env,
    stdout: { write: text => (stdout += text) },
    stderr: { write: text => (stderr += text) },
    nowMs: () => nowMs,
    ...terminal,
  });
  return { code, stdout, stderr };
}

/**
 * Runs one command line with a fake agent that gives these replies.
 * @returns also the requests that change something
 */
export async function clusterctlWith(
  replies: Replies,
  args: string,
  { env = {}, ...terminal }: Parameters<typeof clusterctl>[1] = {},
): Promise<Result & { readonly requests: FakeAgent['requests'] }> {
  await using agent = await fakeAgent(replies);
  const result = await clusterctl(args, {
    env: { CLUSTERCTL_ENDPOINT: agent.endpoint, ...env },
    ...terminal,
  });
  return { ...result, requests: agent.requests.filter(isChange) };
}

function isChange([name, { dryRun }]: FakeAgent['requests'][number]): boolean {
  return !dryRun && !/^(get|list|check|stream|diagnose|export)/.test(name);
}

export const launcher = fileURLToPath(new URL('../../../bin/clusterctl', import.meta.url));

/** A clusterctl that runs as a separate process. */
export interface Running {
  readonly process: ChildProcess;
  /** Resolves when stdout has this many lines. */
  lines(count: number): Promise<void>;
  /** Resolves when the process has exited. `code` is null after a signal. */
  readonly ended: Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }>;
}

/**
 * Starts bin/clusterctl as a separate process.
 * @param options a different launcher, and a command that runs the launcher, such as `unprivileged`
 */
export function startClusterctl(
  args: string,
  endpoint = 'unix:/nonexistent/agent.sock',
  { program = launcher, before = [] }: { program?: string; before?: readonly string[] } = {},
): Running {
  const [first = program, ...rest] = [...before, program, ...args.split(' ')];
  const child = spawn(first, rest, {
    env: { ...process.env, CLUSTERCTL_ENDPOINT: endpoint },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', text => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', text => (stderr += text));
  const ended = once(child, 'close').then(([code]) => ({ code, stdout, stderr }));
  return {
    process: child,
    lines: async count => {
      while (stdout.split('\n').length <= count) {
        const end = await Promise.race([once(child.stdout, 'data').then(() => undefined), ended]);
        if (end) throw new Error(`ended with ${end.code} before ${count} lines: ${end.stdout}${end.stderr}`);
      }
    },
    ended,
  };
}
