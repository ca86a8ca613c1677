// Turns the members' check results into drains. Runs on the leader. Pure.

import type { ClusterView, Decision, ViewNode } from '../cluster-view.ts';
import { hasOwners, isCurrent, isHere, keepReason } from './drains.ts';

export const service = 'health';
export const checksRole = 'checks';

const reportOf = ({ reports }: ViewNode) =>
  reports.find(each => each.service === service && each.role === checksRole);

/** The failing checks with this effect, from evidence such as `drain=disks`. */
const failuresOf = (node: ViewNode, effect: string) =>
  (reportOf(node)?.evidence ?? []).flatMap(each =>
    each.startsWith(`${effect}=`) ? each.slice(effect.length + 1) : [],
  );

/** Whether the member has run its checks since its present drain began, and none of them keeps it from taking work. */
export function passesChecks(node: ViewNode): boolean {
  const report = reportOf(node);
  return isCurrent(node, report) && report.state === 'ready';
}

export function decideHealth(view: ClusterView): Decision[] {
  if (!hasOwners(view)) return [];
  const members = view.nodes.filter(each => isHere(each) && reportOf(each));
  const isShared = (name: string) =>
    members.length > 1 && members.every(each => failuresOf(each, 'drain').includes(name));
  return members.flatMap(node => {
    const report = reportOf(node);
    // A restarted agent has no verdict yet, and must not lose its drain meanwhile.
    if (!isCurrent(node, report) || report.state === 'starting') return [];
    const names = [
      ...failuresOf(node, 'block'),
      ...failuresOf(node, 'drain').filter(name => !isShared(name)),
    ];
    return keepReason(node, service, names.length === 0 ? '' : `failed health check: ${names.join(', ')}`);
  });
}
