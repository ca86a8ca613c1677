// Tests that a server is replaced if it fails permanently or dies before it has joined, and is not chosen again while other machines are
// available.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lostWaitMs } from '../../../../src/integrations/k3s/limits.ts';
import { folders } from '../../../../src/integrations/k3s/names.ts';
import { faultOf } from '../../../../src/model/report.ts';
import { K3sBench } from './bench.ts';

/**
 * An operator's settings file that conflicts with the settings of the other servers, so a server with this file cannot join. Agents ignore
 * these settings.
 */
const site = `${folders.drop}/90-site.yaml`;

/** Creates a cluster of these machines. The machines in `unfit` cannot be servers. */
async function benchOf(names: readonly string[], unfit: readonly string[]): Promise<K3sBench> {
  const bench = new K3sBench();
  for (const name of names) {
    const { machine } = await bench.add(name);
    if (unfit.includes(name)) machine.host.put(site, 'cluster-domain: other.local\n');
  }
  return bench;
}

const operationsOf = (bench: K3sBench, name: string, role = 'server') =>
  bench.log.operations
    .filter(each => each.role === role && each.node === bench.node(name).id)
    .map(({ kind, outcome, reason }) => [kind, outcome, reason].filter(word => word !== '').join(' '));

/** Waits for operations that are about to end, and then checks that the leader makes no more decisions. */
async function staysSo(bench: K3sBench): Promise<void> {
  await bench.rounds(5);
  const { index } = bench.log;
  await bench.rounds(200);
  assert.equal(bench.log.index, index, bench.standing());
}

test('a server that fails permanently before it has joined is replaced and becomes an agent', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres', 'doris'], ['borea']);
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'ceres', 'doris']);
  assert.deepEqual(bench.having('agent'), ['borea']);
  assert.deepEqual(operationsOf(bench, 'borea'), ['join failed settings-differ', 'leave done']);
  assert.equal(bench.k3s.etcd.voters.length, 3);
  assert.deepEqual(bench.readyNodes(), ['atlas', 'borea', 'ceres', 'doris']);
  await staysSo(bench);
});

test('a failed server keeps its role until another machine joins and replaces it', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres'], ['borea']);
  await bench.until(
    () => bench.report(bench.node('ceres'), 'agent')?.state === 'ready',
    'the agent to be ready',
  );
  await staysSo(bench);
  assert.deepEqual(bench.having('server'), ['atlas', 'borea']);
  assert.equal(faultOf(bench.report(bench.node('borea'), 'server')) ?? '', 'settings-differ');
  assert.equal(bench.k3s.etcd.voters.length, 1, 'there is one voter, not two');
  await bench.add('doris');
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'ceres', 'doris']);
});

test('two failing servers do not replace each other repeatedly', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres', 'doris'], ['borea', 'ceres']);
  await bench.until(
    () => operationsOf(bench, 'ceres').includes('join failed settings-differ'),
    'the second server to fail',
    400,
  );
  await bench.rounds(20);
  await staysSo(bench);
  assert.deepEqual(bench.having('server'), ['atlas', 'ceres']);
  assert.deepEqual(bench.having('agent'), ['borea', 'doris']);
  await bench.add('eunom');
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'doris', 'eunom']);
  assert.equal(operationsOf(bench, 'borea').length, 2, 'one join and one leave');
});

test('a failed server joins after the cause of the failure was fixed', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres'], ['borea']);
  const borea = bench.node('borea');
  await bench.until(
    () =>
      operationsOf(bench, 'borea').length > 0 &&
      bench.log.operations.some(({ reason }) => reason === 'settings-differ'),
    'the join to fail',
    100,
  );
  borea.machine.host.files.delete(site);
  await bench.restartAgent(borea);
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'ceres']);
  assert.deepEqual(operationsOf(bench, 'borea'), ['join failed settings-differ', 'join done']);
});

test('a server that dies before it has joined is replaced after five minutes, and returns as an agent', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres', 'doris'], []);
  const borea = bench.node('borea');
  borea.machine.habits.startMs = 60_000;
  await bench.until(() => borea.machine.life !== undefined, 'its k3s to start');
  bench.lose(borea);
  const sinceMs = bench.wallMs;
  await bench.until(() => !bench.having('server').includes('borea'), 'its role to be revoked', 400);
  assert.ok(bench.wallMs - sinceMs >= lostWaitMs, `${bench.wallMs - sinceMs} ms`);
  await bench.until(() => bench.having('server').length === 3, 'three servers', 200);
  borea.machine.habits.startMs = 1000;
  await bench.restartAgent(borea);
  bench.returnAll();
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'ceres', 'doris']);
  assert.deepEqual(bench.having('agent'), ['borea']);
  assert.equal(bench.k3s.etcd.voters.length, 3);
  await staysSo(bench);
});

test('a server that dies as an etcd voter, before its node is registered, is removed from etcd before another server replaces it', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres', 'doris'], []);
  const { etcd } = bench.k3s;
  await bench.until(() => etcd.of('ceres') !== undefined, 'ceres to become a learner', 100);
  const ceres = bench.node('ceres');
  bench.lose(ceres);
  const member = etcd.of('ceres');
  assert.ok(member?.isLearner && !bench.k3s.kube.nodes.has('ceres'));
  member.isLearner = false;
  await bench.until(() => bench.having('server').includes('doris'), 'its replacement', 400);
  assert.ok(bench.k3s.kube.changes.includes(`remove member ${member.id}`));
  await bench.until(
    () => bench.report(bench.node('doris'), 'server')?.state === 'ready',
    'the replacement to be ready',
    100,
  );
  assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'doris']);
  assert.equal(etcd.voters.length, 3);
});

test('two servers that die before they have joined do not replace each other repeatedly', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres', 'doris'], []);
  const dying = ['borea', 'ceres'].map(name => bench.node(name));
  for (const { machine } of dying) machine.habits.startMs = 60_000;
  for (let round = 0; round < 1500; round++) {
    // Each machine dies when it becomes a server, and returns when it has lost this role.
    for (const node of dying) {
      const { name, machine } = node;
      const isServer = bench.having('server').includes(name);
      if (isServer && machine.life?.kind === 'server') bench.k3s.powerOff(machine);
      if (isServer && machine.life === undefined) node.state = 'dead';
      if (!isServer) node.state = 'alive';
    }
    await bench.round();
  }
  const leaves = bench.log.operations.filter(({ kind, role }) => kind === 'leave' && role === 'server');
  assert.ok(leaves.length <= 2, `${leaves.length} servers were replaced`);
});

test('a first server that fails permanently is not replaced', async () => {
  const bench = await benchOf(['atlas', 'borea', 'ceres'], []);
  bench.node('atlas').machine.habits.failure = {
    line: 'level=fatal msg="flag provided but not defined: -x"',
    ends: true,
  };
  await bench.rounds(20);
  await staysSo(bench);
  assert.deepEqual([bench.having('coordinator'), bench.having('server')], [['atlas'], ['atlas']]);
  assert.deepEqual(bench.k3s.founders, []);
});
