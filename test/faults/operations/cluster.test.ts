// Tests a cluster from an operator's point of view, with agents and the real SLURM on three hosts.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import {
  clusterctl,
  type MemberRow,
  membersOn,
  newClusterKey,
  nodeAgent,
  peerAddress,
  untilCluster,
} from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { recoveryTimeoutMs } from '../../harness/lab/limits.ts';
import { missingForSlurm } from '../../harness/lab/requirements.ts';
import { controllerSeenBy, serves } from '../../harness/slurm/slurm-controller.ts';
import { endJob, queueKept, runUntilEnded } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

interface LeaderRow {
  readonly name: string;
  readonly term: number;
}
interface OperationRow {
  readonly service: string;
  readonly role: string;
  readonly member: string;
  readonly outcome: string;
  readonly steps: readonly { readonly name: string; readonly state: string }[];
}

const leaderSeenBy = async (on: Host) => (await clusterctl(on, ['cluster', 'leader'])) as LeaderRow;
/** Waits until a live member is the SLURM controller and `on` can reach it. */
async function controllerServes(on: Host): Promise<void> {
  const isReached = async () =>
    (await membersOn(on)).some(row => serves(row, 'controller')) &&
    (await on.run(['timeout', '5', 'squeue', '-h'])).exitCode === 0;
  await waitFor(isReached, { timeoutMs: 70_000, what: 'a SLURM controller' });
}
const names = (rows: readonly MemberRow[]) => rows.map(({ name }) => name).sort();

const test = testUnless(missingForSlurm(), 300_000);

/** All tests in this file share one cluster and run in order. One test uses the bystander, a host outside the cluster. */
const cluster = new LabCluster({});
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

test('after the leader is killed, the others elect a new leader, the running job continues, and new jobs start', async () => {
  const { first } = cluster;
  const former = await leaderSeenBy(first);
  const survivors = cluster.hosts.filter(({ name }) => name !== former.name);
  const [one] = survivors;
  assert.ok(one);
  // The job must still be running after the failover.
  const script = `#!/bin/sh\n${runUntilEnded}\n`;
  const sbatch = await one.run(['sbatch', '--parsable', '-N1', '-o', '/dev/null'], { input: script });
  assert.equal(sbatch.exitCode, 0, sbatch.stderr);
  const job = sbatch.stdout.trim();
  const state = async () => (await one.run(['squeue', '-h', '-j', job, '-o', '%T'])).stdout.trim();
  await waitFor(async () => (await state()) === 'RUNNING', { what: `job ${job} to run` });
  // A new controller only has the jobs that the previous controller saved.
  await queueKept(cluster.lab.host(await controllerSeenBy(one)), job, 2);
  cluster.agentOn(former.name).kill('SIGKILL');
  // The timeout allows for several elections on a busy computer. The benchmark measures the actual time of a failover.
  const elected = await waitFor(
    async () => {
      const seen = await Promise.all(survivors.map(host => leaderSeenBy(host).catch(() => undefined)));
      const [a, b] = seen;
      return a && b && a.name === b.name && a.name !== former.name && a.term > former.term ? a : undefined;
    },
    { timeoutMs: recoveryTimeoutMs, what: 'both survivors to follow the same new leader' },
  );
  await waitFor(
    async () => {
      const tables = await Promise.all(survivors.map(membersOn));
      return tables.every(
        rows =>
          rows.find(({ name }) => name === former.name)?.state === 'dead' &&
          rows.find(({ role }) => role === 'leader')?.name === elected.name,
      );
    },
    { timeoutMs: recoveryTimeoutMs, what: '"clusterctl members" to show the new leader on both survivors' },
  );
  await controllerServes(one);
  assert.equal(await state(), 'RUNNING', 'the job did not keep running');
  const srun = await one.run(['srun', '-N2', 'hostname'], { timeoutMs: 30_000 });
  assert.equal(srun.exitCode, 0, srun.stderr);
  assert.deepEqual(srun.stdout.trim().split('\n').sort(), survivors.map(({ name }) => name).sort());
  endJob(cluster.hosts, job);
  await waitFor(async () => (await state()) === '', { timeoutMs: 60_000, what: `job ${job} to finish` });
  const ended = await one.run(['scontrol', 'show', 'job', job]);
  assert.match(ended.stdout, /JobState=COMPLETED/);
  assert.match(ended.stdout, /Restarts=0/);
  await cluster.restart(former.name);
  await untilCluster(one, 60, 'healthy');
});

test('an agent with a different cluster key does not join, and reports which member rejected it', async () => {
  const host = cluster.bystander;
  host.writeFile('/etc/clusteros/cluster.key', newClusterKey(), { mode: 0o600 });
  const peers = cluster.hosts.flatMap(each => ['--peer', peerAddress(each)]);
  const start = [nodeAgent, 'start', '--bind', peerAddress(host), ...peers];
  const { exitCode, stdout, stderr } = await host.run(start);
  assert.equal(exitCode, 4, stderr);
  assert.match(stderr, /^error: this node's cluster key was rejected by 100\.64\.0\..*copy the cluster key/);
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

test('a host that loses power is marked dead, and returns as the same member', async () => {
  const { first } = cluster;
  const leader = await leaderSeenBy(first);
  const { name } = cluster.hosts.find(host => host.name !== leader.name && host.name !== 'node-a') ?? first;
  const watcher = cluster.lab.host(leader.name);
  const before = (await membersOn(watcher)).find(row => row.name === name);
  await cluster.lab.powerOff(name);
  await waitFor(async () => (await membersOn(watcher)).find(row => row.name === name)?.state === 'dead', {
    timeoutMs: 20_000,
    what: `${name} to be marked dead`,
  });
  await cluster.lab.powerOn(name);
  await cluster.restart(name);
  await waitFor(async () => (await membersOn(watcher)).find(row => row.name === name)?.state === 'alive', {
    timeoutMs: 20_000,
    what: `${name} to be alive again`,
  });
  const after = (await membersOn(watcher)).find(row => row.name === name);
  assert.equal(after?.id, before?.id);
  await untilCluster(watcher, 120, 'healthy');
});
