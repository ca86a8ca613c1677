// Kills the daemons of a member, and breaks its storage. The cluster must say so, and must repair itself.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { mariadbd } from '../../../src/integrations/slurm/accounting/database.ts';
import { slurmctld } from '../../../src/integrations/slurm/daemons/daemons.ts';
import { done } from '../../harness/cluster/agent-service.ts';
import {
  asUser,
  controllerOf,
  missingForSoak,
  shell,
  startCluster,
  untilSettled,
} from '../../harness/cluster/cluster.ts';
import { attempt, runJobOn, secondsSince, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 900_000);
let lab: Lab;
/** The controller, which runs every daemon. */
let host: Host;
let others: readonly [Host, Host];
after(() => lab?.stop());

const fuseClient = "--full '^[^ ]*/glusterfs .* /cluster$'";
/** Each daemon with the arguments of pgrep(1) that find it. */
const daemons = {
  munged: '--exact munged',
  slurmd: '--exact slurmd',
  slurmdbd: '--exact slurmdbd',
  MariaDB: '--exact mariadbd',
  glusterd: '--exact glusterd',
  glusterfsd: '--exact glusterfsd',
  'the self-heal daemon': "--full '^[^ ]*/glusterfs .*glustershd'",
  'the FUSE client': fuseClient,
};

/** Kills a process, and waits until another one has replaced it. */
async function killAndAwait(on: Host, pattern: string): Promise<void> {
  const pid = (await shell(on, `pgrep --oldest ${pattern}`)).trim();
  await shell(on, `pkill -KILL ${pattern}`);
  await untilOutput(on, `pgrep ${pattern}`, new RegExp(`^(?!${pid}$)\\d+$`, 'm'));
}

test('three machines run SLURM with accounting and replicated homes', async () => {
  lab = await startCluster();
  host = await controllerOf(lab);
  others = lab.hosts.filter(each => each !== host) as [Host, Host];
  await runJobOn(host);
});

for (const [name, pattern] of Object.entries(daemons))
  test(`after ${name} is killed, the cluster becomes healthy again, and a job writes to /cluster`, async t => {
    const startMs = performance.now();
    await killAndAwait(host, pattern);
    const restartedS = secondsSince(startMs);
    await untilSettled(lab);
    t.diagnostic(`restarted after ${restartedS} s, healthy after ${secondsSince(startMs)} s`);
    await runJobOn(host);
  });

test('the accounting has every one of these jobs', async () => {
  const count = Object.keys(daemons).length + 1;
  await untilOutput(host, 'sacct -u ada -X -n -P -o state', new RegExp(`^(COMPLETED\\n){${count}}$`));
});

test('a daemon whose PID file names a process that has ended is replaced, and runs only once', async () => {
  for (const { program, pidFile } of [mariadbd, slurmctld]) {
    const pid = (await shell(host, `cat ${pidFile}`)).trim();
    await shell(host, `sh -c 'echo $$' >${pidFile}`);
    await untilOutput(host, `ps -o comm= -p ${pid} || echo ended`, /^ended/);
    await untilSettled(lab);
    // Debian's own MariaDB runs too.
    assert.equal(await shell(host, `ps -C ${program} -o unit:60= | grep -c ^clusteros-`), '1\n');
  }
  await runJobOn(host);
});

test('/cluster is mounted again while a shell is inside it, and a job that is launched meanwhile waits', async () => {
  const [worker] = others;
  // With WorkingDirectory=, systemd would stop the unit together with the mount.
  await shell(worker, 'systemd-run --quiet --unit=shell --uid=ada env --chdir=/cluster/home/ada sleep 900');
  await untilOutput(worker, 'pgrep --uid ada --exact sleep', /\d/);
  await shell(worker, `pkill -KILL ${fuseClient}`);
  await runJobOn(worker);
  await shell(worker, 'systemctl stop shell');
  await untilSettled(lab);
});

test('members that create the same home folders at once leave three equal copies', async () => {
  const folders = Array.from({ length: 100 }, (_, n) => ({
    path: `/cluster/race/${n}`,
    kind: 'service',
    id: 65_534,
  }));
  for (const each of lab.hosts)
    each.writeFile(
      '/run/race/input.json',
      JSON.stringify({ shared: { folder: '/cluster', isMount: true }, folders }),
    );
  const race =
    'node-agent task create-folders /run/race & for n in {0..99}; do until touch /cluster/race/$n/$(hostname); do [ -n "$(jobs -r)" ] || break; done; done; wait';
  await shell(host, 'mkdir /cluster/race');
  await Promise.all(lab.hosts.map(each => attempt(each, race)));
  for (const each of lab.hosts) await untilOutput(each, 'ls /srv/clusteros/home/race/*/* | wc -l', /^300\n$/);
  await untilOutput(host, 'gluster volume heal home info | grep -c "entries: 0"', /^3\n$/);
});

test('a split-brain is reported until the documented command has resolved it', async () => {
  await done(host, asUser('echo kept > /cluster/home/ada/split && sync /cluster/home/ada/split'));
  // Each copy blames the other two for a missed write, and lists the file in its index of pending heals.
  const info = await shell(host, 'gluster volume info');
  const blame = (each: Host) => {
    const blamed = [0, 1, 2].filter(at => !info.includes(`Brick${at + 1}: ${each.ip}:`));
    return `import os; [os.setxattr('home/ada/split', f'trusted.afr.home-client-{n}', bytes([0, 0, 0, 1]) + bytes(8)) for n in [${blamed}]]`;
  };
  const list = `import os, uuid; open(f".glusterfs/indices/xattrop/{uuid.UUID(bytes=os.getxattr('home/ada/split', 'trusted.gfid'))}", 'w')`;
  const inCopy = (each: Host, code: string) =>
    done(each, ['env', '--chdir=/srv/clusteros/home', 'python3', '-c', code]);
  await untilOutput(host, 'ls /srv/clusteros/home/.glusterfs/indices/dirty | grep -vc ^dirty', /^0\n$/);
  for (const each of lab.hosts) await inCopy(each, blame(each));
  for (const each of lab.hosts) await inCopy(each, list);
  // An idle agent compares the copies only every ten minutes.
  await shell(others[0], 'systemctl restart node-agent');
  await untilStatus(host, /DEGRADED.*copies contradict each other/s);
  // The warning must outlast comparisons that fail.
  const comparer = '/usr/lib/*/glusterfs/glfsheal';
  for (const each of lab.hosts) {
    each.writeFile('/opt/fail', '#!/bin/sh\necho failed >> /run/comparisons\nexit 1\n');
    await shell(each, `chmod +x /opt/fail; mount --bind /opt/fail ${comparer}`);
  }
  await untilOutput(others[0], 'cat /run/comparisons', /(failed\n){3}/);
  await untilStatus(host, /DEGRADED.*copies contradict each other/s);
  for (const each of lab.hosts) await shell(each, `umount --lazy ${comparer}`);
  assert.match(await shell(host, 'gluster volume heal home info split-brain'), /^\/home\/ada\/split$/m);
  await shell(host, 'clusterctl home repair --yes');
  await untilSettled(lab);
  assert.equal(await done(others[0], asUser('cat /cluster/home/ada/split')), 'kept\n');
});

test('a copy that cannot start is reported, and returns when the cause is gone', async () => {
  const [first, second] = others;
  // glusterd is the same program as the brick, but does not need this part of it.
  const storage = 'cd /usr/lib/*/glusterfs/*/xlator/storage';
  await shell(first, `${storage}; mv posix.so hidden`);
  await shell(first, 'pkill -KILL --exact glusterfsd');
  await untilStatus(
    host,
    new RegExp(`^home +failing +${first.name}: the copy of the home folders is offline`, 'm'),
  );
  await shell(first, `${storage}; mv hidden posix.so`);
  await untilSettled(lab);
  await killAndAwait(second, daemons.glusterfsd);
  await untilSettled(lab);
  await runJobOn(first);
});

test('a glusterd that was stopped in the middle of a change gets the volume from a peer', async () => {
  const [first, second] = others;
  await shell(first, `rm /var/lib/glusterd/vols/home/bricks/${second.ip}:*`);
  await shell(first, 'pkill -KILL --exact glusterd');
  await untilOutput(first, 'gluster volume status home', new RegExp(`^Brick ${first.ip}:.* Y `, 'm'));
  await untilSettled(lab);
  await runJobOn(first);
});

test('an I/O error on the copy fails that role only, and the agent keeps its controller', async () => {
  const pids = () => shell(host, 'systemctl show --value -p MainPID node-agent; pidof slurmctld');
  const before = await pids();
  // Every access to a FUSE mount whose server is gone fails.
  const dead =
    'exec 3<>/dev/fuse; mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 dead /srv/clusteros/home';
  await shell(host, dead);
  await untilStatus(host, new RegExp(`^home +failing +${host.name}: .*/srv/clusteros/home`, 'm'));
  await runJobOn(host);
  await shell(host, 'umount /srv/clusteros/home');
  await untilSettled(lab);
  assert.equal(await pids(), before);
});

test('a member that boots while a storage member is off mounts /cluster from a live one', async t => {
  const [off, booting] = others;
  // Make sure that the first attempt asks the machine that is off, and that its packets vanish as on a tailnet.
  const preferOff = `sed -i 's/^What=.*/What=${off.ip}:\\/home/' /etc/systemd/system/cluster.mount`;
  await shell(booting, `systemctl kill --signal=STOP --kill-whom=main node-agent; ${preferOff}; sync`);
  await lab.powerOff(booting.name);
  await lab.powerOff(off.name);
  await lab.powerOn(booting.name);
  const startMs = performance.now();
  await shell(
    booting,
    `ip neighbour replace ${off.ip} lladdr 02:00:00:00:00:01 dev $(ip -o route get ${off.ip} | grep -oP 'dev \\K\\S+')`,
  );
  await untilBooted(booting);
  await untilOutput(booting, 'systemctl is-active cluster.mount', /^active/);
  t.diagnostic(`mounted ${secondsSince(startMs)} s after power-on`);
  assert.match((await attempt(booting, 'findmnt -n -o source /cluster')).text, new RegExp(`^${booting.ip}:`));
  await runJobOn(booting);
  assert.match(await done(booting, asUser('ls /cluster/home/ada')), /job-1/);
});
