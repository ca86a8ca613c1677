// Kubernetes must recover from power cuts and from the loss of a majority of its servers. Restoring it from a snapshot must also work while
// a server is off.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { clusterctl } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import {
  isReady,
  K3sCluster,
  kubectl,
  membersWith,
  nodesOn,
  untilPart,
  untilRoles,
  untilWhole,
} from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices() ?? missingForK3s(), 1_200_000);
const cluster = new K3sCluster();
after(() => cluster.stop());

const names = ['node-a', 'node-b', 'node-c'];

async function untilAllWell(): Promise<void> {
  await untilRoles(cluster.first, { server: 3, agent: 0 });
  await untilWhole(cluster.first, cluster.lab.hosts);
}

async function aCoordinator(): Promise<Host> {
  const [coordinator = ''] = await membersWith('coordinator', cluster.first);
  return cluster.lab.host(coordinator);
}

async function powerCut(cut: readonly string[]): Promise<void> {
  await Promise.all(cut.map(name => cluster.lab.powerOff(name)));
  await Promise.all(cut.map(name => cluster.boot(name)));
}

const has = async (host: Host, key: string) =>
  (await kubectl(host, ['get', 'configmaps', '-o', 'name'])).split('\n').includes(`configmap/${key}`);

test('three machines become three Kubernetes servers', async () => {
  await cluster.start(3);
  await untilAllWell();
});

for (const [what, cut] of [
  ['a majority of the servers', ['node-b', 'node-c']],
  ['all servers', names],
] as const)
  test(`after a power cut of ${what}, the cluster recovers with its data`, async () => {
    await kubectl(cluster.first, ['create', 'configmap', `before-${cut.length}`]);
    await powerCut(cut);
    await untilAllWell();
    assert.ok(await has(cluster.first, `before-${cut.length}`));
  });

test('a server that was off during a restore joins the restored cluster', async () => {
  const coordinator = await aCoordinator();
  const away = names.find(name => name !== coordinator.name && name !== 'node-a') ?? '';
  await exec(
    cluster.first,
    ['clusterctl', 'k3s', 'snapshot', 'save', '--name', 'then', '--server', coordinator.name],
    { timeoutMs: 120_000 },
  );
  const list = JSON.parse(
    await exec(cluster.first, ['clusterctl', 'k3s', 'snapshot', 'list', '-o', 'json']),
  ) as readonly {
    readonly name: string;
    readonly member: string;
  }[];
  const snapshot = list.find(({ member, name }) => member === coordinator.name && name.startsWith('then'));
  await kubectl(coordinator, ['create', 'configmap', 'after-the-snapshot']);
  await cluster.lab.powerOff(away);
  const on = ['--server', coordinator.name, '--yes'];
  const unknown = await clusterctl(cluster.first, ['k3s', 'recover', '--snapshot', 'nothing', ...on]);
  assert.equal(unknown.exitCode, 5);
  await waitFor(async () => (await clusterctl(cluster.first, ['members'])).stdout.includes('dead'), {
    what: `${away} to be marked dead`,
    timeoutMs: 60_000,
  });
  await exec(cluster.first, ['clusterctl', 'k3s', 'recover', '--snapshot', snapshot?.name ?? '', ...on], {
    timeoutMs: 600_000,
  });
  await cluster.boot(away);
  await untilAllWell();
  assert.ok(!(await has(coordinator, 'after-the-snapshot')), 'data from after the snapshot still exists');
  assert.ok(await has(cluster.lab.host(away), 'before-3'), 'data from the snapshot is missing');
  const aside = await cluster.lab
    .host(away)
    .run(['bash', '-c', 'ls -d /var/lib/rancher/k3s/server/db.before-*']);
  assert.equal(aside.exitCode, 0, 'the previous datastore was not kept');
});

test('after two of three servers lose their datastores, the remaining server recovers, and the others join it', async () => {
  const [survivor = '', ...lost] = names.toSorted();
  const host = cluster.lab.host(survivor);
  await kubectl(host, ['create', 'configmap', 'kept']);
  for (const name of lost) {
    const script = 'pkill -KILL k3s-server; rm -rf /var/lib/rancher/k3s/server/db/etcd';
    await cluster.lab.host(name).run(['bash', '-c', script]);
  }
  await untilPart(
    cluster.first,
    survivor,
    ({ state }) => state !== 'ready',
    'to report that it is not ready',
  );
  const plan = await clusterctl(cluster.first, ['k3s', 'recover', '--dry-run']);
  assert.equal(plan.exitCode, 0, plan.stderr);
  assert.match(plan.stdout, new RegExp(`^${survivor} `));
  const asked = await clusterctl(cluster.first, ['k3s', 'recover']);
  assert.equal(asked.exitCode, 2, 'the command did not ask for confirmation');
  await exec(cluster.first, ['clusterctl', 'k3s', 'recover', '--yes'], { timeoutMs: 600_000 });
  await untilAllWell();
  assert.ok(await has(host, 'kept'));
  assert.ok((await nodesOn(host)).every(isReady));
  const copies = await host.run(['bash', '-c', 'ls -d /var/lib/rancher/k3s/server/db.before-recovery-*']);
  assert.equal(copies.exitCode, 0, 'the datastore was not copied before the reset');
});
