// Lets people use the web page and clusterctl from their own computers. Listens on this member's cluster address, but only while the `access`
// list grants someone a role, or a network may sign in. callers.ts says who is asking. Browsers and clusterctl share one port. The agent can
// distinguish between them because only clusterctl sends the HTTP/2 preface (RFC 9113, section 3.4).
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { remotePort } from '../../api/limits.ts';
import { apiMethods } from '../../api/proto.ts';
import { type AccessSettings, accessIn, accessRoles, currentAccessIn, service } from '../../model/access.ts';
import { hostOf, isLoopbackAddress } from '../address.ts';
import { adminHandlers, requests } from '../admin/requests.ts';
import { type Guard, guardedServer } from '../guarded-server.ts';
import {
  accessChangeMs,
  accessRetryMs,
  httpRequestTimeoutMs,
  messageBytesMax,
  userMessageBytesMax,
  userSocketsMax,
  usersSocketsMax,
} from '../limits.ts';
import { Pace } from '../pacing.ts';
import { authorise, type Caller } from '../request/caller.ts';
import type { AdminContext, AdminMethod } from '../request/handler.ts';
import { isOnPageNetwork } from '../request/page-networks.ts';
import type { TailnetWatcher } from '../tailnet/tailnet-watcher.ts';
import { tailnetCallerAt } from './callers.ts';
import { httpHandler, type Routes } from './listener.ts';

export interface RemoteAccessOptions {
  readonly admin: AdminContext;
  /** Undefined if the agent does not use a tailnet. Then only browsers are served. */
  readonly tailnet: Pick<TailnetWatcher, 'ip' | 'ownerOf'> | undefined;
  readonly routes: Routes;
}

interface Open {
  /** Closes the server and all connections. */
  close(): void;
  /** Disconnects users whose role has been downgraded. */
  recheck(): Promise<void>;
}

/** One device of the tailnet. gRPC cannot see the address behind a paced connection, so each device has servers of its own. */
class Client {
  readonly pace = new Pace();
  readonly #admin: AdminContext;
  readonly #caller: () => Promise<Caller>;
  readonly #servers = new Map<number, ReturnType<typeof guardedServer>>();

  constructor(admin: AdminContext, caller: () => Promise<Caller>) {
    this.#admin = admin;
    this.#caller = caller;
  }

  grpc(messageBytesMax: number) {
    return this.#servers.getOrInsertComputed(messageBytesMax, () => {
      const check: Guard['check'] = async (_call, method) =>
        authorise(await this.#caller(), requests[method as AdminMethod][0]);
      const guarded = guardedServer({ messageBytesMax, check });
      guarded.server.addService(apiMethods, adminHandlers(this.#admin, this.#caller));
      return guarded;
    });
  }

  close(): void {
    for (const { server } of this.#servers.values()) server.forceShutdown();
  }
}

export class RemoteAccess {
  readonly #options: RemoteAccessOptions;
  #open: Open | undefined;
  #isClosed = false;

  constructor(options: RemoteAccessOptions) {
    this.#options = options;
    this.#run();
  }

  close(): void {
    this.#isClosed = true;
    this.#open?.close();
  }

  /** Empty if nobody has access. */
  #addressFor({ entries, networks }: AccessSettings): string {
    const { admin, tailnet } = this.#options;
    if (tailnet) return entries.length + networks.length > 0 ? tailnet.ip : '';
    const ip = networks.length > 0 ? hostOf(admin.agent.options.address) : '';
    return isLoopbackAddress(ip) ? '' : ip;
  }

  /** Opens and closes the server when the settings or this machine's address change. */
  async #run(): Promise<void> {
    const { agent } = this.#options.admin;
    /** Returns a text that changes with people's access, and the IP address to listen on. The address is empty if nobody has access. */
    const situation = () => {
      const { settings } = agent.state;
      // An expiry ends an entry without a change of the settings.
      const { entries } = currentAccessIn({ settings, wallMs: agent.wallMs });
      return {
        ip: this.#addressFor(accessIn(agent.state)),
        version: `${settings[service]?.version} ${settings.users?.version} ${entries.length}`,
      };
    };
    let former = { ip: '', version: '' };
    while (!this.#isClosed) {
      const { ip, version } = situation();
      if (ip !== former.ip) {
        this.#open?.close();
        this.#open = undefined;
      }
      if (!this.#open && ip !== '') this.#open = await this.#listen(ip).catch(error => this.#report(error));
      else if (version !== former.version) await this.#open?.recheck();
      former = { ip, version };
      const isChanged = () => situation().ip !== ip || situation().version !== version;
      await agent.until(isChanged, accessRetryMs);
      // Wait briefly, so that the user who changed the settings still receives the response.
      if (this.#open && isChanged()) await agent.until(() => false, accessChangeMs);
    }
    this.#open?.close();
  }

  #report({ message }: Error): undefined {
    const { events } = this.#options.admin.agent;
    events.report('access.failed', `users cannot reach the page of this machine: ${message}`, {
      level: 'warn',
    });
  }

  async #listen(ip: string): Promise<Open> {
    const { admin, tailnet, routes } = this.#options;
    const callerOf = (remote = '') => tailnetCallerAt(admin, tailnet, remote);
    /** The position of the caller's role in `accessRoles`, or -1 if the caller has no access. */
    const rankOf = (remote: string | undefined) =>
      callerOf(remote).then(
        ({ role }) => accessRoles.indexOf(role),
        () => -1,
      );
    const http = httpHandler(routes);
    const clients = new Map<string | undefined, Client>();
    const sockets = new Map<Socket, number>();
    const forgetIdleClients = () => {
      const connected = new Set([...sockets.keys()].map(each => each.remoteAddress));
      for (const [remote, client] of clients)
        if (!connected.has(remote) && clients.delete(remote)) client.close();
    };
    const accept = async (socket: Socket) => {
      const remote = socket.remoteAddress;
      const others = [...sockets.keys()].filter(each => each.remoteAddress === remote);
      const isStranger = !tailnet && !isOnPageNetwork(admin, remote ?? '');
      if (isStranger || others.length >= userSocketsMax) {
        socket.destroy();
        return;
      }
      sockets.set(socket, -1);
      socket.on('close', () => sockets.delete(socket));
      socket.on('error', () => socket.destroy());
      socket.setTimeout(httpRequestTimeoutMs, () => socket.destroy());
      const [rank, first] = await Promise.all([rankOf(remote), firstBytes(socket)]);
      if (first === undefined || socket.destroyed) return;
      sockets.set(socket, rank);
      socket.setTimeout(0);
      if (clients.size >= usersSocketsMax) forgetIdleClients();
      const client = clients.getOrInsertComputed(remote, () => new Client(admin, () => callerOf(remote)));
      if (!tailnet || !first.toString('latin1').startsWith('PRI ')) {
        http(socket, client.pace);
        return;
      }
      // A browser may still sign in, but clusterctl only gets its refusal.
      if (rank < 0) setTimeout(() => socket.destroy(), httpRequestTimeoutMs).unref();
      // Only administrators send large requests, such as settings and backups.
      if (accessRoles[rank] === 'administrator') client.grpc(messageBytesMax).injectConnection(socket);
      else client.grpc(userMessageBytesMax).injectConnection(client.pace.wrap(socket));
    };
    const tcp = createServer(socket => {
      accept(socket).catch(() => socket.destroy());
    });
    tcp.maxConnections = usersSocketsMax;
    tcp.listen({ host: ip, port: remotePort });
    await once(tcp, 'listening');
    return {
      close() {
        tcp.close();
        for (const socket of sockets.keys()) socket.destroy();
        for (const client of clients.values()) client.close();
      },
      async recheck() {
        for (const [socket, rank] of sockets)
          if ((await rankOf(socket.remoteAddress)) < rank) socket.destroy();
      },
    };
  }
}

/** Reads the first bytes of a connection without consuming them. Resolves with undefined if the connection closes before they arrive. */
function firstBytes(socket: Socket): Promise<Buffer | undefined> {
  return new Promise(resolve => {
    socket.once('close', () => resolve(undefined));
    socket.once('readable', () => {
      const bytes: Buffer | null = socket.read();
      if (bytes === null) return;
      socket.unshift(bytes);
      resolve(bytes);
    });
  });
}
