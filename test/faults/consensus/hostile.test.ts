// Attacks all agents without the cluster key, while a machine joins and all agents restart. Then attacks them with the cluster key.
// ATTACK_SECONDS sets the minimum duration of the second attack (default: 20).
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { clusterctl, clusterctlText, peerAddress, untilCluster } from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import type { Child } from '../../harness/lab/child.ts';
import { recoveryTimeoutMs } from '../../harness/lab/limits.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const attackMs = 1000 * Number(process.env.ATTACK_SECONDS ?? 20);
/** Maximum time by which the second attack is extended until its effects appear in the events. */
const extensionMs = 120_000;
const test = testUnless(missingForLab(), 200_000 + attackMs + extensionMs);
const cluster = new LabCluster({ 'integrations.slurm.enabled': false });
after(() => cluster.stop());

const attacks: Child[] = [];

/** Returns the resident memory of an agent in MiB (proc_pid_status(5)). */
function memoryOf(name: string): number {
  const status = readFileSync(`/proc/${cluster.agentOn(name).child.pid}/status`, 'utf8');
  return Number(/^VmRSS:\s*(\d+) kB/m.exec(status)?.[1]) / 1024;
}

/** Returns the number of milliseconds that `act` takes. */
async function durationOf(act: () => Promise<unknown>): Promise<number> {
  const startedAtMs = performance.now();
  await act();
  return performance.now() - startedAtMs;
}

test('a machine can join while an attacker without the cluster key attacks all agents', async () => {
  await cluster.start(3, async () => {}, 2);
  const { first } = cluster;
  await untilCluster(first, 60, 'members=3', 'leader');
  const before = cluster.hosts.map(({ name }) => memoryOf(name));
  const attacker = fileURLToPath(new URL('../../harness/fixtures/attacker.ts', import.meta.url));
  const attack = await cluster.bystander.spawn([
    process.execPath,
    attacker,
    ...cluster.hosts.map(peerAddress),
  ]);
  attacks.push(attack);
  const burstsAt = (address: string) => attack.stdout.filter(line => line === address).length;
  await waitFor(() => cluster.hosts.every(host => burstsAt(peerAddress(host)) >= 400), {
    timeoutMs: 90_000,
    what: '400 bursts to reach each agent',
    explain: () => attack.stderr.join('\n'),
  });
  await cluster.add('node-e');
  await untilCluster(first, 60, 'members=4', 'leader');
  const grown = cluster.hosts.map(({ name }, at) => memoryOf(name) - (before[at] ?? 0));
  assert.ok(Math.max(...grown) <= 50, `memory has grown by ${grown.join(', ')} MiB`);
});

test('agents that restart during the attack can elect a leader', async () => {
  const { first } = cluster;
  const names = [...cluster.hosts.map(({ name }) => name), 'node-e'];
  await Promise.all(names.map(name => cluster.agentOn(name).crash()));
  await Promise.all(names.map(name => cluster.restart(name)));
  await untilCluster(first, 60, 'members=4', 'leader');
});

test('an attacker with the cluster key can neither stop an agent nor disrupt the cluster', async t => {
  for (const attack of attacks) attack.kill('SIGKILL');
  const { hosts } = cluster;
  const [first] = hosts;
  assert.ok(first);
  await untilCluster(first, 60, 'members=4', 'leader');
  const before = hosts.map(({ name }) => memoryOf(name));
  const electionsOn = (name: string) => cluster.eventsOf(name, 'leader.elected').length;
  const elections = hosts.map(({ name }) => electionsOn(name));
  const program = fileURLToPath(new URL('../../harness/fixtures/key-holder.ts', import.meta.url));
  const attack = await cluster.bystander.spawn([process.execPath, program, ...hosts.map(peerAddress)], {
    input: first.readFile(first.paths.clusterKey),
  });
  const invented = () =>
    cluster.eventsOf(first.name, 'node.admitted').filter(({ member }) => member.startsWith('invented'));
  const isReported = () => cluster.eventsOf(first.name, 'member.message-rejected').length > 0;
  const untilMs = performance.now() + attackMs;
  const answers: number[] = [];
  // On a busy machine, the attacker may need longer than `attackMs` to get a node admitted and a message rejected.
  while (performance.now() < untilMs + (invented().length > 0 && isReported() ? 0 : extensionMs)) {
    await new Promise(resolve => setTimeout(resolve, 2000));
    for (const { name } of hosts)
      assert.ok(cluster.agentOn(name).child.isRunning, cluster.agentOn(name).logTail());
    assert.ok(attack.isRunning, attack.stderr.join('\n'));
    answers.push(await durationOf(() => clusterctl(first, ['members'])));
  }
  const grown = hosts.map(({ name }, at) => Math.round(memoryOf(name) - (before[at] ?? 0)));
  attack.kill('SIGKILL');
  const elected = hosts.map(({ name }, at) => electionsOn(name) - (elections[at] ?? 0));
  assert.ok(invented().length > 0, 'the attacker did not reach the agents');
  const slowest = Math.round(Math.max(...answers));
  t.diagnostic(
    `nodes admitted for the attacker: ${invented().length}, memory growth: ${grown} MiB, elections: ${elected}, slowest response: ${slowest} ms`,
  );
  assert.ok(Math.max(...elected) <= 1, `number of elections on each host: ${elected}`);
  assert.ok(isReported(), 'the events do not show the attack');
  await untilCluster(first, 60, 'leader');
  // The leader may still be recording events, so the state can change between two backups.
  const haveSameState = async () => {
    const states = await Promise.all(hosts.map(host => clusterctlText(host, ['backup', 'export', '-'])));
    const checksums = states.map(text => (JSON.parse(text) as { readonly checksum: string }).checksum);
    return new Set(checksums).size === 1;
  };
  await waitFor(haveSameState, { timeoutMs: recoveryTimeoutMs, what: 'all members to have the same state' });
});
