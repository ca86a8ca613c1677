// Tests the lease: the time up to which a node has received every committed entry.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Lease } from '../../../src/election/lease.ts';

test('a confirmed round extends the lease to the time of the answer that the round echoes', () => {
  const lease = new Lease();
  lease.heard(3, 1, 0, 1000);
  lease.heard(3, 2, 1, 1300);
  lease.heard(3, 3, 2, 1600);
  assert.equal(lease.baseMs, Number.NEGATIVE_INFINITY, 'no round is confirmed yet');
  lease.confirmed(2);
  assert.equal(lease.baseMs, 1000, 'round 2 was sent after the answer to round 1');
  lease.confirmed(3);
  assert.equal(lease.baseMs, 1300);
  lease.confirmed(1);
  assert.equal(lease.baseMs, 1300, 'it never goes back');
});

test('only the first answer to a round counts, and answers from another term do not count', () => {
  const lease = new Lease();
  lease.heard(3, 1, 0, 1000);
  lease.heard(3, 1, 0, 1200);
  lease.heard(3, 2, 1, 1300);
  lease.confirmed(2);
  assert.equal(lease.baseMs, 1000);
  lease.heard(4, 3, 2, 2000);
  lease.confirmed(3);
  assert.equal(lease.baseMs, 1000, 'round 2 was answered to the leader of term 3');
});

test('property: the lease never extends beyond the time at which the leader sent the confirmed round', () => {
  const round = fc.record({ toMs: fc.nat(400), backMs: fc.nat(400), confirmsBehind: fc.nat(3) });
  fc.assert(
    fc.property(fc.array(round, { minLength: 2, maxLength: 30 }), rounds => {
      const lease = new Lease();
      // Round i is sent at 300 * i ms. Streams deliver messages in order.
      const sentMs = rounds.map((_, i) => 300 * i);
      let heardMs = 0;
      let echoMs = 0;
      const heard = rounds.map(({ toMs }, i) => (heardMs = Math.max(heardMs, (sentMs[i] ?? 0) + toMs)));
      const echoed = rounds.map(({ backMs }, i) => (echoMs = Math.max(echoMs, (heard[i] ?? 0) + backMs)));
      let last = 0;
      for (const [i, { confirmsBehind }] of rounds.entries()) {
        const echo = echoed.filter(ms => ms <= (sentMs[i] ?? 0)).length;
        lease.heard(1, i + 1, echo, heard[i] ?? 0);
        const confirmed = i - confirmsBehind;
        if (confirmed < 1) continue;
        lease.confirmed(confirmed);
        last = Math.max(last, confirmed);
        assert.ok(lease.baseMs <= (sentMs[last - 1] ?? 0));
      }
    }),
    { seed: 7, numRuns: 300 },
  );
});
