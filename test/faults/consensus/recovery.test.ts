// Tests the commands that recover a lost cluster: `node-agent recover`, `clusterctl backup export` and `clusterctl backup restore --file`.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import {
  clusterctl,
  clusterctlText,
  membersOn,
  startAgent,
  untilCluster,
} from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import type { Machine } from '../../harness/lab/machine.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForLab(), 200_000);
const cluster = new LabCluster({ 'integrations.slurm.enabled': false });
after(() => cluster.stop());

const backupFile = '/var/lib/clusteros/kept.json';

interface Status {
  readonly clusterId: string;
  readonly leader: string;
}

/** Returns the status of the cluster. Ignores the exit code, which shows whether the cluster is healthy. */
async function statusOf(on: Machine): Promise<Status> {
  const env = { CLUSTERCTL_ENDPOINT: `unix:${on.paths.socket}` };
  const { stdout } = await on.run(['clusterctl', 'status', '-o', 'json'], { timeoutMs: 10_000, env });
  return JSON.parse(stdout) as Status;
}
const votersAimedFor = async (on: Machine) =>
  JSON.parse(await clusterctlText(on, ['cluster', 'voters', '-o', 'json'])).length;

async function recover(on: Machine, ...flags: string[]) {
  const argv = ['node-agent', 'recover', '--from-this-node', '--config', on.paths.config, ...flags];
  return await on.run(argv, { timeoutMs: 20_000 });
}

test('a backup can be created on any node, and restoring an unchanged cluster changes nothing', async () => {
  await cluster.start(3);
  const { first } = cluster;
  await untilCluster(first, 30, 'members=3', 'leader');
  const allVote = async () => (await votersAimedFor(first)) === 3;
  await waitFor(allVote, { timeoutMs: 20_000, what: 'three nodes to be admitted' });
  await clusterctlText(first, ['member', 'demote', 'node-c']);
  for (const host of cluster.hosts) await clusterctlText(host, ['backup', 'export', backupFile]);
  assert.match(
    await clusterctlText(first, ['backup', 'restore', '--file', backupFile, '--yes', '-o', 'json']),
    /"changes": \[\]/,
  );
});

test('a restore reverts changes that an operator made after the backup', async () => {
  const [first, second] = cluster.hosts;
  assert.ok(first && second);
  await clusterctlText(second, ['member', 'demote', 'node-c', '--auto']);
  const overrideOf = async () =>
    ((await clusterctl(first, ['cluster', 'voters'])) as { name: string; override: string }[]).find(
      ({ name }) => name === 'node-c',
    )?.override;
  await waitFor(async () => (await overrideOf()) === '', { what: 'the override to be removed' });
  assert.equal(
    await clusterctlText(second, ['backup', 'restore', '--file', backupFile, '--dry-run']),
    'node-c: never a voter\n',
  );
  await clusterctlText(second, ['backup', 'restore', '--file', backupFile, '--yes']);
  await waitFor(async () => (await overrideOf()) === 'never', { what: 'the override to be restored' });
  await clusterctlText(second, ['member', 'demote', 'node-c', '--auto']);
});

test('`node-agent recover` fails while the agent is running, and a dry run changes nothing', async () => {
  const { first } = cluster;
  const running = await recover(first, '--yes');
  assert.equal(running.exitCode, 1);
  assert.match(running.stderr, /is in use by another agent \(process \d+\): stop that agent/);
  for (const host of cluster.hosts) {
    await cluster.agentOn(host.name).crash();
  }
  const dry = await recover(first, '--dry-run');
  assert.equal(dry.exitCode, 0, dry.stderr);
  assert.match(dry.stdout, /Machines: this machine, node-b, node-c\./);
  assert.match(dry.stdout, /Nothing was changed\.\n$/);
  const unasked = await recover(first);
  assert.deepEqual(
    [unasked.exitCode, unasked.stderr.split('\n')[0]],
    [
      2,
      'error: cannot ask for confirmation without a terminal: add --yes to confirm, or --dry-run to preview the changes',
    ],
  );
});

test('a cluster can be recovered from one of its three nodes, and a node that returns joins it automatically', async () => {
  const [first, second] = cluster.hosts;
  assert.ok(first && second);
  const recovered = await recover(first, '--yes');
  assert.equal(recovered.exitCode, 0, recovered.stderr);
  const [, newId = ''] = /now has the ID ([0-9a-f]{32})/.exec(recovered.stdout) ?? [];
  await cluster.restart('node-a');
  await untilCluster(first, 20, 'leader');
  assert.equal((await statusOf(first)).clusterId, newId);
  await cluster.restart('node-b');
  const over = async () => (await statusOf(second)).clusterId === newId;
  await waitFor(over, { timeoutMs: 60_000, what: 'node-b to join the recovered cluster' });
  const look = 'ls /var/lib/clusteros/*/ /var/lib/clusteros | grep given-up';
  const given = await second.run(['sh', '-c', look]);
  assert.match(given.stdout, /log\.given-up-[0-9a-f]{32}\.json/, 'the old log was not kept');
  assert.equal((await statusOf(second)).leader, 'node-a');
});

test('a removed member cannot join again with its old disk, and its agent reports why', async () => {
  const [first, , third] = cluster.hosts;
  assert.ok(first && third);
  const alive = await first.run(['clusterctl', 'member', 'remove', 'node-b', '--yes'], {
    timeoutMs: 10_000,
    env: { CLUSTERCTL_ENDPOINT: `unix:${first.paths.socket}` },
  });
  assert.equal(alive.exitCode, 2);
  assert.match(
    alive.stderr,
    /cannot remove node-b while it is online: drain it first if its jobs must finish, then use --force/,
  );
  const gone = async () =>
    (await membersOn(first)).some(({ name, state }) => name === 'node-c' && state === 'dead');
  await waitFor(gone, { timeoutMs: 60_000, what: 'node-c to be marked dead' });
  assert.match(
    await clusterctlText(first, ['member', 'remove', 'node-c', '--yes'], 40_000),
    /^Removed node-c \([0-9a-f]{32}\)\.\nReplaced the cluster key\.\n$/,
  );
  const agent = await startAgent(third, { peers: [], settings: { 'integrations.slurm.enabled': false } });
  const { exitCode } = await agent.child.exited;
  assert.equal(exitCode, 4, agent.logTail());
  assert.match(agent.logTail(), /was permanently removed from cluster .* by an operator/);
});
