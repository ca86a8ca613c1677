// Turns the members' check results into drains. Runs on the leader. Pure.

import { isCurrent, isHere, keepReason } from './drains.ts';
import { statusIn } from './statuses.ts';
import type { ClusterView, Decision, ViewNode } from './view.ts';

export const service = 'health';
export const checksRole = 'checks';

const reportOf = ({ reports }: ViewNode) =>
  reports.find(each => each.service === service && each.role === checksRole);

/** The failing checks with this effect. */
const failuresOf = (node: ViewNode, effect: string) =>
  (statusIn(reportOf(node), 'health').failedChecks ?? [])
    .filter(each => each.effect === effect)
    .map(({ name }) => name);

/**
 * Returns the failing checks that must keep work away from the node. Undefined if that is not known yet: a restarted agent has no verdict, and
 * must neither lose its own drain nor change those of the others meanwhile.
 */
function blockingChecks({ nodes }: ClusterView, node: ViewNode): readonly string[] | undefined {
  const report = reportOf(node);
  if (!isCurrent(node, report) || report.state === 'starting') return undefined;
  const others = nodes.filter(each => each.id !== node.id && isHere(each) && reportOf(each));
  const decided = others.filter(each => reportOf(each)?.state !== 'starting');
  const fails = (each: ViewNode, name: string) =>
    [...failuresOf(each, 'drain'), ...failuresOf(each, 'overruled')].includes(name);
  const failing = failuresOf(node, 'drain');
  const own = failing.filter(name => others.length === 0 || decided.some(each => !fails(each, name)));
  const names = [...failuresOf(node, 'block'), ...own];
  return names.length === 0 && failing.length > 0 && decided.length < others.length ? undefined : names;
}

/** Whether the member has run its checks since its present drain began, and none of them keeps it from taking work. */
export const passesChecks = (view: ClusterView, node: ViewNode): boolean =>
  blockingChecks(view, node)?.length === 0;

export function decideHealth(view: ClusterView): Decision[] {
  return view.nodes.flatMap(node => {
    const names = blockingChecks(view, node);
    if (!names) return [];
    return keepReason(node, service, names.length === 0 ? '' : `failed health check: ${names.join(', ')}`);
  });
}
