// Checks that hosts with their own kernel work like the others, and have what shared folders on NFS and DRBD need.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after } from 'node:test';
import { labTree } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { exec } from '../../harness/exec.ts';
import { missingForKernel } from '../../harness/kernel/build.ts';
import { treeWith } from '../../harness/lab/debian-tree.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingForKernel());
const packages =
  'dbus drbd-utils iproute2 mount nfs-kernel-server openssh-sftp-server procps python3 systemd udev xfsprogs';
let lab: Lab;
let a: Host, b: Host, c: Host, d: Host;
after(() => lab?.stop());

const reaches = (from: Host, to: Host) => from.reaches(to.ip, 3000);

test('both kinds of host are in one lab', async () => {
  // On this computer's kernel, this tree would load DRBD and start an NFS server.
  const tree = treeWith('trixie', packages.split(' '));
  lab = await Lab.start({
    hosts: 4,
    tree: [tree, tree, tree, labTree()],
    ownKernels: { hosts: 3 },
  });
  [a, b, c, d] = lab.hosts as [Host, Host, Host, Host];
  const script = 'hostname; cat /sys/fs/cgroup/cgroup.controllers';
  assert.equal(await exec(a, script), 'node-a\ncpuset cpu io memory pids\n');
  assert.equal(await exec(d, script), 'node-d\n');
  assert.deepEqual([await reaches(a, b), await reaches(a, d), await reaches(d, a)], [true, true, true]);
});

test('a command has its input, environment, outputs and exit code, even if it leaves a daemon', async () => {
  const script = 'sleep 1000 & wc -c; echo "$0 $X" >&2; exit 3';
  for (const host of [a, d]) {
    const result = await host.run(['sh', '-c', script, "it's"], { input: 'x'.repeat(5e6), env: { X: 'ü' } });
    assert.deepEqual(result, { exitCode: 3, stdout: '5000000\n', stderr: "it's ü\n" });
    assert.equal((await host.run(['no-such-program'])).exitCode, 127);
  }
});

test('signals reach a command, and its log file is followed', async () => {
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    const child = await a.spawn(['sh', '-c', 'echo $$; exec sleep 1000'], { logFile: '/var/log/sleeper' });
    const state = `ps -o state= ${await waitFor(() => child.stdout[0], { what: 'the PID' })}`;
    child.kill('SIGSTOP');
    await untilOutput(a, state, /T/);
    child.kill('SIGCONT');
    await untilOutput(a, state, /S/);
    child.kill(signal);
    assert.equal((await child.exited).signal, signal);
    await untilOutput(a, state, /^$/);
  }
});

test('files are the same inside and outside at once', async () => {
  a.writeFile('/srv/new/file', 'one\n', { mode: 0o640, owner: { uid: 5, gid: 60 } });
  assert.equal(a.readFile('/srv/new/file'), 'one\n');
  assert.equal(await exec(a, "cd /srv/new; echo two >>file; stat -c '%a %u %g' file"), '640 5 60\n');
  assert.equal(a.readFile('/srv/new/file'), 'one\ntwo\n');
  assert.equal(a.readFile('/proc/sys/kernel/hostname'), 'node-a\n');
});

test('cuts drop packets silently, and commands still work', async () => {
  await lab.cutOneWay(a.name, b.name);
  await lab.isolate(c.name);
  for (const to of [b, c])
    assert.equal((await a.run(['timeout', '5', 'bash', '-c', `: </dev/tcp/${to.ip}/9`])).exitCode, 124);
  assert.deepEqual([await reaches(c, d), await reaches(a, d)], [false, true]);
  await lab.heal();
  assert.deepEqual([await reaches(a, b), await reaches(c, d)], [true, true]);
});

test('a power cut loses what was not synced, and a reboot does not', async () => {
  await exec(c, 'cd /root; echo synced >file; sync file .; echo lost >>file');
  await lab.powerOff(c.name);
  await assert.rejects(c.run(['true']), /node-c is off/);
  await lab.renumber(c.name, 33);
  await lab.powerOn(c.name);
  assert.ok(await reaches(a, c));
  await c.run(['sh', '-c', 'echo kept >>/root/file; systemctl reboot']);
  await waitFor(() => !c.isOn, { what: 'the shutdown', timeoutMs: 120_000 });
  await lab.powerOff(c.name);
  await lab.powerOn(c.name);
  assert.equal(c.readFile('/root/file'), 'synced\nkept\n');
});

test("a folder on DRBD is exported by the kernel's NFS, and read from the other copy after a power cut", async () => {
  const copies = [a, b].map(({ name, ip }) => `on ${name} { address ${ip}:7789; }`).join(' ');
  const attach = 'losetup --direct-io=on /dev/loop0 /copy.img';
  const serve = `mount --mkdir -o prjquota /dev/drbd0 /export; systemctl start nfs-server
exportfs -o rw,sync,fsid=0,no_subtree_check,no_root_squash ${c.ip}:/export`;
  const mountFrom = ({ ip }: Host) => `mount -t nfs4 -o vers=4.2 ${ip}:/ /mnt`;
  for (const host of [a, b]) {
    host.writeFile(
      '/etc/drbd.conf',
      `global { usage-count no; }
resource home { protocol C; device /dev/drbd0; disk /dev/loop0; meta-disk internal; ${copies} }\n`,
    );
    host.writeFile('/etc/nfs.conf.d/lab.conf', '[nfsd]\ngrace-time=10\nlease-time=10\n');
    await exec(host, `fallocate -l 1G /copy.img; ${attach}; drbdadm create-md home; drbdadm up home; sync`);
  }
  await exec(
    a,
    `drbdadm wait-connect home; drbdadm -- --clear-bitmap new-current-uuid home; drbdadm primary home
mkfs.xfs -qK /dev/drbd0; ${serve}`,
  );
  const sum = await exec(c, `${mountFrom(a)}; head -c 200M /dev/urandom | tee /mnt/data | sha256sum`);
  await Promise.all([a, b, c].map(({ name }) => lab.powerOff(name)));
  await Promise.all([b, c].map(({ name }) => lab.powerOn(name)));
  await exec(b, `${attach}; drbdadm up home; drbdadm primary home; ${serve}`);
  assert.equal(await exec(c, `${mountFrom(b)}; sha256sum </mnt/data`), sum);
});

test("a panic fails the test as the kernel's fault, and the logs are kept", () => {
  const program = join(import.meta.dirname, '../../harness/fixtures/kernel-panic.ts');
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  const { status, stdout } = spawnSync(process.execPath, [program], { encoding: 'utf8', env });
  assert.equal(status, 1, stdout);
  assert.match(stdout, /ignores a panic.*\n +\S*Error\S* .*the kernel of node-a has failed: Kernel panic/);
  const [, logs = ''] = /The logs of all machines are in (.*)/.exec(stdout) ?? [];
  assert.match(readFileSync(`${logs}/node-a/console.log`, 'utf8'), /Call Trace/);
  assert.equal(readFileSync(`${logs}/node-a/log/note`, 'utf8'), 'last words\n');
  rmSync(logs, { recursive: true });
});
