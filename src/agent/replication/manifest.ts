// A manifest describes one copy of a service's state. It lists each file's path, size, permissions and content hash.

import type { CopyName } from '../../reconcile/copies.ts';
import { copyBytesMax, copyFileBytesMax, copyFilesMax, copyPathBytesMax } from './limits.ts';
import { inPieces } from './time-slices.ts';

export interface StateFile {
  /** Path relative to the state folder, with `/` as the separator. */
  readonly path: string;
  readonly bytes: number;
  /** Permission bits. */
  readonly mode: number;
  /** Hash of the content, in lower-case hex. */
  readonly sha256: string;
}

export interface Manifest extends CopyName {
  /** Time at which the holder read the folder, according to the holder's wall clock. Used only for display. */
  readonly atMs: number;
  /** Files, keyed by path. */
  readonly files: ReadonlyMap<string, StateFile>;
}

/** True if `a` is newer than `b`. A copy from a later role assignment is always newer, regardless of its generation. */
export function isNewer(a: CopyName, b: CopyName | undefined): boolean {
  return b === undefined || a.token > b.token || (a.token === b.token && a.generation > b.generation);
}

/** Rejects with an error if the manifest is too large, or if a file could end up outside the state folder. */
export async function checkManifest({ token, generation, files }: Manifest): Promise<void> {
  if (!isCount(token) || !isCount(generation))
    throw new Error(
      `the copy of the service's state has an invalid token (${token}) or generation (${generation})`,
    );
  if (files.size > copyFilesMax)
    throw new Error(`the service's state has too many files: ${files.size} (the limit is ${copyFilesMax})`);
  let total = 0;
  await inPieces(files.values(), ({ path, bytes, mode, sha256 }) => {
    const isValid = isCount(bytes, copyFileBytesMax) && isCount(mode, 0o777) && /^[0-9a-f]{64}$/.test(sha256);
    if (!isSafePath(path) || !isValid)
      throw new Error(
        `invalid file in the service's state: ${JSON.stringify({ path: path.slice(0, 100), bytes, mode, sha256 })}`,
      );
    total += bytes;
  });
  if (total > copyBytesMax)
    throw new Error(`the service's state is too large: ${total} bytes (the limit is ${copyBytesMax})`);
}

function isCount(value: number, max = Number.MAX_SAFE_INTEGER): boolean {
  return Number.isInteger(value) && value >= 0 && value <= max;
}

function isSafePath(path: string): boolean {
  return (
    Buffer.byteLength(path) <= copyPathBytesMax &&
    path.split('/').every(part => part !== '' && part !== '.' && part !== '..') &&
    !/\p{Cc}/u.test(path)
  );
}
