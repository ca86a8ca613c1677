// Transfers snapshots between nodes. If a node needs entries that have been compacted, the sender offers a snapshot instead. The node then
// downloads the snapshot one chunk at a time. An interrupted transfer can resume, even with a different sender.
import { crc32 } from 'node:zlib';
import { snapshotBytesMax, snapshotChunkBytes, snapshotRetryMs, snapshotTriesMax } from './limits.ts';
import type { MessageOf } from './messages.ts';
import type { Outbox } from './outbox.ts';
import type { Replica } from './replica.ts';
import type { Snapshot } from './snapshot.ts';

type Offer = MessageOf<'snapshot-offer'>;

export const checksumOf = (content: string | Uint8Array) => crc32(content).toString(16).padStart(8, '0');

const encodings = new WeakMap<Snapshot, { readonly bytes: Uint8Array; readonly checksum: string }>();

function encodingOf(snapshot: Snapshot) {
  const known = encodings.get(snapshot);
  if (known) return known;
  const bytes = new Uint8Array(Buffer.from(snapshot.text, 'utf8'));
  const encoding = { bytes, checksum: checksumOf(bytes) };
  encodings.set(snapshot, encoding);
  return encoding;
}

/**
 * Offers the latest snapshot to the node `to`.
 * @param round the current heartbeat round (a leader's offer doubles as a heartbeat); 0 if this node is not the leader
 */
export function offerSnapshot(outbox: Outbox, to: string, replica: Replica, round: number): void {
  const { clusterId, term, snapshot } = replica;
  if (!snapshot) return;
  const { bytes, checksum } = encodingOf(snapshot);
  const position = { index: snapshot.index, lastTerm: snapshot.term, bytes: bytes.length, checksum };
  outbox.send(to, { kind: 'snapshot-offer', clusterId, term, leads: round > 0, round, ...position });
}

/** Sends the requested chunk to node `to`. */
export function sendChunk(
  outbox: Outbox,
  to: string,
  { index, checksum, offset }: MessageOf<'snapshot-request'>,
  { clusterId, snapshot }: Pick<Replica, 'clusterId' | 'snapshot'>,
): void {
  if (snapshot?.index !== index) return;
  const { bytes, checksum: own } = encodingOf(snapshot);
  if (own !== checksum || offset >= bytes.length) return;
  const data = bytes.slice(offset, offset + snapshotChunkBytes);
  outbox.send(to, { kind: 'snapshot-chunk', clusterId, index, checksum, offset, data });
}

/** Receives a snapshot. */
export class SnapshotDownload {
  readonly #outbox: Outbox;
  #offer: Offer | undefined;
  #from = '';
  #bytes = new Uint8Array();
  #received = 0;
  #tries = 0;
  /** When to request the current chunk again; infinity while the node is not waiting for a chunk. */
  #retryAtMs = Number.POSITIVE_INFINITY;

  constructor(outbox: Outbox) {
    this.#outbox = outbox;
  }

  nextWakeMs(): number {
    return this.#retryAtMs;
  }

  /**
   * Handles a snapshot offer from the node `from`. If a transfer is already in progress, it continues unless the offered snapshot is newer.
   */
  offered(from: string, offer: Offer, commitIndex: number, nowMs: number): void {
    if (offer.index <= commitIndex || offer.bytes > snapshotBytesMax) return;
    const present = this.#offer;
    const isSame = present?.index === offer.index && present.checksum === offer.checksum;
    const isUnderWay = this.#retryAtMs < Number.POSITIVE_INFINITY;
    if (present && isUnderWay && (isSame || present.index > offer.index)) return;
    if (!isSame) {
      this.#bytes = new Uint8Array(offer.bytes);
      this.#received = 0;
    }
    this.#offer = offer;
    this.#from = from;
    this.#tries = 0;
    this.#ask(offer, nowMs);
  }

  /** Requests a chunk again if it has not arrived in time. */
  tick(nowMs: number): void {
    if (!this.#offer || this.#retryAtMs > nowMs) return;
    // Keep the received chunks, so that the next offer of the same snapshot can resume the transfer.
    if (this.#tries >= snapshotTriesMax) this.#retryAtMs = Number.POSITIVE_INFINITY;
    else this.#ask(this.#offer, nowMs);
  }

  /** Stores a received chunk. Returns the snapshot once it is complete and its checksum matches. */
  arrived(
    from: string,
    { index, checksum, offset, data }: MessageOf<'snapshot-chunk'>,
    nowMs: number,
  ): Snapshot | undefined {
    const offer = this.#offer;
    if (offer?.index !== index || offer.checksum !== checksum || this.#from !== from) return undefined;
    const isNext = offset === this.#received && data.length > 0;
    if (!isNext || offset + data.length > this.#bytes.length) return undefined;
    this.#bytes.set(data, offset);
    this.#received += data.length;
    this.#tries = 0;
    if (this.#received < this.#bytes.length) {
      this.#ask(offer, nowMs);
      return undefined;
    }
    const bytes = this.#bytes;
    this.reset();
    // Drop a damaged snapshot. The next offer restarts the transfer.
    if (checksumOf(bytes) !== checksum) return undefined;
    return { index, term: offer.lastTerm, text: Buffer.from(bytes).toString('utf8') };
  }

  /** Discards a partial snapshot. */
  reset(): void {
    this.#offer = undefined;
    this.#bytes = new Uint8Array();
    this.#retryAtMs = Number.POSITIVE_INFINITY;
  }

  #ask({ clusterId, index, checksum }: Offer, nowMs: number): void {
    this.#tries += 1;
    this.#retryAtMs = nowMs + snapshotRetryMs;
    const offset = this.#received;
    this.#outbox.send(this.#from, { kind: 'snapshot-request', clusterId, index, checksum, offset });
  }
}
