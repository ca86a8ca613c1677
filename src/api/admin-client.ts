// A client for the admin API (docs/api.md). The client does not encrypt traffic, so it connects only over a local socket or the tailnet.
import { existsSync, statSync } from 'node:fs';
import type { CallOptions, ClientReadableStream, ClientUnaryCall, requestCallback } from '@grpc/grpc-js';
import type { Channel, StatusError } from './channel.ts';
import type { ApiClient } from './proto.ts';

/** How long clusterctl waits for a connection before it prints a "connecting" message. */
const connectNoticeMs = 100;
/** Interval between reminders that the agent is still waiting. */
const waitingNoticeMs = 5000;
/** Metadata key for the reason code of a rejected call. */
export const reasonKey = 'clusteros-reason';
/** Metadata key with which the agent says why a reply is late. */
export const waitingKey = 'clusteros-waiting';
/**
 * Metadata key for the local user's name, which is recorded in the history. Only root can open the agent's socket, so the agent trusts this
 * name.
 */
export const userKey = 'clusteros-user';

/** The read-only socket that an agent opens next to its admin socket: for one user of the cluster, or without `uid` for all accounts. */
export const viewerSocketOf = (path: string, uid?: number) =>
  `${path}.ro${uid === undefined ? '' : `.${uid}`}`;

/** Whether this user can reach the agent at `endpoint` only through its read-only socket. */
export function isViewerAt(endpoint: string): boolean {
  const path = endpoint.slice('unix:'.length);
  if (!endpoint.startsWith('unix:') || !existsSync(viewerSocketOf(path))) return false;
  return ![0, statSync(path, { throwIfNoEntry: false })?.uid].includes(process.geteuid?.());
}

export type AdminErrorReason =
  /** No agent is listening at the endpoint, or the connection was lost. */
  | 'no-agent'
  /** Permission denied for the socket or the call. */
  | 'denied'
  /** No response within the timeout. */
  | 'timed-out'
  /** The agent cannot handle the request right now; `code` has the reason, such as `no-leader`. */
  | 'unavailable'
  /** The member or service does not exist. */
  | 'not-found'
  /** The request is invalid or not allowed; `detail` has the reason. */
  | 'refused'
  /** The agent is running a different version and does not support the call. */
  | 'unsupported'
  /** Any other error from the agent. */
  | 'failed';

export class AdminError extends Error {
  override readonly name = 'AdminError';
  readonly reason: AdminErrorReason;
  /** The message for the user. */
  readonly detail: string;
  /** The reason code from the agent, such as `no-quorum`; empty if there is none. */
  readonly code: string;

  constructor(reason: AdminErrorReason, detail: string, code = '') {
    super(`${reason}: ${detail}`);
    this.reason = reason;
    this.detail = detail;
    this.code = code;
  }
}

/** By gRPC's status code. */
const statusReasons: Readonly<Record<number, AdminErrorReason>> = {
  1: 'no-agent', // CANCELLED
  3: 'refused', // INVALID_ARGUMENT
  4: 'timed-out', // DEADLINE_EXCEEDED
  5: 'not-found', // NOT_FOUND
  6: 'refused', // ALREADY_EXISTS
  7: 'denied', // PERMISSION_DENIED
  9: 'refused', // FAILED_PRECONDITION
  12: 'unsupported', // UNIMPLEMENTED
  14: 'unavailable', // UNAVAILABLE
  16: 'denied', // UNAUTHENTICATED
};

/**
 * The methods of all services, such as `client.getMember({ member: 'atlas' })`. See proto/ for details. Methods reject only with
 * AdminError. A streaming call runs until the caller stops iterating. If the agent shuts down, the call rejects with `no-agent`.
 *
 * The agent's handlers for these methods are in the `requests` table in src/agent/admin/requests.ts.
 */
export type AdminClient = {
  // gRPC generates each method under two names, such as `ListMembers` and `listMembers`. Filter out the capitalised names instead of mapping them,
  // so that "go to definition" still works.
  readonly [Name in keyof ApiClient as Name extends Uncapitalize<Name>
    ? Name
    : never]: ApiClient[Name] extends (
    request: infer Request,
    answer: requestCallback<infer Reply>,
  ) => ClientUnaryCall
    ? (request?: Request) => Promise<Reply>
    : ApiClient[Name] extends (
          request: infer Request,
          options?: CallOptions,
        ) => ClientReadableStream<infer Reply>
      ? (request?: Request) => AsyncGenerator<Reply, void>
      : unknown;
} & {
  /** Closes the connection and cancels all calls. */
  close(): void;
};

/** The methods that return a stream. */
const streams: ReadonlySet<string> = new Set(['watchMembers', 'watchOperations', 'streamEvents', 'diagnose']);

/**
 * Creates a client for the agent at `endpoint`. The client connects on the first call and reconnects if the connection is lost.
 * @param endpoint `unix:PATH`, or `tcp:MEMBER,MEMBER,...` to connect to any of the listed members over the tailnet
 * @param timeoutMs per-call timeout; for watches, applies only to establishing the connection
 * @param user name of the local user, for the cluster history
 * @param onDelay called if connecting takes longer than `connectNoticeMs`
 * @param onWaiting called every few seconds while the agent waits for something, with its reason
 */
export function openAdminClient(
  endpoint: string,
  timeoutMs: number,
  user = '',
  onDelay = () => {},
  onWaiting = (_text: string) => {},
): AdminClient {
  let connection: Promise<Channel> | undefined;
  // gRPC metadata can contain only printable ASCII characters.
  const metadata = user === '' ? {} : { [userKey]: user.replace(/[^ -~]/g, '?') };

  async function* replies(name: string, request: object, limitMs?: number): AsyncGenerator<unknown, void> {
    connection ??= connect(endpoint, onDelay).catch(error => {
      connection = undefined;
      throw error;
    });
    const channel = await connection;
    const method = name.replace(/^./, first => first.toUpperCase());
    let reminder: NodeJS.Timeout | undefined;
    const onMetadata = ({ [waitingKey]: text }: StatusError['metadata']) => {
      if (text === undefined) return;
      onWaiting(String(text));
      reminder = setInterval(onWaiting, waitingNoticeMs, String(text)).unref();
    };
    try {
      yield* channel.call(method, request, { metadata, timeoutMs: limitMs, onMetadata });
    } catch (error) {
      throw errorFrom(error as Error);
    } finally {
      clearInterval(reminder);
    }
  }

  const ask = async (name: string, request: object) =>
    (await Array.fromAsync(replies(name, request, timeoutMs)))[0];

  async function* stream(
    name: string,
    request: { readonly follow?: boolean },
  ): AsyncGenerator<unknown, void> {
    const isEndless = name.startsWith('watch') || request.follow === true;
    if (!isEndless) return yield* replies(name, request, timeoutMs);
    // The stream has no timeout because it can be idle for hours. Make an ordinary call first to check that the agent is responding.
    await ask('getVersion', {});
    yield* replies(name, request);
    throw new AdminError('no-agent', 'the agent closed the connection');
  }

  const close = () => void connection?.then(channel => channel.close());
  // Use a proxy because the method names are not known yet: the protobuf definitions are not loaded until the first call.
  return new Proxy({} as AdminClient, {
    get(_target, name) {
      if (name === 'close') return close;
      // The client must not look like a thenable, or `await` would treat it as a promise.
      if (name === 'then') return undefined;
      const call = streams.has(String(name)) ? stream : ask;
      return (request: object = {}) => call(String(name), request);
    },
  });
}

async function connect(endpoint: string, onDelay: () => void): Promise<Channel> {
  const notice = setTimeout(onDelay, connectNoticeMs).unref();
  const { Channel } = await import('./channel.ts');
  const own = viewerSocketOf(endpoint, process.geteuid?.());
  const viewers = existsSync(own.slice('unix:'.length)) ? own : viewerSocketOf(endpoint);
  const local = isViewerAt(endpoint) ? viewers : endpoint;
  const address = endpoint.startsWith('tcp:') ? await remoteAddress(endpoint) : local;
  return new Channel(address, () => clearTimeout(notice));
}

async function remoteAddress(endpoint: string): Promise<string> {
  const { reachableMember } = await import('./remote-endpoint.ts');
  return reachableMember(endpoint.slice('tcp:'.length).split(',')).catch((error: Error) => {
    throw new AdminError('no-agent', error.message, 'no-member');
  });
}

function errorFrom(error: Error | StatusError): AdminError {
  if (!('status' in error)) return connectionError(error);
  const reason = statusReasons[error.status] ?? 'failed';
  const code = error.metadata[reasonKey];
  if (code !== undefined) return new AdminError(reason, error.message, String(code));
  if (reason === 'timed-out') return new AdminError(reason, 'request timed out');
  // Without a reason code, these come from the agent's gRPC library, which is shutting down.
  if (reason === 'unavailable' || reason === 'no-agent') return new AdminError('no-agent', 'connection lost');
  return new AdminError(reason, error.message);
}

function connectionError(error: Error): AdminError {
  // A reply that cannot be decoded, or a mistake in this program.
  if (error instanceof TypeError || error instanceof RangeError)
    return new AdminError('failed', error.message);
  const { syscall, errno = 0, code = '' } = (error.cause ?? error) as NodeJS.ErrnoException;
  if (syscall !== 'connect') return new AdminError('no-agent', 'connection lost');
  const detail = process.getBuiltinModule('node:util').getSystemErrorMessage(errno) ?? code;
  return new AdminError(/EACCES|EPERM/.test(code) ? 'denied' : 'no-agent', detail);
}
