// Determines what is on a disk before it is erased. Never writes to the disk.
import { type FileHandle, open } from 'node:fs/promises';
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import type { Device } from '../disks/devices.ts';
import { probeTimeoutMs } from '../limits.ts';
import { blankSampleBytes, blankSamples, blankStartBytes, mibBytes } from './limits.ts';

/** Name of the root partition until the installation is complete. */
export const unfinishedName = 'clusteros-new';

export type Content =
  | { readonly kind: 'blank' }
  /** An interrupted installation, which is as safe to overwrite as a blank disk. */
  | { readonly kind: 'unfinished' }
  | { readonly kind: 'something'; readonly what: string };

const something = (what: string): Content => ({ kind: 'something', what });

/** The output of `sfdisk --json`. Offsets and sizes are in sectors. */
const tableShape = z.object({
  partitiontable: z.object({
    label: z.string(),
    sectorsize: z.number(),
    partitions: z
      .array(z.object({ start: z.number(), size: z.number(), name: z.string().default('') }))
      .default([]),
  }),
});

/** Returns undefined if the disk cannot be opened or has read errors. */
export async function contentOf(host: Host, { path, size }: Device): Promise<Content | undefined> {
  try {
    await using disk = await open(path, 'r');
    const { exitCode, stdout } = await host.run('sfdisk', ['--json', path], { timeoutMs: probeTimeoutMs });
    const table = exitCode === 0 ? tableShape.parse(JSON.parse(stdout)).partitiontable : undefined;
    // sfdisk also reports an empty partition table if a file system, such as FAT, was created directly on the disk.
    if (table === undefined || table.partitions.length === 0) {
      const signature = await signatureOf(host, path);
      if (signature !== '') return something(signature);
      if (await isBlank(disk, size)) return { kind: 'blank' };
      return something('data without a partition table or a known file system');
    }
    const { label, sectorsize, partitions } = table;
    const [root] = partitions.slice(2);
    if (partitions.length === 3 && root?.name === unfinishedName)
      return (await hasBooted(host, path, root.start * sectorsize))
        ? something('a system that has already booted')
        : { kind: 'unfinished' };
    const inside: string[] = [];
    for (const each of partitions) {
      const place = ['--offset', String(each.start * sectorsize), '--size', String(each.size * sectorsize)];
      const signature = await signatureOf(host, path, place);
      if (signature !== '') inside.push(signature);
    }
    const count = `${partitions.length} partition${partitions.length === 1 ? '' : 's'}`;
    return something(`${label} with ${count}${inside.length === 0 ? '' : `: ${inside.join(', ')}`}`);
  } catch {
    return undefined;
  }
}

/**
 * Describes what blkid finds on the device, such as `ext4 "photos"`. Reads the device itself, not udev's database.
 * @param place blkid options that select a region of the device
 * @returns an empty string if blkid finds nothing
 */
export async function signatureOf(host: Host, path: string, place: readonly string[] = []): Promise<string> {
  const args = ['--probe', ...place, '--output', 'export', path];
  const { exitCode, stdout } = await host.run('blkid', args, { timeoutMs: probeTimeoutMs });
  if (exitCode === 8) return 'several signatures';
  const value = (name: string) => new RegExp(`^${name}=(.*)$`, 'm').exec(stdout)?.[1] ?? '';
  const label = value('LABEL').replace(/\\(.)/g, '$1');
  return `${value('TYPE') || value('PTTYPE')}${label === '' ? '' : ` "${label}"`}`;
}

/**
 * Whether the system on the disk has ever booted. An installation that was interrupted near the end is bootable, so someone may have used
 * it. The installer leaves /etc/machine-id empty, and the first boot fills it. This function reads that file with debugfs(8), without
 * mounting the disk.
 * @param rootBytes offset of the root file system on the disk
 */
async function hasBooted(host: Host, path: string, rootBytes: number): Promise<boolean> {
  const args = ['-R', 'cat /etc/machine-id', `${path}?offset=${rootBytes}`];
  const { stdout } = await host.run('debugfs', args, { timeoutMs: probeTimeoutMs });
  return stdout.trim() !== '';
}

/** Whether the disk appears to be blank: its start, its end and samples taken in between must contain only zeros. */
async function isBlank(disk: FileHandle, sizeBytes: number): Promise<boolean> {
  const samples = Array.from({ length: blankSamples }, (_, index) =>
    Math.floor((sizeBytes / blankSamples) * index),
  );
  for (const [at, length] of [
    [0, blankStartBytes],
    [Math.max(0, sizeBytes - mibBytes), mibBytes],
    ...samples.map(at => [at, blankSampleBytes] as const),
  ] as const) {
    const { buffer } = await disk.read(Buffer.alloc(length), { position: at });
    if (buffer.some(byte => byte !== 0)) return false;
  }
  return true;
}
