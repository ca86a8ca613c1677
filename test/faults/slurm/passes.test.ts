// Tests the SLURM integration with the real SLURM, but without agents. The test assigns the roles and runs the reconcile passes on each
// host, so any failure is caused by the integration itself.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { ServiceReport } from '../../../src/model/report.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { shell } from '../../harness/lab/machine.ts';
import { missingForSlurm } from '../../harness/lab/requirements.ts';
import { untilJobEndsSaved } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const runner = fileURLToPath(new URL('../../harness/slurm/slurm-runner.ts', import.meta.url));
/** Timeout of a pass. If the controller does not respond, a pass can wait for it twice, for 5 s each time. */
const passTimeoutMs = 60_000;

const test = testUnless(missingForSlurm(), 240_000);
const key = randomBytes(1024).toString('base64');
const reports = new Map<string, readonly ServiceReport[]>();
/** All tests in this file share one SLURM cluster and run in order. */
let lab: Lab | undefined;
after(() => lab?.stop());

function theLab(): Lab {
  assert.ok(lab, 'the lab is not running, because the first test failed');
  return lab;
}

/** Runs one pass in a new process on the host, like an agent after a restart. */
async function pass(host: Host): Promise<readonly ServiceReport[]> {
  const { hosts } = theLab();
  const view = {
    settings: {},
    wallMs: Date.now(),
    clusterId: 'c',
    clusterName: 'lab',
    operations: [],
    secrets: { 'slurm/munge.key': key },
    self: { id: host.name, name: host.name, ip: host.ip },
    nodes: hosts.map(({ name, ip }) => ({
      id: name,
      name,
      ip,
      state: 'alive',
      capabilities: ['slurm-worker'],
      facts: { memoryMib: 1500 },
      tags: {},
      reports: reports.get(name) ?? [],
    })),
    assignments: [
      { service: 'slurm', role: 'controller', node: 'node-a', token: 10 },
      ...hosts.map(({ name }, i) => ({ service: 'slurm', role: 'worker', node: name, token: 11 + i })),
    ],
  };
  const { exitCode, stdout, stderr } = await host.run([process.execPath, runner], {
    input: JSON.stringify(view),
    timeoutMs: passTimeoutMs,
  });
  assert.equal(exitCode, 0, stderr);
  const last = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as { reports: readonly ServiceReport[] };
  reports.set(host.name, last.reports);
  return last.reports;
}

const statesOf = (said: readonly ServiceReport[]) => said.map(({ role, state }) => `${role} ${state}`);

const pids = (host: Host, names = 'munged slurmctld slurmd') =>
  shell(
    host,
    `for name in ${names}; do cat /run/$name.pid /run/slurmctld/$name.pid /run/munge/$name.pid 2>/dev/null; done; true`,
  );

async function runsOnAll(host: Host): Promise<void> {
  const output = await shell(host, 'srun -N3 -l hostname');
  const names = output.split('\n').map(line => line.replace(/^\d+: /, ''));
  assert.deepEqual(names.sort(), ['node-a', 'node-b', 'node-c']);
  // srun returns before the epilog has run. If slurmd dies during it, slurmctld asks again only after two to three minutes.
  await waitFor(async () => (await shell(host, 'squeue -h')) === '', { what: 'the job to leave the queue' });
}

test('three hosts form a SLURM cluster that runs a job on all of them', async () => {
  lab = await Lab.start({ hosts: 3 });
  const [a, b, c] = lab.hosts;
  assert.ok(a && b && c);
  assert.deepEqual(statesOf(await pass(a)), ['controller ready', 'worker starting']);
  for (const host of [a, b, c]) await pass(host);
  assert.deepEqual([...reports.values()].map(statesOf), [
    ['controller ready', 'worker ready'],
    ['worker ready'],
    ['worker ready'],
  ]);
  await runsOnAll(c);
  assert.equal(await shell(b, 'stat -c "%U:%G %a %s" /etc/munge/munge.key'), 'munge:munge 400 1024');
  assert.equal(
    await shell(a, 'sinfo -h -N -o "%n %o" | sort | uniq'),
    lab.hosts.map(h => `${h.name} ${h.ip}`).join('\n'),
  );
});

test('a restarted agent does not restart the daemons', async () => {
  for (const host of theLab().hosts) {
    const before = await pids(host);
    assert.ok(statesOf(await pass(host)).every(state => state.endsWith(' ready')));
    assert.equal(await pids(host), before);
  }
});

test('a single pass fixes a killed munged, a changed key or a killed slurmd', async () => {
  const [, b] = theLab().hosts;
  assert.ok(b);
  for (const harm of [
    'kill -9 $(cat /run/munge/munged.pid)',
    'head -c 1024 /dev/zero > /etc/munge/munge.key',
    'kill -9 $(cat /run/slurmd.pid)',
  ]) {
    await shell(b, harm);
    assert.deepEqual(statesOf(await pass(b)), ['worker ready'], harm);
    await runsOnAll(b);
  }
});

test('a node that was deleted from SLURM is registered again automatically', async () => {
  const [a, b] = theLab().hosts;
  assert.ok(a && b);
  await waitFor(async () => (await b.run(['scontrol', 'delete', 'nodename=node-b'])).exitCode === 0, {
    what: 'node-b to be idle and deleted',
  });
  const [gone] = await pass(b);
  assert.deepEqual([gone?.state, gone?.reason], ['failing', 'not-registered']);
  assert.deepEqual(statesOf(await pass(b)), ['worker ready']);
  await runsOnAll(a);
});

test('if slurmctld is killed, workers report it, and the node of the controller restarts it exactly once', async () => {
  const [a, b] = theLab().hosts;
  assert.ok(a && b);
  // The saved queue may still list the last job as running, and there is no agent here to correct that later.
  await untilJobEndsSaved(a);
  await shell(a, 'kill -9 $(cat /run/slurmctld/slurmctld.pid)');
  const [worker] = await pass(b);
  assert.deepEqual([worker?.state, worker?.reason], ['failing', 'controller-unreachable']);
  // It can take some time until all nodes have registered with the new slurmctld.
  for (const host of [a, b]) {
    const ready = async () => statesOf(await pass(host)).every(state => state.endsWith(' ready'));
    await waitFor(ready, { what: `all roles on ${host.name} to be ready`, timeoutMs: 60_000 });
  }
  const log = await shell(a, 'cat /var/log/slurm/slurmctld.log');
  assert.equal(log.match(/ started on cluster /g)?.length, 2);
  assert.doesNotMatch(log, /killing old slurmctld/);
});

// This test must run after the one that kills slurmctld. Otherwise, slurmctld could be killed before it has saved the resumed node.
test('a drained node is reported and stays drained', async () => {
  const [, b] = theLab().hosts;
  assert.ok(b);
  await shell(b, 'scontrol update nodename=node-b state=drain reason=disk');
  const [drained] = await pass(b);
  assert.deepEqual([drained?.state, drained?.reason], ['ready', 'drained-in-slurm']);
  await pass(b);
  assert.match(await shell(b, 'sinfo -h -n node-b -o %T'), /^drained/);
  await shell(b, 'scontrol update nodename=node-b state=resume');
  assert.deepEqual(statesOf(await pass(b)), ['worker ready']);
});

test('a state folder that belongs to a different cluster is reported and not changed', async () => {
  const [a] = theLab().hosts;
  assert.ok(a);
  const name = '/var/lib/slurm/slurmctld/clustername';
  await shell(a, `kill -9 $(cat /run/slurmctld/slurmctld.pid); printf other > ${name}`);
  const [controller] = await pass(a);
  assert.deepEqual([controller?.state, controller?.reason], ['failing', 'wrong-cluster-name']);
  assert.equal(await shell(a, `cat ${name}`), 'other');
});
