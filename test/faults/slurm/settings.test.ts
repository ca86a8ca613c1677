// Tests SLURM settings with the real daemons: GPUs, default memory, partitions that select machines by tag, local settings of a machine,
// and settings that slurmctld rejects. A job is running during all changes.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctlProgram, clusterctlText, untilCluster } from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import { configureCommand } from '../../harness/configure.ts';
import type { Host } from '../../harness/lab/host.ts';
import { must } from '../../harness/lab/machine.ts';
import { missingForSlurm } from '../../harness/lab/requirements.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import { jobText, runAsUser, submit, untilEndedOnce, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForSlurm(), 300_000);
const cluster = new LabCluster({});
after(() => cluster.stop());

let holder: Host;
/** ID of a job that is running during all changes. */
let long = '';

/** Gives the host its own /dev, with two device files that look like GPUs. */
async function giveGpus(host: Host): Promise<void> {
  const script = `mkdir /run/dev && mount -t tmpfs -o mode=0755 tmpfs /run/dev && cd /run/dev &&
    cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty . && ln -s /proc/self/fd fd &&
    mkdir shm pts && mount -t tmpfs tmpfs shm && cp -a null nvidia0 && cp -a null nvidia1 && mount --rbind /run/dev /dev`;
  await must(host, ['sh', '-c', script]);
}

/** Gives the host its own /etc, so that it can have its own users. */
async function giveUsers(host: Host): Promise<void> {
  const script = `mkdir /run/etc /run/keep && cp -a /etc/. /run/etc &&
    for each in munge slurm clusteros; do mkdir /run/keep/$each && mount --bind /etc/$each /run/keep/$each || exit 1; done &&
    mount --bind /run/etc /etc &&
    for each in munge slurm clusteros; do mount --bind /run/keep/$each /etc/$each || exit 1; done`;
  await must(host, ['sh', '-c', script]);
}

async function configure(settings: object, ...flags: string[]) {
  const argv = configureCommand('slurm', settings, flags.join(' '), clusterctlProgram);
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

test('three hosts run SLURM, one of them with two GPUs', async () => {
  await cluster.start(3, async lab => {
    await giveGpus(lab.host('node-c'));
    for (const each of lab.hosts) await giveUsers(each);
  });
  const host = cluster.lab.host('node-a');
  await untilCluster(host, 130, 'members=3', 'healthy');
  holder = cluster.lab.host(await controllerSeenBy(host));
  long = await submit(holder, 'sleep 600', '--mem', '10', '-w', 'node-b');
});

test('a job gets the number of GPUs that it has requested', async () => {
  const shown = await must(holder, ['sinfo', '--noheader', '--Node', '--format', '%N %G']);
  assert.match(shown, /node-c gpu:nvidia:2/);
  const script = 'echo $(hostname) $CUDA_VISIBLE_DEVICES';
  const ask = (gres: string) => must(holder, ['srun', '--mem=10', `--gres=${gres}`, 'sh', '-c', script]);
  assert.equal((await ask('gpu:1')).trim(), 'node-c 0');
  assert.equal((await ask('gpu:nvidia:2')).trim(), 'node-c 0,1');
});

test('if the device file of a GPU disappears, SLURM stops using the GPU, and slurmd keeps working', async () => {
  const host = cluster.lab.host('node-c');
  await must(host, ['rm', '/dev/nvidia1']);
  const nodes = ['sinfo', '--noheader', '--Node', '--format', '%N %G %t'];
  await untilShown(holder, nodes, /node-c gpu:nvidia:1 idle/);
  assert.match(await must(holder, ['srun', '--mem=10', '--gres=gpu:1', 'hostname']), /^node-c$/m);
  await must(host, ['cp', '-a', '/dev/null', '/dev/nvidia1']);
  await untilShown(holder, nodes, /node-c gpu:nvidia:2 idle/);
});

test('a job without a memory request leaves memory for other jobs', async () => {
  const one = await submit(holder, 'sleep 30', '-w', 'node-a', '-c', '1');
  const other = await submit(holder, 'sleep 30', '-w', 'node-a', '-c', '1');
  for (const job of [one, other]) await untilJob(holder, job, /JobState=RUNNING/, 20_000);
  await must(holder, ['scancel', one, other]);
});

test('a partition contains all machines with its tags, even after the tags have changed', async () => {
  await clusterctlText(holder, ['member', 'tag', 'node-b', 'site=east']);
  const { exitCode, stdout, stderr } = await configure({ partitions: [main, fast] }, '--yes');
  assert.equal(exitCode, 0, `${stdout}${stderr}`);
  assert.equal(stdout, 'partition fast is new: machines with site=east, time limit 60, PriorityTier=10\n');
  const shown = ['sinfo', '--noheader', '--partition', 'fast', '--format', '%N %l'];
  await untilShown(holder, shown, /^node-b 1:00:00$/m);
  assert.equal((await must(holder, ['srun', '-p', 'fast', '--mem=10', 'hostname'])).trim(), 'node-b');
  await clusterctlText(holder, ['member', 'tag', 'node-a', 'site=east']);
  await untilShown(holder, shown, /^node-(\[a-b\]|a,node-b) 1:00:00$/m);
  assert.equal((await must(holder, ['srun', '-p', 'fast', '-N2', '--mem=10', 'true'])).trim(), '');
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
    // Without these files, the daemons would exit at their next start.
    [{ partitions: [main], extra: ['TopologyPlugin=topology/tree'] }, /needs \/etc\/slurm\/topology\.conf/],
    [
      { partitions: [main], extra: ['JobContainerType=job_container/tmpfs'] },
      /needs \/etc\/slurm\/job_container\.conf/,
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
  assert.equal((await must(holder, ['srun', '-p', 'fast', '--mem=10', 'hostname'])).trim().length, 6);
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
  await must(holder, ['scancel', job]);
  await waitFor(async () => !/JobState=(RUNNING|COMPLETING)/.test(await jobText(holder, job)), {
    timeoutMs: 30_000,
    what: 'the job to end',
  });
  assert.equal((await configure({ partitions: [main] }, '--yes')).exitCode, 0);
  assert.doesNotMatch(await must(holder, ['sinfo', '--noheader', '--format', '%P']), /fast/);
});

test('local settings of a machine are used and preserved', async () => {
  const own = '# mine\nKillWait=17\n';
  holder.writeFile('/etc/slurm/local.conf', own);
  await untilShown(holder, ['scontrol', 'show', 'config'], /^KillWait +=? *17 sec/m);
  assert.equal(await must(holder, ['cat', '/etc/slurm/local.conf']), own);
});

test('the job that ran during all changes was not restarted', async () => {
  assert.match(await jobText(holder, long), /JobState=RUNNING .*Restarts=0/);
  await must(holder, ['scancel', long]);
  const short = await submit(holder, 'true', '--mem', '10');
  await untilEndedOnce(holder, short);
  assert.equal((await runAsUser(holder, ['srun', '--mem', '10', 'echo', 'fine'])).stdout, 'fine\n');
});
