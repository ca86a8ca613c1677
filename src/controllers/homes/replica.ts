// A copy on this member, as the log has it now, and the other end of its connection.
import type { Host } from '../../host/host.ts';
import type { Link } from '../../integrations/drbd/drbd.ts';
import { Image, imageFolder, imagesOn } from '../../integrations/drbd/image.ts';
import { isIpv4 } from '../../model/home.ts';
import { isStandbyExcused, memberAt } from '../../model/placement.ts';
import { type Copy, copiesOf, isGivenUp, type Volume } from '../../model/state/storage.ts';
import type { ClusterView } from '../../model/view.ts';
import { Resource } from './resource.ts';

export interface Replica {
  readonly host: Host;
  readonly view: ClusterView;
  readonly volume: Volume;
  readonly copy: Copy;
  readonly isServer: boolean;
  readonly resource: Resource;
  readonly image: Image;
}

export function ownReplicas(host: Host, view: ClusterView): readonly Replica[] {
  const { volume } = view.storage;
  if (!volume) return [];
  return copiesOf(view.storage)
    .filter(({ node }) => node === view.self.id)
    .map(copy => {
      const image = new Image(host, imageFolder(copy.disk, volume.name, copy.id));
      return {
        host,
        view,
        volume,
        copy,
        image,
        isServer: copy === volume.server,
        resource: new Resource(host, copy.deviceIndex),
      };
    });
}

/** Whether the file system may do without flushes. */
export const areSynchronous = ({ storage }: ClusterView): boolean =>
  copiesOf(storage).every(each => each.isSynchronous);

/** Undefined if the copy must not be connected. */
export function linkOf({ view, volume, copy, isServer }: Replica): Link | undefined {
  if (volume.isStandbyHeld || (isServer && isStandbyExcused(view))) return undefined;
  const copies = copiesOf(view.storage);
  const peerIp =
    memberAt(
      view,
      copies.find(each => each !== copy),
    )?.ip ?? '';
  const isSynchronous = areSynchronous(view);
  const pair = [volume.name, ...copies.map(({ id }) => id).sort(), isSynchronous ? 'sync' : 'flush'].join(
    '-',
  );
  return isIpv4(peerIp) ? { ownIp: view.self.ip, peerIp, pair, isSynchronous } : undefined;
}

/** A member deletes only the copies that have this text. The log of a recovered cluster may not know the newest copy of the former one. */
export const creatorOf = ({ self, clusterId }: ClusterView) => `${self.id} ${clusterId}`;

/** The newest image on a disk of this member that a new standby there could take over: one that the log has replaced or given up. */
export async function reusableImage(host: Host, view: ClusterView, disk: string): Promise<Image | undefined> {
  const { storage } = view;
  if (!storage.volume) return undefined;
  const { name, replaced } = storage.volume;
  const isFree = (id: number) => isGivenUp(storage, id) || replaced.some(each => each.id === id);
  const ids = (await imagesOn(host, disk, name)).filter(isFree);
  for (const id of ids.toSorted((a, b) => b - a)) {
    const image = new Image(host, imageFolder(disk, name, id));
    if ((await image.hasData()) && (await image.creator()) === creatorOf(view)) return image;
  }
  return undefined;
}

/** The images on a disk of this member that only a person may delete: the log keeps them, or they are from an earlier membership. */
export async function keptImages(host: Host, view: ClusterView, disk: string): Promise<readonly Image[]> {
  const { storage } = view;
  if (!storage.volume) return [];
  const { name, kept } = storage.volume;
  const found: Image[] = [];
  for (const id of await imagesOn(host, disk, name)) {
    const image = new Image(host, imageFolder(disk, name, id));
    // The log drops a removed member's copy even if it was the last, or the newest.
    const isForeign = isGivenUp(storage, id) && (await image.creator()) !== creatorOf(view);
    const isKept = isForeign || kept.some(each => each.id === id);
    if (isKept && (await image.exists())) found.push(image);
  }
  return found;
}
