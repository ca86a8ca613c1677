// Tests the input queue of the membership core and the election core.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WorkQueue } from '../../../src/agent/runtime/work-queue.ts';

test('the core gets its ticks even if the queue never becomes empty', async () => {
  const kinds: string[] = [];
  const timers: (() => void)[] = [];
  const core = {
    step: ({ kind }: { readonly kind: string }) => {
      kinds.push(kind);
      return [kind];
    },
    nextWakeMs: () => 10 * (1 + kinds.filter(kind => kind === 'tick').length),
  };
  const environment = {
    nowMs: () => 0,
    setTimer: (_delayMs: number, run: () => void) => {
      timers.push(run);
      return () => {};
    },
  };
  const queue = new WorkQueue<{ readonly kind: string }>(core, environment, error => assert.ifError(error));
  const ended = Promise.withResolvers<void>();
  queue.start({
    perform: async () => {
      if (kinds.length >= 20) return;
      // Each input arrives before the previous one has been handled.
      queue.submit({ kind: 'message' });
      timers.shift()?.();
    },
    idle: ended.resolve,
  });
  queue.submit({ kind: 'message' });
  await ended.promise;
  assert.ok(kinds.filter(kind => kind === 'tick').length > 3, kinds.join());
});
