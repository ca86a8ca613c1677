// Simulates a disk that loses all unsynced data in a power cut. The library fixtures/lossy-disk.c records which data an agent has synced.
// After the agent has been killed, `losePower` removes all other data. The comment at the top of the library explains the limits of the
// simulation.
import {
  existsSync,
  linkSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
} from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the environment variables that a program needs to record its changes to `folder` in `journal`. Both are paths as the program sees
 * them.
 */
export function lossyDiskEnvironment(
  shim: string,
  folder: string,
  journal: string,
  { lies = false }: { readonly lies?: boolean } = {},
): Record<string, string> {
  return {
    LD_PRELOAD: shim,
    LOSSY_DISK_FOLDER: folder,
    LOSSY_DISK_JOURNAL: journal,
    ...(lies ? { LOSSY_DISK_LIES: '1' } : {}),
  };
}

export interface LossyDiskOptions {
  /** Path of the watched folder, as the program sees it. */
  readonly folder: string;
  /** Path of the watched folder, as this process sees it. */
  readonly outside: string;
  /** Path of the journal folder, as this process sees it. */
  readonly journal: string;
}

/** The amount of data that a power cut has destroyed. */
export interface Lost {
  readonly bytes: number;
  /** Number of creations, renames and removals that were undone. */
  readonly names: number;
  /** Number of syncs before the power cut. */
  readonly syncs: number;
}

/** Determines how much of the unsynced data is lost. */
export interface Loss {
  /** Returns the number of creations, renames and removals to undo, given the number of unsynced ones. */
  readonly names: (changes: number) => number;
  /** Returns the number of bytes that a file loses, given its number of unsynced bytes. */
  readonly bytes: (unsynced: number) => number;
}

export const everything: Loss = { names: changes => changes, bytes: unsynced => unsynced };
/** Keeps all file names, but loses all unsynced content. */
export const bytesOnly: Loss = { names: () => 0, bytes: unsynced => unsynced };

/**
 * Undoes a random number of creations, renames and removals. Each file loses all of its unsynced bytes with a probability of one half, and
 * otherwise a random number of them.
 */
export function byChance(random: () => number): Loss {
  const upTo = (most: number) => Math.floor(random() * (most + 1));
  return { names: upTo, bytes: unsynced => (random() < 0.5 ? unsynced : upTo(unsynced)) };
}

interface NameChange {
  readonly act: 'make' | 'rename' | 'remove';
  readonly path: string;
  readonly to: string;
  readonly grave: string;
}

export class LossyDisk {
  readonly #options: LossyDiskOptions;
  /** Durable length of each file in bytes, keyed by inode number. */
  readonly #durable = new Map<number, number>();

  constructor(options: LossyDiskOptions) {
    this.#options = options;
    mkdirSync(options.outside, { recursive: true });
    mkdirSync(options.journal, { recursive: true });
    this.settle();
  }

  /** Treats all data in the folder as durable. Call this before a program starts. */
  settle(): void {
    const { outside, journal } = this.#options;
    rmSync(journal, { recursive: true });
    mkdirSync(journal);
    this.#durable.clear();
    for (const file of filesIn(outside)) this.#durable.set(lstatSync(file).ino, lstatSync(file).size);
  }

  /** Removes unsynced data. Call this after the program has been killed. The remaining data then counts as durable. */
  losePower({ names, bytes }: Loss): Lost {
    const { pending, syncs } = this.#readJournal();
    const undone = names(pending.length);
    for (const change of pending.slice(pending.length - undone).reverse()) this.#undo(change);
    let gone = 0;
    for (const file of filesIn(this.#options.outside)) {
      const { ino, size } = lstatSync(file);
      const unsynced = Math.max(0, size - (this.#durable.get(ino) ?? 0));
      const lost = unsynced === 0 ? 0 : bytes(unsynced);
      if (lost > 0) truncateSync(file, size - lost);
      gone += lost;
    }
    this.settle();
    return { bytes: gone, names: undone, syncs };
  }

  /**
   * Reads the durable lengths from the journal.
   * @returns the creations, renames and removals since the last sync, and the number of syncs
   */
  #readJournal(): { readonly pending: readonly NameChange[]; readonly syncs: number } {
    const path = join(this.#options.journal, 'journal');
    const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
    let pending: NameChange[] = [];
    let syncs = 0;
    for (const line of lines) {
      const [act, first = '', second = '', third = ''] = line.split('\t');
      if (act === 'sync') {
        this.#durable.set(Number(first), Number(second));
        pending = [];
        syncs += 1;
      } else if (act === 'rename') pending.push({ act, path: first, to: second, grave: third });
      else if (act === 'make' || act === 'remove') pending.push({ act, path: first, to: '', grave: second });
      else throw new Error(`invalid line in the journal of the lossy disk: "${line}"`);
    }
    return { pending, syncs };
  }

  #undo({ act, path, to, grave }: NameChange): void {
    const { folder, outside, journal } = this.#options;
    const here = (name: string) => `${outside}${name.slice(folder.length)}`;
    const dug = join(journal, grave);
    if (act === 'make') rmSync(here(path), { recursive: true, force: true });
    else if (act === 'rename') renameSync(here(to), here(path));
    // If the operation did not delete a file, there is no hard link to restore it from.
    if (act !== 'make' && !grave.startsWith('0-') && existsSync(dug))
      linkSync(dug, here(act === 'rename' ? to : path));
  }
}

function filesIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .map(entry => join(entry.parentPath, entry.name));
}
