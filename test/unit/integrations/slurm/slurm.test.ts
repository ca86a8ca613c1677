// Tests, on fake machines, that SLURM becomes ready in a new cluster, and again after failures.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slurmConfText } from '../../../../src/integrations/slurm/config/slurm-conf.ts';
import { errorFrom, isPermanent } from '../../../../src/integrations/slurm/errors.ts';
import { decideSlurm } from '../../../../src/integrations/slurm/plan/decide.ts';
import type { ServiceReport } from '../../../../src/model/report.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { defaultSettings } from '../../../../src/model/slurm.ts';
import { reconcile } from '../../../../src/reconcile/reconciler.ts';
import { action } from '../../../../src/reconcile/step.ts';
import { openLease, operatorDrain } from '../../model/views.ts';
import { Bench, fencingFile, type Node, readyCluster, reportOf, states } from './bench.ts';

const controllerReady = ['controller ready', 'worker ready'];
const standbyReady = ['standby ready', 'worker ready'];
const stateFolder = '/var/lib/slurm/slurmctld';
const slurmNode = ({ host }: Node, name: string) => host.text(`${stateFolder}/nodes/${name}`);
const failure = (report: ServiceReport) => [report.state, faultOf(report)];

test('three new machines become a SLURM cluster with one controller and three workers', async () => {
  const { bench, a, b, c } = await readyCluster();
  assert.deepEqual([a, b, c].map(states), [controllerReady, standbyReady, standbyReady]);
  assert.equal(bench.assignments.filter(({ role }) => role === 'controller').length, 1);
  const outcomes = bench.operations.map(({ outcome }) => outcome);
  assert.deepEqual(outcomes, ['done', 'done', 'done', 'done']);
  for (const { host } of bench.nodes) {
    const key = host.files.get('/etc/munge/munge.key');
    assert.deepEqual([key?.mode, key?.owner, key?.content.length], [0o400, 'munge', 1024]);
  }
  for (const leader of [b, c])
    assert.deepEqual(decideSlurm(bench.view(leader)), [], 'a new leader repeats no decisions');
});

test('a pass on a healthy machine only runs queries, even after a restart of the agent', async () => {
  const { bench, a } = await readyCluster();
  const processes = [...a.host.processes.keys()];
  for (const agent of [a.slurm, bench.agentOn(a.id, a.host)]) {
    a.host.commands.length = 0;
    a.slurm = agent;
    await agent.pass(a.host, bench.view(a), () => assert.fail('no progress is reported'));
    assert.deepEqual([...a.host.processes.keys()], processes);
    for (const command of a.host.commands)
      assert.match(
        command,
        /^(munge --no-input|squeue --noheader|scontrol (--all )?--oneliner show node|getent passwd|find .* -print0$)/,
      );
  }
});

for (const [title, harm] of [
  ['munged has died', ({ a }) => a.host.kill('munged')],
  ['slurmctld has died', ({ a }) => a.host.kill('slurmctld')],
  ['slurmd has died', ({ a }) => a.host.kill('slurmd')],
  ['a machine has lost power', ({ b }) => b.host.reboot()],
  ['the munge key of a machine was changed', ({ b }) => b.host.put('/etc/munge/munge.key', 'another')],
  ['a worker has a new address', ({ a }) => a.host.put(`${stateFolder}/nodes/borea`, 'NodeAddr=100.64.9.9')],
] as const satisfies readonly (readonly [string, (nodes: { a: Node; b: Node }) => void])[])
  test(`SLURM recovers after ${title}`, async () => {
    const { bench, a, b } = await readyCluster();
    const key = b.host.mungedKey;
    harm({ a, b });
    await bench.settle(a);
    assert.deepEqual([a, b].map(states), [controllerReady, standbyReady]);
    assert.deepEqual([b.host.mungedKey, b.host.files.get('/etc/munge/munge.key')?.content], [key, key]);
    assert.match(slurmNode(a, 'borea'), new RegExp(`^NodeAddr=${b.ip}$`, 'm'));
  });

test('slurmctld does not run while the machines switch to a new munge key', async () => {
  const { bench, a, b, c } = await readyCluster();
  const name = 'slurm/munge.key';
  const keyOn = ({ host }: Node) => host.files.get('/etc/munge/munge.key')?.content[0];
  const before = a.host.pidOf('slurmctld');
  bench.secrets.set(name, new Uint8Array(1024).fill(7));
  await bench.pass(b);
  assert.notEqual(keyOn(b), 7, 'with the new key, the worker could not decode messages from slurmctld');
  assert.match(reportText(reportOf(b, 'worker')), /waiting for the controller on atlas/);
  let pauses = 0;
  a.host.pause = async () => {
    pauses += 1;
    if (pauses > 2) return;
    assert.deepEqual([keyOn(a), a.host.runs('slurmctld')], [7, false], 'slurmctld waits for the workers');
    await bench.pass(pauses === 1 ? b : c);
  };
  await bench.pass(a);
  assert.deepEqual([pauses, keyOn(b), keyOn(c)], [2, 7, 7]);
  assert.ok(a.host.runs('slurmctld') && a.host.pidOf('slurmctld') !== before, 'it was restarted');
  await bench.settle(a);
  assert.deepEqual(states(b), standbyReady);

  bench.secrets.set(name, new Uint8Array(1024).fill(8));
  bench.away.add(a.id);
  await bench.pass(b);
  assert.equal(keyOn(b), 8, 'a worker does not wait for a dead controller');
});

test('a drained worker first reports its running jobs and then that it is drained, and accepts jobs again after a resume', async () => {
  const { bench, a, b } = await readyCluster();
  bench.slurms.jobs.set(17, 'borea');
  bench.drains.set(b.id, operatorDrain('new fans', 5000));
  await bench.settle(a);
  assert.deepEqual(states(b), ['standby ready', 'worker draining']);
  assert.match(reportText(reportOf(b, 'worker')), /job 17 \(games\) is still running/);
  assert.match(slurmNode(a, 'borea'), /Reason=ClusterOS: new fans/);
  bench.wallMs = 5000;
  await bench.settle(a);
  assert.deepEqual([...bench.slurms.jobs], [], 'the job was requeued');
  assert.deepEqual(states(b), ['standby ready', 'worker drained']);
  bench.drains.clear();
  await bench.settle(a);
  assert.deepEqual(states(b), standbyReady);
  assert.doesNotMatch(slurmNode(a, 'borea'), /Reason/);
});

test("draining the controller's machine moves the controller role", async () => {
  const { bench, a, b, c } = await readyCluster();
  bench.roleLease = { ...openLease, hasReleased: () => true };
  bench.drains.set(a.id, operatorDrain('new fans', 0));
  await bench.settle(b);
  assert.deepEqual([b, c].map(states), [controllerReady, standbyReady]);
  assert.ok(states(a).includes('worker drained'), states(a).join());
});

test("a dead member is drained until it is back, and an operator's own drain is kept", async () => {
  const { bench, a, b, c } = await readyCluster();
  a.host.put(`${stateFolder}/nodes/ceres`, `NodeAddr=${c.ip}\nReason=bad disk [root@2026-11-23T12:00:00]`);
  bench.away.add(b.id);
  await bench.settle(a);
  assert.match(slurmNode(a, 'borea'), /Reason=ClusterOS: the machine is dead/);
  bench.away.clear();
  await bench.settle(a);
  assert.deepEqual(states(b), standbyReady);
  assert.match(slurmNode(a, 'ceres'), /Reason=bad disk/);
});

test('the node of a removed member is deleted, and a node that ClusterOS did not create is kept', async () => {
  const { bench, a, b } = await readyCluster();
  a.host.put(`${stateFolder}/nodes/guest`, 'NodeAddr=100.64.7.7');
  bench.remove(b);
  await bench.settle(a);
  assert.deepEqual([slurmNode(a, 'borea'), slurmNode(a, 'guest')], ['', 'NodeAddr=100.64.7.7']);
});

test('if a program is missing, the join fails with a reason and a fix, and succeeds after the installation', async () => {
  const bench = new Bench();
  const [a, b] = [await bench.add('atlas'), await bench.add('borea')];
  const outcomes = () =>
    bench.operations.filter(({ node }) => node === b.id).map(({ outcome, reason }) => `${outcome} ${reason}`);
  const { slurmd } = Object.fromEntries(b.host.programs);
  assert.ok(slurmd);
  b.host.programs.delete('slurmd');
  await bench.settle(a);
  const report = reportOf(b, 'worker');
  assert.deepEqual([...failure(report), report.step], ['failing', 'program-missing', 'slurmd']);
  assert.match(reportText(report), /slurmd is not installed: run "apt-get install slurmd --no-remove"/);
  assert.deepEqual(outcomes(), ['failed program-missing']);
  b.host.programs.set('slurmd', slurmd);
  await bench.settle(a);
  assert.deepEqual(outcomes(), ['failed program-missing', 'done ']);
});

test('a member without SLURM only reports that SLURM is absent, and only if another member has SLURM', async () => {
  const bench = new Bench();
  const dione = await bench.add('dione');
  dione.capabilities = [];
  for (const program of ['munged', 'slurmd', 'slurmctld']) dione.host.programs.delete(program);
  assert.deepEqual(decideSlurm(bench.view(dione)), []);
  await bench.settle(dione);
  assert.deepEqual(dione.reports, []);
  dione.host.commands.length = 0;
  const a = await bench.add('atlas');
  await bench.settle(a);
  assert.deepEqual(states(a), controllerReady);
  assert.deepEqual(
    dione.reports.map(({ role, state, token, detail }) => [role, state, token, detail]),
    [
      [
        'worker',
        'absent',
        0,
        'SLURM is not installed: install slurm-wlm and munge, then run "systemctl restart node-agent"',
      ],
    ],
  );
  assert.deepEqual(dione.host.commands, []);
  assert.ok(!bench.operations.some(({ node }) => node === dione.id));
  const other = await bench.add('eos');
  other.capabilities = [];
  await bench.settle(a);
  assert.match(reportText(other.reports[0]), /^SLURM was installed after the agent started/);
});

test('a slurmd with an incompatible version is not started, and the report names the version to install', async () => {
  const bench = new Bench();
  const [a, b] = [await bench.add('atlas'), await bench.add('borea')];
  const withVersion = (version: string) => ({ ...b.facts, versions: { slurm: version } });
  const sound = b.facts;
  b.facts = withVersion('20.02.7');
  await bench.settle(a);
  const report = reportOf(b, 'worker');
  assert.deepEqual([...failure(report), report.step], ['failing', 'version-mismatch', 'slurmd']);
  assert.match(
    reportText(report),
    /slurmd 20\.02\.7 is incompatible with slurmctld 22\.05\.8 on atlas: install SLURM 22\.05 on this machine, then run "systemctl restart node-agent"$/,
  );
  assert.ok(!b.host.runs('slurmd'));
  assert.deepEqual(states(a), controllerReady);
  b.facts = sound;
  await bench.settle(a);
  assert.deepEqual(states(b), standbyReady);
  const running = [...b.host.processes.keys()];
  b.facts = withVersion('23.02.1');
  await bench.settle(a);
  assert.deepEqual([...b.host.processes.keys()], running, 'a running slurmd may have jobs');
});

test('a node refuses a role assignment with an outdated token or with a damaged fencing file, even after a restart', async () => {
  const { bench, b } = await readyCluster();
  const newest = bench.assignments.find(({ node }) => node === b.id);
  assert.ok(newest);
  bench.assignments = bench.assignments.map(each => (each === newest ? { ...each, token: 1 } : each));
  b.host.processes.clear();
  b.slurm = bench.agentOn(b.id, b.host);
  await bench.pass(b);
  assert.deepEqual(failure(reportOf(b, 'worker')), ['failing', 'stale-token']);
  assert.match(reportText(reportOf(b, 'worker')), new RegExp(`its token is 1, but .* ${newest.token}$`));
  assert.equal(b.host.processes.size, 0, 'nothing was started');
  b.host.put(fencingFile, 'x');
  await bench.pass(b);
  assert.deepEqual(failure(reportOf(b, 'worker')), ['failing', 'fencing-damaged']);
});

test('slurm.conf matches the snapshot', t => {
  const controllers = ['atlas', 'boron'].map((hostName, at) => ({ hostName, ip: `100.64.0.${at + 1}` }));
  t.assert.snapshot(slurmConfText({ settings: defaultSettings, clusterName: 'Lab.One', controllers }));
});

test('known errors of SLURM get a reason code, and unknown errors count as temporary', () => {
  const words = {
    'munge-missing':
      'Munge encode failed: Failed to access "/run/munge/munge.socket.2" (Did you start munged?)',
    'credential-expired': 'unmunge: Error: Rewound credential (16)',
    'munge-key-rejected': 'slurmd: error: Zero Bytes were transmitted or received',
    'wrong-cluster-name': 'fatal: CLUSTER NAME MISMATCH.',
    'wrong-host': 'fatal: This host (node-e/node-e) not a valid controller',
    'port-in-use': 'fatal: slurm_init_msg_engine_port error Address already in use',
    'controller-unreachable': 'slurm_load_jobs error: Unable to contact slurm controller (connect failure)',
    'protocol-mismatch': 'slurmd: error: Incompatible versions of client and server code',
    'slurm-failed': 'an unknown error',
  };
  const permanent = ['wrong-cluster-name', 'wrong-host', 'protocol-mismatch'];
  for (const [reason, text] of Object.entries(words)) {
    const error = errorFrom('starting it', text);
    assert.equal(error.reason, reason);
    assert.deepEqual(
      [error.isPermanent, isPermanent(reason)],
      Array(2).fill(permanent.includes(reason)),
      reason,
    );
    assert.match(error.message, /^starting it failed: .+$/);
  }
});

test('a pass ends after a limited number of steps', async () => {
  const { a } = await readyCluster();
  let applied = 0;
  const again = action('p', 'again', async () => {
    applied += 1;
  });
  const report = await reconcile(async () => again, {
    host: a.host,
    parts: ['p'],
    assignment: { service: 's', role: 'r', node: a.id, token: 1 },
    fence: { admit: async () => {} },
    retry: attempt => attempt(),
    before: undefined,
    onReport: () => {},
  });
  assert.deepEqual([report.state, applied], ['starting', 20]);
});

test("when the controller's machine dies, another node takes over its queue, and the old slurmctld does not start again", async () => {
  const { bench, a, b } = await readyCluster();
  a.host.put(`${stateFolder}/job_state`, 'the queue');
  await bench.pass(...bench.nodes);
  a.host.reboot();
  bench.away.add(a.id);
  await bench.settle(b);
  assert.deepEqual([bench.controller?.node, bench.controller?.former?.node], [b.id, a.id]);
  assert.deepEqual(states(b), controllerReady);
  assert.equal(b.host.text(`${stateFolder}/job_state`), 'the queue');
  bench.away.delete(a.id);
  await bench.settle(b);
  assert.ok(!a.host.runs('slurmctld'));
  assert.deepEqual(states(a), ['controller released', 'standby ready', 'worker ready']);
  assert.equal(bench.assignments.filter(({ role }) => role === 'controller').length, 1);
});

test('the next controller takes over the queue even if the previous controller has been removed from the cluster', async () => {
  const { bench, a, b } = await readyCluster();
  a.host.put(`${stateFolder}/job_state`, 'the queue');
  await bench.pass(...bench.nodes);
  const { token = 0 } = bench.controller ?? {};
  bench.remove(a);
  const former = { node: a.id, token };
  const next = { service: 'slurm', role: 'controller', node: b.id, token: token + 100, former };
  bench.assignments = [next, ...bench.assignments];
  await bench.settle(b);
  assert.deepEqual(states(b), controllerReady);
  assert.equal(b.host.text(`${stateFolder}/job_state`), 'the queue');
});

test('a controller whose port is in use loses its role to another node and does not get it back', async () => {
  const { bench, a, b } = await readyCluster();
  bench.roleLease = { ...openLease, hasReleased: () => true };
  a.host.kill('slurmctld');
  const stderr = 'fatal: slurm_init_msg_engine_port error Address already in use';
  a.host.programs.set('slurmctld', () => ({ exitCode: 1, stderr }));
  await bench.pass(a);
  assert.deepEqual(failure(reportOf(a, 'controller')), ['failing', 'port-in-use']);
  await bench.settle(b);
  assert.deepEqual(states(b), controllerReady);
  assert.ok(!a.host.runs('slurmctld'));
  assert.deepEqual(states(a).slice(1), standbyReady);
});

test('a controller whose disk is full loses its role to a node with free space, and keeps it if there is none', async () => {
  const { bench, a, b, c } = await readyCluster();
  bench.roleLease = { ...openLease, hasReleased: () => true };
  for (const { host } of bench.nodes) host.freeBytes = 0;
  await bench.pass(b, c);
  await bench.settle(a);
  assert.ok(a.host.runs('slurmctld'));
  assert.deepEqual(states(a), ['controller failing', 'worker ready']);
  assert.equal(faultOf(reportOf(a, 'controller')) ?? '', 'state-disk-full');
  a.host.freeBytes = 2 ** 30;
  await bench.settle(a);
  assert.deepEqual(states(a), controllerReady);
  a.host.freeBytes = 0;
  b.host.freeBytes = 2 ** 30;
  await bench.settle(c);
  assert.deepEqual([a, b].map(states), [
    ['controller released', 'standby failing', 'worker ready'],
    controllerReady,
  ]);
  assert.ok(!a.host.runs('slurmctld'));
  b.host.reboot();
  bench.away.add(b.id);
  c.host.freeBytes = 2 ** 30;
  await bench.pass(a, c);
  await bench.settle(a);
  assert.equal(bench.controller?.node, c.id, 'a node with a full disk does not take over');
});

test('a new controller waits until the previous controller has certainly stopped, and does not start without a role lease', async () => {
  const { bench, a, b } = await readyCluster();
  a.host.reboot();
  bench.away.add(a.id);
  for (const [lease, isRunning, why] of [
    [{ knownForMs: () => 2900 }, false, 'it is too early'],
    [{ leftMs: () => 0 }, false, 'it has no role lease'],
    [{ stands: () => false }, false, 'the role has moved since the pass began'],
    [
      { knownForMs: () => 10, hasReleased: () => true },
      true,
      'the previous controller has reported its stop',
    ],
  ] as const) {
    bench.roleLease = { ...openLease, ...lease };
    await bench.settle(b);
    assert.equal(b.host.runs('slurmctld'), isRunning, why);
    assert.equal(states(b)[0], isRunning ? 'controller ready' : 'controller starting');
  }
});
