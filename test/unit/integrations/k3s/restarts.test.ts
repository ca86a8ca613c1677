// Tests when a running k3s is restarted or admitted again. This must happen only when necessary, because it interrupts connections or pods.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  healthyAfterMs,
  restartFirstMs,
  restartMaxMs,
  settleMs,
} from '../../../../src/integrations/k3s/limits.ts';
import { Restarts } from '../../../../src/integrations/k3s/node/restarts.ts';
import { isRunning } from '../../../../src/integrations/k3s/node/service-unit.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { type K3sBench, readyBench } from './bench.ts';
import { logOf } from './memory-unit.ts';

const flannel = '/sys/class/net/flannel.1';
/** Creates a cluster with a k3s version that can lose flannel's interface. At first, all machines have the interface. */
async function losingBench(count: number): Promise<K3sBench> {
  const bench = await readyBench(count);
  for (const node of bench.nodes) {
    node.facts = { versions: { k3s: 'v1.34.3' } };
    node.machine.host.put(flannel, '');
  }
  await bench.rounds(100);
  return bench;
}
const starts = (bench: K3sBench) => bench.nodes.map(node => bench.starts(node));

test("after a start, k3s has some time to create flannel's interface and to register its node", async () => {
  const bench = await losingBench(4);
  for (const name of ['borea', 'doris']) {
    const { machine } = bench.node(name);
    bench.k3s.kill(machine);
    machine.host.files.delete(flannel);
    await bench.until(() => machine.life !== undefined, 'its k3s to start');
    const { pid } = machine.life ?? {};
    await bench.rounds(40);
    assert.equal(machine.life?.pid, pid, `${name} keeps running`);
    machine.host.put(flannel, '');
    await bench.rounds(100);
    assert.equal(machine.life?.pid, pid);
  }
  const doris = bench.node('doris');
  bench.k3s.kill(doris.machine);
  bench.k3s.kube.deleteNode('doris');
  const line = 'E1127 06:00:00.000000  101 kubelet.go:1] "Error" err="node \\"doris\\" not found"';
  doris.machine.habits.failure = { line, ends: false };
  await bench.until(() => doris.machine.life !== undefined, 'its k3s to start');
  const { pid } = doris.machine.life ?? {};
  await bench.rounds(40);
  assert.equal(doris.machine.life?.pid, pid, 'every kubelet logs this until it has registered');
});

test('on a slow machine, flannel may take minutes to create its interface', async () => {
  const bench = await losingBench(4);
  const { machine } = bench.node('doris');
  bench.k3s.kill(machine);
  machine.host.files.delete(flannel);
  await bench.until(() => machine.life !== undefined, 'its k3s to start');
  const { pid } = machine.life ?? {};
  const startedAtMs = bench.wallMs;
  while (bench.wallMs < startedAtMs + 240_000) await bench.round();
  assert.equal(machine.life?.pid, pid, 'k3s still has time');
  while (bench.wallMs < startedAtMs + 480_000) await bench.round();
  assert.notEqual(machine.life?.pid, pid, 'k3s was restarted');
});

test("k3s may need more than five minutes to become ready, and creates flannel's interface only after that", async () => {
  const bench = await losingBench(4);
  for (const name of ['borea', 'doris']) {
    const { machine } = bench.node(name);
    bench.k3s.kill(machine);
    machine.host.files.delete(flannel);
    machine.habits.readyMs = 600_000;
    await bench.until(() => machine.life !== undefined, 'its k3s to start');
    const { pid } = machine.life ?? {};
    const startedAtMs = bench.wallMs;
    while (bench.wallMs < startedAtMs + 660_000) await bench.round();
    assert.equal(machine.life?.pid, pid, `${name} keeps running`);
    machine.host.put(flannel, '');
    machine.habits.readyMs = 2000;
  }
});

test("if all servers have lost flannel's interface, they restart one after another, and only once", async () => {
  const bench = await losingBench(3);
  const before = bench.pids();
  for (const { machine } of bench.nodes) machine.host.files.delete(flannel);
  let least = 3;
  const startsBefore = starts(bench);
  for (let round = 0; round < 200; round++) {
    await bench.round();
    least = Math.min(least, bench.nodes.filter(({ machine }) => bench.k3s.isUp(machine)).length);
    for (const [i, { machine }] of bench.nodes.entries())
      if (machine.life && machine.life.pid !== before[i]) machine.host.put(flannel, '');
  }
  assert.ok(least >= 2, `${least} servers at one time`);
  assert.ok(bench.pids().every((pid, i) => pid !== before[i]));
  assert.deepEqual(
    starts(bench),
    startsBefore.map(each => each + 1),
    'once each',
  );
});

test("k3s restarts only once if this does not restore flannel's interface", async () => {
  const bench = await losingBench(4);
  const before = starts(bench);
  for (const { machine } of bench.nodes) machine.host.files.delete(flannel);
  await bench.minutes(30);
  assert.deepEqual(
    starts(bench),
    before.map(each => each + 1),
  );
});

test('a node stays in the cluster if a registry refuses an image', async () => {
  const bench = await readyBench(4);
  const doris = bench.node('doris');
  const uid = bench.k3s.kube.nodes.get('doris')?.uid;
  const refused = 'failed to pull image \\"registry.example/a:1\\": unexpected status: 401 Unauthorized';
  doris.machine.habits.failure = { line: `level=error msg="${refused}"`, ends: false };
  await bench.rounds(40);
  bench.k3s.kill(doris.machine);
  await bench.rounds(10);
  doris.machine.habits.failure = undefined;
  await bench.settle();
  assert.equal(bench.k3s.kube.nodes.get('doris')?.uid, uid);
});

test('a folder that cannot be renamed is reported, and does not stop the agent', async () => {
  const bench = await readyBench(4);
  const borea = bench.node('borea');
  const { host } = borea.machine;
  const { rename } = host;
  // The rename fails like this when the datastore is a mount point.
  host.rename = async from => {
    throw new Error(`EBUSY: resource busy, rename '${from}'`);
  };
  bench.configure({ roles: { borea: 'none' } });
  await bench.rounds(30);
  const [report] = borea.reports;
  assert.equal(report?.state, 'failing');
  assert.match(reportText(report), /EBUSY.*server\/db/);
  host.rename = rename.bind(host);
  await bench.settle();
  assert.deepEqual(bench.having('server'), ['atlas', 'ceres', 'doris']);
});

test('the delays between starts double up to a maximum, unless the settings change, the cause is fixed, or k3s has run for long', () => {
  const restarts = new Restarts();
  let nowMs = 1_000_000;
  const waits: number[] = [];
  for (let i = 0; i < 9; i++) {
    waits.push(restarts.waitMs({ key: 'key', nowMs }));
    nowMs += waits.at(-1) ?? 0;
    restarts.started({ key: 'key', nowMs });
  }
  assert.deepEqual(waits.slice(0, 4), [0, restartFirstMs, 2 * restartFirstMs, 4 * restartFirstMs]);
  assert.equal(waits.at(-1), restartMaxMs);
  assert.equal(restarts.waitMs({ key: 'another', nowMs }), 0);
  restarts.fixed();
  assert.equal(restarts.waitMs({ key: 'key', nowMs }), 0);
  restarts.started({ key: 'key', nowMs });
  assert.equal(restarts.waitMs({ key: 'key', nowMs }), restartMaxMs, 'the fix did not help');
  nowMs += healthyAfterMs + 1;
  restarts.started({ key: 'key', nowMs });
  assert.equal(restarts.waitMs({ key: 'key', nowMs }), restartFirstMs);
});

test('a kubelet has the whole time to register its node, however late k3s starts it', () => {
  const restarts = new Restarts();
  const lacksNodeAt = (nowMs: number) =>
    restarts.lacksNode({ running: true, key: 'key', output: 'node "atlas" not found', nowMs });
  for (const startMs of [0, 10 * settleMs]) {
    restarts.started({ key: 'key', nowMs: startMs });
    const kubeletMs = startMs + 2 * settleMs;
    assert.deepEqual(
      [0, settleMs - 1, settleMs].map(ms => lacksNodeAt(kubeletMs + ms)),
      [false, false, true],
    );
  }
  restarts.started({ key: 'key', nowMs: 20 * settleMs });
  restarts.ready(21 * settleMs);
  assert.ok(lacksNodeAt(22 * settleMs), 'a node that was ready has been deleted');
});

test('no start waits for longer than the maximum delay', () => {
  fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: 1e7 }), { maxLength: 20 }), steps => {
      const restarts = new Restarts();
      const life = { key: 'key', nowMs: 1e9 };
      for (const step of steps) {
        life.nowMs += step;
        const waitMs = restarts.waitMs(life);
        assert.ok(waitMs >= 0 && waitMs <= restartMaxMs);
        if (waitMs === 0) restarts.started(life);
      }
    }),
  );
});

test('a k3s that keeps failing is restarted with increasing delays, but a k3s that cannot start is restarted only after a change', async () => {
  const bench = await readyBench(4);
  const doris = bench.node('doris');
  const startsWhileFailing = async (line: string, ends: boolean) => {
    doris.machine.habits.failure = { line, ends };
    bench.k3s.kill(doris.machine);
    const before = bench.starts(doris);
    await bench.minutes(30);
    doris.machine.habits.failure = undefined;
    return bench.starts(doris) - before;
  };
  const often = await startsWhileFailing('level=fatal msg="something new"', true);
  assert.ok(often >= 8 && often <= 13, `${often} starts in half an hour`);
  await bench.settle();
  // The coordinator admits the node again and again, but this does not help.
  const refused = 'level=info msg="server is not ready: Node password rejected, duplicate hostname"';
  const admitted = await startsWhileFailing(refused, false);
  assert.ok(admitted <= 13, `${admitted} starts in half an hour`);
  await bench.settle();
  const once = await startsWhileFailing('level=fatal msg="invalid token format"', true);
  assert.ok(once <= 2, `${once} starts of what cannot start`);
  await bench.rounds(5);
  assert.equal(faultOf(bench.report(doris, 'agent')) ?? '', 'token-malformed', 'nothing has changed since');
  await bench.restartAgent(doris);
  await bench.settle();
});

test('after k3s has exited, the report names the step that failed', async () => {
  const bench = await readyBench(3);
  for (const [name, role] of [
    ['doris', 'agent'],
    ['ceres', 'server'],
  ] as const) {
    const node = name === 'doris' ? await bench.add(name) : bench.node(name);
    const line = 'time="x" level=fatal msg="listen tcp :10250: bind: address already in use"';
    node.machine.habits.failure = { line, ends: true };
    if (node.machine.life) bench.k3s.kill(node.machine);
    await bench.until(() => (faultOf(bench.report(node, role)) ?? '') === 'k3s-port-in-use', 'k3s to exit');
    assert.equal(bench.report(node, role)?.step, 'start');
  }
});

for (const [what, bookedMib, restarts] of [
  ['pods that fit cost one restart', 512, 1],
  ['pods that outlive the restart cost exactly one more', 6144, 2],
] as const)
  test(`after a new share, ${what}`, async () => {
    const bench = await readyBench(4);
    const expected = starts(bench).map(count => count + restarts);
    bench.k3s.kube.bookedMib = bookedMib;
    for (const node of bench.nodes) node.facts = { cores: 4, memoryMib: 4096 };
    await bench.minutes(17);
    assert.deepEqual(starts(bench), expected);
  });

test('a k3s that is newer than the servers does not start, even while no server is known to be ready', async () => {
  const bench = await readyBench(4);
  const doris = bench.node('doris');
  const servers = bench.nodes.filter(node => node !== doris);
  for (const node of servers) {
    node.facts = { versions: { k3s: 'v1.34.9' } };
    node.state = 'dead';
  }
  doris.facts = { versions: { k3s: 'v1.35.1' } };
  const before = bench.starts(doris);
  bench.k3s.kill(doris.machine);
  await bench.rounds(100);
  assert.deepEqual(bench.starts(doris), before);
  doris.facts = { versions: { k3s: 'v1.34.9' } };
  await bench.until(() => doris.machine.life !== undefined, 'a compatible k3s to start without a server');
});

test('a start that waits in the queue of systemd is no exit, and neither is a systemd that does not answer', async () => {
  const host = new MemoryHost();
  const answers = { ActiveState: 'inactive', Job: '812' };
  host.programs.set('systemctl', args => ({
    stdout: args.includes('--property=Job') ? answers.Job : answers.ActiveState,
  }));
  assert.equal(await isRunning(host, 'server'), true);
  answers.Job = '';
  assert.equal(await isRunning(host, 'server'), false);
  host.programs.set('systemctl', () => ({ exitCode: -1, hasTimedOut: true }));
  await assert.rejects(isRunning(host, 'server'), { reason: 'systemd-slow' });
});

test('a kubelet in a crash loop is named, also while k3s starts again', async () => {
  const bench = await readyBench(3);
  const node = await bench.add('doris');
  const line =
    'level=fatal msg="Shutdown request received: kubelet exited: failed to run Kubelet: running with swap on"';
  node.machine.habits.failure = { line, ends: true };
  await bench.rounds(60);
  for (let round = 0; round < 100; round++) {
    await bench.rounds(1);
    assert.match(reportText(bench.report(node, 'agent')), /the kubelet does not start .*swap on/);
  }
});

test('network policies that do not load are a warning', async () => {
  const bench = await readyBench(1);
  const node = bench.node('atlas');
  node.machine.host.put(
    logOf('server'),
    'time="2026-12-20T03:13:51Z" level=warning msg="Skipping network policy controller start, ipset unavailable"\n',
  );
  await bench.until(() => faultOf(bench.report(node, 'server')) === 'policies-off', 'the warning');
  assert.equal(bench.report(node, 'server')?.state, 'ready');
});
