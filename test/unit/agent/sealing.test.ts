// Tests that an encrypted secret can be decrypted only with the same key, and only if it is undamaged.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { sealerFrom } from '../../../src/agent/identity/sealing.ts';

const secretBytes = (count: number) => new Uint8Array(randomBytes(count));

test('an encrypted secret can be decrypted and does not reveal its content', () => {
  const sealer = sealerFrom(secretBytes(32), secretBytes);
  const secret = new TextEncoder().encode('the munge key');
  const sealed = sealer.seal(secret);
  assert.deepEqual(sealer.open(sealed), secret);
  assert.ok(!Buffer.from(sealed, 'base64').includes('munge'));
  assert.notEqual(sealer.seal(secret), sealed, 'each encryption uses a new nonce');
});

test('a secret cannot be decrypted with another key, after a bit flip or after truncation', () => {
  const sealer = sealerFrom(secretBytes(32), secretBytes);
  const sealed = sealer.seal(new Uint8Array([1, 2, 3]));
  assert.equal(sealerFrom(secretBytes(32), secretBytes).open(sealed), undefined);
  const bytes = Buffer.from(sealed, 'base64');
  bytes.writeUInt8(bytes.readUInt8(30) ^ 1, 30);
  assert.equal(sealer.open(bytes.toString('base64')), undefined);
  assert.equal(sealer.open('AAAA'), undefined);
});
