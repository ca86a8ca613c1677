// Tests how long a suspicion lasts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  goneHoldMs,
  silentHoldMs,
  stalledHoldMs,
  suspicionMaxFactor,
  suspicionMinMs,
} from '../../../src/membership/limits.ts';
import { type Evidence, evidences } from '../../../src/membership/member.ts';
import { observersNeeded, suspicionLifeMs } from '../../../src/membership/suspicion.ts';

test('a third of the observers, and at least two, must confirm a suspicion', () => {
  assert.equal(observersNeeded(2, 2), 2);
  assert.equal(observersNeeded(6, 6), 2);
  assert.equal(observersNeeded(10, 15), 4);
  assert.equal(observersNeeded(18, 999), 6);
  assert.equal(observersNeeded(10, 1), 1);
  assert.equal(observersNeeded(0, 0), 1);
});

test('a stalled member has more time to refute than a silent one, and a member that is gone has the least', () => {
  assert.equal(suspicionLifeMs(['gone', 'gone'], 2, 3), goneHoldMs);
  assert.equal(suspicionLifeMs(['gone', 'silent'], 2, 3), silentHoldMs);
  assert.equal(suspicionLifeMs(['silent', 'silent'], 2, 3), silentHoldMs);
  assert.equal(suspicionLifeMs(['stalled', 'silent'], 2, 3), stalledHoldMs);
  assert.equal(suspicionLifeMs(['stalled', 'stalled'], 2, 3), stalledHoldMs);
});

test('a suspicion lasts longer if only one of many observers shares it', () => {
  assert.equal(suspicionLifeMs(['silent'], 2, 3), stalledHoldMs);
  const life = suspicionLifeMs(['silent'], 4, 48);
  const minMs = suspicionMinMs * Math.log10(48);
  assert.ok(life > 3 * minMs && life < minMs * suspicionMaxFactor, `${life}`);
  assert.ok(suspicionLifeMs(['silent', 'silent'], 4, 48) < life, 'each confirmation shortens it');
});

test('if only one observer is possible, a silent member gets the minimum time', () => {
  assert.equal(suspicionLifeMs(['silent'], 1, 2), suspicionMinMs);
  assert.equal(suspicionLifeMs(['stalled'], 1, 2), stalledHoldMs);
});

test('additional or stronger evidence never lengthens a suspicion', () => {
  const against = evidences.filter(each => each !== 'heard');
  const evidence = fc.array(fc.constantFrom(...against), { minLength: 1, maxLength: 9 });
  const needed = fc.integer({ min: 1, max: 6 });
  const stronger = (each: Evidence): Evidence => (each === 'stalled' ? 'silent' : 'gone');
  fc.assert(
    fc.property(
      evidence,
      fc.constantFrom(...against),
      needed,
      fc.integer({ min: 1, max: 4096 }),
      (reports, more, wanted, members) => {
        const life = suspicionLifeMs(reports, wanted, members);
        assert.ok(suspicionLifeMs([...reports, more], wanted, members) <= life, 'more');
        assert.ok(suspicionLifeMs(reports.map(stronger), wanted, members) <= life, 'stronger');
        assert.ok(life >= goneHoldMs);
        // One millisecond of tolerance for rounding errors.
        assert.ok(life <= suspicionMinMs * suspicionMaxFactor * Math.max(1, Math.log10(members)) + 1);
      },
    ),
    { numRuns: 3000 },
  );
});
