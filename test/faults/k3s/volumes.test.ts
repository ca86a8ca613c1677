// A Deployment with a ReadWriteOnce claim and the default strategy, in real containers on machines with their own kernels.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { secondsSince } from '../../harness/cluster/observe.ts';
import { initLine, startCluster, storageMachines } from '../../harness/cluster/start.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingRealK3s, publishRealK3s, withoutElections } from '../../harness/k3s/package.ts';
import { claim, creating, Login, object, podSpec } from '../../harness/k3s/people.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';

const step = journey(missingForKernel() ?? missingForFleet() ?? missingRealK3s(), 2_400_000);
let lab: Lab;
let site: Site;
let server: Host;
let victim: Host;
let root: Login;
let ada: Login;
after(() => site?.stop());

/** `cached` stays in the machine's cache. `log` has the machines in the order in which the server got their lines. */
const writer = `exec 3>>/data/cached.$HOSTNAME
while sleep 1; do echo $NODE >&3; done &
while sleep 1; do echo $NODE >>/data/log; done`;
const volume = '/cluster/.kubernetes/ada/data/*';
const pods = `kubectl get pods -o jsonpath='{range .items[*]}{.status.phase} {.spec.nodeName};{end}'`;
const untilOnly = (host: Host) => ada.until(pods, new RegExp(`^Running ${host.name};$`, 'm'));
/** Each machine whose turn it has been, and anything else that the log has. */
const turns = async () => (await root.run(`uniq ${volume}/log | xargs`)).trim();
const cachedOn = (host: Host) => root.run(`cat ${volume}/cached.* | grep -c ${host.name} || true`);

const preferring = (host: Host) => {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [host.name] }];
  const preferred = [{ weight: 100, preference: { matchExpressions } }];
  return { affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } } };
};

step('a Deployment writes to its claim', async () => {
  lab = await startCluster({ ...storageMachines, hosts: 4, ownKernels: { hosts: 3, memoryMib: 3072 } });
  const [first, standby, third, outside] = lab.hosts as [Host, Host, Host, Host];
  [server, victim] = [first, third];
  [root, ada] = [new Login(server, 'root'), new Login(server, 'ada')];
  site = new Site(outside.ip);
  const prepare = await publishRealK3s(site, ['busybox:stable']);
  await site.serve(outside);
  await Promise.all([server, standby, victim].map(prepare));
  withoutElections(server);
  await root.run(`${initLine}; clusterctl user add ada`);
  for (const host of [standby, victim]) await joinCluster(host, server);
  const settings = `.servers = 1 | .roles = { "node-b": "none", "node-c": "agent" } | .disable += ["coredns", "metrics-server"]`;
  await root.run(`clusterctl config show -o json | jq '.k3s |= (${settings})' >cluster.json
clusterctl config apply -f cluster.json --yes || test $? = 6; clusterctl k3s enable`);
  await root.until('clusterctl service show k3s | grep -Ec "^(server|agent) +node-. +ready"', /^2/);
  await ada.until('kubectl get pvc home', /Bound/);
  await root.until('kubectl -n kube-system get pods -l app=home-provisioner', /Running/);

  const labels = { app: 'db' };
  const spec = podSpec(
    { ...preferring(victim), volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    {
      command: ['sh', '-c', writer],
      env: [{ name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } }],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
    },
  );
  const template = { metadata: { labels }, spec };
  const deployment = object('apps/v1', 'Deployment', 'db', {
    spec: { selector: { matchLabels: labels }, template },
  });
  await ada.run(`${creating(deployment)}${creating(claim('data'))}`);
  await untilOnly(victim);
});

step('an update keeps the volume on one machine', async () => {
  // The scheduler would now put the new pod on the other machine, while the old one runs.
  const patch = JSON.stringify({ spec: { template: { spec: preferring(server) } } });
  await ada.run(
    `kubectl patch deployment db -p '${patch}'; kubectl rollout status deployment db --timeout=9m`,
  );
  await untilOnly(victim);
  await root.until(`cat ${volume}/log`, /node-c/);
  assert.equal(await turns(), 'node-c');
});

/** Resolves when the victim has its folders and its kubelet again, and has written everything that it still had. */
async function heal(): Promise<void> {
  await lab.heal();
  await root.until(`kubectl get node ${victim.name}`, / Ready/);
  await waitForHealthy(server);
  await asRoot(victim, 'sync; ls /cluster');
}

step('the machine is cut off, and returns after the pod has run elsewhere', async t => {
  await lab.isolate(victim.name);
  const startMs = performance.now();
  await untilOnly(server);
  t.diagnostic(`the pod ran elsewhere after ${secondsSince(startMs)} s`);
  const cached = await cachedOn(victim);
  await root.until(`grep -c node-a ${volume}/log`, /^([6-9]\d|\d{3,})$/m);
  await heal();
  assert.deepEqual([await turns(), await cachedOn(victim)], ['node-c node-a', cached]);
});

step('the same if it returns at the moment at which the pod is given up', async () => {
  await root.run(`kubectl cordon ${server.name}`);
  await ada.run('kubectl delete pods --all');
  await untilOnly(victim);
  await root.run(`kubectl uncordon ${server.name}`);
  await root.until(`tail -n 1 ${volume}/log`, /node-c/);
  await lab.isolate(victim.name);
  await ada.until(pods, /^\w+ (node-a)?;$/m);
  const cached = await cachedOn(victim);
  await heal();
  await untilOnly(server);
  await root.until(`tail -n 1 ${volume}/log`, /node-a/);
  assert.deepEqual([await turns(), await cachedOn(victim)], ['node-c node-a node-c node-a', cached]);
});
