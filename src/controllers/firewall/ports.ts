// The ports of the cluster, and who may reach them. docs/security.md shows the same list. Pure.

import { apiPort, etcdPorts, kubeletPort, localPorts, throttlePort } from '../../integrations/k3s/names.ts';
import type { Port } from '../../integrations/nftables/ruleset.ts';
import { accountingPort, controllerPort, workerPort } from '../../integrations/slurm/names.ts';
import { storagePorts } from '../../model/home.ts';
import { settingsIn as k3sSettingsIn } from '../../model/k3s.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';

const tcp = (number: number, from: Port['from'] = 'members'): Port => ({ protocol: 'tcp', number, from });
const udp = (number: number): Port => ({ protocol: 'udp', number, from: 'members' });
const forRoot = (port: Port): Port => ({ ...port, rootClients: true });
const rationed = (port: Port): Port => ({ ...port, isRationed: true });

/** rpcbind, which the NFS packages install, and the LLMNR responder of systemd-resolved. The cluster needs neither. */
export const helperPorts: readonly Port[] = [tcp(111), udp(111), tcp(5355), udp(5355)];

/** storage-rules.ts says who may reach these. */
export const storageListeners: readonly Port[] = storagePorts.map(each => tcp(each));

export function agentPorts(
  { address }: ViewNode,
  { httpPort, remotePort }: Context['ports'],
): readonly Port[] {
  const peerPort = Number(address.slice(address.lastIndexOf(':') + 1));
  const page = httpPort === undefined ? [] : [rationed(tcp(httpPort, 'anyone'))];
  return [forRoot(tcp(peerPort, 'tailnet')), rationed(tcp(remotePort, 'tailnet')), ...page];
}

export const canRun = ({ capabilities }: ViewNode, service: string): boolean =>
  capabilities.some(each => each.startsWith(`${service}-`));

/** The ports of every service that this member can run, even if another member has the role at the moment. */
export function servicePorts(view: ClusterView, own: ViewNode): readonly Port[] {
  return [
    ...(canRun(own, 'slurm') ? [tcp(controllerPort), tcp(workerPort), tcp(accountingPort)] : []),
    ...(canRun(own, 'k3s') ? k3sPorts(view) : []),
  ];
}

/** See docs.k3s.io, installation/requirements, "Inbound Rules". */
function k3sPorts(view: ClusterView): readonly Port[] {
  const { flannelBackend, embeddedRegistry } = k3sSettingsIn(view);
  return [
    tcp(apiPort, 'tailnet'),
    ...[...etcdPorts, throttlePort].map(each => forRoot(tcp(each))),
    ...[kubeletPort, ...localPorts, ...(embeddedRegistry ? [5001] : [])].map(each => tcp(each)),
    ...(flannelBackend === 'vxlan' ? [udp(8472)] : []),
    ...(flannelBackend === 'wireguard-native' ? [udp(51_820), udp(51_821)] : []),
  ];
}
