// Tests that members get no new jobs after they have been drained, lost power, or been removed.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctlText, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { controllerSeenBy, untilStandbys } from '../../harness/slurm/slurm-controller.ts';
import { jobText, runAsUser, submit, untilEndedOnce, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices(), 300_000);
const cluster = new ServiceCluster();
after(() => cluster.stop());

const names = ['node-a', 'node-b', 'node-c', 'node-d'];
const slurmSays = async (on: Host, node: string) =>
  (await on.run(['scontrol', '-o', 'show', 'node', node], { timeoutMs: 15_000 })).stdout;
const untilSlurmSays = (on: Host, node: string, pattern: RegExp) => {
  let last = '';
  return waitFor(
    async () => {
      last = await slurmSays(on, node);
      return pattern.test(last);
    },
    { timeoutMs: 60_000, what: `SLURM to report ${pattern} for ${node}`, explain: () => last },
  );
};

/** Returns a member that is neither the controller nor `except`. */
async function aWorker(except: string): Promise<Host> {
  const holder = await controllerSeenBy(cluster.lab.host(names.find(name => name !== except) ?? ''));
  const name = names.find(each => each !== holder && each !== except);
  return cluster.lab.host(name ?? '');
}

test('four hosts run SLURM', async () => {
  await cluster.start(names.length);
  const host = cluster.lab.host('node-d');
  await untilCluster(host, 130, 'members=4', 'healthy');
});

test('draining the controller first moves its role to another member', async () => {
  const { first } = cluster;
  const former = await controllerSeenBy(first);
  const other = cluster.lab.host(names.find(name => name !== former) ?? '');
  await untilStandbys(other);
  const drain = ['clusterctl', 'member', 'drain', former, '--timeout', '20s'];
  const { stdout, stderr } = await other.run(drain, { timeoutMs: 90_000 });
  assert.match(stdout, /is drained/, stderr);
  assert.notEqual(await controllerSeenBy(other), former, 'the drained machine is still the controller');
  await clusterctlText(other, ['member', 'resume', former]);
  await untilSlurmSays(other, former, /State=IDLE\+DYNAMIC_NORM /);
});

test("a drain's deadline requeues the last task of an array, but not those that have ended", async () => {
  const worker = await aWorker('node-d');
  const other = cluster.lab.host('node-d');
  const array = await submit(
    other,
    '[ $SLURM_ARRAY_TASK_ID = 1 ] || sleep 1000',
    '-a',
    '1-2',
    '--mem=20',
    '-w',
    worker.name,
  );
  await untilEndedOnce(other, `${array}_1`);
  await untilJob(other, `${array}_2`, /JobState=RUNNING /);
  await clusterctlText(other, ['member', 'drain', worker.name, '--deadline', '1s', '--requeue', '--no-wait']);
  await untilJob(other, `${array}_2`, /JobState=PENDING .*Restarts=1 /);
  assert.match(await jobText(other, `${array}_1`), /JobState=COMPLETED .*Restarts=0 /);
  await runAsUser(other, ['scancel', array]);
  await clusterctlText(other, ['member', 'resume', worker.name]);
  await untilSlurmSays(other, worker.name, /State=IDLE\+DYNAMIC_NORM /);
});

test('a dead member gets no jobs until it returns', async () => {
  const worker = await aWorker('node-d');
  const other = cluster.lab.host('node-d');
  await cluster.lab.powerOff(worker.name);
  await untilSlurmSays(other, worker.name, /DRAIN.* Reason=ClusterOS: the machine is dead /);
  const srun = await runAsUser(other, ['srun', '-N3', 'hostname'], { timeoutMs: 60_000 });
  assert.equal(srun.exitCode, 0, srun.stderr);
  assert.doesNotMatch(srun.stdout, new RegExp(worker.name));
  await cluster.lab.powerOn(worker.name);
  await cluster.restart(worker.name);
  await untilSlurmSays(other, worker.name, /State=IDLE\+DYNAMIC_NORM /);
  const back = await runAsUser(other, ['srun', '-w', worker.name, 'hostname'], { timeoutMs: 60_000 });
  assert.equal(back.stdout.trim(), worker.name, back.stderr);
});

test('removing a member removes its SLURM node, files and daemons, and requeues its job', async () => {
  const worker = await aWorker('node-d');
  const other = cluster.lab.host('node-d');
  const job = await submit(other, 'sleep 1000', '-x', 'node-d', '-w', worker.name);
  await untilJob(other, job, new RegExp(`JobState=RUNNING .* NodeList=${worker.name} `));
  await runAsUser(other, ['scontrol', 'update', `jobid=${job}`, 'reqnodelist=']);
  // After a reconfiguration, Debian 13's slurmd has another process name.
  await worker.run(['pkill', '-HUP', '-x', 'slurmd']);
  const agent = cluster.agentOn(worker.name);
  await clusterctlText(other, ['member', 'remove', worker.name, '--force', '--yes'], 40_000);
  const { exitCode } = await agent.child.exited;
  assert.equal(exitCode, 4, 'the agent did not exit with the code for a removed machine');
  await waitFor(async () => /not found/.test(await nodeOrError(other, worker.name)), {
    timeoutMs: 60_000,
    what: 'SLURM to remove the node',
  });
  for (const program of ['slurmd', 'slurmd-wlm', 'slurmctld', 'munged', 'slurmstepd'])
    assert.equal((await worker.run(['pgrep', '-x', program])).exitCode, 1, program);
  for (const file of ['/etc/slurm/slurm.conf', '/etc/slurm/clusteros-slurmctld.conf'])
    assert.equal((await worker.run(['test', '-e', file])).exitCode, 1, file);
  const [own, former] = [worker, other].map(host => host.readFile('/etc/munge/munge.key'));
  assert.ok(own !== former, "the machine has kept the cluster's munge key");
  assert.match(await jobText(other, job), / (JobState=PENDING|Restarts=1) /);
});

async function nodeOrError(on: Host, node: string): Promise<string> {
  const { stdout, stderr } = await on.run(['scontrol', '-o', 'show', 'node', node], { timeoutMs: 15_000 });
  return stdout + stderr;
}
