// Pauses a running agent: either the whole process with SIGSTOP, or only the event loop of a Node program.
import { fileURLToPath } from 'node:url';
import { resultOf } from '../../test/harness/lab/machine.ts';
import type { Network } from '../testbed/network.ts';
import { invocationOf } from '../testbed/process-cost.ts';
import type { Resources } from '../testbed/resources.ts';
import type { Cluster } from './cluster.ts';
import { isNode } from './floor-processes.ts';
import { blockCommandTimeoutMs } from './limits.ts';
import type { WatchedAgent } from './watched-agent.ts';

const script = fileURLToPath(new URL('block-loop.ts', import.meta.url));

/** Stops the process with SIGSTOP, and resumes it after `durationMs`. */
export async function stop(cluster: Cluster, { child }: WatchedAgent, durationMs: number): Promise<void> {
  child.kill('SIGSTOP');
  await cluster.wait(durationMs);
  child.kill('SIGCONT');
}

/** True if the agent has an event loop that can be blocked through the inspector. */
export function hasEventLoop({ child }: WatchedAgent): boolean {
  if (!isNode(child.pid)) return false;
  const { flags, env } = invocationOf(child.pid);
  // With this flag, SIGUSR1 terminates the process instead of opening the inspector.
  return ![...flags, env.NODE_OPTIONS ?? ''].some(each => each.includes('--disable-sigusr1'));
}

/** Blocks the agent's event loop. The agent must have its own network namespace, because all inspectors use the same port. */
export async function blockLoop(
  network: Network,
  resources: Resources,
  { child, spec }: WatchedAgent,
  durationMs: number,
): Promise<void> {
  child.kill('SIGUSR1');
  const argv = [process.execPath, script, String(durationMs)];
  const blocker = await resources.spawn(network.namespaceOf(spec.number), argv);
  const { exitCode, stderr } = await resultOf(blocker, argv.join(' '), blockCommandTimeoutMs);
  if (exitCode !== 0) throw new Error(`the event loop of ${spec.name} could not be blocked: ${stderr}`);
}
