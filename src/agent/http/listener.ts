// A small HTTP server. It closes each connection after responding, unless the response is a stream.
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { hostOf, mayConnect, portOf } from '../address.ts';
import type { Config } from '../config.ts';
import {
  httpAnswerTimeoutMs,
  httpConnectionsMax,
  httpHeaderBytesMax,
  httpRequestTimeoutMs,
} from '../limits.ts';
import { Pace } from '../pacing.ts';
import { exitCode, StartError } from '../start-error.ts';

export interface Page {
  readonly status: number;
  readonly type: string;
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Handles a request. Resolves with undefined if the handler sends the response itself, for example as a stream. */
export type Answer = (request: IncomingMessage, response: ServerResponse) => Promise<Page | undefined>;

/**
 * Request handlers. For GET and HEAD, the key is the path, such as `/metrics`. For other methods, the key also includes the method, such as
 * `POST /api/drain`.
 */
export type Routes = Readonly<Record<string, Answer>>;

export function linePage(status: number, line: string): Page {
  return { status, type: 'text/plain; charset=utf-8', body: `${line}\n` };
}

/** Returns a function that answers the one request of a connection. If `routes` is a promise, requests wait until it resolves. */
export function httpHandler(routes: Routes | Promise<Routes>): (socket: Socket, pace?: Pace) => void {
  const requests = new WeakMap<Duplex, IncomingMessage>();
  const server = createServer({ maxHeaderSize: httpHeaderBytesMax }, async (request, response) => {
    // Browsers do not pipeline, and a client that does could start thousands of requests with one packet.
    if (requests.has(request.socket)) return void request.socket.destroy();
    requests.set(request.socket, request);
    // Some handlers must wait for other members.
    request.socket.setTimeout(httpAnswerTimeoutMs);
    try {
      const page = await answerTo(request, response, await routes);
      if (page) reply(response, page);
    } catch {
      // An event stream has already sent its headers, so it is too late to send an error response.
      response.destroy();
    }
  });
  return (socket, pace = new Pace()) => {
    const paced = pace.wrap(socket);
    const deadline = setTimeout(() => requests.get(paced)?.complete || paced.destroy(), httpRequestTimeoutMs);
    paced.once('close', () => clearTimeout(deadline));
    server.emit('connection', paced);
  };
}

/** The port of the local web page; undefined if the page is disabled. */
export function httpPortOf(values: Config['values']): number | undefined {
  return values['http.enabled'] === false ? undefined : portOf(values['http.bind']);
}

/**
 * Serves `routes` as configured by `http.enabled` and `http.bind`. Returns a function that stops the server.
 * @param warn called with the reason if `http.enabled` is `auto` and the server cannot listen; the agent then runs without HTTP
 * @throws StartError if HTTP is enabled explicitly and the server cannot listen
 */
export async function openHttp(
  { 'http.enabled': enabled, 'http.bind': bind }: Pick<Config['values'], 'http.enabled' | 'http.bind'>,
  routes: Promise<Routes>,
  warn: (why: string) => void,
): Promise<() => void> {
  if (enabled === false) return () => {};
  const server = createTcpServer();
  server.maxConnections = httpConnectionsMax;
  try {
    server.listen({ host: hostOf(bind), port: portOf(bind) });
    await once(server, 'listening');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = `cannot serve HTTP on ${bind} (${message}): choose another address with --set http.bind=HOST:PORT, or disable HTTP with --set http.enabled=false`;
    if (enabled === true) throw new StartError(why, code === 'EACCES' ? exitCode.denied : exitCode.failed);
    warn(why);
    return () => {};
  }
  const { address } = server.address() as AddressInfo;
  const handle = httpHandler(routes);
  const sockets = new Set<Socket>();
  server.on('connection', socket => {
    if (!mayConnect(address, socket.remoteAddress ?? '')) return void socket.destroy();
    sockets.add(socket.once('close', () => sockets.delete(socket)));
    handle(socket);
  });
  return () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
}

async function answerTo(
  request: IncomingMessage,
  response: ServerResponse,
  routes: Routes,
): Promise<Page | undefined> {
  const { method, url = '' } = request;
  const [path = ''] = url.split('?', 1);
  const isRead = method === 'GET' || method === 'HEAD';
  const key = isRead ? path : `${method} ${path}`;
  const answer = Object.hasOwn(routes, key) ? routes[key] : undefined;
  if (!answer) {
    if (!isRead && Object.hasOwn(routes, path))
      return { ...linePage(405, 'method not allowed; use GET or HEAD'), headers: { Allow: 'GET, HEAD' } };
    const pages = Object.keys(routes).filter(each => !/\/(api|docs)\//.test(each));
    return linePage(404, `not found; available: ${pages.join(', ')}`);
  }
  try {
    return await answer(request, response);
  } catch (error) {
    return linePage(500, `internal error: ${error instanceof Error ? error.message : error}`);
  }
}

function reply(response: ServerResponse, { status, type, body, headers = {} }: Page): void {
  response.writeHead(status, {
    'Content-Type': type,
    'Content-Length': Buffer.byteLength(body),
    'Cache-Control': 'no-store',
    // Do not keep connections open between scrapes, because idle connections count towards `httpConnectionsMax`.
    Connection: 'close',
    ...headers,
  });
  response.end(body);
}
