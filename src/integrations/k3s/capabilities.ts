// Determines whether this machine can run Kubernetes, and why a member has no Kubernetes role. Read-only.

import type { Host } from '../../host/host.ts';
import type { Capability } from '../../model/facts.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import type { ClusterView } from '../../model/view.ts';
import { roles } from './names.ts';
import { foreignK3s, tracesOf } from './node/installation-record.ts';
import { missingK3s } from './node/service-unit.ts';
import { reportWith } from './reports.ts';
import { coordinatorOf, nodeOf, versionProblem, wantedRole } from './view.ts';

/** Returns `k3s-node` if k3s is installed and not already in use outside ClusterOS. */
export async function k3sCapabilities(host: Host, markFile: string): Promise<Capability[]> {
  if ((await host.which('k3s')) === undefined) return [];
  return (await isOthers(host, markFile)) ? [] : ['k3s-node'];
}

/**
 * True if k3s was set up outside ClusterOS: it has a datastore or has joined a cluster, but there is no installation record. Checks only
 * that the record exists, so that a damaged record cannot stop the agent from starting. The role reconcilers validate the record later.
 */
export async function isOthers(host: Host, markFile: string): Promise<boolean> {
  const { isMember, isNode } = await tracesOf(host);
  return (isMember || isNode) && (await host.readFile(markFile)) === undefined;
}

/**
 * Explains why no member runs Kubernetes, and how to fix the problem. Returns undefined if Kubernetes is running or about to start.
 */
export function idleReason(view: ClusterView): string | undefined {
  if (coordinatorOf(view)) return undefined;
  const able = view.nodes.filter(({ capabilities }) => capabilities.includes('k3s-node'));
  if (able.length === 0) return missingK3s().message;
  const problems = able.map(member => versionProblem(view, member));
  const [first] = problems;
  return problems.includes(undefined) ? problemText('no-k3s-roles') : first;
}

/**
 * Reports why this node has no role. Returns no reports if the node is about to be assigned a role, if no member runs Kubernetes, or if an
 * operator has excluded the node.
 */
export async function absence(
  host: Host,
  view: ClusterView,
  markFile: string,
): Promise<readonly ServiceReport[]> {
  const own = nodeOf(view, view.self.id);
  if (!own || !coordinatorOf(view) || wantedRole(view, own) === 'none') return [];
  const whyUnable = async () => {
    if (own.capabilities.includes('k3s-node')) return versionProblem(view, own);
    if ((await host.which('k3s')) === undefined) return missingK3s().message;
    if (await isOthers(host, markFile)) return foreignK3s().message;
    return problemText('agent-restart-needed', { software: 'k3s' });
  };
  const detail = await whyUnable();
  return detail === undefined
    ? []
    : [reportWith({ role: roles.agent, token: 0 }, { state: 'absent', detail })];
}
