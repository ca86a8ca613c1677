// The leader joins all members to the real k3s. One command drains a member in Kubernetes and in SLURM, and another resumes it.
// The servers simulate their containers. The worker has its own kernel, and runs a user's real pod.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { covers, podIds } from '../../src/model/subordinate-ids.ts';
import { attempt, untilOutput } from '../harness/cluster/observe.ts';
import { bareLab, startCluster } from '../harness/cluster/start.ts';
import { followDocs, shellOn } from '../harness/guide.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../harness/journey.ts';
import { imageArchive } from '../harness/k3s/images.ts';
import { missingRealK3s, publishK3s, publishRealK3s } from '../harness/k3s/package.ts';
import { claim, creating, Login, pod, podWith } from '../harness/k3s/people.ts';
import { missingForKernel } from '../harness/kernel/build.ts';
import type { Host } from '../harness/lab/host.ts';
import { missingForFleet, Site } from '../harness/release/site.ts';

const step = journey(missingForFleet() ?? missingForKernel() ?? missingRealK3s());
let site: Site;
let a: Host;
let d: Host;
after(() => site?.stop());

const kubectl = (args: string) => asRoot(a, `k3s kubectl ${args}`);
const nodes = async () =>
  (await kubectl("get nodes --no-headers | awk '{ print $1, $2, $3 }'")).trim().split('\n');
const servers = ['a', 'b', 'c'].map(letter => `node-${letter} Ready control-plane,etcd`);

const onWorker = { nodeSelector: { 'kubernetes.io/hostname': 'node-d' } };

/** Creates a pod that the scheduler may place only on node-d. */
async function placePod(name: string): Promise<void> {
  const spec = { ...onWorker, terminationGracePeriodSeconds: 1 };
  await kubectl(`run ${name} --image=busybox:stable --overrides='${JSON.stringify({ spec })}' -- sleep 1d`);
  await kubectl(`wait --for=condition=PodScheduled --timeout=2m pod/${name}`);
}

step('one command joins the present members to Kubernetes', async () => {
  const lab = await startCluster({ ...bareLab, hosts: 4, ownKernels: { skips: 3 } });
  [a, d] = [lab.host('node-a'), lab.host('node-d')];
  site = new Site(a.ip);
  const members = lab.hosts.slice(0, 3);
  publishK3s(site, members);
  const prepare = await publishRealK3s(site, ['busybox:stable', 'nginx:stable', 'thief:1']);
  await site.serve(a);
  for (const host of members) site.useAsMirror(host);
  await prepare(d);
  await followDocs('clusterctl k3s enable', shellOn(a, '/root'));
  await waitForHealthy(a);
  assert.deepEqual(await nodes(), servers);
});

step('a later member joins as a worker', async () => {
  await joinCluster(d, a);
  await waitForHealthy(a);
  assert.deepEqual(await nodes(), [...servers, 'node-d Ready <none>']);
});

step('a user runs a web server in her namespace, and gets no more than her login has', async () => {
  await asRoot(a, 'clusterctl user add ada');
  const ada = new Login(a, 'ada');
  await ada.run(creating(pod('web', onWorker, { image: 'nginx:stable', command: undefined })));
  const port = await ada.run(`kubectl label pod web app=web >/dev/null
kubectl expose pod web --port=80 --type=NodePort -o jsonpath='{..nodePort}'`);
  await ada.until(`curl -s --max-time 3 ${d.ip}:${port}`, /Welcome to nginx/);
  assert.match(await ada.run('clusterctl top'), /^ada\/web +ada +Running +0 +node-d$/m);
  const knock = `for port in 2379 6443 7443 10250; do nc -w 2 ${a.ip} $port -e true && echo $port & done 2>/dev/null; wait`;
  assert.equal(await ada.run(`kubectl exec web -- sh -c '${knock}'`), '6443\n');
  await ada.refused(
    creating(pod('root', { volumes: [{ name: 'all', hostPath: { path: '/' } }] })),
    /PodSecurity/,
  );
});

step('root in a pod is nobody on the machine, and no login can reach it or its local volume', async () => {
  const [ada, her] = [new Login(a, 'ada'), new Login(d, 'ada')];
  const inPod = (script: string) => `kubectl exec shell -- sh -ec '${script}'`;
  const volumes = '/var/lib/rancher/k3s/storage';
  await her.refused(`ls ${volumes}`, /Permission denied/);
  // On a server, the provisioner would be simulated.
  const patch = JSON.stringify({ spec: { template: { spec: onWorker } } });
  await kubectl(`-n kube-system patch deployment local-path-provisioner -p '${patch}'`);
  await ada.run(creating(claim('local', { storageClassName: 'local-path' })));
  await ada.run(creating(podWith('shell', ['local'], onWorker, { command: ['sleep', '2d'] })));
  await ada.until(inPod('id -u; /usr/bin/setpriv --reuid=20000 id -u'), /^0\n20000\n$/);
  await ada.run(creating(pod('thief', onWorker, { image: 'thief:1', command: ['sleep', '3d'] })));
  await ada.until('kubectl exec thief -- id -u', /^20000$/m);
  for (const days of ['2d', '3d']) {
    const [pid, uid] = (await asRoot(d, `ps -o pid=,uid:10= $(pgrep -fx 'sleep ${days}') | xargs`)).split(
      ' ',
    );
    assert.ok(covers(podIds, Number(uid)), `the pod has the UID ${uid}`);
    // /proc hides exactly the processes that she may not enter.
    await her.refused(`ls /proc/${pid}/root/`, /No such file/);
  }
  for (const script of ['mknod /disk b 98 0', 'arping -c 1 10.42.0.1'])
    await ada.refused(inPod(script), /not permitted/);
  await ada.run(inPod('cp /usr/bin/setpriv /local; chmod 4755 /local/setpriv'));
  // Even a login that has the folder open gains nothing.
  const inVolume = (script: string) => asRoot(d, `cd ${volumes}/ada/local/*; ${script}`);
  assert.equal(await inVolume('stat -c "%U %a" setpriv'), 'root 4755\n');
  assert.match(await inVolume('setpriv --reuid=ada sh -c "./setpriv --dump"'), /^euid: 20000$/m);
  assert.match(
    await kubectl("get pv -o jsonpath='{..hostPath.path}'"),
    /storage\/ada\/local\/pvc-/,
    'the kubelet would apply fsGroup',
  );
  d.writeFile('/root/disk.tar', readFileSync(imageArchive('disk:1')));
  await new Login(d, 'root').refused('k3s ctr images import --local=false disk.tar', /not permitted/);
  assert.doesNotMatch(await asRoot(d, 'k3s ctr plugins list'), /restart/, "it obeys an image's labels");
  await ada.run('kubectl delete pods --all');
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
  assert.match(text, /k3s pods are still on the machine: .*default\/lone/);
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
