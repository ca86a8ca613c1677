// Creates the disk image: partition table, GRUB for BIOS, shim and GRUB for UEFI with Secure Boot, and the ext4 root file system. Writes
// each part at its offset in the file, so the build needs no loop devices.
import {
  closeSync,
  copyFileSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { efiTargets, removableLoaders } from '../../src/boot/loader/grub.ts';
import { architectures } from '../package/architectures.ts';
import { BuildError, run, warn } from '../package/tools.ts';
import { distributions } from './distributions.ts';
import { k3sMib } from './k3s.ts';
import { biosBootAtMib, espAtMib, mibBytes, rootAtMib, settingsAtMib } from './layout.ts';
import {
  biosBootMib,
  espMib,
  rawMibMax,
  rootFreeMib,
  rootOverhead,
  sectorBytes,
  settingsMib,
} from './limits.ts';
import type { ImageBuild } from './settings.ts';
import { fatAt, makeFat, makeSettingsPartition } from './settings-partition.ts';
import { clampTimes, setInodeTimes } from './times.ts';
import { inTree } from './tree.ts';

/** Returns the GRUB commands that find the root partition by its UUID, and load GRUB's files from it. */
const findRoot = (uuid: string) => `search.fs_uuid ${uuid} root\nset prefix=($root)/boot/grub\n`;

/**
 * Installs GRUB's BIOS modules into the root file system. Call this before `makeDisk`, which measures the size of the file system.
 * @returns core.img, or undefined for architectures without BIOS
 */
export function prepareBoot(tree: string, { numbers, architecture }: ImageBuild): Buffer | undefined {
  if (!architectures[architecture].hasBios) return undefined;
  const modules = join(tree, 'boot/grub/i386-pc');
  run('cp', ['-r', '--no-preserve=ownership', join(tree, 'usr/lib/grub/i386-pc'), modules]);
  // Do not start GRUB's normal mode in this file, because the list of commands is not loaded yet. GRUB enters normal mode afterwards, and
  // reads grub.cfg.
  writeFileSync(join(tree, 'tmp/find-root.cfg'), findRoot(numbers.rootUuid));
  const files = ['--output=/tmp/core.img', '--prefix=/boot/grub', '--config=/tmp/find-root.cfg'];
  const inside = [
    'biosdisk',
    'part_gpt',
    'ext2',
    'search_fs_uuid',
    'configfile',
    'normal',
    'linux',
    'serial',
  ];
  inTree(tree, ['grub-mkimage', '--format=i386-pc', ...files, ...inside]);
  const core = readFileSync(join(tree, 'tmp/core.img'));
  for (const name of ['find-root.cfg', 'core.img']) rmSync(join(tree, 'tmp', name));
  return core;
}

/** @param raw the image file to create @param core GRUB's core.img for BIOS */
export function makeDisk(raw: string, tree: string, build: ImageBuild, core: Buffer | undefined): void {
  const { root, work, numbers, epoch, k3s } = build;
  const usedMib = Math.ceil(Number(run('du', ['-sxm', tree]).split('\t')[0]));
  const rootMib = Math.ceil(usedMib * rootOverhead) + rootFreeMib;
  // The last MiB holds the backup partition table.
  const sizeMib = rootAtMib + rootMib + 1;
  const mibMax = rawMibMax + (k3s === undefined ? 0 : k3sMib(k3s));
  if (sizeMib > mibMax)
    warn(
      `The image is ${sizeMib} MiB, which exceeds the ${mibMax} MiB target. It will work, but needs a larger`,
      'stick and takes longer to write. FIRMWARE=0 omits firmware for WiFi and some network cards.',
    );
  rmSync(raw, { force: true });
  run('truncate', ['--size', `${sizeMib}M`, raw]);
  partition(raw, build, rootMib);
  const rootAt = rootAtMib * mibBytes;
  clampTimes(tree, epoch);
  const names = ['-U', numbers.rootUuid, '-L', 'clusteros'];
  const place = ['-E', `offset=${rootAt},hash_seed=${numbers.hashSeed}`, raw, `${rootMib}M`];
  // mke2fs and debugfs use this value as the current time (e2fsprogs, lib/ext2fs).
  const env = { E2FSPROGS_FAKE_TIME: String(epoch) };
  run('mke2fs', ['-q', '-F', '-t', 'ext4', '-m', '1', ...names, '-d', tree, ...place], { env });
  // If udev does not settle within a minute, the initramfs does not move its /dev to the root file system. It then refuses to start
  // systemd unless it finds this node there.
  const input = 'cd /dev\nmknod console c 5 1\nset_inode_field console mode 020600\n';
  run('debugfs', ['-w', '-f', '-', `${raw}?offset=${rootAt}`], { env, input });
  setInodeTimes(raw, rootAt, epoch, work);
  makeEsp(raw, tree, build);
  makeSettingsPartition(raw, root, numbers.settingsId, epoch);
  if (core !== undefined) writeBiosBoot(raw, tree, core);
}

function partition(raw: string, { architecture, numbers }: ImageBuild, rootMib: number): void {
  const { diskGuid, partitionGuids } = numbers;
  const { rootType } = architectures[architecture];
  const part = (number: number, atMib: number, mibs: number, type: string, name: string) => [
    `--new=${number}:${atMib}M:+${mibs}M`,
    `--typecode=${number}:${type}`,
    `--change-name=${number}:${name}`,
    `--partition-guid=${number}:${partitionGuids[number - 1]}`,
  ];
  run('sgdisk', [
    '--clear',
    `--disk-guid=${diskGuid}`,
    ...part(1, biosBootAtMib, biosBootMib, 'ef02', 'bios-boot'),
    ...part(2, espAtMib, espMib, 'ef00', 'esp'),
    // Windows and macOS show partitions of this type ("Microsoft basic data").
    ...part(3, settingsAtMib, settingsMib, '0700', 'settings'),
    // systemd-repart finds the root partition by its type, which depends on the architecture.
    ...part(4, rootAtMib, rootMib, rootType, 'root'),
    raw,
  ]);
  // Check the table, because sgdisk can exit with status 0 even if it did nothing.
  const table = run('sgdisk', ['--print', raw]);
  if (!/^ {3}4 .* root$/m.test(table)) throw new BuildError(`sgdisk did not partition ${raw}\n${table}`);
}

/** Builds the ESP with mtools. */
function makeEsp(
  raw: string,
  tree: string,
  { numbers, epoch, distribution, architecture, work }: ImageBuild,
): void {
  const { grubFolder, shimEnding, keyManagerEnding } = distributions[distribution];
  const { efiName, node } = architectures[architecture];
  const from = join(work, 'esp');
  mkdirSync(join(from, 'EFI/BOOT'), { recursive: true });
  mkdirSync(join(from, grubFolder), { recursive: true });
  const parts = {
    // Firmware boots the file at this path without a boot entry.
    [`usr/lib/shim/shim${efiName}${shimEnding}`]: `EFI/BOOT/${removableLoaders[node]}`,
    [`usr/lib/shim/mm${efiName}${keyManagerEnding}`]: `EFI/BOOT/mm${efiName}.efi`,
    [`usr/lib/grub/${efiTargets[node]}-signed/grub${efiName}.efi.signed`]: `EFI/BOOT/grub${efiName}.efi`,
  };
  for (const [source, target] of Object.entries(parts)) copyFileSync(join(tree, source), join(from, target));
  // The signed GRUB reads its configuration from this folder.
  writeFileSync(
    join(from, grubFolder, 'grub.cfg'),
    `${findRoot(numbers.rootUuid)}configfile $prefix/grub.cfg\n`,
  );
  makeFat(raw, espAtMib, espMib, ['-F', '32', '-s', '1', '-i', numbers.espId, '-n', 'ESP']);
  const env = { SOURCE_DATE_EPOCH: String(epoch) };
  run('mcopy', ['-s', '-i', fatAt(raw, espAtMib), join(from, 'EFI'), '::/'], { env });
}

/**
 * Equivalent to grub-bios-setup: the first sector of the disk points to core.img, and the first sector of core.img points to its
 * remaining sectors.
 */
function writeBiosBoot(raw: string, tree: string, core: Buffer): void {
  const sector = BigInt((biosBootAtMib * mibBytes) / sectorBytes);
  const boot = readFileSync(join(tree, 'usr/lib/grub/i386-pc/boot.img'));
  boot.writeBigUInt64LE(sector, 0x5c);
  // Disable a jump that is needed only on floppy disks.
  boot.writeUInt16LE(0x9090, 0x66);
  core.writeBigUInt64LE(sector + 1n, sectorBytes - 12);
  if (core.length > biosBootMib * mibBytes)
    throw new BuildError('core.img is larger than the BIOS boot partition');
  const disk = openSync(raw, 'r+');
  // Write only the boot code, because the same sector also contains a partition table.
  writeSync(disk, boot, 0, 440, 0);
  writeSync(disk, core, 0, core.length, biosBootAtMib * mibBytes);
  closeSync(disk);
}
