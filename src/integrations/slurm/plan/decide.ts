// Runs on the leader. Creates the munge key, chooses the controller and the workers, and creates an operation to track each node's progress
// as it takes on a role. Pure.
import { isEvacuating } from '../../../model/drains.ts';
import { joinsOf, reportOf } from '../../../model/joins.ts';
import { failoverSecondsDefault } from '../../../model/limits.ts';
import { faultOf } from '../../../model/report.ts';
import { settingsIn, wantsAccounting } from '../../../model/slurm.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import { isLaptop } from '../../../model/tags.ts';
import type { ClusterView, Decision, ViewNode } from '../../../model/view.ts';
import { cannotServe, isPermanent } from '../errors.ts';
import { mungeKey, partsOf, service } from '../names.ts';
import { slurmDrains } from './availability.ts';
import { canAccount, controllerAssignment, controllerCandidates } from './candidates.ts';

/**
 * Returns the changes that the leader still needs to make to the cluster state, if any.
 * @param failoverMs how long the controller must be unreachable before its role moves
 */
export function decideSlurm(view: ClusterView, failoverMs = failoverSecondsDefault * 1000): Decision[] {
  const controller = controllerAssignment(view);
  const able = controllerCandidates(view).filter(node => node.state === 'alive' && !isEvacuating(node));
  const successors = controller ? able.filter(node => canReplace(node, controller, view, failoverMs)) : able;
  // Prefer the leader's own machine. Otherwise, choose the first eligible node, so that the choice is deterministic.
  const next = successors.find(({ id }) => id === view.self.id) ?? successors[0];
  if (!controller && !next) return [];
  const decisions: Decision[] = [];
  // The munge key may be missing even if there is a controller, because an earlier leader may have failed after committing the role
  // assignment but before committing the key.
  if (!view.secretNames.includes(mungeKey.name)) decisions.push({ kind: 'secret', ...mungeKey });
  if (next)
    decisions.push({
      kind: 'move',
      service,
      role: 'controller',
      node: next.id,
      from: controller?.token ?? 0,
    });
  if (controller)
    decisions.push(
      ...workerAssignments(view),
      ...joinsOf(view, service, { partsOf, isPermanent }),
      ...slurmDrains(view),
    );
  return decisions;
}

/** Returns true if the current controller must be replaced and `node` has a copy of the controller's queue. */
function canReplace(
  node: ViewNode,
  assignment: Assignment,
  { nodes, operations, settings }: ClusterView,
  failoverMs: number,
): boolean {
  const { token, former } = assignment;
  const holder = nodes.find(({ id }) => id === assignment.node);
  const report = reportOf(nodes, assignment);
  const mustMove =
    !holder ||
    // Jobs do not need the controller, and only a move can lose anything, so wait for a silent holder.
    holder.awayMs >= failoverMs ||
    report?.state === 'released' ||
    isEvacuating(holder) ||
    (isLaptop(holder) && !isLaptop(node)) ||
    (wantsAccounting(settingsIn({ settings })) && !canAccount(holder) && canAccount(node)) ||
    // The leader does not contact observers, so an observer cannot tell whether it still holds the role.
    holder.standing === 'observer' ||
    (report?.state === 'failing' && cannotServe(faultOf(report)));
  if (!mustMove || node === holder) return false;
  // If the controller never became ready, it has not changed the state, so a copy from the previous controller is still current.
  const hasServed =
    report?.state === 'ready' ||
    report?.state === 'released' ||
    operations.some(each => each.token === token && each.outcome === 'done');
  const tokens = hasServed || !former ? [token] : [token, former.token];
  return node.reports.some(
    each =>
      each.service === service &&
      each.role === 'standby' &&
      each.state === 'ready' &&
      tokens.includes(each.token),
  );
}

function workerAssignments({ nodes, assignments }: ClusterView): Decision[] {
  const workers = assignments.filter(each => each.service === service && each.role === 'worker');
  const assigned = new Set(workers.map(({ node }) => node));
  return nodes
    .filter(({ state, capabilities }) => state === 'alive' && capabilities.includes('slurm-worker'))
    .filter(({ id }) => !assigned.has(id))
    .map(({ id }) => ({ kind: 'assign', service, role: 'worker', node: id }));
}
