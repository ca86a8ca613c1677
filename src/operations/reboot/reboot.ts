// Reboots members one at a time. The steps only read the view, and the member reboots itself when its step begins (member.ts).

import { disruptions, type Services } from '../../model/availability.ts';
import { checksRole, passesChecks } from '../../model/checks.ts';
import { conflictText, upgradeTurn, userOfUptime } from '../../model/claims.ts';
import { isHere, keepReason, reasonsOf } from '../../model/drains.ts';
import { hasJoined, reportOf } from '../../model/joins.ts';
import { oneLine } from '../../model/one-line.ts';
import { type Reboot, rebootSteps, rebootsIn, type SpecOf, stepOf } from '../../model/operations.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { faultOf, hasCondition, reportText, type ServiceReport } from '../../model/report.ts';
import type { ClusterView, Decision, ViewNode } from '../../model/view.ts';
import { hourMs, jobsLimitMs, type OperationContext, type Sequence, StepFailure } from '../operation.ts';

const owner = 'reboot';

/** A member that has not returned after this long has failed to boot. A server's firmware alone can take five minutes. */
export const rebootTimeoutMs = 20 * 60_000;

/** A reboot that has not begun is given up when the member, or one that it must wait for, has been away this long. */
const absenceMs = hourMs;

/** The fields of the command that opens the operation. */
export const rebootOperation = (spec: SpecOf<'reboot'>) =>
  ({ operation: 'reboot', service: 'machine', role: owner, token: 0, steps: rebootSteps, spec }) as const;

/** One reboot, as the leader sees it now. */
interface Situation {
  readonly view: ClusterView;
  readonly services: Services;
  readonly operation: Reboot;
  readonly node: ViewNode;
}

/** Gives a step its situation. The log ends the reboot of a member that is removed. */
const observing =
  (run: (situation: Situation) => string | undefined) => (context: OperationContext, operation: Reboot) => {
    const view = context.view();
    const node = view.nodes.find(({ id }) => id === operation.node);
    return node ? run({ view, services: context.services, operation, node }) : 'the machine is being removed';
  };

export const reboot: Sequence<'reboot'> = {
  kind: 'reboot',
  service: 'machine',
  steps: [
    { name: 'wait', limitMs: 2 * jobsLimitMs, run: observing(waitForTurn) },
    { name: 'drain', limitMs: jobsLimitMs, run: observing(waitUntilDrained) },
    { name: 'reboot', limitMs: jobsLimitMs, run: observing(waitUntilRebooted) },
    { name: 'check', limitMs: hourMs, run: observing(waitUntilHealthy) },
  ],
  async undo({ view, commit }, operation) {
    const hasBegun = ['reboot', 'check'].includes(stepOf(operation));
    const isFaultOfMember = !['cancelled', 'needed'].includes(operation.stop?.reason ?? '');
    if (!hasBegun || !isFaultOfMember) return;
    // Whatever has kept this member from returning would probably hit the next one too.
    const name = view().nodes.find(({ id }) => id === operation.node)?.name;
    const stop = { reason: 'earlier-failed', detail: `the reboot of ${name} failed`, atMs: 0 };
    const queued = rebootsIn(view()).filter(each => !each.stop);
    await Promise.all(queued.map(({ id }) => commit({ kind: 'stop-operation', id, ...stop })));
  },
};

function waitForTurn(situation: Situation): string | undefined {
  const { view, services, operation, node } = situation;
  failIfAway(node, absenceMs);
  failIfNeeded(situation);
  const queue = rebootsIn(view).flatMap(each => {
    const member = view.nodes.find(({ id }) => id === each.node);
    return member ? { operation: each, node: member } : [];
  });
  const first =
    queue.find(each => stepOf(each.operation) !== 'wait') ??
    queue.find(
      each => !each.operation.stop && obstacleTo(view, services, each.operation, each.node) === undefined,
    );
  if (first && first.operation.id !== operation.id) return `${first.node.name} reboots first`;
  return obstacleTo(view, services, operation, node);
}

function waitUntilDrained(situation: Situation): string | undefined {
  const { view, services, operation, node } = situation;
  // All other reboots wait for this member, so it gets less time than in the queue.
  failIfAway(node, rebootTimeoutMs);
  failIfNeeded(situation);
  const isDrained = owner in reasonsOf(node) && node.drain?.phase === 'drained';
  if (!isDrained) return 'waiting for the work on the machine to end';
  // The drain may have taken days, so ask again.
  return obstacleTo(view, services, operation, node);
}

function waitUntilRebooted(situation: Situation): string | undefined {
  const { operation, node } = situation;
  if (hasRebooted(operation, node)) return undefined;
  failIfNeeded(situation);
  failIfBroken(situation, `${node.name} has not rebooted`);
  return reportOn(operation, node)?.detail || `${node.name} has not rebooted`;
}

function waitUntilHealthy(situation: Situation): string | undefined {
  const { view, operation, node } = situation;
  // `decideRebootDrains` resumes the member when it has passed.
  if (!(owner in reasonsOf(node))) return undefined;
  const problem = problemAfter(view, operation, node);
  if (problem !== undefined) failIfBroken(situation, problem);
  return 'waiting for the roles and the health checks';
}

function failIfAway(node: ViewNode, limitMs: number): void {
  if (node.awayMs >= limitMs) throw new StepFailure('offline', `${node.name} is offline`);
}

/** Gives up if the cluster cannot spare the member, and waiting does not help. */
function failIfNeeded({ view, services, operation, node }: Situation): void {
  if (operation.spec.force || !isHere(node)) return;
  const lasting = disruptions(view, services, node).find(
    ({ awayMs = 0, isPermanent }) => isPermanent || awayMs >= absenceMs,
  );
  if (lasting) throw new StepFailure('needed', lasting.text);
}

/** @param problem what the member still lacks */
function failIfBroken({ operation, node }: Situation, problem: string): void {
  if (node.awayMs >= rebootTimeoutMs)
    throw new StepFailure('not-back', problemText('not-back', { member: node.name }));
  const report = reportOn(operation, node);
  if (report?.state === 'failing') throw new StepFailure(faultOf(report) ?? 'unexpected', reportText(report));
  if (hasCondition(report, 'overdue')) throw new StepFailure('not-healthy', problem);
}

const reportOn = (operation: Reboot, node: ViewNode): ServiceReport | undefined =>
  node.reports.find(({ role, token }) => role === owner && token === operation.id);

const hasRebooted = (operation: Reboot, node: ViewNode) =>
  isHere(node) && hasCondition(reportOn(operation, node), 'rebooted');

const problemAfter = (view: ClusterView, operation: Reboot, node: ViewNode) =>
  hasRebooted(operation, node) ? problemOf(view, node) : `${node.name} has not rebooted`;

/** Drains the member whose turn it is, and resumes it when it has passed its checks or the reboot has ended in another way. Pure. */
export function decideRebootDrains(view: ClusterView): Decision[] {
  return view.nodes.flatMap(node => {
    const resume = keepReason(node, owner, undefined);
    const operation = rebootsIn(view).find(each => each.node === node.id);
    if (!operation) return resume;
    switch (stepOf(operation)) {
      case 'wait':
        return resume;
      case 'drain':
        return hasTurn(operation) ? keepReason(node, owner, 'reboot', requeueTimeOf(view, operation)) : [];
      case 'reboot':
        return [];
      default:
        return problemAfter(view, operation, node) === undefined ? resume : [];
    }
  });
}

/** The step stays pending while another reboot holds the turn (claims.ts). */
const hasTurn = ({ steps }: Reboot) =>
  steps.some(({ name, state }) => name === 'drain' && state === 'running');

/** The wall-clock time at which the remaining work moves; 0 for never. */
const requeueTimeOf = ({ wallMs }: ClusterView, { spec }: Reboot) =>
  spec.requeueAfterMs === undefined ? 0 : Math.round(wallMs) + spec.requeueAfterMs;

/** Whether an upgrade may restart the node's daemons at any moment. */
export const isBeingUpgraded = ({ upgrade }: ClusterView, { id }: ViewNode): boolean =>
  upgradeTurn.includes(upgrade?.members[id]?.step ?? '');

/** Returns why the node must not reboot now; undefined if it may. */
export function obstacleTo(
  view: ClusterView,
  services: Services,
  operation: Reboot,
  node: ViewNode,
): string | undefined {
  if (!isHere(node)) return `${node.name} is offline`;
  if (operation.spec.force) return undefined;
  const user = userOfUptime(view, node.id);
  if (user) return conflictText(user);
  const upgrading = view.nodes.find(each => each.id !== node.id && isBeingUpgraded(view, each));
  if (upgrading) return `${upgrading.name} is being upgraded`;
  const texts = disruptions(view, services, node).map(({ text }) => text);
  return texts.length > 0 ? oneLine(texts.join('; ')) : undefined;
}

/** Returns why the node cannot take work yet; undefined if all its roles and checks have been seen working. */
export function problemOf(view: ClusterView, node: ViewNode): string | undefined {
  const isFit = passesChecks(view, node);
  const unready = node.reports
    // A package that cannot be installed does not keep a member from running jobs.
    .filter(({ service }) => service !== 'packages')
    .filter(({ role }) => !(isFit && role === checksRole))
    .find(({ state }) => state === 'starting' || state === 'failing');
  if (unready) return oneLine(`${unready.service} on ${node.name}: ${reportText(unready)}`);
  const silent = view.assignments.find(each => each.node === node.id && !hasJoined(reportOf([node], each)));
  if (silent) return `${node.name} has not reported on its ${silent.service} ${silent.role} role`;
  return isFit ? undefined : `${node.name} has not run its health checks`;
}
