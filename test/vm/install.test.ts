// Installs the system from a stick to a blank disk on a UEFI machine. The disk must then boot without the stick: with UEFI (with and
// without a boot entry in the firmware), with Secure Boot and with BIOS. It must still do so after apt has replaced the boot loaders.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { distributions } from '../../deploy/image/distributions.ts';
import { sourcesOf } from '../../deploy/image/packages.ts';
import { must } from '../harness/command.ts';
import {
  DiskMachine,
  type Firmware,
  type MachineDisk,
  makeDisk,
  makeKey,
} from '../harness/disk/disk-machine.ts';
import { diskImage, ensureImage, manifest, missingForUefi } from '../harness/disk/image.ts';
import { installTimeoutMs, packagesMib, stickMib, targetMib } from '../harness/disk/limits.ts';
import { followDocs } from '../harness/guide.ts';
import { makeDisk as makeTreeDisk } from '../harness/image/ext4-disk.ts';
import { type WatchedFolder, watchedFolder } from '../harness/image/janitor.ts';
import { testUnless } from '../harness/test-unless.ts';

const missing = missingForUefi();
const test = testUnless(missing);
let folder: WatchedFolder;
/** Identity of the system on the stick. The installed system must have a different one. */
const ofStick = { machineId: '', hostKey: '' };

const look = {
  machineId: 'cat /etc/machine-id',
  hostKey: 'cat /etc/ssh/ssh_host_ed25519_key.pub | cut -d" " -f2',
  nodeKeys: 'ls /var/lib/clusteros /var/lib/tailscale 2>/dev/null | sort | tr "\\n" " "',
} as const;

before(() => {
  if (missing !== undefined) return;
  ensureImage();
  folder = watchedFolder('clusteros-install-');
  makeKey(folder.path);
  makeDisk(`${folder.path}/stick.qcow2`, stickMib, diskImage);
  makeDisk(`${folder.path}/target.qcow2`, targetMib);
});
after(() => folder?.remove());

const target = (isVolatile: boolean): MachineDisk => ({
  file: `${folder.path}/target.qcow2`,
  format: 'qcow2',
  bus: 'virtio',
  serial: 'TARGET',
  isVolatile,
});

test('the installer refuses to erase the stick that it runs from, and installs to the only blank disk', async () => {
  const stick: MachineDisk = {
    file: `${folder.path}/stick.qcow2`,
    format: 'qcow2',
    bus: 'usb',
    serial: 'STICK',
  };
  const machine = new DiskMachine({
    folder: folder.path,
    name: 'stick',
    firmware: 'uefi',
    disks: [stick, target(false)],
  });
  await machine.whileOn(async () => {
    await machine.must(
      'umask 077; printf canary-key > /etc/clusteros/cluster.key; printf "TAILSCALE_TAGS=tag:cluster\\n" > /etc/clusteros/tailscale.env; printf "WIFI_COUNTRY=DE\\n" > /etc/clusteros/wifi.env',
    );
    ofStick.machineId = await machine.must(look.machineId);
    ofStick.hostKey = await machine.must(look.hostKey);
    const root = await machine.must('lsblk -no PKNAME "$(findmnt -no SOURCE /)"');
    // --check-only never erases a disk, even if the check succeeds.
    const check = await machine.run(['cluster-os-install', `/dev/${root}`, '--check-only']);
    assert.equal(check.exitCode, 4, check.stdout + check.stderr);
    assert.match(check.stdout, /refused: \/dev\/\w+ holds the running system \(\/\)/);
    const list = await machine.must('cluster-os-install --list');
    assert.match(list, /serial TARGET.*: blank/);

    const output = await followDocs('cluster-os-install --auto --yes', script =>
      machine.run(['sh', '-c', script], { timeoutMs: installTimeoutMs }),
    );
    assert.match(output, /is ready\. Run "poweroff", remove the stick/);
    assert.equal(output.includes('canary'), false);
    assert.doesNotMatch(output, /rejected the boot entry/);
    assert.match(await machine.must('efibootmgr'), /debian/);
    assert.equal(await machine.must('findmnt -rno TARGET | grep ^/mnt || true'), '');
    await machine.shutDown();
  });
});

/** Boots from the installed disk and checks the system. Writes are discarded, so each boot is a first boot. */
async function starts(name: string, firmware: Firmware, variablesOf?: string): Promise<void> {
  const known = variablesOf === undefined ? {} : { variablesOf };
  const machine = new DiskMachine({
    folder: folder.path,
    name,
    firmware,
    disks: [target(true)],
    ...known,
  });
  await machine.whileOn(async () => {
    assert.equal(await machine.must('findmnt -no SOURCE /'), '/dev/vda3');
    const isEfi = await machine.must('test -d /sys/firmware/efi && echo yes || echo no');
    assert.equal(isEfi, firmware === 'bios' ? 'no' : 'yes');
    if (firmware === 'secure-boot')
      assert.match(await machine.must('od -An -t u1 /sys/firmware/efi/efivars/SecureBoot-*'), / 1$/);
    const uuidOf = (part: number) => machine.must(`blkid -s UUID -o value /dev/vda${part}`);
    const fstab = await machine.must('cat /etc/fstab');
    assert.ok(fstab.includes(`UUID=${await uuidOf(3)} / ext4`), fstab);
    assert.ok(fstab.includes(`UUID=${await uuidOf(2)} /boot/efi vfat`), fstab);
    // systemd does not wait for this mount at boot (nofail in fstab), so start it explicitly.
    assert.equal(
      await machine.must('systemctl start boot-efi.mount && findmnt -no FSTYPE /boot/efi'),
      'vfat',
    );
    // Without the panic option and /dev/console, a machine can stop at the initramfs prompt (stick.test.ts).
    assert.match(await machine.must('cat /proc/cmdline'), / panic=30\b/);
    assert.equal(
      await machine.must('mount --bind / /mnt && stat -c %F,%t:%T /mnt/dev/*'),
      'character special file,5:1',
    );
    const machineId = await machine.must(look.machineId);
    assert.match(machineId, /^[0-9a-f]{32}$/);
    assert.notEqual(machineId, ofStick.machineId);
    assert.notEqual(await machine.must(look.hostKey), ofStick.hostKey);
    const rights =
      'stat -c "%a %U %n" /etc/clusteros/cluster.key /etc/clusteros/tailscale.env /etc/clusteros/wifi.env';
    assert.deepEqual((await machine.must(rights)).split('\n'), [
      '600 root /etc/clusteros/cluster.key',
      '600 root /etc/clusteros/tailscale.env',
      '600 root /etc/clusteros/wifi.env',
    ]);
    assert.equal(await machine.must('cat /etc/clusteros/cluster.key'), 'canary-key');
    assert.match(await machine.must('cat /var/log/cluster-os-install.log'), /all done/);
    assert.equal(await machine.must('systemctl is-active first-boot ssh'), 'active\nactive');
    assert.equal(await machine.must('systemctl list-units --failed --no-legend systemd-repart.service'), '');
  });
}

test('the installed disk boots with Secure Boot', () => starts('secure', 'secure-boot'));
test('the installed disk boots with UEFI without a boot entry', () => starts('blank', 'uefi'));
test('the installed disk boots with the boot entry that the installer created', () =>
  starts('entry', 'uefi', 'stick'));
test('the installed disk boots with BIOS', () => starts('bios', 'bios'));

/** Matches the Debian packages of the kernel, GRUB and shim in the manifest. */
const bootPackages = /^(linux-image-\d\S*|grub-\S+|grub2-common|shim-signed) (\S+) /gm;

/** Downloads the packages of the kernel, GRUB and shim, in the same versions as in the image, and puts them on a disk. */
async function packagesDisk(): Promise<MachineDisk> {
  const tree = join(folder.path, 'packages');
  mkdirSync(tree);
  const found = [...readFileSync(manifest, 'utf8').matchAll(bootPackages)].map(
    ([, name, its]) => `${name}=${its}`,
  );
  assert.ok(found.length >= 6, found.join(' '));
  // This computer may run another Debian release, so use separate package lists.
  const apt = join(folder.path, 'apt');
  mkdirSync(join(apt, 'lists/partial'), { recursive: true });
  const { suite, mirror, security: securityMirror } = distributions.debian;
  const sources = { distribution: 'debian', suite, mirror, securityMirror, hasFirmware: false } as const;
  writeFileSync(join(apt, 'sources.list'), sourcesOf({ ...sources, keyring: undefined }));
  const places = [
    `Dir::Etc::SourceList=${apt}/sources.list`,
    'Dir::Etc::SourceParts=/dev/null',
    `Dir::State::Lists=${apt}/lists`,
    `Dir::Cache::pkgcache=${apt}/packages.bin`,
    `Dir::Cache::srcpkgcache=${apt}/sources.bin`,
  ].flatMap(each => ['--option', each]);
  must('apt-get', [...places, '--quiet', 'update']);
  must('apt-get', [...places, 'download', '--quiet', ...found], { cwd: tree });
  const file = join(folder.path, 'packages.img');
  await makeTreeDisk(file, { tree, sizeMib: packagesMib });
  return { file, format: 'raw', bus: 'virtio', serial: 'PACKAGES', isVolatile: true };
}

const loaders = '/boot/efi/EFI/BOOT/grubx64.efi /boot/efi/EFI/debian/grubx64.efi';

test('reinstalling the kernel, GRUB and shim replaces the boot loaders for UEFI and BIOS', async () => {
  const machine = new DiskMachine({
    folder: folder.path,
    name: 'apt',
    firmware: 'uefi',
    variablesOf: 'stick',
    disks: [target(false), await packagesDisk()],
  });
  await machine.whileOn(async () => {
    // Overwrite the old boot loaders, so that the disk can only boot again if they are replaced.
    await machine.must(`for each in ${loaders}; do echo outdated > $each; done`);
    await machine.must(
      'dd if=/dev/zero of="$(findmnt -no SOURCE / | sed s/3$/1/)" bs=64k count=1 conv=fsync status=none',
    );
    // Include only this machine's drivers in the initramfs, because copying all drivers takes half an hour under emulation.
    await machine.must('echo MODULES=dep > /etc/initramfs-tools/conf.d/test');
    await machine.must('mount -o ro /dev/disk/by-id/virtio-PACKAGES /mnt');
    const reinstall = 'DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall /mnt/*.deb 2>&1';
    const said = await machine.must(reinstall, { timeoutMs: installTimeoutMs });
    assert.match(said, /grub-install --target=x86_64-efi/);
    assert.match(said, /grub-install --target=i386-pc/);
    assert.match(said, /Found initrd image/);
    assert.doesNotMatch(said, /could not update the boot loader/);
    const signed = '/usr/lib/grub/x86_64-efi-signed/grubx64.efi.signed';
    const sums = await machine.must(`sha256sum ${signed} ${loaders} | cut -d" " -f1 | sort -u`);
    assert.match(sums, /^[0-9a-f]{64}$/);
    const again = await machine.must('renew-boot-loader > /dev/null && echo again', {
      timeoutMs: installTimeoutMs,
    });
    assert.equal(again, 'again');
    await machine.shutDown();
  });
});
test('after the reinstallation, the disk boots with UEFI without a boot entry', () =>
  starts('apt-blank', 'uefi'));
test('after the reinstallation, the disk boots with BIOS', () => starts('apt-bios', 'bios'));
test('after the reinstallation, the disk boots with Secure Boot', () => starts('apt-secure', 'secure-boot'));
