// Finds the fetched files that must not go into place, for reasons that restic's listing does not show.
import { lchownSync, type Stats } from 'node:fs';
import { bytesOf } from '../host/raw-paths.ts';
import type { Account } from '../model/tasks.ts';
import type { Folder } from './folder.ts';
import { comparable } from './restic.ts';

export type Owner = Pick<Stats, 'uid' | 'gid'>;

export interface Vetting {
  /** The user who restores; undefined for an administrator. */
  readonly account: Account | undefined;
  /** The former owners of the entries that were not hers, by their comparable paths in the snapshot. */
  readonly foreign: ReadonlyMap<string, Owner>;
  /** Whether some file is incomplete. restic reports only one of its names. */
  readonly hasFailures: boolean;
  /** Whether a folder only leads to what is wanted, so that she need not list it. */
  readonly isOnTheWay: (path: string) => boolean;
}

export interface Unfit {
  readonly path: string;
  readonly reason: 'closed' | 'incomplete';
}

/** @param path the path of `staged` in the snapshot */
export function* unfitIn(staged: Folder, path: string, vetting: Vetting): Generator<Unfit> {
  if (vetting.foreign.size === 0 && !vetting.hasFailures) return;
  for (const name of staged.names()) {
    const below = `${path}/${comparable(bytesOf(name).toString())}`;
    const stats = staged.entry(name);
    if (!stats) continue;
    if (!wasOpen(staged, name, stats, below, vetting)) yield { path: below, reason: 'closed' };
    else if (stats.isDirectory()) {
      using folder = staged.child(name);
      yield* unfitIn(folder, below, vetting);
    } else if (vetting.hasFailures && stats.isFile() && stats.nlink > 1)
      yield { path: below, reason: 'incomplete' };
  }
}

/** An ACL can deny what the mode allows. So the entry gets its owner back for a moment, and the file system decides. */
function wasOpen(staged: Folder, name: string, stats: Stats, path: string, vetting: Vetting): boolean {
  const { account, foreign, isOnTheWay } = vetting;
  const owner = foreign.get(path);
  if (!account || !owner || !(stats.isFile() || stats.isDirectory())) return true;
  lchownSync(staged.at(name), owner.uid, owner.gid);
  const isOpen = staged.admits(account, name, { reads: !isOnTheWay(path), enters: stats.isDirectory() });
  lchownSync(staged.at(name), stats.uid, stats.gid);
  return isOpen;
}
