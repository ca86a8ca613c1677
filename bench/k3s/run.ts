// Measures how long a machine needs to become a Ready Kubernetes node, with ClusterOS and by hand. Prints one Markdown table. Uses the real
// k3s with simulated containers (test/harness/k3s/README.md).
// usage: node bench/k3s/run.ts [--runs N]
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import { peerAddress, startAgent, startAgents } from '../../test/harness/agents/agent-host.ts';
import { startByHand } from '../../test/harness/k3s/k3s-by-hand.ts';
import { configure, isReady, k3sPath, nodesOn, untilRoles } from '../../test/harness/k3s/k3s-cluster.ts';
import type { Host } from '../../test/harness/lab/host.ts';
import { Lab } from '../../test/harness/lab/lab.ts';
import { missingForK3s } from '../../test/harness/lab/requirements.ts';
import { waitFor } from '../../test/harness/wait-for.ts';
import { Report } from '../testbed/report.ts';
import { seconds, summary } from '../testbed/samples.ts';

const { values } = parseArgs({ options: { runs: { type: 'string', default: '5' } } });
const runs = Number(values.runs);
const missing = missingForK3s();
if (!Number.isSafeInteger(runs) || runs < 1 || missing !== undefined) {
  console.error(missing ?? 'usage: node bench/k3s/run.ts [--runs N]');
  process.exit(2);
}

const joinTimeoutMs = 300_000;
const settings = { 'integrations.slurm.enabled': false };
const env = { PATH: k3sPath };
const contenders = [
  { name: 'ClusterOS', version: () => `k3s v1.35.1, ${runs} alternating joins of each kind` },
  { name: 'by hand', version: () => 'by hand: k3s token create, config.yaml, k3s agent' },
];
const report = await Report.begin(contenders, undefined);
report.table.beginRow();

/** Measures the time in milliseconds from `start` until the Kubernetes API reports the node of `host` as Ready. */
async function joinMs(server: Host, host: Host, start: () => Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now();
  await start();
  const isThere = async () =>
    (await nodesOn(server)).some(node => node.metadata.name === host.name && isReady(node)) || undefined;
  await waitFor(isThere, { what: `${host.name} to be Ready`, timeoutMs: joinTimeoutMs });
  const durationMs = performance.now() - startedAtMs;
  console.error(`${host.name} is Ready after ${(durationMs / 1000).toFixed(1)} s`);
  return durationMs;
}

const lab = await Lab.start({ hosts: 1 + 2 * runs });
try {
  const [server, ...others] = lab.hosts;
  assert.ok(server);
  await startAgents([server], { settings, env });
  await untilRoles(server, { server: 1, agent: 0 });
  await configure(server, { servers: 1 });
  const times: { readonly ours: number[]; readonly byHand: number[] } = { ours: [], byHand: [] };
  for (let run = 0; run < runs; run++) {
    const [ours, byHand] = others.splice(0, 2);
    assert.ok(ours && byHand);
    const peers = [peerAddress(server)];
    times.ours.push(await joinMs(server, ours, () => startAgent(ours, { peers, settings, env })));
    times.byHand.push(
      await joinMs(server, byHand, async () => {
        const { stdout } = await server.run(['k3s', 'token', 'create'], { env, timeoutMs: 60_000 });
        await startByHand(byHand, 'agent', { token: stdout.trim(), joins: server });
      }),
    );
  }
  const figure = (samples: readonly number[]) => [
    { what: 'start → node Ready', text: summary(samples, seconds) },
  ];
  report.add('ClusterOS', 1, '', figure(times.ours));
  report.add('by hand', 1, '', figure(times.byHand));
} finally {
  await lab.stop();
}
report.end();
