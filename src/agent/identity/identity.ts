// A node's identity is an Ed25519 key, which is created on first start and stored in the data folder. The node id is derived from this key.
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  randomBytes,
  sign,
  verify,
  type X509Certificate,
} from 'node:crypto';
import { join } from 'node:path';
import type { Seal } from '../../membership/seal.ts';
import { StartError } from '../start-error.ts';
import { readIfThere, writeDurably } from '../storage/durable-file.ts';

export interface Identity {
  /** 32 hex digits. */
  readonly id: string;
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
}

/** Length of a seed and of a raw public key. */
const keyBytes = 32;
// An Ed25519 private key in PKCS #8 is this prefix followed by the seed (RFC 8410).
const pkcs8Prefix = Buffer.from('302e020100300506032b657004220420', 'hex');

export function privateKeyFrom(seed: Uint8Array): KeyObject {
  return createPrivateKey({ key: Buffer.concat([pkcs8Prefix, seed]), format: 'der', type: 'pkcs8' });
}

function rawPublicKey(publicKey: KeyObject): Buffer {
  return publicKey.export({ format: 'der', type: 'spki' }).subarray(-keyBytes);
}

/** Derives the node id from a raw 32-byte public key. The id is the first 16 bytes of the key's SHA-256 hash, in hex. */
function idOf(raw: Uint8Array): string {
  return createHash('sha256').update(raw).digest('hex').slice(0, 32);
}

/**
 * Returns the node id derived from a certificate's key. Returns an empty string for non-Ed25519 keys, because the id depends only on the
 * last 32 bytes of the key. With other key types, an attacker could choose those bytes.
 */
export function idIn({ publicKey }: X509Certificate): string {
  return publicKey.asymmetricKeyType === 'ed25519' ? idOf(rawPublicKey(publicKey)) : '';
}

export function identityFrom(seed: Uint8Array): Identity {
  const privateKey = privateKeyFrom(seed);
  const publicKey = createPublicKey(privateKey);
  return { id: idOf(rawPublicKey(publicKey)), privateKey, publicKey };
}

// An Ed25519 public key in SPKI is this prefix followed by the 32 raw bytes (RFC 8410).
const spkiPrefix = Buffer.from('302a300506032b6570032100', 'hex');

/** Signs and verifies member records (Ed25519, RFC 8032). Uses node:crypto, which is 50 times faster than tweetnacl. */
export function recordSignerOf({ privateKey, publicKey: own }: Identity): Seal {
  return {
    publicKey: rawPublicKey(own).toString('base64'),
    sign: text => sign(null, Buffer.from(text), privateKey).toString('base64'),
    verify(publicKey, text, signature) {
      const raw = Buffer.from(publicKey, 'base64');
      if (raw.length !== keyBytes) return false;
      const key = createPublicKey({ key: Buffer.concat([spkiPrefix, raw]), format: 'der', type: 'spki' });
      return verify(null, Buffer.from(text), key, Buffer.from(signature, 'base64'));
    },
    idOf: publicKey => idOf(Buffer.from(publicKey, 'base64')),
  };
}

/** Reads the identity in `dataDir`. Returns undefined if the agent has never started. */
export async function peekIdentity(dataDir: string): Promise<Identity | undefined> {
  const path = join(dataDir, 'node.key');
  const text = await readIfThere(path);
  if (text === undefined) return undefined;
  const seed = Buffer.from(text.trim(), 'base64');
  if (seed.length !== keyBytes) throw damaged(`identity key ${path}`, dataDir);
  return identityFrom(seed);
}

/** Reads the identity in `dataDir`, or creates it on first start. */
export async function loadIdentity(dataDir: string): Promise<Identity> {
  const known = await peekIdentity(dataDir);
  if (known) return known;
  const seed = randomBytes(keyBytes);
  await writeDurably(join(dataDir, 'node.key'), `${seed.toString('base64')}\n`);
  return identityFrom(seed);
}

/** Reads the last boot epoch. Returns 0 if the agent has never started. */
export async function readEpoch(dataDir: string): Promise<number> {
  const path = join(dataDir, 'epoch');
  const text = await readIfThere(path);
  if (text === undefined) return 0;
  const epoch = Number(text.trim());
  if (!Number.isSafeInteger(epoch) || epoch < 1) throw damaged(`boot epoch file ${path}`, dataDir);
  return epoch;
}

const damaged = (file: string, dataDir: string) =>
  new StartError(
    `${file} is damaged: move the data folder ${dataDir} aside. The machine will then join with a new identity`,
  );

/** Increments the boot epoch, saves it to disk and returns it. The agent must call this before it sends its first packet. */
export async function raiseEpoch(dataDir: string): Promise<number> {
  const epoch = (await readEpoch(dataDir)) + 1;
  await writeDurably(join(dataDir, 'epoch'), `${epoch}\n`);
  return epoch;
}
