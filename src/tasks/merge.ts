// Moves complete files from a staging folder into place. Each entry appears in one step, so a merge that is killed can simply be repeated.
import { chmodSync, existsSync, fsyncSync, linkSync, readSync, renameSync, type Stats } from 'node:fs';
import { bytesOf } from '../host/raw-paths.ts';
import { homesFolder } from '../model/home.ts';
import { Folder, permits } from './folder.ts';
import { codeOf, discard } from './work.ts';

export interface MergeRules {
  /** What happens if a name exists. With `keep-both`, the newer file has the name, and the other one becomes NAME.conflict-N. */
  readonly ifExists: 'keep' | 'replace' | 'keep-both';
  /** Whether a file that is still as it came from /etc/skel gives way to any other version. */
  readonly ignoresSkeleton?: boolean;
  /** Whether the staged entry with this raw path must not appear. */
  readonly isWithheld?: (path: string) => boolean;
  /** Whether a staged folder only leads to what is wanted. Its mode is never applied. */
  readonly isOnTheWay?: (path: string) => boolean;
  /** Gets the raw path of each staged entry that is dropped, because its name exists. */
  readonly onDropped?: (path: string) => void;
  readonly onProgress?: (tally: Tally) => void;
}

export class Tally {
  files = 0;
  bytes = 0;
  conflicts = 0;
  denied = 0;
}

const skeleton = '/etc/skel';
const inHome = new RegExp(`^${homesFolder}/[^/]+/[^/]+$`);
const compareBytes = 2 ** 20;
/** Files with more holes than this count as different, because reading them could take days. */
const comparedHolesMax = 2 ** 32;
/** Leaves room for the suffix of a conflict within NAME_MAX. */
const conflictStemMax = 230;

export class Merge {
  readonly #rules: MergeRules;
  readonly #tally: Tally;

  constructor(rules: MergeRules, tally: Tally) {
    this.#rules = rules;
    this.#tally = tally;
  }

  /**
   * Moves the entries of `staged`, which no user can reach, into `live`.
   * @param path the raw path that `staged` stands for
   */
  folder(staged: Folder, live: Folder, path: string): void {
    // The folder itself stays behind, and its owner must be able to take entries out.
    chmodSync(staged.at(), 0o700);
    for (const name of staged.names()) {
      if (this.#rules.isWithheld?.(`${path}/${name}`)) continue;
      try {
        this.#entry(staged, live, name, `${path}/${name}`);
      } catch (error) {
        if (codeOf(error) !== 'EACCES' || !live.account) throw error;
        this.#tally.denied += 1;
      }
      this.#rules.onProgress?.(this.#tally);
    }
  }

  #entry(staged: Folder, live: Folder, name: string, path: string): void {
    const { ifExists } = this.#rules;
    const incoming = staged.entry(name);
    const present = live.entry(name);
    if (!incoming) return;
    if (present && incoming.isDirectory() && present.isDirectory()) {
      using from = staged.child(name);
      using into = live.child(name);
      this.folder(from, into, path);
      const isReplaced = ifExists === 'replace' && !this.#rules.isOnTheWay?.(path);
      if (isReplaced && present.uid === incoming.uid && present.mode !== incoming.mode)
        into.act(() => chmodSync(into.at(), incoming.mode & 0o7777));
      return;
    }
    const outcome = present ? this.#outcomeOf(staged, live, name, path, [incoming, present]) : 'add';
    if (outcome === 'drop') {
      this.#rules.onDropped?.(path);
      return;
    }
    const other = outcome === 'beside' || outcome === 'displace' ? freeName(live, name) : undefined;
    if (other !== undefined) this.#tally.conflicts += 1;
    if (other !== undefined && outcome === 'displace')
      live.act(() => renameSync(live.at(name), live.at(other)));
    const as = outcome === 'beside' ? (other ?? name) : name;
    this.#put(staged, live, { name, as, path, replaces: outcome === 'replace' });
  }

  /** Decides about a staged entry whose name exists. `beside` gives it another name, and `displace` gives that name to the existing one. */
  #outcomeOf(
    staged: Folder,
    live: Folder,
    name: string,
    path: string,
    [incoming, present]: readonly [Stats, Stats],
  ) {
    const { ifExists, ignoresSkeleton } = this.#rules;
    const isSkeleton = (folder: Folder) =>
      ignoresSkeleton && inHome.test(path) && isFromSkeleton(folder, name);
    const areFiles = !incoming.isDirectory() && !present.isDirectory();
    if (areFiles && isSkeleton(live)) return 'replace';
    if (ifExists === 'keep' || isSkeleton(staged)) return 'drop';
    if (ifExists === 'replace') return areFiles ? 'replace' : 'displace';
    if ([name, ...conflictsOf(live, name)].some(each => isSame(staged, name, live, each))) return 'drop';
    return areFiles && incoming.mtimeMs > present.mtimeMs ? 'displace' : 'beside';
  }

  #put(
    staged: Folder,
    live: Folder,
    entry: Readonly<{ name: string; as: string; path: string; replaces: boolean }>,
  ): void {
    const { name, as, path, replaces } = entry;
    const found = new Tally();
    const stats = this.#settle(staged, name, path, found);
    if (!stats) return;
    // rename(2) needs write permission on a folder that it moves, which the mode from the backup may not give.
    const isReadOnly = stats.isDirectory() && (stats.mode & 0o200) === 0;
    const isAllowed = isReadOnly && live.account !== undefined && permits(live.stats, live.account, 0o3);
    // Network file systems lack RENAME_NOREPLACE. link(2) never replaces anything, and a folder can only replace an empty one.
    const operation = replaces || stats.isDirectory() ? renameSync : linkSync;
    try {
      live.act(() => operation(staged.at(name), live.at(as)), isAllowed);
    } catch (error) {
      // Somebody has just taken the name. A move must not lose the file, so it fails and is repeated.
      const isTaken = ['EEXIST', 'ENOTEMPTY', 'ENOTDIR'].includes(codeOf(error));
      if (!isTaken || this.#rules.ifExists !== 'keep') throw error;
      return;
    }
    this.#tally.files += found.files;
    this.#tally.bytes += found.bytes;
  }

  /** Syncs and counts everything in an entry, and deletes what is withheld. After a power cut, an empty file would count as restored. */
  #settle(parent: Folder, name: string, path: string, found: Tally): Stats | undefined {
    if (this.#rules.isWithheld?.(path)) {
      // rm(1) can neither be given a raw name, nor use this process's /proc/self.
      const doomed = `.withheld-${crypto.randomUUID()}`;
      renameSync(parent.at(name), parent.at(doomed));
      discard(parent.at(doomed).toString().replace('self', String(process.pid)));
      return undefined;
    }
    const stats = parent.entry(name);
    found.files += 1;
    if (stats?.isFile()) {
      using file = parent.file(name);
      fsyncSync(file.fd);
      found.bytes += stats.size;
    } else if (stats?.isDirectory()) {
      using folder = parent.child(name);
      for (const each of folder.names()) this.#settle(folder, each, `${path}/${each}`, found);
    }
    this.#rules.onProgress?.({ ...this.#tally, files: this.#tally.files + found.files });
    return stats;
  }
}

const conflictName = (name: string, number: number) => `${name.slice(0, conflictStemMax)}.conflict-${number}`;

/** The names that other versions of `name` have got so far. */
function conflictsOf(folder: Folder, name: string): readonly string[] {
  const names: string[] = [];
  while (folder.entry(conflictName(name, names.length + 1))) names.push(conflictName(name, names.length + 1));
  return names;
}

const freeName = (folder: Folder, name: string) => conflictName(name, conflictsOf(folder, name).length + 1);

export function isFromSkeleton(folder: Folder, name: string): boolean {
  if (!existsSync(bytesOf(`${skeleton}/${name}`))) return false;
  using original = Folder.open(skeleton);
  return isSame(original, name, folder, name);
}

/** Whether two files or links have the same content. */
function isSame(one: Folder, name: string, other: Folder, otherName: string): boolean {
  const a = one.entry(name);
  const b = other.entry(otherName);
  if (!a || !b || a.size !== b.size || a.mode >> 12 !== b.mode >> 12 || a.isDirectory()) return false;
  if (a.isSymbolicLink()) return one.linkTarget(name) === other.linkTarget(otherName);
  if (!a.isFile()) return true;
  if (a.size - 512 * a.blocks > comparedHolesMax) return false;
  using first = one.file(name);
  using second = other.file(otherName);
  const left = Buffer.alloc(Math.min(a.size, compareBytes));
  const right = Buffer.alloc(Math.min(a.size, compareBytes));
  for (let offset = 0; offset < a.size; offset += compareBytes) {
    const lengths = [readSync(first.fd, left), readSync(second.fd, right)];
    if (lengths[0] !== lengths[1] || !left.equals(right)) return false;
  }
  return true;
}
