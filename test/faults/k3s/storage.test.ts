// Checks that the real k3s applies the manifest of the StorageClass `shared`, and deletes its objects when the home folders are no longer
// shared. test/vm/disk/kubernetes.test.ts runs pods that use the class.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { files } from '../../../src/integrations/k3s/names.ts';
import { offerHomeStorage } from '../../../src/integrations/k3s/server/home-storage.ts';
import { startByHand, untilNodes } from '../../harness/k3s/k3s-by-hand.ts';
import { k3sPath } from '../../harness/k3s/k3s-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { missingForK3s } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { MemoryHost } from '../../unit/host/memory-host.ts';
import { clusterView } from '../../unit/model/views.ts';

const test = testUnless(missingForK3s(), 600_000);
let lab: Lab | undefined;
after(() => lab?.stop());

const objects = ['storageclass/shared', 'deployment/home-provisioner', 'configmap/home-provisioner'];

/** Waits until k3s has created or deleted all objects of the manifest. */
async function untilObjects(server: Host, exist: boolean): Promise<void> {
  const argv = ['k3s', 'kubectl', '--namespace=kube-system', 'get', '--ignore-not-found', '--output=name'];
  await waitFor(
    async () => {
      const { exitCode, stdout } = await server.run([...argv, ...objects], { env: { PATH: k3sPath } });
      return (
        (exitCode === 0 && stdout.trim().split('\n').filter(Boolean).length === (exist ? 3 : 0)) || undefined
      );
    },
    { what: `k3s to ${exist ? 'create' : 'delete'} ${objects.join(', ')}`, timeoutMs: 120_000 },
  );
}

test('k3s creates the StorageClass shared, and deletes it again', async () => {
  lab = await Lab.start({ hosts: 1 });
  const [server] = lab.hosts as [Host];
  await startByHand(server, 'server', { token: 'secret-of-the-lab' });
  await untilNodes(server, 1);
  const machine = new MemoryHost();
  machine.put('/proc/self/mounts', 'node-a:/home /cluster nfs4 rw 0 0\n');
  machine.put('/etc/systemd/system/cluster.mount', '# Written by ClusterOS. Changes will be lost.');
  machine.programs.set('stat', () => ({ stdout: 'directory nobody\n' }));
  const readManifest = async () => (await server.run(['cat', files.localStorage])).stdout || undefined;
  const what = 'k3s to write the manifest of its own provisioner';
  machine.put(files.localStorage, await waitFor(readManifest, { what }));
  const self = { id: 'a', name: server.name, ip: server.ip };
  for (const storage of ['replicated', 'none']) {
    const settings = { home: { version: 1, settings: { storage } } };
    assert.equal(await offerHomeStorage(machine, clusterView({ self, nodes: [], settings })), undefined);
    server.writeFile(files.homeManifest, machine.text(files.homeManifest), { mode: 0o600 });
    await untilObjects(server, storage !== 'none');
  }
});
