// The limits for frames that peers have not read yet.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { streamBufferBytesMax, streamsBufferBytesMax } from '../../../src/agent/limits.ts';
import { PeerStream, type StreamSide } from '../../../src/agent/peers/peer-stream.ts';

const frame = (bytes: number) => () => ({ snapshotChunk: { data: Buffer.alloc(bytes) } });

/** A stream to a peer that reads frames only when `read` is called. */
function slowStream(all = { bytes: 0 }) {
  const sent: (() => void)[] = [];
  const call = { write: (_frame: unknown, onSent: () => void) => sent.push(onSent) };
  const stream = new PeerStream({ call } as unknown as StreamSide, 1, all);
  const read = () => {
    for (const onSent of sent.splice(0)) onSent();
  };
  return { stream, read };
}

test('a peer that does not read receives no more frames until it has caught up', () => {
  const { stream, read } = slowStream();
  assert.ok(stream.send(frame(streamBufferBytesMax)));
  assert.ok(!stream.send(frame(1)));
  read();
  assert.ok(stream.send(frame(1)));
});

test('many peers that do not read share one limit, and a peer that reads is not affected', () => {
  const all = { bytes: 0 };
  const greedy = Array.from({ length: 1000 }, () => slowStream(all).stream);
  for (let round = 0; round < 10; round++) for (const each of greedy) each.send(frame(100_000));
  assert.ok(all.bytes < 5 * streamsBufferBytesMax, `${all.bytes} bytes`);
  const { stream } = slowStream(all);
  for (let n = 0; n < 2; n++) assert.ok(stream.send(frame(1000)));
  for (const each of greedy) each.close();
  assert.ok(all.bytes < 3000, 'a stream that ends frees its bytes');
});
