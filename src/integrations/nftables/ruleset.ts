// Renders the nftables table of ClusterOS (nft(8)). The table only closes the ports of the cluster and of its users. Accepting a packet
// here does not override another table, so the rules of ufw, Docker and Tailscale still apply. Pure.
import { confMark } from '../../host/file-text.ts';
import { firstUserId } from '../../host/limits.ts';
import { apiIp } from '../../model/namespaces.ts';
import {
  acceptance,
  addressIn,
  type Chain,
  inCluster,
  insiders,
  oneOf,
  podDevices,
  request,
  type Surroundings,
  tailnet,
} from './matches.ts';
import { type PrivatePorts, privatePortChains } from './private-ports.ts';
import { type StoragePolicy, storageChains } from './storage-rules.ts';

export const table = 'inet clusteros';

export interface Policy extends Surroundings {
  /** Ports to close to outsiders. */
  readonly guarded: readonly Port[];
  /** TCP ports on which only the accounts in `daemonIds` may accept connections. */
  readonly reserved: readonly number[];
  readonly daemonIds: readonly number[];
  /** UIDs of the cluster's users. */
  readonly userIds: readonly number[];
  readonly privatePorts: PrivatePorts;
  readonly kubernetes?: KubernetesPolicy;
  /** Absent unless the cluster has a replicated storage, or a data folder on a member. */
  readonly storage?: StoragePolicy;
}

export interface KubernetesPolicy {
  readonly ownIp: string;
  /** The server that gets this machine's requests to `apiIp`; undefined if there is none. */
  readonly serverIp: string | undefined;
  readonly apiPort: number;
  /** Ports that pods must not reach on any member. */
  readonly closed: readonly Port[];
  readonly kubeletPort: number;
  /** The addresses of the pods that collect the kubelets' metrics. */
  readonly collectors: readonly string[];
}

/** Returns a script for `nft -f` that replaces the table in one transaction. The same policy always gives the same text. */
export function rulesetText(policy: Policy): string {
  const chains: readonly Chain[] = [
    ['input', 'filter hook input priority filter', inputRules(policy)],
    ['rate_limits', undefined, rateLimitRules(policy)],
    ['output', 'filter hook output priority filter', outputRules(policy)],
    ...privatePortChains(policy),
    ...(policy.kubernetes ? kubernetesChains(policy, policy.kubernetes) : []),
    ...(policy.storage ? storageChains(policy.storage, policy.device, policy.hasTailnet) : []),
  ];
  const replacement = [`table ${table}`, `delete table ${table}`];
  return [confMark, ...replacement, `table ${table} {`, ...chains.flatMap(linesOf), '}\n'].join('\n');
}

function linesOf([name, kind, rules]: Chain): readonly string[] {
  const hook = kind ? [`type ${kind}; policy accept;`] : [];
  return [`  chain ${name} {`, ...[...hook, ...rules].map(rule => `    ${rule}`), '  }'];
}

function inputRules(policy: Policy): readonly string[] {
  const portsOf = (protocol: Port['protocol'], ...from: readonly Port['from'][]) =>
    oneOf(
      `${protocol} dport`,
      policy.guarded
        .filter(each => each.protocol === protocol && from.includes(each.from))
        .map(({ number }) => number),
    );
  const { owners, directory } = policy.privatePorts;
  const devices = [
    ...owners.flatMap(owner => owner.devices),
    ...(directory?.devices ?? []).map(({ ip }) => ip),
  ];
  return [
    `${request} jump mark_client`,
    ...insiders(policy, 'in').map(match => `${match} accept`),
    ...portsOf('tcp', 'tailnet').flatMap(ports =>
      tailnet(policy, 'in').map(match => `${match} ${ports} accept`),
    ),
    ...[...portsOf('tcp', 'members', 'tailnet'), ...portsOf('udp', 'members')].map(ports => `${ports} drop`),
    ...[...addressIn(policy.otherAddresses, 'in'), ...inCluster(policy, devices, 'in')].map(
      match => `${match} accept`,
    ),
    `tcp dport ${dynamicPorts} ${request} reject with tcp reset`,
  ];
}

/** Only outgoing packets have an owner, so these rules stop a listener by dropping its half of the TCP handshake. */
function outputRules(policy: Policy): readonly string[] {
  const { guarded, reserved, daemonIds, members } = policy;
  const rootPorts = oneOf(
    'tcp dport',
    guarded.filter(each => each.rootClients).map(({ number }) => number),
  );
  const toMembers = ['oifname "lo"', ...addressIn(members, 'out')];
  return [
    // Accept the daemons first and then drop the rest, because a handshake with SYN cookies has no owner and would pass "skuid !=".
    ...oneOf('tcp sport', reserved).flatMap(ports => [
      ...oneOf('meta skuid', daemonIds).map(owner => `${ports} ${owner} accept`),
      `${ports} tcp flags & syn == syn drop`,
    ]),
    // A lab's own NFS server believes the UID in every request from such a port, which users can bind if ip_unprivileged_port_start is low.
    `tcp sport < 1024 tcp dport 2049 meta skuid >= ${firstUserId} reject with tcp reset`,
    ...rootPorts.flatMap(ports =>
      toMembers.map(match => `${match} ${ports} ${request} meta skuid != 0 reject with tcp reset`),
    ),
    ...oneOf(
      'tcp dport',
      guarded.filter(each => each.isRationed).map(({ number }) => number),
    ).flatMap(ports =>
      toMembers.map(match => `${match} ${ports} ${request} meta skuid >= ${firstUserId} jump rate_limits`),
    ),
    `${acceptance} jump check_listener`,
    ...insiders(policy, 'out').map(match => `${match} ${acceptance} accept`),
    // An address in a LAN proves little, because other sites use the same addresses. It is enough for a job, but not for a daemon of root.
    ...addressIn(policy.otherAddresses, 'out').map(match => `${match} ${acceptance} meta skuid != 0 accept`),
    `tcp sport ${dynamicPorts} ${acceptance} drop`,
  ];
}

/** Loading the web page takes about ten connections. TCP repeats a request that is dropped. Accounts of other origin share one limit. */
function rateLimitRules({ userIds }: Policy): readonly string[] {
  const owners = [...userIds.toSorted((a, b) => a - b).map(uid => `meta skuid ${uid} `), ''];
  return owners.flatMap(owner => [`${owner}limit rate 5/second burst 30 packets return`, `${owner}drop`]);
}

function kubernetesChains(policy: Policy, kubernetes: KubernetesPolicy): readonly Chain[] {
  const { ownIp, serverIp, apiPort } = kubernetes;
  const whileServed = (rule: string) => (serverIp ? [rule] : []);
  return [
    // Kubernetes forwards these connections to pods, so they never reach the input chain.
    ['node_ports', 'filter hook prerouting priority dstnat - 1', nodePortRules(policy)],
    // By now, the address of a service has been translated, and the pod's own is not masqueraded yet.
    ['pods', 'filter hook prerouting priority dstnat + 1', podRules(policy, kubernetes)],
    [
      'api_server',
      'nat hook output priority -101',
      whileServed(`ip daddr ${apiIp} tcp dport ${apiPort} dnat ip to ${serverIp}`),
    ],
    ['api_source', 'nat hook postrouting priority 99', whileServed(`ip saddr ${apiIp} snat ip to ${ownIp}`)],
  ];
}

/** Another member sees a pod's packets with this member's address, so only the sender can stop them. Users can undo a NetworkPolicy. */
function podRules(
  { members, otherAddresses }: Policy,
  { closed, kubeletPort, collectors }: KubernetesPolicy,
): readonly string[] {
  const targets = ['fib daddr type local', ...addressIn([...members, ...otherAddresses], 'out')];
  const ports = (['tcp', 'udp'] as const).flatMap(protocol =>
    oneOf(
      `${protocol} dport`,
      closed.filter(each => each.protocol === protocol).map(({ number }) => number),
    ),
  );
  return [
    `${podDevices.map(each => `iifname != "${each}"`).join(' ')} accept`,
    'ct direction reply accept',
    // Link-local addresses would get around the network policies.
    'iifname "cni0" meta nfproto ipv6 drop',
    // An NFS server takes such a port as proof that the member's kernel is asking.
    'meta l4proto { tcp, udp } th sport < 1024 drop',
    ...addressIn(collectors, 'in').map(match => `${match} tcp dport ${kubeletPort} accept`),
    ...targets.flatMap(target => ports.map(each => `${target} ${each} drop`)),
  ];
}

function nodePortRules(policy: Policy): readonly string[] {
  return [
    // The answers to a pod's own connections can arrive at any port, because the pod's address is masqueraded.
    'ct direction reply accept',
    ...[...insiders(policy, 'in'), ...tailnet(policy, 'in')].map(match => `${match} accept`),
    `fib daddr type local meta l4proto { tcp, udp } th dport ${nodePorts} drop`,
  ];
}

export interface Port {
  readonly protocol: 'tcp' | 'udp';
  readonly number: number;
  /** Who may reach the port. `anyone` leaves the decision to the address on which the daemon listens. */
  readonly from: 'members' | 'tailnet' | 'anyone';
  /** Set if only root on a member may connect. A daemon that limits connections by address could otherwise be locked out by a user. */
  readonly rootClients?: true;
  /** Set if each user on a member may open only a few connections a second. The daemon cannot tell these users apart. */
  readonly isRationed?: true;
}

/** Linux gives these ports to programs that do not ask for a particular one: srun, job steps and NCCL. */
export const dynamicPorts = '32768-60999';
/** Kubernetes services of the type NodePort. */
export const nodePorts = '30000-32767';
