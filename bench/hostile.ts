// Measures how a cluster of three agents behaves while a device without the cluster key attacks it, compared with a quiet cluster. The
// measurements are the time that a new machine needs to join, the time until a leader is elected after all agents have been killed, and the
// response time of `clusterctl members`. Needs root.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { clusterctlText, peerAddress, untilCluster } from '../test/harness/agents/agent-host.ts';
import { LabCluster } from '../test/harness/agents/lab-cluster.ts';

const attackMs = 120_000;
const calls = 100;
const attacker = fileURLToPath(new URL('../test/harness/fixtures/attacker.ts', import.meta.url));

const cluster = new LabCluster({ 'integrations.slurm.enabled': false });
const names = () => cluster.hosts.map(({ name }) => name);

async function secondsFor(act: () => Promise<unknown>): Promise<string> {
  const startedAtMs = performance.now();
  await act();
  return `${((performance.now() - startedAtMs) / 1000).toFixed(1)} s`;
}

/** Resident memory of the agents in MiB (proc_pid_status(5)). */
const memory = () =>
  names().map(name => {
    const status = readFileSync(`/proc/${cluster.agentOn(name).child.pid}/status`, 'utf8');
    return Math.round(Number(/^VmRSS:\s*(\d+) kB/m.exec(status)?.[1]) / 1024);
  });

async function measure(joining: string, members: number): Promise<Record<string, string>> {
  const [first] = cluster.hosts;
  if (!first) throw new Error('the lab has no hosts');
  const join = await secondsFor(async () => {
    await cluster.add(joining);
    await untilCluster(first, 120, `members=${members}`, 'leader');
  });
  const before = memory();
  const answers: number[] = [];
  for (let n = 0; n < calls; n++) {
    const startedAtMs = performance.now();
    await clusterctlText(first, ['members']);
    answers.push(performance.now() - startedAtMs);
  }
  answers.sort((a, b) => a - b);
  const restart = await secondsFor(async () => {
    const all = [...names(), ...(members > 4 ? ['node-d'] : []), joining];
    await Promise.all(all.map(name => cluster.agentOn(name).crash()));
    await Promise.all(all.map(name => cluster.restart(name)));
    await untilCluster(first, 120, `members=${members}`, 'leader');
  });
  return {
    'a machine joins': join,
    'all agents restart': restart,
    'clusterctl members, median': `${Math.round(answers[calls / 2] ?? 0)} ms`,
    'clusterctl members, p99': `${Math.round(answers[calls - 2] ?? 0)} ms`,
    'memory of the agents': `${before.join(', ')} MiB`,
  };
}

try {
  await cluster.start(3, async () => {}, 3);
  const [first] = cluster.hosts;
  if (first) await untilCluster(first, 60, 'members=3', 'leader');
  const quiet = await measure('node-d', 4);
  const [, , , , , last] = cluster.lab.hosts;
  await last?.spawn([process.execPath, attacker, ...cluster.hosts.map(peerAddress)]);
  const untilMs = performance.now() + attackMs;
  await sleep(10_000);
  const attacked = await measure('node-e', 5);
  await sleep(Math.max(0, untilMs - performance.now()));
  console.table(
    Object.fromEntries(
      Object.keys(quiet).map(what => [what, { quiet: quiet[what], attacked: attacked[what] }]),
    ),
  );
  console.log(`memory of the agents after an attack of ${attackMs / 1000} s: ${memory().join(', ')} MiB`);
} finally {
  await cluster.stop();
}
