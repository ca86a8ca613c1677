// `clusterctl gpu enable` with the real apt. The packages and NVIDIA's repository are stand-ins with the real names.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { untilStatus } from '../../harness/cluster/observe.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForFleet, type Site, startFleet, versionsOf } from '../../harness/release/site.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForFleet());
let lab: Lab;
let site: Site;
after(async () => {
  await lab?.stop();
  site?.stop();
});

const named = (names: string, version: string) => names.split(' ').map(name => ({ name, version }));

/** NVIDIA's repository is flat, and also has packages with Debian's names. */
function publishNvidia(version: string): void {
  const cwd = `${site.folder}/nvidia/x86_64`;
  site.publish(
    'nvidia/x86_64',
    named('nvidia-kernel-open-dkms nvidia-driver-cuda nvidia-kernel-dkms', version),
  );
  must(
    'sh',
    [
      '-ec',
      'rm -rf dists InRelease; apt-ftparchive packages pool >Packages; apt-ftparchive release . >../Release',
    ],
    { cwd },
  );
  site.signer.sign('--clearsign', `${cwd}/../Release`, `${cwd}/InRelease`);
}

test('each member gets the driver for its cards, and a working driver is left alone', async t => {
  ({ lab, site } = await startFleet(3, 3));
  const [a, b, c] = lab.hosts as [Host, Host, Host];
  const debian =
    'linux-headers-amd64 mokutil nvidia-kernel-dkms libcuda1 nvidia-smi nvidia-persistenced firmware-amd-graphics libdrm-common';
  site.publish('debian', named(debian, '550'));
  publishNvidia('595');
  await giveCards(a, [cards.rtx5090], false);
  await giveCards(b, [cards.p2000, cards.rx7900], false);
  await giveCards(c, [cards.t4]);
  await untilStatus(a, /node-a: GPU \S+ it has no driver: run "clusterctl gpu enable"/);
  const values = { enable: `enable --url ${site.url}/nvidia --key /etc/apt/keyrings/site.gpg` };
  t.diagnostic(await followDocs('clusterctl gpu enable', shellOn(a, '/root'), { values }));
  assert.deepEqual(await versionsOf(lab.hosts, 'nvidia-kernel-open-dkms'), ['595', '', '']);
  assert.deepEqual(await versionsOf(lab.hosts, 'nvidia-kernel-dkms'), ['', '550', '']);
  assert.deepEqual(await versionsOf(lab.hosts, 'firmware-amd-graphics'), ['', '550', '']);
});

test('a newer driver waits for a drained upgrade, and never reaches the Pascal card', async () => {
  publishNvidia('610');
  const a = lab.host('node-a');
  const plan = JSON.parse(await exec(a, 'clusterctl upgrade --dry-run -o json'));
  assert.deepEqual(plan.rebooting, ['node-a']);
  await exec(a, 'clusterctl package add mokutil');
  assert.deepEqual(await versionsOf([a], 'nvidia-kernel-open-dkms'), ['595']);
});
