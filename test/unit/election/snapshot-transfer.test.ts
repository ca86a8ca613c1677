// Tests the transfer of snapshots in chunks.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  snapshotBytesMax,
  snapshotChunkBytes,
  snapshotRetryMs,
  snapshotTriesMax,
} from '../../../src/election/limits.ts';
import type { ElectionMessage, Send } from '../../../src/election/messages.ts';
import { Outbox } from '../../../src/election/outbox.ts';
import { nothingSaved, Replica } from '../../../src/election/replica.ts';
import type { Snapshot } from '../../../src/election/snapshot.ts';
import { offerSnapshot, SnapshotDownload, sendChunk } from '../../../src/election/snapshot-transfer.ts';

const snapshot: Snapshot = { index: 9, term: 2, text: 'ä𝄞'.repeat(snapshotChunkBytes / 2) };
const sender = new Replica('sender', { ...nothingSaved, clusterId: 'c'.repeat(32), snapshot });

/** Returns the messages that `act` sends. */
function sendsOf(act: (outbox: Outbox) => void, outbox = new Outbox()): readonly Send[] {
  act(outbox);
  return outbox.take(new Replica('taker', nothingSaved)).sends;
}

const [offered] = sendsOf(outbox => offerSnapshot(outbox, 'taker', sender, 1));
assert.ok(offered?.message.kind === 'snapshot-offer');
const offer = offered.message;

/** A node that receives the snapshot. */
class Taker {
  readonly outbox = new Outbox();
  readonly download = new SnapshotDownload(this.outbox);

  take(): readonly Send[] {
    return sendsOf(() => {}, this.outbox);
  }

  /** Delivers messages until no more are sent; `passes` may drop or change them. Returns the received snapshot. */
  carry(
    passes: (message: ElectionMessage) => ElectionMessage | undefined = message => message,
  ): Snapshot | undefined {
    for (;;) {
      const requests = this.take();
      if (requests.length === 0) return undefined;
      for (const { to, message } of requests) {
        if (message.kind !== 'snapshot-request' || passes(message) === undefined) continue;
        for (const { message: answer } of sendsOf(outbox => sendChunk(outbox, 'taker', message, sender))) {
          const arrived = passes(answer);
          const whole = arrived?.kind === 'snapshot-chunk' && this.download.arrived(to, arrived, 0);
          if (whole) return whole;
        }
      }
    }
  }
}

test('a snapshot arrives completely if it needs several chunks', () => {
  const taker = new Taker();
  taker.download.offered('a', offer, 0, 0);
  assert.deepEqual(taker.carry(), snapshot);
  assert.equal(taker.download.nextWakeMs(), Number.POSITIVE_INFINITY);
});

test('property: a snapshot arrives completely, even if messages are lost and the sender changes', () => {
  fc.assert(
    fc.property(fc.array(fc.boolean(), { minLength: 1, maxLength: 40 }), losses => {
      const taker = new Taker();
      let turn = 0;
      const passes = (message: ElectionMessage) => {
        turn += 1;
        return (losses[turn % losses.length] ?? false) || turn % 7 < 2 ? message : undefined;
      };
      for (let round = 0; round < 400; round++) {
        const nowMs = round * snapshotRetryMs;
        taker.download.offered(round % 20 < 10 ? 'a' : 'b', offer, 0, nowMs);
        const whole = taker.carry(passes);
        if (whole) {
          assert.deepEqual(whole, snapshot);
          return;
        }
        taker.download.tick(nowMs + snapshotRetryMs);
      }
      assert.fail('it never arrived');
    }),
    { seed: 5, numRuns: 300 },
  );
});

test('if the sender falls silent, another sender continues the transfer', () => {
  const taker = new Taker();
  taker.download.offered('a', offer, 0, 0);
  let pieces = 0;
  taker.carry(message => (message.kind === 'snapshot-chunk' && ++pieces > 1 ? undefined : message));
  for (let n = 1; n <= snapshotTriesMax + 1; n++) taker.download.tick(n * snapshotRetryMs);
  taker.take();
  taker.download.offered('b', offer, 0, 0);
  const [request] = taker.take();
  assert.ok(request?.message.kind === 'snapshot-request');
  assert.deepEqual([request.to, request.message.offset], ['b', snapshotChunkBytes]);
});

test('a damaged snapshot is refused, and the next offer restarts the transfer', () => {
  const taker = new Taker();
  taker.download.offered('a', offer, 0, 0);
  const damage = (message: ElectionMessage) =>
    message.kind === 'snapshot-chunk' ? { ...message, data: message.data.map(byte => byte ^ 1) } : message;
  assert.equal(taker.carry(damage), undefined);
  taker.download.offered('a', offer, 0, 0);
  assert.deepEqual(taker.carry(), snapshot);
});

test('a node does not request a snapshot that is too large or contains no new entries', () => {
  const taker = new Taker();
  taker.download.offered('a', offer, snapshot.index, 0);
  taker.download.offered('a', { ...offer, bytes: snapshotBytesMax + 1 }, 0, 0);
  assert.deepEqual(taker.take(), []);
});
