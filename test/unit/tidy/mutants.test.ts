// Checks that the source still contains the code that each deliberate bug in mutant-list.ts replaces.
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { mutants } from '../../simulation/mutant-list.ts';
import { placesOf, reformat, unwrap } from '../../simulation/mutant-places.ts';

const files = [...new Set(mutants.map(({ file }) => file))];

async function copyOfSource(t: TestContext): Promise<string> {
  const copy = await temporaryFolder(t);
  for (const file of files) cpSync(join(import.meta.dirname, '../../..', file), join(copy, file));
  return copy;
}

/** Returns the deliberate bugs whose code does not occur exactly once. */
function unmatchedIn(copy: string): readonly string[] {
  unwrap(copy, files);
  return mutants
    .filter(({ file, from }) => placesOf(readFileSync(join(copy, file), 'utf8'), from).length !== 1)
    .map(({ name, file }) => `${file}: ${name}`);
}

test('the code that a deliberate bug replaces occurs exactly once in the source', async t => {
  assert.deepEqual(unmatchedIn(await copyOfSource(t)), [], 'update test/simulation/mutant-list.ts');
});

test('the code is still found after its lines have been wrapped', async t => {
  const copy = await copyOfSource(t);
  reformat(copy, files, '--line-width=30');
  assert.deepEqual(unmatchedIn(copy), []);
});

test('a match may span comments, but not other code', () => {
  assert.equal(placesOf('a(); // one\n/** two */ b();', 'a(); b();').length, 1);
  assert.equal(placesOf('a(); /* one */ c(); /* two */ b();', 'a(); b();').length, 0);
});
