// Counts membership events, for metrics.
import type { MemberRecord } from './member.ts';
import type { MembershipEffect, Rejection } from './messages.ts';

/** Upper bounds of the probe time histogram's buckets, in milliseconds. */
export const probeTimeBoundsMs = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000] as const;

export class Counters {
  /** Number of suspicions and deaths that this node has recorded, and how many of them were false positives. */
  suspicions = 0;
  deaths = 0;
  falseSuspicions = 0;
  falseDeaths = 0;
  /** Number of times this node has refuted accusations against itself. */
  refutations = 0;
  messagesSent = 0;
  messagesReceived = 0;
  dials = 0;
  tcpProbes = 0;
  /** Number of table comparisons triggered by a digest mismatch. */
  repairs = 0;
  readonly rejected = new Map<Rejection, number>();
  readonly #probeTimes = Array.from({ length: probeTimeBoundsMs.length + 1 }, () => 0);
  #probeTimeSumMs = 0;

  /** Updates the counters based on the effects that the state machine produced while handling one input. */
  add(effects: readonly MembershipEffect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'send') this.messagesSent += 1;
      if (effect.kind === 'dial') this.dials += 1;
      if (effect.kind === 'tcp-probe') this.tcpProbes += 1;
      if (effect.kind === 'refuted') this.refutations += 1;
      if (effect.kind === 'rejected') this.reject(effect.reason);
      if (effect.kind === 'changed') this.#changed(effect.before, effect.after);
    }
  }

  #changed(before: MemberRecord | undefined, after: MemberRecord): void {
    if (!before || before.state === after.state) return;
    if (after.state === 'suspect') this.suspicions += 1;
    if (after.state === 'dead') this.deaths += 1;
    const back = after.state === 'alive' && before.epoch === after.epoch;
    if (back && before.state === 'suspect') this.falseSuspicions += 1;
    if (back && before.state === 'dead') this.falseDeaths += 1;
  }

  reject(reason: Rejection): void {
    this.rejected.set(reason, (this.rejected.get(reason) ?? 0) + 1);
  }

  probed(rttMs: number): void {
    const bucket = probeTimeBoundsMs.findIndex(boundMs => rttMs <= boundMs);
    const index = bucket === -1 ? probeTimeBoundsMs.length : bucket;
    this.#probeTimes[index] = (this.#probeTimes[index] ?? 0) + 1;
    this.#probeTimeSumMs += rttMs;
  }

  /** Histogram and sum of the round-trip times of successful probes. The last bucket has no upper bound. */
  probeTimes(): { readonly buckets: readonly number[]; readonly sumMs: number } {
    return { buckets: [...this.#probeTimes], sumMs: this.#probeTimeSumMs };
  }
}
