// The first boot of the image from a USB stick. A machine must never wait at the prompt of the initramfs, because most have no keyboard.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { after, before } from 'node:test';
import { sumOf } from '../../deploy/package/sums.ts';
import type { DiskMachine } from '../harness/disk/disk-machine.ts';
import { type FlashedMachine, flash } from '../harness/disk/flashed-machine.ts';
import { diskImage, ensureImage, makeImage, missingForUefi } from '../harness/disk/image.ts';
import { clusterTimeoutMs } from '../harness/disk/limits.ts';
import { testUnless } from '../harness/test-unless.ts';
import { waitFor } from '../harness/wait-for.ts';

const missing = missingForUefi();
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

/** Adds a udev rule to the initramfs that blocks an event for longer than the initramfs waits. The kernel unpacks appended archives too. */
const blockUdev = `set -e
mkdir -p /tmp/extra/etc/udev/rules.d && cd /tmp/extra
echo 'ACTION=="add", KERNEL=="sda1", RUN+="/usr/bin/sleep 150"' > etc/udev/rules.d/99-blocked.rules
initrd=$(realpath /initrd.img)
truncate --size %4 "$initrd"
find . | cpio --quiet --create --format=newc >> "$initrd"`;

test('the machine boots even if udev hangs in the initramfs', async () => {
  await machine.must(blockUdev);
  // Send the messages of the initramfs to the serial port.
  await machine.must('sed -i "s/ console=tty0//" /boot/grub/grub.cfg');
  await machine.shutDown();

  await machine.powerOn();
  assert.match(machine.console(), /init-bottom \.\.\. .*Timed out while waiting for udev queue/s);
  assert.equal(
    await machine.must('systemctl is-active first-boot ssh systemd-udevd'),
    'active\nactive\nactive',
  );
  assert.equal(await machine.must('systemctl start boot-efi.mount && findmnt -no FSTYPE /boot/efi'), 'vfat');
});

test('the machine reboots if it cannot find its root file system', async () => {
  await machine.must('sed -i "s/root=UUID=[^ ]*/root=LABEL=missing/" /boot/grub/grub.cfg');
  await machine.shutDown();

  await assert.rejects(machine.powerOn(), /did not boot with bios: reboot: Restarting system/);
  assert.match(machine.console(), /LABEL=missing does not exist/);
});

test('the stick boots with Secure Boot, from the removable media path', async t => {
  const secure = flash({ firmware: 'secure-boot', uuid: 'a1f0c0de-1111-4222-8333-444455556668' });
  t.after(() => secure.remove());
  await secure.machine.powerOn();
  assert.match(await secure.machine.must('od -An -t u1 /sys/firmware/efi/efivars/SecureBoot-*'), / 1$/);
  assert.equal(await secure.machine.must('systemctl is-active first-boot ssh'), 'active\nactive');
});

test('two builds of the image are identical, so that anyone can verify it', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'clusteros-again-'));
  const build = (name: string) => {
    // An existing base system has the timestamps of the commit that it was built from.
    makeImage(join(folder.path, name), { FRESH: '1' });
    return sumOf(join(folder.path, name, basename(diskImage)));
  };
  assert.equal(await build('first'), await build('second'));
});
