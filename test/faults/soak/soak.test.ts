// A short soak, and then the faults that do move the controller. long-faults.test.ts has the faults that last for minutes.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { until } from '../../harness/cluster/agent-service.ts';
import {
  asUser,
  controllerOf,
  controllerStarts,
  missingForSoak,
  untilSettled,
} from '../../harness/cluster/cluster.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { control, untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { queueKept } from '../../harness/slurm/slurm-queue.ts';
import { hasFailed, soak, tableOf } from '../../harness/soak/soak.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 900_000);
let lab: Lab;
after(() => lab?.stop());

const sbatch = async (host: Host, options: string) =>
  (
    await exec(host, asUser(`sbatch --parsable --mem=10 -o /dev/null ${options}`), { timeoutMs: 120_000 })
  ).trim();
const otherThan = (host: Host) => lab.hosts.find(each => each !== host) as Host;

/** Resolves with the seconds from `sinceMs` until SLURM accepts a job on `host`. */
async function secondsUntilSbatch(host: Host, sinceMs: number): Promise<string> {
  const submit = asUser('timeout 3 sbatch --mem=10 -o /dev/null --wrap true');
  await until(host, { what: 'sbatch to work' }, async () => (await host.run(submit)).exitCode === 0);
  return ((performance.now() - sinceMs) / 1000).toFixed(1);
}

test('two minutes of faults cost no job', async t => {
  lab = await startCluster(usualLab);
  const rows = await soak({ lab, hosts: lab.hosts, hasK3s: false }, 5, 2, line => t.diagnostic(line));
  t.diagnostic(tableOf(rows));
  // Times depend on this computer. `make soak` judges them, and scenario S17d does so in virtual time.
  assert.deepEqual(
    rows.filter(row => !row.isTime && hasFailed(row)),
    [],
  );
  await untilSettled(lab);
});

test('the daemons run in the slice of the control plane, and jobs do not', async () => {
  const host = await controllerOf(lab);
  const daemons = ['node-agent', 'munged', 'slurmctld', 'slurmdbd', 'mariadbd'];
  for (const name of daemons)
    assert.match(
      await exec(host, `cat /proc/$(pidof -s ${name})/cgroup`),
      /^0::.*\/clusteros\.slice\//m,
      name,
    );
  const job = await exec(host, asUser('srun --mem=10 cat /proc/self/cgroup /proc/self/oom_score_adj'));
  assert.doesNotMatch(job, /clusteros\.slice|^-\d+$/m);
  const weights = await exec(host, 'systemctl show --value -p CPUWeight,IOWeight,MemoryMin clusteros.slice');
  assert.equal(weights, `1000\n1000\n${512 * 2 ** 20}\n`);
});

test('a restart of the agent keeps slurmctld running, and a stop moves it', async t => {
  const host = await controllerOf(lab);
  const starts = await controllerStarts(lab);
  await exec(host, 'systemctl restart node-agent');
  await untilSettled(lab);
  assert.equal(await controllerOf(lab, host), host);
  assert.equal(await controllerStarts(lab), starts);
  const sinceMs = performance.now();
  await exec(host, 'systemctl stop node-agent');
  t.diagnostic(`sbatch works ${await secondsUntilSbatch(otherThan(host), sinceMs)} s after the stop began`);
  assert.notEqual(await controllerOf(lab, otherThan(host)), host);
  await exec(host, 'systemctl start node-agent');
  await untilSettled(lab);
});

test('after a power cut, a user sees the job that only the former controller had, and the job that ran twice', async t => {
  const host = await controllerOf(lab);
  const other = otherThan(host);
  const long = await sbatch(host, `-w ${host.name} --wrap 'sleep 900'`);
  const twice = await sbatch(host, `-w ${host.name} --hold --wrap 'touch /var/tmp/twice'`);
  await until(
    host,
    { what: 'the long job to start' },
    async () => (await exec(host, `squeue -h -j ${long} -o %T`)) === 'RUNNING\n',
  );
  await exec(host, `scontrol update jobid=${twice} starttime=now+1hour; scontrol release ${twice}`);
  await queueKept(host, long, 2, async (on, args) => JSON.parse(await control(on, ...args, '-o', 'json')));
  // From now on, the standbys get no copies. The forged lease stands in for the last two seconds of a real one.
  const forge = 'read -r _ token <$lease; echo 999999999999 $token >$lease.new; mv $lease.new $lease';
  await exec(
    host,
    `systemctl kill --signal=STOP --kill-whom=main node-agent; lease=/run/clusteros-slurmctld.lease; ${forge}`,
  );
  await exec(
    host,
    `scontrol update jobid=${twice} starttime=now; until [ -e /var/tmp/twice ]; do sleep 0.1; done`,
  );
  const lost = await sbatch(host, '--begin=now+1hour --job-name=precious --wrap true');
  const sinceMs = performance.now();
  await lab.powerOff(host.name);
  t.diagnostic(`sbatch works ${await secondsUntilSbatch(other, sinceMs)} s after the power cut`);
  assert.ok(Number(await sbatch(other, '--wrap true')) > Number(lost), 'no ID is used twice');
  assert.equal(
    await exec(other, `squeue -h -j ${long} -o %T`),
    'RUNNING\n',
    'a silent machine keeps its jobs',
  );
  await lab.powerOn(host.name);
  await untilBooted(host);
  const recovered = () => exec(other, asUser('clusterctl service recovered-jobs'));
  const expected = [
    new RegExp(`^${lost} +\\d+ +ada +precious`, 'm'),
    new RegExp(`^${twice} +${twice} +ada .*may have run twice`, 'm'),
  ];
  await until(other, { what: 'the list of recovered jobs', explain: recovered }, async () => {
    const list = await recovered();
    return expected.every(line => line.test(list));
  });
  await until(other, { what: 'the rebooted machine to give up its job' }, async () =>
    /Restarts=1/.test(await exec(other, `scontrol show job ${long}`)),
  );
  await untilSettled(lab);
});
