// The leader joins all members to the real k3s. One command drains a member in Kubernetes and in SLURM, and another resumes it.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { attempt, untilOutput } from '../harness/cluster/observe.ts';
import { Guide, shellOn } from '../harness/guide.ts';
import { asRoot, joinCluster, journey, newLab, waitForHealthy } from '../harness/journey.ts';
import { missingK3sPackage, publishK3s } from '../harness/k3s/package.ts';
import type { Host } from '../harness/lab/host.ts';
import { missingForFleet, Site } from '../harness/release/site.ts';

const step = journey(missingForFleet() ?? missingK3sPackage());
const guide = new Guide('e2e/3-kubernetes.test.ts');
let site: Site;
let a: Host;
let d: Host;
after(() => site?.stop());

const kubectl = (args: string) => asRoot(a, `k3s kubectl ${args}`);
const nodes = async () =>
  (await kubectl("get nodes --no-headers | awk '{ print $1, $2, $3 }'")).trim().split('\n');
const servers = ['a', 'b', 'c'].map(letter => `node-${letter} Ready control-plane,etcd`);

/** Creates a pod that the scheduler may place only on node-d. */
async function placePod(name: string): Promise<void> {
  const spec = { nodeSelector: { 'kubernetes.io/hostname': d.name } };
  await kubectl(`run ${name} --image=busybox --overrides='${JSON.stringify({ spec })}'`);
  await kubectl(`wait --for=condition=PodScheduled --timeout=2m pod/${name}`);
}

step('one command joins the present members to Kubernetes', async () => {
  const lab = await newLab(4);
  [a, d] = [lab.host('node-a'), lab.host('node-d')];
  site = new Site(a.ip);
  publishK3s(site, lab.hosts);
  await site.serve(a);
  for (const host of lab.hosts) site.useAsMirror(host);
  await guide.follow('clusterctl k3s enable', shellOn(a, '/root'));
  guide.assertFinished();
  await waitForHealthy(a);
  assert.deepEqual(await nodes(), servers);
});

step('a later member joins as a worker', async () => {
  await joinCluster(d, a);
  await waitForHealthy(a);
  assert.deepEqual(await nodes(), [...servers, 'node-d Ready <none>']);
});

step('a drain waits for jobs and pods, and lists those that are still running at the deadline', async () => {
  await placePod('lone');
  const job = (await asRoot(a, "sbatch --parsable -w node-d -o /dev/null --wrap 'sleep 1000'")).trim();
  await untilOutput(a, `squeue -h -j ${job} -o %T`, /RUNNING/);
  const { exitCode, text } = await attempt(
    a,
    "clusterctl member drain node-d --reason 'new fans' --deadline 20s",
  );
  assert.equal(exitCode, 7, text);
  assert.match(text, new RegExp(`SLURM job ${job} \\(root\\).* still running`));
  assert.match(text, /k3s pods are still on the node: .*default\/lone/);
  assert.equal(await asRoot(a, "sinfo -h -n node-d -o '%T %E'"), 'draining ClusterOS: new fans\n');
  assert.deepEqual(await nodes(), [...servers, 'node-d Ready,SchedulingDisabled <none>']);
  assert.match(await kubectl('get node node-d -o yaml'), /clusteros.io\/drain: new fans/);
});

step('with --requeue, jobs and pods leave the member', async () => {
  await asRoot(a, "clusterctl member drain node-d --reason 'new fans' --requeue");
  assert.equal(await kubectl('get pods -o name'), '');
  assert.equal(await asRoot(a, 'squeue -h -o %T; scancel --user=root'), 'PENDING\n');
});

step('a resumed member gets jobs and pods again', async () => {
  await asRoot(a, 'clusterctl member resume node-d');
  await waitForHealthy(a);
  assert.deepEqual(await nodes(), [...servers, 'node-d Ready <none>']);
  assert.doesNotMatch(await asRoot(a, 'sinfo -h -n node-d -o %T'), /drain/);
  await placePod('next');
  assert.equal(await asRoot(a, 'srun -w node-d hostname'), 'node-d\n');
});

step('"doctor test" runs a pod, and deletes it', async () => {
  const { text } = await attempt(a, 'clusterctl doctor test');
  assert.match(text, /^pod +- +passed +Running node-/m);
  await untilOutput(a, 'k3s kubectl get pods -o name | grep -c doctor-test', /^0/);
});
