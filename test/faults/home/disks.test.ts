// A disk with a copy of the shared folders fills, changes a block, hangs or fails. A machine with one stays away.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilStatus } from '../../harness/cluster/observe.ts';
import { newDisk, rolesIn, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let c: Host;

const untilPrimary = (host: Host) =>
  waitFor(async () => /ro:Primary/.test(await asRoot(host, 'cat /proc/drbd')), {
    what: `${host.name} to serve`,
    timeoutMs: 600_000,
  });

step('three machines keep the folders', async () => {
  lab = await startCluster(storageLab);
  [a, , c] = lab.hosts as [Host, Host, Host];
});

step('a block that differs is found, with its file, and the right copy repairs it', async () => {
  const text = 'seq 100000';
  await atHome(c, `${text} | dd of=thesis conv=fsync status=none`);
  const extent = await asRoot(a, 'xfs_bmap /run/clusteros-home/volume/files/home/ada/thesis');
  const [, sector] = /\]: (\d+)\.\./.exec(extent) ?? [];
  await asRoot(
    a,
    `echo rot | dd of=$(echo /srv/clusteros/home-*/files.img) seek=${sector} conv=notrunc,fsync`,
  );
  // Comparing everything takes these guests ten minutes. chaos.test.ts does that.
  await asRoot(a, `drbdsetup verify /dev/drbd140 --start=${sector} --stop=${Number(sector) + 2048}`);
  await untilStatus(c, /^home +warning .*differ in 4 KiB/m);
  const output = await followDocs('Compare the copies', shellOn(c, '/root'), { mayExitWith: 1 });
  assert.match(output, /differ in 4096 B\.\n +\/cluster\/home\/ada\/thesis\n/);
  assert.doesNotMatch(output, /incomplete/);
  await asRoot(c, 'clusterctl home use-copy node-b --yes');
  await waitForHealthy(c);
  assert.equal(
    await asRoot(
      a,
      `dd if=$(echo /srv/clusteros/home-*/files.img) skip=${sector} count=1 status=none | head -n 2`,
    ),
    '1\n2\n',
  );
});

step(
  'the standby stays away with a lock: the others get the lock, and another member gets the copy',
  async t => {
    const holder = await SyncedWriter.start(a, 'held');
    const writer = await SyncedWriter.start(c, 'others');
    await lab.isolate(a.name);
    await untilStatus(c, /^home +warning .*only one current copy: node-a is offline/m);
    await asRoot(
      c,
      "runuser -u ada -- flock /cluster/home/ada/held/log sh -c 'echo rival >/cluster/home/ada/held/log'",
    );
    await waitFor(async () => /ds:UpToDate\/UpToDate/.test(await asRoot(c, 'cat /proc/drbd')), {
      what: 'a copy on node-c',
      timeoutMs: 1_200_000,
    });
    await lab.heal();
    assert.match(await holder.failure(), /Input\/output error/);
    assert.equal(await atHome(c, 'cat held/log'), 'rival\n');
    await waitForHealthy(c);
    t.diagnostic(await writer.finish(a));
  },
);

step("the server's disk fills, and the folders go on", async () => {
  await asRoot(c, `clusterctl home use-disk node-a ${await newDisk(a, '10G')} --yes --timeout 10m`);
  await waitForHealthy(c);
  await asRoot(c, 'clusterctl member drain node-b --timeout 5m; clusterctl member resume node-b');
  await waitForHealthy(c);
  assert.equal((await rolesIn(lab)).server, a);
  await asRoot(a, 'cd /srv/clusteros/disk-*; fallocate -l 1T filler || df --output=avail . | grep -x " *0"');
  await atHome(c, 'dd if=/dev/urandom of=large bs=1M count=50 conv=fsync status=none');
  await asRoot(a, 'rm /srv/clusteros/disk-*/filler');
});

step("the server's disk hangs, and the other copy serves", async t => {
  await waitForHealthy(c);
  const { server, standby, client } = await rolesIn(lab);
  assert.equal(server, a);
  const writer = await SyncedWriter.start(client, 'hang');
  await asRoot(a, 'fsfreeze --freeze /srv/clusteros/disk-*');
  await untilPrimary(standby);
  await writer.goesOn();
  await untilStatus(client, /node-a: the disk with its copy does not respond/);
  await asRoot(a, 'fsfreeze --unfreeze /srv/clusteros/disk-*');
  await waitForHealthy(client);
  t.diagnostic(await writer.finish(a));
});

step("the server's disk returns errors, and the other copy serves", async t => {
  const { server: other, client } = await rolesIn(lab);
  await asRoot(
    client,
    `clusterctl member drain ${other.name} --timeout 5m; clusterctl member resume ${other.name}`,
  );
  await waitForHealthy(client);
  const writer = await SyncedWriter.start(client, 'errors');
  await asRoot(
    a,
    'disk=$(losetup -nO NAME -j /second.img); truncate --size=0 /second.img; losetup --set-capacity $disk',
  );
  await untilPrimary(other);
  await untilStatus(client, /^home +failing .*node-a: /m);
  t.diagnostic(`${await writer.finish(a)}\n${(await attempt(client, 'clusterctl service show home')).text}`);
});
