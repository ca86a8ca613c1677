// Observes the members of an upgrade, and says whose turn may begin. Pure.

import { type Services, workLeft } from '../../model/availability.ts';
import { conflictText, userOfUptime } from '../../model/claims.ts';
import { isHere } from '../../model/drains.ts';
import { rebootsIn } from '../../model/operations.ts';
import { type Condition, hasCondition } from '../../model/report.ts';
import type { Upgrade, UpgradeProgress } from '../../model/state/upgrade.ts';
import { isRecent } from '../../model/time.ts';
import { longWaitMs } from '../../model/time-scale.ts';
import { service, upgradeRoles } from '../../model/upgrade.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { isBeingUpgraded, problemOf } from '../reboot/reboot.ts';
import { passingDisruptions } from './plan.ts';

/** Time until a skipped member that takes jobs again gets its next turn. */
const skipMs = 600_000;
/** An upgrade does not wait longer for a member that is away. It can be short, because the member catches up when it returns. */
const absenceMs = longWaitMs(60_000);
const operatorsReboot = 'waiting for a reboot that an operator has requested';

export interface Member extends UpgradeProgress {
  readonly node: ViewNode;
  /** The text of the member's own report on this step. */
  readonly says: string;
  /** Whether that report has the condition. */
  readonly has: (condition: Condition) => boolean;
}

export interface Rollout {
  readonly view: ClusterView;
  readonly services: Services;
  readonly upgrade: Upgrade;
  /** In the order of their turns. */
  readonly members: readonly Member[];
  /** The member whose turn it is. */
  readonly active: Member | undefined;
}

export function observeRollout(view: ClusterView, services: Services, upgrade: Upgrade): Rollout {
  const members = view.nodes.flatMap(node => {
    const progress = upgrade.members[node.id];
    return progress ? memberFrom(node, progress) : [];
  });
  const hasTurn = ({ node, step }: Member) =>
    step === 'drain' || step === 'rollback' || isBeingUpgraded(view, node);
  const inOrder = members.toSorted(
    (a, b) => weightOf(view, a.node) - weightOf(view, b.node) || a.node.name.localeCompare(b.node.name),
  );
  return { view, services, upgrade, members: inOrder, active: members.find(hasTurn) };
}

function memberFrom(node: ViewNode, progress: UpgradeProgress): Member {
  const reports = isHere(node) ? node.reports : [];
  const report = reports.find(
    each => each.service === service && each.role === upgradeRoles.step && each.token === progress.token,
  );
  return { ...progress, node, says: report?.detail ?? '', has: condition => hasCondition(report, condition) };
}

/** The lightest member is the canary. It should be healthy, so that a failure means something, and have few roles, so that it costs little. */
function weightOf(view: ClusterView, node: ViewNode): number {
  let weight = 0;
  if (problemOf(view, node) !== undefined) weight += 100;
  if (node.standing === 'voter') weight += 1;
  for (const { exclusive } of view.assignments.filter(each => each.node === node.id))
    weight += exclusive ? 10 : 1;
  return weight;
}

/** Returns why a waiting member must not begin its turn now; undefined if it may. */
export function turnObstacle(rollout: Rollout, member: Member): string | undefined {
  const { view, members, active } = rollout;
  const { node, step, detail, atMs } = member;
  if (step === 'busy' && node.drain?.phase !== 'drained')
    return workOn(rollout, member) ?? 'waiting for its jobs';
  const wasSkipped = step === 'queued' && detail !== '';
  if (wasSkipped && isRecent(view, atMs, skipMs)) return `skipped for now: ${detail}`;
  const downloading = members.find(each => each.step === 'download' && isHere(each.node));
  const first = active ?? downloading ?? serversBefore(rollout, member)[0];
  if (first) return `waiting for ${first.node.name}`;
  // Such a reboot may begin at the same moment.
  const isRebootDue = rebootsIn(view).some(each =>
    view.nodes.some(other => other.id === each.node && isHere(other)),
  );
  return isRebootDue ? operatorsReboot : stopObstacle(rollout, member);
}

/** Returns why the cluster cannot spare the member now; undefined if it can. */
export function stopObstacle({ view, services }: Rollout, { node }: Member): string | undefined {
  if (!isHere(node)) return 'offline';
  if (rebootsIn(view).some(({ steps }) => steps[0]?.state === 'done')) return operatorsReboot;
  const user = userOfUptime(view, node.id);
  if (user) return conflictText(user);
  return passingDisruptions(view, services, node)[0]?.text;
}

/** Describes the jobs, pods and roles that the member still has; undefined if it has none. */
export function workOn({ view, services }: Rollout, { node }: Member): string | undefined {
  const texts = workLeft(view, services, node).map(({ text }) => text);
  return texts.length > 0 ? texts.join('; ') : undefined;
}

/** Returns why an upgraded member has not passed its checks yet; undefined if it has. */
export function checkProblem({ view }: Rollout, { node, has, says }: Member): string | undefined {
  if (!isHere(node)) return 'the agent does not respond';
  const problem = problemOf(view, node);
  if (problem !== undefined || has('passed')) return problem;
  return says || 'the test job has not run';
}

/** How long the member has been away, or one that it must wait for, in milliseconds; undefined if no absence holds it up. */
export function absenceBefore(rollout: Rollout, member: Member): number | undefined {
  if (!isHere(member.node)) return member.node.awayMs;
  const ofQuorums = passingDisruptions(rollout.view, rollout.services, member.node).map(
    ({ awayMs }) => awayMs,
  );
  const ofServers = serversBefore(rollout, member).map(each => absenceBefore(rollout, each));
  const all = [...ofQuorums, ...ofServers].filter(each => each !== undefined);
  return all.length === 0 ? undefined : Math.max(...all);
}

/** Whether an absence has held up the member for at least `limitMs`. */
export const isHeldUp = (rollout: Rollout, member: Member, limitMs = absenceMs): boolean =>
  (absenceBefore(rollout, member) ?? 0) >= limitMs;

/** A kubelet must never be newer than a server (kubernetes.io, version skew policy). */
function serversBefore({ view, upgrade, members }: Rollout, { node }: Member): readonly Member[] {
  const isServer = ({ id }: ViewNode) =>
    view.assignments.some(each => each.node === id && each.service === 'k3s' && each.role === 'server');
  const changesK3s = upgrade.changes.some(({ name }) => name === 'clusteros-k3s');
  if (!changesK3s || isServer(node)) return [];
  return members.filter(each => isServer(each.node) && each.step !== 'done');
}
