// Says whose ports are private, and which IDs and computers count as each of these people. Pure.
import type { PortOwner } from '../../integrations/nftables/private-ports.ts';
import type { Status } from '../../integrations/tailscale/schemas.ts';
import { type AccessSettings, grantFor } from '../../model/access.ts';
import { firstSharedId } from '../../model/limits.ts';
import { type Grant, rangeOf } from '../../model/subordinate-ids.ts';
import type { UserSettings } from '../../model/users.ts';
import type { ViewNode } from '../../model/view.ts';

/** An address of a computer whose owner the access list links to an account. */
export interface LinkedDevice {
  readonly account: string;
  readonly ip: string;
}

/** @param grants the subordinate IDs that this machine has given out by itself */
export function portOwners(
  { users, rangeOwners }: UserSettings,
  grants: readonly Grant[],
  devices: readonly LinkedDevice[],
): readonly PortOwner[] {
  return rangeOwners.flatMap((uid, index) => {
    const name = users.find(user => user.uid === uid)?.name;
    // A removed user's programs may still run. But a lower UID was adopted, and may be somebody else's on a machine that joins later.
    if (name === undefined && uid < firstSharedId) return [];
    const local = grants.filter(({ owner }) => owner === name || owner === String(uid));
    return {
      index,
      ids: [{ first: uid, count: 1 }, rangeOf(rangeOwners, uid) ?? [], local].flat(),
      devices: devices.filter(({ account }) => account === name).map(({ ip }) => ip),
    };
  });
}

export function linkedDevices(
  { Peer, User }: Status,
  access: AccessSettings,
  members: readonly Pick<ViewNode, 'ip' | 'facts'>[],
): readonly LinkedDevice[] {
  return Peer.flatMap(({ ID, UserID, Tags, ShareeNode, TailscaleIPs }) => {
    // A member may belong to a person, but every user logs in there.
    const isMember = members.some(({ ip, facts }) => facts.tailnetDevice === ID || TailscaleIPs.includes(ip));
    const login = User[String(UserID)]?.LoginName ?? '';
    const account = grantFor(access, { login, tags: Tags, isShared: ShareeNode })?.account;
    return isMember || account === undefined ? [] : TailscaleIPs.map(ip => ({ account, ip }));
  });
}

/** Whether a member's agent is from before private ports. One without any capability runs no jobs, so nothing needs to trust it. */
export const sendsNoNumbers = ({ capabilities }: Pick<ViewNode, 'capabilities'>): boolean =>
  capabilities.length > 0 && !capabilities.includes('private-ports');
