// The disks of a virtual machine: in-memory fakes of the table store and the log store. A write is durable when its promise resolves. If
// the machine crashes earlier, the disk keeps either the whole write or none of it, at random. A LevelDB batch is atomic in the same way.

import type { LogDisk } from '../../src/agent/storage/log-disk.ts';
import type { Entry } from '../../src/election/entry.ts';
import { type LogStore, LogStoreError } from '../../src/election/log-store.ts';
import type { Save } from '../../src/election/messages.ts';
import { nothingSaved, type Saved } from '../../src/election/replica.ts';
import { type SavedRecord, savedFrom, type TableStore } from '../../src/membership/table-store.ts';

interface Pending {
  readonly commit: () => void;
  cancelled: boolean;
}

export class VirtualDisk {
  /** The contents of the log after a restart. */
  saved: Saved = nothingSaved;
  readonly table = new Map<string, SavedRecord>();
  /** Called after each durable change of the log. */
  onSaved: (before: Saved, after: Saved) => void = () => {};
  readonly #after: (delayMs: number, run: () => void) => void;
  readonly #random: () => number;
  #pending: Pending[] = [];
  /** Maximum duration of an fsync, in addition to `slowMs`. The minimum is a tenth of this value. */
  fsyncMsMax = 3;
  /** The time that every fsync needs on a slow disk. */
  slowMs = 0;
  /** Called when a write to the log starts. */
  onWrite: () => void = () => {};
  /** The error with which reads and writes of the log fail; undefined while the disk works. */
  fault: string | undefined;
  /** True after the first write to the log. If the log is empty after that, it was lost. */
  #begun = false;
  /** Free space on the disk. If there is none, writes fail. */
  freeBytes = 1024 ** 3;

  constructor(after: (delayMs: number, run: () => void) => void, random: () => number) {
    this.#after = after;
    this.#random = random;
  }

  /**
   * Simulates a power failure. The disk keeps a random number of the unfinished writes, in order, and loses the rest. Their callers get no
   * answer.
   */
  crash(): void {
    let landing = true;
    for (const pending of this.#pending) {
      landing = landing && this.#random() < 0.5;
      if (landing) pending.commit();
      pending.cancelled = true;
    }
    this.#pending = [];
  }

  logStore(): LogStore {
    return {
      load: async () => {
        if (this.fault !== undefined || (this.#begun && this.saved === nothingSaved))
          throw new LogStoreError(`the log is damaged (${this.fault ?? 'its metadata is missing'})`);
        return this.saved;
      },
      save: async save => {
        const fault = this.fault ?? (this.freeBytes <= 0 ? 'no space left' : undefined);
        if (fault !== undefined) throw new LogStoreError(`the log could not be written (${fault})`);
        this.onWrite();
        await this.#write(() => {
          this.#begun = true;
          this.#replace(afterSave(this.saved, save));
        });
      },
      clear: () =>
        this.#write(() => {
          this.#begun = false;
          this.#replace(nothingSaved);
        }),
      close: async () => {},
    };
  }

  /** Copies the contents to another disk, like a disk image. */
  copyTo(other: VirtualDisk): void {
    other.saved = this.saved;
    other.#begun = this.#begun;
    other.table.clear();
    for (const [id, record] of this.table) other.table.set(id, record);
  }

  /** Deletes the log. `marker` is a separate file that exists once the log has been written. An operator may delete this file too. */
  loseLog(marker: 'stays' | 'goes'): void {
    this.saved = nothingSaved;
    this.#begun = marker === 'stays';
  }

  logDisk(): LogDisk {
    return {
      freeBytes: async () => this.freeBytes,
      reserve: async () => {},
      release: async () => {},
      probe: () => this.#write(() => {}),
    };
  }

  tableStore(): TableStore {
    return {
      load: async () => [...this.table.values()],
      save: (records, forgotten) =>
        this.#write(() => {
          for (const record of records) this.table.set(record.id, savedFrom(record));
          for (const id of forgotten) this.table.delete(id);
        }),
      close: async () => {},
    };
  }

  #replace(after: Saved): void {
    const before = this.saved;
    this.saved = after;
    this.onSaved(before, after);
  }

  #write(commit: () => void): Promise<void> {
    return new Promise(resolve => {
      const pending: Pending = { commit, cancelled: false };
      this.#pending.push(pending);
      this.#after(this.slowMs + this.fsyncMsMax * (0.1 + 0.9 * this.#random()), () => {
        if (pending.cancelled) return;
        this.#pending = this.#pending.filter(each => each !== pending);
        pending.commit();
        resolve();
      });
    });
  }
}

export function afterSave(before: Saved, save: Save): Saved {
  const { clusterId, term, votedFor, commitIndex, truncateFrom, compaction } = save;
  const base = compaction?.base ?? before.base;
  // Entries have no gaps, so their position follows from their index.
  const start = Math.max(0, base.index - before.base.index);
  const end = truncateFrom > 0 ? Math.max(start, truncateFrom - 1 - before.base.index) : undefined;
  const entries: Entry[] = [...before.entries.slice(start, end), ...save.entries];
  return {
    clusterId,
    term,
    votedFor,
    commitIndex,
    snapshot: compaction?.snapshot ?? before.snapshot,
    base,
    entries,
  };
}
