// Tests that settings are imported only from a partition of the disk that holds the running root file system.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { devicesFrom } from '../../../../src/boot/disks/devices.ts';
import { findPartition } from '../../../../src/boot/import/find.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { raidServer, stickAndDisks } from '../install/machines.ts';

/** Creates a fake machine. @param labels maps the paths of partitions to their labels */
function machine(lsblk: string, labels: Readonly<Record<string, string>>): MemoryHost {
  const host = new MemoryHost();
  host.programs.set('lsblk', () => ({ stdout: lsblk }));
  host.programs.set('blkid', args => {
    const label = labels[args.at(-1) ?? ''];
    return label === undefined ? { exitCode: 2 } : { stdout: `LABEL=${label}\nTYPE=vfat\n` };
  });
  return host;
}

test('the settings partition of the boot stick is found', async () => {
  const host = machine(stickAndDisks, { '/dev/sda2': 'ESP', '/dev/sda1': 'CLUSTEROS' });
  assert.equal((await findPartition(host))?.path, '/dev/sda1');
});

test('the labels of other disks are not read', async () => {
  const others = devicesFrom(stickAndDisks).filter(({ path }) => /^\/dev\/nvme0n1p/.test(path));
  assert.ok(others.length > 0);
  const host = machine(stickAndDisks, Object.fromEntries(others.map(({ path }) => [path, 'CLUSTEROS'])));
  assert.equal(await findPartition(host), undefined);
  assert.doesNotMatch(host.commands.join(), /nvme/);
});

test('no partition is read if the root file system is on several disks, or on none', async () => {
  for (const lsblk of [raidServer, stickAndDisks.replace('["/"]', '[null]')]) {
    const host = machine(lsblk, {});
    assert.equal(await findPartition(host), undefined);
    assert.ok(!host.commands.some(command => command.startsWith('blkid')));
  }
});

test('it is an error if there are two settings partitions, or if the settings partition is mounted', async () => {
  const twice = machine(stickAndDisks, { '/dev/sda1': 'CLUSTEROS', '/dev/sda2': 'CLUSTEROS' });
  await assert.rejects(findPartition(twice), /has the label CLUSTEROS: \/dev\/sda1, \/dev\/sda2/);
  const mounted = machine(stickAndDisks, { '/dev/sda2': 'CLUSTEROS' });
  await assert.rejects(findPartition(mounted), /\/dev\/sda2 is mounted at \/boot\/efi/);
});
