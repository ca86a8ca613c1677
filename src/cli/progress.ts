// Prints progress while waiting for a task to finish.
import { setTimeout as sleep } from 'node:timers/promises';
import { progressIntervalMs, progressPollMs } from './limits.ts';
import { note } from './shell.ts';
import type { Session } from './verb.ts';

/**
 * Calls `poll` until it returns undefined. Prints the returned state whenever it changes.
 * @returns the last state on timeout, or undefined on completion
 */
export async function untilDone(
  { shell }: Session,
  timeoutMs: number,
  poll: () => Promise<string | undefined>,
): Promise<string | undefined> {
  const endMs = performance.now() + timeoutMs;
  let printed: string | undefined;
  let printedMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    const state = await poll();
    if (state === undefined) return undefined;
    const nowMs = performance.now();
    if (state !== printed && nowMs >= printedMs + progressIntervalMs) {
      note(shell, state);
      printed = state;
      printedMs = nowMs;
    }
    if (nowMs >= endMs) return state;
    await sleep(Math.min(progressPollMs, endMs - nowMs));
  }
}

/** Waits for `work`, periodically printing any non-empty text that `poll` returns. */
export async function withProgress<T>(
  { shell }: Session,
  work: Promise<T>,
  poll: () => Promise<string>,
): Promise<T> {
  const timer = setInterval(async () => {
    // Ignore polling errors. If the agent fails, `work` rejects with the error.
    const state = await poll().catch(() => '');
    if (state !== '') note(shell, state);
  }, progressIntervalMs);
  return await work.finally(() => clearInterval(timer));
}
