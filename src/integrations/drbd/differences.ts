// What a comparison of the two copies has found. DRBD reports that only in the kernel's log (DRBD 8.4 User's Guide, "On-line device verification").
import { basename } from 'node:path';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { outcomeUnconfined } from '../../host/systemd.ts';
import { sharedFolder } from '../../model/home.ts';
import { unexpected } from '../../model/service-error.ts';
import { exportedFolder, volumeFolder } from '../nfs/server.ts';
import { blockBytes, type Run, runsOf } from './blocks.ts';
import { type Device, sectorsPerGib } from './drbd.ts';

const sectorsPerBlock = blockBytes / 512;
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

/** What the comparisons have found on this machine. Only a resync makes DRBD forget a difference, and each comparison names it again. */
export async function differingRuns(host: Host, device: Device): Promise<readonly Run[]> {
  const lines = new Set((await logSince(host, device, 'Resync done')).match(/start=\d+, size=\d+/g));
  return [...[...lines].join().matchAll(/start=(\d+), size=(\d+)/g)].map(([, start, size]) => ({
    first: Math.floor(Number(start) / sectorsPerBlock),
    count: Math.ceil(Number(size) / sectorsPerBlock),
  }));
}

/** Only with CAP_SYS_ADMIN does XFS name the owners of blocks. */
const askXfs = (host: Host, commands: readonly string[]) =>
  outcomeUnconfined(
    host,
    ['xfs_io', '-r', ...commands.flatMap(each => ['-c', each]), volumeFolder],
    mapTimeoutS,
  );

/** The extents that overlap these blocks, in sectors. */
async function extentsOf(host: Host, runs: readonly Run[]) {
  const { hasFailed, output } = await askXfs(
    host,
    runs.map(
      ({ first, count }) => `fsmap -d -m ${first * sectorsPerBlock} ${(first + count) * sectorsPerBlock - 1}`,
    ),
  );
  const rows = [...output.matchAll(/^(?:\d+,){3}(\d+),(\d+),([^,]+),/gm)];
  return {
    hasFailed,
    extents: rows.map(([, start, end, owner = '']) => ({ start: Number(start), end: Number(end), owner })),
  };
}

/** Returns a text for each block that changes when another file gets it. Call this on the server. @throws ServiceError */
export async function ownersOf(host: Host, numbers: readonly number[]): Promise<readonly string[]> {
  if (numbers.length === 0) return [];
  const { hasFailed, extents } = await extentsOf(host, runsOf(numbers));
  if (hasFailed) throw unexpected('XFS does not say which files have the blocks that differ');
  // A new file often gets the inode of a deleted one, but never its generation.
  const inodes = [...inodesAmong(extents.map(({ owner }) => owner))];
  const stats =
    inodes.length > 0
      ? (
          await askXfs(
            host,
            inodes.map(each => `bulkstat_single ${each}`),
          )
        ).output
      : '';
  const generations = new Map(
    [...stats.matchAll(/bs_ino = (\d+).*?bs_gen = (\d+)/gs)].map(([, inode, gen]) => [inode, gen]),
  );
  return numbers.map(number => {
    const sector = number * sectorsPerBlock;
    const owners = [
      ...new Set(
        extents.filter(({ start, end }) => start <= sector && sector <= end).map(({ owner }) => owner),
      ),
    ];
    return [...owners, ...[...inodesAmong(owners)].map(inode => generations.get(inode))].join();
  });
}

const inodesAmong = (owners: readonly string[]) =>
  new Set(owners.flatMap(owner => /^inode_(\d+)_/.exec(owner)?.[1] ?? []));

/**
 * Finds the paths of the files that have these blocks. Free space and XFS's own records have none. Call this on the server.
 * @param kib how much differs
 */
export async function differingFiles(
  host: Host,
  runs: readonly Run[],
  kib: number,
): Promise<{ readonly files: readonly string[]; readonly areAllFiles: boolean }> {
  const ranges = runs.slice(0, rangesMax);
  if (ranges.length === 0) return { files: [], areAllFiles: false };
  const map = await extentsOf(host, ranges);
  const owners = map.extents.map(({ owner }) => owner);
  // Free space has an owner too, and xfs_io exits with 0 after many errors.
  const isAnswered = !map.hasFailed && owners.length >= ranges.length && !owners.includes(unknownOwner);
  const isMapped = isAnswered && blockBytes * ranges.reduce((sum, { count }) => sum + count, 0) >= 1024 * kib;
  const inodes = inodesAmong(owners);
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
