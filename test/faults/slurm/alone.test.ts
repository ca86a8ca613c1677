// Tests SLURM on a single machine, which is how every cluster starts.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctlText, untilCluster } from '../../harness/agents/agent-host.ts';
import { missingForServices, ServiceCluster } from '../../harness/agents/service-cluster.ts';
import {
  endJob,
  jobText,
  runUntilEnded,
  submit,
  untilDraining,
  untilEndedOnce,
  untilJob,
} from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForServices(), 120_000);
const cluster = new ServiceCluster();
after(() => cluster.stop());

test('a single machine runs all of SLURM', async () => {
  await cluster.start(1);
  const host = cluster.lab.host('node-a');
  await untilCluster(host, 60, 'healthy');
  const { exitCode, stdout, stderr } = await host.run(['srun', 'hostname'], { timeoutMs: 30_000 });
  assert.equal(exitCode, 0, stderr);
  assert.equal(stdout.trim(), 'node-a');
});

test('restarting the agent stops neither slurmctld nor a running job', async () => {
  const host = cluster.lab.host('node-a');
  const controller = async () => (await host.run(['pgrep', '--exact', 'slurmctld'])).stdout;
  const job = await submit(host, runUntilEnded);
  await untilJob(host, job, /JobState=RUNNING/);
  const before = await controller();
  assert.notEqual(before, '');
  await cluster.agentOn('node-a').stop();
  await cluster.restart('node-a');
  await untilCluster(host, 60, 'healthy');
  assert.equal(await controller(), before);
  endJob([host], job);
  await untilEndedOnce(host, job);
});

test('draining the only machine waits for its job, but not for the controller to move', async () => {
  const host = cluster.lab.host('node-a');
  const job = await submit(host, runUntilEnded);
  await untilJob(host, job, /JobState=RUNNING/);
  const drain = ['member', 'drain', 'node-a', '--deadline', '60s'];
  const drainAndCheck = async () => {
    assert.match(await clusterctlText(host, drain, 70_000), /node-a is drained/);
    assert.match(await jobText(host, job), /JobState=COMPLETED/);
  };
  await Promise.all([drainAndCheck(), untilDraining(host, 'node-a', job).then(() => endJob([host], job))]);
});
