// Reserves the space for a copy, and lets the volume grow.
import { automaticRepository, backupBytes, deleteRepository } from '../../host/automatic-backup.ts';
import type { Host } from '../../host/host.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { isComparing, isInSync } from '../../integrations/drbd/drbd.ts';
import { gibOf, type Image, spareGib } from '../../integrations/drbd/image.ts';
import { volumeFolder } from '../../integrations/nfs/server.ts';
import { memberAt, statusOf } from '../../model/placement.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { Copy } from '../../model/state/storage.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Replica } from './replica.ts';

/** The leader has decided by a report from some seconds ago, so this allows for a little that was written since. */
export const hasRoom = async (host: Host, { disk }: Copy, gib: number) =>
  (await spareGib(host, disk)) + 1 >= gib;

/** The automatic backup gives way, if that is enough. It then begins again with what is left. @throws ServiceError */
export async function needRoom(host: Host, view: ClusterView, copy: Copy, gib: number): Promise<void> {
  if (await hasRoom(host, copy, gib)) return;
  const backupGib = copy.disk === '' ? (await backupBytes(host, view)) / 2 ** 30 : 0;
  if (!(await hasRoom(host, copy, gib - backupGib)))
    throw new ServiceError(newProblem('copy-no-room', { gib }));
  await deleteRepository(host, automaticRepository(view));
}

/** Growing would create an empty file in the place of a deleted one. @throws ServiceError */
export async function needData(image: Image, { self }: ClusterView): Promise<void> {
  if (!(await image.hasData()))
    throw new ServiceError(newProblem('copy-deleted', { folder: image.folder, member: self.name }));
}

/**
 * Reserves the space that the log asks for. The file system grows only into what both copies have reserved, even if one is away. Resolves with true if
 * more steps follow.
 * @param goAlone ends the server's connection
 * @throws ServiceError
 */
export async function grow(
  { host, view, volume, copy, isServer, resource, image }: Replica,
  goAlone: () => Promise<void>,
): Promise<boolean> {
  await needData(image, view);
  const imageGib = await image.sizeGib();
  if (imageGib < volume.sizeGib) await needRoom(host, view, copy, volume.sizeGib - imageGib);
  if (Math.min(imageGib, await image.reservedGib()) < volume.sizeGib) await image.reserve(volume.sizeGib);
  if (!isServer) return false;
  const state = await resource.device.state();
  const standbyGib = statusOf(memberAt(view, volume.standby)).sizeGib ?? 0;
  const deviceGib = await gibOf(host, resource.device.path);
  const fitsOnStandby =
    !volume.standby || standbyGib >= volume.sizeGib || (isInSync(state) && standbyGib > deviceGib);
  if (deviceGib < volume.sizeGib && fitsOnStandby) {
    // DRBD cannot grow during a comparison or a resync. Both continue afterwards.
    if (isComparing(state)) {
      await goAlone();
      return true;
    }
    if (state?.syncedPercent !== undefined) await goAlone();
    await resource.device.resize(!isInSync(state) && !volume.isStandbyCurrent);
    return (await gibOf(host, resource.device.path)) > deviceGib;
  }
  const { bytes = Number.POSITIVE_INFINITY } = (await host.sizeOf(volumeFolder)) ?? {};
  if (Math.ceil(bytes / 2 ** 30) < deviceGib) await runUnconfined(host, ['xfs_growfs', '-d', volumeFolder]);
  return false;
}
