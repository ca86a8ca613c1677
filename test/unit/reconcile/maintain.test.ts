// The maintenance of a role that moves meanwhile.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { maintain, readyReport } from '../../../src/reconcile/reconciler.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView } from '../model/views.ts';

test('no step starts after the role has moved', async () => {
  const ran: string[] = [];
  const steps = ['a', 'b', 'c'].map(what => ({ what, run: async () => void ran.push(what) }));
  await maintain(
    steps,
    new MemoryHost(),
    clusterView({ self: { id: 'a', name: 'a', ip: '' }, nodes: [] }),
    readyReport('s', 'r'),
    () => ran.length < 2,
  );
  assert.deepEqual(ran, ['a', 'b']);
});
