// Measures a link's quality: its round-trip time (RFC 6298, section 2), its smoothed loss rate, and whether it is lossy. The `lossy` flag
// changes only after a delay, to prevent flapping.
import {
  lossResetMissesMax,
  lossResetProbes,
  lossWeight,
  lossyAfterMs,
  lossyForgetMs,
  lossyFrom,
  lossyQuarantineMaxMs,
  lossyQuarantineMs,
  lossyUntil,
  probeTimeoutFirstMs,
  probeTimeoutMaxMs,
  probeTimeoutMinMs,
} from './limits.ts';

export class LinkQuality {
  #srttMs: number | undefined;
  #varianceMs = 0;
  #loss = 0;
  #remoteLoss = 0;
  #sinceMs: number | undefined;
  #lossy = false;
  /** Consecutive successful probes still needed to reset the loss rate. */
  #successesNeeded = 0;
  /** Number of probes that can still fail without cancelling the pending reset of the loss rate. */
  #missesLeft = 0;
  #relapses = 0;
  #lastRelapseMs = Number.NEGATIVE_INFINITY;

  /** Smoothed round-trip time in milliseconds; undefined before the first reply. */
  get rttMs(): number | undefined {
    return this.#srttMs;
  }
  /** Fraction of late or lost probes, from 0 to 1. The two ends of the link measure it independently, and the higher value is used. */
  get loss(): number {
    return Math.max(this.#loss, this.#remoteLoss);
  }
  /** The locally measured loss rate, which is reported to the peer. */
  get ownLoss(): number {
    return this.#loss;
  }
  get lossy(): boolean {
    return this.#lossy;
  }

  /** Timeout for a direct ping. */
  timeoutMs(): number {
    if (this.#srttMs === undefined) return probeTimeoutFirstMs;
    return Math.min(probeTimeoutMaxMs, Math.max(probeTimeoutMinMs, this.#srttMs + 4 * this.#varianceMs));
  }

  answered(rttMs: number): void {
    this.#measure(rttMs);
    this.#countSuccess();
    this.#loss -= this.#loss * lossWeight;
    // The peer rarely sends probes while this node is probing, so the loss rate that it last reported becomes stale. Decay it along with
    // the local rate.
    this.#remoteLoss -= this.#remoteLoss * lossWeight;
  }

  /** Called when a reply arrives after the timeout. The probe still counts as lost, but its round-trip time lengthens later timeouts. */
  answeredLate(rttMs: number): void {
    this.#measure(rttMs);
  }

  #measure(rttMs: number): void {
    if (this.#srttMs === undefined) {
      this.#srttMs = rttMs;
      this.#varianceMs = rttMs / 2;
    } else {
      this.#varianceMs += (Math.abs(rttMs - this.#srttMs) - this.#varianceMs) / 4;
      this.#srttMs += (rttMs - this.#srttMs) / 8;
    }
  }

  missed(): void {
    // Tolerate a few failures before cancelling a pending reset, because probes sent before the path recovered can still fail.
    if (this.#successesNeeded > 0) this.#successesNeeded = this.#missesLeft > 0 ? lossResetProbes : 0;
    this.#missesLeft -= 1;
    this.#loss += (1 - this.#loss) * lossWeight;
  }

  /** Records the peer's measurements: the round-trip time, if known, and the loss rate. */
  reported(rttMs: number, loss: number): void {
    if (rttMs > 0) {
      if (this.#srttMs === undefined) this.#varianceMs = rttMs / 2;
      this.#srttMs = rttMs;
    }
    this.#remoteLoss = loss;
  }

  /** Called when a ping arrives from the peer. Decays the locally measured loss rate. */
  heard(): void {
    this.#countSuccess();
    this.#loss -= this.#loss * lossWeight;
  }

  /** Called after a suspected network outage. The loss rate is reset once enough consecutive probes succeed. */
  scheduleLossReset(): void {
    this.#successesNeeded = lossResetProbes;
    this.#missesLeft = lossResetMissesMax;
  }

  #countSuccess(): void {
    if (this.#successesNeeded === 0) return;
    this.#successesNeeded -= 1;
    if (this.#successesNeeded === 0) this.resetLoss();
  }

  /** Resets the loss rate and the `lossy` state. Probes lost while the member or the path was down say nothing about link quality. */
  resetLoss(): void {
    if (this.#lossy) this.#relapses = Math.max(0, this.#relapses - 1);
    this.#lossy = false;
    this.#loss = 0;
    this.#remoteLoss = 0;
    this.#sinceMs = undefined;
  }

  /** Re-evaluates whether the link is lossy. Returns true if the result has changed. */
  validate(nowMs: number): boolean {
    const crossing = this.#lossy ? this.loss < lossyUntil : this.loss > lossyFrom;
    if (!crossing) {
      this.#sinceMs = undefined;
      return false;
    }
    this.#sinceMs ??= nowMs;
    if (nowMs - this.#sinceMs < (this.#lossy ? this.#quarantineMs() : lossyAfterMs)) return false;
    this.#lossy = !this.#lossy;
    this.#sinceMs = undefined;
    if (this.#lossy) {
      this.#relapses = nowMs - this.#lastRelapseMs > lossyForgetMs ? 0 : this.#relapses + 1;
      this.#lastRelapseMs = nowMs;
    }
    return true;
  }

  #quarantineMs(): number {
    return Math.min(lossyQuarantineMaxMs, lossyQuarantineMs * 2 ** Math.min(this.#relapses, 10));
  }
}
