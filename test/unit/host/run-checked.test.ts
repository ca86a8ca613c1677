// Checks what the error of a failed program says.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { realHost } from '../../../src/host/host.ts';
import { runChecked } from '../../../src/host/run-checked.ts';

test('the error quotes what the program has printed, or else its exit code', async () => {
  const run = (script: string) => runChecked(realHost(), 'sh', ['-c', script]);
  await assert.rejects(run('echo no room >&2; exit 3'), /failed: no room/);
  await assert.rejects(run('exit 3'), /failed: exit code 3, without a message$/);
});
