// The jobs of `clusterctl doctor test`.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { hasPassed } from '../../../src/cli/commands/doctor-test.ts';
import type { Result } from '../../../src/cli/trials/trials.ts';

const script = join(import.meta.dirname, '../../../src/cli/trials/files.sh');

test('a folder that refuses large writes fails the trial, and gets no speed', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'clusteros-'));
  const limited = 'trap "" XFSZ; ulimit -f 1; exec bash "$@"';
  const { status, stdout } = spawnSync('bash', ['-c', limited, 'bash', script, folder.path], {
    encoding: 'utf8',
  });
  assert.deepEqual({ status, stdout, left: readdirSync(folder.path) }, { status: 1, stdout: '', left: [] });
});

test('the trials pass only if a job has run, and no member has failed or stayed untested', () => {
  const passes = (...jobs: Result['result'][]) =>
    hasPassed(jobs.map(result => ({ test: 'job', on: '', result, detail: '' })));
  assert.deepEqual(
    [passes('passed', 'off'), passes('passed', 'untested'), passes('passed', 'FAILED'), passes('off')],
    [true, false, false, false],
  );
});
