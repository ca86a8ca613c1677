// Calls the API over one HTTP/2 connection (grpc/grpc, doc/PROTOCOL-HTTP2.md). The agents use @grpc/grpc-js, but a client that makes one call
// would spend a third of its time on loading that (docs/decisions/0032-quick-clusterctl.md).
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from 'node:http2';
import { connect as connectSocket } from 'node:net';
import { methodNamed } from './method.ts';

/** Enough for several thousand members or events. */
const replyBytesMax = 32 * 1024 * 1024;
/** If the agent stops or hangs, streams fail within the keepalive interval plus the keepalive timeout. */
const keepaliveIntervalMs = 10_000;
/** gRPC's default. It also counts the time in which this program gets no processor, which has been over 5 s on a machine at full load. */
const keepaliveTimeoutMs = 20_000;
/** Each message begins with a flag for compression, which the agent never uses, and four bytes for its length. */
const prefixBytes = 5;
const deadlineExceeded = 4;

/** The agent has ended a call with an error, or the call has timed out. */
export class StatusError extends Error {
  /** From grpc/grpc, doc/statuscodes.md. */
  readonly status: number;
  readonly metadata: IncomingHttpHeaders;

  constructor(status: number, message: string, metadata: IncomingHttpHeaders = {}) {
    super(message);
    this.status = status;
    this.metadata = metadata;
  }
}

export interface CallOptions {
  readonly metadata: Readonly<Record<string, string>>;
  /** For the whole call; undefined for no limit. */
  readonly timeoutMs: number | undefined;
  /** Gets the metadata that the agent sends before its reply. */
  readonly onMetadata: (metadata: IncomingHttpHeaders) => void;
}

function framed(message: Uint8Array): Buffer {
  const prefix = Buffer.alloc(prefixBytes);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

async function* messagesIn(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  let chunks: Buffer[] = [];
  let bytes = 0;
  let neededBytes = prefixBytes;
  for await (const chunk of stream) {
    chunks.push(chunk);
    bytes += chunk.length;
    while (bytes >= neededBytes) {
      const all = chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks);
      chunks = [all];
      neededBytes = prefixBytes + all.readUInt32BE(1);
      if (neededBytes > replyBytesMax) throw new StatusError(8, 'the reply is too large');
      if (bytes < neededBytes) break;
      yield all.subarray(prefixBytes, neededBytes);
      chunks = [all.subarray(neededBytes)];
      bytes -= neededBytes;
      neededBytes = prefixBytes;
    }
  }
}

/** The value has at most eight digits. */
const timeoutText = (ms: number) =>
  ms < 1e8 ? `${Math.ceil(ms)}m` : `${Math.min(Math.ceil(ms / 1000), 1e8 - 1)}S`;

function keepAlive(session: ClientHttp2Session): void {
  const ping = () => {
    if (session.connecting || session.destroyed) return;
    const limit = setTimeout(() => session.destroy(), keepaliveTimeoutMs).unref();
    session.ping(() => clearTimeout(limit));
  };
  const timer = setInterval(ping, keepaliveIntervalMs).unref();
  session.once('close', () => clearInterval(timer));
}

export class Channel {
  readonly #address: string;
  readonly #onSettled: () => void;
  #session: ClientHttp2Session | undefined;

  /**
   * Connects at the first call, and again at a later one if the connection has ended.
   * @param address `unix:PATH` or `HOST:PORT`
   * @param onSettled called when an attempt to connect has ended
   */
  constructor(address: string, onSettled: () => void) {
    this.#address = address;
    this.#onSettled = onSettled;
  }

  /**
   * Yields the replies to one request.
   * @param name the method, such as `ListMembers`
   * @throws StatusError, or the error of the connection
   */
  async *call(name: string, request: object, options: CallOptions): AsyncGenerator<unknown, void> {
    const { path, encode, decode } = methodNamed(name);
    const { metadata, timeoutMs, onMetadata } = options;
    const body = framed(encode(request));
    const stream = this.#connected().request({
      ...metadata,
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...(timeoutMs !== undefined && { 'grpc-timeout': timeoutText(timeoutMs) }),
    });
    // If the agent refuses at once, the status is in the first headers.
    let ending: IncomingHttpHeaders = {};
    stream.once('response', headers => {
      ending = headers;
      onMetadata(headers);
    });
    stream.once('trailers', trailers => {
      ending = trailers;
    });
    const expire = () => stream.destroy(new StatusError(deadlineExceeded, 'request timed out'));
    const timer = timeoutMs === undefined ? undefined : setTimeout(expire, Math.min(timeoutMs, 2 ** 31 - 1));
    stream.end(body);
    try {
      for await (const message of messagesIn(stream)) yield decode(message);
    } catch (error) {
      // The agent has not looked at the request (RFC 9113, section 8.7), because it was just closing the idle connection.
      const isUnseen = stream.rstCode === constants.NGHTTP2_REFUSED_STREAM && this.#session?.closed;
      if (isUnseen) return yield* this.call(name, request, options);
      if (ending['grpc-status'] === undefined) throw error;
    } finally {
      clearTimeout(timer);
    }
    const { 'grpc-status': status, 'grpc-message': text = '' } = ending;
    if (status === undefined) throw new Error('the call has ended without a status');
    if (status !== '0') throw new StatusError(Number(status), decodeURIComponent(String(text)), ending);
  }

  /** Also ends all calls. */
  close(): void {
    this.#session?.destroy();
  }

  #connected(): ClientHttp2Session {
    if (this.#session && !this.#session.closed && !this.#session.destroyed) return this.#session;
    const path = /^unix:(.*)/s.exec(this.#address)?.[1];
    // In megabytes. The default would refuse a large backup.
    const limits = { maxSessionMemory: 1024 };
    const session = path
      ? connect('http://localhost', { ...limits, createConnection: () => connectSocket(path) })
      : connect(`http://${this.#address}`, limits);
    session.once('connect', this.#onSettled);
    // The calls get the error too.
    session.on('error', this.#onSettled);
    keepAlive(session);
    this.#session = session;
    return session;
  }
}
