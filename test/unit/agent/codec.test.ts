// Tests the wire format between agents.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  decodeFrame,
  encodeMessage,
  FrameError,
  greetingFrom,
  helloFrame,
} from '../../../src/agent/peers/codec.ts';
import type { Frame, Frame__Output } from '../../../src/api/gen/clusteros/v1/Frame.ts';
import { protocolVersion, v1 } from '../../../src/api/proto.ts';
import { claimBytesMax } from '../../../src/membership/limits.ts';
import { envelope, id, messages } from './sample-messages.ts';

const { requestSerialize, requestDeserialize } = v1.PeerService.service.Exchange;
const overTheWire = (frame: Frame): Frame__Output => requestDeserialize(requestSerialize(frame));

test('every message survives encoding and decoding', () => {
  for (const message of messages) {
    assert.deepEqual(decodeFrame(overTheWire(encodeMessage(message))), message);
  }
  const greeting = {
    epoch: 2,
    boot: '0a1b',
    name: 'atlas',
    address: '[fd7a:115c:a1e0::1]:7443',
    device: 'nCXmUjaB2411CNTRL',
    record: {
      body: '{}',
      publicKey: Buffer.alloc(32, 1).toString('base64'),
      signature: Buffer.alloc(64, 2).toString('base64'),
    },
  };
  assert.deepEqual(greetingFrom(overTheWire(helloFrame(greeting, protocolVersion))), greeting);
});

test('malformed frames are rejected with a reason', () => {
  const wire = { body: '{}', publicKey: Buffer.alloc(32), signature: Buffer.alloc(64) };
  const records = (change: object) => overTheWire({ records: { records: [{ ...wire, ...change }] } });
  const accused = (change: object) =>
    records({ accusations: [{ observer: id, evidence: 'gone', ...change }] });
  const append = (payload: string, index = 5) =>
    overTheWire({
      appendRequest: {
        ...envelope,
        prevLogIndex: 4,
        entries: [{ index, term: 1, payload: Buffer.from(payload) }],
      },
    });
  const cases: [Frame__Output, RegExp][] = [
    [overTheWire({}), /empty or uses a newer protocol version/],
    [records({ body: 'x'.repeat(claimBytesMax + 1) }), /a record is longer than/],
    [accused({ observer: 'short' }), /observer is not a valid ID/],
    [
      overTheWire({ hello: { protocol: protocolVersion, epoch: '9007199254740993', address: 'a:1' } }),
      /epoch is not a non-negative integer/,
    ],
    [overTheWire({ hello: { protocol: protocolVersion, address: 'nowhere' } }), /not in HOST:PORT format/],
    [
      overTheWire({ hello: { protocol: protocolVersion, address: '100.64.0.9:99999' } }),
      /not in HOST:PORT format/,
    ],
    [
      overTheWire({ hello: { protocol: protocolVersion, address: 'a:1', name: 'x'.repeat(5000) } }),
      /name is longer than/,
    ],
    [overTheWire({ ping: { loss: Number.NaN } }), /loss is not between 0 and 1/],
    [overTheWire({ buckets: { digests: Array(1000).fill(1) } }), /digests has more than/],
    [append('{'), /log entry 5 is not valid JSON/],
    [append('{"kind":"command","command":{"kind":"dance"}}'), /unknown command dance/],
    [append('{"kind":"command","command":{"kind":"admit","node":7}}'), /the command admit is malformed/],
    [append('{"kind":"noop"}', 9), /expected log entry 5, but received 9/],
  ];
  for (const [frame, expected] of cases) {
    assert.throws(
      () => (frame.hello ? greetingFrom : decodeFrame)(frame),
      (error: Error) => error instanceof FrameError && expected.test(error.message),
      String(expected),
    );
  }
});

test('random and damaged bytes never cause an unexpected error', () => {
  const garbage = fc.uint8Array({ maxLength: 200 });
  const damaged = fc
    .tuple(fc.constantFrom(...messages), fc.nat(), fc.integer({ min: 0, max: 255 }))
    .map(([message, at, byte]) => {
      const bytes = requestSerialize(encodeMessage(message));
      bytes[at % bytes.length] = byte;
      return new Uint8Array(bytes);
    });
  fc.assert(
    fc.property(fc.oneof(garbage, damaged), bytes => {
      let frame: Frame__Output;
      try {
        frame = requestDeserialize(Buffer.from(bytes));
      } catch {
        return; // gRPC itself rejects invalid protobuf
      }
      try {
        decodeFrame(frame);
      } catch (error) {
        assert.ok(error instanceof FrameError, String(error));
      }
    }),
    { numRuns: 3000 },
  );
});
