// What is derived from a key. If any of it changes, a cluster cannot open its secrets, or its machines refuse each other.

import { X509Certificate } from 'node:crypto';
import { issueCredentials } from '../../../src/agent/identity/certificates.ts';
import { keyIdOf, proofOf } from '../../../src/agent/identity/cluster-keys.ts';
import { identityFrom, recordSignerOf } from '../../../src/agent/identity/identity.ts';
import { sealerFrom } from '../../../src/agent/identity/sealing.ts';
import { confMark } from '../../../src/host/file-text.ts';
import { accountsInBackup, objectsInBackup, stateInBackup } from '../../../src/model/backup.ts';

/** For a made-up key. */
export async function derivedValues() {
  const key = new Uint8Array(32).fill(7);
  const identity = identityFrom(key);
  const { ca } = await issueCredentials(key, identity, 0);
  const authority = new X509Certificate(ca);
  return {
    keyId: keyIdOf(key),
    proof: proofOf(key, identity.id),
    sealed: sealerFrom(key, count => new Uint8Array(count)).seal(Buffer.from('text')),
    authority: [authority.subject, authority.publicKey.export({ format: 'jwk' }).x],
    nodeId: identity.id,
    signature: recordSignerOf(identity).sign('text'),
    // These are not derived, but an upgrade or a restore must find them.
    confMark,
    inBackup: [stateInBackup, accountsInBackup, objectsInBackup],
  };
}
