// What test/run.ts counts as passed, on a small test file.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const sample = `import { test } from 'node:test';
test('it fails', () => { throw new Error('wrong'); });
test('it passes (a.b)', () => {});
test('it lacks Go', { skip: 'needs Go' }, () => {});`;

test('a required test cannot be skipped, and a row runs alone by its name', async t => {
  const file = `${await temporaryFolder(t)}/sample.test.mjs`;
  writeFileSync(file, sample);
  const groups = [
    { name: 'required', isRequired: true },
    { name: 'optional' },
    { name: 'one', row: '(a.b)' },
    { name: 'none', row: 'no such row' },
  ].map(each => ({ ...each, files: [file] }));
  const script = `import { runGroups } from '${import.meta.resolve('../../harness/runner.ts')}';
console.error((await runGroups(${JSON.stringify(groups)}, 1)).join('\\n'));`;
  // Node runs no files from within a test.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  writeFileSync(`${file}.run.mjs`, script);
  const { stderr } = await promisify(execFile)(process.execPath, [`${file}.run.mjs`], { env });
  assert.deepEqual(
    stderr
      .replace(/, \d+ s/g, '')
      .trim()
      .split('\n'),
    [
      'FAILED  required (1 of 3 tests)',
      'FAILED  optional (1 of 2 tests)',
      'PASSED  one (1 of 1 tests)',
      'NO TEST none (0 of 0 tests)',
    ],
  );
});
