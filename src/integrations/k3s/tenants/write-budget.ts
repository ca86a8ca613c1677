// Decides how fast, and how much, the people of a namespace may write to etcd. Kubernetes limits only the number of objects and of
// concurrent requests. But etcd and the API server keep every version of an object for a while, so what counts is bytes. Pure.

/** A large chart writes a few MiB at once. */
const burstBytes = 32 * 2 ** 20;
/** In the two minutes until etcd has forgotten the old versions, this adds up to 30 MiB. */
const bytesPerS = 256 * 1024;
/** What the ConfigMaps and Secrets of a namespace may hold. Each server keeps them in memory several times. */
export const storedMibMax = 64;
/** Smaller writes always pass, because the number of objects is limited too. */
const largeBytes = 32 * 1024;
const measureEveryMs = 30_000;

export interface Write {
  /** The size of the object, and of its former version. */
  readonly bytes: number;
  /** Whether it is a ConfigMap or a Secret. */
  readonly isData: boolean;
}

export type Verdict =
  | { readonly kind: 'allowed' }
  | { readonly kind: 'too-fast'; readonly waitS: number }
  | { readonly kind: 'full' };

/** A token bucket that may go into debt, so that an object of any size passes in the end. All times are monotonic. */
export class WriteBudget {
  /** The size of the namespace's ConfigMaps and Secrets when they were last measured. */
  storedBytes = 0;
  #measuredAtMs = Number.NEGATIVE_INFINITY;
  #leftBytes = burstBytes;
  #filledAtMs = Number.NEGATIVE_INFINITY;

  admit({ bytes, isData }: Write, nowMs: number): Verdict {
    this.#leftBytes = Math.min(burstBytes, this.#leftBytes + ((nowMs - this.#filledAtMs) / 1000) * bytesPerS);
    this.#filledAtMs = nowMs;
    if (isData && bytes >= largeBytes && this.storedBytes >= storedMibMax * 2 ** 20) return { kind: 'full' };
    if (this.#leftBytes < 0) return { kind: 'too-fast', waitS: Math.ceil(-this.#leftBytes / bytesPerS) };
    this.#leftBytes -= bytes;
    return { kind: 'allowed' };
  }

  /** Returns true if the caller must measure `storedBytes` now. Only a large write is worth that. */
  startsMeasuring({ bytes, isData }: Write, nowMs: number): boolean {
    const isDue = isData && bytes >= largeBytes && nowMs - this.#measuredAtMs >= measureEveryMs;
    if (isDue) this.#measuredAtMs = nowMs;
    return isDue;
  }
}
