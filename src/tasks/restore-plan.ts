// Compares a backup with the files that exist, so that restic fetches only what is missing. The merge decides again, file by file.
import { basename } from 'node:path';
import { bytesOf } from '../host/raw-paths.ts';
import type { Account } from '../model/tasks.ts';
import { mayRead } from './catalogue.ts';
import type { Folder } from './folder.ts';
import { comparable, type Node } from './restic.ts';
import type { Owner } from './vet.ts';
import { codeOf } from './work.ts';

const blockedMax = 10;

/** A folder of the backup on the way to the current entry. `live` is absent if it does not exist, and then all below it is missing. */
interface Level {
  readonly path: string;
  readonly live?: { readonly folder: Folder; readonly names: ReadonlyMap<string, string> };
  readonly isSkipped?: true;
}

function listing(folder: Folder): NonNullable<Level['live']> {
  const names = folder.names().map(raw => [comparable(bytesOf(raw).toString()), raw] as const);
  return { folder, names: new Map(names) };
}

export class RestorePlan implements Disposable {
  /** What restic must fetch, as paths in the snapshot. */
  readonly wanted: string[] = [];
  /** What the user may not read, or not put back. */
  readonly denied: string[] = [];
  /** Folders whose name belongs to something else now. */
  readonly blocked: string[] = [];
  /** All folders whose contents the plan has not looked at. */
  readonly skipped: string[] = [];
  /** The owners of all that is fetched. */
  readonly owners = new Set<number>();
  /** The owners of what the user fetches but did not own, by comparable path. */
  readonly foreign = new Map<string, Owner>();
  files = 0;
  bytes = 0;
  kept = 0;
  readonly #levels: Level[];
  readonly #account: Account | undefined;
  readonly #overwrites: (node: Node) => boolean;

  /**
   * @param base the folder in the snapshot that `live` corresponds to
   * @param live the plan closes this folder. Undefined if it does not exist yet
   * @param overwrites whether a file is fetched although it exists
   */
  constructor(
    base: string,
    live: Folder | undefined,
    account: Account | undefined,
    overwrites: (node: Node) => boolean,
  ) {
    this.#levels = [{ path: base, ...(live && { live: listing(live) }) }];
    this.#account = account;
    this.#overwrites = overwrites;
  }

  /**
   * Call this for each entry, parents first. Returns true for a folder whose contents the plan will look at.
   * @param isOnTheWay the entry is a folder above the path that is restored
   */
  add(node: Node, isOnTheWay = false): boolean {
    while (this.#levels.length > 1 && !node.path.startsWith(`${this.#levels.at(-1)?.path}/`))
      this.#levels.pop()?.live?.folder[Symbol.dispose]();
    const parent = this.#levels.at(-1);
    if (!parent || parent.isSkipped) return false;
    let level: Omit<Level, 'path'> = { isSkipped: true };
    try {
      if (isOnTheWay || mayRead(node, this.#account)) level = this.#compare(node, parent, isOnTheWay);
      else this.denied.push(node.path);
    } catch (error) {
      if (codeOf(error) !== 'EACCES') throw error;
      this.denied.push(node.path);
    }
    if (!level.isSkipped) this.noteOwner(node);
    if (node.type !== 'dir') return false;
    this.#levels.push({ path: node.path, ...level });
    if (level.isSkipped) this.skipped.push(node.path);
    return !level.isSkipped;
  }

  noteOwner({ path, uid, gid }: Node): void {
    if (this.#account && uid !== this.#account.uid) this.foreign.set(comparable(path), { uid, gid });
  }

  #compare(node: Node, parent: Level, isOnTheWay: boolean): Omit<Level, 'path'> {
    const name = basename(node.path);
    const raw = parent.live?.names.get(comparable(name));
    const isFolder = node.type === 'dir';
    const live = raw === undefined ? undefined : parent.live?.folder;
    const overwrites = this.#overwrites(node);
    // Names that are not UTF-8 cannot be told apart here, so leave them to the merge.
    const isAmbiguous = name.includes('\uFFFD');
    if (live && raw !== undefined && !isAmbiguous) {
      if (isFolder && live.entry(raw)?.isDirectory()) {
        if (overwrites && !isOnTheWay) this.#want(node, parent);
        return { live: this.#open(live, raw) };
      }
      if (!overwrites) {
        if (!isFolder) this.kept += 1;
        else if (this.blocked.length < blockedMax) this.blocked.push(node.path);
        return { isSkipped: true };
      }
    }
    if (!isOnTheWay) this.#want(node, parent);
    this.files += 1;
    this.bytes += node.size;
    return {};
  }

  #want(node: Node, parent: Level): void {
    this.owners.add(node.uid);
    const last = this.wanted.at(-1);
    if (last === undefined || !`${parent.path}/`.startsWith(`${last}/`)) this.wanted.push(node.path);
  }

  #open(parent: Folder, raw: string): NonNullable<Level['live']> {
    const folder = parent.child(raw);
    try {
      return listing(folder);
    } catch (error) {
      folder[Symbol.dispose]();
      throw error;
    }
  }

  [Symbol.dispose](): void {
    for (const { live } of this.#levels.splice(0)) live?.folder[Symbol.dispose]();
  }
}
