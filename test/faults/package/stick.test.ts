// Writes a stick, updates its cluster key and installs a system with the commands of the documentation, on loop devices. The image has the
// layout of the real image, but cannot boot. test/vm tests the real image.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as layout from '../../../deploy/image/layout.ts';
import { makeSettingsPartition } from '../../../deploy/image/settings-partition.ts';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { must } from '../../harness/command.ts';
import { followDocs, type Shell, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { missingFor, missingForLab } from '../../harness/lab/requirements.ts';
import { copyCheckout } from '../../harness/package/checkout.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { canary, LoopDisk, missingForLoop } from '../../unit/boot/install/loop-disk.ts';

const test = testUnless(missingForLoop() ?? missingForLab() ?? missingFor({ make: 'make', mcopy: 'mtools' }));
const root = join(import.meta.dirname, '../../..');
const rootMib = 16;

/** Returns a shell in which the programs accept the loop device as a disk. */
function shellWith(disk: LoopDisk, folder: string): Shell {
  return async script => {
    const argv = ['-c', `cd ${folder} && PATH=$PWD/bin:$PATH && ${script}`];
    const { exitCode, output } = await disk.run(argv, { program: 'bash' });
    return { exitCode: exitCode ?? 1, stdout: '', stderr: output };
  };
}

/** Creates an image, so that "make usb" does not build one. @param system folder with the files of the root file system */
function makeImage(image: string, system: string): void {
  const { biosBootAtMib, espAtMib, settingsAtMib, rootAtMib, mibBytes } = layout;
  const starts = [biosBootAtMib, espAtMib, settingsAtMib, rootAtMib, rootAtMib + rootMib];
  must('truncate', [`--size=${rootAtMib + rootMib + 1}M`, image]);
  for (const [at, start] of starts.slice(0, -1).entries())
    must('sgdisk', [`--new=${at + 1}:${start}M:+${(starts[at + 1] ?? 0) - start}M`, image]);
  makeSettingsPartition(image, root, 'ABCD0123', 1_700_000_000);
  const offset = `offset=${rootAtMib * mibBytes}`;
  must('mke2fs', ['-q', '-F', '-t', 'ext4', '-d', system, '-E', offset, image, `${rootMib}M`]);
}

test('a stick gets the settings and the cluster key, and the key can be replaced later', async t => {
  const stick = new LoopDisk();
  t.after(() => stick.remove());
  const checkout = join(stick.source, 'checkout');
  const shell = copyCheckout(checkout);
  for (const name of ['dist', 'lab', 'system/etc/clusteros'])
    mkdirSync(join(checkout, name), { recursive: true });
  makeImage(join(checkout, `dist/${layout.imageNameOf(ownArchitecture)}.raw`), join(checkout, 'system'));
  writeFileSync(join(checkout, 'lab/node.yaml'), 'tags: {site: north}\n');
  await followDocs('make cluster-key usb SETTINGS=lab WITH_KEY=1', shell);
  const values = { '/dev/sdX': stick.path, '/dev/sdX4': `${stick.path}p4` };
  await followDocs('deploy/image/write-usb /dev/sdX', shellWith(stick, checkout), { values });
  must('partx', ['--update', stick.path]);
  for (const file of ['cluster.key', 'lab/node.yaml']) {
    const onStick = must('mtype', ['-i', `${stick.path}p3`, `::/${file.split('/').at(-1)}`]);
    assert.ok(onStick === readFileSync(join(checkout, file), 'utf8'), `${file} differs on the stick`);
  }

  // A lab host has its own mounts and its own /etc/clusteros.
  const lab = await Lab.start({ hosts: 1 });
  try {
    const [member] = lab.hosts as [Host];
    member.writeFile(member.paths.clusterKey, canary, { mode: 0o600 });
    const onMember = shellOn(member, '/');
    await followDocs('mount /dev/sdX4 /mnt', onMember, { values });
    await followDocs('install -m 600 /etc/clusteros/cluster.key /mnt/etc/clusteros/', onMember);
    await followDocs('umount /mnt', onMember);
  } finally {
    await lab.stop();
  }
  assert.equal(must('debugfs', ['-R', 'cat /etc/clusteros/cluster.key', `${stick.path}p4`]), canary);
});

test('the documented commands install the system', async t => {
  const disk = new LoopDisk();
  t.after(() => disk.remove());
  const values = { '/dev/nvme0n1': disk.path };
  await followDocs('Install a machine to its disk', shellWith(disk, root), { values });
  const key = disk.look(folder => readFileSync(`${folder}/etc/clusteros/cluster.key`, 'utf8'));
  assert.equal(key, canary);
});
