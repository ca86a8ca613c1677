// Starts empty grpc-js servers (floor.ts) to compare their memory with that of the agents. They run with the same Node version, flags and
// environment as the agents, so that all of them share the same memory pages.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Child } from '../../test/harness/lab/child.ts';
import { runOutside } from '../../test/harness/lab/network.ts';
import { waitFor } from '../../test/harness/wait-for.ts';
import { invocationOf } from '../testbed/process-cost.ts';
import type { Resources } from '../testbed/resources.ts';
import { floorCount, floorTimeoutMs } from './limits.ts';

const script = fileURLToPath(new URL('floor.ts', import.meta.url));

/** True if the process is a Node program. */
export function isNode(pid: number): boolean {
  return /(^|\/)node$/.test(invocationOf(pid).program);
}

/** Starts the servers, and waits until all of them listen. @throws Error if a server does not listen in time */
export async function startFloors(resources: Resources, agentPid: number): Promise<Child[]> {
  const [key, certificate] = ['floor-key.pem', 'floor-certificate.pem'].map(name =>
    join(resources.folder, name),
  ) as [string, string];
  const request = ['req', '-x509', '-newkey', 'ed25519', '-nodes', '-subj', '/CN=floor', '-days', '2'];
  await runOutside('openssl', [...request, '-keyout', key, '-out', certificate]);
  const namespace = await resources.namespace('floor');
  const { program, flags, env } = invocationOf(agentPid);
  const floors: Child[] = [];
  for (let count = 0; count < floorCount; count += 1) {
    const floor = await resources.spawn(namespace, [program, ...flags, script, key, certificate], env);
    await waitFor(() => floor.stdout.length > 0, {
      timeoutMs: floorTimeoutMs,
      what: 'an empty grpc-js server to listen',
      explain: () => floor.stderr.join('\n'),
    });
    floors.push(floor);
  }
  return floors;
}
