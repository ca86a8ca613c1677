// The parts from which the rules are made: what a packet is, and who is at its other end. Pure.

/** Who is around this machine. */
export interface Surroundings {
  /** The network interface with this member's address; undefined if it is unknown. */
  readonly device: string | undefined;
  /** Whether this member's address belongs to a tailnet. If it does not, the network behind `device` takes the tailnet's place. */
  readonly hasTailnet: boolean;
  /** Addresses of the members. */
  readonly members: readonly string[];
  /** The members' addresses in other networks. Jobs use them too: NCCL and Dask prefer a LAN to the tailnet. */
  readonly otherAddresses: readonly string[];
  readonly trustedNetworks: readonly string[];
  /** The bridges of Docker's and Podman's networks on this machine, besides docker0. */
  readonly containerBridges: readonly string[];
  /** Absent unless this machine can run pods, or another member does. */
  readonly kubernetes?: object;
}

/** `kind` is the type of a base chain. A chain without one runs only when a rule jumps to it. */
export type Chain = readonly [name: string, kind: string | undefined, rules: readonly string[]];

type Direction = 'in' | 'out';

/** The first packet of a TCP handshake, and the answer to it. */
export const request = 'tcp flags & (syn | ack) == syn';
export const acceptance = 'tcp flags & (syn | ack) == syn | ack';

/** Interfaces that lead to pods: those of flannel, Calico and Cilium. */
export const podDevices = ['cni0', 'flannel*', 'cali*', 'cilium_*', 'lxc*'];
const tailnetRanges = ['100.64.0.0/10', 'fd7a:115c:a1e0::/48'];

/** Matches for the packets from, or to, peers that may use the cluster's ports: this machine, its containers, the members and trusted
 * networks. The chain `pods` has dropped what a pod must not send. */
export function insiders(around: Surroundings, way: Direction): readonly string[] {
  return [
    deviceIs('lo', way),
    ...containers(around, way),
    ...pods(around, way),
    ...inCluster(around, around.members, way),
    ...addressIn(around.trustedNetworks, way),
  ];
}

export const containers = ({ containerBridges }: Surroundings, way: Direction): readonly string[] =>
  ['docker0', ...containerBridges].map(each => deviceIs(each, way));

export const pods = ({ kubernetes }: Surroundings, way: Direction): readonly string[] =>
  kubernetes ? podDevices.map(each => deviceIs(each, way)) : [];

/** Matches for addresses in the cluster's network. */
export function inCluster(
  { device, hasTailnet }: Surroundings,
  addresses: readonly string[],
  way: Direction,
): readonly string[] {
  // Any machine on a LAN can use such an address as its sender address, but it cannot send through the tailnet's interface.
  const via = hasTailnet && device !== undefined ? `${deviceIs(device, way)} ` : '';
  return addressIn(addresses, way).map(match => `${via}${match}`);
}

export function tailnet({ device, hasTailnet }: Surroundings, way: Direction): readonly string[] {
  const via = device === undefined ? 'meta nfproto { ipv4, ipv6 }' : deviceIs(device, way);
  return hasTailnet ? addressIn(tailnetRanges, way).map(match => `${via} ${match}`) : [via];
}

export const deviceIs = (name: string, way: Direction) => `${way === 'in' ? 'iifname' : 'oifname'} "${name}"`;

/** Returns a match for the IPv4 addresses and a match for the IPv6 addresses, if there are any. */
export function addressIn(addresses: readonly string[], way: Direction): readonly string[] {
  const field = way === 'in' ? 'saddr' : 'daddr';
  const isV6 = (address: string) => address.includes(':');
  return [
    ...oneOf(
      `ip ${field}`,
      addresses.filter(each => !isV6(each)),
    ),
    ...oneOf(`ip6 ${field}`, addresses.filter(isV6)),
  ];
}

/** Returns a match for any of `values`. Returns no match if there are no values, because nft rejects an empty set. */
export function oneOf(field: string, values: readonly (string | number)[]): readonly string[] {
  const sorted = [...new Set(values)].map(String).sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return sorted.length === 0 ? [] : [`${field} { ${sorted.join(', ')} }`];
}
