// What a comparison of the two copies has found. DRBD reports that only in the kernel's log (DRBD 8.4 User's Guide, "On-line device verification").
import { basename } from 'node:path';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { outcomeUnconfined } from '../../host/systemd.ts';
import { sharedFolder } from '../../model/home.ts';
import { exportedFolder, volumeFolder } from '../nfs/server.ts';
import { type Device, sectorsPerGib } from './drbd.ts';

const rangesMax = 100;
/** A request to a member ends after 150 s. */
const searchTimeoutMs = 100_000;
const mapTimeoutS = 30;
/** FMR_OWN_UNKNOWN in ioctl_getfsmap(2). */
const unknownOwner = 'special_0:2';

/** The lines about this device from the last one with `marker`. A user can get her own text into the kernel's log, but not a whole line. */
async function logSince(host: Host, { path }: Device, marker: string): Promise<string> {
  const messages = [
    '(Starting Online Verify from|Online Verify reached) sector \\d+',
    'Out of sync: start=\\d+, size=\\d+ \\(sectors\\)',
    'Resync done .*',
  ];
  const pattern = `^(block|drbd \\S+) ${basename(path)}: (${messages.join('|')})$`;
  const args = ['--dmesg', '--quiet', '--output=cat', `--grep=${pattern}`];
  const { stdout } = await host.run('journalctl', args, { timeoutMs: commandTimeoutMs });
  return stdout.slice(Math.max(0, stdout.lastIndexOf(marker)));
}

/** Whether the last comparison has ended before `toGib`. DRBD logs where it has ended, unless that is the end of the device. */
export async function wasComparisonInterrupted(host: Host, device: Device, toGib: number): Promise<boolean> {
  const [, sector] =
    /Online Verify reached sector (\d+)/.exec(await logSince(host, device, 'Starting Online Verify')) ?? [];
  return sector !== undefined && Number(sector) < toGib * sectorsPerGib;
}

/**
 * Finds the paths of the files that have the differing blocks. Free space and XFS's own records have none. Call this on the server.
 * @param kib how much differs
 */
export async function differingFiles(
  host: Host,
  device: Device,
  kib: number,
): Promise<{ readonly files: readonly string[]; readonly areAllFiles: boolean }> {
  // Only a resync makes DRBD forget a difference, and each comparison names it again.
  const lines = new Set((await logSince(host, device, 'Resync done')).match(/start=\d+, size=\d+/g));
  const ranges = [...[...lines].join().matchAll(/start=(\d+), size=(\d+)/g)]
    .slice(0, rangesMax)
    .map(([, start, size]) => ({ start: Number(start), size: Number(size) }));
  if (ranges.length === 0) return { files: [], areAllFiles: false };
  // Both count in sectors of 512 bytes.
  const commands = ranges.flatMap(({ start, size }) => ['-c', `fsmap -d -m ${start} ${start + size - 1}`]);
  // Only with CAP_SYS_ADMIN does XFS name the owners.
  const map = await outcomeUnconfined(host, ['xfs_io', '-r', ...commands, volumeFolder], mapTimeoutS);
  const owners = [...map.output.matchAll(/^(?:\d+,){5}([^,]+),/gm)].map(([, owner = '']) => owner);
  // Free space has an owner too, and xfs_io exits with 0 after many errors.
  const isAnswered = !map.hasFailed && owners.length >= ranges.length && !owners.includes(unknownOwner);
  const isMapped = isAnswered && ranges.reduce((sum, { size }) => sum + size, 0) >= 2 * kib;
  const inodes = new Set(owners.flatMap(owner => /^inode_(\d+)_/.exec(owner)?.[1] ?? []));
  if (inodes.size === 0) return { files: [], areAllFiles: isMapped };
  const tests = [...inodes].flatMap(inode => ['-o', '-inum', inode]).slice(1);
  const args = [exportedFolder, '-ignore_readdir_race', '-xdev', '(', ...tests, ')', '-printf', '%P\\0'];
  const { exitCode, stdout } = await host.run('find', args, { timeoutMs: searchTimeoutMs });
  const names = stdout.split('\0').slice(0, -1);
  return {
    files: names.slice(0, rangesMax).map(name => `${sharedFolder}/${name}`),
    areAllFiles: isMapped && exitCode === 0 && names.length <= rangesMax,
  };
}
