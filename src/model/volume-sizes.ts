// How large the volume of the shared folders should be, and how long a copy of it takes. Pure.
import { longWaitMs } from './time-scale.ts';

export interface Fill {
  readonly sizeGib: number;
  readonly usedGib: number;
  /** The size up to which the volume could grow now. */
  readonly limitGib: number;
  readonly hasTwoCopies: boolean;
}

/**
 * The share of the remaining room that the volume reserves in advance, so that a large file fits and `df` shows it. XFS cannot shrink, so a
 * single copy takes little: the machine that gets the second one may have a much smaller disk.
 */
const reservedShare = { twoCopies: 3 / 4, oneCopy: 1 / 10 };
/** Growing takes about ten seconds, and half of this must last that long. */
const freeGibMin = 4;

/** The size that the volume should have, in whole GiB. It grows when a third of the free space that it should have is gone. */
export function wantedSizeGib({ sizeGib, usedGib, limitGib, hasTwoCopies }: Fill): number {
  const share = hasTwoCopies ? reservedShare.twoCopies : reservedShare.oneCopy;
  const wantedFreeGib = Math.max(freeGibMin, share * (limitGib - usedGib));
  if (sizeGib - usedGib >= (2 / 3) * wantedFreeGib) return sizeGib;
  return Math.max(sizeGib, Math.min(limitGib, Math.ceil(usedGib + wantedFreeGib)));
}

/** A resync reads and hashes all of both copies, at about the 200 MB/s of a spinning disk. */
const readMsPerGib = 5000;
/** It sends only the blocks that differ, at about 50 MB/s on 1 GbE beside other traffic, and at 10 MB/s on WiFi. */
const sendMsPerGib = { wired: 20_000, wireless: 100_000 };

/** Estimates how long a full resync takes. @param missingGib what the other copy lacks */
export function resyncMs(sizeGib: number, missingGib: number, link: 'wired' | 'wireless'): number {
  return sizeGib * readMsPerGib + missingGib * sendMsPerGib[link];
}

/** No standby is replaced sooner. A reboot takes less. */
export const replacedAfterMs = longWaitMs(600_000);
/** A machine that was drained or shut down is expected back the next day. */
const plannedAbsenceMs = 24 * 3_600_000;
const patienceMsMax = 7 * 24 * 3_600_000;

/**
 * How long a standby may be away before another member gets its copy. Waiting for as long as the full copy would take never costs more than
 * twice the best choice (the ski rental problem).
 */
export function standbyPatienceMs(fullCopyMs: number, isPlanned: boolean): number {
  return Math.min(patienceMsMax, (isPlanned ? plannedAbsenceMs : replacedAfterMs) + fullCopyMs);
}
