// Creates a kubeconfig for an administrator. The kubeconfig contains a new client certificate whose lifetime the operator chooses. The
// certificate is signed by the client CA, which every k3s server has. ClusterOS never hands out the admin credential that k3s generates.
import 'reflect-metadata';
import { createPrivateKey, KeyObject, webcrypto } from 'node:crypto';
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { stringify } from 'yaml';
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { credentialBackdateMs, credentialLifeMaxMs } from '../limits.ts';
import { files, folders } from '../names.ts';

const curve = { name: 'ECDSA', namedCurve: 'P-256' };
const signing = { name: 'ECDSA', hash: 'SHA-256' };

/**
 * Returns a kubeconfig for `server` (a URL) with a new credential that is valid for `lifeMs` from `nowMs`. The context, cluster and user
 * are all called `name`.
 * @throws ServiceError when this machine is not a server
 */
export async function kubeconfig(
  host: Host,
  {
    name,
    server,
    lifeMs,
    nowMs,
  }: { readonly name: string; readonly server: string; readonly lifeMs: number; readonly nowMs: number },
): Promise<string> {
  const tls = `${folders.data}/server/tls`;
  const [serverCa, clientCa, clientKey] = await Promise.all(
    [files.authority, `${tls}/client-ca.crt`, `${tls}/client-ca.key`].map(path => textOf(host, path)),
  );
  if (!serverCa || !clientCa || !clientKey)
    throw new ServiceError(
      'no-authority',
      false,
      'this member is not a Kubernetes server: choose a server with --server',
    );
  const keys = await webcrypto.subtle.generateKey(curve, true, ['sign', 'verify']);
  const issuer = new X509Certificate(clientCa);
  const serial = Buffer.from(webcrypto.getRandomValues(new Uint8Array(16)));
  // A serial number must be positive: clear the sign bit of the ASN.1 integer.
  serial[0] = (serial[0] ?? 0) & 0x7f;
  const certificate = await X509CertificateGenerator.create({
    serialNumber: serial.toString('hex'),
    // The API server treats members of this group as administrators (kubernetes.io, RBAC, system:masters).
    subject: 'O=system:masters, CN=clusteros:admin',
    issuer: issuer.subject,
    notBefore: new Date(nowMs - credentialBackdateMs),
    notAfter: new Date(nowMs + Math.min(lifeMs, credentialLifeMaxMs)),
    publicKey: keys.publicKey,
    signingKey: createPrivateKey(clientKey).toCryptoKey(curve, false, ['sign']),
    signingAlgorithm: signing,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment, true),
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth]),
    ],
  });
  const pem = KeyObject.from(keys.privateKey).export({ format: 'pem', type: 'pkcs8' }).toString();
  const base64 = (text: string) => Buffer.from(text).toString('base64');
  return stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server, 'certificate-authority-data': base64(serverCa) } }],
    users: [
      {
        name,
        user: {
          'client-certificate-data': base64(`${certificate.toString('pem')}\n`),
          'client-key-data': base64(pem),
        },
      },
    ],
    contexts: [{ name, context: { cluster: name, user: name } }],
    'current-context': name,
  });
}
