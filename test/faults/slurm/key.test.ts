// Replaces the munge key on all machines while jobs are running.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { membersOn, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import type { Host } from '../../harness/lab/host.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import {
  endJob,
  replaceMungeKey,
  runAsUser,
  runUntilEnded,
  submit,
  untilEndedOnce,
  untilJob,
} from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices(), 900_000);
const cluster = new ServiceCluster();
after(() => cluster.stop());

const names = ['node-a', 'node-b', 'node-c', 'node-d'];
const keyOf = async (host: Host) =>
  (await host.run(['sha256sum', '/etc/munge/munge.key'])).stdout.slice(0, 64);
const credential = async (host: Host) => (await host.run(['munge', '--no-input'])).stdout;
const isAccepted = async (host: Host, text: string) =>
  (await host.run(['unmunge'], { input: text })).exitCode === 0;

test('four hosts run SLURM', async () => {
  await cluster.start(names.length);
  const host = cluster.lab.host('node-d');
  await untilCluster(host, 130, 'members=4', 'healthy');
});

test('the munge key can be replaced while jobs are running, and a disconnected machine gets the new key when it returns', async () => {
  const holder = await controllerSeenBy(cluster.lab.host('node-a'));
  const [away = '', ...others] = names.filter(name => name !== holder);
  const on = cluster.lab.host(holder);
  const reached = [holder, ...others].map(name => cluster.lab.host(name));
  const before = await keyOf(on);
  const old = await credential(on);

  const small = ['--mem', '10'];
  const endsWhileCut = await submit(on, 'sleep 12', ...small, '-w', away);
  const [worker = ''] = others;
  const long = await submit(on, 'sleep 20', ...small, '-w', worker);
  const many = await submit(on, 'sleep 0.5', ...small, '-x', away, '--array', '1-40%4');
  // This job waits in the queue behind the older array.
  const waiting = runAsUser(on, ['srun', ...small, '-w', worker, 'sh', '-c', 'sleep 8; echo through'], {
    timeoutMs: 180_000,
  });
  for (const job of [endsWhileCut, long]) await untilJob(on, job, /JobState=RUNNING/);
  for (const other of names) if (other !== away) await cluster.lab.cut(away, other);
  await waitFor(
    async () => (await membersOn(on)).some(({ name, state }) => name === away && state === 'dead'),
    { timeoutMs: 30_000, what: `${away} to be marked dead` },
  );

  const rotate = ['clusterctl', 'service', 'rotate-key', 'slurm', '--yes', '-o', 'json'];
  const rotated = await on.run(rotate, { timeoutMs: 60_000 });
  assert.equal(rotated.exitCode, 0, `${rotated.stdout}${rotated.stderr}`);
  assert.deepEqual(JSON.parse(rotated.stdout), {
    key: 'slurm/munge.key',
    using: [holder, ...others].sort(),
    awaited: [],
    away: [away],
  });
  const now = await keyOf(on);
  assert.notEqual(now, before);
  assert.deepEqual(
    await Promise.all(reached.map(keyOf)),
    reached.map(() => now),
  );
  const fresh = await credential(cluster.lab.host(worker));
  assert.deepEqual(
    await Promise.all(reached.map(host => isAccepted(host, fresh))),
    reached.map(() => true),
  );
  assert.equal(await isAccepted(on, old), false, 'a credential with the old key is still accepted');

  const interactive = await waiting;
  assert.equal(interactive.stdout, 'through\n', interactive.stderr);
  const next = await runAsUser(on, ['srun', ...small, '-w', worker, 'echo', 'next'], { timeoutMs: 60_000 });
  assert.equal(next.stdout, 'next\n', next.stderr);
  await untilEndedOnce(on, long, 90_000);
  await cluster.lab.heal();
  await waitFor(async () => (await keyOf(cluster.lab.host(away))) === now, {
    timeoutMs: 60_000,
    what: `${away} to get the new key`,
  });
  // SLURM may repeat a job that ended on a disconnected machine while the key was being replaced (docs/slurm.md). The agent
  // waits two minutes before it requeues the job, and SLURM two more before it starts the job.
  await untilJob(on, endsWhileCut, /JobState=COMPLETED/, 420_000);
  // If slurmctld sent a task to a machine with a different key, SLURM would delay the task for three minutes.
  await waitFor(async () => (await on.run(['squeue', '-h', '-r', '-j', many])).stdout === '', {
    timeoutMs: 60_000,
    what: 'all tasks of the array to finish',
    explain: async () => (await on.run(['squeue', '-h', '-r', '-j', many])).stdout,
  });
  // This can take a while, because links to a machine that was disconnected still count as lossy for some time.
  await untilCluster(on, 120, 'healthy');
});

test('a job whose end slurmctld has refused is requeued', async () => {
  const on = cluster.lab.host(await controllerSeenBy(cluster.first));
  const worker = cluster.hosts.find(each => each !== on) as Host;
  const job = await submit(on, runUntilEnded, '--mem', '10', '-w', worker.name);
  await untilOutput(worker, `pgrep -u games`, /\d/);
  // The agent would give munged the right key at once.
  cluster.agentOn(worker.name).kill('SIGSTOP');
  await replaceMungeKey(worker);
  endJob([worker], job);
  await untilOutput(
    worker,
    'cat /var/log/slurm/slurmd.log',
    new RegExp(`\\[${job}\\.batch\\] done with step`),
  );
  cluster.agentOn(worker.name).kill('SIGCONT');
  await untilJob(on, job, /Restarts=1 /, 420_000);
});
