// Tests job accounting with the real slurmdbd and MariaDB. Accounting is enabled while jobs are running, moves with the controller,
// survives a failover, and is disabled again.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { databaseSocket } from '../../../src/integrations/slurm/accounting/database.ts';
import { clusterctl, clusterctlText, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import { configureCommand } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import { stateCopied, submit, untilEndedOnce } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices(), 300_000);
const cluster = new ServiceCluster();
after(() => cluster.stop());

const names = ['node-a', 'node-b', 'node-c'];
const partition = { name: 'main', default: true };

async function configure(host: Host, settings: object): Promise<void> {
  const argv = configureCommand('slurm', { partitions: [partition], ...settings }, '--yes');
  const { exitCode, stderr } = await host.run(argv, { timeoutMs: 60_000 });
  assert.equal(exitCode, 0, stderr);
}

/** Returns the accounting records of a job and its steps, as `JobID|State|ExitCode|User`. */
async function recordsOf(host: Host, job: string): Promise<readonly string[]> {
  const argv = ['sacct', '-n', '-P', '--duplicates', '-j', job, '-o', 'JobID,State,ExitCode,User'];
  const { stdout } = await host.run(argv, { timeoutMs: 15_000 });
  return stdout.split('\n').filter(line => line !== '');
}

const untilRecorded = (host: Host, job: string, record: string) =>
  waitFor(async () => (await recordsOf(host, job)).includes(record), {
    timeoutMs: 60_000,
    what: `sacct on ${host.name} to show ${record}`,
    explain: async () =>
      JSON.stringify([await recordsOf(host, job), await clusterctl(host, ['service', 'show', 'slurm'])]),
  });

const runs = async (host: Host, program: string) => (await host.run(['pgrep', '-x', program])).exitCode === 0;

let holder: Host;
/** ID of a job that is running while accounting is enabled and moved. */
let long = '';
/** IDs of the completed jobs of all previous tests. */
const ended: string[] = [];

async function runToItsEnd(script: string): Promise<string> {
  const job = await submit(holder, script, '--mem', '10');
  await untilEndedOnce(holder, job, 30_000);
  return job;
}

test('three hosts run SLURM without accounting', async () => {
  // Debian's own database hangs if it is stopped while it starts.
  const stopTheirs = (host: Host) => exec(host, 'systemctl start mariadb; systemctl disable --now mariadb');
  await cluster.start(names.length, async ({ hosts }) => void (await Promise.all(hosts.map(stopTheirs))));
  const host = cluster.lab.host('node-a');
  await untilCluster(host, 130, 'members=3', 'healthy');
  holder = cluster.lab.host(await controllerSeenBy(host));
  long = await submit(holder, 'sleep 600', '--mem', '10');
  await runToItsEnd('true');
  assert.equal(await runs(holder, 'slurmdbd'), false);
  assert.match((await holder.run(['sacct'])).stderr, /accounting storage is disabled/i);
});

test('after accounting is enabled, jobs are recorded with their memory usage, and a running job continues', async () => {
  await configure(holder, { accounting: { enabled: true } });
  await waitFor(
    async () => (await holder.run(['sacctmgr', '-n', 'show', 'cluster'])).stdout.includes('lab'),
    {
      timeoutMs: 60_000,
      what: 'slurmdbd to list the cluster',
      explain: async () => JSON.stringify(await clusterctl(holder, ['service', 'show', 'slurm'])),
    },
  );
  const job = await runToItsEnd('sleep 12');
  ended.push(job);
  for (const name of names) await untilRecorded(cluster.lab.host(name), job, `${job}|COMPLETED|0:0|games`);
  const { stdout } = await holder.run(['sacct', '-n', '-P', '-j', `${job}.batch`, '-o', 'MaxRSS']);
  assert.match(stdout, /^[1-9]\d*(\.\d+)?[KM]$/m, 'the memory usage was not recorded');
  assert.match(
    (await holder.run(['scontrol', '-o', 'show', 'job', long])).stdout,
    /JobState=RUNNING .*Restarts=0 /,
  );
  await untilRecorded(holder, long, `${long}|RUNNING|0:0|games`);
});

test('only the host of the controller runs a database, and it does not accept remote connections', async () => {
  for (const name of names)
    assert.equal(await runs(cluster.lab.host(name), 'mariadbd'), name === holder.name, name);
  const { stdout } = await holder.run(['ss', '-ltnH']);
  assert.doesNotMatch(stdout, /:3306\b/);
  const { stdout: secrets } = await holder.run(['cat', '/etc/slurm/slurmdbd.conf']);
  assert.doesNotMatch(secrets, /StoragePass/);
});

test('slurmdbd gets access to a running database that lacks its account, as after an interrupted start', async () => {
  const client = `mariadb --no-defaults --socket=${databaseSocket}`;
  const script = `runuser -u mysql -- ${client} --execute 'DROP USER slurm@localhost' && pkill -KILL -x slurmdbd`;
  const { exitCode, stderr } = await holder.run(['sh', '-c', script]);
  assert.equal(exitCode, 0, stderr);
  const job = await runToItsEnd('true');
  await untilRecorded(holder, job, `${job}|COMPLETED|0:0|games`);
});

test('moving the controller loses no accounting records', async () => {
  const job = await runToItsEnd('true');
  ended.push(job);
  const to = names.find(name => name !== holder.name) ?? '';
  await clusterctlText(holder, ['service', 'move', 'slurm', '--to', to], 40_000);
  const former = holder;
  holder = cluster.lab.host(to);
  for (const each of ended) await untilRecorded(holder, each, `${each}|COMPLETED|0:0|games`);
  await untilRecorded(holder, long, `${long}|RUNNING|0:0|games`);
  assert.equal((await recordsOf(holder, long)).filter(line => line.startsWith(`${long}|`)).length, 1);
  await waitFor(async () => !(await runs(former, 'mariadbd')), {
    what: `the database on ${former.name} to stop`,
  });
});

test('after a failover, the new controller has all records from the last copy', async () => {
  const job = await runToItsEnd('true');
  ended.push(job);
  await untilRecorded(holder, job, `${job}|COMPLETED|0:0|games`);
  // A dump that ends later may still have begun before the job was recorded. One with this account has not.
  assert.equal(
    (await holder.run(['sacctmgr', '--immediate', 'add', 'account', 'after-the-job'])).exitCode,
    0,
  );
  const search = ['zgrep', '-q', 'after-the-job', '/var/lib/slurm/slurmctld/accounting.sql.gz'];
  await waitFor(async () => (await holder.run(search)).exitCode === 0, {
    timeoutMs: 60_000,
    what: 'the accounting records to be saved',
  });
  await stateCopied(holder, 2);
  await cluster.lab.powerOff(holder.name);
  const other = cluster.lab.host(names.find(name => name !== holder.name) ?? '');
  // It takes two seconds to detect the failure. Until then, the old controller is still reported.
  const next = await controllerSeenBy(other, {
    except: holder.name,
    explain: async () => JSON.stringify(await clusterctl(other, ['service', 'show', 'slurm'])),
  });
  holder = cluster.lab.host(next);
  for (const each of ended) await untilRecorded(holder, each, `${each}|COMPLETED|0:0|games`);
  const fresh = await runToItsEnd('true');
  await untilRecorded(holder, fresh, `${fresh}|COMPLETED|0:0|games`);
});

test('after accounting is disabled, slurmdbd and the database stop, and jobs can still run', async () => {
  await configure(holder, { accounting: { enabled: false } });
  await waitFor(async () => !(await runs(holder, 'slurmdbd')) && !(await runs(holder, 'mariadbd')), {
    timeoutMs: 30_000,
    what: 'slurmdbd and its database to stop',
  });
  await runToItsEnd('true');
});

test('with the settings of the image, a new cluster records jobs from the start', async () => {
  const fresh = new ServiceCluster({ 'integrations.slurm.accounting': true });
  try {
    await fresh.start(1);
    const [host] = fresh.hosts;
    assert.ok(host);
    await untilCluster(host, 130, 'members=1', 'healthy');
    const job = await submit(host, 'true', '--mem', '10');
    await untilRecorded(host, job, `${job}|COMPLETED|0:0|games`);
  } finally {
    await fresh.stop();
  }
});
