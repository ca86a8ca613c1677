// The error for an invalid cluster key is one line with the file and the fix, and never contains any part of the key.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { readClusterKey } from '../../../src/agent/identity/cluster-key.ts';
import { StartError } from '../../../src/agent/start-error.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const base64 = (bytes: number) => randomBytes(bytes).toString('base64');

test('the key file contains a key or a ticket', async t => {
  const path = join(await temporaryFolder(t), 'cluster.key');
  const text = base64(32);
  for (const isTicket of [false, true]) {
    await writeFile(path, `${isTicket ? 'ticket:' : ''}${text}\n`, { mode: 0o600 });
    assert.deepEqual(await readClusterKey(path), {
      key: new Uint8Array(Buffer.from(text, 'base64')),
      isTicket,
    });
  }
});

/** Checks the error for the key file at `path`. */
const refused = (path: string, expected: RegExp) =>
  assert.rejects(readClusterKey(path), (error: Error) => {
    assert.ok(error instanceof StartError && !error.message.includes('\n') && error.message.includes(path));
    assert.match(error.message, expected);
    return true;
  });

test('a missing key file, and a folder in its place, cause an error with the fix', async t => {
  await refused('/nonexistent/cluster.key', /is missing: run "sudo clusterctl init".*"sudo clusterctl join"/);
  await refused(await temporaryFolder(t), /cannot be read \(EISDIR\)/);
});

const wrongLength = /^(?!.*hunter2).*must be 32 bytes in base64/;
for (const [what, text, expected, mode = 0o600] of [
  ['that others can read', base64(32), /can be read by others \(mode 0644\): run "chmod 0600/, 0o644],
  ['that is too short', `hunter2${base64(16)}`, wrongLength],
  ['that is too long', `hunter2${base64(40)}`, wrongLength],
  ['that is not base64', `hunter2${base64(32).slice(0, 33)}!!!!`, wrongLength],
  ['that is empty', '', /is empty/],
  ['with an empty ticket', 'ticket:', /is empty/],
] as const)
  test(`a key file ${what} causes an error with the fix, but without the key`, async t => {
    const path = join(await temporaryFolder(t), 'cluster.key');
    await writeFile(path, text);
    await chmod(path, mode);
    await refused(path, expected);
  });
