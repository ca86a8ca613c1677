// Tests how the coordinator cordons, drains and removes nodes, and how operations and reports show what blocks a drain.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Coordinator } from '../../../../src/integrations/k3s/coordinator/coordinator.ts';
import { holdUpOf, overdue } from '../../../../src/integrations/k3s/coordinator/node-changes.ts';
import { faultOf, reportShape, reportText } from '../../../../src/model/report.ts';
import { fenceIn } from '../../../../src/reconcile/fencing.ts';
import { clocksAt, operatorDrain } from '../../model/views.ts';
import { type K3sBench, type Node, readyBench } from './bench.ts';
import { clientOn } from './memory-kube.ts';
import { podWith as pod } from './samples.ts';

/** Creates a cluster in which two pods on `name` block a drain: a bare pod, and one that a PodDisruptionBudget protects. */
async function blockedBench(name: string) {
  const bench = await readyBench(4);
  const { kube } = bench.k3s;
  kube.budgets.set('web', 0);
  kube.addPod({ name: 'lone', node: name, kind: 'bare' });
  kube.addPod({ name: 'web', node: name, kind: 'movable', budget: 'web' });
  kube.addPod({ name: 'cache', node: name, kind: 'movable' });
  kube.addPod({ name: 'daemon', node: name, kind: 'bound' });
  kube.addPod({ name: 'over', node: name, kind: 'ended' });
  const podsLeft = () => kube.podsOn(name).map(each => each.name);
  return { bench, node: bench.node(name), kube, podsLeft };
}

const leaveOf = (bench: K3sBench, { id }: Node) =>
  bench.log.operations.findLast(({ kind, node }) => kind === 'leave' && node === id);
const stepOf = (bench: K3sBench, node: Node) =>
  leaveOf(bench, node)?.steps.find(({ state }) => state === 'running');

test('a drain moves pods as far as PodDisruptionBudgets allow and reports the others, and a resume uncordons the node', async () => {
  const { bench, node, kube, podsLeft } = await blockedBench('doris');
  const cordon = () => {
    const { unschedulable, annotations } = kube.nodes.get('doris') ?? assert.fail();
    return [unschedulable, annotations['clusteros.io/drain']];
  };
  node.drain = operatorDrain('new fans', 0);
  await bench.rounds(100);
  assert.deepEqual(cordon(), [true, 'new fans']);
  assert.deepEqual(podsLeft(), ['lone', 'web', 'daemon', 'over']);
  assert.equal(bench.report(node, 'agent')?.state, 'draining');
  assert.match(reportText(bench.report(node, 'agent')), /still on the machine: default\/lone, default\/web$/);
  kube.change('doris', { unschedulable: false });
  await bench.rounds(5);
  assert.deepEqual(cordon(), [true, 'new fans'], 'somebody had uncordoned the node');
  kube.budgets.set('web', 1);
  kube.pods = kube.pods.filter(({ name }) => name !== 'lone');
  await bench.until(() => bench.report(node, 'agent')?.state === 'drained', 'the member to be drained');
  assert.deepEqual(podsLeft(), ['daemon', 'over']);
  node.drain = undefined;
  // The member may report before the coordinator's pass, which then has nothing else to wait for.
  node.reports = node.reports.map(each => ({ ...each, state: 'ready' }));
  await bench.round();
  assert.deepEqual(cordon(), [false, undefined], 'the first pass after the resume');
  await bench.settle();
});

test('a node that somebody else has cordoned stays cordoned after a drain', async () => {
  const bench = await readyBench(4);
  const doris = bench.node('doris');
  bench.k3s.kube.change('doris', { unschedulable: true });
  doris.drain = operatorDrain('new fans', 0);
  await bench.until(() => bench.report(doris, 'agent')?.state === 'drained', 'the member to be drained');
  doris.drain = undefined;
  await bench.rounds(10);
  assert.equal(bench.k3s.kube.nodes.get('doris')?.unschedulable, true);
});

test('the operation names the pods that block a drain, the reasons, and the commands that delete them', async () => {
  const { bench, node, kube } = await blockedBench('doris');
  bench.configure({ roles: { doris: 'none' } });
  await bench.rounds(10);
  const { cause: _, ...step } = stepOf(bench, node) ?? {};
  assert.deepEqual(step, {
    name: 'drain',
    state: 'running',
    detail:
      'pods stay: run "clusterctl member drain doris --deadline 10m --requeue" (ends jobs too) or "k3s kubectl delete pod -n NAMESPACE NAME" to delete the remaining pods: ' +
      'default/lone (not managed by a controller), default/web (PodDisruptionBudget)',
  });
  const { index } = bench.log;
  await bench.rounds(100);
  assert.equal(bench.log.index, index, 'reported once');
  kube.budgets.set('web', 1);
  await bench.rounds(10);
  assert.match(
    stepOf(bench, node)?.detail ?? '',
    /remaining pods: default\/lone \(not managed by a controller\)$/,
  );
  assert.ok(bench.log.index - index <= 2, `${bench.log.index - index} entries`);
  kube.pods = [];
  await bench.settle();
  const { outcome, steps = [] } = leaveOf(bench, node) ?? {};
  assert.deepEqual([outcome, ...steps.map(({ detail }) => detail)], ['done', '', '', '']);
});

for (const name of ['doris', 'borea'])
  test(`pods that block a drain are deleted at the deadline of the drain, and not earlier (${name})`, async () => {
    const { bench, node, kube, podsLeft } = await blockedBench(name);
    bench.configure({ roles: { [name]: 'none' } });
    const deadlineMs = bench.wallMs + 60_000;
    node.drain = operatorDrain('new fans', deadlineMs);
    await bench.rounds(5);
    assert.match(stepOf(bench, node)?.detail ?? '', /^will be deleted at the drain deadline: default\/lone/);
    while (bench.wallMs < deadlineMs) {
      assert.deepEqual(podsLeft().slice(0, 2), ['lone', 'web'], `${deadlineMs - bench.wallMs} ms before it`);
      await bench.round();
    }
    await bench.until(() => leaveOf(bench, node)?.outcome === 'done', 'the leave to end', 60);
    assert.ok(['lone', 'web'].every(each => kube.changes.includes(`delete pod ${each}`)));
    assert.equal(kube.nodes.has(name), false);
    node.drain = undefined;
    await bench.settle();
  });

test('a server that leaves its role stays in etcd while another server is down, and the operation shows why', async () => {
  const bench = await readyBench(4);
  const { kube, etcd } = bench.k3s;
  const [borea, ceres] = [bench.node('borea'), bench.node('ceres')];
  kube.addPod({ name: 'lone', node: 'ceres', kind: 'bare' });
  bench.configure({ roles: { ceres: 'none' } });
  await bench.rounds(5);
  bench.lose(borea);
  kube.pods = [];
  await bench.rounds(60);
  assert.ok(etcd.of('ceres') && etcd.hasQuorum());
  assert.equal(kube.nodes.get('ceres')?.annotations['etcd.k3s.cattle.io/remove'], undefined);
  const why = /^cannot remove ceres-\w+ because etcd would lose quorum: start the other servers$/;
  assert.equal(stepOf(bench, ceres)?.name, 'forget');
  assert.match(stepOf(bench, ceres)?.detail ?? '', why);
  assert.match(reportText(bench.report(bench.coordinator(), 'coordinator')), why);
  bench.returnAll();
  await bench.settle();
  assert.ok(!kube.nodes.has('ceres') && !etcd.of('ceres'));
});

test('the operation shows when k3s does not stop', async () => {
  const bench = await readyBench(2);
  const borea = bench.node('borea');
  borea.machine.habits.hangs = true;
  bench.configure({ roles: { borea: 'none' } });
  await bench.rounds(20);
  const detail = 'k3s agent did not stop in time: check whether its disk is responding';
  assert.deepEqual(stepOf(bench, borea), {
    name: 'stop',
    state: 'running',
    detail,
  });
  assert.equal(faultOf(borea.reports[0]) ?? '', 'k3s-does-not-stop');
  borea.machine.habits.hangs = false;
  await bench.settle();
  assert.equal(borea.machine.life, undefined);
});

test('the report of the coordinator fits into a member record even if many nodes leave at once', async () => {
  const bench = await readyBench(3);
  const names = Array.from({ length: 20 }, (_, i) => `node-${i}`);
  for (const name of names) await bench.add(name);
  await bench.settle();
  for (const name of names) bench.k3s.kube.addPod({ name: `lone-${name}`, node: name, kind: 'bare' });
  bench.configure({ roles: Object.fromEntries(names.map(name => [name, 'none'])) });
  for (let round = 0; round < 60; round++) {
    await bench.round();
    const report = bench.report(bench.coordinator(), 'coordinator');
    assert.ok(!report || reportShape.safeParse(report).success, JSON.stringify(report));
    if (round === 20) bench.k3s.kube.pods = [];
  }
  await bench.settle();
  assert.deepEqual(bench.having('agent'), []);
});

test('at most three blocking pods are named, and the others are only counted', () => {
  const holdUp = (...pods: Parameters<typeof holdUpOf>[0]) =>
    holdUpOf(pods, new Set(), { reason: 'x', forceAtMs: 0 }, 'atlas');
  const many = ['e', 'd', 'c', 'b', 'a'].map(name => pod(name));
  assert.match(holdUp(...many), /: default\/a \(.*\), default\/b \(.*\), default\/c \(.*\) and 2 more$/);
  assert.equal(holdUp(pod('x', { kind: 'movable' }), pod('y', { leaving: true })), 'pods being evicted: 2');
  assert.equal(holdUp(pod('log', { kind: 'bound' }), pod('over', { kind: 'ended' })), '');
  const text = holdUp(...many.map(({ name }) => pod(`${name}${'x'.repeat(250)}`)));
  assert.ok(text.length <= 300 && text.includes('kubectl delete pod'), text);
});

test('a status request from before a drain does not make the coordinator remove a node that still has pods', async () => {
  const { bench, node, kube, podsLeft } = await blockedBench('doris');
  kube.change('doris', { unschedulable: true });
  const { machine } = bench.coordinator();
  const { host } = machine;
  const client = clientOn(bench.k3s, machine);
  let release = () => {};
  let isLate = false;
  const coordinator = new Coordinator(
    {
      ...client,
      async etcdMembers() {
        if (isLate) {
          isLate = false;
          await new Promise<void>(resolve => {
            release = resolve;
          });
        }
        return client.etcdMembers();
      },
      async changeNode(name, change) {
        await client.changeNode(name, change);
        release();
        await setImmediate();
      },
    },
    fenceIn('/var/lib/clusteros/other.json'),
    () => bench.wallMs,
  );
  await coordinator.pass(host, bench.view(bench.coordinator()));
  bench.wallMs += 60_000;
  isLate = true;
  const status = coordinator.statusOf(node.id);
  bench.configure({ roles: { doris: 'none' } });
  bench.decide();
  assert.ok(leaveOf(bench, node));
  // The coordinator changes this node first, and meanwhile receives the late observation.
  bench.node('atlas').tags = { rack: 'r1' };
  await coordinator.pass(host, bench.view(bench.coordinator()));
  await status;
  assert.ok(kube.nodes.has('doris'));
  assert.ok(podsLeft().includes('web'));
});

test('only a pod that is a minute past its grace period is overdue', () => {
  const leaving = (name: string, dueAtMs: number) => pod(name, { leaving: true, dueAtMs });
  const pods = [
    pod('running'),
    leaving('saving', 700_000),
    leaving('ending', 90_000),
    leaving('held', 40_000),
  ];
  assert.deepEqual(
    overdue(pods, clocksAt(100_000)).map(({ name }) => name),
    ['held'],
  );
});
