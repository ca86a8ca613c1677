// Lists this machine's disks and everything on them, and finds the disks that hold the running system. Does not open any disk.
import { z } from 'zod';
import type { Host } from '../../host/host.ts';
import { BootError } from '../exit.ts';
import { probeTimeoutMs } from '../limits.ts';

const text = z
  .string()
  .nullish()
  .transform(value => value?.trim() ?? '');
/** The lsblk(8) columns that the boot programs use. */
const columns = z.object({
  kname: z.string(),
  path: z.string(),
  /** Device type: disk, part, loop, lvm, crypt, raid1, rom and so on. */
  type: z.string(),
  size: z.coerce.number(),
  ro: z.boolean(),
  rm: z.boolean(),
  hotplug: z.boolean(),
  /** Contains `[SWAP]` if the device is in use as swap space. */
  mountpoints: z
    .array(z.string().nullable())
    .transform(points => points.filter(point => typeof point === 'string')),
  model: text,
  serial: text,
  tran: text,
  parttype: text,
});

export interface Device extends z.infer<typeof columns> {
  /** Kernel names of the underlying devices: none for a disk, the disk for a partition, several disks for a RAID array. */
  readonly parents: readonly string[];
}

/** @throws BootError if lsblk fails */
export async function inspectDevices(host: Host): Promise<readonly Device[]> {
  // Request the NAME column: without it, lsblk prints a flat list that does not show each device's parents.
  const names = ['name', ...Object.keys(columns.shape)].join(',');
  const args = ['--json', '--bytes', '--output', names];
  const { exitCode: code, stdout, stderr } = await host.run('lsblk', args, { timeoutMs: probeTimeoutMs });
  if (code !== 0) throw BootError.failed(`lsblk failed with exit code ${code}: ${stderr.trim()}`, '');
  return devicesFrom(stdout);
}

/** Parses the output of lsblk. A device with several parents, such as a RAID array, appears once per parent in that output. */
export function devicesFrom(json: string): readonly Device[] {
  const found = new Map<string, Device>();
  const add = (row: { readonly children?: readonly object[] }, parents: readonly string[]) => {
    const device = columns.parse(row);
    const known = found.get(device.kname)?.parents ?? [];
    found.set(device.kname, { ...device, parents: [...new Set([...known, ...parents])] });
    for (const child of row.children ?? []) add(child, [device.kname]);
  };
  for (const row of JSON.parse(json).blockdevices) add(row, []);
  return [...found.values()];
}

/** Returns all devices stacked on this device, directly or indirectly, such as its partitions and the volumes on them. */
export function above(device: Device, devices: readonly Device[]): readonly Device[] {
  const next = devices.filter(({ parents }) => parents.includes(device.kname));
  return [...new Set(next.flatMap(each => [each, ...above(each, devices)]))];
}

/** Returns the disks that back this device, or the device itself if it is a disk. */
export function below(device: Device, devices: readonly Device[]): readonly Device[] {
  if (device.parents.length === 0) return [device];
  const next = devices.filter(({ kname }) => device.parents.includes(kname));
  return [...new Set(next.flatMap(each => below(each, devices)))];
}

/**
 * Finds the disks that hold part of the running system. Maps each disk's kernel name to a mount point on that disk, such as `/` or
 * `/boot/efi`.
 */
export function systemDisks(devices: readonly Device[]): ReadonlyMap<string, string> {
  const disks = new Map<string, string>();
  for (const point of ['/', '/boot', '/boot/efi', '/usr', '/var'])
    for (const device of devices)
      if (device.mountpoints.includes(point))
        for (const { kname } of below(device, devices)) if (!disks.has(kname)) disks.set(kname, point);
  return disks;
}

/** Whether lsblk shows which device holds the root file system. False if the root is not on a disk, or if an overlay hides the disk. */
export const isRootKnown = (devices: readonly Device[]) =>
  devices.some(({ mountpoints }) => mountpoints.includes('/'));

/** Treats eMMC storage as removable, because it cannot be distinguished from a memory card. */
export const isRemovable = ({ rm, hotplug, tran }: Device) => rm || hotplug || tran === 'usb';

/** Formats a size in a suitable unit, such as "7.3 GiB". */
export function sizeText(bytes: number): string {
  const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];
  let [size, unit] = [bytes, 0];
  for (; size >= 1024 && unit < units.length - 1; unit += 1) size /= 1024;
  return `${unit === 0 || size >= 100 ? Math.round(size) : size.toFixed(1)} ${units[unit]}`;
}
