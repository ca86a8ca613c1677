// Tests that merging member records gives the same result in any order.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { accusationsMax } from '../../../src/membership/limits.ts';
import {
  type Accusation,
  accusedState,
  compareClaims,
  evidences,
  joinAccusations,
  type MemberRecord,
  mergeRecords,
} from '../../../src/membership/member.ts';
import { claimOf } from './records.ts';

const accusations: fc.Arbitrary<readonly Accusation[]> = fc
  .uniqueArray(
    fc.record({
      observer: fc.integer({ min: 0, max: 2 * accusationsMax }).map(number => `observer-${number}`),
      evidence: fc.constantFrom(...evidences),
    }),
    { selector: ({ observer }) => observer, maxLength: accusationsMax },
  )
  .map(each => each.map(one => ({ ...one, publicKey: 'key', signature: `${one.observer} ${one.evidence}` })))
  .map(each => joinAccusations([], each));

/** Generates records of one member that are similar enough to reach every tie-break. */
const record: fc.Arbitrary<MemberRecord> = fc
  .record({
    epoch: fc.integer({ min: 1, max: 3 }),
    incarnation: fc.integer({ min: 1, max: 3 }),
    left: fc.boolean(),
    name: fc.constantFrom('atlas', 'borea'),
    accused: accusations,
  })
  .map(({ epoch, incarnation, left, name, accused }) => ({
    ...claimOf('00'.repeat(16)),
    epoch,
    incarnation,
    name,
    signed: { body: `${epoch} ${incarnation} ${left} ${name}`, publicKey: 'key', signature: 'sealed' },
    accusations: left ? [] : accused,
    state: left ? 'left' : accusedState('alive', accused),
  }));

test('merging is commutative', () => {
  fc.assert(
    fc.property(record, record, (a, b) => assert.deepEqual(mergeRecords(a, b), mergeRecords(b, a))),
    { numRuns: 5000 },
  );
});

test('merging is associative', () => {
  const property = fc.property(record, record, record, (a, b, c) =>
    assert.deepEqual(mergeRecords(mergeRecords(a, b), c), mergeRecords(a, mergeRecords(b, c))),
  );
  fc.assert(property, { numRuns: 2000 });
});

test('merging is idempotent and returns the same object if nothing changes', () => {
  fc.assert(
    fc.property(record, record, (a, b) => {
      const once = mergeRecords(a, b);
      assert.equal(mergeRecords(once, a), once);
      assert.equal(mergeRecords(once, b), once);
    }),
  );
});

test('claims have a total order: antisymmetric and transitive', () => {
  fc.assert(
    fc.property(record, record, record, (a, b, c) => {
      assert.equal(Math.sign(compareClaims(a, b)), -Math.sign(compareClaims(b, a)) + 0);
      if (compareClaims(a, b) >= 0 && compareClaims(b, c) >= 0) assert.ok(compareClaims(a, c) >= 0);
    }),
    { numRuns: 1000 },
  );
});

test('a merge never returns to an older epoch or incarnation', () => {
  fc.assert(
    fc.property(record, record, (a, b) => {
      const merged = mergeRecords(a, b);
      assert.ok(merged.epoch >= Math.max(a.epoch, b.epoch));
      for (const each of [a, b]) {
        if (each.epoch === merged.epoch) assert.ok(merged.incarnation >= each.incarnation);
      }
    }),
  );
});

test('combining accusations keeps the strongest accusation of each observer, in any order', () => {
  fc.assert(
    fc.property(accusations, accusations, accusations, (a, b, c) => {
      const joined = joinAccusations(joinAccusations(a, b), c);
      assert.deepEqual(joined, joinAccusations(joinAccusations(c, a), b));
      assert.ok(joined.length <= accusationsMax);
      assert.equal(new Set(joined.map(({ observer }) => observer)).size, joined.length);
      const gone = [...a, ...b, ...c].filter(({ evidence }) => evidence === 'gone');
      const kept = joined.filter(({ evidence }) => evidence === 'gone');
      assert.equal(kept.length, Math.min(accusationsMax, new Set(gone.map(each => each.observer)).size));
    }),
  );
});
