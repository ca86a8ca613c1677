// Settings of a block device's queue (Documentation/ABI/stable/sysfs-block in Linux). The kernel can reset them, so keep calling these.
import { basename } from 'node:path';
import { textOf } from './file-text.ts';
import type { Host } from './host.ts';
import { setKernelParameter } from './systemd.ts';

/** Does nothing if there is no such device. @throws ServiceError */
async function keepSetting(host: Host, device: string, name: string, value: string): Promise<void> {
  const file = `/sys/block/${basename(device)}/queue/${name}`;
  const present = await textOf(host, file);
  if (present !== undefined && present.trim() !== value) await setKernelParameter(host, file, value);
}

/** A loop device would turn the discards of fstrim(8) into holes in its file, and so give up reserved space. @throws ServiceError */
export const refuseDiscards = (host: Host, device: string) =>
  keepSetting(host, device, 'discard_max_bytes', '0');

/** The kernel sends no flush to a device that writes through. So each of its writes must be durable by itself. @throws ServiceError */
export const keepWriteThrough = (host: Host, device: string, isWanted: boolean) =>
  keepSetting(host, device, 'write_cache', isWanted ? 'write through' : 'write back');
