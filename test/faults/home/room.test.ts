// The room of the shared folders: how much they take, what keeps it, and what happens when the disks around them fill.
import assert from 'node:assert/strict';
import { diskSpareInodes } from '../../../src/agent/limits.ts';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { boot, rolesIn, SyncedWriter, volumeGib } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;

const filler = '/var/filler';
/** Leaves this many GiB on the system disk, of which the system keeps 4. */
const leaveFree = (host: Host, gib: number) =>
  asRoot(
    host,
    `rm -f ${filler}; fallocate -l $(($(df --output=avail -B1 / | tail -1) - ${gib * 2 ** 30})) ${filler}`,
  );
const imageGib = async (host: Host) =>
  Number(await asRoot(host, 'stat -c %s /srv/clusteros/home-*/files.img')) / 2 ** 30;
const fill = (mib: number) =>
  asRoot(
    a,
    `fallocate -l $(($(df --output=avail -B1 /cluster | tail -1) - ${mib * 2 ** 20})) /cluster/fill-$RANDOM`,
  );

step('while the only copy is small, one user allocates in a loop, and another does not notice', async t => {
  lab = await startCluster({ ...storageLab, members: 1, diskGib: 30 });
  [a, b, c] = lab.hosts as [Host, Host, Host];
  // These two will limit the volume.
  for (const host of [b, c]) await asRoot(host, `fallocate -l 7G ${filler}`);
  await asRoot(a, 'clusterctl user add bob');
  const writer = await SyncedWriter.start(a, 'bystander');
  const allocate =
    'cd; for n in {1..400}; do fallocate -l 100M fill$n || rm fill$n; [ $(ls | wc -l) -lt 45 ] || break; sleep 0.05; done';
  const write = 'while [ ! -e /tmp/allocated ]; do head -c 20M /dev/zero >mine || exit; done; rm mine';
  await Promise.all([
    atHome(a, write),
    asRoot(a, `runuser -u bob -- bash -c '${allocate}' 2>/dev/null; touch /tmp/allocated`),
  ]);
  t.diagnostic(await writer.finish(a));
  assert.equal(await asRoot(a, 'ls ~bob | wc -l; rm ~bob/fill*'), '45\n');
});

step('with two copies, most of the room is free at once, and a large file fits', async t => {
  await joinCluster(b, a);
  await joinCluster(c, a);
  await waitForHealthy(c);
  t.diagnostic(await asRoot(c, 'clusterctl home usage 2>&1; df -h /cluster /'));
  await atHome(c, 'fallocate -l 6G large; rm large');
  const report = (await attempt(c, 'clusterctl doctor test')).text;
  t.diagnostic(report);
  assert.match(report, /link of the copies +node-a,node-b +passed +round trip [\d.]+ ms, [\d.]+ MB\/s/);
});

step('a copy cannot be deleted by accident', async () => {
  for (const host of [a, b]) {
    assert.match((await attempt(host, 'rm -rf /srv/clusteros')).text, /files.img': Operation not permitted/);
    assert.match(
      await asRoot(host, 'ls /srv/clusteros/home-*'),
      /^drbd.img\nfiles.img\nmember\n(mkfs.conf\n)?stamp-\d+\n$/,
    );
  }
});

step('fstrim takes no reservation away, and one that was lost returns', async () => {
  const sparse =
    "find /scratch.img /srv/clusteros -name '*.img' -printf '%S %p\\n' | awk '$1 < 0.999'; echo checked";
  for (const host of [a, b])
    await attempt(host, 'fstrim --all; fstrim /scratch; fstrim /run/clusteros-home/volume');
  for (const host of [a, b]) assert.equal(await asRoot(host, sparse), 'checked\n');
  await asRoot(b, 'systemctl stop node-agent; fallocate --punch-hole --offset=3G --length=500M /scratch.img');
  assert.match(await asRoot(b, `${sparse}; systemctl start node-agent`), /scratch/);
  await untilOutput(b, sparse, /^checked/);
  await waitForHealthy(c);
});

step('a volume that the standby limits does not grow while that restarts or reboots', async () => {
  await Promise.all([leaveFree(b, 4.5), leaveFree(c, 4.5)]);
  await asRoot(b, 'systemctl restart node-agent');
  await waitForHealthy(c);
  const sizeGib = await imageGib(a);
  await fill(200);
  await asRoot(b, 'systemctl restart node-agent');
  await lab.powerOff(b.name);
  await untilOutput(c, 'clusterctl status -o json', /cannot grow while the room on node-b is unknown/);
  await boot(lab, b);
  await untilOutput(a, 'cat /proc/drbd', /ds:UpToDate\/UpToDate/);
  assert.deepEqual([await imageGib(a), await imageGib(b)], [sizeGib, sizeGib]);
});

step('the server loses power while the volume grows', async t => {
  const sizeGib = await imageGib(a);
  await untilOutput(b, 'clusterctl service show home', /has the second copy/);
  const writer = await SyncedWriter.start(c, 'growth');
  await asRoot(b, `rm ${filler}; systemctl restart node-agent`);
  await asRoot(
    a,
    `timeout 300 sh -c 'until [ $(stat -c %s /srv/clusteros/home-*/files.img) -gt ${sizeGib * 2 ** 30} ]; do sleep 0.1; done'`,
  );
  await lab.powerOff(a.name);
  await writer.goesOn();
  await boot(lab, a);
  await waitFor(async () => (await volumeGib((await rolesIn(lab)).server)) > sizeGib, {
    what: 'the growth',
    timeoutMs: 300_000,
  });
  await asRoot(c, `rm /cluster/fill-* ${filler}`);
  await waitForHealthy(c);
  t.diagnostic(await writer.finish(a));
});

const exhaustions = {
  blocks: `fallocate -l 1T ${filler} || true; head -c 1G /dev/zero >>${filler} || true`,
  // The agent gives up its spare inodes at once.
  inodes: `mkdir ${filler}; cd ${filler}; python3 -c 'import os
for n in range(10**7): os.mknod(str(n))' || test $(df --output=iavail / | tail -1) -lt ${diskSpareInodes + 100}`,
};
for (const [what, exhaust] of Object.entries(exhaustions))
  step(`the standby's system disk has no ${what} left, and it still takes over`, async t => {
    const { server, standby } = await rolesIn(lab);
    const writer = await SyncedWriter.start(c, what);
    await asRoot(standby, exhaust);
    await writer.goesOn();
    await lab.powerOff(server.name);
    await writer.goesOn();
    await boot(lab, server);
    await untilOutput(standby, 'cat /proc/drbd', /ro:Primary.*ds:UpToDate\/UpToDate/, 400_000);
    await asRoot(standby, `rm -r ${filler}`);
    await waitForHealthy(c);
    t.diagnostic(await writer.finish(a));
  });
