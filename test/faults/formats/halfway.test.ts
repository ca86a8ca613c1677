// Jobs span a machine of the last release and two of this build, as halfway through an upgrade.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { atHome, user } from '../../harness/cluster/cluster.ts';
import { sockets } from '../../harness/cluster/documented-ports.ts';
import { installDeb } from '../../harness/cluster/installed-package.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { fullLab, startCluster } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { lastRelease, packageOf } from '../../harness/release/former-builds.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey();
let lab: Lab;
let a: Host;
let b: Host;
let old: Host;
after(() => lab?.stop());

async function upgrade(host: Host): Promise<void> {
  await installDeb(host);
  await asRoot(host, 'systemctl restart node-agent');
  await untilOutput(host, 'nft list table inet clusteros', /chain check_listener/);
  await waitForHealthy(host);
}

const tryAs = (name: string, from: Host) =>
  exec(from, ['runuser', '-u', name, '--', ...sockets('try', a.ip, '6006')]);

step('srun and MPI work from each machine to all others', async () => {
  lab = await startCluster({ ...fullLab, accounting: false, deb: packageOf(lastRelease.commit) });
  [a, b, old] = lab.hosts as [Host, Host, Host];
  await asRoot(a, 'clusterctl user add bob');
  const server = await a.spawn(['runuser', '-u', user, '--', ...sockets('listen', '6006')]);
  await waitFor(() => server.stdout.length > 0, { what: 'her server' });
  assert.equal(await tryAs('bob', b), 'open\n', 'with the last release');
  for (const host of [a, b]) await upgrade(host);
  await atHome(a, 'mpicc -o ring /opt/clusteros/test/harness/fixtures/ring.c');
  for (const host of [a, old])
    assert.equal(
      await atHome(host, 'srun --mem=10 -N3 --mpi=pmix ./ring | sort'),
      'node-a\nnode-b\nnode-c\n',
    );
});

step('her server is closed to bob on each machine from its upgrade on', async () => {
  assert.deepEqual([await tryAs('bob', b), await tryAs(user, b)], ['refused\n', 'open\n']);
  assert.equal(await tryAs(user, old), 'open\n');
  await upgrade(old);
  assert.deepEqual([await tryAs('bob', old), await tryAs(user, old)], ['refused\n', 'open\n']);
});
