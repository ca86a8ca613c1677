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

const samples = {
  mixed: sample,
  empty: '',
  exits: `import { test } from 'node:test'; test('a', () => {}); test('b', () => process.exit(0)); test('c', () => {});`,
  suite: `import { after, describe, test } from 'node:test'; describe('a', () => { test('b', () => {}); after(() => { throw new Error('wrong'); }); });`,
};

test('only what has run to its end passes, and a row runs alone by its name', async t => {
  const folder = await temporaryFolder(t);
  for (const [name, text] of Object.entries(samples)) writeFileSync(`${folder}/${name}.mjs`, text);
  const groups = [
    { name: 'required', file: 'mixed', isRequired: true },
    { name: 'optional', file: 'mixed' },
    { name: 'one', file: 'mixed', row: '(a.b)' },
    { name: 'none', file: 'mixed', row: 'no such row' },
    ...['empty', 'exits', 'suite'].map(name => ({ name, file: name })),
  ].map(({ file, ...each }) => ({ ...each, files: [`${folder}/${file}.mjs`] }));
  writeFileSync(
    `${folder}/run.mjs`,
    `import { runGroups } from '${import.meta.resolve('../../harness/runner.ts')}';
console.error((await runGroups(${JSON.stringify(groups)}, 1)).join('\\n'));`,
  );
  // Node runs no files from within a test.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const { stderr } = await promisify(execFile)(process.execPath, [`${folder}/run.mjs`], { env });
  for (const line of [
    /^FAILED +required \(1 of 3 /m,
    /^FAILED +optional \(1 of 2 /m,
    /^PASSED +one \(1 of 1 /m,
    /^NO TEST none /m,
    /^FAILED +empty /m,
    /^FAILED +exits /m,
    /^FAILED +suite /m,
  ])
    assert.match(stderr, line);
});
