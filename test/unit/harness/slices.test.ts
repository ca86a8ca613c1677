// Tests how test/faults is divided for CI.
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import seconds from '../../faults/seconds.json' with { type: 'json' };
import { fileOf, journeysReplacedBy, slicesOf, turnOf } from '../../harness/slices.ts';

test('each file is in one slice, and only a single file makes a slice longer than ten minutes', () => {
  assert.deepEqual(slicesOf({ a: 100, b: 700, c: 350, d: 300, e: 250 }), [['b'], ['c', 'e'], ['a', 'd']]);
});

test('a file without a duration is a slice by itself', () => {
  assert.deepEqual(slicesOf({ a: 100, b: null, c: 100 }), [['b'], ['a', 'c']]);
});

test('only a file of more than 15 minutes takes the time of journeys', () => {
  const takes = { a: 900, b: null, c: 901 };
  assert.deepEqual(
    slicesOf(takes).map(slice => journeysReplacedBy(slice, takes)),
    [['homes', 'kubernetes', 'limits'], [], []],
  );
});

test('every slice gets its turn', () => {
  const turns = new Set(Array.from({ length: 500 }, (_, commit) => turnOf(String(commit), 40)));
  assert.equal(turns.size, 40);
});

test('test/faults/seconds.json names every file, so that each gets its turn', () => {
  const files = globSync('test/{faults/*,simulation}/*.test.ts', { cwd: `${import.meta.dirname}/../../..` });
  assert.deepEqual(Object.keys(seconds).map(fileOf).sort(), files.sort());
});
