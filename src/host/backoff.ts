// Spaces out repeated repairs, so that a lasting fault does not cause a restart in every pass.

export class Backoff {
  readonly #firstMs: number;
  readonly #maxMs: number;
  #delayMs = 0;
  #lastAtMs = Number.NEGATIVE_INFINITY;

  /** The first attempt is immediate, and the second follows `firstMs` later. The delay then doubles up to `maxMs`. */
  constructor(firstMs: number, maxMs: number) {
    this.#firstMs = firstMs;
    this.#maxMs = maxMs;
  }

  /** Returns true, and counts an attempt, if one is allowed at the wall-clock time `nowMs`. */
  tryNow(nowMs: number): boolean {
    // Use the absolute difference, in case the clock has been set back.
    const sinceMs = Math.abs(nowMs - this.#lastAtMs);
    if (sinceMs < this.#delayMs) return false;
    // A repair that has lasted well beyond its delay has worked, so this is a new fault.
    const isNew = sinceMs >= 4 * this.#delayMs;
    this.#delayMs = isNew ? this.#firstMs : Math.min(this.#maxMs, 2 * this.#delayMs);
    this.#lastAtMs = nowMs;
    return true;
  }
}
