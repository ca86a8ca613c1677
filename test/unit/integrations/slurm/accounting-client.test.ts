// Runs the script before sacct in a real shell, with a stand-in whose first call fails. faults/people/workflows.rows.ts uses the real one.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { accountingClient } from '../../../../src/integrations/slurm/config/local-commands.ts';

const refused = 'sacct: error: _open_persist_conn: failed to open persistent connection to host';

/** @param answer what the stand-in does from its second call on */
function run([name = '', ...args]: readonly string[], answer: string, waitS = 100, env = {}) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'clusteros-sacct-'));
  const [real, calls] = [join(folder.path, 'real'), join(folder.path, 'calls')];
  mkdirSync(real);
  const standIn = `#!/bin/sh
echo "$(basename $0) $*" >>${calls}
[ $(wc -l <${calls}) != 1 ] || { echo header; echo '${refused}' >&2; exit 1; }
${answer}`;
  for (const each of ['sacct', 'sacctmgr']) writeFileSync(join(real, each), standIn, { mode: 0o755 });
  writeFileSync(join(folder.path, name), accountingClient(waitS, real), { mode: 0o755 });
  const { status, stdout, stderr } = spawnSync(join(folder.path, name), args, {
    encoding: 'latin1',
    env: { ...process.env, ...env },
  });
  return { result: [status, stdout, stderr], calls: readFileSync(calls, 'utf8').trim().split('\n') };
}

test('only the last attempt shows, with its exact output and exit code', () => {
  assert.deepEqual(run(['sacct'], 'true').result, [0, '', '']);
  assert.deepEqual(run(['sacct'], "printf 'a\\001\\377\\n\\n'; echo odd >&2; exit 3").result, [
    3,
    'a\x01\xff\n\n',
    'odd\n',
  ]);
});

test('a query is repeated, and a change runs once', () => {
  assert.deepEqual(run(['sacctmgr', '-n', 'show', 'user'], '').calls, Array(2).fill('sacctmgr -n show user'));
  assert.deepEqual(run(['sacctmgr', 'add', 'user', 'show'], '').calls.slice(1), [
    'sacct --noheader --jobs=1',
    'sacctmgr add user show',
  ]);
});

test('the wait has an end, and the agent does not wait', () => {
  const failure = [1, 'header\n', `${refused}\n`];
  assert.deepEqual(run(['sacct'], '', 0).result, failure);
  assert.deepEqual(run(['sacct'], '', 100, { RUNTIME_DIRECTORY: '/run/clusteros' }).result, failure);
});
