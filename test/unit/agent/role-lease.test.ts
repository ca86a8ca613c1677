// Tests when the lease for exclusive roles expires.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { roleLeaseAloneMs } from '../../../src/agent/limits.ts';
import { openRoleLease } from '../../../src/agent/loops/role-lease.ts';
import { heartbeatMs } from '../../../src/election/limits.ts';
import { roleLeaseMs } from '../../../src/reconcile/limits.ts';
import { Timeline } from '../../simulation/timeline.ts';

function setUp() {
  const timeline = new Timeline();
  const results = { lapses: [] as string[], renewals: [] as string[][] };
  const roleLease = openRoleLease({
    self: 'a',
    environment: {
      nowMs: () => timeline.nowMs,
      setTimer: (delayMs, run) => timeline.after(delayMs, run),
    },
    membership: { record: () => undefined },
    onLapse: service => results.lapses.push(service),
    onRenewed: services => results.renewals.push([...services.keys()]),
  });
  const advanceTo = (nowMs: number) => {
    while (timeline.next(nowMs));
  };
  return { roleLease, results, advanceTo };
}

const held = { service: 's', role: 'r', node: 'a', token: 5, exclusive: true } as const;
const moved = { ...held, node: 'b', token: 9, former: { node: 'a', token: 5 } } as const;

test('a lease is valid while it is renewed, and its expiry is reported once', () => {
  const { roleLease, results, advanceTo } = setUp();
  roleLease.renew(0);
  roleLease.decided([held]);
  assert.equal(roleLease.leftMs(), roleLeaseMs);
  advanceTo(2000);
  roleLease.renew(1500);
  advanceTo(roleLeaseMs + 1000);
  assert.deepEqual(results.lapses, []);
  assert.equal(roleLease.leftMs(), 500);
  advanceTo(roleLeaseMs + 1500);
  assert.deepEqual([results.lapses, roleLease.leftMs()], [['s'], 0]);
  assert.deepEqual(results.renewals, [['s']]);
});

test('slurmctld keeps running on a follower if the next heartbeat is 800 ms late', () => {
  const { roleLease, results, advanceTo } = setUp();
  roleLease.decided([held]);
  let stopsAtMs = 0;
  for (let nowMs = 0; nowMs < 10 * heartbeatMs; nowMs += heartbeatMs) {
    advanceTo(nowMs);
    // A follower's lease starts two heartbeats in the past (election/lease.ts).
    roleLease.renew(nowMs - 2 * heartbeatMs);
    if (results.renewals.splice(0).length > 0) stopsAtMs = nowMs + roleLease.leftMs();
    assert.ok(
      stopsAtMs > nowMs + heartbeatMs + 800,
      `at ${nowMs} ms, slurmctld would stop at ${stopsAtMs} ms`,
    );
  }
});

test('after a restart the only member has time to renew its lease', () => {
  const { roleLease, results, advanceTo } = setUp();
  roleLease.decided([held], true);
  advanceTo(roleLeaseAloneMs - 1);
  assert.deepEqual(results.lapses, []);
  advanceTo(roleLeaseAloneMs);
  assert.deepEqual(results.lapses, ['s']);
});

test('the only member has a long lease, which becomes short when another member joins', () => {
  const { roleLease, results, advanceTo } = setUp();
  roleLease.decided([held], true);
  roleLease.renew(0);
  assert.equal(roleLease.leftMs(), roleLeaseAloneMs);
  advanceTo(100);
  roleLease.decided([held], false);
  assert.equal(roleLease.leftMs(), roleLeaseMs);
  roleLease.renew(100);
  assert.deepEqual(results.renewals, [['s'], ['s']]);
  advanceTo(100 + roleLeaseMs);
  assert.deepEqual(results.lapses, ['s']);
});

test('a node that lost its role stops at the end of the old lease, despite later renewals', () => {
  const { roleLease, results, advanceTo } = setUp();
  roleLease.renew(0);
  roleLease.decided([held]);
  advanceTo(1000);
  roleLease.decided([moved]);
  roleLease.renew(1000);
  roleLease.renew(2000);
  advanceTo(roleLeaseMs);
  assert.deepEqual(results.lapses, ['s']);
});

test('a node that loses one of two roles stops only the service of that role', () => {
  const { roleLease, results, advanceTo } = setUp();
  const kept = { ...held, service: 'kept', token: 6 };
  roleLease.renew(0);
  roleLease.decided([held, kept]);
  advanceTo(1000);
  roleLease.decided([moved, kept]);
  roleLease.renew(1000);
  advanceTo(roleLeaseMs);
  assert.deepEqual(results.lapses, ['s']);
  assert.deepEqual(results.renewals.at(-1), ['kept']);
});

test('a service left running by the previous process stops when the old lease would have expired', () => {
  const { roleLease, results, advanceTo } = setUp();
  roleLease.decided([held]);
  advanceTo(roleLeaseMs - 1);
  assert.deepEqual(results.lapses, []);
  advanceTo(roleLeaseMs);
  assert.deepEqual(results.lapses, ['s']);
});

test('the age of an assignment is the time since this node learnt of it', () => {
  const { roleLease, advanceTo } = setUp();
  advanceTo(100);
  roleLease.decided([moved]);
  advanceTo(400);
  assert.ok(roleLease.stands(9) && !roleLease.stands(5));
  assert.equal(roleLease.knownForMs(9), 300);
  assert.equal(roleLease.knownForMs(5), 0);
  roleLease.decided([]);
  assert.equal(roleLease.knownForMs(9), 0);
});

test('confirmations that come too late do not report the expiry again', () => {
  const { roleLease, results, advanceTo } = setUp();
  roleLease.decided([held]);
  for (let baseMs = 0; baseMs < 10 * heartbeatMs; baseMs += heartbeatMs) {
    advanceTo(baseMs + 2 * roleLeaseMs);
    roleLease.renew(baseMs);
  }
  assert.deepEqual(results.lapses, ['s']);
});
