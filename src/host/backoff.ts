// Exponential backoff. A single call that is simply repeated uses p-retry instead.

export interface BackoffLimits {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** The delay before a retry, in milliseconds. @param retries how many retries came before this one */
export function backoffMs({ firstMs, maxMs }: BackoffLimits, retries: number): number {
  return Math.min(maxMs, firstMs * 2 ** retries);
}

/** Spaces out repeated repairs, so that a lasting fault does not cause a restart in every pass. */
export class Backoff {
  readonly #limits: BackoffLimits;
  #retries = 0;
  #lastAtMs = Number.NEGATIVE_INFINITY;

  /** The first attempt is immediate, and the second follows `firstMs` later. The delay then doubles up to `maxMs`. */
  constructor(firstMs: number, maxMs: number) {
    this.#limits = { firstMs, maxMs };
  }

  /** Returns true, and counts an attempt, if one is allowed at the monotonic time `nowMs`. */
  tryNow(nowMs: number): boolean {
    const sinceMs = nowMs - this.#lastAtMs;
    const delayMs = backoffMs(this.#limits, this.#retries);
    if (sinceMs < delayMs) return false;
    // A repair that has lasted well beyond its delay has worked, so this is a new fault.
    const isNewFault = sinceMs >= 4 * delayMs;
    this.#retries = isNewFault ? 0 : this.#retries + 1;
    this.#lastAtMs = nowMs;
    return true;
  }
}
