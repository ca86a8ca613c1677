// Tests SLURM settings with the real daemons: default memory, partitions that select machines by tag, local settings of a machine,
// and settings that slurmctld rejects. A job is running during all changes.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctlText, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import { configureCommand } from '../../harness/configure.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import { jobText, runAsUser, submit, untilEndedOnce, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices(), 300_000);
const cluster = new ServiceCluster();
after(() => cluster.stop());

let holder: Host;
/** ID of a job that is running during all changes. */
let long = '';

async function configure(settings: object, ...flags: string[]) {
  const argv = configureCommand('slurm', settings, flags.join(' '));
  return holder.run(argv, { timeoutMs: 60_000 });
}

const main = { name: 'main', default: true };
const fast = { name: 'fast', tags: { site: 'east' }, maxTime: '60', options: { PriorityTier: '10' } };

const untilShown = (host: Host, argv: readonly string[], pattern: RegExp) =>
  waitFor(async () => pattern.test((await host.run(argv)).stdout), {
    timeoutMs: 60_000,
    what: `"${argv.join(' ')}" to show ${pattern}`,
    explain: async () => (await host.run(argv)).stdout,
  });

test('three hosts run SLURM', async () => {
  await cluster.start(3);
  const host = cluster.lab.host('node-a');
  await untilCluster(host, 130, 'members=3', 'healthy');
  holder = cluster.lab.host(await controllerSeenBy(host));
  long = await submit(holder, 'sleep 600', '--mem', '10', '-w', 'node-b');
});

test('a job without a memory request leaves memory for other jobs', async () => {
  const one = await submit(holder, 'sleep 30', '-w', 'node-a', '-c', '1');
  const other = await submit(holder, 'sleep 30', '-w', 'node-a', '-c', '1');
  for (const job of [one, other]) await untilJob(holder, job, /JobState=RUNNING/, 20_000);
  await exec(holder, ['scancel', one, other]);
});

test('a partition contains all machines with its tags, even after the tags have changed', async () => {
  await clusterctlText(holder, ['member', 'tag', 'node-b', 'site=east']);
  const { exitCode, stdout, stderr } = await configure({ partitions: [main, fast] }, '--yes');
  assert.equal(exitCode, 0, `${stdout}${stderr}`);
  assert.equal(stdout, 'partition fast is new: machines with site=east, time limit 60, PriorityTier=10\n');
  const shown = ['sinfo', '--noheader', '--partition', 'fast', '--format', '%N %l'];
  await untilShown(holder, shown, /^node-b 1:00:00$/m);
  assert.equal((await exec(holder, ['srun', '-p', 'fast', '--mem=10', 'hostname'])).trim(), 'node-b');
  await clusterctlText(holder, ['member', 'tag', 'node-a', 'site=east']);
  await untilShown(holder, shown, /^node-(\[a-b\]|a,node-b) 1:00:00$/m);
  assert.equal((await exec(holder, ['srun', '-p', 'fast', '-N2', '--mem=10', 'true'])).trim(), '');
});

test('settings that SLURM cannot use are rejected with the reason', async () => {
  for (const [settings, reason] of [
    [
      { partitions: [main, fast], extra: ['FooBar=1'] },
      /SLURM rejected these settings: .*unrecognized key: FooBar/,
    ],
    [
      { partitions: [main, { ...fast, options: { PriorityTier: 'high' } }] },
      /SLURM rejected these settings: .*PriorityTier/i,
    ],
    [
      { partitions: [main], extra: ['SlurmUser=root'] },
      /SlurmUser is managed by ClusterOS and cannot be set/,
    ],
    // With these, the daemons would exit at their next start.
    [{ partitions: [main], extra: ['TopologyPlugin=topology/tree'] }, /needs \/etc\/slurm\/topology\.conf/],
    [
      { partitions: [main], extra: ['JobContainerType=job_container/tmpfs'] },
      /PrologFlags=Contain is required/,
    ],
  ] as const) {
    const { exitCode, stderr } = await configure(settings, '--yes');
    assert.equal(exitCode, 2, stderr);
    assert.match(stderr, reason);
  }
});

test('if slurmctld does not start with new settings, the problem is reported, and the old settings stay in use', async () => {
  const settings = { partitions: [main, fast], extra: ['PriorityType=priority/none'] };
  const { exitCode, stderr } = await configure(settings, '--yes');
  assert.equal(exitCode, 6, stderr);
  assert.match(stderr, /The settings have been saved, but are not in use yet\.\n.*slurmctld rejected/);
  assert.equal((await exec(holder, ['srun', '-p', 'fast', '--mem=10', 'hostname'])).trim().length, 6);
  assert.match(
    (await holder.run(['clusterctl', 'status'])).stdout,
    /^slurm .*rejected the latest settings \(.+\)/m,
  );
  const back = await configure({ partitions: [main, fast] }, '--yes');
  assert.equal(back.exitCode, 0, back.stderr);
});

test('a partition with a running job is only removed after a confirmation', async () => {
  const job = await submit(holder, 'sleep 300', '--mem', '10', '-p', 'fast');
  await untilJob(holder, job, /JobState=RUNNING/, 20_000);
  const refused = await configure({ partitions: [main] });
  assert.match(
    refused.stderr,
    /This will terminate 1 job in partition fast, which is being removed.\nerror: confirmation required/,
  );
  const dry = await configure({ partitions: [main] }, '--dry-run');
  assert.equal(
    dry.stdout,
    'partition fast is removed\nthis will terminate 1 job in partition fast, which is being removed\n',
  );
  await exec(holder, ['scancel', job]);
  await waitFor(async () => !/JobState=(RUNNING|COMPLETING)/.test(await jobText(holder, job)), {
    timeoutMs: 30_000,
    what: 'the job to end',
  });
  assert.equal((await configure({ partitions: [main] }, '--yes')).exitCode, 0);
  assert.doesNotMatch(await exec(holder, ['sinfo', '--noheader', '--format', '%P']), /fast/);
});

test('local settings of a machine are used and preserved', async () => {
  const own = '# mine\nKillWait=17\n';
  holder.writeFile('/etc/slurm/local.conf', own);
  await untilShown(holder, ['scontrol', 'show', 'config'], /^KillWait +=? *17 sec/m);
  assert.equal(await exec(holder, ['cat', '/etc/slurm/local.conf']), own);
});

test('the job that ran during all changes was not restarted', async () => {
  assert.match(await jobText(holder, long), /JobState=RUNNING .*Restarts=0/);
  await exec(holder, ['scancel', long]);
  const short = await submit(holder, 'true', '--mem', '10');
  await untilEndedOnce(holder, short);
  assert.equal((await runAsUser(holder, ['srun', '--mem', '10', 'echo', 'fine'])).stdout, 'fine\n');
});
