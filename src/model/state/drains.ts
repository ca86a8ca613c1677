// Changes the set of reasons for which a node accepts no new work. Each reason has an owner. Only the owner lifts its reason, except that an
// operator can lift all of them.
import type { ClusterState, Drain } from './cluster-state.ts';
import type { CommandOf } from './command.ts';

type Reasons = Readonly<Record<string, string>>;
type Change = Pick<ClusterState, 'drains'> | string;

export const reasonsOf = (drain: Drain | undefined): Reasons => drain?.reasons ?? {};

/** The owner of the reason that a member gives itself when its machine shuts down. */
export const shutdownOwner = 'shutdown';

/** Whether the node is going to stop, so that its pods and exclusive roles must move. All other owners only keep new work away. */
export const evacuates = (reasons: Reasons): boolean =>
  ['operator', 'reboot', 'upgrade', 'leave', shutdownOwner].some(owner => owner in reasons);

/** Returns the IDs of the nodes that were going to stop in `before`, and are not in `after`. */
export function endedEvacuations(before: ClusterState, after: ClusterState): readonly string[] {
  const isEvacuated = ({ drains }: ClusterState, id: string) => evacuates(reasonsOf(drains[id]));
  return Object.keys(before.drains).filter(id => isEvacuated(before, id) && !isEvacuated(after, id));
}

const summaryOf = (reasons: Reasons) => Object.values(reasons).join('; ');

export function addReason(state: ClusterState, command: CommandOf<'drain'>, index: number): Change {
  const { node, owner = 'operator', reason, requeueAtMs } = command;
  if (!Object.hasOwn(state.nodes, node)) return 'unknown-node';

  const former = state.drains[node];
  const reasons = { ...reasonsOf(former), [owner]: reason };
  // An evacuation has more to wait for, so an earlier result no longer counts.
  const isNew = !former || evacuates(reasons) !== evacuates(reasonsOf(former));
  return withDrain(state, node, {
    ...(isNew ? { id: index, phase: 'draining' } : former),
    reason: summaryOf(reasons),
    reasons,
    requeueAtMs: owner === 'operator' ? requeueAtMs : requeueAtMs || (former?.requeueAtMs ?? 0),
  });
}

export function liftReasons(state: ClusterState, { node, owner }: CommandOf<'resume'>): Change {
  const { [node]: former, ...drains } = state.drains;
  if (!former || !Object.hasOwn(state.drains, node)) return 'not-drained';
  // Not even an operator can let jobs start while the homes are in transit.
  const stays = (each: string) => (owner === undefined ? each === 'home' : each !== owner);
  const reasons = Object.fromEntries(Object.entries(reasonsOf(former)).filter(([each]) => stays(each)));
  if (Object.keys(reasons).length === 0) return { drains };
  const requeueAtMs = evacuates(reasons) ? former.requeueAtMs : 0;
  return withDrain(state, node, { ...former, reason: summaryOf(reasons), reasons, requeueAtMs });
}

export function advanceDrain(state: ClusterState, { node, id, phase }: CommandOf<'advance-drain'>): Change {
  const drain = Object.hasOwn(state.drains, node) ? state.drains[node] : undefined;
  return drain && drain.id === id ? withDrain(state, node, { ...drain, phase }) : 'not-drained';
}

const withDrain = ({ drains }: ClusterState, node: string, drain: Drain) => ({
  drains: { ...drains, [node]: drain },
});
