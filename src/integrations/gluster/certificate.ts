// The certificate that GlusterFS uses to prove that a machine belongs to the cluster. All members create the same certificate from a key in
// the cluster state.
import 'reflect-metadata';
import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { basename } from 'node:path';
import { X509CertificateGenerator } from '@peculiar/x509';
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { hasOriginal, keepOriginal, restoreOriginal } from '../../host/originals.ts';
import { SerialQueue } from '../../host/serial.ts';
import { runUnconfined, systemctl } from '../../host/systemd.ts';
import type { ClusterView } from '../../model/view.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { certificateKey, files } from './names.ts';

/** The PKCS #8 prefix of an Ed25519 private key (RFC 8410, section 7). The 32-byte key follows it. */
const keyStart = Buffer.from('302e020100300506032b657004220420', 'hex');
const algorithm = { name: 'Ed25519' };
/** Serialises certificate creation, because the `storage` and `mount` roles run in parallel and both create the certificate. */
const queue = new SerialQueue();

/** @throws Waiting until the leader has created the key */
export function ensureCertificate(host: Host, view: ClusterView): Promise<void> {
  return queue.run(async () => {
    await linkCertificate(host);
    if (await hasCertificate(host, view)) return;
    const { key, certificate } = await credentialsIn(view);
    await host.ensureFolder('/var/lib/glusterd', { mode: 0o755 });
    // Another program may have a certificate for GlusterFS here. An interrupted attempt has already left our key.
    if ((await textOf(host, files.key)) !== key && !(await hasOwnCertificate(host)))
      for (const path of certificateFiles) await keepOriginal(host, path);
    await host.writeFile(files.secureAccess, '', { mode: 0o600 });
    await host.writeFile(files.key, key, { mode: 0o600 });
    await host.writeFile(files.certificate, certificate, { mode: 0o644 });
    // Write this file last, because it marks the setup as complete. This ensures that an interrupted setup is retried.
    await host.writeFile(files.authority, certificate, { mode: 0o644 });
    // glusterd reads its certificate only when it starts.
    await systemctl(host, 'try-restart', 'glusterd');
  });
}

/** @throws Waiting until the leader has created the key */
export async function hasCertificate(host: Host, view: ClusterView): Promise<boolean> {
  return (await textOf(host, files.authority)) === (await credentialsIn(view)).certificate;
}

const certificateFiles = [files.authority, files.certificate, files.key];

const subject = 'CN=ClusterOS home folders';
/** Some builds, such as Debian 12's, look for the three files here. */
const otherFolder = '/usr/lib/ssl';

/** Whether the installed certificate is one of ClusterOS, even if it is from an earlier storage or cluster. */
export async function hasOwnCertificate(host: Host): Promise<boolean> {
  const text = await textOf(host, files.authority);
  try {
    return text !== undefined && new X509Certificate(text).subject === subject;
  } catch {
    return false;
  }
}

export async function missingLinks(host: Host): Promise<readonly string[]> {
  const present = await host.listFolder(otherFolder);
  return certificateFiles.filter(path => present.length > 0 && !present.includes(basename(path)));
}

async function linkCertificate(host: Host): Promise<void> {
  const missing = await missingLinks(host);
  if (missing.length === 0) return;
  await runUnconfined(host, ['ln', '--symbolic', ...missing, otherFolder]);
  await systemctl(host, 'try-restart', 'glusterd');
}

/** Whether `text` is this certificate, or its private key. */
function belongsTo(certificate: string, text: string): boolean {
  try {
    return text === certificate || new X509Certificate(certificate).checkPrivateKey(createPrivateKey(text));
  } catch {
    return false;
  }
}

/** Deletes the certificate, and puts back the one that the machine had before it joined. */
export async function restoreCertificate(host: Host): Promise<void> {
  if (!(await hasOwnCertificate(host))) return;
  if ((await host.listFolder(otherFolder)).length > 0)
    await runUnconfined(host, [
      'find',
      otherFolder,
      '-maxdepth',
      '1',
      '-lname',
      '/etc/ssl/glusterfs.*',
      '-delete',
    ]);
  if (!(await hasOriginal(host, files.authority))) await host.removeFile(files.secureAccess);
  const own = await textOrEmpty(host, files.authority);
  for (const path of certificateFiles.toReversed()) {
    // An interrupted attempt may have put the original back already.
    if (belongsTo(own, await textOrEmpty(host, path))) await host.removeFile(path);
    await restoreOriginal(host, path);
  }
}

/** Every pass compares the certificate, and making it takes many milliseconds. */
let latest:
  | { readonly seed: Uint8Array; readonly credentials: ReturnType<typeof credentialsFrom> }
  | undefined;

async function credentialsIn({ secret }: ClusterView) {
  const seed = secret(certificateKey.name);
  if (!seed) throw new Waiting('certificate', 'the leader has not created the key yet');
  if (!latest || Buffer.compare(latest.seed, seed) !== 0)
    latest = { seed, credentials: credentialsFrom(seed) };
  return await latest.credentials;
}

async function credentialsFrom(seed: Uint8Array) {
  const key = createPrivateKey({ key: Buffer.concat([keyStart, seed]), format: 'der', type: 'pkcs8' });
  const certificate = await X509CertificateGenerator.createSelfSigned({
    serialNumber: '01',
    name: subject,
    notBefore: new Date('1970-01-01T00:00:00Z'),
    // The certificate never expires, because the storage would stop working if it did. Removed members are blocked by IP address instead.
    notAfter: new Date('9999-12-31T23:59:59Z'),
    signingAlgorithm: algorithm,
    keys: {
      privateKey: key.toCryptoKey(algorithm, true, ['sign']),
      publicKey: createPublicKey(key).toCryptoKey(algorithm, true, ['verify']),
    },
  });
  return {
    key: key.export({ format: 'pem', type: 'pkcs8' }).toString(),
    certificate: `${certificate.toString('pem')}\n`,
  };
}
