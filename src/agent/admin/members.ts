// Shows, changes, drains and removes members, and handles the approval of new machines.
import { type ServiceError, status } from '@grpc/grpc-js';
import type { Link, Link__Output } from '../../api/gen/clusteros/v1/Link.ts';
import type { NewMachine } from '../../api/gen/clusteros/v1/NewMachine.ts';
import { accusersOf, isEnded, isReachable } from '../../membership/member.ts';
import { sharesText } from '../../model/division.ts';
import { isApproved } from '../../model/state/admission.ts';
import type { Agent } from '../agent.ts';
import { decisionSeenMs, directSilenceMs, voterReplacedMs } from '../limits.ts';
import { decide, memberNamed, refusalTexts } from './decide.ts';
import type { AdminContext, Handler } from './handler.ts';
import { invalid, rejected, unavailable } from './refusal.ts';
import { memberOf } from './replies.ts';

/**
 * Returns a member and its links to the peers that monitor it. Queries the member and its peers in parallel, waiting at most
 * `linkTimeoutMs`.
 */
export const showMember: Handler<'ShowMember'> = async (admin, request) => {
  const { agent, peers } = admin;
  const member = memberNamed(admin, request.member);
  const monitoring = agent.watchersOf(member.id);
  const watchers = agent.records().filter(({ id, state }) => monitoring.has(id) && !isEnded(state));
  const ownLinks = peers.links(
    member,
    watchers.map(({ id }) => id),
  );
  const links = watchers.map(async watcher => ({
    peer: agent.nameOf(watcher.id),
    toMember: linkIn(await peers.links(watcher, [member.id]), member.id),
    toPeer: linkIn(await ownLinks, watcher.id),
  }));
  const view = agent.view();
  return {
    member: memberOf(agent, member),
    shares: view.nodes.flatMap(node => (node.id === member.id ? sharesText(view, node) : [])),
    links: (await Promise.all(links)).sort((a, b) => (a.peer < b.peer ? -1 : 1)),
    accusers: accusersOf(member.accusations)
      .map(id => agent.nameOf(id))
      .sort(),
  };
};

/** Returns the link to `member` from a node's reply. If the node did not respond, the link's state is `unknown`. */
const linkIn = (links: readonly Link__Output[] | undefined, member: string): Link =>
  links?.find(each => each.member === member) ?? { member, state: 'unknown' };

/** Describes the link from this node to another member, based on this node's probes and streams. */
export function linkTo(agent: Agent, member: string): Link__Output {
  const { connected, watched, rttMs = 0, loss, lossy, heardAgoMs, directAgoMs } = agent.contact(member);
  const accusers = accusersOf(agent.record(member)?.accusations ?? []);
  const isHeard = connected && (!watched || directAgoMs < directSilenceMs);
  const isSilent = accusers.includes(agent.options.id) || !isHeard;
  return {
    member,
    state: !isHeard && !watched ? 'unwatched' : isSilent ? 'silent' : lossy ? 'lossy' : 'up',
    rttMs,
    loss,
    heardMs: heardAgoMs === undefined ? 0 : Math.max(1, Math.round(heardAgoMs)),
  };
}

/** Changes a member's tags. Each member stores its own tags. */
export const tagMember: Handler<'TagMember'> = async (admin, { member, set, remove }) => {
  const { id, address } = memberNamed(admin, member);
  try {
    return { tags: { ...(await admin.peers.tag({ id, address }, set, remove)) } };
  } catch (error) {
    const { code, message } = error as ServiceError;
    if (code === status.INVALID_ARGUMENT) throw invalid('bad-tag', message);
    throw unavailable('unreachable', `cannot reach ${member} at ${address}: ${message}`);
  }
};

/** Removes a member permanently. Removing a reachable member requires `force`. */
export const removeMember: Handler<'RemoveMember'> = async (admin, { member, force }) => {
  const { agent } = admin;
  const { id, state } = memberNamed(admin, member);
  const name = agent.nameOf(id);
  const view = agent.view();
  const objector = agent.options.integrations.find(each => each.removalHarm?.(view, id));
  const harm = objector?.removalHarm?.(view, id);
  if (harm && force && isReachable(state) && objector?.isRemovalHarmPassing?.(view, id))
    throw rejected('not-yet', harm);
  // `force` overrides a service's objection only if the member is unreachable, because a reachable member can still hand over its data.
  if (harm && (isReachable(state) || !force))
    throw rejected('needed', isReachable(state) ? harm : `${harm}; use --force to remove it anyway`);
  if (isReachable(state) && !force)
    throw rejected(
      'still-alive',
      `cannot remove ${name} while it is online: drain it first if its jobs must finish, then use --force`,
    );
  const { voters } = agent.configuration;
  if (voters.length === 1 && voters[0] === id) await replaceOnlyVoter(admin, id);
  await decide(admin, { kind: 'remove', node: id, atMs: Math.round(agent.wallMs) });
  return { id, name };
};

/** Makes another member a voter before the only voter is removed. Without a voter, the cluster could not commit changes. */
async function replaceOnlyVoter(admin: AdminContext, id: string): Promise<void> {
  const { agent } = admin;
  if (Object.keys(agent.state.nodes).length === 1) throw rejected('last-node', refusalTexts['last-node']);
  await decide(admin, { kind: 'override-voter', node: id, override: 'never' });
  const isReplaced = () => {
    const { voters, outgoing } = agent.configuration;
    if (outgoing.length > 0 || agent.leadership.leader === '') return false;
    return voters.length > 1 || (!voters.includes(id) && agent.leadership.leader !== id);
  };
  await agent.until(isReplaced, voterReplacedMs);
  if (isReplaced()) return;
  await decide(admin, { kind: 'override-voter', node: id, override: 'none' });
  throw rejected(
    'only-voter',
    `${agent.nameOf(id)} is the only voter, and no other member can replace it: start or add another member and try again`,
  );
}

/** Turns approval on or off (`mode`), approves a machine (`member`), or both. */
export const changeApproval: Handler<'Approval'> = async (admin, { mode, member }) => {
  const { agent } = admin;
  if (!['', 'on', 'off'].includes(mode)) throw invalid('bad-request', 'invalid mode: use on or off');
  const joining = mode === 'off' ? unapproved(agent) : [];
  if (mode !== '') await decide(admin, { kind: 'require-approval', required: mode === 'on' });
  if (member !== '') {
    const found = unapproved(agent).filter(({ id, name }) => id === member || name === member);
    const [machine] = found;
    if (!machine || found.length > 1)
      throw rejected(
        'no-such-machine',
        machine
          ? `${found.length} machines named ${member} are waiting for approval: run "clusterctl approval" to list their IDs, then approve one by ID`
          : `no machine named ${member} is waiting for approval: run "clusterctl approval" to list the waiting machines`,
      );
    await decide(admin, { kind: 'approve', node: machine.id });
    await agent.until(() => agent.isAdmitted(machine.id), decisionSeenMs);
  }
  return { required: agent.state.approval?.required ?? false, waiting: unapproved(agent), joining };
};

/** Returns the machines that are waiting for approval, sorted by name. */
function unapproved(agent: Agent): (NewMachine & { readonly id: string; readonly name: string })[] {
  return agent
    .records()
    .filter(({ id, state }) => isReachable(state) && !agent.isAdmitted(id) && !isApproved(agent.state, id))
    .map(({ id, address }) => ({ id, name: agent.nameOf(id), address }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
