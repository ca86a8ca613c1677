// Detects when this node stalls (blocked event loop, SIGSTOP, suspend) and maintains its local health score. A stalled node cannot read
// messages, so it must not blame other members for their apparent silence. A higher (worse) score lengthens all timeouts (Lifeguard,
// section IV-A).
import { awarenessMax, lateToleranceMs } from './limits.ts';

export class LocalHealth {
  #shiftMs = 0;
  #attendedMs: number;
  #late = false;
  #score = 0;
  #lapses = 0;
  #lapseMs = 0;

  constructor(nowMs: number) {
    this.#attendedMs = nowMs;
  }

  /** The local health score, from 0 (healthy) to `awarenessMax`. Timeouts are multiplied by the score plus one. */
  get score(): number {
    return this.#score;
  }
  /** Number and total duration of this node's stalls. */
  get lapses(): { readonly count: number; readonly totalMs: number } {
    return { count: this.#lapses, totalMs: this.#lapseMs };
  }

  /**
   * Converts `nowMs` to "attended time", a clock that excludes this node's stalls and never goes backwards. If the tick due at `wakeMs` is
   * more than `lateToleranceMs` late, this clock pauses until the tick arrives.
   * @param wakeMs attended time at which the next tick is due
   */
  attend(nowMs: number, wakeMs: number): number {
    const limitMs = Math.max(this.#attendedMs, wakeMs + lateToleranceMs);
    const lateMs = nowMs - this.#shiftMs - limitMs;
    if (lateMs > 0) {
      this.#shiftMs += lateMs;
      this.#lapseMs += lateMs;
      if (!this.#late) {
        this.#lapses += 1;
        this.worse();
      }
    }
    this.#late = lateMs > 0;
    this.#attendedMs = nowMs - this.#shiftMs;
    return this.#attendedMs;
  }

  /** Converts attended time to real time, assuming that no further stalls occur. */
  realMs(attendedMs: number): number {
    return attendedMs + this.#shiftMs;
  }

  /** Raises the score when this node stalls, another member suspects it of having failed, or an indirect probe request goes unanswered. */
  worse(): void {
    this.#score = Math.min(awarenessMax, this.#score + 1);
  }

  /** Lowers the score after a successful probe. */
  better(): void {
    this.#score = Math.max(0, this.#score - 1);
  }
}
