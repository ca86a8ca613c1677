// ClusterOS must repair Kubernetes after crashes and failed starts, and after nodes have been deleted, reinstalled, removed from etcd, or
// given a new address.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { clusterctl } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import {
  askEtcd,
  etcdMembers,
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

const missing = missingForServices() ?? missingForK3s();
const test = testUnless(missing, 1_200_000);
const cluster = new K3sCluster();
after(() => cluster.stop());

const having = (role: string) => membersWith(role, cluster.first);
const run = async (host: Host, script: string) => (await exec(host, ['bash', '-c', script])).trim();

/** Returns a server that is neither the coordinator nor node-a, where the tests run clusterctl. */
async function aServer(): Promise<string> {
  const [coordinator] = await having('coordinator');
  return (await having('server')).find(name => name !== coordinator && name !== 'node-a') ?? '';
}

async function untilAllWell(): Promise<void> {
  await untilRoles(cluster.first, { server: 3, agent: 1 });
  await untilWhole(cluster.first, cluster.lab.hosts);
}

async function idOf(name: string): Promise<string> {
  const members = JSON.parse(
    (await clusterctl(cluster.first, ['members', '-o', 'json'])).stdout,
  ) as readonly {
    readonly id: string;
    readonly name: string;
  }[];
  return members.find(each => each.name === name)?.id ?? '';
}

/** Deletes all data of a host and starts its agent again. Resolves when the host has joined as a new member with the same name. */
async function reinstall(name: string): Promise<void> {
  const before = await idOf(name);
  await cluster.reinstall(name);
  await cluster.add(name);
  await waitFor(async () => !['', before].includes(await idOf(name)), {
    what: `a new member named ${name}`,
    timeoutMs: 60_000,
  });
}

test('four machines become three Kubernetes servers and an agent', async () => {
  await cluster.start(4);
  await untilAllWell();
});

test('k3s is restarted after it was killed, and a deleted node registers again', async () => {
  const [agent = ''] = await having('agent');
  const host = cluster.lab.host(agent);
  const before = await run(host, 'pgrep --oldest k3s-agent');
  await run(host, `kill -KILL ${before}`);
  await waitFor(async () => (await run(host, 'pgrep --oldest k3s-agent')) !== before, {
    what: 'k3s to be restarted',
    timeoutMs: 60_000,
  });
  await untilAllWell();
  const [coordinator = ''] = await having('coordinator');
  await kubectl(cluster.lab.host(coordinator), ['delete', 'node', agent]);
  await untilAllWell();
});

test('an agent reports why k3s cannot start, and starts it once the problem is fixed', async () => {
  const [agent = ''] = await having('agent');
  const host = cluster.lab.host(agent);
  const site = '/etc/rancher/k3s/config.yaml.d/90-site.yaml';
  host.writeFile(site, 'flannel-iface: missing0\n', { mode: 0o600 });
  await run(host, 'pkill -KILL k3s-agent');
  const part = await untilPart(
    cluster.first,
    agent,
    ({ reason }) => reason === 'interface-missing',
    'to report the missing interface',
  );
  assert.match(part.detail, /unable to find interface missing0/);
  const starts = new Set<string>();
  for (let looks = 0; looks < 40; looks++)
    starts.add(await run(host, 'systemctl show --property=InvocationID k3s-agent; sleep 0.5'));
  assert.ok(starts.size <= 4, `k3s was started ${starts.size} times in about 20 s`);
  await run(host, `test -e /var/lib/rancher/k3s/agent/client-kubelet.crt; rm ${site}`);
  await untilAllWell();
});

test('a reinstalled Kubernetes agent joins again under the same name', async () => {
  const [agent = ''] = await having('agent');
  await reinstall(agent);
  await untilAllWell();
  const [coordinator = ''] = await having('coordinator');
  const node = (await nodesOn(cluster.lab.host(coordinator))).find(({ metadata }) => metadata.name === agent);
  assert.ok(node && isReady(node));
  assert.equal(node.metadata.labels['clusteros.io/member'], await idOf(agent));
});

test('a reinstalled Kubernetes server joins again under the same name', async () => {
  await reinstall(await aServer());
  await untilAllWell();
});

test('a server that was removed from etcd joins again', async () => {
  const server = await aServer();
  const [coordinator = ''] = await having('coordinator');
  const { members } = await askEtcd(cluster.lab.host(coordinator), 'list', { linearizable: true });
  const member = members.find(({ name }) => name.startsWith(`${server}-`));
  await askEtcd(cluster.lab.host(coordinator), 'remove', { ID: member?.ID });
  await waitFor(async () => (await etcdMembers(cluster.lab.host(coordinator))).length === 2, {
    what: 'etcd to have two members',
  });
  await untilAllWell();
});

test('a server that restarts with a new address is still the same node', async () => {
  const name = await aServer();
  const host = cluster.lab.host(name);
  const ip = host.ip.replace('100.64.0.', '100.64.1.');
  await cluster.agentOn(name).stop();
  await run(host, `ip address del ${host.ip}/10 dev eth0; ip address add ${ip}/10 dev eth0`);
  for (const other of cluster.lab.hosts.filter(each => each !== host))
    await run(other, `ip neigh replace ${ip} lladdr ${host.port.mac} dev eth0 nud permanent`);
  await cluster.restart(name, { bind: `${ip}:7443` });
  const [coordinator = ''] = (await having('coordinator')).filter(each => each !== name);
  const isThere = async () => {
    const rows = await kubectl(cluster.lab.host(coordinator), ['get', 'nodes', '-o', 'wide']);
    return rows.split('\n').some(row => row.startsWith(`${name} `) && row.includes(` ${ip} `)) || undefined;
  };
  await waitFor(isThere, { what: `the node ${name} to have the address ${ip}`, timeoutMs: 600_000 });
  await untilAllWell();
});
