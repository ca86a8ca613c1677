// Waits for a condition, with a timeout. Use this instead of a fixed sleep.
import { setTimeout as sleep } from 'node:timers/promises';
import { KernelError } from './kernel/console.ts';
import { waitPollMs, waitTimeoutMs } from './lab/limits.ts';

const pollMsMax = 2000;

export interface WaitOptions {
  readonly timeoutMs?: number;
  /** What the caller is waiting for, such as "the job to run". Used in the error message. */
  readonly what: string;
  /** Returns additional text for the error message, such as the last lines of a log. */
  readonly explain?: () => string | Promise<string>;
}

/**
 * Calls `look` until it returns a value other than false or undefined, and returns this value. The type excludes null, so that a failed
 * `match` cannot end the wait.
 * @throws Error after the timeout, with the last error of `look` as its cause
 */
export async function waitFor<T extends NonNullable<unknown> | undefined>(
  look: () => T | Promise<T>,
  { timeoutMs = waitTimeoutMs, what, explain }: WaitOptions,
): Promise<Exclude<T, undefined | false>> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    // Check the time first. Otherwise, a slow look that began before the deadline could be the only one.
    const isLast = performance.now() > deadline;
    const startMs = performance.now();
    let cause: unknown;
    try {
      const answer = await look();
      if (answer !== undefined && answer !== false) return answer as T as Exclude<T, undefined | false>;
    } catch (error) {
      if (error instanceof KernelError) throw error;
      cause = error;
    }
    if (isLast) {
      const more = (await explain?.()) ?? '';
      throw new Error(
        `timeout after ${timeoutMs} ms while waiting for ${what}${more === '' ? '' : `\n${more}`}`,
        {
          cause,
        },
      );
    }
    // During a long wait, a look that starts programs must not take a whole core away from what it is waiting for.
    const waitedMs = startMs - (deadline - timeoutMs);
    await sleep(Math.max(waitPollMs, Math.min(4 * (performance.now() - startMs), waitedMs / 10, pollMsMax)));
  }
}
