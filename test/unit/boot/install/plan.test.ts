// Tests why a disk is refused, which disk is selected, and which confirmation is needed, on machines that test/faults/boot cannot create.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { devicesFrom } from '../../../../src/boot/disks/devices.ts';
import type { Content } from '../../../../src/boot/install/content.ts';
import {
  chosenDisk,
  consentFor,
  type Disk,
  diskRefusals,
  diskSelectorFrom,
  installSteps,
  listText,
  type Machine,
  machineRefusals,
} from '../../../../src/boot/install/plan.ts';
import { raidServer, stickAndDisks } from './machines.ts';

const windows: Content = { kind: 'something', what: 'gpt with 1 partition: ntfs "Windows"' };
const blank: Content = { kind: 'blank' };

function machineOf(lsblk: string, more: Partial<Machine> = {}): Machine {
  return {
    devices: devicesFrom(lsblk),
    isRoot: true,
    usedBytes: 1.3 * 2 ** 30,
    architecture: 'x64',
    isEfi: true,
    missing: [],
    apart: [],
    testMode: undefined,
    ...more,
  };
}

function diskOf({ devices }: Machine, name: string, content: Content | undefined = blank): Disk {
  const device = devices.find(({ kname }) => kname === name);
  assert.ok(device, name);
  return { device, content, isFree: true };
}

const whys = (machine: Machine, name: string) =>
  diskRefusals(diskOf(machine, name), machine).map(({ why }) => why);
const stick = machineOf(stickAndDisks);
const raid = machineOf(raidServer);

test('a disk that holds the running system, even in part or in a RAID, is refused', () => {
  assert.deepEqual(whys(machineOf(stickAndDisks, { usedBytes: 100 * 2 ** 30 }), 'sda'), [
    '/dev/sda holds the running system (/)',
    '/dev/sda is in use: /dev/sda2 is mounted on /boot/efi',
    '/dev/sda is in use: /dev/sda3 is mounted on /',
    '/dev/sda is too small: it has 14.4 GiB, but the system needs 127 GiB',
  ]);
  const separate = machineOf(
    stickAndDisks.replace('["/boot/efi"]', '[null]').replace('[null],"model":"WDC', '["/boot"],"model":"WDC'),
  );
  assert.equal(whys(separate, 'nvme1n1')[0], '/dev/nvme1n1 holds the running system (/boot)');
  for (const name of ['sda', 'sdb'])
    assert.equal(whys(raid, name)[0], `/dev/${name} holds the running system (/)`);
});

test('a disk that the kernel lists twice is refused under both names', () => {
  const { blockdevices } = JSON.parse(stickAndDisks);
  blockdevices.push({ ...blockdevices[0], kname: 'sdb', path: '/dev/sdb', children: [] });
  const machine = machineOf(JSON.stringify({ blockdevices }));
  assert.equal(whys(machine, 'sdb')[0], '/dev/sdb holds the running system (/)');
});

test('a DVD drive, swap, an open encrypted volume and a read-only disk are refused, and a blank disk is accepted', () => {
  assert.deepEqual(whys(stick, 'sr0'), ['/dev/sr0 is not a disk (rom)']);
  assert.deepEqual(whys(raid, 'sdc'), ['/dev/sdc contains active swap space (/dev/sdc1)']);
  assert.deepEqual(whys(raid, 'sdd'), ['/dev/sdd is part of /dev/dm-1 (crypt)']);
  assert.deepEqual(whys(raid, 'sde'), ['/dev/sde is read-only']);
  assert.deepEqual(whys(stick, 'nvme1n1'), []);
});

test('--auto selects the only blank or unfinished disk that is not removable, and otherwise lists the reasons', () => {
  const auto = (disks: readonly Disk[], machine = stick) =>
    chosenDisk({ kind: 'auto', isStable: false }, disks, machine).path;
  const used = [diskOf(stick, 'sda', windows), diskOf(stick, 'nvme0n1', windows)];
  assert.equal(auto([...used, diskOf(stick, 'nvme1n1')]), '/dev/nvme1n1');
  const unfinished = { ...diskOf(stick, 'nvme1n1', { kind: 'unfinished' }), isFree: false };
  assert.equal(auto([...used, unfinished]), '/dev/nvme1n1');
  const refused = (disks: readonly Disk[], fix: RegExp, machine = stick) =>
    assert.throws(() => auto(disks, machine), { exitCode: 4, message: /needs exactly one/, fix });
  refused(
    [diskOf(stick, 'nvme0n1'), diskOf(stick, 'nvme1n1')],
    /\/dev\/nvme0n1 can be used\n {2}\/dev\/nvme1n1 can be used/,
  );
  refused(used, /\/dev\/nvme0n1 is not blank \(gpt with 1 partition: ntfs "Windows"\)/);
  refused([{ ...diskOf(stick, 'nvme1n1'), content: undefined }], /is not blank \(cannot be read\)/);
  const plugged = machineOf(stickAndDisks.replaceAll('"tran":"nvme"', '"tran":"usb"'));
  refused([diskOf(plugged, 'nvme1n1')], /is removable/, plugged);
});

test('if the disk of the running system is unknown, every disk must be selected and confirmed by its name', () => {
  // The ESP may be mounted.
  const overlay = machineOf(stickAndDisks.replace('["/"]', '[null]'));
  const disk = diskOf(overlay, 'nvme1n1');
  assert.throws(() => chosenDisk({ kind: 'auto', isStable: false }, [disk], overlay), {
    fix: /cannot determine which disk holds the running system/,
  });
  const selector = diskSelectorFrom('/dev/nvme1n1', undefined, false);
  assert.equal(consentFor(disk, overlay, selector, false), 'name');
  assert.throws(() => consentFor(disk, overlay, selector, true), { exitCode: 2 });
});

test('a disk can be selected by its path or serial number, unless two disks have the same number', () => {
  const chosen = (...args: Parameters<typeof diskSelectorFrom>) =>
    chosenDisk(diskSelectorFrom(...args), [], stick).path;
  assert.equal(chosen('/dev/nvme1n1', undefined, false), '/dev/nvme1n1');
  assert.equal(chosen(undefined, 'serial:S4EWNX0R', false), '/dev/nvme0n1');
  assert.throws(() => chosen(undefined, 'serial:S4EW', false), /no disk has the serial number S4EW/);
  const docked = machineOf(stickAndDisks.replace('20351M80', 'S4EWNX0R'));
  assert.throws(
    () => chosenDisk(diskSelectorFrom(undefined, 'serial:S4EWNX0R', false), [], docked),
    /more than one disk has the serial number/,
  );
});

test('it is a usage error to select no disk, several disks, or a disk in an invalid format', () => {
  const wrong: readonly Parameters<typeof diskSelectorFrom>[] = [
    [undefined, undefined, false],
    ['/dev/sda', undefined, true],
    ['/dev/sda', 'serial:X', false],
    ['sda', undefined, false],
    [undefined, 'label:X', false],
    [undefined, 'by-id:../../sda', false],
    [undefined, 'serial:', false],
  ];
  for (const args of wrong) assert.throws(() => diskSelectorFrom(...args), { exitCode: 2 }, args.join());
});

test('a blank disk is confirmed with "y" or --yes, and any other disk with its name or with --yes and a lasting name', () => {
  const path = diskSelectorFrom('/dev/nvme1n1', undefined, false);
  const serial = diskSelectorFrom(undefined, 'serial:20351M80', false);
  const consent = (content: Content | undefined, selector = path, assumeYes = false) =>
    consentFor({ ...diskOf(stick, 'nvme1n1'), content }, stick, selector, assumeYes);
  assert.deepEqual(
    [consent(blank), consent({ kind: 'unfinished' }), consent(windows), consent(undefined)],
    ['yes', 'yes', 'name', 'name'],
  );
  assert.deepEqual([consent(blank, path, true), consent(windows, serial, true)], ['none', 'none']);
  assert.throws(() => consent(windows, path, true), { exitCode: 2, message: /ntfs "Windows"/ });
});

test('missing root permissions, missing programs and a separate /var are reported with a hint', () => {
  const machine = machineOf(stickAndDisks, { isRoot: false, apart: ['/var'], missing: ['rsync', 'fdisk'] });
  assert.deepEqual(
    machineRefusals(machine).map(({ fix }) => fix.split(',')[0]),
    [
      'run it with sudo',
      'run "apt-get install rsync fdisk"',
      'install from a system with a single root file system',
    ],
  );
});

test('GRUB for BIOS is installed only on x86, and the firmware gets a boot entry only in UEFI mode', () => {
  const boot = (machine: Partial<Machine>) =>
    new Map(installSteps({ ...stick, ...machine }, '/dev/sdb')).get('boot');
  assert.match(boot({ isEfi: false }) ?? '', /^install GRUB for UEFI and BIOS, without a boot entry/);
  assert.equal(boot({ architecture: 'arm64' }), 'install GRUB for UEFI, with a boot entry');
});

test('the list shows the content of each disk, or why it cannot be used', () => {
  assert.deepEqual(listText([diskOf(stick, 'sda'), diskOf(stick, 'nvme1n1')], stick).split('\n'), [
    '  /dev/sda, 14.4 GiB (Cruzer Blade, serial 4C53, usb): /dev/sda holds the running system (/)',
    '  /dev/nvme1n1, 954 GiB (WDC PC SN730, serial 20351M80, nvme): blank',
  ]);
});
