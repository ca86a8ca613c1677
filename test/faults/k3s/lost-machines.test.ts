// Two of three machines lose their disks, so ClusterOS and Kubernetes both lose their majority. The test recovers them with the steps from
// docs/kubernetes.md.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { missingForServices } from '../../harness/agents/service-cluster.ts';
import { clusterctl } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import { K3sCluster, kubectl, membersWith, untilRoles, untilWhole } from '../../harness/k3s/k3s-cluster.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForServices() ?? missingForK3s(), 1_200_000);
const cluster = new K3sCluster();
after(() => cluster.stop());

test('the remaining machine recovers with its data, and the reinstalled machines join it', async () => {
  await cluster.start(3);
  const [left, ...lost] = cluster.hosts;
  assert.ok(left);
  await untilRoles(left, { server: 3, agent: 0 });
  await kubectl(left, ['create', 'configmap', 'kept']);
  for (const { name } of lost) await cluster.lab.powerOff(name);

  await cluster.agentOn(left.name).stop();
  const recover = ['node-agent', 'recover', '--from-this-node', '--config', left.paths.config, '--yes'];
  const recovered = await left.run(recover, { timeoutMs: 60_000 });
  assert.equal(recovered.exitCode, 0, recovered.stderr);
  await cluster.restart(left.name);
  await waitFor(async () => (await clusterctl(left, ['cluster', 'leader'])).exitCode === 0 || undefined, {
    what: 'a leader',
    timeoutMs: 60_000,
  });
  // After a restart, an agent takes a few seconds to report its datastore.
  let plan = '';
  await waitFor(
    async () => {
      const { exitCode, stdout, stderr } = await clusterctl(left, ['k3s', 'recover', '--dry-run']);
      plan = `${stdout}${stderr}`;
      return exitCode === 0 || undefined;
    },
    { what: 'a datastore to recover from', timeoutMs: 90_000, explain: () => plan },
  );
  await exec(left, ['clusterctl', 'k3s', 'recover', '--yes'], { timeoutMs: 600_000 });
  await waitFor(
    async () => (await kubectl(left, ['get', 'configmap', 'kept', '-o', 'name'])).includes('kept'),
    { what: 'the Kubernetes API to return the old data', timeoutMs: 300_000 },
  );

  for (const { name } of lost) {
    await cluster.reinstall(name);
    await cluster.add(name);
  }
  await untilRoles(left, { server: 3, agent: 0 });
  await untilWhole(left, cluster.hosts);
  assert.equal((await membersWith('server', left)).length, 3);
});
