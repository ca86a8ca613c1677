// Recovers a cluster after the loss of two of its three machines, while jobs are running on the third. SLURM must then continue
// automatically.
import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync } from 'node:fs';
import { after } from 'node:test';
import { untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import {
  endJob,
  queueKept,
  runUntilEnded,
  submit,
  untilEndedOnce,
  untilJob,
} from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices(), 400_000);
const cluster = new ServiceCluster();
after(() => cluster.stop());

const controllerLog = '/var/log/slurm/slurmctld.log';
const jobState = '/var/lib/slurm/slurmctld/job_state';
/** The machine that is left after the first test. */
let remaining: Host | undefined;

async function everything(host: Host): Promise<string> {
  const script = `squeue; sinfo -R; scontrol -o show job; tail -n 60 ${controllerLog}`;
  return (await host.run(['sh', '-c', script])).stdout;
}

/** Waits until SLURM accepts jobs for the node, which is neither drained nor reserved. */
async function untilUsable(host: Host): Promise<void> {
  const argv = ['sinfo', '-h', '-N', '-n', host.name, '-o', '%t'];
  await waitFor(async () => /^(idle|mix)/.test((await host.run(argv)).stdout), {
    what: `${host.name} to accept jobs`,
    explain: () => everything(host),
  });
}

test('after `node-agent recover`, the remaining machine runs SLURM and its jobs continue', async () => {
  await cluster.start(3);
  const { first } = cluster;
  await untilCluster(first, 130, 'members=3', 'healthy');
  const former = await controllerSeenBy(first);
  const [left, other] = cluster.hosts.filter(({ name }) => name !== former);
  assert.ok(left && other);

  const long = await submit(left, runUntilEnded, '--mem', '10', '-w', left.name);
  await untilJob(left, long, /JobState=RUNNING/);
  // The remaining machine later gets back a copy of the queue in which this job is still pending. So the new controller does not know that
  // the job is running.
  const recent = await submit(left, runUntilEnded, '--mem', '10', '-w', left.name, '--begin', 'now+30');
  await queueKept(cluster.lab.host(former), recent, 2);
  const copies = left.outside(`${left.paths.dataDir}/copies`);
  cpSync(copies, `${copies}.old`, { recursive: true });
  await untilJob(left, recent, /JobState=RUNNING/, 60_000);
  await Promise.all([cluster.lab.powerOff(former), cluster.lab.powerOff(other.name)]);

  const agent = cluster.agentOn(left.name);
  agent.kill('SIGTERM');
  await agent.child.exited;
  rmSync(copies, { recursive: true });
  renameSync(`${copies}.old`, copies);
  const argv = ['node-agent', 'recover', '--from-this-node', '--config', left.paths.config, '--yes'];
  const recovered = await left.run(argv, { timeoutMs: 20_000 });
  assert.equal(recovered.exitCode, 0, recovered.stderr);
  await cluster.restart(left.name);
  remaining = left;
  const all = () => everything(left);
  await waitFor(async () => (await left.run(['timeout', '5', 'squeue', '-h'])).exitCode === 0, {
    timeoutMs: 90_000,
    what: 'SLURM to respond',
    explain: () => cluster.agentOn(left.name).logTail(30),
  });
  const next = await submit(left, 'true', '--mem', '10', '-w', left.name);
  // Wait for the second run of the job, because its first run must last until the new controller aborts it.
  await untilJob(left, recent, /JobState=RUNNING/, 90_000, all);
  for (const job of [long, recent]) endJob([left], job);
  for (const job of [next, long]) await untilEndedOnce(left, job, 120_000, all);
  await untilEndedOnce(left, recent, 90_000, all);
  const log = left.readFile(controllerLog);
  const secondOf = (text: string) =>
    Date.parse(new RegExp(`\\[(\\S+)\\.\\d+\\] .*${text} `).exec(log)?.[1] ?? '');
  // SLURM fails a job that starts in the same second in which its first run was aborted.
  assert.ok(
    secondOf(`Registered PENDING JobId=${recent}`) < secondOf(`(Started|Allocate) JobId=${recent}`),
    log,
  );
  await untilUsable(left);
});

test('a job that starts a second time before its node has registered is requeued, and the node stays usable', async () => {
  const left = remaining;
  assert.ok(left, 'the cluster was not recovered');
  const agent = cluster.agentOn(left.name);
  const shell = async (script: string) => {
    const { exitCode, stderr } = await left.run(['sh', '-ec', script]);
    assert.equal(exitCode, 0, stderr);
  };
  const job = await submit(left, 'sleep 100', '--mem', '10', '--begin', 'now+30');
  await queueKept(left, job, 0);
  await shell(`cp -p ${jobState} /run/job_state`);
  await untilJob(left, job, /JobState=RUNNING/, 60_000);
  await waitFor(async () => (await left.run(['pgrep', '-fx', 'sleep 100'])).exitCode === 0, {
    what: 'the job to run on its machine',
  });
  agent.kill('SIGSTOP');
  await shell('kill -STOP $(cat /run/slurmd.pid); kill -KILL $(cat /run/slurmctld/slurmctld.pid)');
  await shell(`cp -p /run/job_state ${jobState}`);
  agent.kill('SIGCONT');
  await untilJob(left, job, /JobState=RUNNING/, 60_000, () => everything(left));
  await shell('kill -CONT $(cat /run/slurmd.pid)');
  // slurmctld waits 120 s before it starts a requeued job, until the credential of the first run has expired. The test does not wait that
  // long.
  await untilJob(left, job, /Reason=BeginTime .*Restarts=1/, 90_000, () => everything(left));
  await untilUsable(left);
});
