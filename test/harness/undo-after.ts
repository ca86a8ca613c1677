// Cleans up after a test, in reverse order.
import type { TestContext } from 'node:test';

const stacks = new WeakMap<Pick<TestContext, 'after'>, AsyncDisposableStack>();

/**
 * Runs `undo` after the test. The last `undo` runs first, and all of them run even if one fails. Node runs its own hooks in the order in
 * which they were added, so it would remove a folder before the program that writes to it has stopped.
 */
export function undoAfter(t: Pick<TestContext, 'after'>, undo: () => unknown): void {
  const known = stacks.get(t);
  const stack = known ?? new AsyncDisposableStack();
  if (!known) {
    stacks.set(t, stack);
    t.after(() => stack.disposeAsync());
  }
  stack.defer(async () => {
    await undo();
  });
}
