// Which operations the log lets run together, queues, or refuses.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { blockerOf, refusalOf, userOfUptime } from '../../../src/model/claims.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import type { Command, CommandOf } from '../../../src/model/state/command.ts';

type Opening = CommandOf<'open-operation'>;
const open = (
  operation: Opening['operation'],
  node: string,
  spec?: Opening['spec'],
  step = 'work',
): Opening => ({
  kind: 'open-operation',
  operation,
  service: '',
  role: operation,
  node,
  token: 0,
  steps: [step],
  atMs: 0,
  ...(spec && { spec }),
});
const wishes = {
  move: open('move-storage', 'a', { from: 'none', to: 'replicated' }),
  backup: open('backup', 'a', { creates: false }),
  'backup on b': open('backup', 'b', { creates: false }),
  'use-disk': open('move-disk', 'a', { path: '/dev/sdb', uuid: '1' }),
  rename: open('rename', 'a', { name: 'x' }),
  reboot: open('reboot', 'a', { force: false }, 'reboot'),
  leave: open('remove', 'a', { name: 'a', waits: true, rotate: [] }, 'voters'),
  'removal of a lost member': open('remove', 'a', { name: 'a', waits: false, rotate: [] }),
};
const nodes = Object.fromEntries(['a', 'b'].map(id => [id, { id, name: id, admittedAt: 1 }]));

const begin = (id: number, { steps }: Opening): Command => ({
  kind: 'advance-operation',
  id,
  steps: steps.map(name => ({ name, state: 'running', detail: '' })),
  outcome: 'running',
  reason: '',
  atMs: 0,
});
const running = (wish: Opening): ClusterState =>
  applyCommand(applyCommand({ ...emptyState, nodes }, wish, 1).state, begin(1, wish), 2).state;

for (const [first, second, expected] of [
  ['move', 'backup', 'waits'],
  ['backup', 'move', 'waits'],
  ['backup', 'backup on b', 'waits'],
  ['move', 'reboot', 'waits'],
  ['reboot', 'move', 'waits'],
  ['backup', 'reboot', 'waits'],
  ['backup on b', 'reboot', 'runs'],
  ['move', 'use-disk', 'is refused'],
  ['move', 'leave', 'is refused'],
  ['leave', 'rename', 'is refused'],
  ['move', 'removal of a lost member', 'runs'],
] as const)
  test(`during "${first}", "${second}" ${expected}`, () => {
    const { state, refused } = applyCommand(running(wishes[first]), wishes[second], 3);
    const waits = state.operations.slice(1).some(each => blockerOf(state, each)?.id === 1);
    assert.equal(refused ? 'is refused' : waits ? 'waits' : 'runs', expected);
    if (waits && second !== 'reboot')
      assert.equal(applyCommand(state, begin(3, wishes[second]), 4).refused, 'conflict');
  });

test("an upgrade waits with a member's turn for a backup there, and excludes a new name", () => {
  assert.deepEqual(
    ['a', 'b'].map(id => userOfUptime(running(wishes.backup), id)?.kind),
    ['backup', undefined],
  );
  const upgrade = { id: 9, state: 'running', members: { a: { step: 'install' } } } as unknown as NonNullable<
    ClusterState['upgrade']
  >;
  const { state } = applyCommand({ ...emptyState, nodes, upgrade }, wishes.backup, 10);
  assert.deepEqual(
    state.operations.map(each => blockerOf(state, each)?.kind),
    ['upgrade'],
  );
  assert.equal(applyCommand(state, wishes.rename, 11).refused, 'conflict');
  const removed = applyCommand(
    applyCommand(state, wishes.move, 11).state,
    { kind: 'remove', node: 'a', atMs: 0 },
    12,
  ).state;
  assert.equal(
    blockerOf(removed, removed.operations.at(-1) ?? assert.fail()),
    undefined,
    'a removal ends the turn',
  );
  assert.equal(refusalOf(running(wishes.rename), 'upgrade')?.kind, 'rename');
});
