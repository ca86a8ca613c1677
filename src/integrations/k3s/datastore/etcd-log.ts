// Reads etcd's write-ahead log while etcd is stopped. Used to find the newest datastore and to keep a cluster reset from dropping entries.
import type { Host } from '../../../host/host.ts';
import { folders } from '../names.ts';

/**
 * The last entry of a log. Logs from the same cluster are compared by term, then by index (Raft §5.4.1).
 */
export interface LogEnd {
  readonly term: number;
  readonly index: number;
}

/** WAL record types (etcd, server/storage/wal: entryType, stateType, snapshotType). */
const entryRecord = 2;
const stateRecord = 3;
const snapshotRecord = 5;

interface WalRecord {
  readonly kind: number;
  readonly checksum: number;
  /** Numeric fields in the record's data, keyed by field number. */
  readonly data: ReadonlyMap<number, number>;
}

/** Returns the last log entry on this machine, or undefined if there is no readable datastore. */
export async function logEndOf(host: Host): Promise<LogEnd | undefined> {
  return endOf((await lastSegments(host)).map(({ bytes }) => bytes));
}

/** @param segments the last segments, oldest first. The newest segment might not contain any entries yet */
export function endOf(segments: readonly Uint8Array[]): LogEnd | undefined {
  let end: LogEnd | undefined;
  for (const { kind, data } of segments.flatMap(bytes => recordsIn(bytes).records)) {
    const first = data.get(1) ?? 0;
    const second = data.get(2) ?? 0;
    const third = data.get(3) ?? 0;
    // Fields of raftpb.Entry: 2 = term, 3 = index. Fields of walpb.Snapshot: 1 = index, 2 = term. An entry replaces earlier entries with
    // the same or a higher index.
    if (kind === entryRecord) end = { term: second, index: third };
    if (kind === snapshotRecord && first > (end?.index ?? 0)) end = { term: second, index: first };
  }
  return end;
}

/**
 * Marks every entry in the log as committed. `k3s server --cluster-reset` drops all entries that are not known to be committed (etcd,
 * bootstrap.go, CommitedEntries). An etcd member learns of a commit only from its leader's next message, so without this step the last
 * successful writes would be lost. etcd must not be running. Does nothing when the log cannot be read.
 */
export async function commitWholeLog(host: Host): Promise<void> {
  const segments = await lastSegments(host);
  const end = endOf(segments.map(({ bytes }) => bytes));
  const last = segments.at(-1);
  const bytes = end && last && withCommitted(last.bytes, end.index);
  if (bytes) await host.writeFile(last.path, bytes, { mode: 0o600 });
}

/**
 * Returns the segment with a new state record appended. Returns undefined if the segment has no state record yet or has no room for
 * another.
 */
export function withCommitted(segment: Uint8Array, index: number): Uint8Array | undefined {
  const { records, endsAt } = recordsIn(segment);
  const state = records.findLast(({ kind }) => kind === stateRecord)?.data;
  if (!state) return undefined;
  // Fields of raftpb.HardState: 1 = term, 2 = vote, 3 = commit.
  const data = [state.get(1) ?? 0, state.get(2) ?? 0, index];
  const record = recordOf(stateRecord, data, records.at(-1)?.checksum ?? 0);
  if (endsAt + record.length > segment.length) return undefined;
  const changed = segment.slice();
  changed.set(record, endsAt);
  return changed;
}

/** Returns the last two segments, because the newest one might not contain any entries yet. etcd starts a new segment every 64 MB. */
async function lastSegments(
  host: Host,
): Promise<readonly { readonly path: string; readonly bytes: Uint8Array }[]> {
  const folder = `${folders.members}/wal`;
  const names = (await host.listFolder(folder)).filter(name => /^[0-9a-f]{16}-[0-9a-f]{16}\.wal$/.test(name));
  const paths = names.slice(-2).map(name => `${folder}/${name}`);
  return Promise.all(
    paths.map(async path => ({ path, bytes: (await host.readFile(path)) ?? new Uint8Array() })),
  );
}

/**
 * Each record starts with an 8-byte, little-endian length, whose highest byte holds the number of padding bytes after the record. A
 * walpb.Record follows, with the fields 1 = type, 2 = checksum, 3 = data (etcd, server/storage/wal/decoder.go). A record that was truncated
 * by a power cut marks the end of the log.
 */
function recordsIn(segment: Uint8Array): { readonly records: readonly WalRecord[]; readonly endsAt: number } {
  const view = new DataView(segment.buffer, segment.byteOffset, segment.byteLength);
  const records: WalRecord[] = [];
  let at = 0;
  while (at + 8 <= segment.length) {
    const highest = view.getUint8(at + 7);
    const length = Number(view.getBigUint64(at, true) & 0x00ff_ffff_ffff_ffffn);
    const next = at + 8 + length + (highest & 0x80 ? highest & 0x07 : 0);
    // etcd preallocates segments, and unwritten space is zero-filled.
    if (length === 0 || next > segment.length) break;
    const { numbers, data } = fieldsIn(segment.subarray(at + 8, at + 8 + length));
    records.push({ kind: numbers.get(1) ?? 0, checksum: numbers.get(2) ?? 0, data: fieldsIn(data).numbers });
    at = next;
  }
  return { records, endsAt: at };
}

/**
 * Encodes a record.
 * @param values values of the record's data fields, starting with field 1
 * @param before checksum of the previous record
 */
export function recordOf(kind: number, values: readonly number[], before: number): Uint8Array {
  const varint = (value: number): number[] =>
    value < 128 ? [value] : [(value % 128) + 128, ...varint(Math.floor(value / 128))];
  const fields = (all: readonly number[]) => all.flatMap((value, i) => [(i + 1) * 8, ...varint(value)]);
  const data = fields(values);
  const body = [...fields([kind, castagnoli(data, before)]), 3 * 8 + 2, data.length, ...data];
  const padding = (8 - (body.length % 8)) % 8;
  const length = [body.length, 0, 0, 0, 0, 0, 0, padding === 0 ? 0 : 0x80 + padding];
  return new Uint8Array([...length, ...body, ...new Array<number>(padding).fill(0)]);
}

/** Decodes the numeric fields and the last byte string in a protobuf message. WAL records contain no other field types. */
function fieldsIn(bytes: Uint8Array): {
  readonly numbers: ReadonlyMap<number, number>;
  readonly data: Uint8Array;
} {
  const numbers = new Map<number, number>();
  let data: Uint8Array = new Uint8Array();
  let at = 0;
  const varint = () => {
    let value = 0;
    for (let factor = 1; at < bytes.length; factor *= 128) {
      const byte = bytes[at++] ?? 0;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) break;
    }
    return value;
  };
  while (at < bytes.length) {
    const field = varint();
    const value = varint();
    if (field % 8 === 2) {
      data = bytes.subarray(at, at + value);
      at += value;
    } else numbers.set(Math.floor(field / 8), value);
  }
  return { numbers, data };
}

/** CRC-32C of `data`, seeded with `before` because each record's checksum also covers all earlier records. */
function castagnoli(data: readonly number[], before: number): number {
  let crc = ~before;
  for (const byte of data) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f6_3b78 : 0);
  }
  return ~crc >>> 0;
}
