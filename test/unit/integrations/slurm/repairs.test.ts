// Tests, on a fake machine, how ClusterOS handles problems that occurred with the real SLURM, and crashes of the agent at bad moments.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { registrationDelayMs } from '../../../../src/integrations/slurm/limits.ts';
import type { ServiceReport } from '../../../../src/model/report.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { Bench, reportOf, states } from './bench.ts';

const slurmConf = '/etc/slurm/slurm.conf';
const controllerConf = '/etc/slurm/clusteros-slurmctld.conf';
const lua = '/etc/slurm/job_submit.lua';

/** Creates a machine that is both controller and worker. `pass` runs one pass with the reports of the previous pass. */
async function oneMachine() {
  const bench = new Bench();
  const node = await bench.add('atlas');
  bench.decide(node);
  const pass = async (onReport: (report: ServiceReport) => void = () => {}) => {
    node.reports = await node.slurm.pass(node.host, bench.view(node), onReport);
    return states(node);
  };
  const startsOf = (program: string) =>
    node.host.commands.filter(command => command.split(' ').includes(program)).length;
  const { host } = node;
  return { bench, node, host, pass, startsOf, worker: () => reportOf(node, 'worker') };
}

const ready = ['controller ready', 'worker ready'];

async function readyMachine() {
  const machine = await oneMachine();
  await machine.pass();
  assert.deepEqual(await machine.pass(), ready);
  machine.host.commands.length = 0;
  return machine;
}

test('every step of a join is reported when it begins', async () => {
  const reported: string[] = [];
  const { pass } = await oneMachine();
  await pass(({ role, step }) => reported.push(`${role} ${step}`));
  assert.deepEqual(reported, ['controller munge', 'controller slurmctld']);
});

test('a slurmctld whose PID file appears late is started only once', async () => {
  const { host, pass, startsOf } = await oneMachine();
  host.programs.set('slurmctld', () => ({}));
  let pauses = 0;
  host.pause = async () => {
    pauses += 1;
    if (pauses === 3) host.startProcess('slurmctld', '/run/slurmctld/slurmctld.pid');
  };
  assert.equal((await pass())[0], 'controller ready');
  assert.equal(startsOf('slurmctld'), 1);
});

test('if a daemon dies after its start, the report quotes the latest error in its log', async () => {
  const { host, node, pass, startsOf } = await oneMachine();
  const log = '/var/log/slurm/slurmctld.log';
  host.put(log, '[2026-11-22T01:00:00.000] fatal: CLUSTER NAME MISMATCH.\n');
  host.programs.set('slurmctld', () => {
    host.put(log, `${host.text(log)}[2026-11-23T05:00:00.000] fatal: the disk is on fire\nbye\n`);
    return {};
  });
  await pass();
  const report = reportOf(node, 'controller');
  assert.deepEqual(
    [report.state, report.step, faultOf(report) ?? ''],
    ['failing', 'slurmctld', 'slurm-failed'],
  );
  assert.match(
    reportText(report),
    /slurmctld.*\/var\/log\/slurm\/slurmctld\.log.*: fatal: the disk is on fire$/,
  );
  assert.equal(startsOf('slurmctld'), 1, 'one start in each pass');
  await pass();
  assert.deepEqual(reportOf(node, 'controller'), report, 'a repeated problem gives exactly the same report');
});

test('after an agent dies between writing slurm.conf and signalling slurmd, the next pass signals slurmd', async () => {
  const { host, node, pass } = await readyMachine();
  const conf = host.text(slurmConf);
  const signals: string[] = [];
  host.put(slurmConf, 'ClusterName=older\n');
  host.signal = async () => {
    throw new Error('the agent is killed here');
  };
  node.reports = [];
  await pass();
  assert.notEqual(host.text(slurmConf), conf, 'slurmd has not read it');
  host.signal = async (pid, name) => signals.push(`${host.processes.get(pid)} ${name}`) > 0;
  await pass();
  assert.deepEqual(signals, ['slurmd SIGHUP']);
  assert.equal(host.text(slurmConf), conf);
});

test('after a failover, nodes with running jobs register again, even if slurmctld rejects a change to another node', async () => {
  const { bench, node, host, pass } = await readyMachine();
  const { squeue, scontrol } = Object.fromEntries(host.programs);
  assert.ok(squeue && scontrol);
  host.programs.set('squeue', (args, ...rest) =>
    args.includes('%B') ? { stdout: 'atlas\n' } : squeue(args, ...rest),
  );
  host.programs.set('scontrol', (args, ...rest) =>
    args.at(-1) === 'nodes' ? { exitCode: 1, stderr: 'Requested nodes are busy' } : scontrol(args, ...rest),
  );
  host.kill('slurmctld');
  host.put('/var/lib/slurm/slurmctld/hash.1/job.1/script', '');
  bench.wallMs = 1_000_000;
  const signals: string[] = [];
  host.signal = async (pid, name) => signals.push(`${host.processes.get(pid)} ${name}`) > 0;
  await pass();
  bench.wallMs += registrationDelayMs;
  assert.deepEqual(await pass(), ready);
  assert.deepEqual(signals, ['slurmd SIGHUP']);
  const controller = reportOf(node, 'controller');
  assert.match(reportText(controller), /^cannot update the machines in slurmctld: /);
  assert.notEqual(
    faultOf(controller) ?? '',
    '',
    '"clusterctl status" warns only about reports with a reason',
  );
});

test('after a crash, an interactive job is cancelled only if each of its nodes has seen it end', async () => {
  const { bench, host, pass } = await readyMachine();
  const { squeue, scontrol } = Object.fromEntries(host.programs);
  assert.ok(squeue && scontrol);
  const submitted = '2026-03-01T12:00:00';
  const jobs = [
    { kind: 'ended', nodes: 'atlas', epilogAfterS: 0 },
    { kind: 'running', nodes: 'atlas' },
    { kind: 'requeued batch job', nodes: 'atlas', epilogAfterS: 1, batchFlag: 2 },
    { kind: 'reused ID', nodes: 'atlas', epilogAfterS: -1 },
    { kind: 'partly silent', nodes: 'atlas,boron', epilogAfterS: 1 },
    { kind: 'shrunk', nodes: 'boron', epilogAfterS: 1 },
  ];
  for (const [at, { epilogAfterS }] of jobs.entries())
    if (epilogAfterS !== undefined)
      host.put(`/run/clusteros-ended-jobs/${at}`, `${at} ${Date.parse(submitted) / 1000 + epilogAfterS}\n`);
  const stdout = jobs
    .map(({ nodes, batchFlag = 0 }, at) => `${at} ${batchFlag} ${submitted} ${nodes}\n`)
    .join('');
  host.programs.set('squeue', (args, ...rest) =>
    /BatchFlag/.test(args.join()) ? { stdout } : squeue(args, ...rest),
  );
  host.programs.set('scontrol', (args, ...rest) =>
    args.includes('hostnames') ? { stdout: `${args.at(-1)?.replace(',', '\n')}\n` } : scontrol(args, ...rest),
  );
  const cancelled: unknown[] = [];
  host.programs.set('scancel', ([at]) => {
    cancelled.push(jobs[Number(at)]?.kind);
    return {};
  });
  host.kill('slurmctld');
  host.put('/var/lib/slurm/slurmctld/hash.1/job.1/script', '');
  bench.wallMs = 1_000_000;
  await pass();
  bench.wallMs += registrationDelayMs;
  await pass();
  assert.deepEqual(cancelled, ['ended']);
});

test("a worker stays ready while the controller's agent has not reported yet", async () => {
  const { node, pass } = await readyMachine();
  node.reports = [];
  assert.deepEqual(await pass(() => assert.fail('nothing is started')), ready);
});

test('without a controller, a worker starts munged and waits, and does not report a failure', async () => {
  const { bench, host, pass, worker } = await oneMachine();
  const [controller, own] = bench.assignments;
  assert.ok(controller && own);
  bench.assignments = [own];
  await pass();
  assert.deepEqual([worker().state, worker().step], ['starting', 'slurmd']);
  const borea = await bench.add('borea');
  borea.capabilities = [];
  bench.assignments = [{ ...controller, node: borea.id }, own];
  await pass();
  assert.deepEqual(
    [worker().state, reportText(worker())],
    ['starting', 'waiting for the controller on borea'],
  );
  assert.ok(host.runs('munged') && !host.runs('slurmd'));
});

test('a controller that does not answer is reported as unreachable, and queried at most twice in each pass', async () => {
  const { host, pass, worker } = await readyMachine();
  host.programs.set('scontrol', () => ({
    exitCode: -1,
    stderr: 'scontrol did not finish within 5000 ms',
    hasTimedOut: true,
  }));
  await pass();
  assert.deepEqual([worker().state, faultOf(worker()) ?? ''], ['failing', 'controller-unreachable']);
  const asked = host.commands.filter(command => command.endsWith('show node atlas'));
  assert.equal(asked.length, 2, 'each query delays the pass by seconds');
});

test('a node that was deleted in slurmctld returns after a restart of slurmd', async () => {
  const { host, pass, worker } = await readyMachine();
  host.files.delete('/var/lib/slurm/slurmctld/nodes/atlas');
  await pass();
  assert.deepEqual([worker().state, faultOf(worker()) ?? ''], ['failing', 'not-registered']);
  assert.deepEqual(await pass(), ready);
});

test('a node that an operator has drained in SLURM is not resumed, and the report contains the command that resumes it', async () => {
  const { host, pass, worker } = await readyMachine();
  const node = '/var/lib/slurm/slurmctld/nodes/atlas';
  host.put(node, `${host.text(node)}\nReason=bad disk [root@2026-11-23T12:00:00]`);
  await pass();
  assert.deepEqual([worker().state, faultOf(worker()) ?? ''], ['ready', 'drained-in-slurm']);
  assert.match(reportText(worker()), /drained in SLURM \(bad disk\): .*"clusterctl member resume atlas"/);
  await pass();
  assert.ok(!host.commands.some(command => command.startsWith('scontrol update')));
});

test("jobs can use all memory except the system's reserve, and a machine that does not know its memory registers none", async () => {
  for (const [memory, registered] of [
    [8000, '7488'],
    [64000, '60800'],
    [600, '300'],
    [undefined, undefined],
  ] as const) {
    const { host, node, pass } = await oneMachine();
    node.facts = { ...node.facts, memoryMib: memory };
    await pass();
    await pass();
    const command = host.commands.find(each => each.includes(' slurmd -D -Z'));
    assert.equal(/RealMemory=(\d+)/.exec(command ?? '')?.[1], registered);
  }
});

test('slurmctld records submissions in a folder that only its user can read', async () => {
  const { host, node } = await readyMachine();
  assert.match(host.text(controllerConf), /\n# Of this start only\.\nJobSubmitPlugins=lua\n$/);
  assert.match(host.text(lua), /^-- Written by ClusterOS/);
  assert.deepEqual(host.folders.get('/var/lib/slurm/slurmctld/requests'), { mode: 0o700, owner: 'slurm' });
  assert.equal(reportText(reportOf(node, 'controller')), '');
});

test("slurmctld also works with an operator's job_submit.lua or without its Lua plugin, and the report says what is missing", async () => {
  const own = await oneMachine();
  own.host.put(lua, 'function slurm_job_submit() return slurm.SUCCESS end\n');
  const broken = await oneMachine();
  const { slurmctld } = Object.fromEntries(broken.host.programs);
  const stderr = 'slurmctld: fatal: failed to initialize job_submit plugin\n';
  broken.host.programs.set('slurmctld', (args, on, input) =>
    on.text(controllerConf).includes('JobSubmitPlugins')
      ? { exitCode: 1, stderr }
      : (slurmctld?.(args, on, input) ?? {}),
  );
  for (const { host, node, pass } of [own, broken]) {
    await pass();
    assert.deepEqual(await pass(), ready);
    assert.ok(!host.text(controllerConf).includes('JobSubmitPlugins'));
    assert.match(
      reportText(reportOf(node, 'controller')),
      /listed but not resubmitted.*cannot load job_submit\/lua/,
    );
  }
  assert.equal(own.host.text(lua), 'function slurm_job_submit() return slurm.SUCCESS end\n');
});
