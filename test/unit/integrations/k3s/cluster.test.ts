// Tests how a Kubernetes cluster is created, grows, and is discarded, on fake machines. Exactly one cluster is created at a time.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { K3sBench, readyBench } from './bench.ts';

test('a growing cluster has one server, then one server and an agent, then three servers and more agents', async () => {
  const bench = await readyBench(1);
  const counts = [];
  for (const name of ['borea', 'ceres', 'doris', 'eunom']) {
    await bench.add(name);
    await bench.settle();
    counts.push([bench.having('server').length, bench.having('agent').length]);
  }
  assert.deepEqual(counts.join(' '), '1,1 3,0 3,1 3,2');
  assert.deepEqual(bench.k3s.founders, bench.having('coordinator'));
  assert.equal(bench.k3s.etcd.voters.length, 3);
  assert.deepEqual(bench.readyNodes(), ['atlas', 'borea', 'ceres', 'doris', 'eunom']);
});

test('no roles are assigned if no machine has k3s', async () => {
  const bench = new K3sBench();
  const node = await bench.add('atlas');
  node.machine.host.programs.delete('k3s');
  await bench.restartAgent(node);
  await bench.rounds(3);
  assert.equal(bench.log.index, 10, 'there are no decisions at all');
});

test('a backup does not restore tokens or the certificate authority, because they belong to the datastore', async () => {
  const bench = await readyBench(1);
  assert.deepEqual(bench.node('atlas').k3s.boundSecrets, bench.log.secretNames);
});

test('after the loss of the only server, a new cluster is created only when an operator discards the old cluster', async () => {
  const bench = await readyBench(2);
  const [atlas, borea] = [bench.node('atlas'), bench.node('borea')];
  assert.match(atlas.k3s.datastore?.forgetRefusal(bench.view(atlas)) ?? '', /still running on atlas/);
  bench.k3s.powerOff(atlas.machine);
  bench.remove(atlas);
  await bench.rounds(60);
  assert.deepEqual(bench.k3s.founders, ['atlas'], 'no new cluster without an operator');
  assert.equal(borea.k3s.datastore?.forgetRefusal(bench.view(borea)), undefined);
  bench.forget();
  await bench.settle();
  assert.deepEqual(bench.k3s.founders, ['atlas', 'borea']);
  assert.deepEqual(bench.readyNodes(), ['borea']);
  const paths = [...borea.machine.host.files.keys()];
  assert.ok(paths.some(path => path.startsWith('/var/lib/rancher/k3s.before-')));
});

test('a server that was off when its cluster was discarded joins the new cluster', async () => {
  const bench = await readyBench(3);
  for (const name of ['atlas', 'borea']) bench.lose(bench.node(name));
  await bench.rounds(5);
  bench.forget();
  await bench.rounds(60);
  bench.returnAll();
  await bench.settle();
  assert.deepEqual(bench.k3s.founders, ['atlas', 'ceres']);
  assert.equal(bench.k3s.etcd.voters.length, 3);
  assert.deepEqual(bench.readyNodes(), ['atlas', 'borea', 'ceres']);
});

test('an agent that joined just before its cluster was discarded gets a token for the new cluster', async () => {
  const bench = await readyBench(2);
  bench.forget();
  await bench.settle();
  assert.deepEqual(bench.k3s.founders, ['atlas', 'atlas']);
  assert.deepEqual(bench.readyNodes(), ['atlas', 'borea']);
});
