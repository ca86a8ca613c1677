// The jobs of `clusterctl doctor test`.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

const script = join(import.meta.dirname, '../../../src/cli/trials/files.sh');

test('a folder that refuses large writes fails the trial, and gets no speed', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'clusteros-'));
  const limited = 'trap "" XFSZ; ulimit -f 1; exec bash "$@"';
  const { status, stdout } = spawnSync('bash', ['-c', limited, 'bash', script, folder.path], {
    encoding: 'utf8',
  });
  assert.deepEqual({ status, stdout, left: readdirSync(folder.path) }, { status: 1, stdout: '', left: [] });
});
