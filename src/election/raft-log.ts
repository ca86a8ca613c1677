// A node's in-memory log. Tracks unsaved entries and the active configuration.
import type { Entry, Payload } from './entry.ts';
import { appendBytesMax, entriesPerAppendMax } from './limits.ts';
import { type Configuration, emptyConfiguration } from './quorum.ts';

/** Position of the last compacted entry, and the configuration in effect at that point. */
export interface LogBase {
  readonly index: number;
  readonly term: number;
  readonly configuration: Configuration;
}

export const noBase: LogBase = { index: 0, term: 0, configuration: emptyConfiguration };

/** Returns the approximate size of a serialised payload, in bytes. */
export function bytesOf(payload: Payload): number {
  return JSON.stringify(payload).length;
}

export class RaftLog {
  #base: LogBase;
  #entries: Entry[] = [];
  /** The configurations in the log, oldest first. */
  #configurations: { readonly index: number; readonly configuration: Configuration }[] = [];
  #unsavedFrom: number;
  #truncatedFrom = 0;

  /** @param entries the entries on disk, starting after `base` */
  constructor(entries: readonly Entry[], base: LogBase) {
    this.#base = base;
    for (const entry of entries) this.append(entry);
    this.#unsavedFrom = this.lastIndex() + 1;
  }

  get base(): LogBase {
    return this.#base;
  }

  lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  /** Returns the term of the entry at `index`, or undefined if `index` is before the base or after the last entry. */
  termAt(index: number): number | undefined {
    return index === this.#base.index ? this.#base.term : this.#entries[index - 1 - this.#base.index]?.term;
  }

  lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#base.term;
  }

  /** Returns up to `countMax` entries, starting at `from`, which must be after the base. */
  slice(from: number, countMax: number): Entry[] {
    const start = from - 1 - this.#base.index;
    if (start < 0)
      throw new Error(
        `raft log: entry ${from} is no longer available: the log was compacted up to ${this.#base.index}`,
      );
    return this.#entries.slice(start, start + countMax);
  }

  /** Like `slice`, but returns only as many entries as fit into one message. The first entry is included even if it is too large. */
  batch(from: number): Entry[] {
    const entries = this.slice(from, entriesPerAppendMax);
    let bytes = 0;
    const fitting = entries.findIndex((entry, i) => {
      bytes += bytesOf(entry.payload);
      return i > 0 && bytes > appendBytesMax;
    });
    return fitting < 0 ? entries : entries.slice(0, fitting);
  }

  append(entry: Entry): void {
    const { index, payload } = entry;
    if (index !== this.lastIndex() + 1)
      throw new Error(`raft log: cannot append entry ${index} after entry ${this.lastIndex()}`);
    this.#entries.push(entry);
    if (payload.kind === 'configuration')
      this.#configurations.push({ index, configuration: payload.configuration });
  }

  /** Removes the entry at `index` and all later ones. */
  truncate(index: number): void {
    this.#entries.length = index - 1 - this.#base.index;
    this.#configurations = this.#configurations.filter(each => each.index < index);
    // Entries that were never saved need not be deleted from disk.
    if (index < this.#unsavedFrom) {
      this.#truncatedFrom = this.#truncatedFrom === 0 ? index : Math.min(this.#truncatedFrom, index);
      this.#unsavedFrom = index;
    }
  }

  /** Removes the entries up to `index`. The removed entries must already be covered by a snapshot. */
  compact(index: number): void {
    const term = this.termAt(index);
    if (term === undefined) return;
    const base = { index, term, configuration: this.configurationAt(index) };
    this.#entries = this.#entries.slice(index - this.#base.index);
    this.#configurations = this.#configurations.filter(each => each.index > index);
    this.#base = base;
  }

  /** Discards all entries and restarts the log at `base`, the last position covered by a snapshot received from another node. */
  restart(base: LogBase): void {
    this.#truncatedFrom = this.#base.index + 1;
    this.#base = base;
    this.#entries = [];
    this.#configurations = [];
    this.#unsavedFrom = base.index + 1;
  }

  /** Returns the log's latest configuration and its index. The configuration may not be committed yet (Raft, section 6). */
  configuration(): { readonly index: number; readonly configuration: Configuration } {
    return this.#configurations.at(-1) ?? this.#base;
  }

  /** The configuration in effect at `index`. */
  configurationAt(index: number): Configuration {
    return (this.#configurations.findLast(each => each.index <= index) ?? this.#base).configuration;
  }

  /** Index of the first entry with the same term as the entry at `index`. After a conflict, the leader retries from there. */
  firstIndexOfTermAt(index: number): number {
    const term = this.termAt(index);
    return this.#entries.find(entry => entry.term === term)?.index ?? index;
  }

  /** Index of the last entry that `takeUnsaved` has returned. */
  savedIndex(): number {
    return this.#unsavedFrom - 1;
  }

  /** Returns the changes since the last call. The caller must save them. */
  takeUnsaved(): { readonly truncateFrom: number; readonly entries: readonly Entry[] } {
    const entries = this.#entries.slice(this.#unsavedFrom - 1 - this.#base.index);
    const truncateFrom = this.#truncatedFrom;
    this.#unsavedFrom = this.lastIndex() + 1;
    this.#truncatedFrom = 0;
    return { truncateFrom, entries };
  }
}
