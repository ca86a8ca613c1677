// Polls for a change that does not raise an event, such as a process exiting.
import type { Host } from './host.ts';

/** Calls `condition` now and every `pollMs`. Resolves with true once `condition` returns true, or with false after `timeoutMs`. */
export async function waitUntil(
  host: Host,
  { timeoutMs, pollMs }: { readonly timeoutMs: number; readonly pollMs: number },
  condition: () => boolean | Promise<boolean>,
): Promise<boolean> {
  for (let waitedMs = 0; !(await condition()); waitedMs += pollMs) {
    if (waitedMs >= timeoutMs) return false;
    await host.pause(pollMs);
  }
  return true;
}
