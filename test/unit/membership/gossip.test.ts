// Tests that messages with member records stay below the size limits.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bucketOf } from '../../../src/membership/digest.ts';
import { Gossip } from '../../../src/membership/gossip.ts';
import { digestBuckets, recordBytesPerMessageMax } from '../../../src/membership/limits.ts';
import type { CarriedRecord } from '../../../src/membership/member.ts';
import type { Streams } from '../../../src/membership/streams.ts';
import { Table } from '../../../src/membership/table.ts';
import { sealOf } from '../../simulation/seal.ts';
import { carried, claimOf, idOf } from './records.ts';

const silent = { send: () => assert.fail('nothing to send') } as unknown as Streams;

test('a bucket that is too large for one message is split, and each bucket is listed once', () => {
  const table = new Table(idOf(0), sealOf(idOf(0)));
  // The first digits of an ID determine its bucket, so an attacker could put many members in one bucket.
  const ids = Array.from({ length: 400 }, (_, n) => `0007${idOf(n).slice(4)}`);
  assert.deepEqual([...new Set(ids.map(bucketOf))], [7]);
  const tags = Object.fromEntries(Array.from({ length: 14 }, (_, n) => [`tag${n}`, 'x'.repeat(250)]));
  for (const id of ids) assert.deepEqual(table.hear(carried(claimOf(id, { tags })), 0).rejections, []);
  const gossip = new Gossip(table, silent);
  const messages = gossip.differing([]).map(message => {
    assert.ok(message.kind === 'records');
    return message;
  });
  const bytesOf = (records: readonly CarriedRecord[]) =>
    records.reduce((sum, { signed }) => sum + signed.body.length, 0);
  assert.ok(messages.length > 1);
  for (const { records } of messages) assert.ok(bytesOf(records) <= recordBytesPerMessageMax);
  const listed = messages.flatMap(({ buckets }) => buckets);
  assert.deepEqual(
    listed.sort((a, b) => a - b),
    Array.from({ length: digestBuckets }, (_, bucket) => bucket),
  );
  const sent = messages.flatMap(({ records }) => records.map(({ signed }) => signed.publicKey));
  assert.deepEqual(new Set(sent), new Set(ids));
  assert.equal(sent.length, ids.length);
});
