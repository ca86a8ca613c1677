// The firewall controller: closes the cluster's ports to outsiders, keeps users on a member from taking them, and keeps each user's ports hers.
import { z } from 'zod';
import { textOrEmpty } from '../../host/file-text.ts';
import { entriesOf } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { localGrants } from '../../host/subordinate-ids.ts';
import { apiPort, kubeletPort, roles } from '../../integrations/k3s/names.ts';
import { coordinatorOf, holdersOf, isHere, readyServers } from '../../integrations/k3s/view.ts';
import { followServer } from '../../integrations/nfs/client.ts';
import type { Port } from '../../integrations/nftables/ruleset.ts';
import { type KubernetesPolicy, type Policy, rulesetText } from '../../integrations/nftables/ruleset.ts';
import type { StoragePolicy } from '../../integrations/nftables/storage-rules.ts';
import { removeTable, Table } from '../../integrations/nftables/table.ts';
import { tailscaleLocalApi } from '../../integrations/tailscale/local-api.ts';
import { keepUfw, rulesFor } from '../../integrations/ufw/ufw.ts';
import { accessIn } from '../../model/access.ts';
import { dataFoldersIn, foldersOn, isOfMember, sourceOf } from '../../model/data.ts';
import { fenceOf, newestFence } from '../../model/fence.ts';
import { service, settingsFrom, settingsIn, sharedPorts } from '../../model/firewall.ts';
import { isIpv4, nfsPort } from '../../model/home.ts';
import { keeperStatus } from '../../model/namespaces.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { failedWith, faultOf, withProblems } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import { statusIn } from '../../model/statuses.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Controller, RoleGroup, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { directoryOn } from './directory.ts';
import { forwardsOnlyForUs, startForwarding, stopForwarding } from './forwarding.ts';
import { otherAddressesMax } from './limits.ts';
import { portOwners, sendsNoNumbers } from './owners.ts';
import { agentPorts, canRun, helperPorts, servicePorts, storageListeners } from './ports.ts';
import { reclaimLowPorts, releasePorts, reservePorts } from './reservation.ts';
import { Tailscaled } from './tailscaled.ts';

export function firewallController(context: Pick<Context, 'ports' | 'tailscaled'>) {
  const tailscaled = new Tailscaled(tailscaleLocalApi(context.tailscaled));
  const group = new FirewallRole(context.ports, tailscaled);
  return {
    name: service,
    settings,
    capabilities: async () => ['private-ports'],
    async withdraw(host): Promise<string | undefined> {
      await stopForwarding(host);
      await removeTable(host);
      await tailscaled.trustAgain(host);
      await releasePorts(host);
      await keepUfw(host, []);
      return undefined;
    },
    roleGroups: [group],
  } satisfies Controller;
}

const settings: SettingsValidator = {
  onEveryMember: true,
  async validate(_host, view, wanted) {
    const before = settingsIn(view);
    const after = settingsFrom(wanted);

    if ('refused' in after) return after;
    const was = new Set(before.trustedNetworks);
    const is = new Set(after.trustedNetworks);
    const changes = [
      ...[...is.difference(was)].map(
        each => `${each} can reach every port on the machines, also those of users`,
      ),
      ...[...was.difference(is)].map(each => `${each} is no longer trusted`),
    ];
    return { settings: { ...after }, changes };
  },
};

class FirewallRole implements RoleGroup {
  readonly name = service;
  readonly #agentPorts: Context['ports'];
  readonly #tailscaled: Tailscaled;
  readonly #table = new Table();
  /** The interface disappears while tailscaled restarts, so keep its name. */
  #device: string | undefined;
  #slurmId: string | undefined;

  constructor(ports: Context['ports'], tailscaled: Tailscaled) {
    this.#agentPorts = ports;
    this.#tailscaled = tailscaled;
  }

  watch = async (host: Host) => String(await containerBridges(host));
  /** Somebody may flush the table at any time. */
  restMs = () => 10_000;
  follows = (report: ServiceReport) => Boolean(statusIn(report, 'firewall').addresses?.length);

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const own = view.nodes.find(({ id }) => id === view.self.id);
    if (!own) return [];
    const status = { addresses: otherAddressesOf(host, own.ip) };
    const report = { service, role: service, token: 0, step: '', detail: '', status };
    const ofAgent = agentPorts(own, this.#agentPorts);
    const ofServices = servicePorts(view, own);
    const servesData = foldersOn(view, own.name).length > 0;
    let policy: Policy;
    let script: string;
    try {
      policy = await this.#policy(host, view, own, [...ofAgent, ...ofServices]);
      script = rulesetText(policy);
      if (!servesData) await stopForwarding(host);
      await this.#table.keep(host, script);
    } catch (error) {
      // Users must not get the ports just because the table is missing. The first problem is the one to report.
      await reservePorts(host, ofServices).catch(() => {});
      return [{ ...report, ...failedWith(error), step: 'table' }];
    }
    const fence = newestFence(view);
    const ready = {
      ...report,
      ...(fence !== undefined && { status: { ...status, newestFence: fence } }),
      state: 'ready',
      settingsVersion: view.settings[service]?.version ?? 0,
    } as const;
    const ofStorage = policy.storage ? storageListeners : [];
    try {
      if (policy.storage) await keepStorage(host, policy.storage);
      if (servesData && policy.device) await startForwarding(host, policy.device);
      const ports = [...ofAgent, ...ofServices]
        .filter(({ from }) => from === 'tailnet')
        .map(({ number }) => number);
      // ufw refuses these where IPv6 is off.
      const isSpareIpv6 = (ip: string) => !isIpv4(ip) && policy.otherAddresses.includes(ip);
      await keepUfw(
        host,
        rulesFor({
          ...policy,
          hasKubernetes: canRun(own, 'k3s'),
          members: policy.members.filter(ip => !host.interfaceWith(ip) && !isSpareIpv6(ip)),
          ports: [...ports, ...(canRun(own, 'slurm') ? [`${sharedPorts.first}:${sharedPorts.last}`] : [])],
        }),
      );
      // An agent that was started from a shell could not start there again if its own ports were reserved.
      const isService = (await textOrEmpty(host, '/proc/self/cgroup')).includes('/node-agent.service');
      await reservePorts(host, [...(isService ? ofAgent : []), ...ofServices, ...ofStorage]);
      await this.#table.save(host, script);
      await this.#tailscaled.distrust(host);
      return [ready];
    } catch (error) {
      return [
        withProblems<ServiceReport>(ready, newProblem('firewall-incomplete', { cause: messageOf(error) })),
      ];
    }
  }

  async #policy(host: Host, view: ClusterView, own: ViewNode, ports: readonly Port[]): Promise<Policy> {
    const addressesOf = async ({ ip }: ViewNode) => (isIp(ip) ? [ip] : await lookUp(host, ip));
    const [ownIp = ''] = await addressesOf(own);
    const hasTailnet = /^(100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\.|fd7a:115c:a1e0:)/.test(ownIp);
    this.#device = host.interfaceWith(ownIp) ?? this.#device ?? (hasTailnet ? 'tailscale0' : undefined);
    // slurmctld and slurmdbd are the only daemons that do not run as root.
    this.#slurmId ??= (await entriesOf(host, 'passwd', ['slurm']))[0]?.[2];
    const members = (await Promise.all(view.nodes.map(addressesOf))).flat();
    const hasStorage = view.storage.volume !== undefined || dataFoldersIn(view).some(isOfMember);
    const otherAddresses = view.nodes.flatMap(publishedAddresses);
    const older = view.nodes.filter(sendsNoNumbers);
    const users = userSettingsIn(view);
    const grants = await localGrants(host);
    const devices = await this.#tailscaled.linkedDevices(view);
    return {
      device: this.#device,
      hasTailnet,
      // Without a tailnet, a member with several interfaces can connect from any of its addresses.
      members: hasTailnet ? members : [...members, ...otherAddresses],
      otherAddresses,
      trustedNetworks: settingsIn(view).trustedNetworks,
      guarded: [...ports, ...helperPorts],
      reserved: ports.filter(({ protocol }) => protocol === 'tcp').map(({ number }) => number),
      daemonIds: [0, Number(this.#slurmId ?? 0)],
      userIds: users.users.map(({ uid }) => uid),
      privatePorts: {
        owners: portOwners(users, grants, devices),
        directory: await directoryOn(host, grants, devices),
        olderMembers: [
          ...(await Promise.all(older.map(addressesOf))).flat(),
          ...older.flatMap(publishedAddresses),
        ],
        isUpgrading: older.some(isHere),
        // A network without Tailscale may have the same addresses, but is not encrypted.
        sharedWith: own.facts.tailnetDevice ? 'tailnet' : accessIn(view).networks,
      },
      ...((canRun(own, 'k3s') || coordinatorOf(view)) && {
        kubernetes: kubernetesPolicy(view, ownIp, this.#agentPorts),
      }),
      containerBridges: await containerBridges(host),
      ...(hasStorage && isIpv4(own.ip) && { storage: await storagePolicy(host, view, this.#device) }),
    };
  }
}

/** Open MPI prefers an IPv6 address of the cluster's interface, even if it is given an IPv4 network. */
function otherAddressesOf(host: Host, ownIp: string): readonly string[] {
  const device = host.interfaceWith(ownIp);
  const families = [host.addresses().toSorted(), device ? host.ipv6AddressesOf(device) : []];
  return families.flatMap(all => all.filter(each => each !== ownIp).slice(0, otherAddressesMax));
}

/** Docker names a bridge after its network's ID. A wildcard would also trust a bridge to the LAN, such as br-lan. */
const containerBridges = async (host: Host) =>
  (await host.listFolder('/sys/class/net'))
    .filter(name => /^(br-[0-9a-f]{12}|docker_gwbridge|(cni-)?podman\d+)$/.test(name))
    .toSorted();

function kubernetesPolicy(view: ClusterView, ownIp: string, ports: Context['ports']): KubernetesPolicy {
  const ready = readyServers(view);
  // A server has no report for a moment after its agent has restarted.
  const reachable = holdersOf(view, roles.server)
    .map(({ member }) => member)
    .filter(isHere);
  const servers = [...ready.filter(({ id }) => id === view.self.id), ...ready, ...reachable];
  const all = view.nodes.flatMap(each => [...agentPorts(each, ports), ...servicePorts(view, each)]);
  return {
    ownIp,
    serverIp: isIpv4(ownIp) ? servers.map(({ ip }) => ip).find(isIpv4) : undefined,
    apiPort,
    // Pods use the API with their service accounts. A member that has no address yet has no port.
    closed: [...all, ...helperPorts].filter(({ number }) => number !== apiPort && number > 0),
    kubeletPort,
    collectors: view.nodes.flatMap(each => keeperStatus(each).addresses?.filter(isIp) ?? []),
  };
}

/** @throws ServiceError */
async function keepStorage(host: Host, { ownIp, serverIp, folders }: StoragePolicy): Promise<void> {
  await reclaimLowPorts(
    host,
    folders.map(({ port }) => port),
  );
  if (serverIp) await followServer(host, ownIp, serverIp, nfsPort);
  for (const each of folders)
    if (each.serverIp && each.serverIp !== ownIp) await followServer(host, ownIp, each.serverIp, each.port);
}

async function storagePolicy(
  host: Host,
  view: ClusterView,
  device: string | undefined,
): Promise<StoragePolicy> {
  const servesData = foldersOn(view, view.self.name).length > 0;
  const members = view.nodes.filter(({ ip }) => isIpv4(ip));
  const isOpen = ({ reports }: ViewNode) =>
    reports.map(faultOf).some(code => code === 'firewall-off' || code === 'nft-missing');
  return {
    ownIp: view.self.ip,
    serverIp: members.find(({ id }) => id === view.storage.volume?.server.node)?.ip,
    members: members.map(({ ip }) => ip),
    admitted: members.filter(each => !isOpen(each) && !fenceOf(view, each.id)).map(({ ip }) => ip),
    folders: dataFoldersIn(view)
      .filter(isOfMember)
      .map(each => ({
        port: each.served.port,
        serverIp: members.find(({ name }) => name === sourceOf(each).machine)?.ip,
      })),
    isNoRouter: servesData && device !== undefined && (await forwardsOnlyForUs(host, device)),
  };
}

const ipShape = z.ipv4().or(z.ipv6());
/** Everything that a member has published is checked with this function, because it becomes part of a script that root loads. */
const isIp = (text: string) => ipShape.safeParse(text).success;

function publishedAddresses({ reports }: ViewNode): readonly string[] {
  return reports.flatMap(each => statusIn(each, 'firewall').addresses ?? []).filter(isIp);
}

/** Returns the addresses of a member that listens on a host name; empty if the name is unknown. */
async function lookUp(host: Host, name: string): Promise<readonly string[]> {
  if (name === '') return [];
  const { stdout } = await host.run('getent', ['ahosts', '--', name], { timeoutMs: commandTimeoutMs });
  return (stdout.match(/^\S+/gm) ?? []).filter(isIp);
}
