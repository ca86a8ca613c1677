// Follows the wall clock against the monotonic clock, so that a jump does not change the age of a timestamp (src/model/time.ts).
import type { Clocks } from '../../model/time.ts';
import type { Environment } from './environment.ts';

/** Far more than the drains, upgrade steps and terminating pods that a cluster has at one time. */
const timestampsMax = 4096;

export class ClockJumps {
  readonly #environment: Pick<Environment, 'nowMs' | 'wallMs'>;
  /** The wall clock minus the monotonic clock when each timestamp was first asked about, in that order. */
  readonly #offsetsMs = new Map<number, number>();

  constructor(environment: Pick<Environment, 'nowMs' | 'wallMs'>) {
    this.#environment = environment;
  }

  /** Reads both clocks. */
  read(): Clocks {
    const nowMs = this.#environment.nowMs();
    const wallMs = this.#environment.wallMs();
    const offsetMs = wallMs - nowMs;
    return {
      nowMs,
      wallMs,
      clockJumpMs: timestampMs => offsetMs - this.#firstOffsetMs(timestampMs, offsetMs),
    };
  }

  #firstOffsetMs(timestampMs: number, presentMs: number): number {
    const offsetMs = this.#offsetsMs.getOrInsert(timestampMs, presentMs);
    const [oldest = timestampMs] = this.#offsetsMs.keys();
    if (this.#offsetsMs.size > timestampsMax) this.#offsetsMs.delete(oldest);
    return offsetMs;
  }
}
