// Stores the term, the vote and the log in a separate LevelDB database. Saves are atomic and survive a power cut once `save` has resolved.
// A damaged log is never repaired, and a missing log is never treated as an empty one.
import { existsSync } from 'node:fs';
import { open, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { Level } from 'level';
import type { Entry } from './entry.ts';
import { payloadFrom } from './entry.ts';
import type { Save } from './messages.ts';
import { noBase } from './raft-log.ts';
import { nothingSaved, type Saved } from './replica.ts';
import { type Snapshot, snapshotContent, UnknownFormat } from './snapshot.ts';
import { checksumOf } from './snapshot-transfer.ts';

/** Durable storage for the Raft state. The simulator uses an in-memory fake. */
export interface LogStore {
  load(): Promise<Saved>;
  /** Resolves when the data is durable. If a save fails, the process must exit, because the contents of the disk are unknown. */
  save(save: Save): Promise<void>;
  /** Copies the log to a JSON file, then clears the log. Called when this node leaves its cluster. */
  clear(): Promise<void>;
  close(): Promise<void>;
}

/** A log storage error. The message is a single line that describes the problem and how to fix it. */
export class LogStoreError extends Error {
  override readonly name = 'LogStoreError';
}

type Meta = Omit<Saved, 'entries' | 'snapshot'> & { readonly lastIndex: number };
/** The range of entries on disk. */
type Extent = Pick<Meta, 'base' | 'lastIndex'>;

const noEntries: Extent = { base: noBase, lastIndex: 0 };
const metaKey = 'meta';
const snapshotKey = 'snapshot';
const entryKey = (index: number) => `entry/${String(index).padStart(16, '0')}`;

// Each value has its own checksum, because LevelDB opens some damaged files without an error.
function sealed(value: unknown): string {
  const text = JSON.stringify(value);
  return `${checksumOf(text)} ${text}`;
}

function unsealed(line: string): unknown {
  const text = line.slice(9);
  if (checksumOf(text) !== line.slice(0, 8)) throw new Error('checksum mismatch');
  return JSON.parse(text);
}

const fix =
  'this machine must not vote with an incomplete log. Stop the agent, move the data folder aside, and start the agent again. The machine then joins with a new identity';

/**
 * Opens the log in `folder`. Only one process can have the log open at a time. A marker file outside the folder records that a log was
 * created, so that a deleted or emptied folder can be detected.
 * @throws LogStoreError if the log is missing, damaged or written by a newer version
 */
export async function openLogStore(folder: string): Promise<LogStore> {
  const marker = `${folder}.begun`;
  let begun = existsSync(marker);
  const db = await openLevel(folder, begun).catch(async error => {
    // If there is no marker, this node has not voted or acknowledged anything yet, so a corrupt database can safely be recreated. LevelDB
    // does not sync its initial files, so a power cut while it is creating them can cause such corruption.
    if (begun || codeOf(error) !== 'LEVEL_CORRUPTION')
      throw new LogStoreError(`cannot open the log in ${folder} (${causeOf(error)}): ${fix}`);
    await rm(folder, { recursive: true });
    return openLevel(folder, false);
  });
  let extent = noEntries;
  return {
    load: async () => {
      try {
        const saved = await load(db, begun);
        extent = { base: saved.base, lastIndex: saved.base.index + saved.entries.length };
        return saved;
      } catch (error) {
        if (error instanceof UnknownFormat)
          throw new LogStoreError(
            `another version of ClusterOS wrote the log in ${folder}, and this one cannot read it (${error.message}): keep the data folder, and install that version again`,
          );
        throw new LogStoreError(
          `the log in ${folder} is damaged (${error instanceof Error ? error.message : error}): ${fix}`,
        );
      }
    },
    async save(save) {
      const batch = db.batch();
      extent = addSave(batch, save, extent);
      try {
        await batch.write({ sync: true });
        if (!begun) await touch(marker);
      } catch (error) {
        throw new LogStoreError(
          `cannot write to the log in ${folder} (${causeOf(error)}): ` +
            'check that the disk has free space and that "dmesg" shows no disk errors, then start the agent again',
        );
      }
      begun = true;
    },
    async clear() {
      const given = await load(db, begun);
      // This copy is for manual recovery. No program reads it.
      const copy = `${folder}.given-up-${given.clusterId || 'none'}.json`;
      await writeFile(copy, `${JSON.stringify(given)}\n`, { mode: 0o600, flush: true });
      // Delete the marker first. After a power cut, a log without a marker is harmless, but a marker without a log would look like a
      // lost log.
      await rm(marker, { force: true });
      begun = false;
      const keys = await db.keys().all();
      await db.batch(
        keys.map(key => ({ type: 'del', key })),
        { sync: true },
      );
      extent = noEntries;
    },
    close: () => db.close(),
  };
}

/** Adds the writes for `save` to `batch`. Returns the range of entries that will be on disk once the batch is written. */
function addSave(batch: ReturnType<Level['batch']>, save: Save, { base, lastIndex }: Extent): Extent {
  const { clusterId, term, votedFor, commitIndex, entries, truncateFrom, compaction } = save;
  for (let index = truncateFrom; truncateFrom > 0 && index <= lastIndex; index++) batch.del(entryKey(index));
  if (truncateFrom > 0) lastIndex = truncateFrom - 1;
  if (compaction) {
    // Write the snapshot and delete the entries it covers in a single batch.
    for (let index = base.index + 1; index <= Math.min(lastIndex, compaction.base.index); index++)
      batch.del(entryKey(index));
    base = compaction.base;
    lastIndex = Math.max(lastIndex, base.index);
    batch.put(snapshotKey, sealed(compaction.snapshot));
  }
  for (const entry of entries) batch.put(entryKey(entry.index), sealed(entry));
  lastIndex = entries.at(-1)?.index ?? lastIndex;
  const meta: Meta = { clusterId, term, votedFor, commitIndex, lastIndex, base };
  batch.put(metaKey, sealed(meta));
  return { base, lastIndex };
}

async function load(db: Level<string, string>, begun: boolean): Promise<Saved> {
  const line = await db.get(metaKey);
  if (line === undefined) {
    if (begun) throw new Error('its metadata is missing');
    return nothingSaved;
  }
  const { lastIndex, ...meta } = unsealed(line) as Meta;
  const { base } = meta;
  const snapshot = await loadSnapshot(db);
  if ((snapshot?.index ?? 0) < base.index)
    throw new Error(`the snapshot covering entries up to ${base.index} is missing`);
  const entries: Entry[] = [];
  for await (const [key, value] of db.iterator({ gte: 'entry/', lt: 'entry0' })) {
    const raw = unsealed(value) as Entry;
    const payload = payloadFrom(raw.payload);
    // The checksum is correct, so an entry that cannot be parsed must have been written by another version of ClusterOS.
    if ('refused' in payload) throw new UnknownFormat(`${key}: ${payload.refused}`);
    const due = base.index + entries.length + 1;
    if (raw.index !== due || key !== entryKey(raw.index)) throw new Error(`entry ${due} is missing`);
    entries.push({ index: raw.index, term: raw.term, payload });
  }
  if (base.index + entries.length !== lastIndex)
    throw new Error(`it ends at entry ${base.index + entries.length}, but should end at entry ${lastIndex}`);
  return { ...meta, snapshot, entries };
}

async function loadSnapshot(db: Level<string, string>): Promise<Snapshot | undefined> {
  const line = await db.get(snapshotKey);
  if (line === undefined) return undefined;
  const snapshot = unsealed(line) as Snapshot;
  // Throws if the snapshot is from another version of ClusterOS.
  snapshotContent(snapshot.text);
  return snapshot;
}

async function openLevel(folder: string, begun: boolean): Promise<Level<string, string>> {
  const encodings = { keyEncoding: 'utf8', valueEncoding: 'utf8' } as const;
  const db = new Level<string, string>(folder, { ...encodings, createIfMissing: !begun });
  await db.open();
  return db;
}

const codeOf = (error: unknown): unknown =>
  error instanceof Error ? (error.cause as { code?: unknown } | undefined)?.code : undefined;
const causeOf = (error: unknown): string =>
  error instanceof Error && error.cause instanceof Error ? error.cause.message : String(error);

/** Creates an empty file and syncs it to disk. */
async function touch(path: string): Promise<void> {
  await writeFile(path, '', { mode: 0o600, flush: true });
  const folder = await open(dirname(path), 'r');
  await folder.sync();
  await folder.close();
}
