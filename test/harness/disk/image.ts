// Builds the image from this checkout in build/test-disk, once per test run.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { goProgram } from '../../../deploy/image/go.ts';
import { missingForImage } from '../image/requirements.ts';
import { isInstalled } from '../lab/requirements.ts';
import { firmwareFiles } from './disk-machine.ts';
import { buildTimeoutMs } from './limits.ts';

const root = join(import.meta.dirname, '../../..');
const folder = join(root, 'build/test-disk');

export const diskImage = join(folder, 'cluster-os-node.raw');
/** File that lists the packages in the image, with their versions. */
export const manifest = join(folder, 'cluster-os-node.packages');

/** Returns the reason to skip tests of the image; undefined if this computer can build and boot it. */
export function missingForDisk(): string | undefined {
  const programs = { sgdisk: 'gdisk', mcopy: 'mtools', 'mkfs.vfat': 'dosfstools' };
  for (const [program, name] of Object.entries(programs))
    if (!isInstalled(program)) return `needs ${program} (package ${name})`;
  if (goProgram() === undefined) return 'needs Go to compile tailscale';
  return missingForImage();
}

export function missingForUefi(): string | undefined {
  return missingForDisk() ?? (firmwareFiles.every(existsSync) ? undefined : 'needs OVMF (package ovmf)');
}

/**
 * Builds the image, without the firmware packages for real hardware.
 * @param out output folder
 * @param settings additional variables for `make image`
 * @throws Error with the output of the build if it fails
 */
export function makeImage(out: string = folder, settings: Readonly<Record<string, string>> = {}): void {
  const { status, stdout, stderr } = spawnSync(process.execPath, [join(root, 'deploy/image/build.ts')], {
    env: { ...process.env, OUT: out, FIRMWARE: '0', FORMATS: 'raw', ...settings },
    encoding: 'utf8',
    timeout: buildTimeoutMs,
  });
  if (status !== 0) throw new Error(`make image failed with exit code ${status}\n${stdout}${stderr}`);
}

/** Builds the image, unless test/run.ts has already built it for all tests. */
export function ensureImage(): void {
  if (process.env.CLUSTEROS_TEST_DISK !== diskImage) makeImage();
}
