// The rules that keep a user's TCP ports to herself (decision 0037). Pure.
//
// Only an outgoing packet has an owner, so a connection is checked in three steps:
//   1. The client's machine writes the client's number into the urgent pointer of the SYN, which TCP ignores there.
//   2. The listener's machine copies the number to the connection's mark, if the SYN comes from a member.
//   3. It compares that mark with the owner of the SYN-ACK, which is the listener's.
import { sharedPorts } from '../../model/firewall.ts';
import type { IdRange } from '../../model/subordinate-ids.ts';
import {
  addressIn,
  type Chain,
  containers,
  deviceIs,
  inCluster,
  insiders,
  oneOf,
  pods,
  request,
  type Surroundings,
  tailnet,
} from './matches.ts';

export interface PortOwner {
  /** Her place among all users that the cluster has had. It is the same on all members, and fits into 16 bits, unlike a UID. */
  readonly index: number;
  /** Her UID, and the subordinate IDs of her containers. */
  readonly ids: readonly IdRange[];
  /** The tailnet addresses of her own computers. */
  readonly devices: readonly string[];
}

/** The people of a directory service, such as LDAP. They cannot be listed, so the number of each is the low bits of her UID. */
export interface Directory {
  /** The IDs that are not theirs, because the machine or the cluster has given them out. */
  readonly otherIds: readonly IdRange[];
  readonly devices: readonly { readonly uid: number; readonly ip: string }[];
}

export interface PrivatePorts {
  readonly owners: readonly PortOwner[];
  /** Undefined if this machine asks no directory service. */
  readonly directory?: Directory | undefined;
  /** The addresses of the members whose agent is too old to send numbers. */
  readonly olderMembers: readonly string[];
  /** Whether one of them is running. It has not published its IPv6 addresses. */
  readonly isUpgrading: boolean;
  /** The other computers that may reach the ports for sharing: the tailnet's, or those in these networks. */
  readonly sharedWith: 'tailnet' | readonly string[];
}

type Policy = Surroundings & { readonly privatePorts: PrivatePorts; readonly daemonIds: readonly number[] };

/** Members of all releases must agree on these. They avoid the small marks that people give their uplinks. */
const numbers = {
  unknown: 0x1000,
  root: 0x1001,
  stranger: 0x1002,
  refused: 0x1003,
  firstUser: 0x1010,
  directory: 0x8000,
};
const numberOf = ({ index }: PortOwner) => numbers.firstUser + index;
/** Our bits of the connection's mark. Tailscale and Calico use those above. */
const bits = 0xffff;
/** nft cannot compare two fields of a packet, so the number of somebody in a directory is copied and compared bit by bit. */
const uidBits = Array.from({ length: 15 }, (_, at) => 2 ** at);

const hex = (number: number) => `0x${number.toString(16)}`;
const send = (number: number) => `tcp urgptr set ${hex(number)}`;
const mark = (number: number) => `ct mark set ct mark & ${hex(0xffff_ffff - bits)} | ${hex(number)}`;
/** An answer that goes in the other direction has found the mark of an older connection. */
const hasMark = (number: number) => `ct direction reply ct mark & ${hex(bits)} == ${hex(number)}`;
const idsText = ({ first, count }: IdRange) => (count === 1 ? `${first}` : `${first}-${first + count - 1}`);
const ownedBy = ({ ids }: PortOwner) => ids.map(each => `meta skuid ${idsText(each)}`);

/** Matches the packets of anybody in the directory. */
const inDirectory = (directory: Directory | undefined): readonly string[] =>
  oneOf('meta skuid !=', directory?.otherIds.map(idsText) ?? []);

/** The input chain jumps to `mark_client` with each SYN, and the output chain to `check_listener` with each SYN-ACK. */
export function privatePortChains(policy: Policy): readonly Chain[] {
  const members = [...policy.members, ...policy.otherAddresses];
  // The number would tell the rest of the world who is connecting.
  const toMembers = [deviceIs('lo', 'out'), ...addressIn(members, 'out')];
  return [
    [
      'outgoing',
      'filter hook output priority filter',
      toMembers.map(match => `${request} ${match} goto number_client`),
    ],
    ['number_client', undefined, clientRules(policy)],
    [
      'number_person',
      undefined,
      [
        send(numbers.directory),
        ...uidBits.map(bit => `meta skuid & ${bit} != 0 tcp urgptr set tcp urgptr | ${bit}`),
      ],
    ],
    ['forwarded', 'filter hook forward priority filter', [`${request} goto number_forwarded`]],
    ['number_forwarded', undefined, forwardedRules(policy, members)],
    ['mark_client', undefined, originRules(policy)],
    ['mark_by_number', undefined, numberRules(policy.privatePorts)],
    [
      'mark_person',
      undefined,
      [
        mark(numbers.directory),
        ...uidBits.map(bit => `tcp urgptr & ${bit} != 0 ct mark set ct mark | ${bit}`),
      ],
    ],
    ['check_listener', undefined, listenerRules(policy)],
    ['check_person', undefined, personRules],
    ['refuse', undefined, refusalRules],
  ];
}

function clientRules({ daemonIds, privatePorts }: Policy): readonly string[] {
  return [
    // slurmctld connects to srun.
    ...oneOf('meta skuid', daemonIds).map(owner => `${owner} ${send(numbers.root)} return`),
    ...privatePorts.owners.flatMap(owner =>
      ownedBy(owner).map(match => `${match} ${send(numberOf(owner))} return`),
    ),
    ...inDirectory(privatePorts.directory).map(match => `${match} goto number_person`),
    `meta skuid >= 0 ${send(numbers.stranger)} return`,
    // Without an owner, it is the kernel's, or a user's SMC socket (RFC 7609, section 3.1).
    `tcp option 254 exists ${send(numbers.stranger)} return`,
    send(numbers.root),
  ];
}

/** Masquerading gives a forwarded packet this member's address, and its sender may have chosen the number. */
function forwardedRules(policy: Policy, members: readonly string[]): readonly string[] {
  const toMembers = addressIn(members, 'out');
  return [
    ...containers(policy, 'in').flatMap(from =>
      toMembers.map(to => `${from} ${to} ${send(numbers.root)} return`),
    ),
    // This machine may be the router, or the bridge, between two members.
    ...addressIn(policy.members, 'in').map(match => `${match} return`),
    ...[...toMembers, 'tcp urgptr != 0'].map(match => `${match} ${send(numbers.stranger)}`),
  ];
}

function originRules(policy: Policy): readonly string[] {
  const { device, members, otherAddresses, trustedNetworks, privatePorts } = policy;
  const markAs = (number: number, matches: readonly string[]) =>
    matches.map(match => `${match} ${mark(number)} return`);
  const fromMembers = [
    deviceIs('lo', 'in'),
    ...inCluster(policy, members, 'in'),
    ...addressIn(otherAddresses, 'in'),
  ];
  const ipv6OfOlder = device === undefined ? [] : [`${deviceIs(device, 'in')} meta nfproto ipv6`];
  return [
    ...markAs(numbers.stranger, pods(policy, 'in')),
    // Only root can create these bridges.
    ...markAs(numbers.root, containers(policy, 'in')),
    // Members come before the trusted networks, which may contain them.
    ...fromMembers.map(match => `${match} goto mark_by_number`),
    ...markAs(numbers.root, addressIn(trustedNetworks, 'in')),
    ...markAs(numbers.root, privatePorts.isUpgrading ? ipv6OfOlder : []),
    ...privatePorts.owners.flatMap(owner => markAs(numberOf(owner), inCluster(policy, owner.devices, 'in'))),
    ...(privatePorts.directory?.devices ?? []).flatMap(({ uid, ip }) =>
      markAs(numbers.directory + (uid % numbers.directory), inCluster(policy, [ip], 'in')),
    ),
  ];
}

function numberRules({ owners, olderMembers }: PrivatePorts): readonly string[] {
  return [
    ...[numbers.root, ...owners.map(numberOf)].map(each => `tcp urgptr ${hex(each)} ${mark(each)} return`),
    `tcp urgptr >= ${hex(numbers.directory)} goto mark_person`,
    `tcp urgptr != 0 ${mark(numbers.stranger)} return`,
    // Jobs that span such a member must keep running during the upgrade.
    ...addressIn(olderMembers, 'in').map(match => `${match} ${mark(numbers.root)} return`),
    mark(numbers.unknown),
  ];
}

/** Accepts or refuses the answer of a user's listener. Returns for any other listener. */
function listenerRules(policy: Policy): readonly string[] {
  const { owners, directory, sharedWith } = policy.privatePorts;
  if (owners.length === 0 && !directory) return [];
  const lab = [
    ...insiders(policy, 'out'),
    ...addressIn(policy.otherAddresses, 'out'),
    ...(sharedWith === 'tailnet' ? tailnet(policy, 'out') : addressIn(sharedWith, 'out')),
  ];
  return [
    `${hasMark(numbers.root)} return`,
    ...lab.map(match => `tcp sport ${sharedPorts.first}-${sharedPorts.last} ${match} accept`),
    ...owners.flatMap(owner =>
      ownedBy(owner).flatMap(match => [
        `${match} ${hasMark(numberOf(owner))} accept`,
        `${match} goto refuse`,
      ]),
    ),
    ...inDirectory(directory).map(match => `${match} goto check_person`),
    'meta skuid >= 0 return',
    // An answer without an owner comes from a server in the kernel, such as a lab's own NFS server. Or it has a SYN cookie, which anybody
    // can cause by filling a listener's backlog. The client asks again after a second.
    'tcp sport < 1024 return',
    ...tailnet(policy, 'out').map(match => `tcp sport 2049 ${match} return`),
    'drop',
  ];
}

const personRules = [
  ...uidBits.flatMap(bit => [
    `meta skuid & ${bit} == 0 ct mark & ${bit} != 0 goto refuse`,
    `meta skuid & ${bit} != 0 ct mark & ${bit} == 0 goto refuse`,
  ]),
  `ct direction reply ct mark & ${hex(numbers.directory)} != 0 accept`,
  'goto refuse',
];

/** `reject` answers the sender of a packet, which here is the listener. So the SYN-ACK itself becomes the client's reset. */
const refusalRules = [
  // That member has lost its table. Its agent restores it within seconds, and TCP asks again.
  `${hasMark(numbers.unknown)} drop`,
  // The listener repeats its answer after a second. The reset takes the request out of its backlog.
  `${hasMark(numbers.refused)} reject with tcp reset`,
  mark(numbers.refused),
  // With the listener's sequence number, a client could ignore the reset and finish the handshake.
  // Byte 13 has the flags, and 0x14 is RST with ACK. "tcp flags set" also writes byte 12, which Linux 7.3 refuses.
  'tcp sequence set 0 @th,104,8 set 0x14 accept',
  'drop',
];

/** A chain that makes the programs of a service strangers, although they run as root. @param cgroup such as `system.slice/NAME.service` */
export function distrustChain(cgroup: string): string {
  const asRoot = `${request} tcp urgptr ${hex(numbers.root)}`;
  const rule = `${asRoot} socket cgroupv2 level 2 "${cgroup}" ${send(numbers.stranger)}`;
  return `chain outgoing { type filter hook output priority filter + 1; ${rule}; }`;
}
