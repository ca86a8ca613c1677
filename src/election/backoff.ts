// Lengthens the election timeouts when several leaders in a row stop responding. Overloaded machines can cause a cycle of elections: each
// election adds load, which delays the next leader's heartbeats.
import {
  backoffResetMs,
  backoffStepsMax,
  silentInARowMs,
  slowSaveMaxMs,
  slowSaveMemoryMs,
} from './limits.ts';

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

/** Remembers the slowest recent log write. A node does not answer while it writes, so on slow disks every timeout must allow for that. */
export class SaveTimes {
  #slowestMs = 0;
  #atMs = Number.NEGATIVE_INFINITY;

  saved(durationMs: number, nowMs: number): void {
    const slowestMs = Math.min(durationMs, slowSaveMaxMs);
    if (2 * slowestMs >= this.slackMs(nowMs)) [this.#slowestMs, this.#atMs] = [slowestMs, nowMs];
  }

  /** Time to add to a timeout: enough for the other node to finish one write and make another, if its disk is like this node's. */
  slackMs(nowMs: number): number {
    return nowMs - this.#atMs < slowSaveMemoryMs ? 2 * this.#slowestMs : 0;
  }
}
