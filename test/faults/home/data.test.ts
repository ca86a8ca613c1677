// A used disk of one member is a data folder, on machines with their own kernels. That member also serves the homes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { atHome } from '../../harness/cluster/cluster.ts';
import {
  addDisk,
  fillUsedFolder,
  fingerprint,
  LoopingJob,
  startReader,
} from '../../harness/cluster/data-folders.ts';
import { attempt, secondsSince, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { leaveFuseMount } from '../../harness/cluster/people.ts';
import { boot, copiesOn, shutDown } from '../../harness/cluster/replicated.ts';
import { startCluster, storageLab } from '../../harness/cluster/start.ts';
import { must } from '../../harness/command.ts';
import { realApptainer, relocation } from '../../harness/containers/apptainer.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingFor } from '../../harness/lab/requirements.ts';

const step = journey(missingForKernel() ?? missingFor({ busybox: 'busybox-static' }));
const images = '/cluster-data/images';
const values = { atlas: 'node-a' };
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;
let d: Host;
let original: string;

/** Installs Apptainer, and the image /opt/box, which is a folder. */
async function addApptainer(host: Host): Promise<void> {
  for (const path of ['/usr/bin/apptainer', '/usr/libexec/apptainer/bin/starter'])
    host.writeFile(path, readFileSync(realApptainer() + path), { mode: 0o755 });
  for (const name of ['apptainer.conf', 'capability.json', 'ecl.toml'])
    host.writeFile(`/etc/apptainer/${name}`, readFileSync(`${realApptainer()}/etc/apptainer/${name}`), {
      mode: 0o644,
    });
  host.writeFile('/opt/box/bin/busybox', readFileSync('/bin/busybox'), { mode: 0o755 });
  await asRoot(
    host,
    `${relocation}; mkdir -p /var/lib/apptainer/mnt/session; ln -s busybox /opt/box/bin/sh; chmod -R a+rX /opt/box`,
  );
}

/** Sends the packets of `from` for this address to node-a. Each machine of the lab is behind a router of its own. */
async function routeThrough(from: Host, address: string): Promise<void> {
  await asRoot(from, `ip route add ${address} dev eth0`);
  must('ip', ['-n', from.port.namespace, 'route', 'replace', address, 'via', a.ip]);
  must('ip', ['-n', a.port.namespace, 'route', 'replace', address, 'dev', 'lab']);
}

step('system folders, links, folders that a user could replace and unmounted disks are refused', async () => {
  lab = await startCluster({
    ...storageLab,
    hosts: 4,
    beforeInstall: hosts => addApptainer(hosts[2] as Host),
  });
  [a, b, c, d] = lab.hosts as [Host, Host, Host, Host];
  await asRoot(
    a,
    `clusterctl user add bob; useradd --no-create-home --uid 1500 old; ${addDisk('/mnt/raid')}
(${fillUsedFolder('/mnt/raid')}); mkdir /mnt/{second,empty}; mount --bind /etc /mnt/second; ln -s raid /mnt/link`,
  );
  await asRoot(b, 'useradd --no-create-home --uid 1500 guest');
  const add = async (source: string) => (await attempt(b, `clusterctl home data add x ${source} --yes`)).text;
  for (const path of ['/', '/etc/ssh', '/srv', '/cluster/home', '/mnt/second'])
    assert.match(await add(`node-a:${path}`), /would share files of the system/, path);
  assert.match(await add('node-a:/mnt/link'), /is a symbolic link/);
  assert.match(await add('node-a:/mnt/raid/inbox/x'), /a user could replace/);
  assert.match(await add('node-a:/mnt/raid/id'), /is not a folder/);
  assert.match(await add('node-a:/mnt/empty'), /is an empty folder on the system disk/);
  assert.match(await add('node-x:/mnt/raid'), /node-x is not in the cluster/);
  original = await fingerprint(a, '/mnt/raid');
  await asRoot(a, 'umount /mnt/raid; touch /mnt/raid/below');
  assert.match(await add('node-a:/mnt/raid'), /nothing is mounted at \/mnt\/raid/);
  await asRoot(a, 'mount /mnt/raid');
  assert.equal(await asRoot(b, 'ls /cluster-data'), '');
});

step(
  'the plan names the owners, and a container and a workspace that are already running see the folder',
  async () => {
    const { exitCode, text } = await attempt(b, 'clusterctl home data add images node-a:/mnt/raid');
    assert.equal(exitCode, 2, text);
    assert.match(text, /UID 20000 has 3 files \(20 MiB\), and is the cluster's user ada/);
    assert.match(
      text,
      /UID 1500 has 3 files .* no user of the cluster, but old on node-a, and guest on node-b/,
    );
    assert.match(text, /is in no backup/);
    assert.equal(await asRoot(b, 'ls /cluster-data'), '');
    const waits = `busybox touch ~/started; until busybox cat ${images}/ada/labels >~/seen; do busybox sleep 1; done`;
    const container = await LoopingJob.start(
      c,
      ':',
      `srun -Q --container-image=/opt/box sh -c '${waits}' 2>/dev/null`,
    );
    await untilOutput(c, 'ls ~ada', /started/);
    await atHome(b, "mkdir -p .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519");
    await asRoot(b, 'clusterctl user key ada ~ada/.ssh/id_ed25519.pub');
    const start = 'clusterctl workspace start --machine node-b --mem 200M --time 1:00:00 2>/dev/null';
    const [, workspace] = /^Host (\S+)/.exec(await atHome(b, `${start} | tee .ssh/config`)) ?? [];
    await followDocs('clusterctl home data add images atlas:/mnt/raid', shellOn(b, '/root'), { values });
    await container.finish();
    assert.equal(await atHome(b, 'cat seen'), 'labels\n');
    const inWorkspace = `echo 'Host *
  StrictHostKeyChecking accept-new' >>.ssh/config; ssh -n ${workspace} cat ${images}/ada/labels 2>/dev/null`;
    assert.equal(await atHome(b, `${inWorkspace}; clusterctl workspace stop &>/dev/null`), 'labels\n');
  },
);

step('jobs and stage read it, and its room is shown', async () => {
  const sums = await atHome(b, `srun -Q --mem=20 -N3 sha256sum ${images}/ada/large`);
  assert.equal(sums, `${/^(\w+) +\.\/ada\/large$/m.exec(original)?.[1]}  ${images}/ada/large\n`.repeat(3));
  assert.equal(await atHome(b, `cat "$(clusterctl stage ${images}/ada 2>/dev/null)/labels"`), 'labels\n');
  assert.equal(await atHome(b, `echo new >${images}/inbox/new; stat -c %U ${images}/inbox/new`), 'ada\n');
  const row = /\/cluster-data\/images +node-a:\/mnt\/raid +read-write +2\.\d GiB +2\.\d GiB/;
  assert.match(await asRoot(c, 'clusterctl home usage'), row);
  assert.match(await followDocs('clusterctl home data list', shellOn(c, '/root')), row);
  const forPage = 'timeout 20 curl -sN localhost:7480/api/overview | head -n 1';
  await untilOutput(c, forPage, /"dataFolders":\[[^\]]*"isAvailable":true/);
  assert.deepEqual(await copiesOn(c), ['node-a', 'node-b']);
});

step("a user gets no more than the files' modes give her", async () => {
  for (const host of [a, b]) {
    assert.equal(await atHome(host, `${images}/id -u`), '20000\n', 'setuid');
    const reads = `cd ${images}; for file in zero link old/private; do ! head -c 1 $file 2>/dev/null || echo $file; done`;
    assert.equal(await atHome(host, `${reads}; unshare --map-root-user bash -c '${reads}'`), '');
    const direct =
      'for path in /run/clusteros-data /var/lib/clusteros-nfs-*; do ! test -r $path -o -x $path || echo $path; done';
    assert.equal(await atHome(host, direct), '');
  }
  // The server must not remember her old groups.
  await asRoot(
    a,
    'clusterctl project add vision --user ada; install -m 640 -g vision /dev/null /mnt/raid/inbox/group',
  );
  await untilOutput(b, `runuser -u ada -- cat ${images}/inbox/group && echo read`, /^read/);
  assert.match((await attempt(b, `runuser -u bob -- cat ${images}/inbox/group`)).text, /Permission denied/);
});

step("only a member's kernel reaches the server", async () => {
  const knock = (address = a.ip, ports = '602 2049 22') =>
    `python3 /opt/knock.py ${address} ${ports} | xargs`;
  const behind = knock('169.254.21.2', '2049');
  assert.equal(await asRoot(d, knock()), '22\n', 'root on another device');
  assert.equal(await asRoot(b, knock()), '602 22\n', 'root on a member, as which the NFS client runs');
  assert.equal(await asRoot(b, `setpriv --bounding-set=-net_bind_service ${knock()}`), '22\n', 'a daemon');
  for (const host of [b, d]) {
    await routeThrough(host, '169.254.21.2');
    assert.equal(await asRoot(host, behind), '\n', 'a route to the address of the server');
  }
  // Behind node-a, there is a network with a server.
  await asRoot(
    a,
    `ip netns add lan; ip link add lan up type veth peer eth0 netns lan; ip address add 198.51.100.1/24 dev lan
sysctl --quiet net.ipv4.conf.lan.forwarding=1; ip -n lan address add 198.51.100.2/24 dev eth0; ip -n lan link set eth0 up
ip -n lan route add default via 198.51.100.1; systemd-run --quiet ip netns exec lan python3 -m http.server 8000`,
  );
  await untilOutput(a, knock('198.51.100.2', '8000'), /8000/);
  await routeThrough(d, '198.51.100.2');
  assert.equal(await asRoot(d, knock('198.51.100.2', '8000')), '\n', 'the member as a router');
  await asRoot(a, 'sysctl net.ipv4.ip_forward=1');
  await untilOutput(d, knock('198.51.100.2', '8000'), /8000/);
  for (const host of [a, b]) {
    await asRoot(host, 'sysctl net.ipv4.ip_unprivileged_port_start=0');
    const asUser = `${knock()}; ${knock('169.254.20.49')}; ${knock('127.0.0.1')}; unshare --map-root-user ${knock()}; ${behind}`;
    assert.equal(await atHome(host, asUser), `${'22\n'.repeat(4)}\n`);
    const inPod = `sysctl --quiet net.ipv4.ip_unprivileged_port_start=1024 net.ipv4.ip_forward=1
ip netns add pod; ip link add docker0 up type veth peer eth0 netns pod; ip address add 172.17.0.1/24 dev docker0
ip -n pod address add 172.17.0.2/24 dev eth0; ip -n pod link set eth0 up; ip -n pod route add default via 172.17.0.1
iptables -t nat -A POSTROUTING -s 172.17.0.2 -j MASQUERADE; ip netns exec pod ${knock()}; ip netns exec pod ${behind}; ip netns delete pod`;
    assert.equal(await asRoot(host, inPod), '22\n\n', 'root in a container');
  }
  for (const target of [`${a.ip}:602`, '169.254.21.2:2049']) {
    await asRoot(
      a,
      `nft 'table ip detour { chain ports { type nat hook prerouting priority 0; tcp dport 2049 dnat to ${target}; }; }'`,
    );
    assert.equal(await asRoot(b, knock()), '602 22\n', `a port that is forwarded to ${target}`);
    await asRoot(a, 'nft delete table ip detour');
  }
  await asRoot(a, 'systemctl stop node-agent; nft flush ruleset');
  assert.equal(await asRoot(d, knock()), '22\n', 'while the firewall is flushed');
  await asRoot(a, 'systemctl start node-agent');
  await waitForHealthy(b);
});

step("Docker's policy for forwarded packets only makes a reader pause", async () => {
  const reader = await startReader(b, images);
  await asRoot(a, 'iptables -P FORWARD DROP');
  await untilOutput(a, 'iptables -S FORWARD | grep -c clusteros', /^2/);
  await reader.finish();
});

step(
  'a machine that joins later gets the folder, and its own folder of that name is not hidden',
  async () => {
    await asRoot(d, `mkdir -p ${images}; echo mine >${images}/file`);
    await attempt(d, `timeout 200 env ${await asRoot(a, 'clusterctl invite')}`);
    await untilStatus(a, /node-d: .*has its own \/cluster-data\/images, which a mount would hide/);
    assert.equal(await asRoot(d, `cat ${images}/file; mv ${images}/file /root`), 'mine\n');
    await waitForHealthy(a);
    assert.equal(await atHome(d, `cat ${images}/ada/labels`), 'labels\n');
  },
);

step(
  'a member that leaves keeps its files, and serves them again when it has joined as a new one',
  async () => {
    await asRoot(
      d,
      'mkdir /srv/sets; echo set >/srv/sets/file; clusterctl home data add sets node-d:/srv/sets --yes',
    );
    const job = await LoopingJob.start(
      b,
      'dd if=/cluster-data/sets/file iflag=direct status=none | grep -q set',
    );
    await job.goesOn();
    assert.match(
      await asRoot(d, 'clusterctl leave --dry-run 2>&1'),
      /programs that use \/cluster-data\/sets wait/,
    );
    await asRoot(d, 'clusterctl leave --yes');
    assert.equal(
      await asRoot(
        d,
        'ls / /etc/systemd/system /sys/class/net | grep -Ec "cluster.*data|clusteros6" || true',
      ),
      '0\n',
    );
    await untilStatus(a, /programs that use \/cluster-data\/sets wait, because node-d is not in the cluster/);
    await joinCluster(d, a);
    await job.finish();
    await asRoot(d, 'clusterctl home data remove sets --yes; clusterctl leave --yes');
    assert.equal(await asRoot(d, 'cat /srv/sets/file'), 'set\n');
    await lab.powerOff(d.name);
  },
);

step('while the disk is not mounted, the folder below it is not shared, and programs wait', async () => {
  const reader = await startReader(b, images);
  await asRoot(a, 'umount /mnt/raid');
  await untilStatus(c, /^data +away +node-a: .*its disk is not mounted at \/mnt\/raid/m);
  for (const host of [a, c])
    assert.deepEqual(await attempt(host, `timeout 10 cat ${images}/below`), { exitCode: 124, text: '' });
  assert.doesNotMatch(await asRoot(a, 'losetup --list'), /disk\.img/, 'the disk can be unplugged');
  await asRoot(a, 'mount -t tmpfs -o mode=755 another /mnt/raid; sleep 15');
  assert.equal((await attempt(c, `timeout 10 ls ${images}/other`)).exitCode, 124, 'another disk');
  await asRoot(a, 'umount /mnt/raid; mount /mnt/raid');
  await reader.finish();
  await waitForHealthy(c);
});

step(
  "a user's mounts neither hide the folder nor hold its disk, and a disk that fails is named",
  async () => {
    for (const path of ['/mnt/raid/inbox', '/mnt/raid', images]) await leaveFuseMount(a, 'ada', path);
    await untilOutput(a, `cat ${images}/ada/labels`, /^labels/);
    assert.equal(
      await atHome(b, `timeout 60 dd if=${images}/ada/labels iflag=direct status=none`),
      'labels\n',
    );
    await asRoot(
      a,
      'umount -lc /mnt/raid; umount -lc /mnt/raid/inbox; sync -f /mnt/raid; xfs_io -x -c shutdown /mnt/raid',
    );
    await untilStatus(c, /^data +away +node-a: .*its disk has failed/m);
    await asRoot(a, 'umount /mnt/raid');
    assert.doesNotMatch(await asRoot(a, 'losetup --list'), /disk\.img/);
    await asRoot(a, 'mount /mnt/raid');
    await waitForHealthy(c);
    assert.equal(await atHome(b, `cat ${images}/old/paper`), 'paper\n');
  },
);

let reader: LoopingJob;
let bystander: LoopingJob;

step(
  'a drain and a reboot name the jobs, and the homes move under a reader that keeps its lock',
  async () => {
    reader = await startReader(b, images);
    bystander = await LoopingJob.start(c, 'echo working >/tmp/file');
    const named = new RegExp(`programs that use ${images} wait.* ${reader.id} \\(ada on node-b\\)`);
    assert.match(await asRoot(c, 'clusterctl member reboot node-a --dry-run'), named);
    assert.match(await asRoot(c, 'clusterctl member drain node-a --timeout 5m 2>&1'), named);
    await untilOutput(b, 'cat /proc/drbd', /ro:Primary/);
    await reader.goesOn();
    assert.equal(await atHome(c, `flock --nonblock ${images}/ada/large true || echo locked`), 'locked\n');
    await asRoot(c, 'clusterctl member resume node-a');
    await waitForHealthy(c);
  },
);

step('its member serves the homes and loses power: they fail over, and only the reader waits', async t => {
  if ((await copiesOn(c))[0] !== a.name) {
    await asRoot(c, 'clusterctl member drain node-b --no-wait');
    await untilOutput(a, 'cat /proc/drbd', /ro:Primary/);
    await asRoot(c, 'clusterctl member resume node-b');
    await waitForHealthy(c);
  }
  assert.equal((await copiesOn(c))[0], a.name);
  await asRoot(a, 'sync');
  await lab.powerOff(a.name);
  await bystander.goesOn();
  assert.equal(await atHome(c, 'echo after >note; cat note'), 'after\n');
  assert.match(await asRoot(c, 'clusterctl events'), /serves the shared folders now, because node-a/);
  await untilStatus(c, /^data +away +programs that use \/cluster-data\/images wait while node-a is off/m);
  const rounds = await reader.rounds();
  await bystander.finish();
  assert.equal(
    await asRoot(
      c,
      'runuser -l ada -c \'srun -Q --mem=20 -w node-c --container-image=/opt/box sh -c "echo ran" 2>/dev/null\'',
    ),
    'ran\n',
  );
  const startMs = performance.now();
  await shutDown(lab, c);
  t.diagnostic(`node-c was off after ${secondsSince(startMs)} s`);
  await boot(lab, c);
  await untilOutput(
    b,
    'sinfo -h -N -p main -n node-b,node-c -o %T | grep -Ec "^(idle|mixed|allocated)$"',
    /^2/,
    400_000,
  );
  const late = await LoopingJob.start(c, `grep -q labels ${images}/ada/labels`);
  assert.equal(await reader.rounds(), rounds);
  await boot(lab, a);
  await reader.goesOn();
  assert.equal(await atHome(c, `flock --nonblock ${images}/ada/large true || echo locked`), 'locked\n');
  await reader.finish();
  await late.finish();
  await waitForHealthy(c);
});

step('a read-only folder stays so for everybody, and removing it changes no file', async () => {
  await asRoot(c, 'clusterctl home data add images node-a:/mnt/raid --read-only --yes');
  for (const host of [a, b]) {
    assert.match((await attempt(host, `touch ${images}/inbox/x`)).text, /Read-only file system/);
    const remount = `unshare --map-root-user --mount sh -c 'mount -o remount,bind,rw ${images}; touch ${images}/inbox/x'`;
    assert.match((await attempt(host, `runuser -u ada -- ${remount}`)).text, /Read-only file system/);
  }
  const open = await startReader(b, images);
  await open.goesOn();
  assert.match(await asRoot(c, 'clusterctl home data remove images --dry-run'), /ada on node-b have it open/);
  await followDocs('clusterctl home data remove images', shellOn(c, '/root'));
  await untilOutput(b, `scontrol show job ${open.id}`, /JobState=FAILED/);
  for (const host of [a, b, c])
    assert.equal(
      await asRoot(host, 'ls /cluster-data; grep -c "cluster.*-data" /proc/mounts || true'),
      '0\n',
    );
  assert.equal(await fingerprint(a, '/mnt/raid'), original);
  await untilOutput(a, 'iptables -S FORWARD | grep -c clusteros', /^0/);
  await waitForHealthy(c);
});

step('everybody can read a public project, and only its members can change it', async () => {
  const file = '/cluster/projects/vision/set/labels';
  const asBob = async (script: string) => (await attempt(c, `runuser -u bob -- sh -c '${script}'`)).text;
  await atHome(b, `umask 077; mkdir /cluster/projects/vision/set; echo labels >${file}`);
  assert.match(await asBob(`cat ${file}`), /Permission denied/);
  await followDocs('clusterctl project set vision --public', shellOn(b, '/root'));
  await untilOutput(c, `runuser -u bob -- cat ${file}`, /^labels/);
  assert.equal((await asBob(`echo x >>${file}; touch ${file}.new`)).match(/Permission denied/g)?.length, 2);
  await asRoot(b, 'clusterctl project set vision --no-public');
  await untilOutput(c, `runuser -u bob -- cat ${file}`, /Permission denied/);
});
