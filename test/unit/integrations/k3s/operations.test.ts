// Tests what other operations must know about Kubernetes, and which failures of its own need attention.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { standingFailures } from '../../../../src/api/operations.ts';
import { k3sDisruptions } from '../../../../src/integrations/k3s/leader/availability.ts';
import { passingDisruptions } from '../../../../src/operations/upgrade/plan.ts';
import { readyBench } from './bench.ts';

test('an upgrade stops no second server until the first is ready again', async () => {
  const bench = await readyBench(4);
  const services = [{ name: 'k3s', disruptions: k3sDisruptions }];
  const thoseThatWait = () => {
    const view = bench.view(bench.node('atlas'));
    const waiting = view.nodes.filter(node =>
      passingDisruptions(view, services, node).some(({ text }) => /etcd/.test(text)),
    );
    return waiting.map(({ name }) => name);
  };
  assert.deepEqual(thoseThatWait(), []);
  bench.k3s.kill(bench.node('borea').machine);
  await bench.round();
  assert.deepEqual(thoseThatWait(), ['atlas', 'ceres']);
  await bench.settle();
  assert.deepEqual(thoseThatWait(), []);
});

test('a recovery that was refused before it changed anything leaves the cluster healthy', () => {
  const needsAttention = (reason: string) =>
    standingFailures([{ id: 1, service: 'k3s', role: 'server', outcome: 'failed', reason }], () => 'atlas')
      .length > 0;
  const reasons = ['no-datastore', 'no-snapshot', 'snapshot-of-other-cluster', 'cancelled', 'no-server'];
  assert.deepEqual(reasons.filter(needsAttention), ['no-server']);
});
