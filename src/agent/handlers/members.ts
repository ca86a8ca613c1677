// Shows, tags, drains and removes members, and handles the approval of new machines.
import type { Link, Link__Output } from '../../api/gen/clusteros/v1/Link.ts';
import type { NewMachine } from '../../api/gen/clusteros/v1/NewMachine.ts';
import type { MemberState } from '../../membership/member.ts';
import { accusersOf, isEnded, isReachable } from '../../membership/member.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { sharesText } from '../../model/division.ts';
import type { Tags } from '../../model/members.ts';
import { tagProblem } from '../../model/members.ts';
import { runningOperations } from '../../model/operations.ts';
import { isApproved } from '../../model/state/admission.ts';
import { removeMember as removal, removalDisruption } from '../../operations/remove-member.ts';
import type { Agent } from '../agent.ts';
import { decisionSeenMs, directSilenceMs, verdictWaitMs } from '../limits.ts';
import { askMember, onlineMember } from '../request/ask.ts';
import { decide, memberNamed, openOperation, refusalTexts } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { waitLimitMs } from '../request/handler.ts';
import { invalid, rejected } from '../request/refusal.ts';
import { memberOf } from '../request/replies.ts';
import { changeConfig } from './config.ts';
import { keyOf } from './services.ts';

/**
 * Returns a member and its links to the peers that monitor it. Queries the member and its peers in parallel, waiting at most
 * `linkTimeoutMs`.
 */
export const showMember: Handler<'GetMember'> = async (admin, request) => {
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
  const stateOfLink = (): Link__Output['state'] => {
    if (!isHeard && !watched) return 'unwatched';
    if (isSilent) return 'silent';
    return lossy ? 'lossy' : 'up';
  };
  return {
    member,
    state: stateOfLink(),
    rttMs,
    loss,
    heardMs: heardAgoMs === undefined ? 0 : Math.max(1, Math.round(heardAgoMs)),
  };
}

/** Changes a member's tags in the configuration. */
export const tagMember: Handler<'TagMember'> = async (admin, { member, set, remove, dryRun }) => {
  const { agent } = admin;
  const { id } = memberNamed(admin, member);
  if (!agent.isAdmitted(id)) throw rejected('unknown-node', refusalTexts['unknown-node']);
  const name = agent.nameOf(id);
  let tags: Tags = {};
  const edit = (config: ClusterConfig) => {
    const all = Object.entries({ ...config.members[name]?.tags, ...set }).filter(
      ([key]) => !remove.includes(key),
    );
    tags = Object.fromEntries(all.sort(([a], [b]) => (a < b ? -1 : 1)));
    const problem = tagProblem(tags);
    if (problem !== undefined) throw invalid('bad-tag', problem);
    return { ...config, members: { ...config.members, [name]: { tags } } };
  };
  // Unlike a file, which drops a tag by leaving it out, this request names what it changes.
  await changeConfig(admin, edit, { dryRun, force: true });
  return { tags };
};

/**
 * Resolves with the state of a member once it is no longer suspect. A machine that has just been switched off is suspect for some seconds,
 * and its removal must not depend on how fast the operator types. @throws Refusal if it stays suspect
 */
async function verdictOn(admin: AdminContext, id: string): Promise<MemberState> {
  const { agent, deadline } = admin;
  const name = agent.nameOf(id);
  const stateNow = () => memberNamed(admin, id).state;
  if (stateNow() !== 'suspect') return stateNow();
  deadline?.explain(`waiting to see whether ${name} is off`);
  await agent.until(() => agent.record(id)?.state !== 'suspect', waitLimitMs(admin, verdictWaitMs));
  // An operator who has interrupted the command must not lose the member a minute later.
  const hasHungUp = deadline?.leftMs() === 0;
  if (stateNow() !== 'suspect' && !hasHungUp) return stateNow();
  throw rejected(
    'still-alive',
    `${name} does not respond, but may still be online: try again, or use --force`,
  );
}

/** @throws Refusal if a service objects to the removal of this member */
function refuseIfNeeded(agent: Agent, id: string, isOn: boolean, force: boolean): void {
  const disruption = removalDisruption(agent.view(), agent.options.controllers, id);
  // `force` overrides a service's objection only if the member is unreachable, because a reachable member can still hand over its data.
  if (disruption && (!force || (isOn && disruption.isPermanent)))
    throw rejected('needed', isOn ? disruption.text : `${disruption.text}; use --force to remove it anyway`);
}

/** Starts the removal of a member. Removing a member that may be online requires `force`. */
export const removeMember: Handler<'RemoveMember'> = async (admin, { member, force, rotate }) => {
  const { agent } = admin;
  const { id, state } = memberNamed(admin, member);
  const name = agent.nameOf(id);
  // A machine that is offline may have been stolen. The state that the operator has seen decides, because new keys must be no surprise.
  const keys = { '': isEnded(state) ? ['cluster', 'slurm'] : [], none: [], all: ['cluster', 'slurm', 'k3s'] }[
    rotate
  ];
  const existing = (owners: readonly string[]) =>
    owners.filter(each => each === 'cluster' || keyOf(agent, each));
  const running = runningOperations(agent.state, 'remove').find(({ node }) => node === id);
  if (running && rotate !== '' && keys.join() !== running.spec.rotate.join())
    throw rejected(
      'already-running',
      `${name} is already being removed, with another choice of keys: wait for that, or run "clusterctl operations cancel ${running.id}"`,
    );
  if (running) return { id, name, operation: running.id, keys: existing(running.spec.rotate) };
  // A suspect is judged before its verdict too, because the services no longer ask what a dead member still had to hand over.
  refuseIfNeeded(agent, id, isReachable(state), force);
  const isOn = isReachable(force ? state : await verdictOn(admin, id));
  refuseIfNeeded(agent, id, isOn, force);
  if (isOn && !force)
    throw rejected(
      'still-alive',
      `cannot remove ${name} while it is online: drain it first if its jobs must finish, then use --force`,
    );
  if (agent.isAdmitted(id) && Object.keys(agent.state.nodes).length === 1)
    throw rejected('last-node', refusalTexts['last-node']);
  return {
    keys: existing(keys),
    id,
    name,
    operation: await openOperation(admin, removal, id, { name, waits: isOn, rotate: keys }),
  };
};

export const acceptGpus: Handler<'AcceptGpus'> = async (admin, { member }) => {
  await askMember(admin, onlineMember(admin, member), 'health.acceptGpus', null);
  return {};
};

/** Turns approval on or off (`mode`), approves a machine (`member`), or both. */
export const changeApproval: Handler<'ChangeApproval'> = async (admin, { mode, member }) => {
  const { agent } = admin;
  const joining = mode === 'off' ? unapproved(agent) : [];
  if (mode !== '') await decide(admin, { kind: 'require-approval', required: mode === 'on' });
  if (member !== '') {
    const found = unapproved(agent).filter(({ id, name }) => id === member || name === member);
    const [machine] = found;
    if (!machine || found.length > 1)
      throw rejected(
        'no-such-machine',
        machine
          ? `${found.length} machines named ${member} are waiting for approval: run "clusterctl invite approval" to list their IDs, then approve one by ID`
          : `no machine named ${member} is waiting for approval: run "clusterctl invite approval" to list the waiting machines`,
      );
    await decide(admin, { kind: 'approve', node: machine.id });
    await agent.until(() => agent.isAdmitted(machine.id), decisionSeenMs);
  }
  return { required: agent.state.approval.required, waiting: unapproved(agent), joining };
};

/** Returns the machines that are waiting for approval, sorted by name. */
function unapproved(agent: Agent): (NewMachine & { readonly id: string; readonly name: string })[] {
  return agent
    .records()
    .filter(({ id, state }) => isReachable(state) && !agent.isAdmitted(id) && !isApproved(agent.state, id))
    .map(({ id, address }) => ({ id, name: agent.nameOf(id), address }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
