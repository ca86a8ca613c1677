// Tests how the coordinator admits members. Reinstalled machines get their old names back automatically, but no member replaces a node that
// may still be running.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Coordinator } from '../../../../src/integrations/k3s/coordinator/coordinator.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { request } from '../../reconcile/requests.ts';
import { type K3sBench, type Node, readyBench } from './bench.ts';
import { clientOn } from './memory-kube.ts';

/** Returns the coordinator's answer to `asker`. */
async function asked(bench: K3sBench, asker: Node, role: 'server' | 'agent') {
  const coordinator = bench.coordinator();
  return await request(coordinator.k3s, coordinator.machine.host, 'k3s.admit', { role }, asker.id);
}
const outcomesOf = (bench: K3sBench, { id }: Node) =>
  bench.log.operations.filter(({ node }) => node === id).map(({ kind, outcome }) => `${kind} ${outcome}`);

test('a reinstalled agent is admitted once its previous node is certainly gone', async () => {
  const bench = await readyBench(4);
  const fresh = await bench.reimage(bench.node('doris'));
  await bench.rounds(10);
  assert.equal(bench.report(fresh, 'agent')?.state, 'starting', 'waiting is not a failure');
  assert.match(reportText(bench.report(fresh, 'agent')), /previous node doris/);
  assert.equal(fresh.machine.life, undefined);
  const { index } = bench.log;
  const begun: string[] = [];
  await fresh.k3s.pass(fresh.machine.host, bench.view(fresh), ({ detail }) => begun.push(detail));
  assert.deepEqual(
    begun,
    [],
    'a waiting member reports its request only once, because every report would add an entry to the log',
  );
  await bench.rounds(5);
  assert.ok(bench.log.index - index <= 1, `${bench.log.index - index} entries while it waits`);
  await bench.settle();
  assert.deepEqual(bench.readyNodes(), ['atlas', 'borea', 'ceres', 'doris']);
  assert.equal(bench.k3s.kube.nodes.get('doris')?.labels['clusteros.io/member'], fresh.id);
  assert.deepEqual(outcomesOf(bench, fresh), ['join done'], 'one join, without a failure');
});

test('a member waits until Kubernetes has deleted its previous node', async () => {
  const bench = await readyBench(4);
  const { k3s } = bench;
  const finish = k3s.deleteNode.bind(k3s);
  const deleted: string[] = [];
  k3s.deleteNode = name => void deleted.push(name);
  const fresh = await bench.reimage(bench.node('doris'));
  await bench.until(() => deleted.includes('doris'), 'the coordinator to delete its previous node');
  await bench.rounds(5);
  assert.equal(fresh.machine.life, undefined, 'its kubelet would register with a node that is being deleted');
  assert.match(reportText(bench.report(fresh, 'agent')), /previous node doris is still being deleted/);
  k3s.deleteNode = finish;
  await bench.settle();
  assert.deepEqual(bench.readyNodes(), ['atlas', 'borea', 'ceres', 'doris']);
});

test('a removed node that is still running keeps its name until it is switched off', async () => {
  const bench = await readyBench(4);
  const former = bench.node('doris');
  bench.remove(former);
  const life = former.machine.life;
  // The removed machine has lost its connection to ClusterOS, but not to Kubernetes.
  const fresh = await bench.add('doris-fresh');
  Object.assign(fresh, { name: 'doris' });
  await bench.rounds(100);
  assert.equal(former.machine.life, life, 'its k3s keeps running');
  assert.equal(bench.k3s.kube.nodes.get('doris')?.labels['clusteros.io/member'], former.id);
  assert.match(reportText(bench.report(fresh, 'agent')), /is still running in Kubernetes: switch it off/);
  bench.k3s.powerOff(former.machine);
  await bench.settle();
  assert.equal(bench.k3s.kube.nodes.get('doris')?.labels['clusteros.io/member'], fresh.id);
});

for (const name of ['borea', 'atlas'])
  test(`a reinstalled server joins again after its previous etcd member was removed (${name})`, async () => {
    const bench = await readyBench(3);
    const stale = bench.k3s.etcd.of(name)?.name;
    const fresh = await bench.reimage(bench.node(name));
    await bench.until(() => fresh.machine.life !== undefined, 'its k3s to start');
    assert.notEqual(bench.k3s.etcd.of(name)?.name, stale, 'its previous etcd member was removed before');
    await bench.settle();
    assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'ceres']);
    assert.equal(bench.k3s.etcd.voters.length, 3);
    assert.equal(bench.k3s.kube.nodes.get(name)?.labels['clusteros.io/member'], fresh.id);
    assert.deepEqual(outcomesOf(bench, fresh), ['join done']);
    assert.deepEqual(bench.k3s.founders, ['atlas']);
  });

test('if two of five servers are reinstalled at the same time, they join one at a time', async () => {
  const bench = await readyBench(5);
  bench.configure({ servers: 5 });
  await bench.rounds(5);
  await bench.settle();
  assert.equal(bench.having('server').length, 5);
  await bench.reimage(bench.node('borea'));
  await bench.reimage(bench.node('ceres'));
  await bench.settle();
  assert.equal(bench.k3s.etcd.voters.length, 5);
});

test('a node that was added manually or belongs to another member keeps its name, and a member with the same name reports the conflict', async () => {
  const bench = await readyBench(3);
  const { kube } = bench.k3s;
  kube.addNode('doris');
  const doris = await bench.add('doris');
  await bench.rounds(100);
  assert.equal(faultOf(bench.report(doris, 'agent')) ?? '', 'name-in-use');
  assert.match(reportText(bench.report(doris, 'agent')), /manually.*kubectl delete node doris/);
  assert.ok(kube.nodes.has('doris'), 'the coordinator does not delete it');
  kube.change('doris', { labels: { 'clusteros.io/member': bench.node('borea').id } });
  assert.match(JSON.stringify(await asked(bench, doris, 'agent')), /refused.*belongs to another machine/);
  bench.k3s.deleteNode('doris');
  await bench.settle();
});

test('a member that does not have the role, or is leaving it, is not admitted, and only the coordinator admits members', async () => {
  const bench = await readyBench(4);
  const [borea, doris] = [bench.node('borea'), bench.node('doris')];
  assert.equal((await asked(bench, borea, 'agent'))?.kind, 'wait');
  assert.equal((await asked(bench, doris, 'server'))?.kind, 'wait');
  await assert.rejects(request(borea.k3s, borea.machine.host, 'k3s.admit', { role: 'agent' }, doris.id));
  bench.k3s.kube.addPod({ name: 'bare', node: 'doris', kind: 'bare' });
  bench.configure({ roles: { doris: 'none' } });
  await bench.rounds(3);
  assert.ok(bench.having('agent').includes('doris'), 'it keeps its role while a pod is running on it');
  assert.match(JSON.stringify(await asked(bench, doris, 'agent')), /wait.*role is being unassigned/);
});

test('a server is not admitted while etcd still lists a member with its name, even if that member has no node', async () => {
  const bench = await readyBench(3);
  await bench.add('doris');
  bench.configure({ roles: { doris: 'server', borea: 'agent' } });
  bench.k3s.etcd.addSilent(bench.wallMs, true, 'doris-0000beef');
  await bench.rounds(60);
  assert.match(bench.standing(), /etcd member \S+ is still being removed|is being removed from etcd/);
  // k3s removes a learner that makes no progress.
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'ceres', 'doris']);
});

test('each agent gets its own token, and gets the same token if it soon asks again', async () => {
  const bench = await readyBench(4);
  const ask = () => asked(bench, bench.node('doris'), 'agent');
  const [first, second, third] = [await ask(), await ask(), await ask()];
  assert.match(JSON.stringify(first), /"welcome","token":"K10[0-9a-f]{64}::[a-z0-9]{6}\.[a-z0-9]{16}"/);
  assert.notDeepEqual(second, first);
  assert.deepEqual(third, second);
});

/** Creates a coordinator with a slow Kubernetes API: requests for nodes wait until `answers` is called. */
async function slowCoordinator(bench: K3sBench) {
  const { machine } = bench.coordinator();
  const kube = clientOn(bench.k3s, machine);
  const { promise, resolve: answers } = Promise.withResolvers<void>();
  const node = async (name: string) => {
    const found = await kube.node(name);
    await promise;
    return found;
  };
  const coordinator = new Coordinator(
    { ...kube, node },
    { admit: async () => {}, has: async () => true },
    () => bench.wallMs,
  );
  await coordinator.pass(machine.host, bench.view(bench.coordinator()));
  bench.k3s.kube.changes.length = 0;
  machine.host.commands.length = 0;
  const admit = (asker: Node) => coordinator.admit(machine.host, asker.id, 'agent');
  return { admit, answers, machine };
}

test('a member that asks a slow coordinator several times is admitted once, and its new node is not deleted', async () => {
  const bench = await readyBench(4);
  const doris = bench.node('doris');
  const { admit, answers, machine } = await slowCoordinator(bench);
  const asked = [admit(doris), admit(doris), admit(doris)];
  answers();
  const [first, ...others] = await Promise.all(asked);
  assert.equal(first?.kind, 'welcome');
  assert.deepEqual(others, [first, first], 'the same answer');
  assert.equal(bench.k3s.kube.changes.filter(each => each === 'delete node doris').length, 1);
  assert.equal(machine.host.commands.filter(each => each.startsWith('k3s token create')).length, 1);
});

test('a coordinator that loses its role or its lease during an admission deletes nothing', async () => {
  for (const lost of [{ leftMs: () => 0 }, { stands: () => false }]) {
    const bench = await readyBench(4);
    const roleLease = { ...bench.view(bench.coordinator()).roleLease };
    bench.change = { roleLease };
    const { admit, answers } = await slowCoordinator(bench);
    const asked = admit(bench.node('doris'));
    Object.assign(roleLease, lost);
    answers();
    assert.equal((await asked).kind, 'wait');
    assert.deepEqual(bench.k3s.kube.changes, []);
  }
});

test('no report, decision, command argument or file that other users can read contains a token', async () => {
  const bench = await readyBench(5);
  const fresh = await bench.reimage(bench.node('eunom'));
  await bench.settle();
  assert.ok(bench.k3s.secrets().length >= 3 && bench.reported.size > 50);
  bench.k3s.check(bench.reported);
  // Make sure that the check itself works: it must find a token in a log.
  const [token = ''] = bench.k3s.secrets();
  fresh.machine.host.put('/var/log/clusteros/some.log', `a line with ${token} in it`);
  assert.deepEqual(bench.k3s.leaks(bench.reported), ['eunom: /var/log/clusteros/some.log']);
});
