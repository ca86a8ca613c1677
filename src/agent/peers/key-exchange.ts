// Serves the current cluster key to machines that have only an old key or a ticket. Also fetches the current key from a peer when this node
// has only an old key or a ticket. Connections for this exchange cannot be used for anything else.
import type { TLSSocket } from 'node:tls';
import { Server, ServerCredentials, type ServiceError, status } from '@grpc/grpc-js';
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
  const keyFor = async (call: Parameters<KeyServiceHandlers['FetchKey']>[0]): Promise<Uint8Array> => {
    const refusal = await members.refusalOfCaller(call);
    if (refusal !== '') throw new KeyRefusal(refusal);
    await (await ready).check(callerOf(call), keyIds.get(call.getPeer()) ?? '');
    return keys.current;
  };
  const handlers: KeyServiceHandlers = {
    FetchKey: (call, answer) => {
      keyFor(call).then(
        key => answer(null, { key: Buffer.from(key) }),
        (error: Error) => {
          const code = error instanceof KeyRefusal ? error.code : status.UNAVAILABLE;
          answer({ code, details: error.message });
        },
      );
    },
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
