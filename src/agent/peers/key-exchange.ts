// Serves the current cluster key to machines that have only an old key or a ticket. Also fetches the current key from a peer when this node
// has only an old key or a ticket. Connections for this exchange cannot be used for anything else.
import type { TLSSocket } from 'node:tls';
import { type handleUnaryCall, Server, ServerCredentials, type ServiceError, status } from '@grpc/grpc-js';
import type { KeyServiceHandlers } from '../../api/gen/clusteros/v1/KeyService.ts';
import { v1 } from '../../api/proto.ts';
import type { ClusterKeys } from '../identity/cluster-keys.ts';
import { keyRequestTimeoutMs } from '../limits.ts';
import { callerOf } from './caller.ts';
import { channelFor } from './client.ts';
import type { KnownMembers } from './known-members.ts';
import type { NodeCredentials } from './node-credentials.ts';

/** Thrown when a machine is denied the cluster key. */
export class KeyRefusal extends Error {
  override readonly name = 'KeyRefusal';
  readonly code: status;

  /** @param message tells the operator of the rejected machine what is wrong and how to fix it */
  constructor(message: string, isRemoved = false) {
    super(message);
    this.code = isRemoved ? status.PERMISSION_DENIED : status.UNAUTHENTICATED;
  }
}

/**
 * Checks that the node `id` is allowed to exchange the old key or ticket `keyId` for the cluster key. Otherwise, rejects with a KeyRefusal.
 */
export type KeyCheck = (id: string, keyId: string) => Promise<void>;

export interface KeyHandlers {
  readonly check: KeyCheck;
  /** Returns facts about the cluster for the node `id`, as JSON. @throws KeyRefusal unless `keyId` is a valid ticket */
  readonly describe: (id: string, keyId: string) => string;
  /** Called with a cluster key received from a peer. Rejects if this node does not need the key. */
  readonly onKey: (key: Uint8Array) => Promise<void>;
}

export interface KeyExchange {
  /** Serves requests on an accepted connection. @param keyId ID of the old key or ticket that the peer has */
  accept(socket: TLSSocket, keyId: string): void;
  /** Fetches the current cluster key from the agent at `address`. Rejects if the exchange fails. */
  renewFrom(address: string): Promise<void>;
  close(): void;
}

export function openKeyExchange(
  keys: ClusterKeys,
  credentials: NodeCredentials,
  members: KnownMembers,
  ready: Promise<KeyHandlers>,
): KeyExchange {
  /** ID of the old key or ticket that each connection uses, by remote address. */
  const keyIds = new Map<string, string>();
  const handler =
    <Reply>(replyTo: (id: string, keyId: string) => Promise<Reply>): handleUnaryCall<object, Reply> =>
    async (call, answer) => {
      try {
        const refusal = await members.refusalOfCaller(call);
        if (refusal !== undefined) throw new KeyRefusal(refusal);
        answer(null, await replyTo(callerOf(call), keyIds.get(call.getPeer()) ?? ''));
      } catch (error) {
        answer({
          code: error instanceof KeyRefusal ? error.code : status.UNAVAILABLE,
          details: (error as Error).message,
        });
      }
    };
  const handlers: KeyServiceHandlers = {
    FetchKey: handler(async (id, keyId) => {
      await (await ready).check(id, keyId);
      return { key: Buffer.from(keys.current) };
    }),
    DescribeCluster: handler(async (id, keyId) => ({ facts: (await ready).describe(id, keyId) })),
  };
  // One call at a time is enough, because the connection is used only to fetch the key. The request is empty.
  const server = new Server({ 'grpc.max_concurrent_streams': 1, 'grpc.max_receive_message_length': 0 });
  server.addService(v1.KeyService.service, handlers);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return {
    accept(socket, keyId) {
      const remote = `${socket.remoteAddress}:${socket.remotePort}`;
      keyIds.set(remote, keyId);
      socket.once('close', () => keyIds.delete(remote));
      injector.injectConnection(socket);
      setTimeout(() => socket.destroy(), keyRequestTimeoutMs).unref();
    },
    async renewFrom(address) {
      await members.beforeDial(address);
      const client = new v1.KeyService(address, ...channelFor(await credentials.current()));
      try {
        const key = await new Promise<Buffer>((resolve, reject) => {
          client.fetchKey({}, { deadline: Date.now() + keyRequestTimeoutMs }, (error, reply) =>
            reply ? resolve(reply.key) : reject(error),
          );
        });
        await (await ready).onKey(new Uint8Array(key));
      } finally {
        client.close();
      }
    },
    close: () => server.forceShutdown(),
  };
}

/** Returns whether the peer rejected a request because this node's key is old and can only be used to fetch the current key. */
export const hasOldKey = (error: unknown): boolean => (error as ServiceError).code === status.UNIMPLEMENTED;
