// Tests the linearizability checker with histories that are known to be good or bad.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type Operation, whyNotLinearizable } from './linearizable.ts';

const forEver = Number.POSITIVE_INFINITY;
const op = (
  client: string,
  kind: Operation['kind'],
  value: string,
  startMs: number,
  endMs: number,
  key = 'x',
): Operation => ({ client, kind, value, startMs, endMs, key });

test('a history is linearizable if its operations are sequential, or if overlapping operations fit some order', () => {
  const good: Operation[][] = [
    [],
    [op('a', 'read', '', 0, 1), op('a', 'write', '1', 2, 3), op('b', 'read', '1', 4, 5)],
    // Two overlapping writes can happen in either order. The read shows which write was the last.
    [op('a', 'write', '1', 0, 10), op('b', 'write', '2', 0, 10), op('c', 'read', '1', 11, 12)],
    // A read that overlaps a write may return the old or the new value.
    [op('a', 'write', '1', 0, 10), op('b', 'read', '', 1, 2), op('c', 'read', '1', 3, 4)],
    // The write got no answer: it may become visible much later, or never.
    [op('a', 'write', '1', 0, forEver), op('b', 'read', '', 5, 6), op('b', 'read', '1', 7, 8)],
    [op('a', 'write', '1', 0, forEver), op('b', 'read', '', 5, 6)],
    // Each register is checked separately.
    [op('a', 'write', '1', 0, 1), op('b', 'read', '', 2, 3, 'y')],
  ];
  for (const history of good) assert.equal(whyNotLinearizable(history), undefined);
});

test('stale reads, lost writes, values that were never written and values that disappear again are detected', () => {
  const bad: Operation[][] = [
    [op('a', 'write', '1', 0, 1), op('b', 'read', '', 2, 3)],
    [op('a', 'write', '1', 0, 1), op('b', 'write', '2', 2, 3), op('c', 'read', '1', 4, 5)],
    [op('b', 'read', '7', 0, 1)],
    // Once a value was read, it must not disappear, even if its write got no answer.
    [op('a', 'write', '1', 0, forEver), op('b', 'read', '1', 2, 3), op('b', 'read', '', 4, 5)],
    // Two readers see two writes in opposite orders.
    [
      op('a', 'write', '1', 0, 100),
      op('b', 'write', '2', 0, 100),
      op('c', 'read', '1', 1, 2),
      op('c', 'read', '2', 3, 4),
      op('d', 'read', '2', 1, 2.5),
      op('d', 'read', '1', 3, 4),
      op('e', 'read', '1', 5, 6),
      op('e', 'read', '2', 7, 8),
    ],
  ];
  for (const history of bad) assert.match(whyNotLinearizable(history) ?? '', /fits no order/);
});

test('the report shows the first operation that fits no order, and the operations before it', () => {
  const history = [
    op('a', 'write', '1', 0, 1),
    op('b', 'write', '2', 2, 3),
    op('c', 'read', '1', 4, 5),
    // The later operations are correct and unrelated.
    op('a', 'write', '3', 6, 7),
    op('b', 'read', '3', 8, 9),
    op('c', 'read', '3', 8, 9),
  ];
  assert.equal(
    whyNotLinearizable(history),
    [
      'register x: the read of "1" by c from 4.0 to 5.0 ms fits no order of the operations before it:',
      '  the write of "1" by a from 0.0 to 1.0 ms',
      '  the write of "2" by b from 2.0 to 3.0 ms',
    ].join('\n'),
  );
});

test('a search that exceeds its limit is an error, not a pass', () => {
  const writes = Array.from({ length: 8 }, (_, i) => op(`w${i}`, 'write', `${i}`, 0, 10));
  const history = [...writes, op('r', 'read', 'none of them', 11, 12)];
  assert.throws(() => whyNotLinearizable(history, 100), /exceeds 100 configurations/);
  assert.match(whyNotLinearizable(history) ?? '', /fits no order/);
});

/** Applies the definition directly, by trying every order that respects real time, with and without each unanswered write. */
function hasOrder(left: readonly Operation[], value = ''): boolean {
  if (left.every(({ endMs }) => endMs === forEver)) return true;
  return left.some(next => {
    const first = left.every(other => other === next || other.endMs >= next.startMs);
    if (!first || (next.kind === 'read' && next.value !== value)) return false;
    return hasOrder(
      left.filter(other => other !== next),
      next.value,
    );
  });
}

test('property: for small histories, the checker gives the same result as trying all orders', () => {
  const any = fc.record({
    isWrite: fc.boolean(),
    value: fc.constantFrom('', '1', '2', '3'),
    startMs: fc.nat(20),
    forMs: fc.option(fc.nat(10), { freq: 4 }),
  });
  const verdicts = { good: 0, bad: 0 };
  fc.assert(
    fc.property(fc.array(any, { maxLength: 7 }), all => {
      const history = all.flatMap(({ isWrite, value, startMs, forMs }, i) => {
        if (!isWrite && forMs === null) return [];
        const endMs = forMs === null ? forEver : startMs + forMs;
        return [op(`client-${i}`, isWrite ? 'write' : 'read', value, startMs, endMs)];
      });
      const good = hasOrder(history);
      verdicts[good ? 'good' : 'bad'] += 1;
      assert.equal(whyNotLinearizable(history) === undefined, good);
    }),
    { numRuns: 3000, seed: 1 },
  );
  assert.ok(verdicts.good > 300 && verdicts.bad > 300, `both verdicts occurred: ${JSON.stringify(verdicts)}`);
});

test('property: the history of a real register passes, but fails after one read is changed to an impossible value', () => {
  const step = fc.record({
    isWrite: fc.boolean(),
    isReported: fc.integer({ min: 0, max: 9 }).map(n => n > 0),
    lead: fc.nat(30),
    trail: fc.nat(30),
  });
  let changed = 0;
  fc.assert(
    fc.property(fc.array(step, { minLength: 10, maxLength: 30, size: 'max' }), steps => {
      let value = '';
      const history = steps.map(({ isWrite, isReported, lead, trail }, i) => {
        if (isWrite) value = `v${i}`;
        // The operation happens at 10 * i, between the start and the end that its client sees.
        const endMs = isWrite && !isReported ? forEver : 10 * i + trail;
        return op(`client-${i}`, isWrite ? 'write' : 'read', value, 10 * i - lead, endMs);
      });
      assert.equal(whyNotLinearizable(history), undefined);
      const writes = history.filter(({ kind }) => kind === 'write');
      for (const read of history.filter(({ kind }) => kind === 'read')) {
        // Values that were certainly overwritten before the read started.
        const gone = writes.filter(old =>
          writes.some(newer => newer.startMs > old.endMs && newer.endMs < read.startMs),
        );
        const future = writes.filter(({ startMs }) => startMs > read.endMs);
        const others = [...gone, ...future].map(write => write.value);
        for (const impossible of ['never written', ...others]) {
          changed += 1;
          const wrong = history.map(each => (each === read ? { ...each, value: impossible } : each));
          assert.match(whyNotLinearizable(wrong) ?? 'accepted', /fits no order/);
        }
      }
    }),
    { numRuns: 25, seed: 1 },
  );
  assert.ok(changed > 1000, `many reads were changed: ${changed}`);
});
