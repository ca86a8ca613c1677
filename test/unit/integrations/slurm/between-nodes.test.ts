// Tests that a worker detects and reports problems between itself and the controller, on two fake machines.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { answerRequest } from '../../../../src/reconcile/counterparts.ts';
import type { MemoryHost } from '../../host/memory-host.ts';
import { said, shown } from '../../model/views.ts';
import { Bench, reportOf } from './bench.ts';

/** atlas runs slurmctld and slurmd. borea runs only slurmd. `pass` lets some time pass, and then runs a pass on both machines. */
async function readyPair() {
  const bench = new Bench();
  const [atlas, borea] = [await bench.add('atlas'), await bench.add('borea')];
  bench.secrets.set('slurm/munge.key', new Uint8Array(1024).fill(7));
  await bench.settle(atlas);
  const worker = () => reportOf(borea, 'worker');
  assert.deepEqual([reportOf(atlas, 'worker').state, worker().state], ['ready', 'ready']);
  bench.questions.length = 0;
  const pass = async (laterMs = 0) => {
    bench.wallMs += laterMs;
    await bench.pass(atlas, borea);
  };
  return { bench, atlas, borea, pass, worker };
}

const aMinute = 61_000;

/** Restarts munged with a different key than the one on the disk. */
function startMungedWith(host: MemoryHost, key: number): void {
  host.kill('munged');
  host.mungedKey = new Uint8Array(1024).fill(key);
  host.startProcess('munged', '/run/munge/munged.pid');
}

test('a worker reports how far its clock is off, and keeps this text while the difference hardly changes', async () => {
  const { bench, atlas, borea, pass, worker } = await readyPair();
  const checks = () => bench.questions.filter(question => question === 'slurm.credential').length;
  borea.host.clockAheadS = 600;
  await pass();
  const report = worker();
  assert.deepEqual([report.state, faultOf(report) ?? ''], ['failing', 'clock-skew']);
  assert.match(
    reportText(report),
    /^the clock on this machine is 10 min ahead of the clock on atlas.*"timedatectl set-ntp true"/,
  );
  assert.equal(reportOf(atlas, 'worker').state, 'ready', 'other workers are not affected');
  borea.host.clockAheadS = 602;
  await pass();
  assert.equal(checks(), 1, 'not in every pass');
  await pass(20_000);
  assert.equal(checks(), 2);
  assert.deepEqual(worker(), report);
  borea.host.clockAheadS = -400;
  await pass(20_000);
  assert.match(reportText(worker()), /^the clock on this machine is 7 min behind the clock on atlas/);
  borea.host.clockAheadS = 0;
  await pass();
  assert.equal(worker().state, 'ready');
});

test("the worker reports that its munged uses the wrong key, and restarts it with the cluster's key", async () => {
  const { borea, pass, worker } = await readyPair();
  startMungedWith(borea.host, 8);
  await pass();
  const { state, reason, detail } = shown(worker());
  assert.deepEqual([state, reason], ['failing', 'munge-key-stale']);
  assert.match(
    detail,
    /is using a different key on this machine than on atlas: the agent is restarting munged$/,
  );
  await pass();
  assert.equal(worker().state, 'ready');
  assert.equal(borea.host.mungedKey?.[0], 7);
});

test("the worker reports that the controller's munged uses the wrong key, and restarts its own munged only once", async () => {
  const { bench, atlas, borea, worker } = await readyPair();
  startMungedWith(atlas.host, 8);
  const starts = () => borea.host.commands.filter(each => each.endsWith('--origin 127.0.0.1')).length;
  const before = starts();
  for (let passes = 0; passes < 4; passes++) {
    bench.wallMs += 20_000;
    await bench.pass(borea);
  }
  assert.equal(starts(), before + 1);
  assert.equal(faultOf(worker()) ?? '', 'munge-key-differs');
  assert.match(
    reportText(worker()),
    /^munged on atlas is not using .*"kill \$\(cat \/run\/munge\/munged\.pid\)" on that machine/,
  );
  bench.isConnected = false;
  await bench.pass(borea);
  bench.wallMs += 20_000;
  await bench.pass(borea);
  assert.equal(
    faultOf(worker()) ?? '',
    'munge-key-rejected',
    "SLURM's own error, if the controller does not answer",
  );
});

test('a node gives other nodes only a credential of an unprivileged user, and rejects unknown questions', async () => {
  const { atlas } = await readyPair();
  const ask = (name: string) =>
    answerRequest(atlas.slurm.requests, atlas.host, { name, json: 'null', asker: 'borea' });
  atlas.host.commands.length = 0;
  await ask('slurm.credential');
  assert.deepEqual(atlas.host.commands, [
    'setpriv --reuid munge --regid munge --clear-groups munge --no-input',
  ]);
  await assert.rejects(ask('the key'), /unknown request "the key"/);
});

test('a worker reports a user who has a different UID on the controller', async () => {
  const { bench, atlas, borea, pass, worker } = await readyPair();
  bench.slurms.uids.push(3001, 3001, 5);
  atlas.host.users.set('alice', 3001);
  borea.host.users.set('alice', 3002).set('bob', 3001);
  await pass();
  assert.equal(faultOf(worker()) ?? '', '', 'at most one check a minute');
  await pass(aMinute);
  assert.deepEqual([worker().state, faultOf(worker()) ?? ''], ['ready', 'uid-differs']);
  assert.equal(
    said(worker().problems?.[0]),
    'SLURM starts jobs by UID, but alice has UID 3001 on atlas and 3002 on borea: run "clusterctl user add" for each of them',
  );
  assert.deepEqual(
    atlas.reports.map(each => faultOf(each) ?? ''),
    ['', ''],
  );
  borea.host.users.delete('alice');
  await pass(aMinute);
  assert.match(reportText(worker()), /alice has UID 3001 on atlas and no UID on borea:/);
  borea.host.users.set('alice', 3001);
  await pass(aMinute);
  assert.equal(faultOf(worker()) ?? '', '');
  assert.doesNotMatch(reportText(worker()), /alice/);
});

test('the controller reports a user that is unknown on its machine, but the workers do not', async () => {
  const { bench, atlas, borea, pass, worker } = await readyPair();
  bench.slurms.uids.push(3001);
  borea.host.users.set('alice', 3001);
  await pass(aMinute);
  const { state, reason, detail } = shown(reportOf(atlas, 'controller'));
  assert.deepEqual([state, reason], ['ready', 'uid-unknown']);
  assert.match(
    detail,
    /^slurmctld will not start jobs for users that do not exist on this machine \(UID 3001\)/,
  );
  assert.equal(faultOf(worker()) ?? '', '');
});

test('a long list of users with different UIDs is shortened, and is kept while the controller does not answer', async () => {
  const { bench, atlas, pass, worker } = await readyPair();
  for (let uid = 3001; uid <= 3009; uid++) {
    bench.slurms.uids.push(uid);
    atlas.host.users.set(`user${uid}`, uid);
  }
  await pass(aMinute);
  const before = worker();
  assert.match(reportText(before), /user3003 has UID .*; and 6 more/);
  bench.isConnected = false;
  await pass(aMinute);
  assert.deepEqual(worker(), before);
});
