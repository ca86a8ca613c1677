// The real SLURM and the real k3s divide the same machines. The containers are simulated, so vm/disk/shares.test.ts checks the enforcement.
import assert from 'node:assert/strict';
import { availableParallelism, totalmem } from 'node:os';
import { after } from 'node:test';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { K3sCluster, kubectl, untilRoles } from '../../harness/k3s/k3s-cluster.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { jobText, submit, untilJob } from '../../harness/slurm/slurm-queue.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForK3s() ?? missingForServices(), 900_000);
const cluster = new K3sCluster({});
after(() => cluster.stop());

const samples = new Set<string>();
/** What both schedulers offer together at the start. */
let poolMib = totalmem() / 2 ** 20;

/** Reads what both schedulers offer on node-a. SLURM is read before and after, so that both values belong to one moment. */
async function offers() {
  const slurm = async () => {
    const { stdout } = await cluster.first.run(['scontrol', '-o', 'show', 'node', 'node-a']);
    return (/CPUEfctv=(\d+).*RealMemory=(\d+)/.exec(stdout) ?? [0, 0, 0]).slice(1).map(Number);
  };
  const before = await slurm();
  const node = await kubectl(cluster.first, ['get', 'node', 'node-a', '-o', 'json']).catch(() => undefined);
  const [jobCores = 0, jobMib = 0] = before;
  if (node === undefined || `${before}` !== `${await slurm()}`) return undefined;
  const { cpu, memory } = JSON.parse(node).status.allocatable;
  const podMib = Math.floor(Number.parseInt(memory, 10) * 1024 ** ('KMG'.indexOf(memory.at(-2)) - 1));
  const isOverbooked = jobMib + podMib > poolMib || jobCores + Number(cpu) > availableParallelism();
  samples.add(
    `${isOverbooked ? 'OVERBOOKED ' : ''}jobs ${jobCores} cores ${jobMib} MiB, pods ${cpu} cores ${podMib} MiB`,
  );
  return { jobMib, podMib };
}

const untilOffers = (podMib: number) =>
  waitFor(
    async () => JSON.stringify(await offers()) === JSON.stringify({ jobMib: poolMib - podMib, podMib }),
    {
      what: `pods to have ${podMib} MiB, and jobs the rest`,
      timeoutMs: 600_000,
      explain: () => [...samples].join('\n'),
    },
  );

const untilKube = (args: string, pattern: RegExp) =>
  untilOutput(cluster.first, `k3s kubectl ${args}`, pattern);
let job: string;

test('a job has all the memory that it can get, so a large pod waits', async () => {
  await cluster.start(1, async ({ hosts }) => {
    for (const host of hosts)
      await exec(host, ['install', '-D', '/bin/true', '/usr/bin/nvidia-container-runtime']);
  });
  await untilRoles(cluster.first, { server: 1, agent: 0 });
  const { jobMib, podMib } = await waitFor(offers, { what: 'both offers', timeoutMs: 60_000 });
  assert.equal(podMib, 1024);
  poolMib = jobMib + podMib;
  job = await submit(cluster.first, 'sleep 1000', '--mem=0');
  await untilJob(cluster.first, job, /JobState=RUNNING/, 30_000);
  const spec = {
    containers: [{ name: 'big', image: 'busybox', resources: { requests: { memory: '6Gi' } } }],
  };
  await untilKube(`run big --image=busybox --overrides='${JSON.stringify({ spec })}'`, /created/);
  await untilKube('describe pod big', /Insufficient memory/);
});

test('a larger share reaches the pods only after the job has ended', async () => {
  const shell = shellOn(cluster.first, '/root');
  const output = await followDocs('Divide machines between jobs and pods', shell, {
    values: { atlas: 'node-a' },
  });
  assert.match(output, /^shares +system: \d+ MiB\n +logins: \d+ MiB\n +pods: \d cores?, 8192 MiB\n +jobs: /m);
  await untilOutput(
    cluster.first,
    `clusterctl status`,
    /node-a is draining: its cores, memory or GPUs change/,
  );
  await untilOffers(1024);
  assert.match(await jobText(cluster.first, job), /JobState=RUNNING/);
  await exec(cluster.first, ['scancel', job]);
  await untilOffers(8192);
  await untilKube('get pod big', /Running/);
  await untilKube('get pods -n kube-system', /nvidia-device-plugin.*Running/);
});

/** Keeps the old size of the node in the API, as on a busy machine, where kubelet admits its pods before it has posted the new size. */
const frozenSize = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: frozen-size }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [''], apiVersions: [v1], operations: [UPDATE], resources: [nodes/status] }]
  validations: [{ expression: object.status.allocatable.memory == oldObject.status.allocatable.memory }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: frozen-size }
spec: { policyName: frozen-size, validationActions: [Deny] }
`;

test('the share returns to the jobs, and the offers never added up to more than the machine has', async t => {
  cluster.first.writeFile('/run/frozen-size.yaml', frozenSize);
  await kubectl(cluster.first, ['apply', '-f', '/run/frozen-size.yaml']);
  await exec(cluster.first, ['clusterctl', 'member', 'share', 'reset', '--tag', 'use=serving', '--yes']);
  for (const line of ['frozen-size.*denied', 'AddContainer.*default/big'])
    await untilOutput(cluster.first, `journalctl --unit=k3s | grep -c '${line}'`, /^[1-9]/);
  await untilKube('delete -f /run/frozen-size.yaml', /deleted/);
  await untilOffers(1024);
  await untilKube('get pod big', /OutOfmemory/);
  await untilKube('get pods -n kube-system -l app=clusteros-nvidia-device-plugin', /No resources/);
  t.diagnostic([...samples].join('\n'));
  assert.doesNotMatch([...samples].join('\n'), /OVERBOOKED/);
});
