// Rate-limits handshakes. When all peers reconnect at once, for example after a switch has rebooted, their handshakes must not stall
// existing streams. Each address is limited to a fraction of the total rate, so that one machine cannot lock out other machines.
import { TokenBucket } from '../../membership/token-bucket.ts';
import { handshakeBurst, handshakeShare, handshakeSourcesMax, handshakesPerSecond } from '../limits.ts';

const tokensFor = (share: number, nowMs: number) =>
  new TokenBucket(handshakeBurst * share, handshakesPerSecond * share, nowMs);

export class HandshakeLimit {
  readonly #nowMs: () => number;
  readonly #tokens: TokenBucket;
  readonly #tokensOf = new Map<string, TokenBucket>();
  /** Number of connections that were closed because of this limit. */
  shed = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#tokens = tokensFor(1, nowMs());
  }

  /** Returns whether a handshake with `source` (an IP address) is allowed to begin now. */
  admits(source: string): boolean {
    const nowMs = this.#nowMs();
    if (this.#tokensOf.size >= handshakeSourcesMax) this.#tokensOf.clear();
    const own = this.#tokensOf.getOrInsertComputed(source, () => tokensFor(handshakeShare, nowMs));
    const buckets = [own, this.#tokens];
    const isAdmitted = buckets.every(bucket => bucket.available(nowMs) >= 1);
    if (isAdmitted) for (const bucket of buckets) bucket.take(1);
    else this.shed += 1;
    return isAdmitted;
  }
}
