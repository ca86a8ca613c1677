// Splits long tasks into batches, so that the agent's single thread can do other work in between.
import { hash, subtle } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pieceBytes, pieceEntries } from './limits.ts';

/** Calls `visit` for each item, in batches. */
export async function inPieces<T>(items: Iterable<T>, visit: (item: T) => void): Promise<void> {
  let count = 0;
  for (const item of items) {
    visit(item);
    count += 1;
    if (count % pieceEntries === 0) await nextTurn();
  }
}

/** SHA-256 in lower-case hex. */
export async function sha256Of(bytes: Uint8Array): Promise<string> {
  if (bytes.length <= pieceBytes) return hash('sha256', bytes);
  // `subtle.digest` runs off the main thread.
  return Buffer.from(await subtle.digest('SHA-256', bytes as Uint8Array<ArrayBuffer>)).toString('hex');
}

/**
 * Calls `visit` for each item, with up to `count` calls in parallel. After an error, starts no more calls, waits for the running ones, and
 * rejects with the first error.
 */
export async function atOnce<T>(
  count: number,
  items: Iterable<T>,
  visit: (item: T) => Promise<void>,
): Promise<void> {
  // An error in one of the loops below closes the generator, which also ends the other loops.
  const rest = (function* () {
    yield* items;
  })();
  const loops = Array.from({ length: count }, async () => {
    for (const item of rest) await visit(item);
  });
  for (const result of await Promise.allSettled(loops)) if (result.status === 'rejected') throw result.reason;
}
