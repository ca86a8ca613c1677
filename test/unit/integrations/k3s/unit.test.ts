// Tests k3s as a systemd unit that either ClusterOS or an operator has installed. The agent never waits for systemd, and systemd never
// restarts k3s.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultOf } from '../../../../src/model/report.ts';
import { K3sBench, type Node } from './bench.ts';

const own = '/etc/systemd/system/k3s.service';

/** `calls` has the commands that each machine has run. */
async function withUnits(names: readonly string[]) {
  const bench = new K3sBench();
  const nodes: Node[] = [];
  for (const name of names) nodes.push(await bench.add(name));
  return { bench, nodes, calls: nodes.map(({ machine }) => machine.host.commands) };
}

test('four machines become three servers and an agent', async () => {
  const { bench, nodes, calls } = await withUnits(['atlas', 'borea', 'ceres', 'doris']);
  await bench.settle();
  assert.equal(bench.readyNodes().length, 4);
  const [atlas] = nodes;
  const unit = atlas?.machine.host.text(own) ?? '';
  for (const line of [
    'KillMode=process',
    'Delegate=yes',
    'TimeoutStartSec=0',
    'ExecStart=/usr/sbin/k3s server',
  ])
    assert.ok(unit.includes(`${line}\n`), line);
  assert.match(atlas?.machine.host.text(`${own}.d/10-clusteros.conf`) ?? '', /^Restart=no$/m);
  for (const call of calls.flat().filter(each => /^systemctl (start|stop)/.test(each)))
    assert.match(call, / --no-block /);
  bench.k3s.kill(nodes[3]?.machine ?? assert.fail());
  await bench.settle();
  assert.equal(bench.readyNodes().length, 4);
});

test("an operator's own unit is used, with a drop-in from ClusterOS", async () => {
  const { bench, nodes } = await withUnits(['atlas']);
  const [atlas] = nodes;
  assert.ok(atlas);
  atlas.machine.host.put('/usr/lib/systemd/system/k3s.service', '[Service]\nExecStart=/opt/k3s server\n');
  await bench.settle();
  assert.equal(atlas.machine.host.text(own), '');
  assert.match(atlas.machine.host.text(`${own}.d/10-clusteros.conf`), /Restart=no/);
  await atlas.k3s.withdraw(atlas.machine.host);
  assert.ok(!atlas.machine.host.files.has(`${own}.d/10-clusteros.conf`));
  assert.ok(atlas.machine.host.files.has('/usr/lib/systemd/system/k3s.service'));
});

test('the reason for a failure is read from the journal of the last start', async () => {
  const { bench, nodes } = await withUnits(['atlas', 'borea']);
  await bench.settle();
  const borea = nodes[1] ?? assert.fail();
  borea.machine.habits.failure = {
    line: 'level=fatal msg="unable to find interface tailscale0"',
    ends: true,
  };
  bench.k3s.kill(borea.machine);
  const reason = () => faultOf(bench.report(borea, 'agent')) ?? '';
  await bench.until(() => reason() === 'interface-missing', 'the reason to be reported', 10);
  borea.machine.habits.failure = undefined;
  await bench.settle();
});

test('a removed machine keeps no unit from ClusterOS', async () => {
  const { bench, nodes, calls } = await withUnits(['atlas', 'borea']);
  await bench.settle();
  const borea = nodes[1] ?? assert.fail();
  await borea.k3s.withdraw(borea.machine.host);
  assert.equal(borea.machine.life, undefined);
  assert.deepEqual(
    [...borea.machine.host.files.keys()].filter(path => path.startsWith('/etc/systemd/')),
    [],
  );
  assert.ok(calls[1]?.includes('systemctl daemon-reload'));
});

test("an operator's enabled unit does not start k3s at boot, because only the agent may start it", async () => {
  const { bench, nodes } = await withUnits(['atlas', 'borea']);
  const [atlas, borea] = nodes;
  assert.ok(atlas && borea);
  for (const { machine } of nodes)
    machine.host.put('/usr/lib/systemd/system/k3s.service', '[Service]\nExecStart=/opt/k3s server\n');
  await bench.settle();
  bench.k3s.powerOff(atlas.machine);
  const boots = () => atlas.machine.host.run('systemctl', ['start', 'k3s.service']);
  await boots();
  assert.equal(atlas.machine.life, undefined);
  await bench.until(() => atlas.machine.life !== undefined, 'the agent to start k3s');
  await bench.settle();
  assert.deepEqual(bench.k3s.founders, ['atlas']);
});

test("containers end when a node loses its role, and commands that the agent's unit forbids run in their own units", async () => {
  const { bench, nodes, calls } = await withUnits(['atlas', 'borea']);
  await bench.settle();
  const borea = nodes[1] ?? assert.fail();
  borea.machine.host.programs.set('k3s-killall.sh', () => ({}));
  await borea.k3s.withdraw(borea.machine.host);
  const own = calls[1] ?? [];
  assert.ok(own.includes('systemctl kill --kill-who=all --signal=SIGKILL kubepods.slice'));
  assert.ok(
    own.some(each => /^systemd-run .*--unit=clusteros-k3s-killall .*-- \S+k3s-killall\.sh$/.test(each)),
  );
  const id = bench.recover(nodes[0] ?? assert.fail());
  bench.remove(borea);
  await bench.untilDone(id);
  assert.ok(
    calls[0]?.some(each =>
      /^systemd-run .*--unit=clusteros-k3s-reset .*-- \S+k3s server --cluster-reset$/.test(each),
    ),
  );
});
