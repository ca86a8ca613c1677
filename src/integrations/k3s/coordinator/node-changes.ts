// Plans the changes to a member's Kubernetes node: cordons, labels and taints. Preserves changes made outside ClusterOS. Also describes
// which pods block a drain. All functions are pure.

import { hasJoined } from '../../../model/joins.ts';
import { service, settingsIn } from '../../../model/k3s.ts';
import { oneLine } from '../../../model/one-line.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import { hasCondition } from '../../../model/report.ts';
import { someOf } from '../../../model/text.ts';
import { ageMsOf, type Clocks } from '../../../model/time.ts';
import type { ClusterView, ViewNode } from '../../../model/view.ts';
import type { KubeNode, KubePod, KubeTaint, NodeChange } from '../api/kube-client.ts';
import { heldPodsShownMax, leaseGoneMs, podOverdueMs } from '../limits.ts';
import {
  drainAnnotation,
  memberLabel,
  podGpusLabel,
  roles,
  tagPrefix,
  taintsAnnotation,
  zoneLabel,
} from '../names.ts';
import { labelsOf, taintsOf } from '../node/config-file.ts';
import { leaveOf } from '../view.ts';

export interface Draining {
  readonly reason: string;
  /** Wall-clock time after which pods are deleted regardless of PodDisruptionBudgets; 0 means never. */
  readonly forceAtMs: number;
  /** Set if the node keeps its pods. */
  readonly isCordonOnly?: true;
}

/** Why the node takes no new pods; undefined if it does. */
export function drainingOf(view: ClusterView, { id, drain }: ViewNode): Draining | undefined {
  if (drain && !drain.isCordonOnly) return { reason: drain.reason, forceAtMs: drain.requeueAtMs };
  if (leaveOf(view, id)) return { reason: "this machine's role is being unassigned", forceAtMs: 0 };
  return drain && { reason: drain.reason, forceAtMs: 0, isCordonOnly: true };
}

/** Returns the member ID from the Node's label, or an empty string if the label is missing. */
export const memberOf = (node: KubeNode) => node.labels[memberLabel] ?? '';

/** True when the node's lease indicates that the node has stopped. */
export function isGone({ ready, leaseAgeMs }: KubeNode): boolean {
  // Check `ready` too, because the lease age is subject to clock skew.
  return !ready && leaseAgeMs > leaseGoneMs;
}

/** Returns the pending change for a member's node, or undefined if the node is up to date. */
export function changeDue(view: ClusterView, node: KubeNode, member: ViewNode): NodeChange | undefined {
  const cordon = cordonChange(node, drainingOf(view, member));
  const taints = taintChange(node, taintsOf(member, settingsIn(view).taints));
  const labels = labelChange(node, member);
  if (!cordon && !taints && !labels) return undefined;
  const annotations = { ...cordon?.annotations, ...taints?.annotations };
  return { ...cordon, ...taints, ...(labels && { labels }), annotations };
}

function cordonChange(node: KubeNode, draining: Draining | undefined): NodeChange | undefined {
  const ours = node.annotations[drainAnnotation];
  if (!draining)
    return ours === undefined
      ? undefined
      : { unschedulable: false, annotations: { [drainAnnotation]: null } };
  // If an operator has cordoned the node, do not mark the cordon as ours, because the node must stay cordoned after the drain.
  if (node.unschedulable && (ours === undefined || ours === draining.reason)) return undefined;
  return { unschedulable: true, annotations: { [drainAnnotation]: draining.reason } };
}

/** Keeps the labels for a member's tags and hardware up to date, because a kubelet sets them only when it first registers. */
function labelChange(node: KubeNode, member: ViewNode): NodeChange['labels'] {
  // While k3s restarts, its report says nothing about the GPUs.
  const reports = member.reports.filter(
    each => each.service === service && each.role !== roles.coordinator && hasJoined(each),
  );
  const hasGpus =
    reports.length === 0
      ? podGpusLabel in node.labels
      : reports.some(each => hasCondition(each, 'gpus-for-pods'));
  const wanted: Readonly<Record<string, string | null>> = {
    ...labelsOf(member),
    ...(hasGpus && { [podGpusLabel]: 'true' }),
  };
  // An operator may have set the zone label. ClusterOS manages this label only if its value matches the label for the site tag.
  const isOurZone = node.labels[zoneLabel] === node.labels[`${tagPrefix}site`];
  const isOurs = (key: string) =>
    key === zoneLabel ? isOurZone : key.startsWith(tagPrefix) || key.startsWith('clusteros.io/');
  const former = Object.keys(node.labels).filter(isOurs);
  const labels = { ...Object.fromEntries(former.map(key => [key, null])), ...wanted };
  const changed = Object.entries(labels).filter(([key, value]) => node.labels[key] !== value);
  return changed.length === 0 ? undefined : Object.fromEntries(changed);
}

/** Updates the taints to match the settings. The annotation lists the taints that ClusterOS has set. */
function taintChange(node: KubeNode, rules: readonly KubeTaint[]): NodeChange | undefined {
  const textOf = ({ key, value, effect }: KubeTaint) => JSON.stringify(`${key}=${value}:${effect}`);
  const listOf = (texts: readonly string[]) => `[${[...new Set(texts)].sort().join()}]`;
  const former = node.annotations[taintsAnnotation] ?? '[]';
  const wanted = rules.map(textOf);
  if (listOf(wanted) === former && wanted.every(text => node.taints.map(textOf).includes(text)))
    return undefined;
  const others = node.taints.filter(
    taint => !former.includes(textOf(taint)) && !wanted.includes(textOf(taint)),
  );
  const taints = rules.map(({ key, value, effect }) => ({ key, value, effect }));
  const note = wanted.length === 0 ? null : listOf(wanted);
  return { taints: [...others, ...taints], annotations: { [taintsAnnotation]: note } };
}

/** The pods that a drain must wait for. */
export function staying(pods: readonly KubePod[]): readonly KubePod[] {
  return pods.filter(({ kind }) => kind === 'movable' || kind === 'bare');
}

/** The pods that were killed long ago, and are still there. A login can keep her own pod's dead process from ending, with ptrace. */
export function overdue(pods: readonly KubePod[], clocks: Clocks): readonly KubePod[] {
  return pods.filter(({ dueAtMs }) => dueAtMs !== undefined && ageMsOf(clocks, dueAtMs) >= podOverdueMs);
}

/**
 * Returns a one-line message for the operator that lists the pods blocking a drain and explains how to delete them. Returns an empty string
 * if no pods are left.
 * @param forbidden UIDs of pods that a PodDisruptionBudget protects from eviction
 * @param member name of the member that is being drained
 */
export function holdUpOf(
  pods: readonly KubePod[],
  forbidden: ReadonlySet<string>,
  { forceAtMs }: Draining,
  member: string,
): string {
  const left = staying(pods);
  const held = left
    .filter(({ kind, uid, leaving }) => !leaving && (kind === 'bare' || forbidden.has(uid)))
    .map(({ namespace, name, kind }) => {
      const why = kind === 'bare' ? 'not managed by a controller' : 'PodDisruptionBudget';
      return `${namespace}/${name} (${why})`;
    })
    .sort();
  if (held.length === 0) return left.length === 0 ? '' : `pods being evicted: ${left.length}`;
  const named = someOf(held, { shownMax: heldPodsShownMax });
  if (forceAtMs > 0) return oneLine(`will be deleted at the drain deadline: ${named}`);
  // The fix comes first, because long lines are truncated.
  return oneLine(problemText('pods-held', { member, pods: named }));
}
