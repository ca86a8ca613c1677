// When a role group gets its passes, and what happens if one throws.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Executor } from '../../../src/agent/loops/executor.ts';
import { newProblem } from '../../../src/model/problems/catalogue.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import type { RoleGroup } from '../../../src/reconcile/controller.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, operatorDrain, viewNode } from '../model/views.ts';

const ready = {
  service: 's',
  role: 'r',
  token: 3,
  state: 'ready',
  step: '',
  reason: '',
  detail: '',
} as const;

/** Runs a group on a virtual clock, and records the time of each pass. */
function bench(group: Omit<RoleGroup, 'name'>, node = viewNode({ id: 'a' })) {
  const seen = {
    passesAtS: [] as number[],
    generations: [] as number[],
    reports: [] as readonly ServiceReport[],
  };
  const timers = new Set<{ atMs: number; run: () => void }>();
  let nowMs = 0;
  const setTimer = (delayMs: number, run: () => void) => {
    const timer = { atMs: nowMs + delayMs, run };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const pass: RoleGroup['pass'] = (...args) => {
    seen.passesAtS.push(nowMs / 1000);
    return group.pass(...args);
  };
  const consensus = { appliedIndex: 7 };
  const context = { environment: { host: new MemoryHost(), setTimer }, consensus, onFatal: assert.ifError };
  const view = clusterView({ self: { id: 'a', name: 'a', ip: '' }, nodes: [node] });
  const executor = new Executor(
    's',
    { ...group, name: 'r', pass },
    context,
    () => view,
    reports => {
      seen.reports = reports;
    },
    generation => seen.generations.push(generation),
  );
  executor.poke();
  const runUntil = async (endS: number) => {
    for (; nowMs <= endS * 1000; nowMs += 250) {
      for (const timer of [...timers].filter(({ atMs }) => atMs <= nowMs))
        if (timers.delete(timer)) timer.run();
      await setImmediate();
    }
  };
  return { seen, executor, consensus, runUntil };
}

test('a pass that throws fails its roles, keeps their conditions, and is retried with backoff', async () => {
  let isBroken = false;
  const { seen, runUntil } = bench({
    pass: async () => (isBroken ? Promise.reject(new Error('EIO')) : [{ ...ready, conditions: ['idle'] }]),
  });
  await runUntil(1);
  isBroken = true;
  await runUntil(100);
  assert.deepEqual(seen.passesAtS, [0, 10, 14, 22, 38, 68, 98]);
  assert.deepEqual(seen.reports, [
    {
      ...ready,
      conditions: ['idle'],
      state: 'failing',
      problems: [newProblem('unexpected', { cause: 'EIO' })],
    },
  ]);
  isBroken = false;
  await runUntil(130);
  assert.equal(seen.reports[0]?.state, 'ready');
});

test('a group that rests for long gets a pass when its daemon exits, and when a report that it follows changes', async () => {
  let pid = '7';
  const { seen, executor, runUntil } = bench({
    pass: async () => [ready],
    restMs: () => 600_000,
    watch: async () => pid,
    follows: ({ role }) => role === 'followed',
  });
  await runUntil(101);
  pid = '';
  await runUntil(200);
  const followed = { ...ready, role: 'followed' };
  executor.hear([], [{ ...followed, service: 'other' }], ['s', 'other']);
  executor.hear([followed], [followed, ready], ['other']);
  executor.hurry();
  await runUntil(300);
  executor.hear([], [followed], []);
  await runUntil(400);
  // This member holds the exclusive role of the service.
  executor.hear([], [ready], ['s']);
  await runUntil(500);
  assert.deepEqual(seen.passesAtS, [0, 105, 300.25, 400.25]);
});

test('a group that is starting gets a pass as soon as another one is ready', async () => {
  const { seen, executor, runUntil } = bench({ pass: async () => [{ ...ready, state: 'starting' }] });
  await runUntil(0.5);
  executor.hurry();
  await runUntil(1);
  assert.deepEqual(seen.passesAtS, [0, 0.75]);
});

test('a report names the drain that the pass knew of', async () => {
  const drain = { ...operatorDrain('fans'), id: 41 };
  const { seen, runUntil } = bench({ pass: async () => [ready] }, viewNode({ id: 'a', drain }));
  await runUntil(1);
  assert.equal(seen.reports[0]?.drainId, 41);
});

test('a pass has observed only the entries from before it began, and only once it has ended', async () => {
  const slow = Promise.withResolvers<readonly ServiceReport[]>();
  const { seen, executor, consensus, runUntil } = bench({ pass: () => slow.promise });
  await runUntil(1);
  consensus.appliedIndex = 8;
  executor.poke();
  assert.equal(seen.generations.length, 0);
  slow.resolve([]);
  await runUntil(2);
  assert.deepEqual(seen.generations, [7, 8]);
});
