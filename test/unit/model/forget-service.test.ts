// Tests the command that discards all data of a service.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import { type Command, operatorCommandFrom } from '../../../src/model/state/command.ts';

const after = (state: ClusterState, commands: readonly Command[], from = 1): ClusterState =>
  commands.reduce((each, command, i) => {
    const { state: next, refused } = applyCommand(each, command, from + i);
    assert.equal(refused, undefined, JSON.stringify(command));
    return next;
  }, state);
const forget: Command = { kind: 'forget-service', service: 'k3s', atMs: 9 };

test('forgetting a service removes its role assignments and secrets, but not its settings', () => {
  const before = after(emptyState, [
    { kind: 'admit', node: 'a', name: 'atlas' },
    { kind: 'assign', service: 'k3s', role: 'server', node: 'a' },
    { kind: 'move', service: 'k3s', role: 'coordinator', node: 'a', from: 0 },
    { kind: 'assign', service: 'slurm', role: 'worker', node: 'a' },
    { kind: 'secret', name: 'k3s/ca', sealed: 'x' },
    { kind: 'secret', name: 'slurm/munge.key', sealed: 'y' },
    { kind: 'configure', from: { k3s: 0 }, sections: { k3s: { servers: 1 } } },
    ...(['k3s', 'slurm'] as const).map(
      (service): Command => ({
        kind: 'open-operation',
        operation: 'join',
        service,
        role: 'r',
        node: 'a',
        token: service.length,
        steps: ['a'],
        atMs: 1,
      }),
    ),
  ]);
  const state = after(before, [forget], 20);
  for (const { service } of state.assignments) assert.equal(service, 'slurm');
  assert.equal(state.assignments.length, 1);
  assert.deepEqual(Object.keys(state.secrets), ['slurm/munge.key']);
  assert.deepEqual(
    state.operations.map(({ service, outcome, reason }) => [service, outcome, reason]),
    [
      ['k3s', 'failed', 'forgotten'],
      ['slurm', 'running', ''],
    ],
  );
  assert.deepEqual(state.settings, before.settings);
  assert.deepEqual(state.forgotten, { k3s: 20 });
  const move: Command = { kind: 'move', service: 'k3s', role: 'coordinator', node: 'a', from: 0 };
  // The next holder of an exclusive role still has to wait for the previous one.
  assert.deepEqual(after(state, [move], 21).assignments.at(-1)?.former, { node: 'a', token: 3 });
});

test('an operator can forget a service', () => {
  const read = (command: unknown) => operatorCommandFrom(Buffer.from(JSON.stringify(command)));
  assert.deepEqual(read(forget), forget);
  assert.equal(read({ kind: 'forget-service', service: 3, atMs: 9 }), undefined);
});
