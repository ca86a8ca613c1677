// Tests that a node keeps its identity, and that its boot epoch only increases.
import assert from 'node:assert/strict';
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadIdentity, peekIdentity, raiseEpoch, readEpoch } from '../../../src/agent/identity/identity.ts';
import { StartError } from '../../../src/agent/start-error.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

test('the first start creates an identity that only its owner can read; later starts use it', async t => {
  const folder = await temporaryFolder(t);
  assert.equal(await peekIdentity(folder), undefined);
  const { id } = await loadIdentity(folder);
  assert.match(id, /^[0-9a-f]{32}$/);
  assert.equal((await loadIdentity(folder)).id, id);
  assert.equal((await peekIdentity(folder))?.id, id);
  assert.equal((await stat(join(folder, 'node.key'))).mode & 0o777, 0o600);
});

test('different data folders have different identities', async t => {
  const [one, other] = [
    await loadIdentity(await temporaryFolder(t)),
    await loadIdentity(await temporaryFolder(t)),
  ];
  assert.notEqual(one.id, other.id);
});

test('the epoch increases by one at each boot', async t => {
  const folder = await temporaryFolder(t);
  assert.equal(await readEpoch(folder), 0);
  assert.deepEqual([await raiseEpoch(folder), await raiseEpoch(folder), await readEpoch(folder)], [1, 2, 2]);
});

test('a damaged key or epoch file causes an error and is not replaced', async t => {
  const folder = await temporaryFolder(t);
  await writeFile(join(folder, 'node.key'), 'not a key');
  await assert.rejects(
    loadIdentity(folder),
    (error: Error) => error instanceof StartError && /identity key .* is damaged: move/.test(error.message),
  );
  for (const text of ['', '0', '-3', '1.5', 'x']) {
    await writeFile(join(folder, 'epoch'), text);
    await assert.rejects(raiseEpoch(folder), /boot epoch .* is damaged: move/);
  }
});
