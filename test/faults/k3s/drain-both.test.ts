// Runs SLURM and Kubernetes on the same machines. A single `clusterctl member drain` must drain a member in both. Uses the real SLURM, and
// the real k3s with simulated containers.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { membersOn } from '../../harness/agents/agent-host.ts';
import { LabCluster } from '../../harness/agents/lab-cluster.ts';
import { ctl, done, k3sPath, kubectl, nodesOn, partsOn, untilRoles } from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForK3s, missingForSlurm } from '../../harness/lab/requirements.ts';
import { controllerSeenBy } from '../../harness/slurm/slurm-controller.ts';
import { jobText, runAsUser, submit, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForK3s() ?? missingForSlurm(), 900_000);
const cluster = new LabCluster({}, { PATH: k3sPath });
after(() => cluster.stop());

/** The member that is drained. It is neither the SLURM controller nor a k3s server. */
let worker: Host;
let server: Host;
let job: string;

const pod = (name: string) =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default' },
    spec: { nodeName: worker.name, containers: [{ name: 'main', image: 'busybox' }] },
  });
const podNames = async () =>
  JSON.parse(await kubectl(server, ['get', 'pods', '-o', 'json'])).items.map(
    (each: { readonly metadata: { readonly name: string } }) => each.metadata.name,
  );
/** Returns the worker's states in SLURM and Kubernetes, such as `slurm:drained`. */
async function fares(): Promise<readonly string[]> {
  const own = (await membersOn(cluster.first)).find(({ name }) => name === worker.name)?.services ?? [];
  return own
    .filter(({ service }) => service === 'slurm' || service === 'k3s')
    .map(({ service, state }) => `${service}:${state}`)
    .sort();
}

test('five machines run SLURM and Kubernetes at the same time', async () => {
  await cluster.start(5);
  await done(cluster.first, ['wait', '--for', 'healthy', '--timeout', '800s'], 810_000);
  await untilRoles(cluster.first, { server: 3, agent: 2 });
  const controller = await controllerSeenBy(cluster.first);
  const parts = await partsOn(cluster.first);
  const agent = parts.find(({ role, member }) => role === 'agent' && member !== controller);
  const coordinator = parts.find(({ role }) => role === 'coordinator');
  assert.ok(agent && coordinator);
  worker = cluster.lab.host(agent.member);
  server = cluster.lab.host(coordinator.member);
  assert.deepEqual(await fares(), ['k3s:ready', 'slurm:ready']);
});

test('draining a member waits for its jobs and pods, and lists those that are still running at the deadline', async () => {
  job = await submit(cluster.first, 'sleep 1000', '-w', worker.name);
  await untilJob(cluster.first, job, /JobState=RUNNING/);
  await runAsUser(cluster.first, ['scontrol', 'update', `jobid=${job}`, 'reqnodelist=']);
  const file = '/run/pod.json';
  server.writeFile(file, pod('lone'));
  await kubectl(server, ['apply', '-f', file]);
  await waitFor(async () => (await podNames()).includes('lone'), { what: 'the pod to be created' });

  const drain = ['member', 'drain', worker.name, '--reason', 'new fans'];
  const late = await ctl(cluster.first, [...drain, '--deadline', '20s'], 60_000);
  assert.equal(late.exitCode, 7, late.stderr);
  assert.match(late.stderr, new RegExp(`SLURM jobs? ${job} \\(games\\).* still running`));
  assert.match(late.stderr, /k3s pods are still on the node: .*default\/lone/);
  assert.deepEqual(await fares(), ['k3s:draining', 'slurm:draining']);
  const { stdout } = await cluster.first.run(['scontrol', '-o', 'show', 'node', worker.name]);
  assert.match(stdout, /State=\S*DRAIN.* Reason=ClusterOS: new fans /);
  const node = (await nodesOn(server)).find(({ metadata }) => metadata.name === worker.name);
  assert.equal(node?.spec.unschedulable, true);
  assert.equal(node?.metadata.annotations['clusteros.io/drain'], 'new fans');
});

test('with --requeue, jobs and pods leave the member, and SLURM and Kubernetes report it as drained', async () => {
  const said = await done(
    cluster.first,
    ['member', 'drain', worker.name, '--reason', 'new fans', '--requeue', '--timeout', '280s'],
    300_000,
  );
  assert.match(said, /is drained/);
  assert.deepEqual(await fares(), ['k3s:drained', 'slurm:drained']);
  assert.deepEqual(await podNames(), []);
  assert.doesNotMatch(
    await jobText(cluster.first, job),
    new RegExp(`JobState=RUNNING .* NodeList=${worker.name} `),
  );
});

test('a resumed member gets jobs and pods again', async () => {
  await done(cluster.first, ['member', 'resume', worker.name]);
  await waitFor(async () => (await fares()).join() === 'k3s:ready,slurm:ready', {
    what: 'SLURM and Kubernetes to be ready',
    timeoutMs: 120_000,
  });
  await waitFor(
    async () =>
      (await nodesOn(server)).find(({ metadata }) => metadata.name === worker.name)?.spec.unschedulable !==
      true,
    { what: 'the node to accept pods', timeoutMs: 120_000 },
  );
  const srun = await runAsUser(cluster.first, ['srun', '-w', worker.name, 'hostname'], { timeoutMs: 60_000 });
  assert.equal(srun.stdout.trim(), worker.name, srun.stderr);
  await runAsUser(cluster.first, ['scancel', job]);
});
