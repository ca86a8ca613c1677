// A gRPC server for callers on the network. It checks the caller before it reads a request, and limits the memory that a caller can use.
import {
  Server,
  ServerCredentials,
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status,
} from '@grpc/grpc-js';
import { callsPerConnectionMax, connectionIdleMs, requestArrivalMs } from './limits.ts';

export interface Guard {
  /** Maximum size of one message from a caller. */
  readonly messageBytesMax: number;
  /**
   * Rejects if the caller must not call `method`, such as `Status`. The caller receives the error's gRPC status, if it has one.
   */
  check(
    call: Pick<ServerInterceptingCallInterface, 'getPeer' | 'getAuthContext'>,
    method: string,
  ): Promise<void>;
}

/** Returns a server, and a function that passes it an accepted connection. The server does not listen or encrypt. */
export function guardedServer(guard: Guard) {
  const server = new Server({
    'grpc.max_concurrent_streams': callsPerConnectionMax,
    'grpc.max_connection_idle_ms': connectionIdleMs,
    'grpc.max_receive_message_length': guard.messageBytesMax,
    interceptors: [interceptorOf(guard)],
  });
  const { injectConnection } = server.createConnectionInjector(ServerCredentials.createInsecure());
  return { server, injectConnection };
}

/** gRPC reads the body of a request only after the interceptor has passed on the metadata. */
function interceptorOf(guard: Guard): ServerInterceptor {
  return ({ path, requestStream }, call) => {
    const expire = () =>
      call.sendStatus({ code: status.DEADLINE_EXCEEDED, details: 'the request did not arrive in time' });
    const timer = requestStream ? undefined : setTimeout(expire, requestArrivalMs).unref();
    return new ServerInterceptingCall(call, {
      start: listen =>
        listen({
          onReceiveMetadata(metadata, next) {
            guard
              .check(call, path.slice(path.lastIndexOf('/') + 1))
              .then(() => next(metadata))
              .catch(error => {
                const { code, message, details = message, metadata: trailer } = error;
                call.sendStatus({
                  code: code in status ? code : status.INTERNAL,
                  details,
                  metadata: trailer,
                });
              });
          },
          onReceiveHalfClose(next) {
            clearTimeout(timer);
            next();
          },
          onCancel: () => clearTimeout(timer),
        }),
    });
  };
}
