// Starts the task that checks or repairs the file system of the volume, on the server (`clusterctl home repair`).
import { type StatusOf, Task } from '../../host/tasks.ts';
import { folderOn } from '../../integrations/drbd/disk.ts';
import { spareGib } from '../../integrations/drbd/image.ts';
import type { Replica } from './replica.ts';

/** Looks for damage, and changes nothing. The volume must not be mounted. @param id of the request @throws Error */
export function checkVolume({ host, resource }: Replica, id: string): Promise<StatusOf<'check-volume'>> {
  return new Task(host, 'check-volume').ensure(id, async () => ({ device: resource.device.path }));
}

/** Starts the repair that the log has, unless that has happened since the boot. The volume must not be mounted. @throws Error */
export function repairVolume({ host, volume, copy, resource }: Replica): Promise<StatusOf<'repair-volume'>> {
  const { id = 0, mayZeroLog = false } = volume.repair ?? {};
  return new Task(host, 'repair-volume').ensure(`${volume.name} ${id}`, async () => ({
    device: resource.device.path,
    mayZeroLog,
    saveAs: `${folderOn(copy.disk)}/before-repair-${volume.name}-${id}`,
    hasSecondCopy: volume.isStandbyHeld,
    hasRoomForCopy: (await spareGib(host, copy.disk)) >= volume.sizeGib,
  }));
}

/** `none` if this machine has not worked on the last repair since it booted. */
export async function repairStatus({ host, volume }: Replica): Promise<StatusOf<'repair-volume'>> {
  const task = new Task(host, 'repair-volume');
  const isLast = (await task.id()) === `${volume.name} ${volume.repair?.id}`;
  return isLast ? await task.status() : { state: 'none', text: '' };
}
