// What a comparison of the two copies has found. DRBD reports that only in the kernel's log (DRBD 8.4 User's Guide, "On-line device verification").
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { sharedFolder } from '../../model/home.ts';
import { exportedFolder, volumeFolder } from '../nfs/server.ts';
import type { Device } from './drbd.ts';

const rangesMax = 100;
/** A request to a member ends after 150 s. */
const searchTimeoutMs = 100_000;

/** The lines about this device since the last comparison began. */
async function logOf(host: Host, { path }: Device): Promise<string> {
  const pattern = `${path.slice('/dev/'.length)}\\b.*(Online [Vv]erify|Out of sync)`;
  const args = ['--dmesg', '--quiet', '--output=cat', '--case-sensitive=true', `--grep=${pattern}`];
  const { stdout } = await host.run('journalctl', args, { timeoutMs: commandTimeoutMs });
  return stdout.slice(Math.max(0, stdout.lastIndexOf('Starting Online Verify')));
}

export const wasComparisonInterrupted = async (host: Host, device: Device): Promise<boolean> =>
  (await logOf(host, device)).includes('Online Verify reached sector');

/** The paths of the files that have the first differing blocks. Free space and XFS's own records have none. Call this on the server. */
export async function differingFiles(host: Host, device: Device): Promise<readonly string[]> {
  const ranges = [...(await logOf(host, device)).matchAll(/Out of sync: start=(\d+), size=(\d+)/g)];
  const commands = ranges
    .slice(0, rangesMax)
    .flatMap(([, start, size]) => ['-c', `fsmap -d -m ${start}s ${Number(start) + Number(size) - 1}s`]);
  if (commands.length === 0) return [];
  const map = await host.run('xfs_io', ['-r', ...commands, volumeFolder], { timeoutMs: commandTimeoutMs });
  const inodes = new Set([...map.stdout.matchAll(/inode_(\d+)_/g)].map(([, inode = '']) => inode));
  if (inodes.size === 0) return [];
  const tests = [...inodes].flatMap(inode => ['-o', '-inum', inode]).slice(1);
  const args = [exportedFolder, '-xdev', '(', ...tests, ')', '-printf', '%P\\0'];
  const { stdout } = await host.run('find', args, { timeoutMs: searchTimeoutMs });
  return stdout
    .split('\0')
    .slice(0, -1)
    .slice(0, rangesMax)
    .map(name => `${sharedFolder}/${name}`);
}
