// Schedules dials (connection attempts), with per-address backoff and jitter. Retries become less frequent but never stop.
import { dialGiveUpMs, dialRetryMaxMs, dialRetryMinMs, dialsInFlightMax } from './limits.ts';

interface Attempt {
  failures: number;
  nextAtMs: number;
  inFlight: boolean;
}

export class DialSchedule {
  readonly #attempts = new Map<string, Attempt>();
  readonly #random: () => number;

  constructor(random: () => number) {
    this.#random = random;
  }

  /**
   * Replaces the set of addresses to dial. `addresses` maps each address to the earliest time at which it may be dialled. Addresses that
   * are already scheduled keep their backoff.
   */
  want(addresses: ReadonlyMap<string, number>): void {
    for (const address of this.#attempts.keys()) if (!addresses.has(address)) this.#attempts.delete(address);
    for (const [address, nextAtMs] of addresses) {
      if (!this.#attempts.has(address))
        this.#attempts.set(address, { failures: 0, nextAtMs, inFlight: false });
    }
  }

  /** Schedules an immediate dial to an address and resets its backoff. Called when the machine might be back online. */
  hurry(address: string, nowMs: number): void {
    const attempt = this.#attempts.get(address);
    if (attempt && !attempt.inFlight) {
      attempt.failures = 0;
      attempt.nextAtMs = nowMs;
    }
  }

  failed(address: string, nowMs: number): void {
    const attempt = this.#attempts.get(address);
    if (!attempt) return;
    attempt.inFlight = false;
    attempt.failures += 1;
    const backoffMs = Math.min(dialRetryMaxMs, dialRetryMinMs * 2 ** Math.min(attempt.failures - 1, 10));
    attempt.nextAtMs = nowMs + backoffMs * (0.5 + 0.5 * this.#random());
  }

  /**
   * Returns up to `countMax` addresses to dial now. A dial counts as in progress until `failed` is called or the address is removed from
   * the schedule.
   */
  take(nowMs: number, countMax: number): string[] {
    const due: string[] = [];
    const free = dialsInFlightMax - this.#underWay(nowMs);
    for (const [address, attempt] of this.#attempts) {
      if (due.length >= Math.min(countMax, free)) break;
      if (attempt.nextAtMs > nowMs) continue;
      attempt.inFlight = true;
      attempt.nextAtMs = nowMs + dialGiveUpMs;
      due.push(address);
    }
    return due;
  }

  /**
   * Returns the time of the next dial. If the limit on concurrent dials has been reached, returns the time at which the oldest dial times
   * out.
   */
  nextMs(nowMs: number): number {
    const full = this.#underWay(nowMs) >= dialsInFlightMax;
    let next = Number.POSITIVE_INFINITY;
    for (const { nextAtMs, inFlight } of this.#attempts.values())
      if (inFlight || !full) next = Math.min(next, nextAtMs);
    return next;
  }

  #underWay(nowMs: number): number {
    let count = 0;
    for (const { inFlight, nextAtMs } of this.#attempts.values())
      if (inFlight && nextAtMs > nowMs) count += 1;
    return count;
  }
}
