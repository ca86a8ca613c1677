// Reboots members one at a time. The progress is in the operations, so a new leader continues where the old one stopped. Pure.

import { disruptions, type Services } from '../../model/availability.ts';
import { checksRole, passesChecks } from '../../model/checks.ts';
import { conflictText, upgradeTurn, userOfUptime } from '../../model/claims.ts';
import { isHere, keepReason } from '../../model/drains.ts';
import { hasJoined, reportOf } from '../../model/joins.ts';
import type { OperationView, Reboot, RebootStep, SpecOf } from '../../model/operations.ts';
import { rebootSteps, rebootsIn, stepOf } from '../../model/operations.ts';
import { hasCondition } from '../../model/report.ts';
import { oneLine } from '../../model/service-error.ts';
import type { ClusterView, Decision, ViewNode } from '../../model/view.ts';

const owner = 'reboot';

/** A member that has not returned after this long has failed to boot. A server's firmware alone can take five minutes. */
export const rebootTimeoutMs = 20 * 60_000;

/** A reboot that has not begun is given up when the member, or one that it must wait for, has been away this long. */
const absenceMs = 3_600_000;

/** The fields of the command that opens the operation. */
export const rebootOperation = (spec: SpecOf<'reboot'>) =>
  ({ operation: 'reboot', service: 'machine', role: owner, token: 0, steps: rebootSteps, spec }) as const;

export function decideReboots(view: ClusterView, services: Services): Decision[] {
  const reboots = rebootsIn(view).flatMap(operation => {
    const node = view.nodes.find(({ id }) => id === operation.node);
    return node ? [{ operation, node, obstacle: obstacleTo(view, services, operation, node) }] : [];
  });
  const hopeless = reboots.flatMap(each => givingUp(view, services, each));
  if (hopeless.length > 0) return hopeless;
  const active =
    reboots.find(({ operation }) => stepOf(operation) !== 'wait') ??
    reboots.find(({ obstacle }) => obstacle === '');
  const progress = active ? progressOf(view, active) : [];
  // Whatever has kept this member from returning would probably hit the next one too.
  const hasFailed = progress.some(each => each.kind === 'advance-operation' && each.outcome === 'failed');
  const waiting = reboots
    .filter(each => each !== active)
    .flatMap(({ operation, obstacle }) =>
      hasFailed
        ? failed(operation, 'earlier-failed', `the reboot of ${active?.node.name} failed`)
        : at(operation, 'wait', active ? `${active.node.name} reboots first` : obstacle),
    );
  const leftOver = view.nodes
    .filter(node => node !== active?.node)
    .flatMap(node => keepReason(node, owner, ''));
  return [...leftOver, ...waiting, ...progress];
}

/** Fails a reboot for which waiting does not help. A member that is being drained keeps all others waiting, so it gets less time. */
function givingUp(
  view: ClusterView,
  services: Services,
  { operation, node, obstacle }: { operation: Reboot; node: ViewNode; obstacle: string },
): Decision[] {
  const step = stepOf(operation);
  if (obstacle === '' || step === 'check') return [];
  if (!isHere(node))
    return step !== 'reboot' && node.awayMs >= (step === 'drain' ? rebootTimeoutMs : absenceMs)
      ? failed(operation, 'offline', obstacle)
      : [];
  const own = node.reports.find(({ role, token }) => role === owner && token === operation.id);
  const lasting = disruptions(view, services, node).find(
    ({ awayMs = 0, isPermanent }) => isPermanent || awayMs >= absenceMs,
  );
  return lasting && !hasCondition(own, 'rebooted') ? failed(operation, 'needed', oneLine(lasting.text)) : [];
}

/** Whether an upgrade may restart the node's daemons at any moment. */
export const isBeingUpgraded = ({ upgrade }: ClusterView, { id }: ViewNode): boolean =>
  upgradeTurn.includes(upgrade?.members[id]?.step ?? '');

/** Returns why the node must not reboot now; empty if it may. */
export function obstacleTo(view: ClusterView, services: Services, operation: Reboot, node: ViewNode) {
  if (!isHere(node)) return `${node.name} is offline`;
  if (operation.spec.force) return '';
  const user = userOfUptime(view, node.id);
  if (user) return conflictText(user);
  const upgrading = view.nodes.find(each => each.id !== node.id && isBeingUpgraded(view, each));
  if (upgrading) return `${upgrading.name} is being upgraded`;
  return oneLine(
    disruptions(view, services, node)
      .map(({ text }) => text)
      .join('; '),
  );
}

function progressOf(
  view: ClusterView,
  { operation, node, obstacle }: { operation: Reboot; node: ViewNode; obstacle: string },
): Decision[] {
  const { id, spec } = operation;
  const step = stepOf(operation);
  const draining = 'waiting for the work on the member to end';
  if (step === 'wait') return at(operation, 'drain', draining);
  if (step === 'drain') {
    const afterMs = spec.requeueAfterMs;
    const drain = keepReason(
      node,
      owner,
      'reboot',
      afterMs === undefined ? 0 : Math.round(view.wallMs) + afterMs,
    );
    if (drain.length > 0) return drain;
    if (node.drain?.phase !== 'drained') return at(operation, 'drain', draining);
    // The drain may have taken days, so ask again.
    return obstacle === '' ? at(operation, 'reboot', '') : at(operation, 'drain', obstacle);
  }
  if (node.awayMs >= rebootTimeoutMs)
    return failed(operation, 'not-back', `${node.name} has not come back: check the machine`);
  const own = node.reports.find(({ role, token }) => role === owner && token === id);
  if (own?.state === 'failing') return failed(operation, own.reason, own.detail);
  const hasRebooted = isHere(node) && hasCondition(own, 'rebooted');
  const problem = hasRebooted ? problemOf(view, node) : `${node.name} has not rebooted`;
  if (problem === '') return [...keepReason(node, owner, ''), ...advance(operation, rebootSteps.length, '')];
  if (hasCondition(own, 'overdue')) return failed(operation, 'not-healthy', problem);
  return hasRebooted ? at(operation, 'check', 'waiting for the roles and the health checks') : [];
}

/** Returns why the node cannot take work yet; empty if all its roles and checks have been seen working. */
export function problemOf(view: ClusterView, node: ViewNode): string {
  const isFit = passesChecks(view, node);
  const unready = node.reports
    // A package that cannot be installed does not keep a member from running jobs.
    .filter(({ service, role }) => service !== 'packages' && !(isFit && role === checksRole))
    .find(({ state }) => state === 'starting' || state === 'failing');
  if (unready) return oneLine(`${unready.service} on ${node.name}: ${unready.detail}`);
  const silent = view.assignments.find(each => each.node === node.id && !hasJoined(reportOf([node], each)));
  if (silent) return `${node.name} has not reported on its ${silent.service} ${silent.role} role`;
  return isFit ? '' : `${node.name} has not run its health checks`;
}

const at = (operation: Reboot, step: RebootStep, detail: string) =>
  advance(operation, rebootSteps.indexOf(step), detail);

const failed = (operation: Reboot, reason: string, detail: string) =>
  advance(operation, rebootSteps.indexOf(stepOf(operation)), detail, reason);

/** Returns the decision that makes `index` the current step, unless it already is. @param reason makes the operation fail */
function advance(
  { id, steps: former }: OperationView,
  index: number,
  detail: string,
  reason = '',
): Decision[] {
  const steps = rebootSteps.map((name, each) => {
    if (each !== index) return { name, state: each < index ? 'done' : 'pending', detail: '' } as const;
    return { name, state: reason === '' ? 'running' : 'failed', detail } as const;
  });
  if (
    steps.every(({ state, detail }, each) => former[each]?.state === state && former[each].detail === detail)
  )
    return [];
  const outcome = reason !== '' ? 'failed' : index < rebootSteps.length ? 'running' : 'done';
  return [{ kind: 'advance-operation', id, steps, outcome, reason }];
}
