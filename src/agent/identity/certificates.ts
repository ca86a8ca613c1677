// Issues the node's certificates, signed by a certificate authority (CA) that is derived from the cluster key. A TLS 1.3 handshake with
// such a certificate proves both the peer's node id and its possession of the cluster key.
import 'reflect-metadata';
import { createHash, createPublicKey, hkdfSync } from 'node:crypto';
import {
  BasicConstraintsExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { certificateLifeMs } from '../limits.ts';
import { keyIdOf } from './cluster-keys.ts';
import { type Identity, privateKeyFrom } from './identity.ts';

const algorithm = { name: 'Ed25519' };
// The CA certificate never expires, because it must last as long as the cluster key. It is valid from 1970, because some machines boot with
// their clock set to that year.
const authorityFrom = new Date('1970-01-01T00:00:00Z');
const authorityUntil = new Date('9999-12-31T23:59:59Z');

/** Certificate and key that a node uses in handshakes. The field names match the Node.js TLS options. */
export interface Credentials {
  /** PEM-encoded CA certificate. Identical on all nodes with the same cluster key. */
  readonly ca: string;
  /** PEM certificate for the node's identity key. */
  readonly cert: string;
  readonly key: string;
  readonly keyId: string;
  readonly issuedAtMs: number;
}

/** Derives the CA from `clusterKey` (32 bytes). */
async function authorityOf(clusterKey: Uint8Array) {
  const seed = new Uint8Array(hkdfSync('sha256', clusterKey, 'clusteros/ca/v1', 'ed25519', 32));
  const secret = privateKeyFrom(seed);
  const open = createPublicKey(secret);
  const keys = {
    privateKey: secret.toCryptoKey(algorithm, true, ['sign']),
    publicKey: open.toCryptoKey(algorithm, true, ['verify']),
  };
  // Include a hash of the public key in the CA's name. For a certificate from another cluster, OpenSSL then reports an unknown issuer
  // rather than an invalid signature.
  const spki = open.export({ format: 'der', type: 'spki' });
  const subject = `CN=clusteros ${createHash('sha256').update(spki).digest('hex').slice(0, 16)}`;
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: '01',
    name: subject,
    notBefore: authorityFrom,
    notAfter: authorityUntil,
    keys,
    signingAlgorithm: algorithm,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
    ],
  });
  return { ca: certificate.toString('pem'), subject, ...keys };
}

/** Issues a certificate for `identity`. @param wallMs current wall-clock time */
export async function issueCredentials(
  clusterKey: Uint8Array,
  identity: Identity,
  wallMs: number,
): Promise<Credentials> {
  const { ca, subject, privateKey } = await authorityOf(clusterKey);
  const serial = createHash('sha256').update(`${identity.id}/${wallMs}`).digest('hex').slice(0, 30);
  const certificate = await X509CertificateGenerator.create({
    serialNumber: `01${serial}`,
    subject: `CN=${identity.id}`,
    issuer: subject,
    notBefore: new Date(wallMs - certificateLifeMs),
    notAfter: new Date(wallMs + certificateLifeMs),
    publicKey: identity.publicKey.toCryptoKey(algorithm, true, ['verify']),
    signingKey: privateKey,
    signingAlgorithm: algorithm,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
    ],
  });
  return {
    ca,
    cert: certificate.toString('pem'),
    key: identity.privateKey.export({ format: 'pem', type: 'pkcs8' }).toString(),
    keyId: keyIdOf(clusterKey),
    issuedAtMs: wallMs,
  };
}
