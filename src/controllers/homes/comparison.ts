// Compares the two copies once a month, at night and in pieces. The log has the progress, so any server continues.
import { Backoff } from '../../host/backoff.ts';
import { wasComparisonInterrupted } from '../../integrations/drbd/differences.ts';
import type { StorageChange, Volume } from '../../model/state/storage.ts';
import { isNear } from '../../model/time.ts';
import type { Replica } from './replica.ts';

/** Debian checks its RAID arrays and ZFS pools as often. */
const intervalMs = 30 * 24 * 3_600_000;
/** In the server's time zone. */
const night = { fromHour: 22, toHour: 6 };
/** A spinning disk reads this in three minutes. */
const pieceGibMax = 32;
const piecesMin = 4;

export interface Piece {
  readonly fromGib: number;
  readonly toGib: number;
}

/** The part of the copies to compare now; undefined if none is due. Pure. */
export function nextPiece(
  { sizeGib, comparedAtMs, comparedGib }: Pick<Volume, 'sizeGib' | 'comparedAtMs' | 'comparedGib'>,
  wallMs: number,
): Piece | undefined {
  if (isNear(wallMs, comparedAtMs, intervalMs)) return undefined;
  const hour = new Date(wallMs).getHours();
  const isNight = hour >= night.fromHour || hour < night.toHour;
  // Somebody has asked for it, or a machine is off every night.
  const cannotWait = !isNear(wallMs, comparedAtMs, 2 * intervalMs);
  if (!isNight && !cannotWait) return undefined;
  const pieceGib = Math.min(pieceGibMax, Math.ceil(sizeGib / piecesMin));
  return { fromGib: comparedGib, toGib: Math.min(sizeGib, comparedGib + pieceGib) };
}

export class Comparison {
  #attempts = new Backoff(30_000, 3_600_000);

  /** Call this on a server whose standby is current. Starts the next piece, or resolves with the change that records one. @throws ServiceError */
  async advance({ host, view, volume, resource }: Replica): Promise<StorageChange | undefined> {
    if ((await resource.device.state())?.connection !== 'Connected') return undefined;
    const { comparing } = (await resource.note()) ?? {};
    if (comparing?.fromGib === volume.comparedGib) {
      const { toGib } = comparing;
      await resource.remember({ comparing: undefined });
      if (!(await wasComparisonInterrupted(host, resource.device, toGib))) {
        this.#attempts = new Backoff(30_000, 3_600_000);
        return toGib < volume.sizeGib
          ? { kind: 'compared-piece', toGib }
          : { kind: 'compared', atMs: Math.round(view.wallMs) };
      }
    }
    const piece = nextPiece(volume, view.wallMs);
    if (!piece || !this.#attempts.tryNow(view.nowMs)) return undefined;
    await resource.device.compare(piece.fromGib, piece.toGib);
    await resource.remember({ comparing: piece });
    return undefined;
  }
}
