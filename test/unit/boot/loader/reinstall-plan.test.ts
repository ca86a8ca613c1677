// Tests which boot loaders are reinstalled after an upgrade: only those on the system disk, and only if no distribution package updates
// them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { devicesFrom } from '../../../../src/boot/disks/devices.ts';
import { loaderName } from '../../../../src/boot/loader/grub.ts';
import { type LoaderFacts, renewalFrom } from '../../../../src/boot/loader/reinstall-plan.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { raidServer, stickAndDisks } from '../install/machines.ts';

/** Returns the commands that would run, or the reason if there is nothing to do. */
function renewal(lsblk: string, more: Partial<LoaderFacts> = {}): string | readonly string[] {
  const found = renewalFrom({
    devices: devicesFrom(lsblk),
    architecture: 'x64',
    loader: 'debian',
    modules: ['x86_64-efi', 'i386-pc'],
    packages: [],
    ...more,
  });
  if (typeof found === 'string') return found;
  return [...(found.efi ? [found.efi] : []), ...found.others].map(argv => argv.join(' '));
}

const efi =
  'grub-install --target=x86_64-efi --efi-directory=/boot/efi/clusteros-new --recheck --bootloader-id=debian --force-extra-removable --no-nvram';
const bios = 'grub-install --target=i386-pc --recheck /dev/sda';
const noPartition = 'the disk has no boot partition for the installed GRUB packages';

test('both kinds of boot loader and the menu are reinstalled on the root disk', () => {
  assert.deepEqual(renewal(stickAndDisks), [efi, bios, 'update-grub']);
});

test('a loader is reinstalled only if its GRUB platform is installed and the disk has a partition for it', () => {
  assert.deepEqual(renewal(stickAndDisks, { modules: ['x86_64-efi'] }), [efi, 'update-grub']);
  assert.deepEqual(renewal(stickAndDisks, { architecture: 'arm64', modules: ['arm64-efi'] }), [
    efi.replace('x86_64-efi', 'arm64-efi'),
    'update-grub',
  ]);
  assert.equal(renewal(stickAndDisks, { modules: [] }), noPartition);
  assert.equal(renewal(raidServer, { modules: ['i386-pc'] }), noPartition);
});

test('an ESP that is not mounted is an error', () => {
  assert.throws(
    () => renewal(stickAndDisks.replace('["/boot/efi"]', '[null]')),
    /\/boot\/efi is not mounted/,
  );
});

test('nothing is reinstalled if a distribution package updates GRUB, or if the root is not on a disk', () => {
  assert.equal(
    renewal(stickAndDisks, { packages: ['grub-pc'] }),
    "this machine's boot loader is managed by grub-pc",
  );
  assert.equal(
    renewal(stickAndDisks.replace('["/"]', '[null]').replace('["/boot/efi"]', '[null]')),
    'cannot determine which disk holds the root file system',
  );
});

test('the folder of the signed GRUB depends on the distribution', async () => {
  const host = new MemoryHost();
  assert.equal(await loaderName(host), 'debian');
  host.put('/etc/os-release', 'ID=ubuntu\nID_LIKE=debian\n');
  assert.equal(await loaderName(host), 'ubuntu');
});
