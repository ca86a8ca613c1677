// Schemas for tailscaled's LocalAPI responses, based on the ipn/ipnstate, ipn and tailcfg packages of tailscale.com v1.102.3. Only the
// fields that ClusterOS uses are listed. Other fields are ignored; a field of the wrong type is an error. Go writes an empty list as null,
// and omits empty fields.
import { z } from 'zod';

const list = z
  .array(z.string())
  .nullish()
  .transform(value => value ?? []);
const text = z
  .string()
  .nullish()
  .transform(value => value ?? '');
const flag = z
  .boolean()
  .nullish()
  .transform(value => value ?? false);

const peer = z.object({
  /** Stable ID, which stays the same even if the key, name or address changes. This is the only reliable way to identify a device. */
  ID: z.string(),
  HostName: text,
  /** The key of its owner in `User`. */
  UserID: z.number().optional(),
  /** Ends in a dot; empty if MagicDNS is disabled. */
  DNSName: text,
  /** IPv4 addresses come first. */
  TailscaleIPs: list.transform(ips => ips.sort((a, b) => Number(a.includes(':')) - Number(b.includes(':')))),
  Tags: list,
  /** Whether the device is connected to the control server. This does not mean that the device can be reached. */
  Online: flag,
  /** IP:port of the direct path; empty if there is none. */
  CurAddr: text,
  /** DERP region that relays the device's traffic if there is no direct path. */
  Relay: text,
  /** Peer relay (a node in the tailnet) that carries the device's traffic; empty if there is none. */
  PeerRelay: text,
  /** Whether packets were sent to the device in the last few minutes. */
  Active: flag,
  /** Whether the device's key has expired, which makes the device unreachable. */
  Expired: flag,
  /** RFC 3339 timestamp; empty if the key does not expire. */
  KeyExpiry: text,
  /** Whether the device belongs to another tailnet and is listed only because this node is shared with the device's owner. */
  ShareeNode: flag,
});
export type Device = z.infer<typeof peer>;

export const statusShape = z.object({
  Version: z.string(),
  /** Whether tailscaled has a kernel interface. Without one, no program can listen on the tailnet address. */
  TUN: flag,
  BackendState: z.enum([
    'NoState',
    'InUseOtherUser',
    'NeedsLogin',
    'NeedsMachineAuth',
    'Stopped',
    'Starting',
    'Running',
  ]),
  HaveNodeKey: flag,
  /** Undefined while this machine is not on a tailnet. */
  Self: peer.nullish().transform(self => (self?.ID ? self : undefined)),
  Peer: z
    .record(z.string(), peer)
    .nullish()
    .transform(value => Object.values(value ?? {})),
  User: z
    .record(z.string(), z.object({ LoginName: text }))
    .nullish()
    .transform(value => value ?? {}),
  /** Problems that tailscaled reports; empty if there are none. */
  Health: list,
});
export type Status = z.infer<typeof statusShape>;

/**
 * Returns the devices with the cluster's tag, sorted by stable ID. An agent looks for members only among these, and never among phones
 * and laptops.
 * @param tag the tag that identifies the cluster's devices, such as `tag:cluster`
 */
export function membersIn({ Peer }: Status, tag: string): readonly Device[] {
  return Peer.filter(({ Tags, ShareeNode }) => !ShareeNode && Tags.includes(tag)).sort((a, b) =>
    a.ID < b.ID ? -1 : 1,
  );
}

/** The DNS name without the domain, or the host name if there is no DNS name. Do not use this name to identify the device. */
export function nameOf({ DNSName, HostName, ID }: Device): string {
  return DNSName.split('.')[0] || HostName || ID;
}

export const whoIsShape = z.object({
  Node: z.object({
    StableID: z.string(),
    Name: text,
    Tags: list,
    /** ID of the user who shared this device with our tailnet; absent for our own devices. */
    Sharer: z.number().nullish(),
    /** `ShareeNode`: the device belongs to a user in another tailnet, with whom this machine is shared. */
    Hostinfo: z.object({ ShareeNode: flag }).nullish(),
  }),
  UserProfile: z
    .object({ LoginName: text })
    .nullish()
    .transform(value => value ?? { LoginName: '' }),
});

/** tailscaled preferences. */
export const prefsShape = z.object({ ControlURL: text, ShieldsUp: flag, RunSSH: flag });
export type Prefs = z.infer<typeof prefsShape>;
