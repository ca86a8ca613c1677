import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { keepFiles } from '../../../src/host/file-text.ts';
import { realHost } from '../../../src/host/host.ts';

test('roles that want the same file at once all succeed, and one of them writes it', async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/file-text-`);
  const host = realHost();
  const path = `${folder.path}/unit`;
  const changes = await Promise.all([1, 2, 3].map(() => keepFiles(host, { [path]: 'text' })));
  assert.deepEqual(changes, [true, false, false]);
  assert.equal(readFileSync(path, 'utf8'), 'text');
});
