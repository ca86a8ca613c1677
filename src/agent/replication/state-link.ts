// Fetches a copy of a service's state from one peer over gRPC.
import type { ClientReadableStream } from '@grpc/grpc-js';
import type { ContentPiece__Output } from '../../api/gen/clusteros/v1/ContentPiece.ts';
import type { ManifestPart__Output } from '../../api/gen/clusteros/v1/ManifestPart.ts';
import { contentSilenceMs, contentsPerCallMax, stateSilenceMs } from '../limits.ts';
import type { PeerClient } from '../peers/client.ts';
import type { Manifest, StateFile } from './manifest.ts';
import { manifestFrom } from './manifest-parts.ts';

/** A connection to one peer. Only one call can be in progress at a time. Each call rejects if the peer cannot be reached. */
export class StateLink {
  readonly #client: Promise<PeerClient>;
  readonly #setTimer: (delayMs: number, run: () => void) => () => void;
  #call: ClientReadableStream<unknown> | undefined;
  #isClosed = false;

  constructor(client: Promise<PeerClient>, setTimer: (delayMs: number, run: () => void) => () => void) {
    this.#client = client;
    this.#client.catch(() => {});
    this.#setTimer = setTimer;
  }

  /** Returns the peer's manifest as soon as it is newer than `held`. Returns undefined if nothing changes within a few seconds. */
  newerThan(held: Manifest | undefined): Promise<Manifest | undefined> {
    const { token = 0, generation = 0 } = held ?? {};
    const parts = this.#read<ManifestPart__Output>(
      client => client.fetchManifest({ token, generation }),
      stateSilenceMs,
    );
    return manifestFrom(parts, held);
  }

  /** Fetches the contents of `files` and passes them to `take` for verification. Rejects if the peer no longer has one of the files. */
  async contents(
    files: readonly StateFile[],
    take: (file: StateFile, content: Uint8Array) => Promise<void>,
  ): Promise<void> {
    let isComplete = true;
    for (let at = 0; at < files.length; at += contentsPerCallMax) {
      const expected = files.slice(at, at + contentsPerCallMax);
      const sha256 = expected.map(file => Buffer.from(file.sha256, 'hex'));
      const answer = this.#read<ContentPiece__Output>(
        client => client.fetchContents({ sha256 }),
        contentSilenceMs,
      );
      let pieces: Uint8Array[] = [];
      let bytes = 0;
      for await (const { data, gone } of answer) {
        const [file] = expected;
        pieces.push(data);
        bytes += data.length;
        if (!file || bytes > file.bytes) throw new Error('the peer sent more data than requested');
        if (gone) isComplete = false;
        else if (bytes < file.bytes) continue;
        else await take(file, Buffer.concat(pieces));
        expected.shift();
        pieces = [];
        bytes = 0;
      }
    }
    if (!isComplete) throw new Error('some files changed during the transfer');
  }

  close(): void {
    this.#isClosed = true;
    this.#call?.destroy(new Error('the connection was closed'));
    this.#client.then(
      client => client.close(),
      () => {},
    );
  }

  /** Yields the messages received from a streaming call. Ends the call if no message arrives for `silenceMs`. */
  async *#read<Message>(
    open: (client: PeerClient) => ClientReadableStream<Message>,
    silenceMs: number,
  ): AsyncGenerator<Message> {
    const client = await this.#client;
    if (this.#isClosed) throw new Error('the connection was closed');
    const call = open(client);
    this.#call = call;
    const limit = () =>
      this.#setTimer(silenceMs, () => call.destroy(new Error('timed out waiting for a message')));
    let cancelLimit = limit();
    try {
      for await (const message of call) {
        cancelLimit();
        yield message;
        cancelLimit = limit();
      }
    } finally {
      cancelLimit();
      // Cancelling emits an error event, which would crash the process if it had no handler.
      call.on('error', () => {});
      call.cancel();
    }
  }
}
