// Encodes and decodes the messages between agents. Rejects malformed frames, so that they never reach the membership core or the election
// core.
import type { Accusation__Output } from '../../api/gen/clusteros/v1/Accusation.ts';
import type { Frame, Frame__Output } from '../../api/gen/clusteros/v1/Frame.ts';
import type { LogEntry__Output } from '../../api/gen/clusteros/v1/LogEntry.ts';
import type {
  MemberRecord__Output,
  MemberRecord as WireRecord,
} from '../../api/gen/clusteros/v1/MemberRecord.ts';
import type { Entry } from '../../election/entry.ts';
import { payloadFrom } from '../../election/entry.ts';
import { isAddress } from '../../membership/claim-codec.ts';
import { claimBytesMax } from '../../membership/limits.ts';
import { type Accusation, type CarriedRecord, evidences } from '../../membership/member.ts';
import type { Greeting, PeerMessage } from '../runtime/environment.ts';

export class FrameError extends Error {
  override readonly name = 'FrameError';
  /** True if the frame is probably from a newer agent. */
  readonly isNewer: boolean;

  constructor(message: string, isNewer = false) {
    super(message);
    this.isNewer = isNewer;
  }
}

/** Maximum length of a text field. This ensures that a table of thousands of members fits in memory. */
const textLengthMax = 512;
const listLengthMax = 256;

/** Returns `value` if `isValid` is true. @throws FrameError with `problem` otherwise */
function checked<Value>(value: Value, isValid: boolean, problem: string): Value {
  if (!isValid) throw new FrameError(problem);
  return value;
}

const atMost = (value: number, most: number, name: string) =>
  checked(value, value >= 0 && value <= most, `${name} is not between 0 and ${most}`);
const count = (value: number, name: string) =>
  checked(
    value,
    Number.isSafeInteger(value) && value >= 0,
    `${name} is not a non-negative integer below 2^53`,
  );
const checksumIn = (value: string) =>
  checked(value, /^[0-9a-f]{8}$/.test(value), 'checksum is not 8 hex digits');
const text = (value: string, name: string) =>
  checked(value, value.length <= textLengthMax, `${name} is longer than ${textLengthMax} characters`);
const id = (value: string, name: string) =>
  checked(value, /^[0-9a-f]{32}$/.test(value), `${name} is not a valid ID`);
const addressIn = (value: string) =>
  checked(value, isAddress(text(value, 'address')), 'address is not in HOST:PORT format');
const list = <Item>(values: readonly Item[], name: string) =>
  checked(values, values.length <= listLengthMax, `${name} has more than ${listLengthMax} entries`);

/** Validating decoders for fields that are not IDs, integers or booleans. A field name means the same thing in every message. */
const fieldDecoders: Readonly<Record<string, (value: never, name: string) => unknown>> = {
  address: addressIn,
  buckets: list,
  checksum: checksumIn,
  data: (data: Uint8Array) => new Uint8Array(data),
  digests: (digests: readonly number[], name) => list(digests, name).map(digest => count(digest, name)),
  entries: (entries: readonly LogEntry__Output[]) => entries.map(entryIn),
  leader: (leader: string, name) => (leader === '' ? '' : id(leader, name)),
  loss: (loss: number, name) => atMost(loss, 1, name),
  records: (records: readonly MemberRecord__Output[]) => records.map(recordIn),
  rttMs: (rttMs: number, name) => atMost(rttMs, 3_600_000, name),
};

export function helloFrame({ record, ...greeting }: Greeting, protocol: number): Frame {
  const shown = record ? { record: encodeRecord({ signed: record, accusations: [] }) } : {};
  return { hello: { ...greeting, protocol, ...shown } };
}

/** Encodes a message. The frame's field name is the message kind in camel case. */
export function encodeMessage({ message }: PeerMessage): Frame {
  const { kind, ...fields } = message;
  const encoded = {
    ...fields,
    ...('records' in fields ? { records: fields.records.map(encodeRecord) } : {}),
    ...('entries' in fields ? { entries: fields.entries.map(encodeEntry) } : {}),
  };
  return { [kind.replace(/-./g, ([, letter = '']) => letter.toUpperCase())]: encoded };
}

function encodeEntry({ index, term, payload }: Entry) {
  return { index, term, payload: Buffer.from(JSON.stringify(payload)) };
}

function encodeRecord({ signed, accusations }: CarriedRecord): WireRecord {
  return {
    body: signed.body,
    publicKey: base64(signed.publicKey),
    signature: base64(signed.signature),
    accusations: accusations.map(accusation => ({
      ...accusation,
      publicKey: base64(accusation.publicKey),
      signature: base64(accusation.signature),
    })),
  };
}

const base64 = (text: string) => Buffer.from(text, 'base64');

/** Decodes a message. @throws FrameError if the frame is malformed or contains no known message */
export function decodeFrame(frame: Frame__Output): PeerMessage {
  const { body } = frame;
  const content = body && body !== 'hello' && frame[body];
  if (!content) throw new FrameError('the frame is empty or uses a newer protocol version', true);
  const kind = body.replace(/[A-Z]/g, letter => `-${letter.toLowerCase()}`);
  const fields = Object.entries(content).map(([name, value]) => [name, fieldIn(name, value)]);
  const message = { kind, ...Object.fromEntries(fields) };
  checkOrder(message);
  // Election messages always carry a cluster id, and membership messages never do.
  return { layer: 'clusterId' in content ? 'election' : 'membership', message } as PeerMessage;
}

function fieldIn(name: string, value: unknown): unknown {
  const decode = fieldDecoders[name];
  if (decode) return decode(value as never, name);
  if (typeof value === 'number') return count(value, name);
  return typeof value === 'string' ? id(value, name) : value;
}

/** Returns the greeting in the first frame of a stream. @throws FrameError */
export function greetingFrom({ hello }: Frame__Output): Greeting {
  if (!hello) throw new FrameError('the first message was not a Hello');
  if (hello.protocol < 2) throw new FrameError('the peer runs a ClusterOS from before 0.3.0');
  const { epoch, boot, name, address, device, record } = hello;
  return {
    epoch: count(epoch, 'epoch'),
    boot: text(boot, 'boot'),
    name: text(name, 'name'),
    address: addressIn(address),
    device: text(device, 'device'),
    ...(record ? { record: recordIn(record).signed } : {}),
  };
}

/** Checks that the log entries in a message follow `prevLogIndex` without a gap. */
function checkOrder({ prevLogIndex = 0, entries = [] }: { prevLogIndex?: number; entries?: Entry[] }): void {
  for (const [at, { index }] of entries.entries())
    checked(
      index,
      index === prevLogIndex + 1 + at,
      `expected log entry ${prevLogIndex + 1 + at}, but received ${index}`,
    );
}

function entryIn({ index, term, payload: json }: LogEntry__Output): Entry {
  let value: unknown;
  try {
    value = JSON.parse(json.toString());
  } catch {
    throw new FrameError(`log entry ${index} is not valid JSON`);
  }
  const payload = payloadFrom(value);
  if ('refused' in payload)
    throw new FrameError(
      `log entry ${index}: ${payload.refused}; upgrade this machine if the peer runs a newer version`,
    );
  return { index, term: count(term, 'term'), payload };
}

/** Validates a record's structure. The membership core checks the record's text and signatures. */
function recordIn({ body, publicKey, signature, accusations }: MemberRecord__Output): CarriedRecord {
  checked(body, body.length <= claimBytesMax, `a record is longer than ${claimBytesMax} characters`);
  return {
    signed: { body, publicKey: publicKey.toString('base64'), signature: signature.toString('base64') },
    accusations: list(accusations, 'accusations').flatMap(accusationIn),
  };
}

/** Drops an accusation with a kind of evidence that only newer agents know. */
function accusationIn({ observer, evidence, publicKey, signature }: Accusation__Output): Accusation | [] {
  const known = evidences.find(each => each === evidence);
  if (known === undefined) return [];
  return {
    observer: id(observer, 'observer'),
    evidence: known,
    publicKey: publicKey.toString('base64'),
    signature: signature.toString('base64'),
  };
}
