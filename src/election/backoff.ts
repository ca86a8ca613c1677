// Lengthens the election timeouts when several leaders in a row stop responding. Overloaded machines can cause a cycle of elections: each
// election adds load, which delays the next leader's heartbeats.
import { backoffResetMs, backoffStepsMax, silentInARowMs } from './limits.ts';

export class ElectionBackoff {
  #steps = 0;
  #lostAtMs = Number.NEGATIVE_INFINITY;

  /** Records that this node has lost contact with its leader or, if it is the leader, with a quorum. */
  lost(nowMs: number): void {
    const steps = this.#stepsAt(nowMs);
    this.#steps = nowMs - this.#lostAtMs < silentInARowMs ? Math.min(steps + 1, backoffStepsMax) : steps;
    this.#lostAtMs = nowMs;
  }

  /**
   * Multiplier for the election timeouts. Stays at 1 until the third consecutive leader loss, because the first two may be real machine
   * failures.
   */
  factor(nowMs: number): number {
    return 2 ** Math.max(0, this.#stepsAt(nowMs) - 1);
  }

  #stepsAt(nowMs: number): number {
    return this.#steps === 0
      ? 0
      : Math.max(0, this.#steps - Math.floor((nowMs - this.#lostAtMs) / backoffResetMs));
  }
}
