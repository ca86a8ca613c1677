// Boots the image with UEFI. The firmware has no boot entry for the stick, so it uses the removable media path.
import assert from 'node:assert/strict';
import { before } from 'node:test';
import type { Firmware } from '../../harness/disk/disk-machine.ts';
import { flash } from '../../harness/disk/flashed-machine.ts';
import { ensureImage, missingForUefi } from '../../harness/disk/image.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForUefi();
const test = testUnless(missing);

before(() => {
  if (missing === undefined) ensureImage();
});

/** Boots a machine and checks it. @param secureBoot expected value of the firmware variable SecureBoot: 0 or 1 */
async function starts(firmware: Firmware, uuid: string, secureBoot: string): Promise<void> {
  const { machine, remove } = flash({ firmware, uuid });
  try {
    await machine.powerOn();
    const value = await machine.must('od -An -t u1 /sys/firmware/efi/efivars/SecureBoot-*');
    assert.equal(value.trim().split(/ +/).at(-1), secureBoot);
    assert.equal(await machine.must('systemctl is-active first-boot ssh'), 'active\nactive');
    // systemd does not wait for this mount at boot (nofail in fstab), so start it explicitly.
    assert.equal(
      await machine.must('systemctl start boot-efi.mount && findmnt -no FSTYPE /boot/efi'),
      'vfat',
    );
    const rootMib = Number(await machine.must('df --output=size -m / | tail -1'));
    assert.ok(rootMib > 3500, `the root partition did not grow: it has ${rootMib} MiB`);
  } finally {
    await remove();
  }
}

test('the image boots with UEFI', () => starts('uefi', 'a1f0c0de-1111-4222-8333-444455556667', '0'));

test('the image boots with Secure Boot', () =>
  starts('secure-boot', 'a1f0c0de-1111-4222-8333-444455556668', '1'));
