// A token bucket, which limits the rate and burst size of an operation.

/** Tolerance for rounding errors. */
const slack = 1e-6;

export class TokenBucket {
  readonly #burst: number;
  readonly #perSecond: number;
  #tokens: number;
  #atMs: number;

  constructor(burst: number, perSecond: number, nowMs: number) {
    this.#burst = burst;
    this.#perSecond = perSecond;
    this.#tokens = burst;
    this.#atMs = nowMs;
  }

  /** Returns the number of whole tokens that are available now. Tokens earned since the last call are divided by `slowdown`. */
  available(nowMs: number, slowdown = 1): number {
    const fresh = ((nowMs - this.#atMs) / 1000) * (this.#perSecond / slowdown);
    this.#tokens = Math.min(this.#burst, this.#tokens + fresh);
    this.#atMs = nowMs;
    return Math.floor(this.#tokens + slack);
  }

  take(count: number): void {
    this.#tokens -= count;
  }

  /** Time at which the next token becomes available. If the time is in the past, a token is available now. */
  nextMs(slowdown = 1): number {
    const lacking = Math.max(0, 1 - slack - this.#tokens);
    return this.#atMs + (lacking / this.#perSecond) * 1000 * slowdown;
  }
}
