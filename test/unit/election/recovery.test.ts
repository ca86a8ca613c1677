// Tests the rules of the cluster state: sessions, removed nodes, recovery, and snapshots from other versions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { Entry } from '../../../src/election/entry.ts';
import { recoveryIndexGap } from '../../../src/election/limits.ts';
import { planRecovery } from '../../../src/election/recovery.ts';
import { nothingSaved } from '../../../src/election/replica.ts';
import { snapshotContent, snapshotText } from '../../../src/election/snapshot.ts';
import { sessionsMax } from '../../../src/model/limits.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState } from '../../../src/model/state/cluster-state.ts';
import type { Command } from '../../../src/model/state/command.ts';

const founding: Command[] = [
  { kind: 'found', clusterId: 'c'.repeat(32), clusterName: 'lab', founder: 'a' },
  { kind: 'admit', node: 'a', name: 'atlas' },
  { kind: 'admit', node: 'b', name: 'borea' },
];

function after(commands: readonly Command[], state: ClusterState = emptyState, firstIndex = 1): ClusterState {
  return commands.reduce((before, command, i) => applyCommand(before, command, firstIndex + i).state, state);
}

test('a command with a session is applied once, and a repeated one gets the same answer', () => {
  const stopVoting = (state: ClusterState, node: string, index: number, seq: number) =>
    applyCommand(state, { kind: 'override-voter', node, override: 'never' }, index, { client: 'x', seq });
  const first = stopVoting(after(founding), 'b', 10, 1);
  const undone = after([{ kind: 'override-voter', node: 'b', override: 'none' }], first.state, 11);
  const again = stopVoting(undone, 'b', 12, 1);
  assert.equal(again.refused, undefined);
  assert.deepEqual(again.state.voting.overrides, {}, 'the override is not set again');
  const refused = stopVoting(undone, 'nobody', 13, 2);
  assert.equal(refused.refused, 'unknown-node');
  const same = stopVoting(refused.state, 'nobody', 14, 2);
  assert.deepEqual([same.refused, same.state], ['unknown-node', refused.state]);
  assert.equal(stopVoting(same.state, 'b', 15, 1).refused, 'stale-request');
});

test('the number of remembered clients is limited, and the client with the oldest request is dropped first', () => {
  let state = after(founding);
  for (let i = 0; i <= sessionsMax; i++)
    state = applyCommand(state, { kind: 'want-voters', count: 3 }, 10 + i, { client: `c${i}`, seq: 1 }).state;
  const clients = state.sessions.map(({ client }) => client);
  assert.equal(clients.length, sessionsMax);
  assert.ok(!clients.includes('c0') && clients.includes('c1'));
});

test('a removed node loses its roles and overrides, its ID is never admitted again, and its name becomes free', () => {
  const before = after([
    ...founding,
    { kind: 'override-voter', node: 'b', override: 'always' },
    { kind: 'assign', service: 'slurm', role: 'worker', node: 'b' },
    {
      kind: 'open-operation',
      operation: 'join',
      service: 'slurm',
      role: 'worker',
      node: 'b',
      token: 5,
      steps: ['x'],
      atMs: 1,
    },
  ]);
  const state = after([{ kind: 'remove', node: 'b', atMs: 9 }], before, 20);
  assert.deepEqual([Object.keys(state.nodes), state.assignments, state.voting.overrides], [['a'], [], {}]);
  assert.deepEqual(state.removed, { b: 20 });
  assert.deepEqual(
    [state.operations[0]?.outcome, state.operations[0]?.reason, state.operations[0]?.closedAtMs],
    ['failed', 'node-removed', 9],
  );
  assert.equal(applyCommand(state, { kind: 'admit', node: 'b', name: 'borea' }, 21).refused, 'removed');
  assert.equal(after([{ kind: 'admit', node: 'c', name: 'borea' }], state, 22).nodes.c?.name, 'borea');
  assert.equal(applyCommand(state, { kind: 'remove', node: 'a', atMs: 9 }, 23).refused, 'last-node');
});

test('a recovery keeps all log entries of the node, continues the term of the last entry, and skips log indexes', () => {
  const entries: Entry[] = founding.map((command, i) => ({
    index: i + 1,
    term: 1,
    payload: { kind: 'command', command },
  }));
  const [formerId, clusterId] = ['c'.repeat(32), 'd'.repeat(32)];
  const saved = { ...nothingSaved, clusterId: formerId, term: 4, votedFor: 'b', commitIndex: 2, entries };
  const plan = planRecovery(saved, 'a', clusterId, 77);
  assert.deepEqual([plan.lastIndex, plan.undecided, Object.keys(plan.state.nodes)], [3, 1, ['a', 'b']]);
  const { save } = plan;
  assert.deepEqual(
    [save.term, save.votedFor, save.clusterId, save.commitIndex],
    [2, '', clusterId, 3 + recoveryIndexGap],
  );
  assert.deepEqual(save.compaction?.base.configuration, { voters: ['a'], outgoing: [], learners: [] });
  assert.deepEqual(plan.state.recoveries, [{ formerId, node: 'a', index: save.commitIndex, atMs: 77 }]);
  const { state } = snapshotContent(save.compaction?.snapshot.text ?? '');
  assert.deepEqual(state, plan.state, 'the next start reads this state');
  assert.throws(() => planRecovery(nothingSaved, 'a', clusterId, 1), /does not belong to a cluster/);
  assert.throws(() => planRecovery(saved, 'z', clusterId, 1), /not in the cluster according to its own log/);
});

test('a snapshot from before 0.3.0 or from a newer version is refused, and so is an incomplete one', () => {
  const whole = after(founding);
  const configuration = { voters: ['a'], outgoing: [], learners: [] };
  const { version: own } = JSON.parse(snapshotText({ configuration, state: whole }));
  const read = (version: number, state: object = whole) =>
    snapshotContent(JSON.stringify({ version, configuration, state }));
  assert.deepEqual(read(own), { configuration, state: whole });
  assert.throws(() => read(own - 1), new RegExp(`version ${own - 1}`));
  assert.throws(() => read(own + 1), new RegExp(`version ${own + 1}`));
  assert.throws(() => read(own, { ...whole, sessions: undefined }), /unknown form of cluster state/);
});

test('property: a snapshot restores the whole state', () => {
  const command = fc.oneof<fc.Arbitrary<Command>[]>(
    fc.record({ kind: fc.constant('admit'), node: fc.constantFrom('a', 'b', 'c', 'd'), name: fc.string() }),
    fc.record({ kind: fc.constant('remove'), node: fc.constantFrom('a', 'b', 'c', 'd'), atMs: fc.nat() }),
    fc.record({
      kind: fc.constant('override-voter'),
      node: fc.constantFrom('a', 'b'),
      override: fc.constantFrom('always', 'never', 'none'),
    }),
    fc.record({ kind: fc.constant('secret'), name: fc.string(), sealed: fc.base64String() }),
    fc.record({ kind: fc.constant('raise-version'), clusterVersion: fc.nat(9) }),
    fc.record({
      kind: fc.constant('save-records'),
      service: fc.constantFrom('s', 't'),
      atMs: fc.nat(),
      records: fc.array(
        fc.record({
          key: fc.nat(9).map(String),
          event: fc.string(),
          message: fc.string(),
          fields: fc.record({ id: fc.nat(), user: fc.string() }, { noNullPrototype: true }),
        }),
        { maxLength: 4 },
      ),
    }),
  );
  fc.assert(
    fc.property(fc.array(command, { maxLength: 40 }), commands => {
      const state = after([...founding, ...commands]);
      const configuration = { voters: ['a'], outgoing: [], learners: [] };
      assert.deepEqual(snapshotContent(snapshotText({ configuration, state })).state, state);
      assert.deepEqual(after([...founding, ...commands]), state, 'the same commands give the same state');
    }),
  );
});
