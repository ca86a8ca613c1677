// Issues this node's certificates, one for each cluster key in use, and renews them when necessary.

import { isNear } from '../../model/time.ts';
import { type Credentials, issueCredentials } from '../identity/certificates.ts';
import { type ClusterKeys, keyIdOf } from '../identity/cluster-keys.ts';
import type { Identity } from '../identity/identity.ts';
import { certificateRenewMs } from '../limits.ts';

const suffix = '.key.clusteros.internal';

/** Returns the TLS server name that identifies the client's cluster key, so that the server uses the same key. */
export const serverNameOf = (keyId: string): string => `${keyId}${suffix}`;

export interface NodeCredentials {
  current(): Promise<Credentials>;
  /**
   * Returns the credentials for the cluster key that a client requests. Returns undefined if the client requests the current key or an
   * unknown key. In both cases, the server uses the current key.
   */
  named(serverName: string): Promise<Credentials | undefined>;
}

export function credentialsOf(identity: Identity, keys: ClusterKeys, wallMs: () => number): NodeCredentials {
  const issued = new Map<string, Credentials>();
  const credentialsFor = async (key: Uint8Array): Promise<Credentials> => {
    const keyId = keyIdOf(key);
    const known = issued.get(keyId);
    if (known && isNear(wallMs(), known.issuedAtMs, certificateRenewMs)) return known;
    const credentials = await issueCredentials(key, identity, wallMs());
    issued.set(keyId, credentials);
    return credentials;
  };
  return {
    current: () => credentialsFor(keys.current),
    async named(serverName) {
      const id = serverName.replace(suffix, '');
      const found = id === keys.id ? undefined : keys.find(id);
      return found && credentialsFor(found.key);
    },
  };
}
