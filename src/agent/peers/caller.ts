// Identifies the caller of a gRPC method by the key in its certificate. The name in the certificate is ignored.
import { X509Certificate } from 'node:crypto';
import { idIn } from '../identity/identity.ts';

/** The part of a gRPC call that identifies the caller. */
export interface Caller {
  getAuthContext(): { readonly sslPeerCertificate?: { readonly raw: Buffer } };
  getPeer(): string;
}

/** Maps recent certificates to their IDs. Parsing a certificate costs more than most requests do. */
const known = new Map<string, string>();
const knownMax = 256;

/** Returns the id of the calling node, or an empty string if it has no valid certificate. */
export function callerOf(call: Caller): string {
  const { sslPeerCertificate } = call.getAuthContext();
  if (!sslPeerCertificate) return '';
  const { raw } = sslPeerCertificate;
  if (known.size >= knownMax) known.clear();
  return known.getOrInsertComputed(raw.toString('base64'), () => idIn(new X509Certificate(raw)));
}
