// Creates gRPC clients that connect to peers over mTLS, and reports each peer's authenticated id.
import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext } from 'node:tls';
import { type ChannelCredentials, type ClientOptions, credentials } from '@grpc/grpc-js';
import { v1 } from '../../api/proto.ts';
import type { Credentials } from '../identity/certificates.ts';
import { idIn } from '../identity/identity.ts';
import { serverNameOf } from './node-credentials.ts';

export type PeerClient = InstanceType<typeof v1.PeerService>;

/**
 * Returns a client for the agent at `address` (HOST:PORT). The client connects on the first call.
 * @param onIdentity called with the authenticated peer id; returns an Error to reject the peer
 */
export function peerClient(
  own: Credentials,
  address: string,
  onIdentity: (id: string) => Error | undefined,
): PeerClient {
  return new v1.PeerService(address, ...channelFor(own, onIdentity));
}

/** A machine that is off is dialled every few seconds, so the keys are loaded only once. */
const contexts = new WeakMap<Credentials, SecureContext>();

/** Returns the credentials and options for a gRPC client. @param onIdentity see {@link peerClient} */
export function channelFor(
  own: Credentials,
  onIdentity: (id: string) => Error | undefined = () => undefined,
): [ChannelCredentials, ClientOptions] {
  const { keyId, ca, cert, key } = own;
  const context = contexts.getOrInsertComputed(own, () => createSecureContext({ ca, cert, key }));
  const secure = credentials.createFromSecureContext(context, {
    checkServerIdentity: (_name, peer) => {
      const id = idIn(new X509Certificate(peer.raw));
      return id === '' ? new Error("the peer's certificate has no Ed25519 key") : onIdentity(id);
    },
  });
  const options = {
    // The server uses this name to choose its certificate. The peer's identity is checked separately, by `onIdentity`.
    'grpc.ssl_target_name_override': serverNameOf(keyId),
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_retries': 0,
    'grpc.enable_http_proxy': 0,
  };
  return [withoutLateConnection(secure), options];
}

/**
 * Works around a bug in grpc-js 1.14 (`Subchannel.unref`): a client that is closed while it waits to reconnect still connects once more,
 * and never closes that connection. gRPC destroys the connector with the client, and asks it before each attempt.
 */
function withoutLateConnection(secure: ChannelCredentials): ChannelCredentials {
  const create = secure._createSecureConnector.bind(secure);
  secure._createSecureConnector = (...args) => {
    const connector = create(...args);
    const destroy = connector.destroy.bind(connector);
    connector.destroy = () => {
      connector.waitForReady = () => Promise.reject(new Error('the client is closed'));
      destroy();
    };
    return connector;
  };
  return secure;
}
