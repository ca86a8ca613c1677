// When the agent starts the task that deletes old files in /scratch.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loginsController } from '../../../src/controllers/logins/logins.ts';
import { ScratchFolders } from '../../../src/controllers/logins/scratch.ts';
import { scratchOf } from '../../../src/host/scratch.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, viewNode } from '../model/views.ts';

test('/scratch is cleaned only by a clock that is believed, and then without waiting for the next day', async t => {
  const host = new MemoryHost();
  t.mock.method(scratchOf(host), 'ensure', async () => ({ bytes: 100, roomBytes: 0 }));
  const clean = t.mock.method(ScratchFolders.prototype, 'clean', async () => {});
  const times = [undefined, 1234];
  const { roleGroups } = loginsController({
    trustedMs: async () => times.shift(),
    dataDir: '/data',
  } as never);
  const view = clusterView({
    self: { id: 'a', name: 'a', ip: '100.64.0.1' },
    nodes: [viewNode({ id: 'a', capabilities: ['logins'] })],
    wallMs: 400 * 86_400_000,
  });
  const pass = () => roleGroups.find(({ name }) => name === 'cleaning')?.pass(host, view, () => {});
  await pass();
  assert.equal(clean.mock.callCount(), 0);
  await pass();
  assert.deepEqual(
    clean.mock.calls.map(call => call.arguments[2]),
    [1234],
  );
});
