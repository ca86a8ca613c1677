// Builds the arm64 image, and boots it from a USB stick on an emulated machine with UEFI. The machine must then run a job.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { imageNameOf } from '../../../deploy/image/layout.ts';
import { architectures } from '../../../deploy/package/architectures.ts';
import { makeClusterOfOne } from '../../harness/disk/cluster-of-one.ts';
import { arm64FirmwareFiles, type DiskMachine } from '../../harness/disk/disk-machine.ts';
import { type FlashedMachine, flash } from '../../harness/disk/flashed-machine.ts';
import { makeImage, missingForDisk } from '../../harness/disk/image.ts';
import { emulatedSlowdown, installTimeoutMs } from '../../harness/disk/limits.ts';
import { missingForSlowClock } from '../../harness/disk/slow-clock.ts';
import { isInstalled } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForDisk() ?? missingForArm() ?? missingForSlowClock(emulatedSlowdown);
const test = testUnless(missing);
let folder: string;
let flashed: FlashedMachine;
let machine: DiskMachine;

function missingForArm(): string | undefined {
  if (!isInstalled('qemu-system-aarch64')) return 'needs qemu-system-aarch64 (package qemu-system-arm)';
  if (!arm64FirmwareFiles.every(existsSync)) return 'needs AAVMF (package qemu-efi-aarch64)';
  if (!isInstalled('arch-test')) return 'needs arch-test (package arch-test)';
  if (!existsSync(`/proc/sys/fs/binfmt_misc/${architectures.arm64.emulator}`))
    return 'needs a kernel that can run arm64 programs (packages qemu-user-static and binfmt-support)';
  return undefined;
}

before(async () => {
  if (missing !== undefined) return;
  folder = mkdtempSync(join(tmpdir(), 'clusteros-arm64-'));
  makeImage(folder, { ARCH: 'arm64' });
  const image = join(folder, `${imageNameOf('arm64')}.raw`);
  flashed = flash({ firmware: 'arm64', uuid: 'a1f0c0de-1111-4222-8333-444455556670', image });
  machine = flashed.machine;
  await machine.powerOn();
});
after(async () => {
  await flashed?.remove();
  if (folder !== undefined) rmSync(folder, { recursive: true });
});

test('the image boots from the UEFI removable media path, and grows its root partition', async () => {
  assert.equal(await machine.must('uname -m'), 'aarch64');
  assert.equal(await machine.must('findmnt -no FSTYPE /boot/efi'), 'vfat');
  assert.ok(Number(await machine.must('df --output=size -m / | tail -1')) > 3500);
  assert.equal(await machine.must('systemctl is-active first-boot ssh'), 'active\nactive');
});

test('renew-boot-loader copies an upgraded GRUB to the ESP', async () => {
  await machine.must('echo outdated > /boot/efi/EFI/BOOT/grubaa64.efi');
  const said = await machine.must('renew-boot-loader', { timeoutMs: installTimeoutMs });
  assert.match(said, /^grub-install --target=arm64-efi .*\nupdate-grub$/m);
  const files = '/usr/lib/grub/arm64-efi-signed/grubaa64.efi.signed /boot/efi/EFI/BOOT/grubaa64.efi';
  assert.match(await machine.must(`sha256sum ${files} | cut -d" " -f1 | sort -u`), /^[0-9a-f]{64}$/);
});

test('a single-node cluster runs a job, and no systemd unit has failed', async () => {
  await makeClusterOfOne(machine);
  assert.equal(await machine.must('systemctl --failed --no-legend'), '');
});
