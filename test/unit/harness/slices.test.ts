// Tests which part of test/faults CI takes.
import assert from 'node:assert/strict';
import { globSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import seconds from '../../faults/seconds.json' with { type: 'json' };
import { must } from '../../harness/command.ts';
import {
  areasOf,
  fileOf,
  journeySecondsMax,
  journeysReplacedBy,
  journeysWithin,
  sliceOf,
} from '../../harness/slices.ts';
import { changedPaths } from '../../harness/submission.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const root = `${import.meta.dirname}/../../..`;
const takes = { 'slurm/a': 300, 'slurm/b': 100, 'slurm/c': 250, 'k3s/d': 200, 'k3s/e': 700, 'home/f': 2000 };
const commits = Array.from({ length: 200 }, (_, number) => String(number));

test('the files of the changed areas come first, the shortest before the others, and the rest is named', () => {
  assert.deepEqual(sliceOf(takes, new Set(['slurm']), 'any'), {
    changed: ['slurm/b', 'slurm/c'],
    drawn: ['k3s/d'],
    leftOut: ['slurm/a'],
  });
});

test('a slice has ten minutes of files, or one longer file', () => {
  for (const commit of commits) {
    const { drawn } = sliceOf(seconds, new Set(), commit);
    const total = drawn.reduce((sum, name) => sum + seconds[name as keyof typeof seconds], 0);
    assert.ok(drawn.length === 1 || total <= 600, `${drawn} take ${total} s`);
  }
});

test('every file gets its turn', () => {
  const drawn = commits.flatMap(commit => sliceOf(takes, new Set(), commit).drawn);
  assert.deepEqual(new Set(drawn), new Set(Object.keys(takes)));
});

test('only a file of more than 15 minutes takes the time of journeys', () => {
  const some = { a: 900, b: 901 };
  assert.deepEqual(journeysReplacedBy(['a'], some), []);
  assert.deepEqual(journeysReplacedBy(['b'], some), ['homes', 'kubernetes', 'limits']);
});

test('a change of code or of a test has an area, and a change of a page has none', () => {
  const paths = [
    'src/integrations/slurm/slurm.ts',
    'test/faults/gpu/cards.test.ts',
    'src/integrations/k3s/README.md',
  ];
  assert.deepEqual(areasOf(paths), new Set(['slurm', 'gpu']));
});

test('every controller and integration has an area that exists', () => {
  const known = new Set(Object.keys(seconds).map(name => name.split('/')[0]));
  for (const file of globSync('src/{controllers,integrations}/*/*.ts', { cwd: root })) {
    const areas = [...areasOf([file])];
    assert.ok(
      areas.length > 0 && areas.every(area => known.has(area)),
      `add ${file} to test/harness/slices.ts`,
    );
  }
});

test('the submission begins after the base, or four hours before its last commit', async t => {
  const cwd = await temporaryFolder(t);
  must('git', ['init', '--quiet'], { cwd });
  for (const [file, hour] of Object.entries({ old: '01', first: '09', last: '10' })) {
    writeFileSync(`${cwd}/${file}`, '');
    must('git', ['add', file], { cwd });
    const env = { GIT_COMMITTER_DATE: `2027-01-01T${hour}:00:00Z` };
    must('git', ['-c', 'user.name=a', '-c', 'user.email=a@b', 'commit', '--quiet', '--message', file], {
      cwd,
      env,
    });
  }
  assert.deepEqual(changedPaths(cwd, 'HEAD'), ['last', 'first']);
  assert.deepEqual(changedPaths(cwd, 'HEAD', 'HEAD'), ['last', 'first']);
  assert.deepEqual(changedPaths(cwd, 'HEAD', 'HEAD~'), ['last']);
});

test('only the journeys that can end in time begin, and a short one may follow one that is too long', () => {
  const light = ['restores', 'install', 'attacks'];
  const lightS = journeySecondsMax('restores');
  assert.deepEqual(journeysWithin(Number.POSITIVE_INFINITY, light, 2), light);
  assert.deepEqual(journeysWithin(2 * lightS, light, 2), light);
  assert.deepEqual(journeysWithin(2 * lightS - 1, light, 2), ['restores', 'install']);
  assert.deepEqual(journeysWithin(journeySecondsMax('limits'), ['homes', 'limits'], 1), ['limits']);
  assert.deepEqual(journeysWithin(-1, light, 2), []);
});

test('test/faults/seconds.json has the duration of every file, so that each gets its turn', () => {
  const files = globSync('test/{faults/*,simulation}/*.test.ts', { cwd: root });
  assert.deepEqual(Object.keys(seconds).map(fileOf).sort(), files.sort());
  assert.deepEqual(
    Object.entries(seconds).filter(([, takesS]) => !(takesS > 0)),
    [],
  );
});
