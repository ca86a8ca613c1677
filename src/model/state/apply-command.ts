// Applies Raft log commands to the cluster state. The same entries produce the same state on every node, regardless of its hardware, clock
// or software version.

import { nodeNameLengthMax, runsMax, serviceRecordsMax } from '../limits.ts';
import { memberSettingsIn, tagProblem, tagsIn } from '../members.ts';
import type { Operation } from '../operations.ts';
import { stepIndexOf } from '../operations.ts';
import { approveNode, createTicket, replaceClusterKey, useTicket } from './admission.ts';
import type { Assignment, ClusterState, SavedRecord } from './cluster-state.ts';
import { type Command, type CommandOf, nodeNameFrom } from './command.ts';
import { addReason, advanceDrain, liftReasons } from './drains.ts';
import { withAction, withEvents } from './history.ts';
import { advanceOperation, endOperations, openOperation, stopOperation } from './operations.ts';
import { renameNode } from './rename.ts';
import { earlierOutcome, type Session, withOutcome } from './sessions.ts';
import { changeStorage, emptyStorage } from './storage.ts';
import { advanceUpgrade, startUpgrade, steerUpgrade } from './upgrade.ts';

interface Applied {
  readonly state: ClusterState;
  readonly refused: string | undefined;
}

/** The fields that a command changes, or the reason for refusing the command. */
type Change = Partial<ClusterState> | string;

/**
 * Applies one command. Returns the new state and, if the command was refused, the reason. A command that belongs to a client session is
 * applied at most once.
 */
export function applyCommand(
  state: ClusterState,
  command: Command,
  index: number,
  session?: Session,
): Applied {
  const earlier = session && earlierOutcome(state.sessions, session);
  if (earlier !== undefined) return { state, refused: earlier === '' ? undefined : earlier };
  const change = changeBy(state, command, index);
  const refused = typeof change === 'string' ? change : undefined;
  if (!session) return { state: typeof change === 'string' ? state : { ...state, ...change }, refused };
  const sessions = withOutcome(state.sessions, session, index, refused ?? '');
  if (typeof change === 'string') return { state: { ...state, sessions }, refused };
  return { state: { ...state, ...change, ...withAction(state, command, session), sessions }, refused };
}

function changeBy(state: ClusterState, command: Command, index: number): Change {
  switch (command.kind) {
    case 'found': {
      const { clusterId, clusterName, founder } = command;
      return state.clusterId === '' ? { clusterId, clusterName, founder } : 'already-founded';
    }
    case 'admit':
      return admitNode(state, command, index);
    case 'remove':
      return removeMember(state, command, index);
    case 'rename':
      return renameNode(state, command, index);
    case 'drain':
      return addReason(state, command, index);
    case 'resume':
      return resumeNode(state, command);
    case 'advance-drain':
      return advanceDrain(state, command);
    case 'override-voter':
      return overrideVoter(state, command);
    case 'want-voters':
      return { voting: { ...state.voting, wanted: command.count } };
    case 'raise-version':
      return command.clusterVersion > state.clusterVersion
        ? { clusterVersion: command.clusterVersion }
        : 'already-raised';
    case 'configure':
      return configure(state, command, index);
    case 'secret':
    case 'replace-secret':
      return saveSecret(state, command);

    case 'replace-cluster-key':
      return replaceClusterKey(state, command);
    case 'create-ticket':
      return createTicket(state, command);
    case 'use-ticket':
      return useTicket(state, command);
    case 'require-approval':
      return { approval: { ...state.approval, required: command.required } };
    case 'approve':
      return approveNode(state, command.node);
    case 'assign':
      return assignRole(state, command, index);
    case 'move':
      return moveRole(state, command, index);
    case 'revoke':
      return revokeRole(state, command);
    case 'forget-service':
      return forgetService(state, command, index);
    case 'open-operation':
      return openOperation(state, command, index);
    case 'advance-operation':
      return advanceOperation(state, command);
    case 'stop-operation':
      return stopOperation(state, command);
    case 'change-storage': {
      const storage = changeStorage(state.storage ?? emptyStorage, command, index);
      return typeof storage === 'string' ? storage : { storage };
    }
    case 'run':
      return { runs: [...state.runs, command.run].slice(-runsMax) };
    case 'start-upgrade':
      return startUpgrade(state, command, index);
    case 'steer-upgrade':
      return steerUpgrade(state, command, index);
    case 'advance-upgrade':
      return advanceUpgrade(state, command, index);
    case 'record-events':
      return withEvents(state, command);
    case 'save-records':
      return { serviceRecords: withRecords(state.serviceRecords, command) };
  }
}

/**
 * Admits a node under its requested name, or under a similar name if that name is taken. If the new node replaces an old one, it takes
 * the old node's name.
 */
function admitNode(
  state: ClusterState,
  { node: id, name: wanted, replaces, tags = {} }: CommandOf<'admit'>,
  index: number,
): Change {
  if (Object.hasOwn(state.nodes, id)) return 'already-admitted';
  if (Object.hasOwn(state.removed, id)) return 'removed';
  // Add the new node before removing the old one, because the last node of a cluster cannot be removed.
  const nodes = { ...state.nodes, [id]: { id, name: id, admittedAt: index } };
  // The replaced node's operations need an end time, but `admit` has no timestamp. Instead, use the start time of the latest operation.
  const lastMs = Math.max(0, ...state.operations.map(({ openedAtMs }) => openedAtMs));
  const removal = replaces === undefined ? {} : removeNode({ ...state, nodes }, replaces, index, lastMs);
  const change = typeof removal === 'string' ? {} : removal;
  const { [id]: _itself, ...others } = change.nodes ?? nodes;
  // The configuration has the member's tags under this name, whatever the machine calls itself.
  const former = replaces !== undefined && typeof removal !== 'string' ? state.nodes[replaces] : undefined;
  const name = former?.name ?? freeName(others, nodeNameFrom(wanted));
  const approval = { ...state.approval, nodes: state.approval.nodes.filter(each => each !== id) };
  const members = memberSettingsIn(state);
  const decided = tagsIn(state, name);
  const merged = { ...tags, ...decided };
  const takesTags =
    Object.keys(merged).length > Object.keys(decided).length && tagProblem(merged) === undefined;
  const settings = takesTags
    ? withSections(state, { members: { ...members, [name]: { tags: merged } } }, index)
    : state.settings;
  return {
    ...change,
    approval,
    settings,
    nodes: { ...others, [id]: { ...former, id, name, admittedAt: index } },
  };
}

function freeName(nodes: ClusterState['nodes'], wanted: string): string {
  const taken = new Set(Object.values(nodes).map(node => node.name));
  let name = wanted;
  for (let n = 2; taken.has(name); n++) name = `${wanted.slice(0, nodeNameLengthMax - 6)}-${n}`;
  return name;
}

/** Removes a node and its role assignments. The last node cannot be removed, because a cluster without nodes cannot commit anything. */
function removeNode(state: ClusterState, id: string, index: number, atMs: number): Change {
  if (!Object.hasOwn(state.nodes, id)) return 'unknown-node';
  const { [id]: _node, ...nodes } = state.nodes;
  if (Object.keys(nodes).length === 0) return 'last-node';
  const { [id]: _override, ...overrides } = state.voting.overrides;
  const { [id]: _drain, ...drains } = state.drains;
  const isAffected = (each: { readonly node: string }) => each.node === id;
  // The removal itself still has to replace the keys. The other two only began on this member.
  const operations = endOperations(
    state,
    each => isAffected(each) && !['remove', 'move-storage', 'restore'].includes(each.kind),
    'node-removed',
    atMs,
  );
  // Its turn in an upgrade would never end.
  const { [id]: _turn, ...members } = state.upgrade?.members ?? {};
  return {
    ...(state.upgrade && { upgrade: { ...state.upgrade, members } }),
    nodes,
    operations,
    drains,
    removed: { ...state.removed, [id]: index },
    voting: { ...state.voting, overrides },
    assignments: state.assignments.filter(each => !isAffected(each)),
    vacant: [...state.vacant, ...state.assignments.filter(each => isAffected(each) && each.exclusive)],
  };
}

/** Unlike a reinstallation, a removal also deletes the member's tags. */
function removeMember(state: ClusterState, { node, atMs }: CommandOf<'remove'>, index: number): Change {
  const change = removeNode(state, node, index, atMs);
  const name = state.nodes[node]?.name ?? '';
  if (typeof change === 'string' || !Object.hasOwn(memberSettingsIn(state), name)) return change;
  const { [name]: _tags, ...members } = memberSettingsIn(state);
  return { ...change, settings: withSections(state, { members }, index) };
}

function resumeNode(state: ClusterState, command: CommandOf<'resume'>): Change {
  const lifted = liftReasons(state, command);
  // A removal or a rename can be cancelled only while it waits for the services.
  const isCancelled = (each: Operation) =>
    each.node === command.node &&
    each.outcome === 'running' &&
    (each.kind === 'reboot' || (['remove', 'rename'].includes(each.kind) && stepIndexOf(each) === 0));
  if (command.owner !== undefined || !state.operations.some(isCancelled)) return lifted;
  const operations = endOperations(state, isCancelled, 'cancelled', command.atMs ?? 0);
  return { ...(typeof lifted !== 'string' && lifted), operations };
}

function overrideVoter(state: ClusterState, { node, override }: CommandOf<'override-voter'>): Change {
  if (!Object.hasOwn(state.nodes, node)) return 'unknown-node';
  const { [node]: _former, ...others } = state.voting.overrides;
  const overrides = override === 'none' ? others : { ...others, [node]: override };
  return { voting: { ...state.voting, overrides } };
}

function saveSecret(state: ClusterState, command: CommandOf<'secret' | 'replace-secret'>): Change {
  const isKnown = Object.hasOwn(state.secrets, command.name);
  if (command.kind === 'secret' && isKnown) return 'secret-exists';
  if (command.kind === 'replace-secret' && !isKnown) return 'no-such-secret';
  return { secrets: { ...state.secrets, [command.name]: command.sealed } };
}

function withSections(
  { settings }: ClusterState,
  sections: CommandOf<'configure'>['sections'],
  version: number,
): ClusterState['settings'] {
  const changed = Object.entries(sections).map(
    ([name, each]) => [name, { version, settings: each }] as const,
  );
  return { ...settings, ...Object.fromEntries(changed) };
}

function configure(
  state: ClusterState,
  { from, sections, secrets, voting }: CommandOf<'configure'>,
  index: number,
): Change {
  const isStale = (name: string) => (state.settings[name]?.version ?? 0) !== from[name];
  if (Object.keys({ ...from, ...sections }).some(isStale)) return 'settings-changed-meanwhile';
  const known = Object.entries(voting?.overrides ?? {}).filter(([node]) => Object.hasOwn(state.nodes, node));
  return {
    settings: withSections(state, sections, index),
    secrets: { ...state.secrets, ...secrets },
    voting: {
      wanted: voting?.wanted ?? state.voting.wanted,
      overrides: { ...state.voting.overrides, ...Object.fromEntries(known) },
    },
  };
}

function assignRole(
  state: ClusterState,
  { service, role, node }: CommandOf<'assign'>,
  index: number,
): Change {
  if (!Object.hasOwn(state.nodes, node)) return 'unknown-node';
  const isTarget = (each: Assignment) => each.service === service && each.role === role && each.node === node;
  const others = state.assignments.filter(each => !isTarget(each));
  return { assignments: [...others, { service, role, node, token: index }] };
}

/** Moves an exclusive role to `node` if the current holder's token is still `from`. */
function moveRole(
  state: ClusterState,
  { service, role, node, from }: CommandOf<'move'>,
  index: number,
): Change {
  const isTarget = (each: Assignment) => each.service === service && each.role === role;
  const present = state.assignments.find(isTarget);
  if (!Object.hasOwn(state.nodes, node)) return 'unknown-node';
  if ((present?.token ?? 0) !== from) return 'moved-meanwhile';
  if (present?.node === node) return 'holds-it-already';
  const former = present ?? state.vacant.find(isTarget);
  const assignment: Assignment = {
    service,
    role,
    node,
    token: index,
    exclusive: true,
    ...(former ? { former: { node: former.node, token: former.token } } : {}),
  };
  return {
    assignments: [...state.assignments.filter(each => !isTarget(each)), assignment],
    vacant: state.vacant.filter(each => !isTarget(each)),
  };
}

function revokeRole(state: ClusterState, { service, role, node, token }: CommandOf<'revoke'>): Change {
  const isTarget = (each: Assignment) =>
    each.service === service &&
    each.role === role &&
    each.node === node &&
    each.token === token &&
    !each.exclusive;
  if (!state.assignments.some(isTarget)) return 'no-such-assignment';
  return { assignments: state.assignments.filter(each => !isTarget(each)) };
}

function forgetService(
  state: ClusterState,
  { service, atMs }: CommandOf<'forget-service'>,
  index: number,
): Change {
  const isAffected = (each: { readonly service: string }) => each.service === service;
  const exclusives = state.assignments.filter(each => isAffected(each) && each.exclusive);
  const isTaken = (each: Assignment) => exclusives.some(({ role }) => isAffected(each) && each.role === role);
  const secrets = Object.entries(state.secrets).filter(([name]) => !name.startsWith(`${service}/`));
  const operations = endOperations(state, isAffected, 'forgotten', atMs);
  return {
    operations,
    secrets: Object.fromEntries(secrets),
    assignments: state.assignments.filter(each => !isAffected(each)),
    vacant: [...state.vacant.filter(each => !isTaken(each)), ...exclusives],
    forgotten: { ...state.forgotten, [service]: index },
  };
}

/** Saves service records. A new record replaces any earlier record with the same service and key. */
function withRecords(
  saved: readonly SavedRecord[],
  { service, records, atMs }: CommandOf<'save-records'>,
): readonly SavedRecord[] {
  const byKey = new Map(records.map(record => [record.key, record]));
  const others = saved.filter(each => each.service !== service || !byKey.has(each.key));
  const added = [...byKey.values()].map(record => ({ ...record, service, atMs }));
  return [...others, ...added].slice(-serviceRecordsMax);
}
