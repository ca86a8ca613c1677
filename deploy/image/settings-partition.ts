// Creates the settings partition: a FAT file system with the label CLUSTEROS, and a README.txt that lists the supported files. The machine
// imports these files at its next boot (src/boot/import). Uses mtools instead of mounting the partition.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { partitionLabel } from '../../src/boot/import/files.ts';
import { BuildError, run } from '../package/tools.ts';
import { mibBytes, settingsAtMib } from './layout.ts';
import { sectorBytes, settingsMib } from './limits.ts';

/** @param disk the image file @param root the checkout @param id volume ID, eight hexadecimal digits @param epoch seconds since 1970 */
export function makeSettingsPartition(disk: string, root: string, id: string, epoch: number): void {
  makeFat(disk, settingsAtMib, settingsMib, ['-F', '16', '-i', id, '-n', partitionLabel]);
  const env = { SOURCE_DATE_EPOCH: String(epoch) };
  run('mcopy', ['-i', fatAt(disk, settingsAtMib), '-', '::/README.txt'], { input: readmeText(root), env });
}

/** Creates an empty FAT file system inside an image file. @param options mkfs.vfat(8) options */
export function makeFat(disk: string, atMib: number, sizeMib: number, options: readonly string[]): void {
  // By default, the geometry would depend on the size of the image file.
  const place = ['-g', '8/32', '-h', '0', '--offset', String((atMib * mibBytes) / sectorBytes)];
  run('mkfs.vfat', ['--invariant', ...place, ...options, disk, String(sizeMib * 1024)]);
}

/** Returns the mtools path for a file system inside an image file. */
export const fatAt = (disk: string, atMib: number) => `${disk}@@${atMib * mibBytes}`;

/** Returns the text of README.txt with Windows line endings, for old editors. */
export function readmeText(root: string): string {
  return readFileSync(join(root, 'deploy/image/files/settings-readme.txt'), 'utf8').replaceAll('\n', '\r\n');
}

/**
 * Copies files to the settings partition of a disk image. Passes their content on standard input, so that no argument contains a secret.
 * @param files maps file names to their content
 * @throws BuildError if there is no such partition
 */
export function putSettings(disk: string, files: ReadonlyMap<string, string>): void {
  const partition = fatAt(disk, settingsAtMib);
  const label = spawnSync('mlabel', ['-s', '-i', partition, '::'], { encoding: 'utf8' }).stdout;
  if (!label.includes(partitionLabel))
    throw new BuildError(`${disk} has no ${partitionLabel} partition\nhint: run "make image" again`);
  for (const [name, input] of files) run('mcopy', ['-o', '-i', partition, '-', `::/${name}`], { input });
}
