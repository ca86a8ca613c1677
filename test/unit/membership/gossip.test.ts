// Tests that messages with member records stay below the limits for their size and their rate.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { claimText, isOutdated } from '../../../src/membership/claim-codec.ts';
import { bucketOf } from '../../../src/membership/digest.ts';
import { Gossip } from '../../../src/membership/gossip.ts';
import {
  busyComparisonMs,
  digestBuckets,
  gossipSpacingMs,
  gossipWindowMs,
  recordBytesPerMessageMax,
} from '../../../src/membership/limits.ts';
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
  const gossip = new Gossip(table, silent, { score: 0 });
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

/** A node with ten neighbours, which knows the member `idOf(1)`. */
function withNeighbours(score: number) {
  const table = new Table(idOf(0), sealOf(idOf(0)));
  table.hear(carried(claimOf(idOf(1))), 0);
  const gossip = new Gossip(table, { send() {}, edges: () => new Set(neighbours) } as unknown as Streams, {
    score,
  });
  const neighbours = Array.from({ length: 10 }, (_, at) => idOf(at + 1));
  for (const id of neighbours) gossip.add(id);
  return { gossip, neighbours };
}

test('a node rests after it has gossiped, longer if it is overloaded, but not before news of a failure', () => {
  for (const score of [0, 3]) {
    const { gossip } = withNeighbours(score);
    gossip.news(idOf(1), undefined, 0, false);
    assert.equal(gossip.flushAtMs, gossipWindowMs);
    gossip.flush(100);
    gossip.news(idOf(1), undefined, 100, false);
    assert.equal(gossip.flushAtMs, 100 + 10 * gossipSpacingMs * (1 + score));
    gossip.news(idOf(1), undefined, 100, true);
    assert.equal(gossip.flushAtMs, 100 + gossipWindowMs);
  }
});

test('a temporary stream carries only urgent news', () => {
  const { gossip } = withNeighbours(0);
  gossip.add(idOf(99));
  gossip.news(idOf(1), undefined, 0, false);
  assert.equal(gossip.take(idOf(99)).length, 0);
  gossip.news(idOf(1), undefined, 0, true);
  assert.equal(gossip.take(idOf(99)).length, 1);
});

test('tables that keep changing are rarely compared, and tables that stay different at once', () => {
  const { gossip, neighbours } = withNeighbours(0);
  const comparisons = (digest: number, nowMs: number) =>
    neighbours.filter(id => gossip.compare(id, digest, nowMs)).length;
  assert.deepEqual(
    [1, 2, 3, 4].map(digest => comparisons(digest, 0)),
    [0, 1, 0, 0],
  );
  assert.equal(comparisons(5, busyComparisonMs), 1);
  assert.equal(comparisons(5, busyComparisonMs), 9);
});

test('only an earlier claim of the same process is discarded unread', () => {
  const latest = claimOf(idOf(1), { incarnation: 5 });
  const changes = [{ incarnation: 4 }, { incarnation: 5 }, { boot: 'other' }, { epoch: 2 }];
  assert.deepEqual(
    changes.map(change => isOutdated(claimText(claimOf(idOf(1), change)), () => latest)),
    [true, false, false, false],
  );
});
