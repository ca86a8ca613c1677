// Breaks the early boot of a machine. It must never wait at the prompt of the initramfs, because most machines have no keyboard.
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { type FlashedMachine, flash } from '../../harness/disk/flashed-machine.ts';
import { ensureImage, missingForDisk } from '../../harness/disk/image.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForDisk();
const test = testUnless(missing);
let flashed: FlashedMachine;

before(() => {
  if (missing !== undefined) return;
  ensureImage();
  flashed = flash({ firmware: 'bios', uuid: 'a1f0c0de-1111-4222-8333-444455556690' });
});
after(() => flashed?.remove());

/** Adds a udev rule to the initramfs that blocks an event for longer than the initramfs waits. The kernel unpacks appended archives too. */
const blockUdev = `set -e
mkdir -p /tmp/extra/etc/udev/rules.d && cd /tmp/extra
echo 'ACTION=="add", KERNEL=="sda1", RUN+="/usr/bin/sleep 150"' > etc/udev/rules.d/99-blocked.rules
initrd=$(realpath /initrd.img)
truncate --size %4 "$initrd"
find . | cpio --quiet --create --format=newc >> "$initrd"`;

test('the machine boots even if udev hangs in the initramfs', async () => {
  const { machine } = flashed;
  await machine.powerOn();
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
  const { machine } = flashed;
  await machine.must('sed -i "s/root=UUID=[^ ]*/root=LABEL=missing/" /boot/grub/grub.cfg');
  await machine.shutDown();

  await assert.rejects(machine.powerOn(), /did not boot with bios: reboot: Restarting system/);
  assert.match(machine.console(), /LABEL=missing does not exist/);
});
