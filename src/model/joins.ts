// Tracks the progress of each role assignment in a join operation. The leader starts, updates and ends the operation based on the node's
// reports. The functions in this file are pure: they depend only on the current state, not on earlier events.

import { joinHistoryMin } from './limits.ts';
import { oneLine } from './one-line.ts';
import type { OperationView } from './operations.ts';
import type { ServiceReport } from './report.ts';
import { faultOf, reportText } from './report.ts';
import type { Assignment } from './state/cluster-state.ts';
import type { ClusterView, Decision } from './view.ts';

/** The parts of a join that differ from service to service. */
export interface JoinTerms {
  /** Returns the join steps for a role, in order. */
  partsOf(role: string): readonly string[];
  /** Whether a failure with this reason code is permanent and should not be retried. */
  isPermanent(reason: string): boolean;
}

/** Returns the pending decisions for the joins of `service`. */
export function joinsOf(view: ClusterView, service: string, terms: JoinTerms): Decision[] {
  return [
    ...view.assignments
      .filter(assignment => assignment.service === service)
      .flatMap(assignment => joinOf(view, assignment, terms)),
    ...superseded(view, service),
  ];
}

/** Marks a join operation as failed if the role moved to another node before the join finished. */
function superseded({ assignments, operations }: ClusterView, service: string): Decision[] {
  return operations
    .filter(each => each.kind === 'join' && each.service === service && each.outcome === 'running')
    .filter(({ token }) => !assignments.some(assignment => assignment.token === token))
    .map(({ id, steps }) => ({
      kind: 'advance-operation',
      id,
      steps,
      outcome: 'failed',
      reason: 'role-moved',
    }));
}

/** Starts, updates or ends the join operation for one assignment, based on the node's report. */
function joinOf(
  { nodes, operations }: ClusterView,
  assignment: Assignment,
  { partsOf, isPermanent }: JoinTerms,
): Decision[] {
  const { service, role, node, token } = assignment;
  const latest = operations.findLast(each => each.kind === 'join' && each.token === token);
  const steps = partsOf(role);
  const open: Decision = { kind: 'open-operation', operation: 'join', service, role, node, token, steps };
  const report = reportOf(nodes, assignment);
  if (!latest) {
    // The log keeps only a limited number of finished operations, so a ready node's join may have been pruned. Do not reopen it.
    const history = operations.filter(({ outcome }) => outcome !== 'running').length;
    return report && report.state !== 'starting' && history >= joinHistoryMin ? [] : [open];
  }
  if (!report) return [];
  // The node retries a failed join automatically. Record a retry only if it succeeds, because recording every failed attempt would fill the
  // log.
  if (latest.outcome === 'failed') return hasJoined(report) ? [open] : [];
  if (latest.outcome === 'done') return [];
  const advanced = advancedBy(latest, report, isPermanent);
  if (advanced.outcome === 'running' && progressOf(advanced) < progressOf(latest)) return [];
  return newsIn(advanced) === newsIn(latest)
    ? []
    : [{ kind: 'advance-operation', id: latest.id, ...advanced }];
}

/** The role holder's latest report for an assignment. */
export function reportOf(
  nodes: ClusterView['nodes'],
  { service, role, node, token }: Assignment,
): ServiceReport | undefined {
  return nodes
    .find(({ id }) => id === node)
    ?.reports.find(each => each.service === service && each.role === role && each.token === token);
}

/** Whether the node has joined. A draining or drained node still counts as joined. */
export function hasJoined(report: ServiceReport | undefined): boolean {
  return report !== undefined && ['ready', 'draining', 'drained'].includes(report.state);
}

type Progress = Pick<OperationView, 'steps' | 'outcome'>;

/**
 * The index of the last step that has started. A return to an earlier step is not recorded. Otherwise, a daemon that keeps crashing would
 * flood the log with updates.
 */
function progressOf({ steps }: Progress): number {
  return steps.findLastIndex(({ state }) => state !== 'pending');
}

/** Changes whenever the join needs a new log entry. The latest text is in the member's report. */
export const newsIn = ({ steps, outcome }: Progress): string =>
  JSON.stringify([outcome, steps.map(({ name, state, cause = '' }) => [name, state, cause])]);

function advancedBy(
  { steps }: OperationView,
  report: ServiceReport,
  isPermanent: JoinTerms['isPermanent'],
): Pick<OperationView, 'steps' | 'outcome' | 'reason'> {
  if (hasJoined(report)) {
    return {
      steps: steps.map(({ name }) => ({ name, state: 'done', detail: '' })),
      outcome: 'done',
      reason: '',
    };
  }
  const cause = faultOf(report) ?? '';
  const failed = report.state === 'failing' && isPermanent(cause);
  const at = steps.findIndex(({ name }) => name === report.step);
  return {
    steps: steps.map(({ name }, i) => {
      if (i < at) return { name, state: 'done', detail: '' };
      if (i > at) return { name, state: 'pending', detail: '' };
      return {
        name,
        state: failed ? 'failed' : 'running',
        detail: oneLine(reportText(report)),
        ...(cause && { cause }),
      };
    }),
    outcome: failed ? 'failed' : 'running',
    reason: failed ? cause : '',
  };
}
