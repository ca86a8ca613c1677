// Stops an agent in the simulator, with a virtual clock.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stopTimeoutMs } from '../../../src/agent/limits.ts';
import type { Integration } from '../../../src/reconcile/controller.ts';
import { World } from '../../simulation/world.ts';
import { MemoryHost } from '../host/memory-host.ts';

test('an agent stops its services and leaves, even if a pass never ends', async () => {
  const calls: string[] = [];
  const stuck: Integration = {
    name: 'stuck',

    settings: { validate: async () => ({ refused: 'this service has no settings' }) },
    requests: {},
    capabilities: async () => [],
    decide: () => [],
    withdraw: async () => undefined,
    exclusiveRole: {
      renew: async () => {},
      pause: async () => false,
      stop: async () => void calls.push('stop'),
    },
    roleGroups: [{ name: 'worker', pass: () => new Promise(() => calls.push('pass')) }],
  };
  const world = new World({ seed: 1, nodes: 1, integrations: () => [stuck], host: () => new MemoryHost() });
  const machine = world.machine(0);
  world.boot(machine);
  await world.runUntil(() => calls.length > 0, 60_000, 'the pass starts');
  void machine.agent?.stop().then(() => calls.push('stopped'));
  await world.runUntil(() => calls.includes('stopped'), stopTimeoutMs, 'the agent stops');
  assert.deepEqual(calls, ['pass', 'stop', 'stopped']);
  assert.ok(world.events.some(({ event }) => event === 'agent.stopping'));
});
