// Tests the recovery of the datastore on one server. No other server may run during the recovery. If the recovery fails, the other servers
// keep their roles. After a crash, the recovery continues.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { files, folders } from '../../../../src/integrations/k3s/names.ts';
import { reportText } from '../../../../src/model/report.ts';
import { type K3sBench, type Node, readyBench } from './bench.ts';

/** Creates a cluster that has lost two of its three servers, so etcd has no majority. */
async function withoutMajority(): Promise<{ readonly bench: K3sBench; readonly chosen: Node }> {
  const bench = await readyBench(4);
  for (const name of ['borea', 'ceres']) bench.lose(bench.node(name));
  await bench.rounds(5);
  return { bench, chosen: bench.node('atlas') };
}

test('after the loss of two of three servers, the third server resets its datastore and keeps a copy, and the lost servers join again when they return', async () => {
  const { bench, chosen } = await withoutMajority();
  const id = bench.recover(chosen);
  await bench.untilDone(id);
  assert.deepEqual(bench.k3s.resets, ['atlas']);
  assert.equal(bench.keptDatastores(chosen, `recovery-${id}`), 1);
  assert.deepEqual(bench.having('coordinator'), ['atlas']);
  bench.returnAll();
  await bench.settle();
  assert.equal(bench.k3s.etcd.voters.length, 3);
  assert.equal(bench.readyNodes().length, 4);
  assert.deepEqual(bench.k3s.founders, ['atlas']);
  for (const name of ['borea', 'ceres'])
    assert.ok(bench.keptDatastores(bench.node(name)) >= 1, `the old datastore of ${name} is kept`);
});

test('all reachable servers, including suspect ones, stop before the datastore is reset', async () => {
  const bench = await readyBench(3);
  const chosen = bench.node('atlas');
  const borea = bench.node('borea');
  borea.machine.habits.hangs = true;
  borea.state = 'suspect';
  bench.recover(chosen);
  await bench.rounds(10);
  assert.deepEqual(bench.k3s.resets, []);
  assert.match(reportText(chosen.reports.find(({ role }) => role === 'server')), /waiting for.*borea/);
  borea.machine.habits.hangs = false;
  borea.state = 'alive';
  await bench.settle();
  assert.deepEqual(bench.k3s.resets, ['atlas']);
  assert.equal(bench.k3s.etcd.voters.length, 3);
});

test('a recovery fails without a datastore or a snapshot of this cluster, and the other servers keep their roles', async () => {
  for (const [why, snapshot, harm] of [
    ['no-snapshot', 'of-nobody', () => {}],
    [
      'snapshot-of-other-cluster',
      'other',
      (_: K3sBench, { machine }: Node) => machine.host.put(`${folders.snapshots}/other`, 'foreign'),
    ],
    ['no-datastore', '', (bench: K3sBench, node: Node) => bench.k3s.wipe(node.machine)],
  ] as const) {
    const bench = await readyBench(3);
    const chosen = bench.node('ceres');
    harm(bench, chosen);
    const id = bench.recover(chosen, snapshot || undefined);
    await bench.until(() => bench.operation(id)?.outcome !== 'running', 'the recovery to end', 20);
    assert.equal(bench.operation(id)?.outcome, 'failed');
    assert.equal(bench.operation(id)?.reason, why);
    assert.deepEqual(bench.k3s.resets, []);
    await bench.settle();
    assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'ceres']);
    assert.equal(bench.keptDatastores(bench.node('atlas')), 0, 'the datastores of the others were not moved');
  }
});

test('a failed reset is retried with increasing delays until the operator chooses another snapshot, and only one copy of the datastore is kept', async () => {
  const { bench, chosen } = await withoutMajority();
  const { host } = chosen.machine;
  host.put(`${folders.snapshots}/torn`, 'torn');
  host.put(`${folders.snapshots}/whole`, 'good');
  const first = bench.recover(chosen, 'torn');
  await bench.rounds(60);
  assert.ok(bench.k3s.resets.length >= 3 && bench.k3s.resets.length <= 7, `${bench.k3s.resets.length} tries`);
  assert.equal(bench.keptDatastores(chosen, 'recovery-'), 1);
  assert.match(reportText(chosen.reports.find(({ state }) => state === 'failing')), /cannot be read/);
  const second = bench.recover(chosen, 'whole');
  await bench.untilDone(second);
  assert.equal(bench.operation(first)?.reason, 'superseded');
  assert.match(bench.k3s.resets.at(-1) ?? '', /snapshots\/whole$/);
});

test('after the loss of all datastores, the cluster can be restored from a snapshot', async () => {
  const bench = await readyBench(3);
  for (const { machine } of bench.nodes) bench.k3s.wipe(machine);
  const chosen = bench.node('borea');
  chosen.machine.host.put(`${folders.snapshots}/whole`, 'good');
  const id = bench.recover(chosen, 'whole');
  await bench.untilDone(id);
  await bench.settle();
  assert.deepEqual(bench.k3s.resets.length, 1);
  assert.equal(bench.k3s.etcd.voters.length, 3);
});

test('the recovery continues if the agent of the chosen server dies after any of the steps', async () => {
  for (let effect = 1; effect < 12; effect++) {
    const { bench, chosen } = await withoutMajority();
    const id = bench.recover(chosen);
    const { host } = chosen.machine;
    let left = effect;
    const dies = () => {
      left -= 1;
      if (left === 0) throw new Error('the agent dies');
    };
    const { writeFile, rename, run } = host;
    host.writeFile = async (...args) => {
      await writeFile.apply(host, args);
      dies();
    };
    host.rename = async (...args) => {
      await rename.apply(host, args);
      dies();
    };
    host.run = async (...args) => {
      const outcome = await run.apply(host, args);
      dies();
      return outcome;
    };
    for (let round = 0; round < 60 && left > 0; round++) await bench.round().catch(() => {});
    Object.assign(host, { writeFile, rename, run });
    await bench.restartAgent(chosen);
    await bench.untilDone(id);
    assert.equal(bench.keptDatastores(chosen, `recovery-${id}`), 1);
    assert.deepEqual(bench.k3s.faults, []);
  }
});

test('an operator can choose another server if the chosen server dies before the other servers have stopped', async () => {
  const bench = await readyBench(3);
  const [first, second] = [bench.node('borea'), bench.node('ceres')];
  bench.lose(first);
  const lost = bench.recover(first);
  await bench.rounds(5);
  assert.deepEqual(bench.having('server'), ['atlas', 'borea', 'ceres']);
  const id = bench.recover(second);
  await bench.untilDone(id);
  assert.equal(bench.operation(lost)?.reason, 'superseded');
  bench.returnAll();
  await bench.settle();
  assert.equal(bench.k3s.etcd.voters.length, 3);
});

test('a snapshot can be restored after a reset that left k3s unable to start', async () => {
  const { bench, chosen } = await withoutMajority();
  const { habits, host } = chosen.machine;
  habits.failure = { line: 'level=fatal msg="something in what is stored"', ends: true };
  const first = bench.recover(chosen);
  await bench.rounds(30);
  assert.equal(bench.operation(first)?.outcome, 'running');
  host.put(`${folders.snapshots}/whole`, 'good');
  const second = bench.recover(chosen, 'whole');
  await bench.until(() => bench.k3s.resets.length === 2, 'a second reset');
  assert.match(bench.k3s.resets.at(-1) ?? '', /snapshots\/whole$/);
  habits.failure = undefined;
  await bench.untilDone(second);
});

test('after a restore, k3s runs with the latest settings, including changes made during the restore', async () => {
  const { bench, chosen } = await withoutMajority();
  const { host } = chosen.machine;
  host.put(`${folders.snapshots}/whole`, 'good');
  const id = bench.recover(chosen, 'whole');
  await bench.round();
  bench.configure({ disable: [], tlsSans: ['api.lab'] });
  await bench.untilDone(id);
  bench.returnAll();
  await bench.settle();
  for (const { name, machine } of bench.nodes.filter(each => bench.having('server').includes(each.name))) {
    assert.deepEqual(machine.life?.config.disable, [], name);
    assert.deepEqual(machine.life?.config['tls-san'], [machine.ip, name, 'api.lab']);
  }
  assert.equal(bench.report(chosen, 'server')?.settingsVersion, bench.change.settings?.k3s?.version);
});

test('after a recovery, only root can read the token, and kubectl can still read the settings', async () => {
  const { bench, chosen } = await withoutMajority();
  const id = bench.recover(chosen);
  await bench.untilDone(id);
  const modes = [files.serverToken, files.config].map(path => chosen.machine.host.files.get(path)?.mode);
  assert.deepEqual(modes, [0o600, 0o644]);
  bench.k3s.check(bench.reported);
});
