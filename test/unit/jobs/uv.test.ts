// test/faults/people/first-jobs.test.ts runs the real uv in shared folders.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOf, uvCallFrom } from '../../../src/jobs/uv.ts';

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
