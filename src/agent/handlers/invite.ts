// Creates invitations, and tells an invited machine what it must check before it joins.

import { z } from 'zod';
import { remotePort } from '../../api/limits.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { installScriptOf } from '../../integrations/apt/release.ts';
import { apiPort } from '../../integrations/k3s/names.ts';
import { nodePorts } from '../../integrations/nftables/ruleset.ts';
import { controllerNode, ownNode, slurmUidOf } from '../../integrations/slurm/plan/candidates.ts';
import { releaseOf, versionOf } from '../../integrations/slurm/plan/versions.ts';
import { grantsFor, grantsForJobs } from '../../integrations/tailscale/grants.ts';
import { currentAccessIn, isPersonal } from '../../model/access.ts';
import { isHere } from '../../model/drains.ts';
import { sharedPorts } from '../../model/firewall.ts';
import { settingsIn as homeSettingsIn } from '../../model/home.ts';
import { installLine } from '../../model/install-line.ts';
import { settingsIn as k3sSettingsIn } from '../../model/k3s.ts';
import { settingsIn as packageSettingsIn } from '../../model/packages.ts';
import { mpiPackages } from '../../model/releases.ts';
import { settingsIn as slurmSettingsIn, wantsAccounting } from '../../model/slurm.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import { ticketPrefix } from '../identity/cluster-key.ts';
import { type ClusterFacts, invitationText } from '../identity/invitation.ts';
import type { KeyHandlers } from '../peers/key-exchange.ts';
import { KeyRefusal } from '../peers/key-exchange.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { rejected } from '../request/refusal.ts';
import { checkTicket, createTicket } from './cluster-key.ts';

const peersMax = 3;
/** Keeps the line short enough for a terminal. The machine gets the other users when it reaches a member. */
const invitedUsersMax = 60;

function factsOf(view: ClusterView): ClusterFacts {
  const model = controllerNode(view) ?? ownNode(view);
  const slurmUid = slurmUidOf(model);
  const accounts = [...(slurmUid ? [{ name: 'slurm', uid: slurmUid }] : []), ...userSettingsIn(view).users];
  const { clusterCidr, serviceCidr } = k3sSettingsIn(view);
  return {
    id: view.clusterId,
    name: view.clusterName,
    version: view.clusterVersion,
    atMs: Math.round(view.wallMs),
    slurm: releaseOf(versionOf(model)) ?? '',
    users: accounts.map(({ name, uid }) => [name, uid]),
    reserved: Object.entries(userSettingsIn(view).issued)
      .filter(([id]) => !accounts.some(({ uid }) => uid === Number(id)))
      .map(([id, name]) => [name, Number(id)]),
    ranges: [clusterCidr, serviceCidr],
    hasKubernetes: view.assignments.some(({ service }) => service === 'k3s'),
    extras: {
      storage: homeSettingsIn(view).storage,
      hasAccounting: wantsAccounting(slurmSettingsIn(view)),
      hasMpi: mpiPackages.every(name => packageSettingsIn(view).packages.some(each => each.name === name)),
    },
  };
}

/** The control server of this machine's tailnet; empty for Tailscale's own. */
async function loginServerOf(host: Host): Promise<string> {
  const { stdout } = await host.run('tailscale', ['debug', 'prefs'], { timeoutMs: commandTimeoutMs });
  const { ControlURL: url } = z
    .object({ ControlURL: z.string() })
    .parse(JSON.parse(stdout || '{"ControlURL":""}'));
  return url.endsWith('.tailscale.com') ? '' : url;
}

export const invite: Handler<'Invite'> = async (admin, request) => {
  const { agent, host, tailnetTag } = admin;
  const view = agent.view();
  const facts = factsOf(view);
  const { ticket = '', untilMs = 0 } = await createTicket(admin, request);
  const rank = ({ id }: { readonly id: string }) => Number(id !== view.self.id);
  const members = view.nodes.filter(isHere).toSorted((a, b) => rank(a) - rank(b));
  const invitation = invitationText({
    ticket: ticket.slice(ticketPrefix.length),
    untilMs: Number(untilMs),
    peers: members.slice(0, peersMax).map(({ address }) => address),
    ...(tailnetTag !== undefined && { tailnet: { tag: tailnetTag, loginServer: await loginServerOf(host) } }),
    cluster: {
      ...facts,
      users: facts.users.slice(0, invitedUsersMax),
      reserved: facts.reserved?.slice(0, invitedUsersMax),
    },
  });
  const script = await installScriptOf(host);
  const variable = `CLUSTER_TICKET=${invitation} `;
  const line = script ? installLine(script, 'join', variable) : `${variable}clusterctl join`;
  return { invitation, line, untilMs };
};

export const tailnetGrants: Handler<'GetTailnetGrants'> = async ({ agent, tailnetTag }) => {
  if (tailnetTag === undefined) throw rejected('no-tailnet', 'this cluster does not use Tailscale');
  const ips = agent.view().nodes.flatMap(({ ip }) => ip || []);
  const ports = [22, remotePort, apiPort, `${sharedPorts.first}-${sharedPorts.last}`, nodePorts];
  const machines = [tailnetTag, ...ips.toSorted()];
  const linked = currentAccessIn(agent.view()).entries.filter(each => each.account && isPersonal(each));
  const logins = linked.map(({ who }) => who);
  return { grants: [...grantsFor(machines, ports), ...grantsForJobs(machines, logins)] };
};

/** Describes the cluster to a machine with a valid ticket, without spending the ticket. */
export const describerOf =
  ({ agent }: AdminContext): KeyHandlers['describe'] =>
  (node, keyId) => {
    if (agent.isRemoved(node))
      throw new KeyRefusal('an operator has removed this machine from the cluster', true);
    checkTicket(agent, node, keyId);
    return JSON.stringify(factsOf(agent.view()));
  };
