// The rules for the replicated shared folders and the data folders. NFS believes the UID in a request, and DRBD believes everything, so only the kernel of a member
// may reach them. The receiver checks the sender's address and that its port is privileged, and the sender lets nobody else use those.
// No rule relies on the kernel to keep users from low ports, because a lab may lower net.ipv4.ip_unprivileged_port_start. Pure.
import { nfsPort, replicationPorts, serviceIp, storagePorts } from '../../model/home.ts';
import type { Chain } from './matches.ts';

export interface StoragePolicy {
  readonly ownIp: string;
  /** Undefined while the server's address is unknown. */
  readonly serverIp: string | undefined;
  /** The IPv4 addresses of the members. */
  readonly members: readonly string[];
  /** Those of them that may connect, because their own firewall works and they are not fenced. */
  readonly admitted: readonly string[];
  /** The data folders on members. `serverIp` is undefined while the machine is no member. */
  readonly folders: readonly { readonly port: number; readonly serverIp: string | undefined }[];
  /** Set if this machine forwards what arrives on the cluster's interface only for the sake of its data folders. */
  readonly isNoRouter: boolean;
}

/** The port of a data folder follows this in the name of the link to its server. */
export const linkPrefix = 'clusteros';
const links = `"${linkPrefix}*"`;
/** The address of a data folder's server, at the other end of that link. It never appears on a network. */
export const folderServerIp = (port: number) => `169.254.21.${port % 100}`;
const folderServers = '169.254.21.0/24';

export const storageInputChain = 'storage_input';

const setOf = (values: readonly (string | number)[]) => `{ ${[...new Set(values)].sort().join(', ')} }`;

/**
 * @param device the interface with this member's address; undefined if it is unknown
 * @param hasTailnet whether that is the interface of a tailnet
 */
export function storageChains(
  policy: StoragePolicy,
  device: string | undefined,
  hasTailnet: boolean,
): readonly Chain[] {
  const { ownIp, serverIp, members, admitted, folders } = policy;
  const tunnel = hasTailnet ? device : undefined;
  const ports = setOf([...storagePorts, ...folders.map(({ port }) => port)]);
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
    // No program of this machine answers for a data folder, or talks to its server. Only its NFS client does.
    ...folders.map(({ port }) => `tcp sport ${port} tcp flags & (syn | ack) == syn | ack drop`),
    `ip daddr ${folderServers} meta skuid != 0 drop`,
    `ip daddr ${folderServers} tcp option 254 exists drop`,
    `ip daddr ${folderServers} ct direction original ct original ip daddr ${serviceIp} accept`,
    `ip daddr ${folderServers} meta l4proto != icmp drop`,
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
  const ownServers = folders
    .filter(each => each.serverIp === ownIp)
    .map(
      ({ port }) =>
        `ip daddr ${serviceIp} tcp dport ${port} tcp sport < 1024 meta skuid 0 dnat ip to ${folderServerIp(port)}:2049`,
    );
  const servers = [{ port: nfsPort, serverIp }, ...folders].flatMap(each =>
    each.serverIp ? `ip daddr ${serviceIp} tcp dport ${each.port} dnat ip to ${each.serverIp}` : [],
  );
  return [
    [storageInputChain, 'filter hook input priority filter', input],
    ['storage_output', 'filter hook output priority filter', output],
    // Masquerading would give a container or a pod this member's address, and keep its port.
    ['storage_forward', 'filter hook forward priority filter', [`${toStorage} drop`]],
    // While tailscaled or a folder's server is down, the default route would take the files into the LAN.
    [
      'storage_tunnel',
      'filter hook postrouting priority filter',
      [
        ...(devices ? [`${toStorage} oifname != ${devices} drop`] : []),
        `ip daddr ${folderServers} oifname != ${links} drop`,
      ],
    ],
    ['storage_server', 'nat hook output priority -101', [...ownServers, ...servers]],
    ['storage_source', 'nat hook postrouting priority 99', sources],
    ...folderChains(policy, device),
  ];
}

/** Leads the members' requests to the servers of this machine's data folders, and nothing else. */
function folderChains(
  { ownIp, admitted, folders, isNoRouter }: StoragePolicy,
  device: string | undefined,
): readonly Chain[] {
  const own = folders.filter(({ serverIp }) => serverIp === ownIp).map(({ port }) => port);
  const others = admitted.filter(ip => ip !== ownIp);
  const hasClients = device !== undefined && own.length > 0 && others.length > 0;
  const whileServing = (...rules: readonly string[]) => (hasClients ? rules : []);
  const fromMember = `iifname "${device}" ip saddr ${setOf(others)} tcp sport < 1024`;
  const entries = own.map(
    port => `${fromMember} ip daddr ${ownIp} tcp dport ${port} dnat ip to ${folderServerIp(port)}:2049`,
  );
  const forward = [
    ...whileServing(
      // nft 1.0.6 cannot list a set of these ports.
      ...own.map(
        port =>
          `${fromMember} oifname ${links} ct original ip daddr ${ownIp} ct original proto-dst ${port} accept`,
      ),
      `oifname ${links} ip protocol icmp ct state related accept`,
      // While tailscaled is down, the default route would take the files into the LAN.
      `iifname ${links} oifname "${device}" ct direction reply accept`,
    ),
    `iifname ${links} drop`,
    // While a server is down, the default route would take its requests into the LAN.
    `ip daddr ${folderServers} drop`,
    ...(isNoRouter && device !== undefined ? [`meta nfproto ipv4 iifname "${device}" drop`] : []),
  ];
  return [
    ['data_entry', 'nat hook prerouting priority -101', whileServing(...entries)],
    ['data_forward', 'filter hook forward priority filter', forward],
    // The server admits only this address, and so needs no list of the members. A low port stays a low one.
    ['data_source', 'nat hook postrouting priority 99', [`oifname ${links} snat ip to ${serviceIp}`]],
  ];
}
