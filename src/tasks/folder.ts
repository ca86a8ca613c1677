// An open folder. Its owner can replace any entry with a symbolic link at any moment (CWE-59), so a task opens one name at a time, follows
// no link, and works relative to the open folder. All names are raw: one character for each byte.
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  type Stats,
} from 'node:fs';
import { bytesOf } from '../host/raw-paths.ts';
import type { Account } from '../model/tasks.ts';
import { codeOf } from './work.ts';

/** Opens a path only to refer to it, without read permission (open(2)). Node.js has no constant for this flag. */
const O_PATH = 0o10_000_000;

/** Whether the permission bits give the account all of `wanted`, such as 0o4 for reading. An owner can always change them. */
export function permits(
  { uid, gid, mode }: Pick<Stats, 'uid' | 'gid' | 'mode'>,
  account: Account,
  wanted: number,
): boolean {
  return uid === account.uid || ((account.gids.includes(gid) ? mode >> 3 : mode) & wanted) === wanted;
}

/** Runs `work` with the account's effective IDs. The real UID stays 0, so the user can neither trace nor signal this process. */
export function asAccount<T>({ uid, gids }: Account, work: () => T): T {
  process.setgroups?.(gids);
  process.setegid?.(gids[0] ?? uid);
  process.seteuid?.(uid);
  try {
    return work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
    process.setgroups?.([]);
  }
}

export class Folder implements Disposable {
  readonly #fd: number;
  /** Whose rights apply in this folder and below it; undefined for those of the task itself. */
  readonly account: Account | undefined;

  private constructor(fd: number, account: Account | undefined) {
    this.#fd = fd;
    this.account = account;
  }

  /** @param path a path that no user can change */
  static open(path: string, account?: Account): Folder {
    return new Folder(openSync(path, O_PATH | constants.O_DIRECTORY), account);
  }

  /** Returns a path that refers to the entry `name`, or to the folder itself. */
  at(name = '.'): Buffer {
    return bytesOf(`/proc/self/fd/${this.#fd}${name === '.' ? '' : `/${name}`}`);
  }

  get stats(): Stats {
    return fstatSync(this.#fd);
  }

  /**
   * Runs a file operation in this folder with the account's rights. If the user has closed a folder of her own, it runs again as root:
   * she could open the folder, but its mode must not change.
   * @param isAllowed whether root may step in for another reason
   */
  act<T>(operation: () => T, isAllowed = false): T {
    const { account } = this;
    if (!account) return operation();
    try {
      return asAccount(account, operation);
    } catch (error) {
      if (codeOf(error) !== 'EACCES' || !(isAllowed || this.stats.uid === account.uid)) throw error;
      return operation();
    }
  }

  names(): string[] {
    return this.act(() => readdirSync(this.at(), { encoding: 'latin1' }));
  }

  /** Describes an entry without following it; undefined if it does not exist. */
  entry(name: string): Stats | undefined {
    return this.act(() => lstatSync(this.at(name), { throwIfNoEntry: false }));
  }

  linkTarget(name: string): string {
    return this.act(() => readlinkSync(this.at(name), 'latin1'));
  }

  /** @throws the errors of open(2), such as ENOTDIR for a link */
  child(name: string): Folder {
    const flags = O_PATH | constants.O_DIRECTORY | constants.O_NOFOLLOW;
    return new Folder(
      this.act(() => openSync(this.at(name), flags)),
      this.account,
    );
  }

  /** Opens an entry of any type only to refer to it. A link is not followed. */
  pinned(name: string): Folder {
    return new Folder(
      this.act(() => openSync(this.at(name), O_PATH | constants.O_NOFOLLOW)),
      this.account,
    );
  }

  /** Opens the folder at the end of `names`. @param before is called for each name, before it is opened */
  descend(names: readonly string[], before = (_parent: Folder, _name: string) => {}): Folder {
    let folder = Folder.open(this.at().toString(), this.account);
    for (const name of names) {
      using parent = folder;
      before(parent, name);
      folder = parent.child(name);
    }
    return folder;
  }

  /** Opens a file for reading. Never follows a link, and never blocks on a named pipe. */
  file(name: string): Disposable & { readonly fd: number } {
    const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
    const fd = this.act(() => openSync(this.at(name), flags));
    return { fd, [Symbol.dispose]: () => closeSync(fd) };
  }

  /** Tries whether an account may read an entry, and enter it. FUSE checks the latter only when a name is looked up. */
  admits(account: Account, name: string, { reads, enters }: Record<'reads' | 'enters', boolean>): boolean {
    try {
      asAccount(account, () => {
        if (reads) this.file(name)[Symbol.dispose]();
        if (enters) lstatSync(this.at(`${name}/-`), { throwIfNoEntry: false });
      });
      return true;
    } catch (error) {
      if (codeOf(error) !== 'EACCES') throw error;
      return false;
    }
  }

  [Symbol.dispose](): void {
    closeSync(this.#fd);
  }
}

/** Splits a path into its names. */
export const namesIn = (path: string) => path.split('/').filter(name => name !== '');
