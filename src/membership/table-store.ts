// Stores the member table on disk, in LevelDB. The table is only a cache, so unreadable records are reported and skipped. The record
// signatures double as checksums.
import { Level } from 'level';
import { z } from 'zod';
import type { CarriedRecord, MemberRecord } from './member.ts';

/** A record as it is stored on disk. `dead` is true if this node had declared the member dead. */
export interface SavedRecord extends CarriedRecord {
  readonly dead: boolean;
}

/** Persistent storage for the member table. The simulator has an in-memory fake. */
export interface TableStore {
  /** All readable records. */
  load(): Promise<SavedRecord[]>;
  /** Saves records durably, and deletes the records of the members in `forgotten`. */
  save(records: readonly MemberRecord[], forgotten: readonly string[]): Promise<void>;
  close(): Promise<void>;
}

/** Converts a record to its on-disk format. */
export function savedFrom({ signed, accusations, state }: MemberRecord): SavedRecord {
  return { signed, accusations, dead: state === 'dead' };
}

const signatureShape = { publicKey: z.string(), signature: z.string() };
export const savedShape = z.object({
  signed: z.object({ body: z.string(), ...signatureShape }),
  accusations: z.array(z.object({ observer: z.string(), evidence: z.string(), ...signatureShape })),
  dead: z.boolean().default(false),
});

/** Parses a saved record. Returns undefined if the record is malformed. The caller must check the signature. */
function savedRecordFrom(text: string): SavedRecord | undefined {
  try {
    return savedShape.parse(JSON.parse(text)) as SavedRecord;
  } catch {
    return undefined;
  }
}

/**
 * Opens the table in `folder`, which only one process can use at a time. LevelDB errors are passed on to the caller. The caller can safely
 * replace a damaged folder with an empty one, because any neighbour can resend the table.
 * @param onUnreadable called with the key of each unreadable record
 */
export async function openTableStore(
  folder: string,
  onUnreadable: (key: string) => void,
): Promise<TableStore> {
  // LevelDB keeps every version of a record in memory until this buffer is full. The default is 4 MiB.
  const writeBufferSize = 256 * 1024;
  const db = new Level<string, string>(folder, {
    keyEncoding: 'utf8',
    valueEncoding: 'utf8',
    writeBufferSize,
  });
  await db.open();
  return {
    async load() {
      const records: SavedRecord[] = [];
      for await (const [key, value] of db.iterator()) {
        const record = savedRecordFrom(value);
        if (record) records.push(record);
        else onUnreadable(key);
      }
      return records;
    },
    async save(records, forgotten) {
      await db.batch(
        [
          ...records.map(record => ({
            type: 'put' as const,
            key: record.id,
            value: JSON.stringify(savedFrom(record)),
          })),
          ...forgotten.map(key => ({ type: 'del' as const, key })),
        ],
        { sync: true },
      );
    },
    close: () => db.close(),
  };
}
