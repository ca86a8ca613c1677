// A desktop creates a cluster, and a server and another desktop join. All three have their own kernels. The display manager and Docker's bridge are stand-ins.
import assert from 'node:assert/strict';
import { atHome, user } from '../../harness/cluster/cluster.ts';
import { attempt, secondsSince, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { boot } from '../../harness/cluster/replicated.ts';
import { startCluster, storageMachines } from '../../harness/cluster/start.ts';
import { asRoot, joinCluster, journey, waitForHealthy } from '../../harness/journey.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

const step = journey(missingForKernel());
let lab: Lab;
let [a, b, desktop] = [] as unknown as [Host, Host, Host];

const ssh = (name: string, script: string) =>
  `ssh -q -oStrictHostKeyChecking=no ${name}@localhost '${script}'`;
const fill = (mib: number) => `dd if=/dev/zero of=/dev/null bs=${mib}M count=1 iflag=fullblock status=none`;
const untilLimit = (limit: RegExp) => untilOutput(desktop, 'cat /sys/fs/cgroup/user.slice/memory.max', limit);

async function makeDesktop(host: Host): Promise<void> {
  host.writeFile(
    '/etc/systemd/system/display-manager.service',
    '[Unit]\nAfter=systemd-user-sessions.service\n[Service]\nExecStart=sleep infinity\n',
  );
  host.writeFile('/usr/bin/snap', '#!/bin/sh\necho "$*" >>/root/snap.log\n', { mode: 0o755 });
  host.writeFile('/etc/systemd/system/snapd.socket', '[Socket]\nListenStream=/run/snapd.socket\n');
  host.writeFile('/etc/systemd/system/snapd.service', '[Service]\nExecStart=sleep infinity\n');
  await asRoot(
    host,
    `systemctl daemon-reload; systemctl start snapd.socket; useradd -m -u 1000 -G sudo -s /bin/bash owner
echo 'owner ALL=NOPASSWD: ALL' >/etc/sudoers.d/owner
ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; install -D -o owner .ssh/id_ed25519.pub ~owner/.ssh/authorized_keys`,
  );
}

step('the setup asks once, and the cluster is healthy', async () => {
  lab = await startCluster({ ...storageMachines, hosts: 3, ownKernels: { memoryMib: 3072 } });
  [a, b, desktop] = lab.hosts as [Host, Host, Host];
  for (const host of [a, desktop]) await makeDesktop(host);
  a.writeFile('/root/key.pub', await asRoot(desktop, 'cat .ssh/id_ed25519.pub'));
  await asRoot(
    a,
    `clusterctl init --no-tailscale --no-accounting --no-mpi; clusterctl user add ${user} --ssh-key key.pub`,
  );
  await joinCluster(b, a);
  desktop.writeFile('/root/line', await asRoot(a, 'clusterctl invite'));
  const output = await asRoot(desktop, "echo | script -qec 'sh line' /dev/null");
  assert.equal(output.match(/This machine has a desktop/g)?.length, 1, output);
  await waitForHealthy(a);
  assert.match(await asRoot(a, 'clusterctl member show node-c'), /kind=workstation/);
  assert.equal(await asRoot(desktop, 'cat snap.log'), 'get system homedirs\n');
});

step('"doctor test" passes for root and for a user, and its report has no secrets', async t => {
  const startMs = performance.now();
  const report = await asRoot(a, 'clusterctl doctor test');
  t.diagnostic(`${secondsSince(startMs)} s\n${report}`);
  for (const wanted of [
    /^job +node-c +passed/m,
    /^memory limit +node-b +passed/m,
    /^.cluster +node-b +passed +writes \d/m,
    /^MPI +node-a,node-b,node-c +passed/m,
  ])
    assert.match(report, wanted);
  for (const secret of [a.ip, user, (await asRoot(a, 'cat /etc/clusteros/cluster.key')).trim()])
    assert.ok(!report.includes(secret));
  assert.match(await asRoot(desktop, ssh(user, 'clusterctl doctor test')), /^.cluster +node-a +passed/m);
  assert.equal(await asRoot(a, `find /cluster/.health ~${user} -name '.clusteros-test*'`), '');
});

step('"doctor test" does not pass if it could not try a member', async () => {
  await asRoot(a, 'clusterctl member drain node-c');
  const { exitCode, text } = await attempt(a, 'clusterctl doctor test');
  assert.match(text, /^Tests: \d+ passed, 0 failed, \d+ untested/m);
  assert.equal(exitCode, 6);
  await asRoot(a, 'clusterctl member resume node-c');
  await waitForHealthy(a);
});

step('the owner has the whole machine while no job runs, and a guest does not', async () => {
  await untilLimit(/^max/);
  await asRoot(desktop, ssh('owner', fill(2100)));
  assert.notEqual((await attempt(desktop, ssh(user, fill(2100)))).exitCode, 0);
  const job = await atHome(a, "sbatch --parsable -w node-c --mem=100 --wrap 'sleep 600'");
  await untilLimit(/^\d+/);
  await atHome(a, `scancel ${job}`);
  await untilLimit(/^max/);
});

step("no job starts beside the owner's large program, and that is no fault", async () => {
  const hold = 'dd if=/dev/zero bs=2000M count=1 iflag=fullblock | sleep 600';
  await desktop.spawn(['bash', '-c', ssh('owner', hold)]);
  await untilStatus(a, /HEALTHY.*node-c takes no jobs: .*need the memory/s);
  await asRoot(desktop, 'pkill -u owner -x sleep');
  await untilOutput(a, 'sinfo -h -n node-c -o %T', /^idle/);
});

step("a container of Docker Compose reaches a user's server, but a bridge to the LAN does not", async () => {
  await desktop.spawn(['bash', '-c', ssh(user, 'cd /tmp; python3 -m http.server 8888')]);
  await untilOutput(desktop, 'curl -sI localhost:8888', /200 OK/);
  const curl = (net: number) => `ip netns exec net${net} curl -sI -m 3 172.${net}.0.1:8888`;
  for (const [net, bridge] of [
    [19, 'br-lan'],
    [18, 'br-1a2b3c4d5e6f'],
  ] as const)
    await asRoot(
      desktop,
      `ip netns add net${net}; ip link add ${bridge} up type bridge; ip address add 172.${net}.0.1/16 dev ${bridge}
ip link add veth${net} up master ${bridge} type veth peer eth0 netns net${net}
ip -n net${net} address add 172.${net}.0.2/16 dev eth0; ip -n net${net} link set eth0 up`,
    );
  await untilOutput(desktop, curl(18), /200 OK/);
  assert.equal((await attempt(desktop, curl(19))).exitCode, 7);
});

async function shutDown(host: Host): Promise<string> {
  const startMs = performance.now();
  await attempt(host, 'systemctl poweroff --no-block');
  await waitFor(() => !host.isOn, { what: 'the shutdown', timeoutMs: 900_000 });
  const seconds = secondsSince(startMs);
  await lab.powerOff(host.name);
  return seconds;
}

async function bootAndLogIn(host: Host): Promise<string> {
  const startMs = performance.now();
  await lab.powerOn(host.name);
  await untilOutput(host, 'systemctl is-active graphical.target display-manager', /^active\nactive/);
  assert.equal(await asRoot(host, ssh('owner', 'bash -lc "sudo id -u"')), '0\n');
  const seconds = secondsSince(startMs);
  // Only the jobs may have had to be killed, after their short time.
  const log = await asRoot(host, 'journalctl -b -1 -o cat _PID=1');
  assert.deepEqual(log.match(/^(?!.*slurmstepd).*(Stopping|Unmounting|State \S+) timed out.*/gm), null);
  return seconds;
}

for (const [name, role] of [
  ['node-a', 'the server of the shared folders and the controller'],
  ['node-c', 'a plain member'],
] as const)
  step(`with all others off, ${role} lets its owner log in, shuts down and boots`, async t => {
    const host = lab.host(name);
    for (const each of lab.hosts.filter(({ isOn }) => !isOn)) await boot(lab, each);
    await waitForHealthy(host);
    await atHome(b, `scancel --me; sbatch -w ${name} --mem=100 --wrap 'while echo tick; do sleep 0.1; done'`);
    await untilOutput(host, 'cat /sys/fs/cgroup/user.slice/memory.max', /^\d+/);
    assert.equal(await asRoot(host, `systemctl show -P TimeoutStopUSec ${name}_slurmstepd.scope`), '10s\n');
    assert.equal(/ro:Primary/.test((await attempt(host, 'cat /proc/drbd')).text), host === a);
    for (const other of lab.hosts.filter(each => each !== host)) await lab.powerOff(other.name);
    await untilStatus(host, /machines.*dead/);
    assert.equal(await asRoot(host, ssh('owner', 'bash -lc "sudo id -u; pwd"')), '0\n/home/owner\n');
    t.diagnostic(`off after ${await shutDown(host)} s, with a job that has unsaved data`);
    t.diagnostic(`logged in ${await bootAndLogIn(host)} s after the power came on`);
    await untilStatus(host, /DEGRADED/);
    t.diagnostic(`off again after ${await shutDown(host)} s`);
    await bootAndLogIn(host);
  });
