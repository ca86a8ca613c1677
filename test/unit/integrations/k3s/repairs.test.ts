// Tests that Kubernetes becomes ready again after crashes, power cuts, lost datastores and changed settings.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { textOf } from '../../../../src/host/file-text.ts';
import { files, folders } from '../../../../src/integrations/k3s/names.ts';
import { reportText } from '../../../../src/model/report.ts';
import { K3sBench, readyBench } from './bench.ts';

const all = ['atlas', 'borea', 'ceres'];
const newAddress = '100.64.9.9';

test('in a healthy cluster, no pass starts, stops or writes anything', async () => {
  const bench = await readyBench(4);
  await bench.rounds(10);
  const before = bench.pids();
  const written = JSON.stringify(bench.nodes.map(({ machine }) => [...machine.host.files.keys()]));
  for (const { machine } of bench.nodes) machine.host.commands.length = 0;
  bench.k3s.kube.changes.length = 0;
  const { index } = bench.log;
  await bench.rounds(60);
  assert.deepEqual(bench.pids(), before);
  assert.equal(JSON.stringify(bench.nodes.map(({ machine }) => [...machine.host.files.keys()])), written);
  assert.deepEqual(bench.k3s.kube.changes, []);
  assert.equal(bench.log.index, index);
  for (const { machine } of bench.nodes)
    for (const command of machine.host.commands)
      assert.match(command, /^((ip -oneline address|systemctl) show|journalctl )/);
});

test('a k3s that dies is restarted on every machine', async () => {
  const bench = await readyBench(4);
  for (const node of bench.nodes) {
    bench.k3s.kill(node.machine);
    await bench.settle();
  }
  assert.equal(bench.readyNodes().length, 4);
});

test('a restart of the agent does not restart k3s', async () => {
  const bench = await readyBench(4);
  const before = bench.pids();
  for (const node of bench.nodes) await bench.restartAgent(node);
  await bench.settle();
  await bench.rounds(5);
  assert.deepEqual(bench.pids(), before);
});

test('a new server is ready only once k3s has labelled its node, and stays ready if somebody removes a label', async () => {
  const bench = new K3sBench();
  const node = await bench.add('atlas');
  node.machine.habits.labelMs = 30_000;
  await bench.until(() => bench.report(node, 'server')?.state === 'ready', 'the server');
  const label = 'node-role.kubernetes.io/control-plane';
  assert.equal(bench.k3s.kube.nodes.get('atlas')?.labels[label], 'true');
  bench.k3s.kube.change('atlas', { labels: { [label]: null } });
  await bench.rounds(5);
  assert.equal(bench.report(node, 'server')?.state, 'ready');
  await bench.restartAgent(node);
  await bench.rounds(5);
  assert.equal(bench.report(node, 'server')?.state, 'ready');
});

test('after a power cut of all machines, every server returns with its datastore, and no server creates a new cluster', async () => {
  const bench = await readyBench(4);
  for (const { machine } of bench.nodes) bench.k3s.powerOff(machine);
  for (const node of bench.nodes) await bench.restartAgent(node);
  await bench.settle();
  assert.deepEqual(bench.k3s.founders, ['atlas']);
  assert.equal(bench.readyNodes().length, 4);
});

test('certificates and keys that a power cut has emptied are removed before k3s starts, but other files are kept', async () => {
  const bench = await readyBench(4);
  const tls = `${folders.data}/server/tls`;
  const emptied = [`${tls}/client-admin.crt`, `${tls}/etcd/client.key`, `${folders.database}/etcd/name`];
  const kept = [`${tls}/client-admin.key`, `${folders.database}/etcd/tombstone-of-another`];
  const { machine } = bench.node('borea');
  bench.k3s.powerOff(machine);
  for (const path of emptied) machine.host.put(path, '');
  machine.host.put(kept[0] ?? '', 'a key');
  machine.host.put(kept[1] ?? '', '');
  await bench.restartAgent(bench.node('borea'));
  // Until the first pass, the node still has its old reports.
  await bench.rounds(1);
  await bench.settle();
  assert.deepEqual(
    emptied.filter(path => machine.host.files.has(path)),
    [],
  );
  assert.ok(kept.every(path => machine.host.files.has(path)));
});

for (const name of ['borea', 'doris'])
  test(`if k3s cannot be started, the node reports why during the whole backoff, and tries again (${name})`, async () => {
    const bench = await readyBench(4);
    const node = bench.node(name);
    const { host } = node.machine;
    host.put(`${folders.data}/data/current/bin/.sha256sums`, '');
    host.programs.set('env', () => ({ exitCode: -1, stderr: 'env did not finish' }));
    bench.k3s.kill(node.machine);
    await bench.until(() => host.commands.some(line => line.includes('sha256sum')), 'the first check');
    for (let round = 0; round < 30; round++) {
      await bench.rounds(1);
      const details = node.reports.map(reportText).join('\n');
      assert.match(details, /cannot check the k3s programs: env did not finish/);
    }
    assert.equal(node.machine.life, undefined);
    host.programs.set('env', () => ({}));
    await bench.settle();
    assert.ok(node.machine.life);
  });

test("containerd syncs its images on every machine, but an operator's template is never replaced or hidden", async () => {
  const bench = await readyBench(4);
  const textOn = (name: string, path: string) => textOf(bench.node(name).machine.host, path);
  for (const { machine } of bench.nodes)
    assert.match((await textOf(machine.host, files.containerdTemplate)) ?? '', /^ {2}sync_fs = true$/m);
  const templates = { borea: files.containerdTemplate, ceres: files.olderContainerdTemplate };
  for (const [name, path] of Object.entries(templates)) {
    const { machine } = bench.node(name);
    machine.host.put(path, 'from the operator');
    bench.k3s.kill(machine);
    await bench.rounds(1);
    await bench.settle();
    assert.equal(await textOn(name, path), 'from the operator');
  }
  assert.equal(await textOn('ceres', files.containerdTemplate), undefined);
});

test('the certificate authority is recorded only after its files are synced to the disk', async () => {
  const bench = new K3sBench();
  const { machine } = await bench.add('atlas');
  machine.host.programs.set('sync', () => ({ exitCode: 1, stderr: 'sync: Input/output error' }));
  await bench.rounds(30);
  assert.ok(!bench.secrets.has('k3s/ca'));
  machine.host.programs.set('sync', () => ({}));
  await bench.rounds(5);
  assert.ok(bench.secrets.has('k3s/ca'));
});

test('a first server that has lost its datastore does not create another cluster, even if no other server answers', async () => {
  const bench = await readyBench(3);
  for (const { machine } of bench.nodes) bench.k3s.powerOff(machine);
  const founder = bench.node('atlas');
  bench.k3s.wipe(founder.machine);
  for (const node of bench.nodes) await bench.restartAgent(node);
  for (const name of ['borea', 'ceres']) bench.node(name).state = 'dead';
  await bench.rounds(30);
  assert.deepEqual(bench.k3s.founders, ['atlas'], 'only the first time');
  bench.returnAll();
  await bench.settle();
  assert.deepEqual(bench.having('server'), all);
  assert.equal(bench.k3s.etcd.voters.length, 3);
});

test('the only server restarts after any failure, because no other coordinator could admit it', async () => {
  const bench = await readyBench(1);
  const { machine } = bench.node('atlas');
  for (const line of [
    'level=error msg="Unable to authenticate the request: 401 Unauthorized"',
    'level=fatal msg="token is not authorized"',
  ]) {
    machine.habits.failure = { line, ends: true };
    bench.k3s.kill(machine);
    await bench.rounds(3);
    machine.habits.failure = undefined;
    await bench.settle();
    assert.equal(bench.k3s.etcd.members.length, 1, 'with the same datastore');
  }
  assert.deepEqual(bench.k3s.founders, ['atlas']);
});

test('if the server that an agent wants to join dies, the agent uses another server', async () => {
  const bench = await readyBench(3);
  const doris = await bench.add('doris');
  doris.machine.habits.startMs = 60_000;
  await bench.until(() => doris.machine.life !== undefined, 'its k3s to start');
  const [first] = bench.having('coordinator');
  const gone = bench.node(first ?? '');
  bench.lose(gone);
  await bench.until(() => bench.report(doris, 'agent')?.state === 'ready', 'the agent to be ready', 400);
});

test('after a restart of node-agent, a refused k3s agent is admitted again', async () => {
  const bench = await readyBench(2);
  const borea = bench.node('borea');
  bench.k3s.kill(borea.machine);
  bench.k3s.kube.passwords.set('borea', 'of somebody else');
  await bench.round();
  await bench.rounds(2);
  await bench.restartAgent(borea);
  await bench.settle();
  assert.deepEqual(bench.readyNodes(), ['atlas', 'borea']);
});

test('if somebody deletes a Kubernetes node, k3s restarts and registers the node again', async () => {
  const bench = await readyBench(4);
  for (const name of ['doris', 'atlas', 'borea']) {
    // k3s also removes a deleted server from etcd, but a server cannot remove itself.
    if (name === 'atlas') bench.k3s.kube.deleteNode(name);
    else bench.k3s.deleteNode(name);
    await bench.rounds(2);
    await bench.settle();
    assert.ok(bench.readyNodes().includes(name), name);
  }
});

test('when the settings change, the servers restart one after another', async () => {
  const bench = await readyBench(4);
  await bench.rounds(10);
  const before = bench.pids();
  bench.configure({ tlsSans: ['api.lab.example'] });
  let least = 3;
  for (let round = 0; round < 60; round++) {
    await bench.round();
    const up = bench.nodes.filter(({ machine }) => machine.life?.kind === 'server').length;
    least = Math.min(least, up);
  }
  await bench.settle();
  assert.ok(least >= 2, `${least} servers at one time`);
  for (const name of all) {
    const node = bench.node(name);
    assert.ok(!before.includes(node.machine.life?.pid), `${name} was restarted`);
    assert.match(node.machine.host.text(files.config), /api\.lab\.example/);
    assert.equal(bench.report(node, 'server')?.settingsVersion, bench.change.settings?.k3s?.version);
  }
  assert.ok(before.includes(bench.node('doris').machine.life?.pid), 'an agent does not have these settings');
});

test('tags and taints reach the nodes without a restart', async () => {
  const bench = await readyBench(4);
  await bench.rounds(10);
  const before = bench.pids();
  for (const node of bench.nodes) node.tags = { rack: 'r1' };
  bench.configure({
    taints: [{ tags: { rack: 'r1' }, key: 'site.example/rack', value: '1', effect: 'NoSchedule' }],
  });
  await bench.rounds(20);
  await bench.settle();
  for (const node of bench.k3s.kube.nodes.values()) {
    assert.equal(node.labels['tag.clusteros.io/rack'], 'r1');
    assert.deepEqual(node.taints, [{ key: 'site.example/rack', value: '1', effect: 'NoSchedule' }]);
  }
  assert.deepEqual(bench.pids(), before);
});

test('an excluded server or agent leaves Kubernetes, and can come back', async () => {
  for (const name of ['doris', 'borea']) {
    const bench = await readyBench(4);
    bench.configure({ roles: { [name]: 'none' } });
    await bench.rounds(5);
    await bench.settle();
    await bench.rounds(60);
    const { machine } = bench.node(name);
    assert.ok(!bench.readyNodes().includes(name) && !bench.k3s.kube.nodes.has(name), `${name} is gone`);
    assert.equal(machine.life, undefined);
    assert.equal(machine.host.text(files.config), '');
    assert.ok(bench.k3s.etcd.of(name) === undefined);
    assert.equal(bench.k3s.etcd.voters.length, 3, 'three servers still, or again');
    bench.configure({});
    await bench.rounds(5);
    await bench.settle();
    assert.ok(bench.readyNodes().includes(name), `${name} is back`);
  }
});

test('a server that leaves its role is not admitted again when k3s exits after its removal from etcd', async () => {
  const bench = await readyBench(3);
  bench.configure({ servers: 1 });
  await bench.rounds(5);
  await bench.settle();
  assert.deepEqual([bench.having('server'), bench.having('agent')], [['atlas'], ['borea', 'ceres']]);
  assert.equal(bench.k3s.etcd.members.length, 1);
  assert.deepEqual(bench.readyNodes(), all);
  assert.equal(bench.keptDatastores(bench.node('ceres')), 1, 'its datastore is moved aside, not deleted');
});

test('a removed server is replaced after its removal from etcd', async () => {
  const bench = await readyBench(4);
  const borea = bench.node('borea');
  bench.k3s.powerOff(borea.machine);
  bench.remove(borea);
  await bench.until(() => bench.having('server').length === 3, 'a third server', 400);
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'ceres', 'doris']);
  assert.deepEqual(bench.readyNodes(), ['atlas', 'ceres', 'doris']);
  assert.equal(bench.k3s.etcd.voters.length, 3);
  assert.ok(!bench.k3s.kube.nodes.has('borea'));
});

test('a coordinator that somebody removed from etcd is admitted again by the next coordinator', async () => {
  const bench = await readyBench(3);
  const [name = ''] = bench.having('coordinator');
  bench.k3s.deleteNode(name);
  const { host } = bench.node(name).machine;
  // k3s finds this file when it starts again.
  host.put(files.tombstone, 'removed');
  await bench.until(() => bench.having('coordinator')[0] !== name, 'another coordinator', 60);
  await bench.settle();
  assert.equal(bench.k3s.etcd.voters.length, 3);
  assert.deepEqual(bench.readyNodes(), all);
});

for (const ends of [false, true])
  test(`the only server resets etcd to its new address and keeps a copy of the datastore (k3s ${ends ? 'exits' : 'keeps running'})`, async () => {
    const bench = await readyBench(2);
    const atlas = bench.node('atlas');
    const { habits, host } = atlas.machine;
    const k3s = host.programs.get('k3s');
    bench.k3s.readdress(atlas.machine, newAddress);
    if (ends) {
      const line = 'level=fatal msg="this server is a not a member of the etcd cluster. Found [a]"';
      habits.failure = { line, ends };
      bench.k3s.kill(atlas.machine);
    }
    let isFull = true;
    host.programs.set('k3s', (args, ...rest) => {
      if (args[1] !== '--cluster-reset') return k3s?.(args, ...rest) ?? {};
      habits.failure = undefined;
      if (!isFull) return k3s?.(args, ...rest) ?? {};
      bench.k3s.resets.push('failed');
      return { exitCode: 1, stderr: 'level=fatal msg="no space left on device"' };
    });
    await bench.rounds(300);
    const tries = bench.k3s.resets.length;
    assert.ok(tries >= 2 && tries <= 9, `${tries} tries in ten minutes`);
    isFull = false;
    await bench.settle();
    assert.deepEqual(bench.k3s.resets.slice(tries), ['atlas']);
    assert.equal(bench.keptDatastores(atlas), 1, 'not one for each try');
    assert.deepEqual(
      bench.k3s.etcd.members.map(({ ip }) => ip),
      [newAddress],
    );
    assert.deepEqual(bench.readyNodes(), ['atlas', 'borea']);
    assert.deepEqual(bench.k3s.founders, ['atlas']);
  });

for (const name of ['borea', 'atlas'])
  test(`if one of three servers gets a new address, it is removed and joins again, while etcd keeps its majority (${name})`, async () => {
    const bench = await readyBench(3);
    bench.k3s.readdress(bench.node(name).machine, newAddress);
    let least = 3;
    for (let round = 0; round < 300; round++) {
      await bench.round();
      least = Math.min(least, bench.nodes.filter(({ machine }) => bench.k3s.isUp(machine)).length);
    }
    await bench.settle();
    assert.ok(least >= 2, `${least} servers at one time`);
    assert.deepEqual(bench.k3s.resets, []);
    assert.equal(bench.k3s.etcd.voters.length, 3);
    assert.ok(bench.k3s.etcd.voters.some(({ ip }) => ip === newAddress));
    assert.deepEqual(bench.readyNodes(), all);
    assert.equal(bench.keptDatastores(bench.node(name)), 1);
  });
