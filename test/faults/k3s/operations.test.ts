// Follows the Kubernetes tasks of docs/kubernetes.md on two machines with systemd, from a third machine with SSH.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctl, until } from '../../harness/cluster/agent-service.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { allowSsh } from '../../harness/cluster/systemd-cluster.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { programsPath } from '../../harness/image/programs-disk.ts';
import { buildFolder, labFolder } from '../../harness/k3s/build.ts';
import type { Part } from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForK3s, missingForSystemd } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForK3s() ?? missingForSystemd(), 900_000);
let lab: Lab;
let server: Host;
let agent: Host;
let laptop: Host;
after(() => lab?.stop());

/** Stands for the file that an operator downloads. Starts the lab's k3s with the same control groups as in host-init.sh. */
const program = `#!/bin/bash
[[ $1 = server || $1 = agent ]] || exec /opt/k3s/lab/k3s "$@"
exec unshare --mount bash -ec '
mount -t tmpfs none /sys/fs/cgroup
mkdir /sys/fs/cgroup/systemd
mount -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd
exec /opt/k3s/lab/k3s "$@"' k3s "$@"
`;

const on = (host: Host) => shellOn(host, '/root', `${programsPath}/bin`);

/** Waits until one member is a ready server and the other is a ready agent, and notes which is which. */
async function untilReady(): Promise<void> {
  const observer = lab.host('node-a');
  let said = '';
  const options = { what: 'Kubernetes to be ready', timeoutMs: 300_000, explain: () => said };
  [server, agent] = await waitFor(async () => {
    said = (await clusterctl(observer, ['service', 'show', 'k3s', '-o', 'json'])).stdout;
    const { parts } = JSON.parse(said) as { readonly parts: readonly Part[] };
    const [first, second] = ['server', 'agent'].map(wanted => parts.find(({ role }) => role === wanted));
    if (!first || !second || parts.some(({ state }) => state !== 'ready')) return false;
    return [lab.host(first.member), lab.host(second.member)] as const;
  }, options);
}

const kubectl = (...args: readonly string[]) =>
  exec(server, ['k3s', 'kubectl', ...args], { timeoutMs: 60_000 });

test('add Kubernetes', async () => {
  lab = await startCluster({ hosts: 3, members: 2, runsCheckout: true });
  laptop = lab.host('node-c');
  const members = lab.hosts.slice(0, 2);
  await allowSsh(laptop, ...members);
  laptop.writeFile('/root/k3s', program);
  labFolder();
  for (const host of members) {
    // k3s rejects a data folder on an overlay file system, such as the host's root.
    await exec(host, ['mount', '--mkdir', '-t', 'tmpfs', '-o', 'mode=0755', 'none', '/var/lib/rancher']);
    must('cp', ['--archive', buildFolder(), host.outside('/opt/k3s')]);
    await followDocs('Add Kubernetes', on(laptop), { values: { atlas: host.ip } });
  }
  await untilReady();
  assert.equal(await kubectl('get', 'nodes', '-o', 'name'), 'node/node-a\nnode/node-b\n');
});

test('restart k3s, as after an upgrade', async () => {
  await followDocs('systemctl restart k3s', on(server));
  await followDocs('systemctl restart k3s-agent', on(agent));
  await untilReady();
});

test('save and restore a snapshot', async () => {
  await followDocs('Snapshots', on(server), {
    before: line => (line.includes('--snapshot') ? kubectl('create', 'configmap', 'later') : undefined),
  });
  await untilReady();
  assert.doesNotMatch(await kubectl('get', 'configmaps'), /later/);
});

test('recover from the datastore of the server', async () => {
  await kubectl('create', 'configmap', 'kept');
  await followDocs('Recover Kubernetes', on(agent));
  await untilReady();
  await kubectl('get', 'configmap', 'kept');
});

test('replace the server token', async () => {
  const token = () => server.readFile('/etc/rancher/k3s/clusteros-server.token');
  const former = token();
  // Exit code 6 means that a server is still restarting.
  await followDocs('Replace the k3s server token', on(server), { mayExitWith: 6 });
  await until(server, { what: 'a new token', timeoutMs: 300_000 }, async () => token() !== former);
  await untilReady();
});

test('start an empty cluster after the loss of the datastore', async () => {
  await on(server)('until systemctl kill --signal=KILL k3s; rm -rf /var/lib/rancher/k3s/server; do :; done');
  // Retry, because the agent keeps reporting for a few seconds that its server is ready.
  await waitFor(() => followDocs('clusterctl k3s forget', on(server)), {
    what: 'the agent to report that the datastore is lost',
    timeoutMs: 60_000,
  });
  await untilReady();
  assert.doesNotMatch(await kubectl('get', 'configmaps'), /kept/);
});
