// Changes the number of Kubernetes servers several times, from one up to five and back, and kills the leader's agent at every step of every
// operation. The result must be the same as without these failures.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import {
  configure,
  ctl,
  k3sCluster,
  membersWith,
  partsOn,
  untilRoles,
  untilWhole,
} from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForK3s(), 1_400_000);
const cluster = k3sCluster();
const names = ['node-a', 'node-b', 'node-c', 'node-d', 'node-e'];
let isOver = false;
let watch: Promise<void> | undefined;
after(async () => {
  isOver = true;
  await watch;
  await cluster.stop();
});

interface Operation {
  readonly id: number;
  readonly outcome: string;
  readonly steps: readonly { readonly name: string; readonly state: string }[];
}

const killed = new Set<string>();

/** Kills and restarts the current leader's agent, once at each step of each operation. */
async function killLeaders(): Promise<void> {
  while (!isOver) {
    for (const name of names) {
      const { exitCode, stdout } = await ctl(cluster.lab.host(name), ['operations', '-o', 'json']);
      if (exitCode !== 0) continue;
      const running = (JSON.parse(stdout) as readonly Operation[]).filter(
        ({ outcome }) => outcome === 'running',
      );
      const steps = running.map(
        ({ id, steps: all }) => `${id} ${all.find(({ state }) => state !== 'done')?.name}`,
      );
      const [next] = steps.filter(step => !killed.has(step));
      if (next !== undefined) await killLeader(next);
      break;
    }
    await new Promise(resolve => setTimeout(resolve, 500));
  }
}

async function killLeader(step: string): Promise<void> {
  const leader = await waitFor(
    async () => {
      for (const name of names) {
        const { stdout } = await ctl(cluster.lab.host(name), ['cluster', 'leader', '-o', 'json']);
        const found = names.find(each => stdout.includes(`"${each}"`));
        if (found !== undefined) return found;
      }
      return undefined;
    },
    { what: 'a leader', timeoutMs: 60_000 },
  );
  killed.add(step);
  await cluster.agentOn(leader).crash();
  await cluster.restart(leader);
}

const anyHost = (): Host => cluster.lab.host('node-a');

/**
 * Waits until the cluster has `servers` servers and all other nodes are agents. Checks that all servers have the same certificate
 * authority, and that there are no leftover nodes or etcd members.
 */
async function untilGrown(servers: number): Promise<void> {
  await untilRoles(anyHost(), { server: servers, agent: names.length - servers });
  await untilWhole(anyHost(), cluster.lab.hosts);
  const authorities = new Set<string>();
  for (const name of await membersWith('server', anyHost())) {
    const file = '/var/lib/rancher/k3s/server/tls/server-ca.crt';
    authorities.add((await cluster.lab.host(name).run(['sha256sum', file])).stdout);
  }
  assert.equal(authorities.size, 1, 'the servers have different certificate authorities');
  // After the leader has been killed, the previous coordinator can still report its role for a moment.
  await waitFor(
    async () => (await partsOn(anyHost())).filter(({ role }) => role === 'coordinator').length === 1,
    { what: 'a single coordinator' },
  );
}

test('five machines start with one Kubernetes server', async () => {
  await cluster.start(5);
  // Change the setting before the first role is assigned, so that there is never more than one server.
  await waitFor(async () => (await ctl(anyHost(), ['cluster', 'leader'])).exitCode === 0 || undefined, {
    what: 'a leader',
  });
  await configure(anyHost(), { servers: 1 });
  watch = killLeaders();
  await untilGrown(1);
});

for (const servers of [3, 5, 3, 1])
  test(`the number of servers can be changed to ${servers} while leaders are killed`, async () => {
    const before = killed.size;
    // Retry, because the agent that gets the request may be killed.
    await waitFor(() => configure(anyHost(), { servers }).then(() => true), {
      what: 'the setting to be changed',
      timeoutMs: 60_000,
    });
    await untilGrown(servers);
    assert.ok(killed.size > before, 'no leader was killed');
  });
