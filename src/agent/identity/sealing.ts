// Encrypts secrets in the replicated state with tweetnacl's secretbox (XSalsa20-Poly1305) and a key derived from the cluster key. Callers
// must not write the plaintext to disk, unless a service needs it in a file.
import { hkdfSync } from 'node:crypto';
import nacl from 'tweetnacl';

export interface Sealer {
  /** Returns the nonce and the ciphertext in base64. */
  seal(plaintext: Uint8Array): string;
  /** Returns the plaintext, or undefined if `sealed` is damaged or was encrypted with another key. */
  open(sealed: string): Uint8Array | undefined;
  /** Re-encrypts the secret in `sealed` with the current key. Returns `sealed` unchanged if decryption fails. */
  renew(sealed: string): string;
}

/** Creates a sealer for a cluster key (32 bytes). `secretBytes` supplies random 24-byte nonces, which never repeat in practice. */
export function sealerFrom(
  clusterKey: Uint8Array,
  secretBytes: (count: number) => Uint8Array = nacl.randomBytes,
): Sealer {
  const key = new Uint8Array(
    hkdfSync('sha256', clusterKey, 'clusteros/seal/v1', 'secretbox', nacl.secretbox.keyLength),
  );
  return {
    seal(plaintext) {
      const nonce = secretBytes(nacl.secretbox.nonceLength);
      return Buffer.concat([nonce, nacl.secretbox(plaintext, nonce, key)]).toString('base64');
    },
    open(sealed) {
      const bytes = Buffer.from(sealed, 'base64');
      if (bytes.length < nacl.secretbox.nonceLength) return undefined;
      const nonce = new Uint8Array(bytes.subarray(0, nacl.secretbox.nonceLength));
      return (
        nacl.secretbox.open(new Uint8Array(bytes.subarray(nacl.secretbox.nonceLength)), nonce, key) ??
        undefined
      );
    },
    renew: sealed => sealed,
  };
}

/** Returns a ciphertext's nonce as text. The nonce stays the same when a secret is re-encrypted with a new cluster key. */
export const nonceOf = (sealed: string): string => sealed.slice(0, (nacl.secretbox.nonceLength / 3) * 4);

/**
 * Re-encrypts the secret in `sealed` with the cluster key `to`. Keeps the nonce, which is safe because the key is different. Returns
 * undefined if `from` cannot decrypt `sealed`.
 */
export function resealed(sealed: string, from: Pick<Sealer, 'open'>, to: Uint8Array): string | undefined {
  const plaintext = from.open(sealed);
  if (!plaintext) return undefined;
  return sealerFrom(to, () => new Uint8Array(Buffer.from(nonceOf(sealed), 'base64'))).seal(plaintext);
}
