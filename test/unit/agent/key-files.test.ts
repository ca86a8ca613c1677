// Tests which cluster key file takes precedence, and that no key is lost in a crash.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ClusterKeys, keyIdOf } from '../../../src/agent/identity/cluster-keys.ts';
import { openKeyFiles } from '../../../src/agent/identity/key-files.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const secretBytes = (count: number) => new Uint8Array(randomBytes(count));
const textOf = (key: Uint8Array) => `${Buffer.from(key).toString('base64')}\n`;

async function setUp(t: TestContext) {
  const dataDir = await temporaryFolder(t);
  const path = join(dataDir, 'given.key');
  const put = (text: string) => writeFile(path, text, { mode: 0o600 });
  const copies: boolean[] = [];
  const open = async () =>
    new ClusterKeys(await openKeyFiles({ path, dataDir }, (_text, isProblem) => copies.push(isProblem)), {
      state: {},
    });
  return { dataDir, path, put, open, copies, given: () => readFile(path, 'utf8') };
}

test('the new key is used after a restart, even if a tool has restored the old key file', async t => {
  const { dataDir, put, open, given, copies } = await setUp(t);
  const [former, next] = [secretBytes(32), secretBytes(32)];
  await put(textOf(former));
  const keys = await open();
  assert.deepEqual(copies, [], 'a first start changes nothing');
  await keys.expect(next);
  assert.equal((await open()).find(keyIdOf(next))?.isFull, true, 'an expected key survives a crash');
  await keys.replace(next);
  assert.equal(await given(), textOf(next));
  await put(textOf(former));
  const again = await open();
  assert.equal(again.id, keyIdOf(next));
  assert.equal(again.find(keyIdOf(former))?.isFull, false);
  assert.equal(await given(), textOf(next));
  assert.equal((await stat(join(dataDir, 'cluster.keys'))).mode & 0o777, 0o600);
});

test('a new key or ticket in the key file takes precedence', async t => {
  const { put, open } = await setUp(t);
  await put(textOf(secretBytes(32)));
  const keys = await open();
  await keys.replace(secretBytes(32));
  const right = secretBytes(32);
  await put(textOf(right));
  const repaired = await open();
  assert.deepEqual([repaired.id, repaired.isConfirmed], [keyIdOf(right), false]);
  await put(`ticket:${textOf(secretBytes(32))}`);
  const withTicket = await open();
  assert.equal(withTicket.isTicket, true);
  await withTicket.replace(keys.current);
  assert.deepEqual([(await open()).isTicket, (await open()).id], [false, keys.id]);
});

test('once its data folder contains the key, the agent starts without a valid key file', async t => {
  const { put, open, path, given } = await setUp(t);
  await put(textOf(secretBytes(32)));
  const keys = await open();
  await keys.replace(secretBytes(32));
  await writeFile(path, 'damaged', { mode: 0o600 });
  assert.equal((await open()).id, keys.id);
  assert.equal(await given(), 'damaged', 'the operator can correct it');
  await rm(path);
  assert.equal((await open()).id, keys.id);
  assert.notEqual(await given(), '');
});

test('if two operators replace the key at the same time, no new key is lost', async t => {
  const { put, open } = await setUp(t);
  await put(textOf(secretBytes(32)));
  const keys = await open();
  const both = [secretBytes(32), secretBytes(32)];
  await Promise.all(both.map(key => keys.expect(key)));
  const again = await open();
  for (const key of both) assert.equal(again.find(keyIdOf(key))?.isFull, true);
});
