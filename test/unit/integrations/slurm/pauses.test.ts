// The controller is paused instead of killed, and its role moves late.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { openLease } from '../../model/views.ts';
import { request } from '../../reconcile/requests.ts';
import { type Bench, type Node, readyCluster, reportOf } from './bench.ts';

const expired = { ...openLease, leftMs: () => 0 };
const isPaused = ({ host }: Node) => host.files.has(`/proc/${host.pidOf('slurmctld')}/stat`);
const renew = (bench: Bench, { slurm, host }: Node) =>
  slurm.exclusiveRole?.renew(host, () => 1000, bench.controller?.token ?? 0);

/** Records the signals that slurmctld receives. */
function signalsTo({ host }: Node): readonly string[] {
  const [signals, pid, signal] = [[] as string[], host.pidOf('slurmctld'), host.signal.bind(host)];
  host.signal = (to, name) => {
    if (to === pid) signals.push(name);
    return signal(to, name);
  };
  return signals;
}

test('a new agent continues the slurmctld that was paused when its lease expired', async () => {
  const { bench, a } = await readyCluster();
  const pid = a.host.pidOf('slurmctld');
  await a.slurm.exclusiveRole?.pause(a.host);
  bench.roleLease = expired;
  a.slurm = bench.agentOn(a.id, a.host);
  await bench.pass(a);
  assert.ok(isPaused(a));
  assert.match(reportText(reportOf(a, 'controller')), /^slurmctld is paused/);
  bench.roleLease = openLease;
  await renew(bench, a);
  await bench.settle(a);
  assert.deepEqual(
    [a.host.pidOf('slurmctld'), isPaused(a), reportOf(a, 'controller').state],
    [pid, false, 'ready'],
  );
});

test('the role of a silent controller moves only after the failover delay', async () => {
  const { bench, a, b } = await readyCluster();
  bench.away.add(a.id);
  const holderAfter = (awayMs: number) => {
    bench.awayMs = awayMs;
    bench.decide(b);
    return bench.controller?.node;
  };
  assert.equal(holderAfter(29_999), a.id);
  bench.settings = {
    slurm: { version: 1, settings: { partitions: [{ name: 'main', default: true }], failoverSeconds: 60 } },
  };
  assert.equal(holderAfter(59_999), a.id);
  assert.equal(holderAfter(60_000), b.id);
});

test('a controller that is reachable but gets no lease loses its role after the failover delay', async () => {
  const { bench, a, b } = await readyCluster();
  const holderAt = async (nowMs: number) => {
    bench.roleLease = { ...expired, knownForMs: () => nowMs };
    await bench.pass(a);
    bench.decide(b);
    return bench.controller?.node;
  };
  assert.deepEqual([await holderAt(0), await holderAt(29_000), await holderAt(30_000)], [a.id, a.id, b.id]);
});

test('a paused controller is killed, and never continues, if its successor has started', async () => {
  const { bench, a, b } = await readyCluster();
  await a.slurm.exclusiveRole?.pause(a.host);
  bench.away.add(a.id);
  await bench.settle(b);
  assert.ok(b.host.runs('slurmctld'));
  const signals = signalsTo(a);
  bench.away.clear();
  await bench.pass(a);
  assert.deepEqual([signals, a.host.runs('slurmctld')], [['SIGTERM', 'SIGKILL'], false]);
});

test('a successor that has not started lends its lease, and does not start while the loan lasts', async () => {
  const { bench, a, b } = await readyCluster();
  await a.slurm.exclusiveRole?.pause(a.host);
  const token = bench.controller?.token ?? assert.fail();
  bench.move(b);
  let nowMs = 29_900;
  bench.roleLease = { ...openLease, knownForMs: () => nowMs };
  await bench.pass(b);
  const lend = (to = token) => request(b.slurm, b.host, 'slurm.lendLease', { token: to }, a.id);
  assert.deepEqual([await lend(), await lend(1)], [1000, 'refused']);
  nowMs = 31_000;
  await bench.pass(b);
  assert.ok(!b.host.runs('slurmctld'));
  nowMs = 31_400;
  await bench.pass(b);
  assert.deepEqual([b.host.runs('slurmctld'), await lend()], [true, 'refused']);
});

test('a new controller waits for a live member that does not say which copy it has', async () => {
  const { bench, a, b, c } = await readyCluster();
  bench.away.add(a.id);
  bench.copies.silent = [c.id];
  bench.roleLease = { ...openLease, knownForMs: () => 10_000 };
  await bench.settle(b);
  assert.equal(faultOf(reportOf(b, 'controller')) ?? '', 'newer-copy');
  bench.copies.silent = [];
  await bench.settle(b);
  assert.equal(reportOf(b, 'controller').state, 'ready');
});

test('a new agent restarts slurmctld if SLURM was upgraded meanwhile', async () => {
  const { bench, a } = await readyCluster();
  const pid = a.host.pidOf('slurmctld');
  a.facts = { ...a.facts, versions: { slurm: '22.05.9' } };
  await bench.settle(a);
  assert.ok(a.host.runs('slurmctld') && a.host.pidOf('slurmctld') !== pid);
});

test('a pass does not keep asking the controller at an address that the machine has lost', async () => {
  const { bench, a } = await readyCluster();
  let queries = 0;
  a.host.programs.set('squeue', () => {
    queries += 1;
    return { exitCode: -1 };
  });
  a.host.interfaces.clear();
  a.host.interfaces.set('100.64.0.99', 'tailscale0');
  await bench.pass(a);
  assert.match(reportText(reportOf(a, 'controller')), /waiting for the address/);
  assert.ok(queries < 5, `${queries} queries`);
});
