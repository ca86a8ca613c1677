// Tests that each boot loader file is replaced either completely or not at all.
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { replaceWhole } from '../../../../src/boot/loader/atomic-replace.ts';

function onEsp(title: string, work: (esp: string, read: () => Record<string, string>) => Promise<void>) {
  test(title, async () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-esp-'));
    const esp = temporary.path;
    mkdirSync(join(esp, 'EFI/BOOT'), { recursive: true });
    writeFileSync(join(esp, 'EFI/BOOT/BOOTX64.EFI'), 'old shim');
    writeFileSync(join(esp, 'EFI/BOOT/other.efi'), "somebody else's");
    const read = () =>
      Object.fromEntries(
        readdirSync(join(esp, 'EFI'), { recursive: true, withFileTypes: true })
          .filter(each => each.isFile())
          .map(each => [each.name, readFileSync(join(each.parentPath, each.name), 'utf8')]),
      );
    await work(esp, read);
  });
}

const before = { 'BOOTX64.EFI': 'old shim', 'other.efi': "somebody else's" };

onEsp(
  'new files are synced before they replace the old ones, and other files are kept',
  async (esp, read) => {
    const staging = join(esp, 'new');
    // Files that an interrupted run has left behind.
    mkdirSync(join(staging, 'EFI'), { recursive: true });
    writeFileSync(join(staging, 'EFI/half.efi'), 'hal');
    const seen: Record<string, string>[] = [];
    await replaceWhole({
      staging,
      place: esp,
      async make() {
        for (const [name, text] of [
          ['BOOT/BOOTX64.EFI', 'new shim'],
          ['debian/grub.cfg', 'new settings'],
        ] as const) {
          mkdirSync(join(staging, 'EFI', name, '..'), { recursive: true });
          writeFileSync(join(staging, 'EFI', name), text);
        }
      },
      async sync() {
        seen.push(read());
      },
    });
    const after = { ...before, 'BOOTX64.EFI': 'new shim', 'grub.cfg': 'new settings' };
    assert.deepEqual(seen, [before, after]);
    assert.equal(existsSync(staging), false);
  },
);

onEsp('if the new files cannot be written, the old ones are kept', async (esp, read) => {
  const staging = join(esp, 'new');
  const make = async () => {
    writeFileSync(join(staging, 'half.efi'), 'hal');
    throw new Error('no room');
  };
  await assert.rejects(replaceWhole({ staging, place: esp, make, sync: async () => {} }), /no room/);
  assert.deepEqual(read(), before);
  assert.equal(existsSync(staging), false);
});
