// All servers lose their data, and Kubernetes is restored from a copy of a snapshot. A snapshot of a different Kubernetes cluster must be
// rejected, and the current cluster must keep running.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { clusterctl } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import {
  K3sCluster,
  kubectl,
  membersWith,
  partsOn,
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

const folder = '/var/lib/rancher/k3s/server/snapshots';
const elsewhere = '/run/safe';

/** Kills k3s and deletes its datastore. Retries, because the agent may restart k3s at the same time. */
const removal = 'until pkill -KILL ^k3s-; rm -rf /var/lib/rancher/k3s/server; do sleep 0.1; done';

async function untilAllWell(): Promise<void> {
  await untilRoles(cluster.first, { server: 3, agent: 0 });
  await untilWhole(cluster.first, cluster.lab.hosts);
}

/** Copies the saved snapshots back to the server. An operator would copy them from another machine. */
const bringBack = () => exec(cluster.first, `mkdir -p ${folder} && cp ${elsewhere}/* ${folder}/`);

test('three machines become three Kubernetes servers', async () => {
  await cluster.start(3);
  await untilAllWell();
});

test('the server token can be replaced while Kubernetes is running', async () => {
  await exec(
    cluster.first,
    ['clusterctl', 'k3s', 'snapshot', 'save', '--name', 'former', '--server', 'node-a'],
    { timeoutMs: 120_000 },
  );
  await exec(cluster.first, `mkdir ${elsewhere} && cp ${folder}/former-* ${elsewhere}/`);
  const tokenOn = (host: Host) => host.readFile('/etc/rancher/k3s/clusteros-server.token').trim();
  const former = tokenOn(cluster.first);
  // The servers restart one at a time, which can take longer than the command's timeout.
  const { exitCode, stderr } = await clusterctl(
    cluster.first,
    ['service', 'rotate-key', 'k3s', '--yes'],
    60_000,
  );
  assert.ok(exitCode === 0 || exitCode === 6, stderr);
  const keyOf = async () =>
    JSON.parse(
      await exec(cluster.first, ['clusterctl', 'service', 'rotate-key', 'k3s', '--dry-run', '-o', 'json']),
    );
  await waitFor(async () => (await keyOf()).awaited.length === 0, {
    what: 'all servers to use the new token',
    timeoutMs: 600_000,
  });
  await untilAllWell();
  const server = `https://${cluster.first.ip}:6443/v1-k3s/server-bootstrap`;
  const accepts = async (token: string) => {
    const script = `printf 'user = "server:%s"' "$0" | curl --silent --insecure --config - --output /dev/null --write-out '%{http_code}' ${server}`;
    return (await cluster.first.run(['bash', '-c', script, token.split(':').at(-1) ?? ''])).stdout.trim();
  };
  assert.deepEqual([await accepts(former), await accepts(tokenOn(cluster.first))], ['401', '200']);
  // Restart k3s on all servers, because it compares its files with the datastore at each start.
  for (const host of cluster.lab.hosts) await exec(host, 'pkill -KILL ^k3s-');
  await waitFor(async () => (await partsOn(cluster.first)).some(({ state }) => state !== 'ready'), {
    what: 'the agents to notice that k3s was killed',
  });
  await untilAllWell();
});

test('after the loss of all datastores, Kubernetes can be restored from a snapshot', async () => {
  await kubectl(cluster.first, ['create', 'configmap', 'kept']);
  await exec(
    cluster.first,
    ['clusterctl', 'k3s', 'snapshot', 'save', '--name', 'safe', '--server', 'node-a'],
    { timeoutMs: 120_000 },
  );
  await exec(cluster.first, `cp ${folder}/safe-* ${elsewhere}/`);
  for (const host of cluster.lab.hosts) await exec(host, removal);
  await bringBack();
  await exec(cluster.first, ['clusterctl', 'k3s', 'recover', '--snapshot', 'safe', '--yes'], {
    timeoutMs: 600_000,
  });
  await untilAllWell();
  await kubectl(cluster.first, ['get', 'configmap', 'kept']);
});

test('a snapshot that is older than the server token can be restored', async () => {
  await exec(cluster.first, ['clusterctl', 'k3s', 'recover', '--snapshot', 'former', '--yes'], {
    timeoutMs: 600_000,
  });
  await untilAllWell();
  const { exitCode } = await clusterctl(cluster.first, ['service', 'rotate-key', 'k3s', '--dry-run']);
  assert.equal(exitCode, 0);
});

test('after "k3s forget", an old snapshot is rejected, and the new cluster keeps running', async () => {
  for (const host of cluster.lab.hosts) await exec(host, removal);
  // Retry, because the agents keep reporting for a few seconds that their servers are ready.
  await waitFor(async () => (await clusterctl(cluster.first, ['k3s', 'forget', '--yes'])).exitCode === 0, {
    what: 'the agents to report that all datastores are lost',
    timeoutMs: 60_000,
  });
  await untilAllWell();
  const { exitCode } = await clusterctl(cluster.first, ['status']);
  assert.equal(exitCode, 0, '"clusterctl status" reports a problem after "k3s forget"');
  await bringBack();
  const refused = await clusterctl(cluster.first, ['k3s', 'recover', '--snapshot', 'safe', '--yes'], 60_000);
  assert.match(refused.stderr, /belongs to another Kubernetes cluster/);
  assert.equal((await membersWith('server', cluster.first)).length, 3);
  await untilAllWell();
});
