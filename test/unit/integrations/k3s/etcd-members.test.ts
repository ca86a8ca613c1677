// Tests how the coordinator removes etcd members that have no Kubernetes node, because k3s itself cannot remove them. The coordinator must
// keep a member whose node may still appear, and every member that etcd needs for its majority.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdMember, KubeNode } from '../../../../src/integrations/k3s/api/kube-client.ts';
import {
  holdsWithout,
  nodeNameOf,
  orphansIn,
} from '../../../../src/integrations/k3s/coordinator/etcd-members.ts';
import { leaseLateMs, lostWaitMs } from '../../../../src/integrations/k3s/limits.ts';
import { reportText } from '../../../../src/model/report.ts';
import type { ClusterView, ViewNode } from '../../../../src/model/view.ts';
import { request } from '../../reconcile/requests.ts';
import { type K3sBench, type Node, readyBench } from './bench.ts';
import { kubeNodeWith, leaveWith, memberWith, viewWith } from './samples.ts';

/** Simulates a server that became a voter in etcd, but whose machine died before its Kubernetes node was registered. */
function diesWithoutNode(bench: K3sBench, name: string): Node {
  const node = bench.node(name);
  bench.lose(node);
  bench.k3s.kube.deleteNode(name);
  return node;
}

const idOf = (bench: K3sBench, name: string) => bench.k3s.etcd.of(name)?.id ?? '';
const coordinatorSays = (bench: K3sBench) => reportText(bench.report(bench.coordinator(), 'coordinator'));

test('a removed server without a node is removed from etcd after five minutes, and another server replaces it', async () => {
  const bench = await readyBench(4);
  const ceres = diesWithoutNode(bench, 'ceres');
  const id = idOf(bench, 'ceres');
  bench.remove(ceres);
  const sinceMs = bench.wallMs;
  await bench.rounds(30);
  assert.match(
    coordinatorSays(bench),
    /^ceres-0000000\d has no Kubernetes node and will be removed from etcd after 5 minutes$/,
  );
  await bench.until(() => idOf(bench, 'ceres') === '', 'etcd to remove it', 400);
  assert.ok(bench.wallMs - sinceMs >= lostWaitMs);
  assert.ok(bench.k3s.kube.changes.includes(`remove member ${id}`), 'by its id');
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'doris']);
  assert.equal(bench.k3s.etcd.voters.length, 3);
  assert.equal(coordinatorSays(bench), '');
});

test('if a server without a node leaves its role, it is removed from etcd immediately', async () => {
  const bench = await readyBench(4);
  diesWithoutNode(bench, 'ceres');
  bench.configure({ roles: { ceres: 'none' } });
  await bench.until(() => idOf(bench, 'ceres') === '', 'etcd to remove it', 20);
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'doris']);
});

test('a member without a node is not removed while etcd would lose its majority, and the coordinator reports this', async () => {
  const bench = await readyBench(4);
  const ceres = diesWithoutNode(bench, 'ceres');
  bench.remove(ceres);
  const borea = bench.node('borea');
  await bench.rounds(lostWaitMs / 2000 - 10);
  // borea may have died, so etcd could lose its majority.
  borea.state = 'suspect';
  await bench.rounds(30);
  assert.notEqual(idOf(bench, 'ceres'), '');
  assert.match(coordinatorSays(bench), /cannot remove ceres-\w+ because etcd would lose quorum/);
  assert.ok(borea.machine.life);
  borea.state = 'alive';
  await bench.settle();
  assert.equal(bench.k3s.etcd.voters.length, 3);
});

test('a reinstalled server replaces its previous etcd member, which had no node', async () => {
  const bench = await readyBench(3);
  diesWithoutNode(bench, 'ceres');
  const fresh = await bench.reimage(bench.node('ceres'));
  await bench.rounds(30);
  assert.equal(fresh.machine.life, undefined);
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'ceres']);
  assert.equal(bench.k3s.etcd.voters.length, 3);
});

test('an etcd member that has never started does not block an admission, because it may be the server that asks', async () => {
  const bench = await readyBench(3);
  bench.k3s.etcd.addSilent(bench.wallMs, true);
  const [coordinator, borea] = [bench.coordinator(), bench.node('borea')];
  const ask = () =>
    request(coordinator.k3s, coordinator.machine.host, 'k3s.admit', { role: 'server' }, borea.id);
  assert.match(JSON.stringify(await ask()), /the previous etcd member borea-\w+ is still being removed/);
  bench.wallMs += 5000;
  assert.deepEqual(await ask(), { kind: 'welcome', token: '' });
});

const memberOf = (name: string, change: Partial<EtcdMember> = {}): EtcdMember => {
  return { id: name, name: `${name}-0000beef`, isLearner: false, ...change };
};
const nodeOf = (name: string, change: Partial<KubeNode> = {}): KubeNode =>
  kubeNodeWith({
    name,
    labels: { 'clusteros.io/member': name },
    annotations: { 'etcd.k3s.cattle.io/node-name': `${name}-0000beef` },
    ...change,
  });
/** A cluster in which all members are servers, except `agent`. */
function viewOf(
  states: Readonly<Record<string, ViewNode['state']>>,
  { agent = '', leaving = '', waiting = '' } = {},
): ClusterView {
  const role = { service: 'k3s', role: 'server', token: 7 };
  const ids = Object.keys(states);
  return viewWith({
    nodes: ids.map(id => {
      const step = id === waiting ? 'admission' : 'start';
      const report = { ...role, state: 'starting' as const, step, detail: '' };
      return memberWith({ id, name: id, state: states[id] ?? 'alive', reports: [report] });
    }),
    assignments: ids.filter(id => id !== agent).map(node => ({ ...role, node })),
    operations: leaving === '' ? [] : [leaveWith({ ...role, node: leaving })],
  });
}

test('an etcd member belongs to a node only if the whole node name matches', () => {
  const names = ['rack-1-0000beef', 'rack-1', ''].map(name => nodeNameOf(memberOf('x', { name })));
  assert.deepEqual(names, ['rack-1', '', '']);
});

test('an etcd member without a node is an orphan unless its server may be joining', () => {
  const orphans = (view: ClusterView, nodes: readonly KubeNode[] = []) =>
    orphansIn(view, { members: [memberOf('a'), memberOf('b'), memberOf('', { name: '' })], nodes }).map(
      ({ name, isLeaving }) => `${name} ${isLeaving}`,
    );
  for (const state of ['alive', 'suspect', 'degraded', 'dead', 'left'] as const)
    assert.deepEqual(orphans(viewOf({ a: 'alive', b: state })), [], `assigned, not joined yet, ${state}`);
  const both = { a: 'alive', b: 'alive' } as const;
  assert.deepEqual(orphans(viewOf(both, { agent: 'b' })), ['b-0000beef false']);
  assert.deepEqual(orphans(viewOf(both, { leaving: 'b' })), ['b-0000beef true']);
  assert.deepEqual(orphans(viewOf(both, { waiting: 'b' })), ['b-0000beef false']);
  assert.deepEqual(orphans(viewOf({ a: 'alive' })), ['b-0000beef false'], 'there is no member of that name');
  assert.deepEqual(orphans(viewOf({ a: 'alive' }), [nodeOf('b', { annotations: {} })]), [], 'it has a node');
  assert.deepEqual(orphans(viewOf(both, { agent: 'a' })), [], 'never the coordinator itself');
});

test('etcd can lose a member if the majority of the remaining voters is reachable, and a voter without a node counts as unreachable', () => {
  const [a, b, c] = [memberOf('a'), memberOf('b'), memberOf('c')];
  const [nodeA, nodeB] = [nodeOf('a'), nodeOf('b')];
  const all = viewOf({ a: 'alive', b: 'alive', c: 'alive' });
  const away = viewOf({ a: 'alive', b: 'dead', c: 'dead' });
  const learner = memberOf('c', { isLearner: true });
  const late = nodeOf('b', { leaseAgeMs: leaseLateMs + 1 });
  for (const [why, isSafe, view, members, nodes, leaving] of [
    ['a and b remain', true, all, [a, b, c], [nodeA, nodeB], c],
    ['c has no node, so only a would be left to vote', false, all, [a, b, c], [nodeA, nodeB], b],
    ['it is the last member', false, all, [a], [nodeA], a],
    ['the kubelet of b is late', false, all, [a, b, c], [nodeA, late], c],
    ['b is dead', false, away, [a, b, c], [nodeA, nodeB], c],
    ['a learner has no vote to lose', true, away, [a, b, learner], [], learner],
    ['a learner does not count for the majority', true, all, [a, b, learner], [nodeA], b],
  ] as const)
    assert.equal(holdsWithout(view, { members, nodes }, leaving), isSafe, why);
});
