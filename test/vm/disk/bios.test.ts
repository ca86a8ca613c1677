// Boots the image from a USB stick with BIOS. The machine must then run a job.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { after, before } from 'node:test';
import { makeClusterOfOne } from '../../harness/disk/cluster-of-one.ts';
import type { DiskMachine } from '../../harness/disk/disk-machine.ts';
import { type FlashedMachine, flash } from '../../harness/disk/flashed-machine.ts';
import { diskImage, ensureImage, missingForDisk } from '../../harness/disk/image.ts';
import { clusterTimeoutMs } from '../../harness/disk/limits.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForDisk();
const test = testUnless(missing);
let flashed: FlashedMachine;
let machine: DiskMachine;

before(async () => {
  if (missing !== undefined) return;
  ensureImage();
  flashed = flash({ firmware: 'bios', uuid: 'a1f0c0de-1111-4222-8333-444455556666' });
  machine = flashed.machine;
  await machine.powerOn();
});
after(() => flashed?.remove());

test('the build output matches its checksums', () => {
  const check = ['--check', '--quiet', '--strict', 'SHA256SUMS'];
  const { status, stderr } = spawnSync('sha256sum', check, { cwd: dirname(diskImage), encoding: 'utf8' });
  assert.equal(status, 0, stderr);
});

test('the machine has its own host name, machine-id and SSH host keys, and no account has a password', async () => {
  assert.equal((await machine.run(['test', '-d', '/sys/firmware/efi'])).exitCode, 1);
  assert.equal(await machine.must('hostname'), 'node-123456');
  assert.match(await machine.must('cat /etc/machine-id'), /^[0-9a-f]{32}$/);
  assert.equal(await machine.must('ls /etc/ssh/ssh_host_*_key | wc -l'), '3');
  assert.match(await machine.must('cat /var/lib/clusteros/machine.json'), /"machine": ?"[0-9a-f]{32}"/);
  assert.equal(await machine.must('cut -d: -f2 /etc/shadow | grep -c "^[^*!]" || true'), '0');
  assert.match(await machine.must('sshd -T'), /^passwordauthentication no$/m);
});

test('the root partition has grown to the size of the disk', async () => {
  // The stick has 4 GiB, three times the size of the image.
  assert.ok(Number(await machine.must('df --output=size -m / | tail -1')) > 3500);
  assert.equal(await machine.must('sgdisk -v /dev/sda | grep -c "No problems found"'), '1');
});

test('the machine gets an address by DHCP, and logs a hint about the missing auth key while it waits for a tailnet', async () => {
  assert.match(await machine.must('ip -4 -o address show scope global'), / inet 10\.0\.2\.15/);
  const isWaiting = async () => {
    const jobs = await machine.must('systemctl list-jobs --no-legend');
    return /wait-for-tailscale\.service +start +running/.test(jobs);
  };
  await waitFor(isWaiting, { what: 'wait-for-tailscale', timeoutMs: clusterTimeoutMs });
  // tailscaled starts after the network is up, which can be later than the first login.
  const units = 'systemd-networkd-wait-online first-boot ssh tailscaled';
  assert.equal(await machine.must(`systemctl is-active ${units}`), 'active\nactive\nactive\nactive');
  const said = await machine.must('journalctl -b -u tailscale-auth --no-pager');
  assert.match(said, /hint: set TAILSCALE_AUTHKEY.* in \/etc\/clusteros\/tailscale\.env/);
});

test('a single-node cluster without a tailnet runs a job, and no systemd unit has failed', async () => {
  await makeClusterOfOne(machine);
  assert.equal(await machine.must('systemctl --failed --no-legend'), '');
});
