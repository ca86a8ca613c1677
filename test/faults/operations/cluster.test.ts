// Tests a cluster from an operator's point of view, with agents and the real SLURM on three hosts.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import {
  clusterctl,
  type MemberRow,
  membersOn,
  newClusterKey,
  peerAddress,
  untilCluster,
} from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { serves } from '../../harness/slurm/slurm-controller.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

interface OperationRow {
  readonly service: string;
  readonly role: string;
  readonly member: string;
  readonly outcome: string;
  readonly steps: readonly { readonly name: string; readonly state: string }[];
}

/** Waits until a live member is the SLURM controller and `on` can reach it. */
async function controllerServes(on: Host): Promise<void> {
  const isReached = async () =>
    (await membersOn(on)).some(row => serves(row, 'controller')) &&
    (await on.run(['timeout', '5', 'squeue', '-h'])).exitCode === 0;
  await waitFor(isReached, { timeoutMs: 70_000, what: 'a SLURM controller' });
}
const names = (rows: readonly MemberRow[]) => rows.map(({ name }) => name).sort();

const test = testUnless(missingForServices(), 300_000);

/** All tests in this file share one cluster and run in order. One test uses the bystander, a host outside the cluster. */
const cluster = new ServiceCluster();
after(() => cluster.stop());
const agents = () => cluster.hosts.map(({ name }) => cluster.agentOn(name));
const everyHost = <T>(run: (host: Host) => Promise<T>): Promise<T[]> => Promise.all(cluster.hosts.map(run));

test('three agents form a cluster, and SLURM runs a job on all three hosts', async () => {
  await cluster.start(3, async () => {}, 1);
  const host = cluster.lab.host('node-b');
  await untilCluster(host, 120, 'members=3', 'healthy');
  const operations = (await clusterctl(host, ['operations'])) as OperationRow[];
  assert.deepEqual(operations.map(({ role }) => role).sort(), ['controller', 'worker', 'worker', 'worker']);
  for (const { outcome, steps } of operations) {
    assert.equal(outcome, 'done');
    assert.ok(steps.length > 0 && steps.every(({ state }) => state === 'done'));
  }
  const srun = await cluster.lab.host('node-c').run(['srun', '-N3', '-l', 'hostname'], { timeoutMs: 30_000 });
  assert.equal(srun.exitCode, 0, srun.stderr);
  const hosts = srun.stdout
    .trim()
    .split('\n')
    .map(line => line.replace(/^\d+: /, ''));
  assert.deepEqual(hosts.sort(), ['node-a', 'node-b', 'node-c']);
});

test('an agent with a different cluster key does not join, and reports which member rejected it', async () => {
  const host = cluster.bystander;
  host.writeFile('/etc/clusteros/cluster.key', newClusterKey(), { mode: 0o600 });
  const peers = cluster.hosts.flatMap(each => ['--peer', peerAddress(each)]);
  const start = ['node-agent', 'start', '--bind', peerAddress(host), ...peers];
  const { exitCode, stdout, stderr } = await host.run(start);
  assert.equal(exitCode, 4, stderr);
  assert.match(
    stderr,
    /^error: this machine's cluster key was rejected by 100\.64\.0\..*copy the cluster key/,
  );
  assert.match(stdout, /"event":"peer.key-refused"/);
  for (const rows of await everyHost(membersOn))
    assert.deepEqual(names(rows), ['node-a', 'node-b', 'node-c']);
  const reported = await waitFor(
    () =>
      agents()
        .flatMap(({ events }) => events)
        .find(({ event }) => event === 'peer.turned-away'),
    { what: 'a member to report the rejected connection' },
  );
  assert.match(
    reported.text,
    new RegExp(
      `^rejected a connection from ${host.ip.replaceAll('.', '\\.')}:\\d+: .*a different cluster key`,
    ),
  );
});

test('after all agents were killed, they form the same cluster again, even without peer settings', async () => {
  const { first } = cluster;
  const before = await membersOn(first);
  await Promise.all(agents().map(agent => agent.crash()));
  for (const name of ['node-c', 'node-a', 'node-b']) await cluster.restart(name);
  await Promise.all(agents().map(agent => agent.untilEvent('agent.ready', { timeoutMs: 20_000 })));
  await everyHost(host => untilCluster(host, 20, 'members=3'));
  for (const rows of await everyHost(membersOn)) {
    assert.deepEqual(
      rows.map(({ id }) => id).sort(),
      before.map(({ id }) => id).sort(),
      'the members have changed',
    );
    for (const row of rows) {
      const former = before.find(({ id }) => id === row.id);
      assert.ok(former && row.epoch > former.epoch, `the epoch of ${row.name} did not increase`);
    }
  }
  await controllerServes(first);
  const srun = await first.run(['srun', '-N3', '-l', 'hostname'], { timeoutMs: 30_000 });
  assert.equal(srun.exitCode, 0, `srun failed: ${srun.stderr}`);
});
