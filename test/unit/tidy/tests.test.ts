// Checks that something runs every test, and that the weekly ones still ask for what exists.
import assert from 'node:assert/strict';
import { globSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { isProblemCode } from '../../../src/model/problems/catalogue.ts';
import { caches } from '../../harness/caches.ts';
import { clusters } from '../../harness/soak/clusters.ts';

const root = join(import.meta.dirname, '../../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const filesLike = (pattern: string) => globSync(pattern, { cwd: root });
const namesIn = (suite: string) =>
  filesLike(`test/${suite}/*.test.ts`).map(file => basename(file, '.test.ts').replace(/^\d+-/, ''));
const jobsOf = (workflow: string) => parse(read(`.github/workflows/${workflow}.yml`)).jobs;
const areas = [...readdirSync(join(root, 'test/faults')), 'simulation'];

test('the weekly workflow has a job for each area and each soak', () => {
  const { faults, soak } = jobsOf('faults');
  assert.deepEqual(new Set(faults.strategy.matrix.area), new Set(areas));
  assert.deepEqual(new Set(soak.strategy.matrix.cluster), new Set(Object.keys(clusters)));
});

test('a release needs the faults, and each file of test/vm', () => {
  const { release, faults, boot } = jobsOf('release');
  assert.deepEqual(release.needs, ['test', 'faults', 'boot']);
  assert.equal(faults.uses, './.github/workflows/faults.yml');
  assert.deepEqual(new Set(boot.strategy.matrix.file), new Set(namesIn('vm')));
});

test('each cache is needed by areas and journeys that exist', () => {
  const needing = new Set(Object.values(caches).flatMap(({ neededBy }) => neededBy));
  assert.deepEqual([...needing.difference(new Set([...areas, ...namesIn('e2e')]))], []);
});

test('each file with rows is used by a test file', () => {
  const files = filesLike('test/faults/**/*.rows.ts');
  const isUsed = (file: string) =>
    filesLike(`${dirname(file)}/*.test.ts`).some(each => read(each).includes(`/${basename(file)}'`));
  assert.ok(files.length > 10);
  assert.deepEqual(
    files.filter(file => !isUsed(file)),
    [],
  );
});

test('each code that a row asks for is in the catalogue', () => {
  const call = /\b(?:shows|showsNo|stopsShowing|untilShown|untilGone)\(\s*[^,()]+,\s*'([^']+)'/g;
  const codes = filesLike('test/{e2e,faults}/**/*.ts').flatMap(file =>
    [...read(file).matchAll(call)].map(([, code = '']) => code),
  );
  assert.ok(codes.length > 50);
  assert.deepEqual(
    codes.filter(code => !isProblemCode(code)),
    [],
  );
});
