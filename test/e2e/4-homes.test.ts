// The replicated shared folders on machines with their own kernels: real NFS, XFS, DRBD and restic.
import assert from 'node:assert/strict';
import { atHome, controllerOf } from '../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../harness/cluster/observe.ts';
import { fillHome, homeListing } from '../harness/cluster/people.ts';
import { boot, copiesOn, newDisk, SyncedWriter } from '../harness/cluster/replicated.ts';
import { initLine, startCluster, storageMachines } from '../harness/cluster/start.ts';
import { followDocs, shellOn } from '../harness/guide.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../harness/journey.ts';
import { missingForKernel } from '../harness/kernel/build.ts';
import type { Host } from '../harness/lab/host.ts';
import type { Lab } from '../harness/lab/lab.ts';
import { waitFor } from '../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;

const linesOf = (text: string) => text.trim().split('\n').sort();

/** Lets three members add records to one file, and checks that each member then sees all of them. */
async function race(kind: string, count: number, folder = '.'): Promise<void> {
  const onAll = (args: string) =>
    Promise.all(
      [a, b, c].map(host => atHome(host, `cd ${folder}; python3 /opt/racing-writer.py ${kind} ${args}`)),
    );
  const confirmed = linesOf((await onAll(`write ${count}`)).join(''));
  assert.equal(confirmed.length, 3 * count);
  for (const kept of (await onAll('read')).map(linesOf))
    assert.deepEqual(kept, confirmed, `${kept.length} of ${confirmed.length} confirmed records remain`);
}

step('the first machine stores and mounts the folders, without a spare disk', async () => {
  lab = await startCluster({ ...storageMachines, hosts: 3 });
  [a, b, c] = lab.hosts as [Host, Host, Host];
  assert.match(
    await asRoot(a, `${initLine} 2>&1`),
    /without Tailscale, the shared folders cross the network unencrypted/,
  );
  await asRoot(a, 'clusterctl user add ada');
  assert.equal(await atHome(a, 'echo hello >note; stat --file-system --format=%T note'), 'nfs\n');
  await waitForHealthy(a);
  assert.match(await asRoot(a, 'clusterctl status'), /only node-a has a copy/);
});

step('the second machine gets the second copy', async () => {
  await joinCluster(b, a);
  await waitForHealthy(b);
  assert.deepEqual(await copiesOn(b), ['node-a', 'node-b']);
});

step("only a member's kernel reaches NFS and DRBD", async t => {
  // DRBD listens only until its peer has connected.
  const listener = await a.spawn([
    'python3',
    '-c',
    "import socket, time; s = socket.create_server(('', 651)); time.sleep(600)",
  ]);
  t.after(() => listener.kill('SIGKILL'));
  await untilOutput(a, 'ss -Hltn sport :651', /651/);
  const knock = (address = a.ip) => `python3 /opt/knock.py ${address} 649 651 2049 22 | xargs`;
  assert.equal(await asRoot(c, knock()), '22\n', 'root on another device');
  for (const host of [a, b]) {
    assert.equal(await asRoot(host, knock()), '649 22\n', 'root on a member, as which the NFS client runs');
    const helper = `setpriv --bounding-set=-net_bind_service ${knock()}`;
    assert.equal(await asRoot(host, helper), '22\n', 'a daemon that connects for a user');
    // Rootless containers often come with this setting.
    await asRoot(host, 'sysctl net.ipv4.ip_unprivileged_port_start=0');
    const asUser = `${knock()}; ${knock('169.254.20.49')}; ${knock('127.0.0.1')}; unshare --map-root-user ${knock()}`;
    assert.equal(await atHome(host, asUser), '22\n'.repeat(4));
    const inPod = `sysctl --quiet net.ipv4.ip_unprivileged_port_start=1024 net.ipv4.ip_forward=1
ip netns add pod; ip link add docker0 up type veth peer eth0 netns pod; ip address add 172.17.0.1/24 dev docker0
ip -n pod address add 172.17.0.2/24 dev eth0; ip -n pod link set eth0 up; ip -n pod route add default via 172.17.0.1
iptables -t nat -A POSTROUTING -s 172.17.0.2 -j MASQUERADE; ip netns exec pod ${knock()}; ip netns delete pod`;
    assert.equal(await asRoot(host, inPod), '22\n', 'root in a container');
  }
  const detour =
    'nft add table ip detour; nft add chain ip detour ports "{ type nat hook prerouting priority 0; tcp dport 2049 dnat to';
  await asRoot(a, `${detour} ${a.ip}:649; }"`);
  assert.equal(await asRoot(b, knock()), '649 22\n', 'a forwarded port, such as a NodePort');
  const second =
    'ip address add 192.168.7.1 dev lo; ip route replace local 192.168.7.1 dev lo table local src';
  await asRoot(a, `nft delete table ip detour; ${second} ${a.ip}`);
  assert.equal(await asRoot(a, knock('192.168.7.1')), '22\n', 'a second address of the server');
  const direct =
    'for path in /srv/clusteros /run/clusteros-home /dev/drbd140 /dev/loop?; do ! test -r $path -o -x $path || echo $path; done';
  assert.equal(await atHome(a, direct), '');
});

step('the third machine keeps its own NFS server and its own /home, and mounts the folders', async () => {
  await asRoot(
    c,
    "useradd --create-home owner; echo mine >~owner/file; echo '/home *(ro,no_root_squash,no_subtree_check)' >/etc/exports; exportfs -r",
  );
  await joinCluster(c, a);
  await waitForHealthy(c);
  assert.match(await asRoot(c, 'clusterctl service show home'), /node-c .*has an NFS server of its own/);
  assert.equal(await asRoot(b, `mount -t nfs4 ${c.ip}:/home /mnt; ls /mnt/owner; umount /mnt`), 'file\n');
  await asRoot(c, ': >/etc/exports; exportfs -r');
  assert.equal(await atHome(c, 'cat note; stat -c %U note'), 'hello\nada\n');
  assert.match(
    (await attempt(c, 'runuser -u nobody -- cat /cluster/home/ada/note')).text,
    /Permission denied/,
  );
});

step('every member sees the writes of the others', async t => {
  await t.test('a job reads a file as it is now', async () => {
    for (const value of ['lr=0.1', 'lr=0.2', 'lr=0.3'])
      assert.equal(await atHome(a, `echo ${value} >lr; srun --mem=10 -N3 cat lr`), `${value}\n`.repeat(3));
  });
  await t.test('a new file that a member has looked for before', async () => {
    await atHome(c, 'mkdir new; for n in {1..40}; do test ! -e new/$n; done');
    await atHome(b, 'touch new/{1..40}');
    await atHome(c, 'cat new/{1..40}');
  });
  for (const kind of ['flock', 'posix', 'ofd', 'mmap']) await t.test(kind, () => race(kind, 140));
  // Plain NFS fails the kind `rename` too (docs/decisions/0019-consistent-homes.md).
  for (const kind of ['sqlite', 'replace', 'mkdir', 'excl', 'link', 'symlink'])
    await t.test(kind, () => race(kind, 40));
  await t.test('a file that was last changed by a clock that is ahead', async () => {
    await atHome(a, 'mkdir ahead; touch -d tomorrow ahead/flock.data');
    await race('flock', 40, 'ahead');
  });
  await t.test("SQLite's write-ahead log, which needs a shared mapping, works on one member", async () => {
    const sql = 'pragma journal_mode=wal; create table t (n); insert into t values (7)';
    const script = `import sqlite3; db = sqlite3.connect("wal"); db.executescript("${sql}"); print(*db.execute("select * from t, pragma_journal_mode"))`;
    assert.equal(await atHome(b, `python3 -c '${script}'`), "(7, 'wal')\n");
  });
});

step("a user's link leads nobody else out of the folders, and the server does not follow it", async () => {
  // One member still holds the folder that another replaces.
  const waiting = atHome(
    b,
    'mkdir -p trap/x; cd trap/x; touch ../ready; timeout 100 sh -c "until [ -e ~/trap/go ]; do sleep 1; done"; echo x >planted; cat shadow 2>&1 || true',
  );
  await untilOutput(c, 'ls /cluster/home/ada/trap', /ready/);
  await atHome(c, 'cd trap; mv x y; ln -s /etc x; touch go');
  assert.match(await waiting, /No such file/);
  assert.equal(
    await asRoot(a, 'find /etc /cluster/home/ada/trap -name planted'),
    '/cluster/home/ada/trap/y/planted\n',
  );
  await asRoot(a, 'install -m 4755 /usr/bin/id /cluster/home/ada/trap/id');
  assert.equal(await atHome(c, 'trap/id -un; rm -rf trap'), 'ada\n');
});

step('the server is drained and rebooted under a writing job, which sees no error', async t => {
  const job = await SyncedWriter.start(c, 'reboot', 'srun --mem=50 -w node-c');
  // Her namespace has a copy of every mount.
  await asRoot(a, 'systemd-run --quiet --uid=ada unshare --map-root-user --mount sleep 600');
  const rebooted = asRoot(b, 'clusterctl member reboot node-a --yes --timeout 10m');
  await Promise.race([rebooted, waitFor(() => !a.isOn, { what: 'the shutdown', timeoutMs: 600_000 })]);
  await lab.powerOff(a.name);
  await job.goesOn();
  await untilOutput(b, 'clusterctl status', /only one current copy: node-a is offline/);
  await boot(lab, a);
  await rebooted;
  await waitForHealthy(a);
  assert.deepEqual(await copiesOn(a), ['node-b', 'node-a']);
  t.diagnostic(await job.finish(a));
  await atHome(b, 'rm -r reboot');
});

step('a copy is replaced by one on a whole disk, under a writing job', async t => {
  const job = await SyncedWriter.start(a, 'replace', 'srun --mem=50 -w node-a');
  const values = { atlas: c.name, '/dev/sdb': await newDisk(c, '10G') };
  await followDocs('clusterctl home use-disk atlas /dev/sdb', shellOn(a, '/root'), { values });
  await waitForHealthy(a);
  assert.deepEqual(await copiesOn(a), ['node-b', 'node-c']);
  assert.equal(await asRoot(a, 'ls /srv/clusteros'), '');
  t.diagnostic(await job.finish(c));
  await atHome(b, 'rm -r replace');
});

const project = '/cluster/projects/vision';
const asBob = (script: string) => asRoot(c, `runuser -u bob -- sh -ec 'cd ${project}; ${script}'`);

step("the members of a project change each other's files", async () => {
  // A request of NFS has room for 16 groups.
  await asRoot(a, 'clusterctl user add bob --group group{1..17}');
  await followDocs('Share a folder in a project', shellOn(a, '/root'));
  await atHome(b, `cd ${project}; umask 077; mkdir data; echo ada >data/list`);
  assert.equal(await asBob('echo bob >>data/list; touch data/new; cat data/list'), 'ada\nbob\n');
  assert.match((await attempt(c, `runuser -u nobody -- ls ${project}`)).text, /Permission denied/);
});

step('one command of a member repairs what was brought into the project', async () => {
  await atHome(
    b,
    `umask 022; git init -q code; echo ada >code/file; cp -r code ${project}/cp; rsync -a code/ ${project}/rsync
mkdir ${project}/tar; tar -cC code . | tar -xpC ${project}/tar; mv code ${project}/mv; install -m 600 /dev/null ${project}/private`,
  );
  const change = (name: string) => `echo bob >>${name}/file; touch ${name}/new; git -C ${name} add .`;
  await assert.rejects(asBob(change('mv')));
  assert.match(await asBob('clusterctl project repair vision 2>&1'), /Left out 1 that are private/);
  // NFS caches modes for some seconds.
  for (const name of ['cp', 'rsync', 'tar', 'mv'])
    await untilOutput(
      c,
      `runuser -u bob -- sh -ec 'cd ${project}; umask 077; ${change(name)}; echo done'`,
      /^done/,
    );
  await atHome(
    b,
    `cd ${project}; for each in cp rsync tar mv; do echo ada >>$each/new; done; rm -rf cp rsync tar mv private`,
  );
});

step('quotas limit a home and a project, each by itself', async () => {
  const usage = await followDocs('Limit the space of a user or a project', shellOn(a, '/root'), {
    values: { '100G': '30M', '2T': '50M' },
  });
  assert.match(usage, /^\/cluster\/home\/bob +\S+ \S+ +[\d.]+ GiB/m);
  assert.match(usage, /^\/cluster\/projects\/vision .* 50(\.0)? MiB/m);
  const write = (file: string, mib: number) =>
    atHome(c, `dd if=/dev/zero of=${file} bs=1M count=${mib} status=none 2>&1 || true; rm ${file}`);
  assert.match(await write('big', 40), /No space left|quota exceeded/);
  assert.equal(await write(`${project}/big`, 40), '');
  assert.match(await write(`${project}/big`, 60), /No space left|quota exceeded/);
});

step('users restore deleted files of a home and of a project from the backup', async () => {
  await atHome(b, fillHome);
  // This also makes the first backup.
  await asRoot(a, 'clusterctl backup set /mnt/backup/lab --yes');
  const before = await homeListing(b);
  await atHome(b, 'rm -f thesis.tex data/*; clusterctl backup restore .');
  assert.equal(await homeListing(c), before);
  await asBob('rm -r data; clusterctl backup restore data');
  assert.equal(await atHome(b, `cd ${project}; echo again >>data/list; cat data/list`), 'ada\nbob\nagain\n');
});

step('the server loses power while it leads and controls SLURM, and a job only pauses', async t => {
  if ((await controllerOf(lab)) !== b)
    await asRoot(a, 'clusterctl service move slurm --to node-b --timeout 3m');
  await asRoot(a, 'clusterctl cluster leader transfer node-b --timeout 1m');
  const job = await SyncedWriter.start(a, 'failover', 'srun --mem=50 -w node-a');
  await lab.powerOff(b.name);
  t.diagnostic(await job.finish(c));
  assert.match(await asRoot(a, 'clusterctl events'), /node-c serves the shared folders now, because node-b/);
});

step('the files can be read from one disk without ClusterOS', async () => {
  await lab.powerOff(a.name);
  await asRoot(c, 'systemctl disable node-agent; sync /etc/systemd/system/*.wants');
  await lab.powerOff(c.name);
  await boot(lab, c);
  const values = { '/dev/sdb': '/second.img', FOLDER: '/mnt/home-*' };
  await followDocs('mount /dev/sdb /mnt', shellOn(c, '/root'), { values });
  await followDocs('Read the files from one disk', shellOn(c, '/root'), { values });
  assert.equal(await asRoot(c, 'cat /media/files/projects/vision/data/list'), 'ada\nbob\nagain\n');
});
