// Upgrades k3s as described in docs/kubernetes.md: one machine at a time, servers first. Kubernetes must keep its objects, and every node
// must report the new release. The older release is the same k3s with a different version number.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { k3sVersion, olderK3sVersion } from '../../harness/k3s/build.ts';
import { killK3s } from '../../harness/k3s/k3s-by-hand.ts';
import {
  done,
  k3sCluster,
  kubectl,
  membersWith,
  nodesOn,
  type Part,
  pathWith,
  untilPart,
  untilRoles,
  untilWhole,
} from '../../harness/k3s/k3s-cluster.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForK3s() ?? missingForK3s(olderK3sVersion);
const test = testUnless(missing, 1_200_000);
const cluster = k3sCluster(pathWith(olderK3sVersion));
after(() => cluster.stop());

/** Installs a k3s release on a machine and restarts the agent, as an operator would. The old k3s keeps running. */
async function install(name: string, version = k3sVersion): Promise<void> {
  cluster.agentOn(name).kill('SIGTERM');
  await cluster.agentOn(name).child.exited;
  await cluster.restart(name, {}, { PATH: pathWith(version) });
}

/** Only a server has a kubeconfig, and any of the four machines may be the agent. */
const anyServer = async () => cluster.lab.host((await membersWith('server', cluster.first))[0] ?? '');

async function releaseOf(name: string): Promise<string | undefined> {
  const node = (await nodesOn(await anyServer())).find(({ metadata }) => metadata.name === name);
  return node?.status.nodeInfo.kubeletVersion;
}

/** Kills k3s. The agent then starts the installed release. */
const restartK3s = (name: string) => killK3s(cluster.lab.host(name));

function untilRunning(name: string, version = k3sVersion): Promise<true> {
  return waitFor(async () => (await releaseOf(name)) === version || undefined, {
    what: `${name} to run ${version}`,
    timeoutMs: 300_000,
  });
}

test('three servers and an agent run the older release', async () => {
  await cluster.start(4);
  await untilRoles(cluster.first, { server: 3, agent: 1 });
  await untilWhole(cluster.first, cluster.lab.hosts);
  for (const { name } of cluster.lab.hosts) assert.equal(await releaseOf(name), olderK3sVersion);
  await kubectl(await anyServer(), ['create', 'configmap', 'before', '--from-literal=release=old']);
  await done(cluster.first, ['k3s', 'snapshot', 'save', '--name', 'before-upgrade'], 120_000);
});

test('an agent with a newer k3s than the servers waits for their upgrade, and reports why', async () => {
  const [agent = ''] = await membersWith('agent', cluster.first);
  await install(agent);
  await restartK3s(agent);
  const isNewer = ({ reason, detail }: Part) =>
    reason === 'version-skew' && /update the servers first/.test(detail);
  await untilPart(cluster.first, agent, isNewer, 'to report why it is waiting');
});

test('after the servers have been upgraded one at a time, the agent starts', async () => {
  const [agent = ''] = await membersWith('agent', cluster.first);
  const servers = await membersWith('server', cluster.first);
  for (const name of servers) {
    await install(name);
    await restartK3s(name);
    await untilRunning(name);
    await untilPart(cluster.first, name, ({ state }) => state === 'ready', 'to be ready after its upgrade');
  }
  await untilRunning(agent);
  await untilRoles(cluster.first, { server: 3, agent: 1 });
  await untilWhole(cluster.first, cluster.lab.hosts);
  const release = ['get', 'configmap', 'before', '-o', 'jsonpath={.data.release}'];
  for (const name of servers) assert.equal((await kubectl(cluster.lab.host(name), release)).trim(), 'old');
});

test('installing the old program and restoring a snapshot downgrades k3s', async () => {
  const [agent = ''] = await membersWith('agent', cluster.first);
  await kubectl(await anyServer(), ['create', 'configmap', 'after']);
  for (const { name } of cluster.lab.hosts) await install(name, olderK3sVersion);
  await done(cluster.first, ['k3s', 'recover', '--snapshot', 'before-upgrade', '--yes'], 600_000);
  await untilRoles(cluster.first, { server: 3, agent: 1 });
  await restartK3s(agent);
  for (const { name } of cluster.lab.hosts) await untilRunning(name, olderK3sVersion);
  await untilWhole(cluster.first, cluster.lab.hosts);
  const kept = await kubectl(await anyServer(), ['get', 'configmaps', '-o', 'name']);
  assert.deepEqual([kept.includes('configmap/before'), kept.includes('configmap/after')], [true, false]);
});
