// Tests the labels and taints that the coordinator sets on a node, and which nodes it removes. It must change only what ClusterOS has set.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeDue, isGone } from '../../../../src/integrations/k3s/coordinator/node-changes.ts';
import { leaseGoneMs } from '../../../../src/integrations/k3s/limits.ts';
import type { ViewNode } from '../../../../src/model/view.ts';
import { readyBench } from './bench.ts';
import { memberWith, kubeNodeWith as node, viewWith } from './samples.ts';

const due = (member: Partial<ViewNode>, at = node(), settings = {}) =>
  changeDue(viewWith({ settings: { k3s: { version: 1, settings } } }), at, memberWith(member));

test('a node in its desired state is not changed', () => {
  assert.equal(due({}), undefined);
});

test('ClusterOS updates its labels when the tags or hardware of a member change, and keeps other labels', () => {
  const labels = {
    'clusteros.io/member': 'id-1',
    'tag.clusteros.io/old': 'x',
    'clusteros.io/gpus': '1',
    theirs: 'y',
  };
  // Two of these tags are not valid as labels.
  const tags = { site: 'basel', rack: 'r1', owner: 'anna@example.org', 'a/b': 'x' };
  const facts = { gpuCount: 2, gpus: [{ vendor: 'nvidia', model: 'A100', count: 2, lacksDriver: false }] };
  assert.deepEqual(due({ tags, facts }, node({ labels }))?.labels, {
    'clusteros.io/gpus': '2',
    'clusteros.io/gpu-nvidia': 'true',
    'topology.kubernetes.io/zone': 'basel',
    'tag.clusteros.io/site': 'basel',
    'tag.clusteros.io/rack': 'r1',
    'tag.clusteros.io/old': null,
  });
});

test('the zone label is removed with the site tag, unless an operator has set it', () => {
  const labels = { 'clusteros.io/member': 'id-1', 'topology.kubernetes.io/zone': 'basel' };
  assert.deepEqual(due({}, node({ labels: { ...labels, 'tag.clusteros.io/site': 'basel' } }))?.labels, {
    'topology.kubernetes.io/zone': null,
    'tag.clusteros.io/site': null,
  });
  assert.equal(due({}, node({ labels })), undefined);
});

test('a taint is set on the nodes that have the tags of its rule, and other taints are kept', () => {
  const ours = { key: 'site.example/gpu', value: '1', effect: 'NoSchedule' };
  const theirs = { key: 'theirs', value: '', effect: 'NoExecute' };
  const settings = { taints: [{ tags: { gpu: 'yes' }, ...ours }] };
  const tags = { gpu: 'yes' };
  const labels = { 'clusteros.io/member': 'id-1', 'tag.clusteros.io/gpu': 'yes' };
  const annotations = { 'clusteros.io/taints': JSON.stringify(['site.example/gpu=1:NoSchedule']) };
  assert.deepEqual(due({ tags }, node({ labels, taints: [theirs] }), settings), {
    taints: [theirs, ours],
    annotations,
  });
  const tainted = node({ taints: [theirs, ours], annotations });
  assert.equal(due({ tags }, { ...tainted, labels }, settings), undefined);
  assert.deepEqual(due({}, tainted, settings)?.taints, [theirs]);
  // Without the annotation, ClusterOS did not set the taint, even if it looks the same.
  assert.equal(due({}, node({ taints: [ours] })), undefined);
});

test('a node is gone once its lease has expired, unless it is ready and only a wrong clock makes its lease look old', () => {
  assert.ok(!isGone(node({ ready: false, leaseAgeMs: leaseGoneMs })));
  assert.ok(isGone(node({ ready: false, leaseAgeMs: leaseGoneMs + 1 })));
  assert.ok(isGone(node({ ready: false, leaseAgeMs: Number.POSITIVE_INFINITY })));
  assert.ok(!isGone(node({ ready: true, leaseAgeMs: 3_600_000 })));
});

test('the nodes of removed members and of members without a role are deleted once they are gone, but no node that was added manually', async () => {
  const bench = await readyBench(5);
  const { kube } = bench.k3s;
  const [doris, eunom] = [bench.node('doris'), bench.node('eunom')];
  bench.remove(eunom);
  // The machine dies while it leaves its role. Its pods do not matter then.
  kube.addPod({ name: 'lone', node: 'doris', kind: 'bare' });
  bench.configure({ roles: { doris: 'none' } });
  await bench.rounds(5);
  bench.lose(doris);
  await bench.settle();
  kube.addNode('doris', { labels: { 'clusteros.io/member': doris.id }, leaseAtMs: bench.wallMs });
  kube.addNode('manual', { unschedulable: true });
  await bench.rounds(leaseGoneMs / 2000 - 5);
  assert.ok(kube.nodes.has('doris') && kube.nodes.has('eunom'));
  bench.k3s.powerOff(eunom.machine);
  await bench.rounds(leaseGoneMs / 2000 + 10);
  assert.deepEqual([...kube.nodes.keys()].sort(), ['atlas', 'borea', 'ceres', 'manual']);
  assert.equal(kube.nodes.get('manual')?.unschedulable, true);
});
