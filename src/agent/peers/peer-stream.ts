// An open stream of messages between this node and a peer.
import type { ClientDuplexStream, ServerDuplexStream } from '@grpc/grpc-js';
import type { Frame, Frame__Output } from '../../api/gen/clusteros/v1/Frame.ts';
import {
  streamBufferBytesMax,
  streamBufferBytesMin,
  streamCloseMs,
  streamEndMs,
  streamsBufferBytesMax,
} from '../limits.ts';
import type { PeerMessage } from '../runtime/environment.ts';
import type { PeerClient } from './client.ts';
import { decodeFrame, FrameError } from './codec.ts';

export type Call = ClientDuplexStream<Frame, Frame__Output> | ServerDuplexStream<Frame__Output, Frame>;

/** How a stream was opened, and how to end it. */
export interface StreamSide {
  /** Peer id, authenticated by its certificate. */
  readonly id: string;
  readonly dialledByUs: boolean;
  readonly call: Call;
  /** Closes the stream immediately. */
  cut(): void;
  /** Closes the stream cleanly, so that the peer does not treat it as a failure. */
  end(): void;
}

/** Opens a stream to a peer. Closing the stream also closes `client`. */
export function openStream(client: PeerClient): Pick<StreamSide, 'cut' | 'end'> & { readonly call: Call } {
  const call = client.exchange();
  const cut = () => {
    call.cancel();
    client.close();
  };
  const end = () => {
    call.end();
    // Wait until the peer has closed the stream too.
    const limit = setTimeout(cut, streamCloseMs).unref();
    call.once('end', () => {
      clearTimeout(limit);
      cut();
    });
  };
  call.on('error', () => client.close());
  return { call, cut, end };
}

export class PeerStream {
  readonly side: StreamSide;
  /** Boot epoch of the peer. */
  readonly epoch: number;
  readonly #allUnsent: { bytes: number };
  #unsentBytes = 0;
  #isOpen = true;

  /** @param allUnsent total number of unsent bytes across all of this node's streams */
  constructor(side: StreamSide, epoch: number, allUnsent: { bytes: number }) {
    this.side = side;
    this.epoch = epoch;
    this.#allUnsent = allUnsent;
  }

  /**
   * Returns whether this stream replaces `former`, the existing stream between the same two nodes. The stream with the higher boot epoch
   * wins. If the boot epochs are equal and the same node dialled both streams, the newer stream wins. Otherwise, the stream dialled by the
   * node with the lower id wins. Both nodes therefore keep the same stream.
   * @param own id of this node
   */
  replaces(former: PeerStream, own: string): boolean {
    if (this.epoch !== former.epoch) return this.epoch > former.epoch;
    const { dialledByUs, id } = this.side;
    return dialledByUs === former.side.dialledByUs || dialledByUs === own < id;
  }

  /** Sends the frame that `encode` returns. If the peer is reading too slowly, returns false without calling `encode`. */
  send(encode: () => Frame): boolean {
    const isFull = this.#unsentBytes > streamBufferBytesMax || this.#allUnsent.bytes > streamsBufferBytesMax;
    if (isFull && this.#unsentBytes > streamBufferBytesMin) return false;
    const frame = encode();
    const bytes = sizeOf(frame);
    this.#count(bytes);
    this.side.call.write(frame, () => this.#count(-bytes));
    return true;
  }

  #count(bytes: number): void {
    if (!this.#isOpen) return;
    this.#unsentBytes += bytes;
    this.#allUnsent.bytes += bytes;
  }

  /**
   * Starts delivering the peer's messages to `listener`. No events are delivered after `gone` or `close`. `rejected` is called for a frame
   * that cannot be decoded.
   */
  listen(listener: {
    message(message: PeerMessage): void;
    rejected(why: string): void;
    gone(reason: 'reset' | 'closed'): void;
  }): void {
    const { call, cut } = this.side;
    const gone = (reason: 'reset' | 'closed') => {
      if (!this.#isOpen) return;
      this.close();
      cut();
      listener.gone(reason);
    };
    call.on('data', (frame: Frame__Output) => {
      if (!this.#isOpen) return;
      let message: PeerMessage;
      try {
        message = decodeFrame(frame);
      } catch (error) {
        listener.rejected((error as Error).message);
        // Keep the stream open if the message type is unknown, because the peer probably runs a newer version.
        if (!(error instanceof FrameError && error.isNewer)) gone('closed');
        return;
      }
      listener.message(message);
    });
    call.on('error', () => gone('reset'));
    call.on('cancelled', () => gone('reset'));
    call.on('end', () => setTimeout(() => gone('closed'), streamEndMs).unref());
  }

  /** Stops delivering events. The caller must end the connection. */
  close(): void {
    // Subtract the unsent bytes now, because gRPC does not report the frames that it drops when a stream ends.
    this.#count(-this.#unsentBytes);
    this.#isOpen = false;
  }
}

/**
 * Returns the approximate size of a value in bytes. The exact size is not known yet, because gRPC encodes a frame only after it has sent
 * all earlier frames.
 */
function sizeOf(value: unknown): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length;
  if (typeof value !== 'object' || value === null) return 8;
  return Object.values(value).reduce((sum: number, each) => sum + sizeOf(each), 8);
}
