// Tests which records the member table accepts, and which states it derives from them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { claimText } from '../../../src/membership/claim-codec.ts';
import {
  claimBytesMax,
  endedStrangersMax,
  goneHoldMs,
  incarnationJumpMax,
  membersMax,
  reapDeadMs,
  silentHoldMs,
  stalledHoldMs,
  verdictBatchMs,
} from '../../../src/membership/limits.ts';
import {
  type Accusation,
  accusationText,
  type CarriedRecord,
  type Claim,
  type Evidence,
  type MemberRecord,
} from '../../../src/membership/member.ts';
import { Table } from '../../../src/membership/table.ts';
import { sealOf } from '../../simulation/seal.ts';
import { carried, claimOf, idOf } from './records.ts';

const own = idOf(0);

function accusation(
  claim: Claim,
  observer: string,
  evidence: Evidence = 'silent',
  signer = observer,
): Accusation {
  const signature = sealOf(signer).sign(accusationText(claim, evidence));
  return { observer, evidence, publicKey: signer, signature };
}

function tableOf(others: number): Table {
  const table = new Table(own, sealOf(own));
  table.publish(claimOf(own), 0);
  for (let number = 1; number <= others; number++) table.hear(carried(claimOf(idOf(number))), 0);
  return table;
}

const reasonsOf = (table: Table, record: CarriedRecord) =>
  table.hear(record, 0).rejections.map(({ reason }) => reason);

test('a record that was signed with another key or changed after signing is rejected', () => {
  const table = tableOf(2);
  const digest = table.digest.total();
  const later = claimOf(idOf(1), { incarnation: 2, state: 'left' });
  assert.deepEqual(reasonsOf(table, carried(later, [], idOf(2))), ['wrong-key']);
  const honest = carried(claimOf(idOf(1), { incarnation: 2 }));
  const body = honest.signed.body.replace('"alive"', '"left"');
  assert.deepEqual(reasonsOf(table, { ...honest, signed: { ...honest.signed, body } }), ['bad-signature']);
  assert.equal(table.digest.total(), digest, 'the table is unchanged');
});

test('an accusation needs the signature of its observer, and a member cannot accuse itself', () => {
  const table = tableOf(3);
  const claim = claimOf(idOf(1));
  const forged = accusation(claim, idOf(2), 'gone', idOf(3));
  assert.deepEqual(reasonsOf(table, carried(claim, [forged])), ['forged-accusation']);
  assert.deepEqual(reasonsOf(table, carried(claim, [accusation(claim, claim.id)])), ['forged-accusation']);
  const former = { ...claim, incarnation: 0 };
  assert.deepEqual(reasonsOf(table, carried(claim, [accusation(former, idOf(2))])), ['forged-accusation']);
  assert.equal(table.get(claim.id)?.state, 'alive');
  const both = [accusation(claim, idOf(2)), forged];
  assert.deepEqual(reasonsOf(table, carried(claim, both)), ['forged-accusation']);
  assert.equal(table.get(claim.id)?.state, 'suspect', 'an honest accusation counts even beside a forged one');
});

test('a healthy member can refute a single false accusation in time', () => {
  const table = tableOf(4);
  const claim = claimOf(idOf(1));
  table.hear(carried(claim, [accusation(claim, idOf(2), 'gone')]), 0);
  const deaths = table.expireSuspects(() => false, silentHoldMs);
  assert.deepEqual(deaths, []);
  table.hear(carried({ ...claim, incarnation: 2 }), silentHoldMs);
  assert.equal(table.get(claim.id)?.state, 'alive');
});

test('suspects are declared dead together if their time to refute ends almost simultaneously', () => {
  const table = tableOf(6);
  const suspect = (number: number, evidence: Accusation['evidence'], nowMs: number) => {
    const claim = claimOf(idOf(number));
    const accusations = [idOf(5), idOf(6)].map(observer => accusation(claim, observer, evidence));
    table.hear(carried(claim, accusations), nowMs);
  };
  const dead = (nowMs: number) =>
    table
      .expireSuspects(() => false, nowMs)
      .filter(({ after }) => after.state === 'dead')
      .map(({ after }) => after.id);
  suspect(1, 'silent', 0);
  suspect(2, 'silent', verdictBatchMs / 2);
  suspect(3, 'stalled', 0);
  const lastMs = verdictBatchMs / 2 + silentHoldMs;
  assert.equal(table.nextDeathMs(), lastMs);
  assert.deepEqual(dead(silentHoldMs), [], 'the first suspect waits for the second');
  assert.deepEqual(dead(lastMs), [idOf(1), idOf(2)]);
  assert.equal(table.nextDeathMs(), stalledHoldMs);
  suspect(4, 'gone', lastMs);
  assert.deepEqual(dead(lastMs + goneHoldMs), [idOf(4)], 'the stalled member delays no other');
});

test('a suspect is declared dead slightly later if another member has just become silent', () => {
  const table = tableOf(6);
  const [doomed, silent] = [claimOf(idOf(1)), claimOf(idOf(2))];
  const accusations = [idOf(5), idOf(6)].map(observer => accusation(doomed, observer, 'gone'));
  table.hear(carried(doomed, accusations), 0);
  table.hear(carried(silent, [accusation(silent, idOf(5), 'silent')]), 0);
  assert.equal(table.nextDeathMs(), goneHoldMs + verdictBatchMs);
  table.hear(carried({ ...silent, incarnation: 2 }), 0);
  assert.equal(table.nextDeathMs(), goneHoldMs, 'after its refutation nothing is left to wait for');
});

test('absurd counters, oversized tags and texts, and malformed records are rejected', () => {
  const table = tableOf(1);
  const id = idOf(1);
  const refused = (change: object) => reasonsOf(table, carried(claimOf(id, change)));
  assert.deepEqual(refused({ incarnation: Number.MAX_SAFE_INTEGER }), ['absurd']);
  assert.deepEqual(refused({ epoch: -1 }), ['absurd']);
  assert.deepEqual(refused({ incarnation: incarnationJumpMax + 10 }), ['absurd']);
  assert.deepEqual(refused({ incarnation: 2, tags: { site: 'x'.repeat(300) } }), ['oversized']);
  const many = Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`k${i}`, 'x'.repeat(200)]));
  assert.deepEqual(refused({ incarnation: 2, tags: many }), ['oversized']);
  // These tags have 1,600 characters, but more than 4,096 bytes.
  const wide = Object.fromEntries([...'abcdefgh'].map(key => [key, '東'.repeat(200)]));
  assert.deepEqual(refused({ incarnation: 2, tags: wide }), ['oversized']);
  assert.deepEqual(refused({ incarnation: 2, name: 'x'.repeat(claimBytesMax) }), ['oversized']);
  assert.deepEqual(refused({ incarnation: 2, address: 'nowhere' }), ['malformed']);
  assert.deepEqual(refused({ incarnation: 2, lossy: ['not an id'] }), ['malformed']);
  const broken = { signed: { body: '{', publicKey: id, signature: '' }, accusations: [] };
  assert.deepEqual(reasonsOf(table, broken), ['malformed']);
  assert.equal(table.get(id)?.incarnation, 1);
});

test('a replayed old record changes nothing', () => {
  const table = tableOf(1);
  const old = carried(claimOf(idOf(1)));
  table.hear(carried(claimOf(idOf(1), { epoch: 2, address: '100.64.0.7:7443' })), 0);
  const { changes, rejections } = table.hear(old, 0);
  assert.deepEqual([changes, rejections], [[], []]);
  assert.equal(table.get(idOf(1))?.address, '100.64.0.7:7443');
});

test('two boots with the same epoch are reported as a duplicate identity, in either order', () => {
  const [a, b] = [claimOf(idOf(1), { boot: 'x' }), claimOf(idOf(1), { boot: 'y' })];
  for (const [first, second] of [
    [a, b],
    [b, a],
  ] as const) {
    const table = tableOf(0);
    table.hear(carried(first), 0);
    assert.equal(table.hear(carried(second), 0).duplicate?.boot, second.boot);
    assert.equal(table.get(idOf(1))?.boot, 'y', 'all tables keep the same record');
  }
});

test('a record with an unknown field is forwarded exactly as it was signed', () => {
  const table = tableOf(0);
  const claim = claimOf(idOf(1));
  const body = `${claimText(claim).slice(0, -1)},"future":{"x":1}}`;
  const signed = { body, publicKey: claim.id, signature: sealOf(claim.id).sign(body) };
  table.hear({ signed, accusations: [] }, 0);
  assert.deepEqual(table.get(claim.id)?.signed, signed);
});

test('a member is degraded while enough others report a lossy link to it', () => {
  const table = tableOf(4);
  const subject = idOf(1);
  const report = (observer: number, incarnation: number, lossy: readonly string[]) =>
    table.hear(carried(claimOf(idOf(observer), { incarnation, lossy })), 0).changes;
  report(2, 2, [subject]);
  assert.equal(table.get(subject)?.state, 'alive', 'a single observer may itself have the bad link');
  const changes = report(3, 2, [subject]);
  assert.equal(table.get(subject)?.state, 'degraded');
  assert.deepEqual(
    changes.map(({ after }) => [after.id, after.state]),
    [
      [idOf(3), 'alive'],
      [subject, 'degraded'],
    ],
  );
  report(3, 3, []);
  assert.equal(table.get(subject)?.state, 'alive');
});

test('a dead member that was never admitted is forgotten after a while, and old records do not bring it back', () => {
  const table = tableOf(3);
  const die = (number: number) => {
    const claim = claimOf(idOf(number));
    const accusations = [idOf(3), idOf(number === 1 ? 2 : 1)].map(observer => accusation(claim, observer));
    table.hear(carried(claim, accusations), 0);
  };
  die(1);
  die(2);
  table.expireSuspects(() => false, silentHoldMs);
  assert.deepEqual([table.get(idOf(1))?.state, table.get(idOf(2))?.state], ['dead', 'dead']);
  table.hold([idOf(2)]);
  assert.deepEqual(table.reap(silentHoldMs + reapDeadMs - 1), []);
  assert.deepEqual(table.reap(silentHoldMs + reapDeadMs), [idOf(1)]);
  assert.equal(table.get(idOf(1)), undefined);
  assert.deepEqual(reasonsOf(table, carried(claimOf(idOf(1), { incarnation: 5 }))), ['forgotten']);
  assert.deepEqual(reasonsOf(table, carried(claimOf(idOf(1), { epoch: 2 }))), []);
  assert.equal(table.get(idOf(1))?.state, 'alive');
});

test('the oldest members that left and were never admitted are forgotten if there are too many', () => {
  const table = tableOf(endedStrangersMax + 3);
  for (let number = 1; number <= endedStrangersMax + 3; number++)
    table.hear(carried(claimOf(idOf(number), { state: 'left', incarnation: 2 })), number);
  table.hold([idOf(1)]);
  assert.deepEqual(table.reap(1000), [idOf(2), idOf(3)]);
  assert.equal(table.get(idOf(1))?.state, 'left');
});

test('a full table rejects new members', () => {
  const table = tableOf(membersMax - 1);
  assert.equal(table.size, membersMax);
  assert.deepEqual(reasonsOf(table, carried(claimOf(idOf(membersMax + 1)))), ['table-full']);
  assert.equal(table.size, membersMax);
});

test('a full table accepts a new member if it can forget one that has left and was never admitted', () => {
  const table = tableOf(membersMax - 1);
  for (const number of [1, 2])
    table.hear(carried(claimOf(idOf(number), { state: 'left', incarnation: 2 })), 0);
  table.hold([idOf(1)]);
  const [first, second] = [carried(claimOf(idOf(membersMax + 1))), carried(claimOf(idOf(membersMax + 2)))];
  assert.deepEqual(reasonsOf(table, first), []);
  assert.deepEqual(table.reap(1), [idOf(2)]);
  assert.equal(table.get(idOf(1))?.state, 'left');
  assert.deepEqual(reasonsOf(table, second), ['table-full']);
});

test('tables with the same records have the same digest, in any order of arrival', () => {
  const records = Array.from({ length: 40 }, (_, i) =>
    carried(claimOf(idOf(i + 1), { incarnation: 1 + (i % 3) })),
  );
  const older = records.map((_, i) => carried(claimOf(idOf(i + 1))));
  const [one, other] = [tableOf(0), tableOf(0)];
  for (const record of [...older, ...records]) one.hear(record, 0);
  for (const record of [...records.toReversed(), ...older]) other.hear(record, 0);
  assert.equal(one.digest.total(), other.digest.total());
  assert.deepEqual(one.digest.buckets, other.digest.buckets);
  const known = (table: Table) =>
    table
      .records()
      .map(({ id, incarnation }: MemberRecord) => `${id} ${incarnation}`)
      .sort();
  assert.deepEqual(known(one), known(other));
  other.hear(carried(claimOf(idOf(7), { incarnation: 9 })), 0);
  assert.notEqual(one.digest.total(), other.digest.total());
});
