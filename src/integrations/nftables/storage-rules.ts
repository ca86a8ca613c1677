// The rules for the replicated shared folders. NFS believes the UID in a request, and DRBD believes everything, so only the kernel of a member
// may reach them. The receiver checks the sender's address and that its port is privileged, and the sender lets nobody else use those.
// No rule relies on the kernel to keep users from low ports, because a lab may lower net.ipv4.ip_unprivileged_port_start. Pure.
import { nfsPort, replicationPorts, serviceIp, storagePorts } from '../../model/home.ts';

export interface StoragePolicy {
  readonly ownIp: string;
  /** Undefined while the server's address is unknown. */
  readonly serverIp: string | undefined;
  /** The IPv4 addresses of the members. */
  readonly members: readonly string[];
  /** Those of them that may connect, because their own firewall works. */
  readonly admitted: readonly string[];
}

export const storageInputChain = 'storage_input';

export type Chain = readonly [name: string, kind: string, rules: readonly string[]];

const setOf = (values: readonly (string | number)[]) => `{ ${[...new Set(values)].sort().join(', ')} }`;

/** @param tunnel the interface of the tailnet, if there is one */
export function storageChains(
  { ownIp, serverIp, members, admitted }: StoragePolicy,
  tunnel: string | undefined,
): readonly Chain[] {
  const ports = setOf(storagePorts);
  const toMember = `ip daddr ${setOf([ownIp, ...members])}`;
  const toStorage = `${toMember} tcp dport ${ports}`;
  const toCopy = `${toMember} tcp dport ${setOf(replicationPorts)}`;
  const devices = tunnel && `{ "lo", "${tunnel}" }`;
  const input = [
    // The sender guards only the members' addresses, and not another one of this machine, or a port that is forwarded here.
    `tcp dport ${ports} ip daddr != ${ownIp} drop`,
    `tcp dport ${ports} iifname != "lo" ct status dnat drop`,
    `${devices ? `iifname ${devices} ` : ''}ip saddr ${setOf([ownIp, ...admitted])} tcp sport < 1024 tcp dport ${ports} accept`,
    `tcp dport ${ports} drop`,
  ];
  const output = [
    // A handshake with SYN cookies has no owner. Neither have DRBD's own, but DRBD sends no data to a listener that has not answered it.
    `tcp sport ${setOf(replicationPorts)} meta skuid != 0 drop`,
    // Only the handshake has the listener's owner. The connection belongs to the user whom the thread of nfsd has served last.
    `tcp sport ${nfsPort} meta skuid 0 accept`,
    `tcp sport ${nfsPort} tcp flags & syn == syn drop`,
    `${toStorage} meta skuid != 0 reject with tcp reset`,
    // DRBD's own sockets have no owner. A program of root, such as tailscaled, may connect on behalf of a user.
    `${toCopy} meta skuid 0 reject with tcp reset`,
    // A user's SMC socket has no owner either while it connects, but announces itself (RFC 7609, section 3.1).
    `${toStorage} tcp option 254 exists reject with tcp reset`,
  ];
  const sources = [
    `ip saddr ${serviceIp} ${toStorage} tcp sport < 1024 snat ip to ${ownIp}`,
    // DRBD does not choose a privileged port itself.
    `${toCopy} snat ip to ${ownIp}:665-1023`,
  ];
  const server = serverIp ? [`ip daddr ${serviceIp} tcp dport ${nfsPort} dnat ip to ${serverIp}`] : [];
  return [
    [storageInputChain, 'filter hook input priority filter', input],
    ['storage_output', 'filter hook output priority filter', output],
    // Masquerading would give a container or a pod this member's address, and keep its port.
    ['storage_forward', 'filter hook forward priority filter', [`${toStorage} drop`]],
    // While tailscaled is down, the default route would take the files into the LAN.
    [
      'storage_tunnel',
      'filter hook postrouting priority filter',
      devices ? [`${toStorage} oifname != ${devices} drop`] : [],
    ],
    ['storage_server', 'nat hook output priority -101', server],
    ['storage_source', 'nat hook postrouting priority 99', sources],
  ];
}
