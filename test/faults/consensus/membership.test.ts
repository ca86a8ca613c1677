// Tests membership with agents on four hosts. Agents are stopped, disconnected, cloned, and restarted with a new address.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import {
  clusterctl,
  clusterctlText,
  type MemberRow,
  membersOn,
  peerAddress,
  untilCluster,
} from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import { untilProbeRounds } from '../../harness/agents/probe-rounds.ts';
import { recoveryTimeoutMs } from '../../harness/lab/limits.ts';
import type { Machine } from '../../harness/lab/machine.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

interface Shown extends MemberRow {
  readonly links: readonly {
    readonly peer: string;
    readonly toMember: { readonly state: string };
    readonly toPeer: { readonly state: string };
  }[];
}

const test = testUnless(missingForLab(), 200_000);

const show = async (on: Machine, name: string) => (await clusterctl(on, ['member', 'show', name])) as Shown;

const cluster = new LabCluster({ 'integrations.slurm.enabled': false });
after(() => cluster.stop());

test('members report the facts of all machines, and tags that were set on another member', async () => {
  await cluster.start(4);
  const { first } = cluster;
  await untilCluster(first, 30, 'members=4', 'leader');
  for (const { facts } of await membersOn(first)) {
    assert.ok(facts.cores > 0 && facts.kernel !== '', JSON.stringify(facts));
  }
  await clusterctlText(first, ['member', 'tag', 'node-c', 'site=north', 'rack=r2']);
  for (const host of cluster.hosts) {
    const reported = async () => (await membersOn(host)).find(({ name }) => name === 'node-c')?.tags;
    await waitFor(async () => (await reported())?.rack === 'r2', { what: `the tags on ${host.name}` });
  }
});

// Scenario S22 of the simulator tests stalls of an exact length.
test('a stopped agent is suspected, and refutes the suspicion when it continues', async () => {
  const victim = cluster.agentOn('node-b');
  const earlier = cluster.eventsOf('node-a', 'member.suspected').length;
  const isSuspected = () =>
    cluster
      .eventsOf('node-a', 'member.suspected')
      .slice(earlier)
      .some(({ member }) => member === 'node-b');
  // On a busy computer, the agent may already have stalled or suspected a member while the cluster started.
  const since = victim.events.length;
  victim.kill('SIGSTOP');
  try {
    await waitFor(isSuspected, { timeoutMs: 60_000, what: 'node-a to suspect the stopped agent' });
  } finally {
    victim.kill('SIGCONT');
  }
  await victim.untilEvent('agent.stalled', { since });
  await victim.untilEvent('member.refuted', { since });
  await untilProbeRounds(cluster.hosts, 5);
  for (const { name } of cluster.hosts)
    assert.deepEqual(cluster.eventsOf(name, 'member.failed'), [], `${name} reports a failed machine`);
  assert.deepEqual(
    victim.events.slice(since).filter(({ event }) => event === 'member.suspected'),
    [],
    'the stopped agent suspects other machines',
  );
});

test('if the link between two members is cut, both report it, and no member is marked dead', async () => {
  const { first } = cluster;
  await cluster.lab.cut('node-c', 'node-d');
  const seen = async () => (await show(first, 'node-c')).links.find(({ peer }) => peer === 'node-d');
  // Wait until all links have the expected state, because links to the agent that the previous test stopped may still count as lossy.
  const wanted = [
    ['node-a', 'up', 'up'],
    ['node-b', 'up', 'up'],
    ['node-d', 'silent', 'silent'],
  ];
  const links = async () =>
    (await show(first, 'node-c')).links.map(({ peer, toMember, toPeer }) => [
      peer,
      toMember.state,
      toPeer.state,
    ]);
  await waitFor(async () => isDeepStrictEqual(await links(), wanted), {
    timeoutMs: 60_000,
    what: 'node-c and node-d to report the cut link, and all others to report working links',
    explain: async () => JSON.stringify(await links()),
  });
  // An unconfirmed suspicion expires after at most 12 s.
  await untilProbeRounds(cluster.hosts, 13);
  for (const { name } of cluster.hosts)
    assert.deepEqual(cluster.eventsOf(name, 'member.failed'), [], `${name} reports a failed machine`);
  await cluster.lab.heal();
  await waitFor(async () => (await seen())?.toMember.state === 'up', {
    timeoutMs: 20_000,
    what: 'the link to recover',
  });
});

test('an agent that restarts with a new address is still the same member', async () => {
  const host = cluster.lab.host('node-d');
  const before = (await membersOn(cluster.lab.host('node-a'))).find(({ name }) => name === 'node-d');
  await cluster.agentOn('node-d').crash();
  const address = peerAddress(host).replace(/:\d+$/, ':7543');
  await cluster.restart('node-d', { bind: address });
  for (const other of cluster.hosts) {
    const row = async () => (await membersOn(other)).find(({ name }) => name === 'node-d');
    await waitFor(async () => (await row())?.address === address && (await row())?.state === 'alive', {
      timeoutMs: recoveryTimeoutMs,
      what: `the new address on ${other.name}`,
    });
    assert.equal((await row())?.id, before?.id);
    assert.equal((await membersOn(other)).length, 4, 'a member appears twice');
  }
});

test('if a running agent is cloned, both agents report the duplicate identity, the original stops, and no member is marked dead', async () => {
  const original = cluster.lab.host('node-b');
  const { dataDir } = original.paths;
  const copy = `mkdir ${dataDir}/clone && cd ${dataDir} && cp -r format node.key epoch log log.begun members clone`;
  const moved = await original.run(['sh', '-c', copy], { timeoutMs: 10_000 });
  assert.equal(moved.exitCode, 0, moved.stderr);
  const argv = ['node-agent', 'start', '--config', original.paths.config, '--data-dir', `${dataDir}/clone`];
  const clone = await original.spawn([
    ...argv,
    '--bind',
    peerAddress(original).replace(/:\d+$/, ':7643'),
    '--peer',
    peerAddress(cluster.lab.host('node-a')),
    '--set',
    `admin.socket=${original.paths.socket}.clone`,
    '--set',
    'http.enabled=false',
  ]);
  await waitFor(() => !cluster.agentOn('node-b').child.isRunning, {
    timeoutMs: recoveryTimeoutMs,
    what: 'the original agent to stop',
    explain: () => `output of the clone:\n${clone.stdout.slice(-12).join('\n')}\n${clone.stderr}`,
  });
  const exit = await cluster.agentOn('node-b').child.exited;
  assert.equal(exit.exitCode, 4, cluster.agentOn('node-b').logTail());
  assert.equal(cluster.eventsOf('node-b', 'identity.conflict').length, 1);
  await waitFor(() => clone.stdout.some(line => line.includes('identity.conflict')), {
    timeoutMs: 10_000,
    what: 'the clone to report the duplicate identity',
  });
  const again = await original.run(['node-agent', 'start', '--config', original.paths.config], {
    timeoutMs: 20_000,
  });
  assert.equal(again.exitCode, 4, again.stdout);
  assert.match(again.stderr, /delete \S+identity-conflict instead/);
  for (const name of ['node-a', 'node-c', 'node-d']) {
    assert.ok(cluster.agentOn(name).child.isRunning, cluster.agentOn(name).logTail());
    assert.deepEqual(
      cluster.eventsOf(name, 'member.failed').filter(({ member }) => member === 'node-b'),
      [],
      `${name} reports a failed machine`,
    );
  }
  clone.kill('SIGKILL');
  await clone.exited;
  // As documented, the original joins again with a new identity.
  const { id } = (await membersOn(cluster.lab.host('node-a'))).find(({ name }) => name === 'node-b') ?? {};
  // The folder is a mount point in the lab, so delete its content instead of moving it.
  const emptied = await original.run(['sh', '-c', `rm -r ${dataDir}/*`], { timeoutMs: 10_000 });
  assert.equal(emptied.exitCode, 0, emptied.stderr);
  await cluster.restart('node-b');
  const isBack = async () =>
    (await membersOn(cluster.lab.host('node-a'))).some(
      row => row.id !== id && row.state === 'alive' && row.address === peerAddress(original),
    );
  await waitFor(isBack, {
    timeoutMs: 60_000,
    what: 'the original to join again',
    explain: () => cluster.agentOn('node-b').logTail(),
  });
});
