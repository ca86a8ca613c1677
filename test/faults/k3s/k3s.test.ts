// Creates a Kubernetes cluster on three machines and adds two more. Tests roles, tags, kubeconfigs and snapshots, and compares the
// nodes in Kubernetes with the members in ClusterOS.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { clusterctl } from '../../harness/cluster/agent-service.ts';
import { connectByLan, documentedReachOf, reachOf, sockets } from '../../harness/cluster/documented-ports.ts';
import { exec } from '../../harness/exec.ts';
import {
  configure,
  etcdMembers,
  isReady,
  K3sCluster,
  kubectl,
  nodesOn,
  partsOn,
  untilRoles,
} from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices() ?? missingForK3s(), 900_000);
const cluster = new K3sCluster();
after(() => cluster.stop());

const first = (): Host => cluster.lab.host('node-a');

/** Returns the coordinator, which is always a server. */
async function aServer(): Promise<Host> {
  const coordinator = (await partsOn(first())).find(({ role }) => role === 'coordinator');
  assert.ok(coordinator);
  return cluster.lab.host(coordinator.member);
}

test('one of three machines creates the Kubernetes cluster, the others join it, and all three are servers', async () => {
  await cluster.start(3, async () => {}, 2);
  const parts = await untilRoles(first(), { server: 3, agent: 0 });
  assert.equal(parts.filter(({ role }) => role === 'coordinator').length, 1);
  const server = await aServer();
  const nodes = await nodesOn(server);
  assert.deepEqual(nodes.map(({ metadata }) => metadata.name).sort(), ['node-a', 'node-b', 'node-c']);
  assert.ok(nodes.every(isReady));
  assert.deepEqual(await etcdMembers(server), ['node-a', 'node-b', 'node-c']);
  const authorities = await Promise.all(
    cluster.hosts.map(async host => {
      const { stdout } = await host.run(['sha256sum', '/var/lib/rancher/k3s/server/tls/server-ca.crt']);
      return stdout;
    }),
  );
  assert.equal(new Set(authorities).size, 1, 'the servers have different certificate authorities');
  assert.match(authorities[0] ?? '', /^[0-9a-f]{64} /);
});

test('the ports of a server are reachable exactly as docs/security.md says', async () => {
  const [target, member, outsider] = ['node-a', 'node-b', 'node-e'].map(name => cluster.lab.host(name)) as [
    Host,
    Host,
    Host,
  ];
  const lanAddresses = await connectByLan(target, outsider);
  // The lab has no kube-proxy, so a plain listener stands in for a NodePort service.
  const nodePort = await target.spawn(sockets('listen', '30080'));
  await waitFor(() => nodePort.stdout.length > 0, { what: 'the listener' });
  // VXLAN and rpcbind never answer a probe, so it cannot tell whether their ports are open.
  const { 'udp/8472': vxlan, 'udp/111': _rpcbind, ...documented } = await documentedReachOf(target);
  assert.equal(vxlan, 'no no yes');
  const { stdout: rules } = await target.run(['nft', 'list', 'table', 'inet', 'clusteros']);
  assert.match(rules, /udp dport \{[^}]* 8472 \} drop/);
  const found = await reachOf(target, { outsider, lanAddresses, member }, Object.keys(documented));
  nodePort.kill('SIGKILL');
  await target.run(['ip', 'link', 'delete', `lan${outsider.port.number}`]);
  assert.deepEqual(
    ['6443', '2379', '2380'].filter(each => !(each in found)),
    [],
  );
  assert.deepEqual(found, documented);
});

test('two more machines become agents, and Kubernetes lists all members as nodes', async () => {
  await Promise.all(['node-d', 'node-e'].map(name => cluster.add(name)));
  await untilRoles(first(), { server: 3, agent: 2 });
  const { stdout } = await clusterctl(first(), ['members', '-o', 'json']);
  const members = JSON.parse(stdout) as readonly {
    readonly name: string;
    readonly id: string;
    readonly services: readonly { readonly service: string; readonly state: string }[];
  }[];
  const nodes = await nodesOn(await aServer());
  for (const { name, id, services } of members) {
    assert.ok(
      services.every(({ state }) => state === 'ready'),
      name,
    );
    const node = nodes.find(({ metadata }) => metadata.name === name);
    assert.ok(node && isReady(node), name);
    assert.equal(node.metadata.labels['clusteros.io/member'], id);
  }
  assert.equal(nodes.length, 5);
  const operations = JSON.parse(await exec(first(), ['clusterctl', 'operations', '-o', 'json'])) as readonly {
    readonly outcome: string;
  }[];
  assert.ok(operations.every(({ outcome }) => outcome === 'done'));
});

test('k3s tokens do not appear in arguments, logs, member records, or files that other users can read', async () => {
  const hosts = cluster.lab.hosts;
  const server = await aServer();
  const secret =
    (await server.run(['cat', '/etc/rancher/k3s/clusteros-server.token'])).stdout.trim().split(':').at(-1) ??
    '';
  assert.match(secret, /^[0-9a-f]{64}$/);
  const canaries = [secret];
  for (const host of hosts) {
    const token = (await host.run(['bash', '-c', 'cat /etc/rancher/k3s/clusteros-join.token 2>/dev/null']))
      .stdout;
    if (token !== '') canaries.push(token.trim().split('.').at(-1) ?? '');
  }
  assert.equal(canaries.length, 3, 'not every agent has a token');
  assert.equal(new Set(canaries).size, 3);
  for (const host of hosts) {
    // grep reads the tokens from a file, because it would otherwise find them in its own arguments.
    host.writeFile('/run/canaries', canaries.join('\n'), { mode: 0o600 });
    const search = (script: string) => host.run(['bash', '-c', script], { timeoutMs: 30_000 });
    // Errors are expected here, because processes may exit during the search.
    const passed = await search(
      'cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null | grep --text --count --file /run/canaries',
    );
    assert.equal(passed.stdout.trim(), '0', `a token appears in an argument or a variable on ${host.name}`);
    await search('journalctl >/var/log/journal.log');
    const places = '/var/log/*.log /var/lib/clusteros/members/*';
    assert.deepEqual(
      await search(`grep --recursive --files-with-matches --file /run/canaries ${places}`),
      { exitCode: 1, stdout: '', stderr: '' },
      `a token appears in a log or the membership table on ${host.name}, or one of them is missing`,
    );
    const open = await search(
      'find /etc/rancher /var/lib/rancher /var/lib/clusteros /run/clusteros -type f -perm /077 -exec grep --files-with-matches --file /run/canaries {} +',
    );
    assert.equal(open.stdout, '', `other users can read a token on ${host.name}`);
    const reports = await clusterctl(host, ['members', '-o', 'json']);
    for (const canary of canaries) assert.ok(!reports.stdout.includes(canary));
    host.writeFile('/run/canaries', secret, { mode: 0o600 });
    const kept = await search('grep --recursive --files-with-matches --file /run/canaries /etc/rancher');
    const isAgent = ['node-d', 'node-e'].includes(host.name);
    assert.equal(kept.stdout === '', isAgent, 'an agent has the server token, or a server does not have it');
  }
});

test('labels and taints follow the tags of a member', async () => {
  const server = await aServer();
  await exec(first(), ['clusterctl', 'member', 'tag', 'node-e', 'site=rack2']);
  await configure(first(), { taints: [{ tags: { site: 'rack2' }, key: 'site.example/far', value: 'yes' }] });
  const nodeE = async () => JSON.parse(await kubectl(server, ['get', 'node', 'node-e', '-o', 'json']));
  await waitFor(
    async () => {
      const { metadata, spec } = await nodeE();
      return metadata.labels['topology.kubernetes.io/zone'] === 'rack2' && spec.taints?.length > 0;
    },
    { what: 'the node to have the label and the taint' },
  );
  assert.deepEqual(
    (await nodeE()).spec.taints.map(({ key, value, effect }: Record<string, string>) => ({
      key,
      value,
      effect,
    })),
    [{ key: 'site.example/far', value: 'yes', effect: 'NoSchedule' }],
  );
  await exec(first(), ['clusterctl', 'member', 'tag', 'node-e', 'site-']);
  await waitFor(async () => ((await nodeE()).spec.taints ?? []).length === 0, {
    what: 'the taint to be removed',
  });
});

test('`k3s kubeconfig` creates credentials that also work on an agent', async () => {
  const host = cluster.lab.host('node-e');
  await exec(host, ['clusterctl', 'k3s', 'kubeconfig', '--merge', '--ttl', '12h'], {
    env: { HOME: '/root' },
  });
  const env = { KUBECONFIG: '/root/.kube/config' };
  const { exitCode, stdout, stderr } = await host.run(['k3s', 'kubectl', 'get', 'nodes', '-o', 'name'], {
    env,
  });
  assert.equal(exitCode, 0, stderr);
  assert.equal(stdout.trim().split('\n').length, 5);
  assert.match((await host.run(['stat', '-c', '%a', '/root/.kube/config'])).stdout, /^600$/m);
  const again = await clusterctl(host, ['k3s', 'kubeconfig', '--ttl', '12h']);
  assert.equal(again.exitCode, 0, again.stderr);
  assert.ok(again.stdout.includes('token: '));
});

test('a snapshot can be saved and listed', async () => {
  await exec(first(), ['clusterctl', 'k3s', 'snapshot', 'save', '--name', 'by-hand']);
  const list = JSON.parse(await exec(first(), ['clusterctl', 'k3s', 'snapshot', 'list', '-o', 'json']));
  assert.equal(list.filter(({ name }: { readonly name: string }) => name.startsWith('by-hand')).length, 1);
});

test('a Kubernetes server can only be removed after it has lost this role, and an agent replaces it', async () => {
  const coordinator = (await aServer()).name;
  const leaving =
    ['node-a', 'node-b', 'node-c'].find(name => name !== coordinator && name !== 'node-a') ?? '';
  const refused = await clusterctl(first(), ['member', 'remove', leaving, '--yes', '--force']);
  assert.notEqual(refused.exitCode, 0);
  assert.match(refused.stderr, /is a Kubernetes server: remove that role first/);
  await configure(first(), { roles: { [leaving]: 'none' } });
  const parts = await untilRoles(first(), { server: 3, agent: 1 });
  const servers = parts.filter(({ role }) => role === 'server').map(({ member }) => member);
  assert.ok(!servers.includes(leaving));
  assert.deepEqual(
    await etcdMembers(cluster.lab.host(coordinator)),
    servers.sort(),
    'the members of etcd are not the current servers',
  );
  const nodes = await nodesOn(cluster.lab.host(coordinator));
  assert.ok(
    !nodes.some(({ metadata }) => metadata.name === leaving),
    'the removed server is still a Kubernetes node',
  );
  const gone = cluster.lab.host(leaving);
  assert.equal((await gone.run(['pgrep', '--count', 'k3s-'])).stdout.trim(), '0');
  const aside = await gone.run(['bash', '-c', 'ls -d /var/lib/rancher/k3s/server/db.before-*']);
  assert.equal(aside.exitCode, 0, 'the datastore was not kept');
  await exec(first(), ['clusterctl', 'member', 'remove', leaving, '--yes', '--force']);
});

test('the number of servers can be reduced from three to one', async () => {
  const before = JSON.parse(await exec(first(), ['clusterctl', 'operations', '-o', 'json'])).length;
  await configure(first(), { servers: 1 });
  await untilRoles(first(), { server: 1, agent: 3 });
  const coordinator = await aServer();
  assert.deepEqual(await etcdMembers(coordinator), [coordinator.name]);
  // A role becomes ready shortly before the leader marks the operation as done.
  const operations = await waitFor(
    async () => {
      const all = JSON.parse(await exec(first(), ['clusterctl', 'operations', '-o', 'json'])) as readonly {
        readonly kind: string;
        readonly outcome: string;
      }[];
      return all.some(({ outcome }) => outcome === 'running') ? undefined : all;
    },
    { what: 'all operations to finish' },
  );
  const failed = operations.filter(({ outcome }) => outcome === 'failed');
  assert.deepEqual(failed, []);
  const leaves = operations.slice(0, operations.length - before).filter(({ kind }) => kind === 'leave');
  assert.ok(leaves.length <= 2);
  assert.equal((await nodesOn(coordinator)).filter(isReady).length, 4);
});
