// A client for the admin API (docs/api.md). The client does not encrypt traffic, so it connects only over a local socket or the tailnet.
import { existsSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { getSystemErrorMessage } from 'node:util';
import type {
  CallOptions,
  ClientReadableStream,
  ClientUnaryCall,
  requestCallback,
  ServiceError,
} from '@grpc/grpc-js';
import type { ApiClient } from './proto.ts';

/** Maximum size of a reply, enough for several thousand members or events. gRPC's default of 4 MiB could be too small. */
const replyBytesMax = 32 * 1024 * 1024;
/** If the agent stops or hangs, streams fail within the keepalive interval plus the keepalive timeout. */
const keepaliveIntervalMs = 10_000;
/** gRPC's default. It also counts the time in which this program gets no processor, which has been over 5 s on a machine at full load. */
const keepaliveTimeoutMs = 20_000;
/** Interval between attempts to reconnect to the agent. By default, gRPC would back off for up to two minutes. */
const reconnectBackoffMs = 250;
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

const statusReasons: Readonly<Record<string, AdminErrorReason>> = {
  PERMISSION_DENIED: 'denied',
  UNAUTHENTICATED: 'denied',
  DEADLINE_EXCEEDED: 'timed-out',
  UNAVAILABLE: 'unavailable',
  NOT_FOUND: 'not-found',
  INVALID_ARGUMENT: 'refused',
  FAILED_PRECONDITION: 'refused',
  ALREADY_EXISTS: 'refused',
  UNIMPLEMENTED: 'unsupported',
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

/** The gRPC client's methods, keyed by name. */
type Methods = Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;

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
  let connection: ReturnType<typeof connect> | undefined;
  const connected = () => {
    connection ??= connect(endpoint, user, onDelay).catch(error => {
      connection = undefined;
      throw error;
    });
    return connection;
  };
  const deadline = () => ({ deadline: Date.now() + timeoutMs });

  async function ask(name: string, request: object): Promise<unknown> {
    const { client, metadata, errorFrom } = await connected();
    return await new Promise((resolve, reject) => {
      const call = (client as unknown as Methods)[name]?.(
        request,
        metadata.clone(),
        deadline(),
        (error: ServiceError | null, reply: unknown) => (error ? reject(errorFrom(error)) : resolve(reply)),
      ) as ClientUnaryCall;
      followWaiting(call, onWaiting);
    });
  }

  async function* stream(
    name: string,
    request: { readonly follow?: boolean },
  ): AsyncGenerator<unknown, void> {
    const isEndless = name.startsWith('watch') || request.follow === true;
    // The stream has no timeout because it can be idle for hours. Make an ordinary call first to check that the agent is responding.
    if (isEndless) await ask('getVersion', {});
    const { client, metadata, errorFrom } = await connected();
    const options = isEndless ? {} : deadline();
    const call = (client as unknown as Methods)[name]?.(
      request,
      metadata.clone(),
      options,
    ) as ClientReadableStream<unknown>;
    try {
      for await (const reply of call) yield reply;
    } catch (error) {
      throw errorFrom(error as ServiceError);
    } finally {
      // Cancelling emits an error event, which must have a handler.
      call.on('error', () => {});
      call.cancel();
    }
    if (isEndless) throw new AdminError('no-agent', 'the agent closed the connection');
  }

  const close = () => void connection?.then(({ client }) => client.close());
  // Use a proxy because the method names are not known yet: gRPC and the protobuf definitions are not loaded until the first call.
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

function followWaiting(call: ClientUnaryCall, onWaiting: (text: string) => void): void {
  call.on('metadata', metadata => {
    const [text] = metadata.get(waitingKey);
    if (text === undefined) return;
    onWaiting(String(text));
    const timer = setInterval(onWaiting, waitingNoticeMs, String(text)).unref();
    call.on('status', () => clearInterval(timer));
  });
}

async function connect(endpoint: string, user: string, onDelay: () => void) {
  const notice = setTimeout(onDelay, connectNoticeMs);
  const [grpc, { apiMethods }] = await Promise.all([import('@grpc/grpc-js'), import('./proto.ts')]);
  const own = viewerSocketOf(endpoint, process.geteuid?.());
  const viewers = existsSync(own.slice('unix:'.length)) ? own : viewerSocketOf(endpoint);
  const local = isViewerAt(endpoint) ? viewers : endpoint;
  const address = endpoint.startsWith('tcp:') ? await remoteAddress(endpoint) : local;
  const client = new (grpc.makeGenericClientConstructor(apiMethods, 'ClusterOS'))(
    address,
    grpc.credentials.createInsecure(),
    {
      'grpc.max_receive_message_length': replyBytesMax,
      'grpc.keepalive_time_ms': keepaliveIntervalMs,
      'grpc.keepalive_timeout_ms': keepaliveTimeoutMs,
      'grpc.initial_reconnect_backoff_ms': reconnectBackoffMs,
      'grpc.max_reconnect_backoff_ms': reconnectBackoffMs,
      'grpc.enable_http_proxy': 0,
      // With gRPC's shared subchannel pool, this client would inherit the reconnect delay of an earlier client.
      'grpc.use_local_subchannel_pool': 1,
    },
  );
  client.waitForReady(Number.POSITIVE_INFINITY, () => clearTimeout(notice));
  const metadata = new grpc.Metadata();
  // gRPC metadata can contain only printable ASCII characters.
  if (user !== '') metadata.set(userKey, user.replace(/[^ -~]/g, '?'));
  return { client, metadata, errorFrom: (error: ServiceError) => errorFrom(error, grpc.status[error.code]) };
}

async function remoteAddress(endpoint: string): Promise<string> {
  const { reachableMember } = await import('./remote-endpoint.ts');
  return reachableMember(endpoint.slice('tcp:'.length).split(',')).catch((error: Error) => {
    throw new AdminError('no-agent', error.message, 'no-member');
  });
}

function errorFrom({ details, metadata }: ServiceError, status = ''): AdminError {
  const reason = statusReasons[status] ?? 'failed';
  const code = metadata?.get(reasonKey)[0];
  if (code !== undefined) return new AdminError(reason, details, String(code));
  if (reason === 'timed-out') return new AdminError(reason, 'request timed out');
  // UNAVAILABLE and CANCELLED errors without a reason code come from the local gRPC client, not from the agent.
  if (reason !== 'unavailable' && status !== 'CANCELLED') return new AdminError(reason, details);
  const [, errno = ''] = /\bconnect (E[A-Z]+)\b/.exec(details) ?? [];
  const number = constants.errno[errno as 'ENOENT'];
  if (number === undefined) return new AdminError('no-agent', 'connection lost');
  return new AdminError(
    /EACCES|EPERM/.test(errno) ? 'denied' : 'no-agent',
    getSystemErrorMessage(-number) ?? errno,
  );
}
