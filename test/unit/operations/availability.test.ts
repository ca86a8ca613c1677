// Drains and reboots, from the leader's decisions to the cluster state. test/faults/slurm/drains.rows.ts runs them on real machines.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rebootTimeoutMs } from '../../../src/operations/reboot/reboot.ts';
import { Cluster } from './deciding-cluster.ts';

const failed = (effect: string, name: string) => ({ status: { failedChecks: [{ name, effect }] } });
const failing = (effect: string, name: string) => ({ state: 'failing', ...failed(effect, name) }) as const;

test('a member is drained only once it was seen without work, and stays drained while it is off', () => {
  const cluster = new Cluster();
  cluster.drain('b');
  for (const state of ['ready', 'starting', 'failing', 'draining'] as const) {
    cluster.report('b', 'worker', { state });
    assert.equal(cluster.phase('b'), 'draining', state);
  }
  cluster.report('b', 'worker', { state: 'drained' });
  cluster.change('b', { state: 'left' });
  assert.equal(cluster.phase('b'), 'drained');
  cluster.change('b', { state: 'alive' });
  cluster.report('b', 'worker', { state: 'draining', detail: 'job 7 is still running' });
  assert.equal(cluster.phase('b'), 'draining');
});

test('neither a report about an earlier drain nor one of a stopped agent ends a drain', () => {
  const cluster = new Cluster();
  cluster.drain('b');
  cluster.report('b', 'worker', { state: 'drained' });
  cluster.apply({ kind: 'resume', node: 'b' });
  cluster.drain('b');
  assert.equal(cluster.phase('b'), 'draining');
  cluster.change('b', { state: 'left' });
  cluster.report('b', 'worker', { state: 'drained' });
  assert.equal(cluster.phase('b'), 'draining');
});

test('each owner lifts only its own reason, and an operator lifts all of them for good', () => {
  const cluster = new Cluster();
  cluster.drain('b');
  cluster.report('b', 'checks', failing('drain', 'disks'));
  cluster.report('b', 'worker', { state: 'drained', status: { foreignDrain: 'Kill "task" failed' } });
  assert.deepEqual(cluster.owners('b'), ['operator', 'health', 'slurm']);
  cluster.report('b', 'checks', { state: 'starting' });
  assert.deepEqual(
    cluster.owners('b'),
    ['operator', 'health', 'slurm'],
    'a restarted agent has no verdict yet',
  );
  cluster.report('b', 'checks');
  assert.deepEqual(cluster.owners('b'), ['operator', 'slurm']);
  cluster.apply({ kind: 'resume', node: 'b' });
  assert.deepEqual(cluster.owners('b'), []);
});

test('a check that fails on every member drains nobody, unless no job could run', () => {
  for (const [effect, drained] of [
    ['drain', 0],
    ['block', 3],
  ] as const) {
    const cluster = new Cluster();
    for (const id of ['a', 'b']) cluster.report(id, 'checks', failing(effect, 'x'));
    assert.deepEqual(Object.keys(cluster.state.drains), ['a', 'b']);
    for (const id of ['c', 'a', 'b']) cluster.report(id, 'checks', failing(effect, 'x'));
    assert.equal(Object.keys(cluster.state.drains).length, drained);
    for (const change of [{ state: 'starting' }, failed('overruled', 'x')] as const) {
      cluster.report('c', 'checks', change);
      assert.deepEqual(cluster.owners('a'), drained > 0 ? ['health'] : [], JSON.stringify(change));
    }
  }
});

test('stopping a member breaks a quorum if another one is off or drained for maintenance, and always if it is the only one', () => {
  const cluster = new Cluster().store('a', 'b');
  assert.deepEqual(cluster.harms('a'), []);
  cluster.report('b', 'checks', failing('drain', 'disks'));
  assert.deepEqual(cluster.harms('a'), [], 'a machine that fails a check still votes');
  cluster.drain('b');
  assert.deepEqual(
    cluster.harms('a').map(({ isPermanent }) => isPermanent),
    [false, false],
  );
  assert.deepEqual(new Cluster(['a']).store('a').harms('a'), [
    { text: 'the cluster would have no leader: a is the only voter', isPermanent: true },
    { text: 'programs could not use /cluster: a has the only copy', isPermanent: true },
  ]);
});

test('members reboot one at a time, and the next one waits until the copies are equal', () => {
  const cluster = new Cluster().store('b', 'a');
  cluster.reboot('a', 'b');
  assert.deepEqual(
    [cluster.reboots(), cluster.owners('a'), cluster.owners('b')],
    [['drain', 'wait'], ['reboot'], []],
  );
  cluster.change('c', { state: 'dead' });
  cluster.report('a', 'worker', { state: 'drained' });
  assert.deepEqual(cluster.reboots(), ['drain', 'wait'], 'the quorum is checked again after the drain');
  cluster.change('c', { state: 'alive' });
  assert.deepEqual(cluster.reboots(), ['reboot', 'wait']);
  cluster.change('a', { state: 'left' });
  cluster.report('a', 'checks', { state: 'starting' });
  cluster.confirm(false);
  cluster.back('a');
  assert.deepEqual(cluster.reboots(), ['check', 'wait']);
  cluster.report('a', 'checks');
  assert.deepEqual([cluster.reboots(), cluster.owners('a')], [['done', 'wait'], []]);
  cluster.confirm(true);
  assert.deepEqual(cluster.reboots(), ['done', 'drain']);
  cluster.apply({ kind: 'resume', node: 'b', atMs: 2 });
  assert.deepEqual([cluster.reboots(), cluster.state.drains], [['done', 'cancelled'], {}]);
});

test("a member that does not come back, or not healthy, fails its reboot and those that wait, and keeps an operator's drain", () => {
  for (const reason of ['not-back', 'not-healthy']) {
    const cluster = new Cluster();
    cluster.drain('a');
    cluster.reboot('a', 'b');
    cluster.report('a', 'worker', { state: 'drained' });
    cluster.report('a', 'copy', { state: 'failing' });
    if (reason === 'not-back') cluster.change('a', { state: 'left', awayMs: rebootTimeoutMs });
    else cluster.back('a', 'overdue');
    assert.deepEqual([cluster.reboots(), cluster.owners('a')], [[reason, 'earlier-failed'], ['operator']]);
  }
});
