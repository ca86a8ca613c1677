// test/faults/people/first-jobs.test.ts runs the real uv in shared folders.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refuseLocalChange, startOf, uvCallFrom } from '../../../src/jobs/uv.ts';

test('the project is looked for where uv looks for it', () => {
  const takesValue = (option: string) => ['--with', '--project', '--directory'].includes(option);
  for (const [line, folder] of Object.entries({
    'add six': process.cwd(),
    'run --with six --frozen /a/train.py': '/a',
    'run python /a/train.py --project /b': process.cwd(),
    'run --project=/b /a/train.py': '/b',
    '--directory /c run sub/train.py': '/c/sub',
    'sync --directory /c --project d': '/c/d',
  }))
    assert.equal(startOf(uvCallFrom(line.split(' '), takesValue), {}), folder, line);
});

test('uv pip is refused only if it would change an environment that one machine has', () => {
  const local = '/scratch/ada/.cache/environments/a-1';
  const attempt =
    (line: string, isLocal: boolean, env = {}) =>
    () =>
      refuseLocalChange(
        uvCallFrom(line.split(' '), option => option === '-p'),
        isLocal,
        env,
      );
  for (const refused of [
    attempt('pip install six', true),
    attempt('pip sync r.txt', false, { VIRTUAL_ENV: local }),
    attempt(`pip uninstall -p ${local}/bin/python six`, false),
  ])
    assert.throws(refused, /on this machine only/);
  for (const allowed of [
    attempt('pip list', true),
    attempt('pip install six', false),
    attempt('pip install six', true, { CONDA_PREFIX: '/opt/conda' }),
    attempt('pip install -p /opt/env six', true),
  ])
    assert.doesNotThrow(allowed);
});
