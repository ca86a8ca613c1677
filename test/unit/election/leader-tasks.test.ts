// Tests which machines the leader admits, and when it raises the cluster version.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LeaderTasks } from '../../../src/election/leader-tasks.ts';
import type { MemberAdvice } from '../../../src/election/messages.ts';
import type { Raft } from '../../../src/election/raft.ts';
import { tagsIn } from '../../../src/model/members.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { emptyState } from '../../../src/model/state/cluster-state.ts';
import type { Command } from '../../../src/model/state/command.ts';
import { member } from './member-advice.ts';

const ids = ['a', 'b', 'c'];
const raft = {
  clusterId: 'C',
  configuration: { voters: ids, outgoing: [], learners: [] },
  replica: { reconfiguring: false },
} as unknown as Raft;

/** The command that the leader `a` proposes next. */
function proposed(members: readonly MemberAdvice[], clusterVersion: number): Command | undefined {
  const tasks = new LeaderTasks('a', 2);
  tasks.advise(members, 0);
  const nodes = Object.fromEntries(ids.map(id => [id, { id, name: `node-${id}`, admittedAt: 1 }]));
  const action = tasks.next(raft, { ...emptyState, clusterVersion, clusterId: 'C', nodes }, 0);
  return action?.kind === 'propose' ? action.command : undefined;
}

test('the cluster version is raised only after an older node was admitted', () => {
  const all = ids.map(id => member(id, 'C'));
  assert.deepEqual(proposed(all, 1), { kind: 'raise-version', clusterVersion: 2 });
  assert.equal(proposed([...all, member('old', '', { clusterVersion: 1 })], 1)?.kind, 'admit');
});

test('a machine replaces a member with the same name only if it has the same hardware', () => {
  const place = { name: 'debian', address: '192.168.1.50:7443' };
  const former = member('c', 'C', { ...place, alive: false, gone: true, machine: '1111' });
  const replaced = (machine: string) =>
    proposed([member('a', 'C'), member('b', 'C'), former, member('new', '', { ...place, machine })], 2);
  assert.partialDeepStrictEqual(replaced('1111'), { kind: 'admit', node: 'new', replaces: 'c' });
  assert.ok(!Object.hasOwn(replaced('2222') ?? {}, 'replaces'));
  const text = 'without a serial number, the address counts';
  assert.partialDeepStrictEqual(replaced(''), { replaces: 'c' }, text);
});

for (const name of ['debian', 'gpu-1'])
  test(`a renamed member keeps its name and its tags if it is reinstalled as ${name}`, () => {
    const nodes = Object.fromEntries(
      ids.map(id => [id, { id, name: id === 'c' ? 'debian' : id, admittedAt: 1 }]),
    );
    const settings = { members: { version: 1, settings: { debian: { tags: { room: '12' } } } } };
    const before = { ...emptyState, clusterVersion: 2, clusterId: 'C', nodes, settings };
    const { state } = applyCommand(before, { kind: 'rename', node: 'c', name: 'gpu-1' }, 2);
    const former = member('c', 'C', { name: 'debian', alive: false, gone: true, machine: '1111' });
    const tasks = new LeaderTasks('a', 2);
    tasks.advise(
      [member('a', 'C'), member('b', 'C'), former, member('new', '', { name, machine: '1111' })],
      0,
    );
    const action = tasks.next(raft, state, 0);
    assert.ok(action?.kind === 'propose');
    const after = applyCommand(state, action.command, 3).state;
    assert.deepEqual(
      Object.values(after.nodes).map(({ id, name }) => `${id} ${name}`),
      ['a a', 'b b', 'new gpu-1'],
    );
    assert.deepEqual(tagsIn(after, 'gpu-1'), { room: '12' });
  });

test('a learner that does not lead knows that it is up to date itself', () => {
  const tasks = new LeaderTasks('d', 2);
  tasks.advise([member('d', 'C')], 0);
  const configuration = { voters: ids, outgoing: [], learners: ['d'] };
  const nodes = { d: { id: 'd', name: 'node-d', admittedAt: 1 } };
  const reasons = tasks.reasons(raft as unknown as Raft, { ...emptyState, nodes }, configuration, 0);
  assert.match(reasons.get('d') ?? '', /^spare: up to date/);
});
