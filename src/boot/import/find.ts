// Finds the settings partition. Searches only the disk that holds the running root file system. Otherwise, any USB stick that is plugged in
// could move the machine to another cluster or tailnet, or add an SSH key for root.
import type { Host } from '../../host/host.ts';
import { below, type Device, inspectDevices } from '../disks/devices.ts';
import { BootError } from '../exit.ts';
import { signatureOf } from '../install/content.ts';
import { partitionLabel } from './files.ts';

/** Returns undefined if there is no settings partition. @throws BootError if there are several, or if the only one is already mounted */
export async function findPartition(host: Host): Promise<Device | undefined> {
  const devices = await inspectDevices(host);
  const root = devices.find(({ mountpoints }) => mountpoints.includes('/'));
  const disks = root === undefined ? [] : below(root, devices);
  // If the root file system spans several disks, the system is not running from a stick.
  const [disk] = disks.length === 1 ? disks : [];
  const found: Device[] = [];
  for (const each of devices)
    if (each.type === 'part' && each.parents[0] === disk?.kname)
      if ((await signatureOf(host, each.path)) === `vfat "${partitionLabel}"`) found.push(each);
  const [partition] = found;
  if (found.length > 1)
    throw BootError.refused(
      `more than one partition has the label ${partitionLabel}: ${found.map(({ path }) => path).join(', ')}`,
      'keep one settings partition, and change the labels of the others with "fatlabel"',
    );
  const [point] = partition?.mountpoints ?? [];
  if (point !== undefined)
    throw BootError.failed(
      `${partition?.path} is mounted at ${point}`,
      `run "umount ${point}", then run "import-settings" again`,
    );
  return partition;
}
