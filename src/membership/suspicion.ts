// Computes how long a suspect is given to refute the accusations before it is declared dead (SWIM, section 4.2; Lifeguard, section IV-B).
import {
  degradedHoldMs,
  goneHoldMs,
  observersMin,
  observersShare,
  silentHoldMs,
  stalledHoldMs,
  suspicionMaxFactor,
  suspicionMinMs,
} from './limits.ts';
import type { Evidence } from './member.ts';

/**
 * Number of observers that must accuse a member to confirm a suspicion.
 * @param watchers number of members that monitor the suspect
 * @param others number of members that could monitor the suspect, including this node
 */
export function observersNeeded(watchers: number, others: number): number {
  return Math.max(1, Math.min(Math.max(observersMin, Math.ceil(watchers * observersShare)), others));
}

/**
 * Duration of a suspicion in milliseconds.
 * @param evidence each observer's evidence; accusers must outnumber the observers that vouch for the suspect
 * @param needed result of `observersNeeded`
 * @param members number of members in the table
 * @param degraded whether the suspect has lossy links, in which case silence is normal
 */
export function suspicionLifeMs(
  evidence: readonly Evidence[],
  needed: number,
  members: number,
  degraded = false,
): number {
  const accusing = evidence.filter(each => each !== 'heard');
  const gone = accusing.filter(each => each === 'gone').length;
  const silent = accusing.filter(each => each !== 'stalled').length;
  if (gone >= needed) return goneHoldMs;
  return Math.max(degraded ? degradedHoldMs : 0, silenceLifeMs(accusing, silent, needed, members));
}

function silenceLifeMs(
  accusing: readonly Evidence[],
  silent: number,
  needed: number,
  members: number,
): number {
  const minMs = suspicionMinMs * Math.max(1, Math.log10(Math.max(1, members)));
  const single = needed < observersMin;
  if (silent >= needed) return single ? minMs : silentHoldMs;
  if (accusing.length >= needed) return stalledHoldMs;
  // Each additional accusation shortens the timeout, but by less than the previous one. The minimum is the timeout for a confirmed
  // `stalled` suspicion.
  const maxMs = minMs * suspicionMaxFactor;
  const share = Math.log(accusing.length + 1) / Math.log(needed + 1);
  return Math.max(stalledHoldMs, maxMs - share * (maxMs - minMs));
}
