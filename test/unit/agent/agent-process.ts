// Runs the program `node-agent` for a test, with its own data folder, key and ports.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { freePort } from '../../harness/free-port.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { undoAfter } from '../../harness/undo-after.ts';

const program = new URL('../../../bin/node-agent', import.meta.url).pathname;

export interface Bench {
  readonly folder: string;
  /** Port for peers. */
  readonly port: number;
  /** Flags for a successful start. Later flags override them. */
  readonly flags: readonly string[];
}

export async function bench(t: TestContext): Promise<Bench> {
  const folder = await temporaryFolder(t);
  const port = await freePort();
  await writeFile(join(folder, 'key'), `${randomBytes(32).toString('base64')}\n`, { mode: 0o600 });
  const flags = [
    `--data-dir=${join(folder, 'data')}`,
    `--cluster-key=${join(folder, 'key')}`,
    '--name=atlas',
    `--bind=127.0.0.1:${port}`,
    `--set=admin.socket=${join(folder, 'agent.sock')}`,
    '--set=integrations.slurm.enabled=false',
  ];
  return { folder, port, flags };
}

export interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a command of node-agent and waits until it exits. @param before command line that starts node-agent, such as `unprivileged` */
export function run(
  args: readonly string[],
  env: NodeJS.ProcessEnv = process.env,
  before: readonly string[] = [],
): Promise<Outcome> {
  const [first = program, ...rest] = [...before, program, ...args];
  return new Promise(resolve => {
    const child = execFile(first, rest, { env, timeout: 30_000 }, (_error, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
  });
}

/** Starts an agent and resolves with its log when it has logged `event`. The agent is killed after the test. */
export async function startAgent(
  t: TestContext,
  flags: readonly string[],
  event = 'agent.started',
  before: readonly string[] = [],
): Promise<{ readonly child: ChildProcess; readonly log: string }> {
  const [first = program, ...rest] = [...before, program, 'start', ...flags];
  const child = spawn(first, rest, { stdio: ['ignore', 'pipe', 'inherit'] });
  const gone = new Promise(resolve => child.once('exit', resolve));
  undoAfter(t, async () => {
    child.kill('SIGKILL');
    await gone;
  });
  let log = '';
  await new Promise<void>((resolve, reject) => {
    child.stdout.on('data', chunk => {
      log += chunk;
      if (log.includes(`"${event}"`)) resolve();
    });
    child.once('exit', code => reject(new Error(`the agent exited with code ${code}: ${log}`)));
  });
  return { child, log };
}

/** Stops an agent with SIGTERM, as systemd does. Resolves with its exit code. */
export function stopAgent(child: ChildProcess): Promise<unknown> {
  const code = new Promise(resolve => child.once('exit', resolve));
  child.kill('SIGTERM');
  return code;
}
