// Listens for peers. Accepts TCP connections only from allowed addresses, and passes them to gRPC after the TLS handshake. The listener
// runs the handshake itself, rather than leaving it to gRPC, so that it can report the reason for each rejection.
import { once } from 'node:events';
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net';
import { createSecureContext, createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { hostOf, mayConnect, portOf } from '../address.ts';
import type { ClusterKeys } from '../identity/cluster-keys.ts';
import { handshakeBusyTimeoutMs, handshakeTimeoutMs, strangerSocketsMax } from '../limits.ts';
import type { UnreachableReason } from '../runtime/environment.ts';
import { exitCode, StartError, usageError } from '../start-error.ts';
import { HandshakeLimit } from './handshake-limit.ts';
import type { NodeCredentials } from './node-credentials.ts';
import { certificateProblem } from './refusals.ts';

export interface Listener {
  /** Number of connections that were closed because of the handshake limit. */
  readonly shed: number;
  close(): void;
}

interface ListenOptions {
  readonly keys: ClusterKeys;
  readonly credentials: NodeCredentials;
  readonly nowMs: () => number;
  /** Returns the reason for rejecting the device at an IP address, or undefined if the device is allowed to connect. */
  readonly refusalOf: (ip: string) => Promise<string | undefined>;
  /**
   * Called after a successful handshake. `limitedTo` is empty if the peer has the current key. Otherwise, it is the ID of the peer's old
   * key or ticket, and the peer is only allowed to fetch the current key.
   */
  readonly onConnection: (socket: TLSSocket, limitedTo: string) => void;
  readonly onTurnedAway: (address: string, reason: UnreachableReason, detail: string) => void;
}

/** Listens on `address` (HOST:PORT). @throws StartError if the address cannot be used */
export async function listen(address: string, options: ListenOptions): Promise<Listener> {
  const host = hostOf(address);
  const limit = new HandshakeLimit(options.nowMs);
  const sockets = new Set<Socket>();
  /** The IP addresses of the connections that have not completed a handshake. */
  const strangers = new Map<Socket, string>();
  // `host` can be a host name, but `mayConnect` needs its IP address.
  let boundIp = host;
  const accept = async (socket: Socket) => {
    const source = socket.remoteAddress ?? 'unknown';
    const remote = `${source}:${socket.remotePort}`;
    const refuse = (reason: UnreachableReason, detail: string) => {
      options.onTurnedAway(remote, reason, detail);
      socket.destroy();
    };
    if ([...strangers.values()].filter(each => each === source).length >= strangerSocketsMax) {
      socket.destroy();
      return;
    }
    strangers.set(socket, source);
    if (!mayConnect(boundIp, source)) {
      refuse('protocol', `the address is outside the network of ${boundIp}`);
      return;
    }
    // Wait for the first byte before starting the handshake, because a TCP probe sends nothing.
    socket.setTimeout(handshakeTimeoutMs, () => socket.destroy());
    await once(socket, 'readable');
    socket.setTimeout(0);
    if (socket.readableLength === 0) {
      socket.destroy();
      return;
    }
    const refusal = await options.refusalOf(source);
    // If the connection has closed, skip the handshake, which would time out and be reported as a failure.
    if (socket.destroyed) return;
    if (refusal !== undefined) refuse('device', refusal);
    else if (!limit.admits(source)) socket.destroy();
    else await shakeHands(socket, options, refuse, () => strangers.delete(socket));
  };
  const tcp = createTcpServer(socket => {
    sockets.add(socket);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      sockets.delete(socket);
      strangers.delete(socket);
    });
    accept(socket).catch(() => socket.destroy());
  });
  await new Promise<void>((resolve, reject) => {
    tcp.once('error', error => reject(listenError(error, address)));
    tcp.listen({ host, port: portOf(address) }, resolve);
  });
  boundIp = (tcp.address() as AddressInfo).address;
  return {
    get shed() {
      return limit.shed;
    },
    close() {
      tcp.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/**
 * Runs the handshake on one connection. Creating a TLS server per connection costs about a millisecond, but lets the agent tell which
 * connection failed. With a shared server, Node.js reports a failure only after closing the socket, when the peer's address is no longer
 * available.
 */
async function shakeHands(
  socket: Socket,
  { credentials, keys, onConnection }: ListenOptions,
  refuse: (reason: UnreachableReason, detail: string) => void,
  onSuccess: () => void,
): Promise<void> {
  const current = await credentials.current();
  let { keyId } = current;
  const tls = createTlsServer({
    SNICallback: (serverName, done) => {
      credentials.named(serverName).then(found => {
        if (found) keyId = found.keyId;
        done(null, found && createSecureContext({ ...found, minVersion: 'TLSv1.3' }));
      }, done);
    },
    ...current,
    minVersion: 'TLSv1.3',
    ALPNProtocols: ['h2'],
    // With `rejectUnauthorized`, Node.js would disconnect an unauthorised peer without reporting the reason.
    requestCert: true,
    rejectUnauthorized: false,
    handshakeTimeout: handshakeBusyTimeoutMs,
  });
  tls.on('secureConnection', secure => {
    // The key may have been replaced during the handshake.
    const access = secure.authorized ? keys.find(keyId) : undefined;
    if (access) {
      onSuccess();
      onConnection(secure, access.isFull ? '' : keyId);
      return;
    }
    // The Node.js typings declare an Error, but `authorizationError` is actually a string code.
    const problem = certificateProblem(String(secure.authorizationError));
    if (secure.authorized)
      refuse('key-refused', 'this machine has replaced its cluster key, or does not have one yet');
    else
      refuse(
        problem?.reason ?? 'protocol',
        problem?.detail ?? `this machine rejected the peer's certificate`,
      );
  });
  tls.on('tlsClientError', ({ message, code }: NodeJS.ErrnoException) => {
    const problem = certificateProblem(message);
    if (problem) refuse(problem.reason, problem.detail);
    else if (!/ECONNRESET|EPIPE|socket hang up|disconnected before/i.test(`${message} ${code}`))
      refuse('protocol', `the TLS handshake failed: ${message}`);
    // A peer that rejects this node's certificate closes the connection without an alert, because the Node.js TLS client sends none. Report
    // this only if data was exchanged.
    else if (socket.bytesRead > 0 && socket.bytesWritten > 0)
      refuse(
        'key-refused',
        "the peer rejected this machine's certificate, probably because it has a different cluster key",
      );
  });
  tls.emit('connection', socket);
}

function listenError({ code = '', message }: NodeJS.ErrnoException, address: string): StartError {
  const problems: Readonly<Record<string, string>> = {
    EADDRINUSE:
      'the port is in use. Run "node-agent status" to see whether another agent is running, or choose another port with --bind',
    EADDRNOTAVAIL:
      'the address is not assigned to this machine. Run "tailscale status" to check the tailnet, or choose another address with --bind',
    EPERM:
      'the port is reserved for node-agent.service. Run "systemctl start node-agent", or start the agent with "systemd-run --scope"',
    EACCES: 'permission denied. Choose a port above 1023 with --bind',
  };
  const problem = problems[code];
  if (problem === undefined)
    return usageError(
      `cannot listen on ${address} (${message}): choose another address with --bind HOST:PORT`,
    );
  const exit = code === 'EACCES' ? exitCode.denied : exitCode.failed;
  return new StartError(`cannot listen on ${address}: ${problem}`, exit);
}
