// Measures how long members have been away, so that a service can wait before it moves a role. Only the time during which this node was in
// contact with the majority counts: after a partition, a member that this node could not reach gets its full time to reappear.
import { isEnded, type MemberState } from '../../membership/member.ts';
import { cutOffAfterMs } from '../limits.ts';

export class Absences {
  readonly #nowMs: () => number;
  /** The time at which each absent member was first seen to be absent, keyed by ID. */
  readonly #sinceMs = new Map<string, number>();
  #contactSinceMs = Number.NEGATIVE_INFINITY;
  #confirmedAtMs = Number.NEGATIVE_INFINITY;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Records that a majority of the voters has just confirmed this node's view. */
  confirmed(): void {
    const nowMs = this.#nowMs();
    if (nowMs - this.#confirmedAtMs > cutOffAfterMs) this.#contactSinceMs = nowMs;
    this.#confirmedAtMs = nowMs;
  }

  /** Records a member's new state. */
  changed(id: string, state: MemberState): void {
    if (isEnded(state)) this.#sinceMs.getOrInsert(id, this.#nowMs());
    else this.#sinceMs.delete(id);
  }

  /** Records that a member's planned absence is over. If it is still away, it is late only from now on. */
  resumed(id: string): void {
    if (this.#sinceMs.has(id)) this.#sinceMs.set(id, this.#nowMs());
  }

  /** See `ViewNode.awayMs`. */
  awayMs(id: string, state: MemberState): number {
    this.changed(id, state);
    const sinceMs = Math.max(this.#sinceMs.get(id) ?? Number.POSITIVE_INFINITY, this.#contactSinceMs);
    return Math.max(0, this.#confirmedAtMs - sinceMs);
  }
}
