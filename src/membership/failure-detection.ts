// Failure detection: performs the actions that the prober requests, and accuses unresponsive members (reports them as suspected of
// failure).
import {
  awarenessMax,
  deafAfterMs,
  isolatedAfterMs,
  silenceJudgedMs,
  stallsPerStream,
  stallsPerStreamDeaf,
  vouchAfterMs,
} from './limits.ts';
import type { LocalNode } from './local-node.ts';
import type { ProbeAction, TcpProbeOutcome } from './prober.ts';
import { accuse, publish } from './updates.ts';

/** Called for each message from a member. Any message proves that the member is alive. */
export function heard(node: LocalNode, from: string, nowMs: number): void {
  node.heardAtMs.set(from, nowMs);
  node.heardAnyoneAtMs = nowMs;
  node.streams.used(from, nowMs);
  // Vouch for a suspect that is still sending messages. The suspect might never have received the accusations, in which case it cannot
  // refute them.
  if ((node.table.suspectedForMs(from, nowMs) ?? 0) > vouchAfterMs) accuse(node, from, 'heard', nowMs);
  for (const action of node.prober.heard(from, nowMs)) perform(node, action, nowMs);
}

/** Performs an action returned by the prober. */
export function perform(node: LocalNode, action: ProbeAction, nowMs: number): void {
  switch (action.kind) {
    case 'ping': {
      const { to, seq } = action;
      // The ping to a suspect carries the accusations, so that the suspect can refute them immediately (Lifeguard's buddy system).
      if ((node.table.get(to)?.accusations.length ?? 0) > 0) node.gossip.remind(to, to);
      const { rttMs = 0, ownLoss = 0 } = node.prober.quality(to) ?? {};
      const records = node.gossip.take(to);
      node.streams.send(to, {
        kind: 'ping',
        seq,
        digest: node.table.digest.total(),
        rttMs,
        loss: ownLoss,
        records,
      });
      break;
    }
    case 'ask':
      for (const helper of action.helpers)
        node.streams.send(helper, { kind: 'ping-request', seq: action.seq, subject: action.subject });
      evaluateLink(node, action.subject, nowMs);
      break;
    case 'tcp-probe': {
      const address = node.table.get(action.subject)?.address;
      if (address === undefined) break;
      node.effects.push({ kind: 'tcp-probe', address });
      break;
    }
    case 'reach':
      node.streams.seek(action.subject, nowMs);
      break;
    case 'report': {
      const { to, seq, subject, reached } = action;
      node.streams.send(to, { kind: 'ping-report', seq, subject, reached });
      break;
    }
    case 'silent':
      if (action.silentHelpers > 0) node.health.worse();
      if (action.evidence === 'gone' || !isLossyItself(node))
        accuse(node, action.subject, action.evidence, nowMs);
      break;
  }
}

/**
 * Handles the result of a TCP probe. If a stream stays silent even though the peer's machine keeps accepting connections, this node assumes
 * that the stream is broken. It then closes the stream and reconnects.
 */
export function tcpProbed(node: LocalNode, id: string, outcome: TcpProbeOutcome, nowMs: number): void {
  const stalls = node.prober.tcpProbed(id, outcome, nowMs);
  const usualMax = isDeaf(node, nowMs) ? stallsPerStreamDeaf : stallsPerStream;
  // After an outage, TCP may wait as long as the outage lasted before it retransmits (RFC 6298, section 5.5). A new stream is faster.
  const stallsMax = node.prober.hadOutage(id) ? 1 : usualMax;
  const record = node.table.get(id);
  if (stalls === 0 || !record || !node.streams.has(id)) return;
  if (stalls < stallsMax) {
    // One answer on a link that was lossy before may be luck. Ask again at once, because the next probe is seconds away.
    if (node.prober.isDown(id)) node.effects.push({ kind: 'tcp-probe', address: record.address });
    return;
  }
  node.prober.reconnecting(id);
  node.disconnect(id);
  node.streams.hurry(record.address);
}

/** Evaluates the link to `id`, and publishes the list of lossy links if it has changed. */
export function evaluateLink(node: LocalNode, id: string, nowMs: number): void {
  const { prober, streams, table } = node;
  // The loss rate of a silent link cannot be measured.
  if (nowMs - prober.heardAtMs(id) > silenceJudgedMs) return;
  prober.quality(id)?.validate(nowMs);
  const lossy = [...streams.edges()].filter(each => prober.quality(each)?.lossy).sort();
  if (lossy.join() !== table.self().lossy.join()) publish(node, { lossy }, 'alive', nowMs);
}

/**
 * True if this node is probably deaf (unable to receive traffic reliably): it is hearing from fewer than half of its neighbours, its local
 * health is poor, or most of its links are lossy. Always false for an isolated node (see `isolatedAfterMs`).
 */
export function isDeaf(node: LocalNode, nowMs: number): boolean {
  const { heardAtMs, heardAnyoneAtMs, health } = node;
  // Ignore neighbours that have never sent a message, because they might no longer exist.
  const known = [...node.streams.edges()].flatMap(id => heardAtMs.get(id) ?? []);
  const heard = known.filter(atMs => nowMs - atMs < deafAfterMs);
  const ill = health.score >= awarenessMax / 2 || isLossyItself(node);
  const few = 2 * heard.length < known.length;
  return (few || ill) && nowMs - heardAnyoneAtMs < isolatedAfterMs;
}

/** True if most of this node's links are lossy, which suggests that this node is at fault. */
function isLossyItself({ table, streams }: LocalNode): boolean {
  return 2 * table.self().lossy.length > streams.edges().size;
}
