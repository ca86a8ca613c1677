// Combines the controllers' answers about a member, and decides when a drain is complete. Pure.

import type { Disruption, Work } from './drains.ts';
import { hasQuorum, isHere, quorumDisruptions } from './drains.ts';
import type { Problem } from './problems/catalogue.ts';
import { ifReadable } from './section.ts';
import type { ClusterView, Decision, ViewNode } from './view.ts';

/** Whether a service works, and whether it would without a member. No method has side effects. */
export interface Continuity {
  /** For people, as in "losing atlas would stop ...". */
  readonly title: string;
  /** Says why the service does not work now, or could not fail over; undefined if all is well. The problems of `role` on the problem's member explain that. */
  outage(view: ClusterView): { readonly problem: Problem; readonly role: string } | undefined;
  /** Whether the service goes on without help. It asks the functions that decide the failover. @param after the view once `lost` is long dead */
  survives(after: ClusterView, lost: ViewNode): boolean;
}

/** What a service says about a member that is to stop. No method has side effects. */
export interface Availability {
  readonly name: string;
  readonly continuity?: Continuity;
  /** Returns the service's work on a node. Empty only if the node is known to have none, and to accept none. */
  workLeft?(view: ClusterView, node: ViewNode): readonly Work[];
  /** Returns what would break in the service if a reachable node stopped now. */ disruptions?(
    view: ClusterView,
    node: ViewNode,
  ): readonly Disruption[];
  /** Explains why the member with this ID should not be removed now, and what to do about it; undefined if that is safe. */
  removalDisruption?(view: ClusterView, node: string): Disruption | undefined;
}

export type Services = readonly Availability[];

export function workLeft(view: ClusterView, services: Services, node: ViewNode): readonly Work[] {
  // node.yaml can disable an integration on this machine, while other members run the service.
  const unknown = new Set(view.assignments.filter(each => each.node === node.id).map(each => each.service));
  for (const { name } of services) unknown.delete(name);
  const reported = [...unknown].flatMap(service => {
    const isBusy = node.reports.some(each => each.service === service && each.state === 'draining');
    const isDone = node.reports.some(each => each.service === service && each.state === 'drained');
    return isDone && !isBusy && isHere(node)
      ? []
      : [{ text: `${service} may still have work`, isKnown: isBusy }];
  });
  const workOf = (service: Availability) =>
    ifReadable(() => service.workLeft?.(view, node) ?? []) ?? {
      text: `${service.name} may still have work`,
      isKnown: false,
    };
  return [...services.flatMap(workOf), ...reported];
}

export function disruptions(view: ClusterView, services: Services, node: ViewNode): readonly Disruption[] {
  if (!isHere(node)) return [];
  const voters = {
    members: view.nodes.filter(({ standing }) => standing === 'voter'),
    noun: 'voter',
    loss: 'the cluster would have no leader',
  };
  const disruptionsOf = (service: Availability) =>
    ifReadable(() => service.disruptions?.(view, node) ?? []) ?? {
      text: `${service.name} may stop, which is unknown while some settings are unreadable`,
      isPermanent: true,
    };
  return [...quorumDisruptions(node, voters), ...services.flatMap(disruptionsOf)];
}

/** Returns the phase that the node's drain should have; undefined if the node accepts work. */
export function phaseOf(view: ClusterView, services: Services, node: ViewNode) {
  if (!node.drain) return undefined;
  const work = workLeft(view, services, node);
  // A drained node gets no work, so it stays drained while nobody can see it.
  const isDone = node.drain.phase === 'drained' ? !work.some(each => each.isKnown) : work.length === 0;
  return isDone ? 'drained' : 'draining';
}

export function decidePhases(view: ClusterView, services: Services): Decision[] {
  return view.nodes.flatMap(node => {
    const phase = phaseOf(view, services, node);
    if (!node.drain || phase === undefined || phase === node.drain.phase) return [];
    return [{ kind: 'advance-drain', node: node.id, id: node.drain.id, phase }];
  });
}

/** What would stop for good if a member lost power now. */
export interface Loss {
  readonly member: string;
  /** The titles of the services; empty if the cluster can lose the member. */
  readonly stops: readonly string[];
}

/** The view once `lost` has been dead for longer than any service waits. */
export function withoutMember(view: ClusterView, lost: ViewNode): ClusterView {
  const dead: ViewNode = { ...lost, state: 'dead', awayMs: Number.POSITIVE_INFINITY };
  return { ...view, nodes: view.nodes.map(each => (each === lost ? dead : each)) };
}

/** Answers "what if this machine fails now?" for each member that responds. */
export function lossesIn(view: ClusterView, services: Services): readonly Loss[] {
  const all = services.flatMap(({ continuity }) => continuity ?? []);
  return view.nodes.filter(isHere).map(lost => {
    const after = withoutMember(view, lost);
    const stops = all.filter(each => !ifReadable(() => each.survives(after, lost))).map(({ title }) => title);
    return { member: lost.name, stops: hasQuorum(after) ? stops : ['administration', ...stops] };
  });
}
