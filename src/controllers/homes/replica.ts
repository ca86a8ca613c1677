// A copy on this member, as the log has it now, and the other end of its connection.
import type { Host } from '../../host/host.ts';
import type { Link } from '../../integrations/drbd/drbd.ts';
import { Image, imageFolder } from '../../integrations/drbd/image.ts';
import { isIpv4 } from '../../model/home.ts';
import { isStandbyExcused, memberAt } from '../../model/placement.ts';
import { type Copy, copiesOf, type Volume } from '../../model/state/storage.ts';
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

/** Undefined if the copy must not be connected. */
export function linkOf({ view, volume, copy, isServer }: Replica): Link | undefined {
  if (isServer && isStandbyExcused(view)) return undefined;
  const copies = copiesOf(view.storage);
  const peerIp =
    memberAt(
      view,
      copies.find(each => each !== copy),
    )?.ip ?? '';
  const pair = [volume.name, ...copies.map(({ id }) => id).sort()].join('-');
  return isIpv4(peerIp) ? { ownIp: view.self.ip, peerIp, pair } : undefined;
}

/** A member deletes only the copies that have this text. The log of a recovered cluster may not know the newest copy of the former one. */
export const creatorOf = ({ self, clusterId }: ClusterView) => `${self.id} ${clusterId}`;
