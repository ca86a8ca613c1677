// The ports of the cluster, and who may reach them. docs/security.md shows the same list. Pure.
import type { ClusterView, ViewNode } from '../cluster-view.ts';
import type { Context } from '../definition.ts';
import { glusterdPort } from '../home/names.ts';
import { settingsIn as k3sSettingsIn } from '../k3s/config/settings.ts';
import { apiPort, etcdPorts, kubeletPort, localPorts } from '../k3s/names.ts';
import { accountingPort, controllerPort, workerPort } from '../slurm/names.ts';

export interface Port {
  readonly protocol: 'tcp' | 'udp';
  readonly number: number;
  /** Who may reach the port. `anyone` leaves the decision to the address on which the daemon listens. */
  readonly from: 'members' | 'tailnet' | 'anyone';
  /** Set if only root on a member may connect. A daemon that limits connections by address could otherwise be locked out by a user. */
  readonly rootClients?: true;
}

const tcp = (number: number, from: Port['from'] = 'members'): Port => ({ protocol: 'tcp', number, from });
const udp = (number: number): Port => ({ protocol: 'udp', number, from: 'members' });
const forRoot = (port: Port): Port => ({ ...port, rootClients: true });

/** rpcbind, which the NFS packages install, and the LLMNR responder of systemd-resolved. The cluster needs neither. */
export const helperPorts: readonly Port[] = [tcp(111), udp(111), tcp(5355), udp(5355)];

/** Linux gives these ports to programs that do not ask for a particular one: srun, job steps and NCCL. GlusterFS bricks use them too. */
export const dynamicPorts = '32768-60999';
/** Kubernetes services of the type NodePort. */
export const nodePorts = '30000-32767';

export function agentPorts(
  { address }: ViewNode,
  { httpPort, remotePort }: Context['ports'],
): readonly Port[] {
  const peerPort = Number(address.slice(address.lastIndexOf(':') + 1));
  const page = httpPort === undefined ? [] : [tcp(httpPort, 'anyone')];
  return [forRoot(tcp(peerPort, 'tailnet')), tcp(remotePort, 'tailnet'), ...page];
}

export const canRun = ({ capabilities }: ViewNode, service: string): boolean =>
  capabilities.some(each => each.startsWith(`${service}-`));

/** The ports of every service that this member can run, even if another member has the role at the moment. */
export function servicePorts(view: ClusterView, own: ViewNode): readonly Port[] {
  return [
    ...(canRun(own, 'slurm') ? [tcp(controllerPort), tcp(workerPort), tcp(accountingPort)] : []),
    ...(canRun(own, 'home') ? [forRoot(tcp(glusterdPort))] : []),
    ...(canRun(own, 'k3s') ? k3sPorts(view) : []),
  ];
}

/** See docs.k3s.io, installation/requirements, "Inbound Rules". */
function k3sPorts(view: ClusterView): readonly Port[] {
  const { flannelBackend, embeddedRegistry } = k3sSettingsIn(view);
  return [
    tcp(apiPort, 'tailnet'),
    ...etcdPorts.map(each => forRoot(tcp(each))),
    ...[kubeletPort, ...localPorts, ...(embeddedRegistry ? [5001] : [])].map(each => tcp(each)),
    ...(flannelBackend === 'vxlan' ? [udp(8472)] : []),
    ...(flannelBackend === 'wireguard-native' ? [udp(51_820), udp(51_821)] : []),
  ];
}
