// Faults that last for minutes.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../harness/cluster/agent-service.ts';
import {
  asUser,
  controllerOf,
  controllerStarts,
  linesOf,
  missingForSoak,
  untilSettled,
} from '../../harness/cluster/cluster.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { control } from '../../harness/cluster/systemd-cluster.ts';
import { configureLine } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { slowDisk } from '../../harness/soak/faults.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 900_000);
let lab: Lab;
after(() => lab?.stop());

test('a worker that is cut off for three minutes gets no new jobs, and finishes its running jobs once', async () => {
  lab = await startCluster(usualLab);
  const controller = await controllerOf(lab);
  const worker = lab.hosts.find(each => each !== controller) as Host;
  const starts = await controllerStarts(lab);
  // Three jobs need three CPUs on the worker.
  await exec(
    controller,
    configureLine(
      'slurm',
      `{accounting: {enabled: true}, partitions: [{name: main, default: true, options: {OverSubscribe: "FORCE:4"}}]}`,
    ),
  );
  await untilSettled(lab);
  const task = (name: string) =>
    `sh -c 'echo start ${name} >>/var/tmp/tasks; sleep 210; echo end ${name} >>/var/tmp/tasks'`;
  const submit = (options: string, command: string) =>
    exec(controller, asUser(`sbatch --mem=10 -o /dev/null ${options} --wrap "${command}"`));
  await submit(`-w ${worker.name}`, task('batch'));
  await submit('-N3', `srun ${task('wide')}`);
  const interactive = controller.run(asUser(`srun --mem=10 -w ${worker.name} ${task('srun')}`), {
    timeoutMs: 600_000,
  });
  const tasks = async () => (await linesOf(lab.hosts, '/var/tmp/tasks')).sort();
  await until(controller, { what: 'the jobs to start' }, async () => (await tasks()).length === 5);
  await lab.isolate(worker.name);
  await sleep(180_000);
  assert.equal(await exec(controller, `sinfo -h -n ${worker.name} -o %T | tr -d '*'`), 'draining\n');
  await lab.heal();
  assert.equal((await interactive).exitCode, 0);
  await until(
    controller,
    { what: 'the jobs to end' },
    async () => (await exec(controller, 'squeue -h')) === '',
  );
  const names = ['batch', 'srun', 'wide', 'wide', 'wide'];
  assert.deepEqual(
    await tasks(),
    ['end', 'start'].flatMap(word => names.map(name => `${word} ${name}`)),
  );
  await until(
    controller,
    { what: 'the records of the jobs' },
    async () => (await exec(controller, 'sacct -u ada -X -D -n -P -o state')) === 'COMPLETED\n'.repeat(3),
  );
  await untilSettled(lab);
  assert.equal(await controllerStarts(lab), starts + 1, 'only the new settings have restarted slurmctld');
  assert.equal(
    await exec(controller, asUser(`srun --mem=10 -w ${worker.name} ls -d /cluster/home/ada`)),
    '/cluster/home/ada\n',
  );
});

test('voters that need two seconds per write elect a leader, and status names the slow disks', async t => {
  const leaderOn = async (host: Host) => {
    const { exitCode, stdout } = await host.run(['clusterctl', 'cluster', 'leader', '-o', 'json']);
    return exitCode === 0
      ? (JSON.parse(stdout) as { readonly name: string; readonly term: number })
      : undefined;
  };
  const [first] = lab.hosts as [Host];
  const before = await leaderOn(first);
  const leader = lab.host(before?.name ?? 'the leader');
  const other = lab.hosts.find(each => each !== leader) as Host;
  for (const host of lab.hosts) await slowDisk(host, 2000);
  const sinceMs = performance.now();
  await exec(leader, 'systemctl kill --signal=KILL --kill-whom=main node-agent');
  await until(
    other,
    { what: 'a new leader' },
    async () => ((await leaderOn(other))?.term ?? 0) > (before?.term ?? 0),
  );
  t.diagnostic(`a new leader after ${((performance.now() - sinceMs) / 1000).toFixed(1)} s`);
  await until(other, { what: 'status to report the disks' }, async () =>
    /the disk of node-.+ is slow/.test((await other.run(['clusterctl', 'status'])).stdout),
  );
  for (const host of lab.hosts) await slowDisk(host, 0);
  await untilSettled(lab);
  assert.doesNotMatch(await control(other, 'status'), /slow/);
});
