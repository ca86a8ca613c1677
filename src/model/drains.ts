// What controllers need in order to take part in drains. Pure.

import { reportOf } from './joins.ts';
import { drainReasonLengthMax } from './limits.ts';
import type { ServiceReport } from './report.ts';
import { faultOf, hasCondition, reportText } from './report.ts';
import type { Assignment } from './state/cluster-state.ts';
import { shutdownOwner } from './state/drains.ts';
import type { ClusterView, Decision, ViewNode } from './view.ts';

export const isHere = ({ state }: ViewNode): boolean => state === 'alive' || state === 'degraded';

/** Whether a majority of the voters responds. */
export function hasQuorum({ nodes }: Pick<ClusterView, 'nodes'>): boolean {
  const voters = nodes.filter(({ standing }) => standing === 'voter');
  return 2 * voters.filter(isHere).length > voters.length;
}

/** Whether the node is drained for maintenance, and so may stop at any moment. */
export const isEvacuating = ({ drain }: ViewNode): boolean => drain !== undefined && !drain.isCordonOnly;

export const reasonsOf = ({ drain }: ViewNode): Readonly<Record<string, string>> => drain?.reasons ?? {};

/** Stays true until the member is back. */
export const isShuttingDown = (node: ViewNode): boolean => shutdownOwner in reasonsOf(node);

/** Whether the report describes the node as it is now: the node responds, and it knew of its current drain when it looked. */
export function isCurrent(node: ViewNode, report: ServiceReport | undefined): report is ServiceReport {
  return report !== undefined && isHere(node) && report.drainId === node.drain?.id;
}

/** Returns the decision that gives `owner` this reason on the node, if one is needed. Undefined lifts the present one. */
export function keepReason(
  node: ViewNode,
  owner: string,
  wanted: string | undefined,
  requeueAtMs = 0,
): Decision[] {
  const present = reasonsOf(node)[owner];
  if (!wanted) return present === undefined ? [] : [{ kind: 'resume', node: node.id, owner }];
  const reason = wanted.replace(/[\p{Cc}"]/gu, ' ').slice(0, drainReasonLengthMax);
  return reason === present ? [] : [{ kind: 'drain', node: node.id, owner, reason, requeueAtMs }];
}

/** Returns the work of a role that runs jobs or pods, according to the node's report. @param title name of the service, for people */
export function workOf(node: ViewNode, assignment: Assignment, title: string): readonly Work[] {
  const unknown = (text: string) => [{ text, isKnown: false }];
  if (!isHere(node))
    return unknown(`${title} may still have work on ${node.name}, whose agent is not responding`);
  const report = reportOf([node], assignment);
  if (!isCurrent(node, report) || report.state === 'ready')
    return unknown(`${title} has not stopped accepting new work yet`);
  if (report.state === 'drained' || hasCondition(report, 'idle')) return [];
  if (report.state === 'draining')
    return [{ text: `${title} ${reportText(report)}`, isKnown: faultOf(report) === undefined }];
  return unknown(`${title} may still have work on ${node.name}: ${reportText(report)}`);
}

interface Quorum {
  readonly members: readonly ViewNode[];
  /** What the members are, in the singular, such as `voter`. */
  readonly noun: string;
  /** What happens without a majority. */
  readonly loss: string;
  readonly isWorking?: (member: ViewNode) => boolean;
}

/** Returns the disruption if the members would have no majority without `node`. */
export function quorumDisruptions(
  node: ViewNode,
  { members, noun, loss, isWorking }: Quorum,
): readonly Disruption[] {
  const others = members.filter(({ id }) => id !== node.id);
  if (others.length === members.length) return [];
  const needed = Math.floor(members.length / 2) + 1;
  const missing = others.flatMap(each => {
    if (!isHere(each)) return `${each.name} is offline`;
    if (isEvacuating(each)) return `${each.name} is drained`;
    return isWorking?.(each) === false ? `${each.name} is not ready` : [];
  });
  if (others.length - missing.length >= needed) return [];
  const why =
    others.length === 0
      ? `${node.name} is the only ${noun}`
      : `a quorum needs ${needed} of ${members.length} ${noun}s${missing.map(each => `, and ${each}`).join('')}`;
  const away = others.filter(each => !isHere(each)).map(({ awayMs }) => awayMs);
  return [
    {
      text: `${loss}: ${why}`,
      isPermanent: others.length < needed,
      ...(away.length > 0 && { awayMs: Math.min(...away) }),
    },
  ];
}

/** Work that keeps a node from being drained. */
export interface Work {
  readonly text: string;
  /** False if the service cannot tell at the moment whether there is any work. */
  readonly isKnown: boolean;
  /** Set for a role that another member is taking over. Even a shutdown waits for that. */
  readonly isRole?: true;
}

/** Something that would break if a node stopped now. */
export interface Disruption {
  readonly text: string;
  /** True if waiting does not help, for example because the node has the only copy. */
  readonly isPermanent: boolean;
  /** Set if it waits for members that are offline: the shortest of their absences. */
  readonly awayMs?: number;
}
