// Decides how a user reaches a port of her job from her own computer: with a link where the firewall admits her, and else through SSH.
import { isIP } from 'node:net';
import type { JobPort } from '../../api/gen/clusteros/v1/JobPort.ts';
import type { JobPorts } from '../../api/gen/clusteros/v1/JobPorts.ts';
import type { Route__Output } from '../../api/gen/clusteros/v1/Route.ts';
import { accessIn, isPersonal } from '../../model/access.ts';
import { isSharedPort, type Listeners, listensOn, mostWanted } from '../../model/job-ports.ts';
import type { JobFacts } from '../../model/jobs.ts';
import { settingsIn } from '../../model/users.ts';
import type { ViewNode } from '../../model/view.ts';
import { addressOf, isLoopbackAddress } from '../address.ts';
import type { AdminContext } from '../request/handler.ts';
import { isOnPageNetwork } from '../request/page-networks.ts';

/** A user's own computer, and the ports that it reaches without SSH. */
export interface Client {
  readonly user: string;
  /** The firewall protects only the users of the cluster, and not a machine's own accounts. */
  readonly hasPrivatePorts: boolean;
  readonly reachesSharedPorts: boolean;
  readonly reachesOwnPorts: boolean;
}

/** @param ip where her request or her login comes from. It only chooses the advice, so it needs no proof */
export function clientOf(
  admin: Pick<AdminContext, 'agent' | 'tailnetTag'>,
  user: string,
  ip: string,
): Client {
  const { agent, tailnetTag } = admin;
  const owner = { user, hasPrivatePorts: settingsIn(agent.state).users.some(({ name }) => name === user) };
  if (tailnetTag !== undefined) {
    const isLinked = accessIn(agent.state).entries.some(each => isPersonal(each) && each.account === user);
    return { ...owner, reachesSharedPorts: true, reachesOwnPorts: isLinked };
  }
  // Behind a tunnel or a second login, her computer can be anywhere.
  const isKnown =
    isIP(ip) !== 0 && !isLoopbackAddress(ip) && !agent.view().nodes.some(each => each.ip === ip);
  return { ...owner, reachesSharedPorts: isKnown && isOnPageNetwork(admin, ip), reachesOwnPorts: false };
}

interface Server {
  /** The job's own number. */
  readonly job: string;
  readonly nodeIp: string;
  /** What the server is bound to. */
  readonly address: string;
  readonly port: number;
}

const loopbackFor: Readonly<Record<string, string>> = {
  '*': '127.0.0.1',
  '0.0.0.0': '127.0.0.1',
  '::': '::1',
};

/** The tunnel ends on the server's own node, so no plain HTTP passes between two members. Pure. */
export function routeTo(server: Server, client: Client, localPort = server.port): Route__Output {
  const { job, nodeIp, address, port } = server;
  const isShared = isSharedPort(port);
  const isAdmitted = isShared ? client.reachesSharedPorts : client.reachesOwnPorts;
  const link = isAdmitted && listensOn(server, nodeIp) ? `http://${addressOf(nodeIp, port)}/` : '';
  // A tailnet's policy may admit only the range for sharing, so a link to any other port comes with a tunnel.
  if (link && isShared) return { link, tunnel: null };
  const target = loopbackFor[address] ?? address;
  // On any other port, the firewall keeps her from the next user's server.
  return {
    link,
    tunnel: { user: client.user, host: nodeIp, localPort, target, port, job: isShared ? job : '' },
  };
}

/** Her computer may not let her bind a lower port. */
const firstUserPort = 1024;

/** Two nodes can have the same port, and she may want both tunnels at once. */
function takeLocalPort(port: number, taken: Set<number>): number {
  let free = port;
  while (free < firstUserPort || free > 65_535 || taken.has(free))
    free = free < firstUserPort || free > 65_535 ? (free % firstUserPort) + 8000 : free + 1;
  taken.add(free);
  return free;
}

/** Pure. @param answers of those nodes that have answered */
export function portsFrom(
  job: Pick<JobFacts, 'rawId' | 'name' | 'remark' | 'nodes'>,
  answers: readonly (Listeners & { readonly node: Pick<ViewNode, 'name' | 'ip'> })[],
  client: Client,
): JobPorts {
  const all = answers.flatMap(({ node, listeners }) => listeners.map(each => ({ ...each, node })));
  const [, notebook] = /^notebook:([a-z][a-z0-9-]*)$/.exec(job.name) ?? [];
  const localPorts = new Set<number>();
  const listening = mostWanted(all).map(({ node, address, port, program }): JobPort => {
    const isShared = isSharedPort(port);
    const facts = {
      node: node.name,
      port,
      program,
      isShared,
      isPrivate: client.hasPrivatePorts && !isShared,
    };
    // A notebook puts its port into the job's comment.
    if (notebook && job.remark === String(port)) return { ...facts, notebook };
    const server = { job: job.rawId, nodeIp: node.ip, address, port };
    return { ...facts, route: routeTo(server, client, takeLocalPort(port, localPorts)) };
  });
  return {
    listening,
    others: answers.reduce((sum, { others }) => sum + others, all.length - listening.length),
    unknownOn: job.nodes.filter(name => !answers.some(({ node }) => node.name === name)),
  };
}
