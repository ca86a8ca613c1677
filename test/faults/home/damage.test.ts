// XFS shuts the volume down, or finds it damaged.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { attempt, untilStatus } from '../../harness/cluster/observe.ts';
import { SyncedWriter } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;

const shutDownVolume = (server: Host) =>
  asRoot(server, "xfs_io -x -c 'shutdown -f' /run/clusteros-home/volume");

/** Runs `script` on the device of the server while the volume is not mounted, so that it changes both copies. */
const damage = (server: Host, script: string) =>
  asRoot(
    server,
    `systemctl kill --signal=STOP --kill-whom=main node-agent; device=$(findmnt -no SOURCE /run/clusteros-home/volume)
systemctl stop clusteros-home-volume; ${script}; systemctl kill --signal=CONT --kill-whom=main node-agent`,
  );
const threeBytesAt = (offset: number) => `printf bad | dd of=$device bs=1 seek=${offset} conv=notrunc,fsync`;
/** The header of the inodes of the first allocation group. */
const agi = 8192;

async function serverOf(): Promise<Host> {
  return /ro:Primary/.test(await asRoot(a, 'cat /proc/drbd')) ? a : b;
}

step('with one copy, XFS shuts down under a job, which only pauses', async t => {
  lab = await startCluster({ ...storageLab, hosts: 2, members: 1 });
  [a, b] = lab.hosts as [Host, Host];
  const job = await SyncedWriter.start(a, 'alone', 'srun --mem=50');
  await shutDownVolume(a);
  t.diagnostic(await job.finish(a));
  assert.match(await asRoot(a, 'clusterctl events'), /XFS has shut down the volume/);
});

step('with one copy, a bad superblock is named and repaired, and the way back is a whole image', async t => {
  await damage(a, threeBytesAt(0));
  await untilStatus(a, /is damaged.*clusterctl home repair/s);
  assert.match(
    await asRoot(a, 'clusterctl home repair --dry-run 2>&1'),
    /bad primary superblock.*This will/s,
  );
  const output = await followDocs('Repair the file system', shellOn(a, '/root'));
  t.diagnostic(output);
  assert.equal(await atHome(a, 'cat alone/3'), '3\n');
  assert.equal(
    await asRoot(a, 'head -c 3 /srv/clusteros/before-repair-*.img; rm /srv/clusteros/before-repair-*'),
    'bad\n',
  );
});

step('with two copies, XFS shuts down under a job, which only pauses', async t => {
  await joinCluster(b, a);
  await waitForHealthy(a);
  const job = await SyncedWriter.start(b, 'two', 'srun --mem=50 -w node-b');
  await shutDownVolume(a);
  t.diagnostic(await job.finish(a));
  await waitForHealthy(a);
});

step(
  'a bad header on both copies is repaired under a waiting program, and the second copy follows',
  async t => {
    const writer = await SyncedWriter.start(b, 'header');
    await damage(await serverOf(), threeBytesAt(agi));
    await untilStatus(b, /is damaged.*clusterctl home repair/s);
    const output = await asRoot(b, 'clusterctl home repair --yes 2>&1');
    t.diagnostic(output);
    assert.match(output, /no file was removed.*before-repair-\S+\.metadump/s);
    await waitForHealthy(b);
    t.diagnostic(await writer.finish(a));
  },
);

step(
  'a log that cannot be replayed is zeroed only when asked, and the standby keeps the way back',
  async t => {
    const server = await serverOf();
    const standby = server === a ? b : a;
    await damage(
      server,
      'head -c 60M <(yes bad) | dd of=$device bs=1M seek=1 iflag=fullblock conv=notrunc,fsync',
    );
    await untilStatus(b, /is damaged/);
    assert.match((await attempt(b, 'clusterctl home repair --yes')).text, /cannot be replayed.*--zero-log/s);
    const output = await asRoot(b, 'clusterctl home repair --zero-log --yes 2>&1');
    t.diagnostic(output);
    assert.match(
      output,
      new RegExp(`files may be missing.*${standby.name} keeps the files from before`, 's'),
    );
    assert.equal(await atHome(b, 'cat alone/3'), '3\n');
    await untilStatus(b, /keeps the files from before a repair/);
    const header = `dd if=$(echo /srv/clusteros/home-*/files.img) bs=4096 skip=256 count=1 iflag=direct status=none | cut -b-3 | sed -n 1p`;
    assert.equal(await asRoot(standby, header), 'bad\n');
    assert.match(
      await asRoot(b, `clusterctl home use-copy ${standby.name} --dry-run`),
      /give up all changes after/,
    );
    await asRoot(b, `clusterctl home use-copy ${server.name} --yes`);
    await waitForHealthy(b);
    assert.notEqual(await asRoot(standby, header), 'bad\n');
  },
);
