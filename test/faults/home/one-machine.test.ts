// The replicated shared folders of one machine with a small disk: they grow, fill up, move to a whole disk, and are restored.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { fillHome, homeListing } from '../../harness/cluster/people.ts';
import { boot, newDisk, SyncedWriter } from '../../harness/cluster/replicated.ts';
import { initLine, startCluster, storageMachines } from '../../harness/cluster/start.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;

step('local files move into the replicated folders, and count for the quotas', async () => {
  lab = await startCluster({ ...storageMachines, hosts: 1, diskGib: 18 });
  a = lab.host('node-a');
  await asRoot(
    a,
    `${initLine} --no-shared-homes; clusterctl user add ada; clusterctl user add bob; clusterctl project add vision --user ada bob`,
  );
  await atHome(
    a,
    `${fillHome}; head -c 20M /dev/urandom >dense; truncate -s 100M sparse; mkdir /cluster/projects/vision/data`,
  );
  const before = await homeListing(a);
  await followDocs('clusterctl home set replicated', shellOn(a, '/root'));
  await waitForHealthy(a);
  assert.equal(await homeListing(a), before);
  assert.match(await asRoot(a, 'clusterctl home usage'), /^\/cluster\/home\/ada +2\d(\.\d)? MiB/m);
  assert.equal(
    await atHome(a, 'cd /cluster/projects/vision/data; umask 077; touch new; stat -c "%a %G" new'),
    '660 vision\n',
  );
});

step('a restore keeps the holes of a file, and stops at the quota like any other write', async () => {
  await asRoot(a, 'clusterctl backup set /mnt/backup --yes; clusterctl backup password >password');
  await asRoot(a, 'clusterctl user set ada --quota 10M; clusterctl backup now');
  assert.match(
    await atHome(a, 'rm sparse dense; clusterctl backup restore sparse >/dev/null; du -m sparse; rm sparse'),
    /^[01]\s/,
  );
  assert.match(await atHome(a, 'clusterctl backup restore dense 2>&1 || true'), /the quota are full/);
  assert.equal(await asRoot(a, 'find /cluster/.staging -name "restore-*"'), '');
  await asRoot(a, 'clusterctl user set ada --quota none');
});

step('a quota that cannot be set is not reported as in effect', async () => {
  await asRoot(a, 'chmod a-x /usr/sbin/xfs_quota');
  const { exitCode, text } = await attempt(a, 'clusterctl user set bob --quota 1T --timeout 30s');
  assert.notEqual(exitCode, 0);
  assert.match(text, /setting the quotas/);
  await asRoot(a, 'chmod a+x /usr/sbin/xfs_quota; clusterctl user set bob --quota none');
});

step('the volume grows by itself, one person cannot fill it, and the system keeps its room', async () => {
  const fill = (user: string) =>
    `runuser -u ${user} -- bash -c 'cd; for n in {1..200}; do fallocate -l 100M fill$n || break; sleep 1; done' 2>&1`;
  const sizeGib = async () => Number(await asRoot(a, 'df --output=size -BG /cluster | tail -1 | tr -d G'));
  const before = await sizeGib();
  assert.match(await asRoot(a, fill('ada')), /No space left|quota exceeded/);
  assert.ok((await sizeGib()) > before);
  await asRoot(a, `${fill('bob')}; test -s ~bob/fill5`);
  await untilStatus(a, /^home +warning +node-a: \/cluster is \d+ % full/m);
  assert.ok(Number(await asRoot(a, 'df --output=avail -BG / | tr -dc 0-9')) >= 4);
  assert.ok(Number(await asRoot(a, 'du -BG /srv/clusteros/*/files.img | cut -dG -f1')) >= (await sizeGib()));
  await asRoot(a, 'rm /cluster/home/*/fill*');
  await waitForHealthy(a);
});

step('the server returns after its daemons were ended, and outlives its agent', async () => {
  const writer = await SyncedWriter.start(a, 'daemons');
  for (const fault of [
    'pkill -KILL -x rpc.mountd; exportfs -ra',
    'pkill -KILL -x nfsdcld; rpc.nfsd 0',
    'systemctl restart nfs-server',
    'nft flush ruleset',
    'systemctl stop node-agent',
  ]) {
    await asRoot(a, fault);
    await writer.goesOn();
  }
  await asRoot(a, 'systemctl start node-agent');
  await waitForHealthy(a);
  await writer.finish(a);
});

step(
  'a disk that is not empty is refused, and the only copy moves to an empty one under a writer',
  async t => {
    const disk = await newDisk(a, '12G');
    await asRoot(a, `mkswap --quiet ${disk}`);
    assert.match(
      (await attempt(a, `clusterctl home use-disk node-a ${disk} --yes`)).text,
      /is not empty \(swap\)/,
    );
    const writer = await SyncedWriter.start(a, 'move');
    await asRoot(a, `wipefs --all ${disk}; clusterctl home use-disk node-a ${disk} --yes`);
    await waitForHealthy(a);
    t.diagnostic(await writer.finish(a));
    assert.match(await asRoot(a, 'ls /srv/clusteros'), /^disk-\S+\n$/);
  },
);

step('without its disk, the machine does not serve empty folders', async () => {
  await lab.powerOff(a.name);
  await boot(lab, a);
  await untilStatus(a, /^home +failing +node-a: cannot mount its disk/m);
  await newDisk(a, '12G');
  await waitForHealthy(a);
  await runJobOn(a);
});

step('the files move out again, and the image stays', async () => {
  await atHome(a, 'rm -r move daemons');
  const before = await homeListing(a);
  await asRoot(a, 'clusterctl home set none --yes');
  assert.equal(await homeListing(a), before);
  await untilOutput(
    a,
    'clusterctl events',
    /keeps its copy of the former shared folders in \/srv\/clusteros\/disk-/,
  );
});

step(
  'a storage that is lost under a waiting program is given up, and a new one is filled from the backup',
  async () => {
    await asRoot(a, 'clusterctl home set replicated --yes --no-move; clusterctl wait --for healthy');
    await asRoot(
      a,
      'nft add table lost; nft add chain lost requests "{ type filter hook input priority 0; tcp dport 649 drop; }"',
    );
    await a.spawn(asUser('cd; touch waits'));
    await asRoot(a, 'clusterctl home set none --yes --no-move; nft delete table lost');
    await asRoot(
      a,
      'clusterctl home set replicated --yes --timeout 8m; clusterctl backup restore /cluster --yes',
    );
    assert.equal(await atHome(a, 'cat thesis.tex'), 'thesis\n');
  },
);

step(
  'a new cluster restores a home that is above its quota, and leaves nothing running when it ends',
  async () => {
    await asRoot(a, `clusterctl leave --yes --keep-packages; ${initLine}`);
    await asRoot(a, 'clusterctl backup restore --all --from /mnt/backup --password-file password --yes');
    await untilOutput(a, 'clusterctl home usage', /^\/cluster\/home\/ada +2\d(\.\d)? MiB +10(\.0)? MiB/m);
    assert.match(
      await asRoot(a, 'clusterctl leave --yes --keep-packages 2>&1'),
      /\/srv\/clusteros: the homes and the projects/,
    );
    assert.equal(
      await asRoot(
        a,
        '{ losetup; cat /proc/drbd /proc/mounts; ip address; } | grep -E "files.img|cs:|169.254.20" || true',
      ),
      '',
    );
    assert.equal(
      await asRoot(a, 'mount /srv/clusteros/home-*/files.img /media; cat /media/files/home/ada/thesis.tex'),
      'thesis\n',
    );
  },
);
