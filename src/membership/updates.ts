// Updates the member table: merges records from other members, and publishes this node's own record.
import { duplicatesRememberedMax } from './limits.ts';
import type { LocalNode } from './local-node.ts';
import type { CarriedRecord, Claim, Evidence, MemberDescription } from './member.ts';
import type { Change, MergeResult } from './table.ts';

/** Merges the records received from member `from`. */
export function hearRecords(
  node: LocalNode,
  records: readonly CarriedRecord[],
  from: string,
  nowMs: number,
): void {
  for (const record of records) {
    const { rejections, changes, subject, same, ofSelf, duplicate } = node.table.hear(record, nowMs);
    for (const { subject: about, reason } of rejections)
      node.effects.push({ kind: 'rejected', from, subject: about, reason });
    if (ofSelf) hearOfSelf(node, ofSelf, nowMs);
    if (duplicate) reportDuplicate(node, duplicate);
    announce(node, changes, nowMs, same ? from : undefined);
    if (same) node.gossip.knows(from, subject);
    for (const { after } of changes) {
      // Other nodes suspect the member, so probe it immediately.
      if (after.state === 'suspect' && after.accusations.every(({ observer }) => observer !== node.id))
        node.prober.hurry(after.id, nowMs);
    }
  }
}

/**
 * Handles a received record about this node. If the record contains accusations or a newer claim, this node refutes the record by
 * publishing a higher incarnation number.
 */
function hearOfSelf(
  node: LocalNode,
  { claim, accusers }: NonNullable<MergeResult['ofSelf']>,
  nowMs: number,
): void {
  const self = node.table.self();
  const { epoch, boot, incarnation, address } = claim;
  if (epoch > self.epoch || (epoch === self.epoch && boot !== self.boot)) {
    node.effects.push({ kind: 'duplicate-identity', id: node.id, epoch, address, yields: true });
    return;
  }
  if (epoch < self.epoch || incarnation < self.incarnation || self.state === 'left') return;
  if (accusers.length > 0) {
    node.health.worse();
    node.effects.push({ kind: 'refuted', accusers });
  } else if (incarnation === self.incarnation) return;
  publish(node, {}, 'alive', nowMs, incarnation);
}

/**
 * Reports that the process at `address` shares its identity with another process. Each duplicate is reported only once. If this node has a
 * stream to one of the two processes, it also warns that process.
 */
export function reportDuplicate(
  node: LocalNode,
  { id, epoch, address }: Pick<Claim, 'id' | 'epoch' | 'address'>,
): void {
  const key = `${id} ${epoch} ${address}`;
  if (node.duplicatesReported.has(key)) return;
  if (node.duplicatesReported.size >= duplicatesRememberedMax) node.duplicatesReported.clear();
  node.duplicatesReported.add(key);
  node.effects.push({ kind: 'duplicate-identity', id, epoch, address, yields: id === node.id });
  if (id !== node.id) node.streams.send(id, { kind: 'duplicate-identity', epoch, address });
}

/** Publishes this node's record with the next incarnation number. */
export function publish(
  node: LocalNode,
  change: Partial<MemberDescription>,
  state: 'alive' | 'left',
  nowMs: number,
  atLeast: number = node.table.self().incarnation,
): void {
  const { signed, accusations, ...claim } = node.table.self();
  const next = { ...claim, ...change, state, incarnation: atLeast + 1 };
  announce(node, node.table.publish(next, nowMs), nowMs);
}

/** Publishes this node's own evidence about a member. */
export function accuse(node: LocalNode, id: string, evidence: Evidence, nowMs: number): void {
  announce(node, node.table.accuse(id, evidence, nowMs), nowMs);
}

/** A member has come, left, been accused or refuted that. */
const isUrgent = ({ before, after }: Change) =>
  before?.epoch !== after.epoch ||
  after.state === 'left' ||
  before.accusations.length + after.accusations.length > 0;

/** Saves changed records, gossips them to all neighbours except `from`, and reports them to the agent. */
export function announce(node: LocalNode, changes: readonly Change[], nowMs: number, from?: string): void {
  for (const { before, after } of changes) {
    if (before?.state === 'dead' && after.state !== 'dead') node.prober.quality(after.id)?.resetLoss();
    node.effects.push({ kind: 'save', records: [after] }, { kind: 'changed', before, after });
    if (before?.signed !== after.signed || before.accusations !== after.accusations)
      node.gossip.news(after.id, from, nowMs, isUrgent({ before, after }));
    node.streams.isPlanDue = true;
    // A higher epoch means that the member's agent has restarted, so dial it without waiting for the backoff.
    if (before && after.epoch > before.epoch) node.streams.hurry(after.address);
  }
}
