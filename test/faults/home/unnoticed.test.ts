// What would change a file without anybody noticing: a lock that excludes only some machines, and a resync of copies that differ.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { addDisk } from '../../harness/cluster/data-folders.ts';
import { attempt, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { boot, shutDown } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForKernel());
const sets = '/cluster-data/sets';
const image = '$(echo /srv/clusteros/home-*/files.img)';
let lab: Lab;
let a: Host;
let b: Host;

const isLocked = async (host: Host) =>
  (await atHome(host, `flock --nonblock ${sets}/lock true || echo locked`)) === 'locked\n';

/** Resolves with the function that releases the lock. */
async function lockOn(host: Host): Promise<() => Promise<unknown>> {
  const mark = '/tmp/holds';
  await host.spawn(
    asUser(`flock ${sets}/lock sh -c 'touch ${mark}; while [ -e ${mark} ]; do sleep 1; done'`),
  );
  await untilOutput(host, `ls ${mark}`, /^\/tmp/);
  return () => atHome(host, `rm ${mark}; flock ${sets}/lock true`);
}

step("flock on a data folder's own machine excludes the other one, and the other way round", async () => {
  lab = await startCluster({ ...storageLab, hosts: 2, members: 2 });
  [a, b] = lab.hosts as [Host, Host];
  await asRoot(
    a,
    `${addDisk('/mnt/raid')}; install -o ada /dev/null /mnt/raid/lock; chown ada /mnt/raid
clusterctl home data add sets node-a:/mnt/raid --yes`,
  );
  for (const [holder, rival] of [
    [a, b],
    [b, a],
  ] as const) {
    const release = await lockOn(holder);
    assert.equal(await isLocked(rival), true, `${holder.name} holds it`);
    await release();
    assert.equal(await isLocked(rival), false);
  }
  const knock = 'python3 /opt/knock.py 169.254.20.49 602; python3 /opt/knock.py 169.254.21.2 2049';
  await asRoot(a, 'sysctl net.ipv4.ip_unprivileged_port_start=0');
  assert.equal((await atHome(a, knock)).trim(), '', 'a user reaches the server');
  await asRoot(a, 'sysctl net.ipv4.ip_unprivileged_port_start=1024');
});

step(
  'its own machine keeps its lock while the disk is away, and a read-only folder needs no NFS there',
  async () => {
    const release = await lockOn(a);
    await asRoot(a, 'umount /mnt/raid');
    await untilStatus(b, /its disk is not mounted at \/mnt\/raid/);
    await asRoot(a, 'mount /mnt/raid');
    await waitForHealthy(b);
    assert.equal(await isLocked(b), true);
    await release();
    await asRoot(a, 'clusterctl home data add sets node-a:/mnt/raid --read-only --yes');
    assert.equal(await atHome(a, `stat --file-system --format=%T ${sets}/lock`), 'ext2/ext3\n');
    await asRoot(a, 'clusterctl home data remove sets --yes');
  },
);

/** Changes the first `count` blocks of a file of ada on the server's disk, and lets DRBD find that. Resolves with their first sector. */
async function rot(name: string, count = 1): Promise<number> {
  const extent = await asRoot(a, `xfs_bmap /run/clusteros-home/volume/files/home/ada/${name}`);
  const sector = Number(/\]: (\d+)\.\./.exec(extent)?.[1]);
  // Comparing everything takes these guests ten minutes.
  await asRoot(
    a,
    `dd if=<(yes rot) of=${image} bs=4k seek=${sector / 8} count=${count} iflag=fullblock conv=notrunc,fsync
drbdsetup verify /dev/drbd140 --start=${sector} --stop=${sector + 8 * count + 64}`,
  );
  await untilOutput(a, 'cat /proc/drbd', /cs:Connected/);
  return sector;
}

const firstLineAt = (host: Host, sector: number) =>
  asRoot(host, `dd if=${image} skip=${sector} count=1 iflag=direct status=none | sed -n 1p`);
const resyncs = async () => Number(await asRoot(b, 'dmesg | grep -c "Resync done"'));
const cutCopies = () => asRoot(b, `drbdsetup disconnect ipv4:${b.ip}:651 ipv4:${a.ip}:650 --force`);

step("the standby's version outlasts a resync, and choosing it undoes no later write", async () => {
  await atHome(b, 'for name in thesis notes; do seq 9000 | dd of=$name conv=fsync status=none; done');
  const thesis = await rot('thesis');
  await rot('notes');
  const before = await resyncs();
  await cutCopies();
  await untilOutput(b, 'dmesg | grep -c "Resync done"', new RegExp(`^${before + 1}\n`));
  assert.equal(await firstLineAt(b, thesis), 'rot\n', 'the second copy is current again');
  await atHome(b, 'echo newer | dd of=notes conv=notrunc,fsync status=none; echo later >later');
  await untilStatus(b, /^home +warning .*differ in 8 KiB(?!.*one current copy)/m);
  const { exitCode, text } = await attempt(b, 'clusterctl home verify');
  assert.equal(exitCode, 1, text);
  assert.match(text, /\/cluster\/home\/ada\/thesis\n.*If not, run "clusterctl home use-copy node-b"/s);
  assert.match(
    await asRoot(b, 'clusterctl home use-copy node-b --yes --timeout 5m'),
    /with the version of node-b/,
  );
  for (const host of [a, b]) assert.equal(await firstLineAt(host, thesis), '1\n');
  assert.equal(await atHome(a, 'seq 9000 | cmp - thesis; head -qn 1 notes later'), 'newer\nlater\n');
  await waitForHealthy(b);
});

step('a standby with more differences than can be saved stays disconnected until the choice', async () => {
  await atHome(b, 'fallocate -l 8M large; seq 1000000 | dd of=large bs=1M conv=notrunc,fsync status=none');
  const sector = await rot('large', 1100);
  await cutCopies();
  await untilOutput(b, 'clusterctl service show home', /node-b keeps its version.*too many/s);
  await atHome(b, 'echo meanwhile >meanwhile');
  assert.equal(await firstLineAt(b, sector), '1\n');
  assert.match(await asRoot(b, 'clusterctl home use-copy node-b --dry-run'), /give up all changes after/);
  await asRoot(b, 'clusterctl home use-copy node-a --yes --timeout 5m');
  await waitForHealthy(b);
  assert.equal(await firstLineAt(b, sector), 'rot\n');
});

step(
  "the server's version, and what its own programs have written to a data folder, outlast its shutdown",
  async () => {
    await atHome(b, 'seq 9000 | dd of=paper conv=fsync status=none');
    await asRoot(a, 'clusterctl home data add sets node-a:/mnt/raid --yes');
    const sector = await rot('paper');
    await untilOutput(a, 'cat /run/clusteros-home/volume/differences/versions.json', /"inode_\d+_data,\d+"/);
    // This writes once more when it is told to end.
    const writer = `exec >${sets}/log; trap "sleep 3; echo last; exit" TERM; echo first; while sleep 1; do :; done`;
    await asRoot(
      a,
      `systemd-run --quiet --property=After=systemd-user-sessions.service --property=KillMode=mixed bash -c '${writer}'`,
    );
    await untilOutput(a, `cat ${sets}/log`, /^first/);
    await shutDown(lab, a);
    await boot(lab, a);
    assert.equal(await asRoot(a, 'cat /mnt/raid/log'), 'first\nlast\n');
    await untilOutput(a, 'cat /proc/drbd', /ds:UpToDate\/UpToDate.*oos:0/s, 300_000);
    assert.equal(await firstLineAt(a, sector), '1\n');
    await untilOutput(
      b,
      'clusterctl home use-copy node-a --dry-run',
      /overwrite 4 KiB of the version of node-b/,
    );
    await asRoot(b, 'clusterctl home use-copy node-a --yes --timeout 5m');
    for (const host of [a, b]) assert.equal(await firstLineAt(host, sector), 'rot\n');
    await waitForHealthy(b);
    assert.equal(await atHome(a, `cat ${sets}/log`), 'first\nlast\n');
  },
);
