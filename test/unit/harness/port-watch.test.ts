import assert from 'node:assert/strict';
import test from 'node:test';
import { turnsOf } from '../../harness/slurm/port-watch.ts';

const taken = (host: string, fromMs: number, toMs: number) => ({ host, fromMs, toMs });

test('hosts that serve one after the other have one turn each', () => {
  const all = [
    taken('a', 0, 1),
    taken('a', 100, 101),
    taken('b', 200, 205),
    taken('b', 300, 301),
    taken('c', 400, 401),
  ];
  assert.deepEqual(turnsOf(all), ['a', 'b', 'c']);
});

test('hosts that serve at the same time have interleaved turns', () => {
  assert.deepEqual(turnsOf([taken('a', 0, 1), taken('b', 2, 3), taken('a', 100, 101)]), ['a', 'b', 'a']);
});
