// Tests SLURM on fake machines with systemd: only ClusterOS starts the daemons, each in its own unit, and jobs are limited to the CPUs,
// memory and devices that they requested. A machine reports if it cannot limit jobs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { slurmCapabilities } from '../../../../src/integrations/slurm/capabilities.ts';
import { nodesFrom } from '../../../../src/integrations/slurm/commands.ts';
import { supervisedSlurmctld } from '../../../../src/integrations/slurm/controller/lease.ts';
import { outOfMemoryGroup } from '../../../../src/integrations/slurm/worker/job-cgroups.ts';
import { StuckSteps } from '../../../../src/integrations/slurm/worker/stuck-steps.ts';
import { reportText } from '../../../../src/model/report.ts';
import type { MemoryHost } from '../../host/memory-host.ts';
import { shown } from '../../model/views.ts';
import { Bench, reportOf, states } from './bench.ts';

const controllersFile = '/sys/fs/cgroup/cgroup.controllers';
const cgroupConf = '/etc/slurm/cgroup.conf';
const ready = ['controller ready', 'worker ready'];

/** Returns the list of calls that mask or unmask units, to which later calls are added. Each records whether slurm.conf existed at that time. */
function masksOn(host: MemoryHost): string[] {
  const calls: string[] = [];
  const systemctl = host.programs.get('systemctl');
  host.programs.set('systemctl', (args, ...rest) => {
    if (args[0]?.endsWith('mask'))
      calls.push(
        `${args.join(' ')}, slurm.conf ${host.text('/etc/slurm/slurm.conf') === '' ? 'absent' : 'there'}`,
      );
    return systemctl?.(args, ...rest) ?? {};
  });
  return calls;
}

/** Creates a machine with systemd and cgroup v2. `change` runs before the agent inspects the machine. */
async function machine(change: (host: MemoryHost) => void = () => {}) {
  const bench = new Bench();
  const node = await bench.add('atlas');
  const { host } = node;
  const calls = masksOn(host);
  host.put(controllersFile, 'cpuset cpu io memory hugetlb pids rdma misc\n');
  change(host);
  node.capabilities = [...node.capabilities, ...(await slurmCapabilities(host))];
  await bench.settle(node);
  return { bench, node, host, calls, worker: () => reportOf(node, 'worker') };
}

test('with systemd and cgroup v2, slurmd limits jobs with cgroups', async () => {
  const { host, worker } = await machine();
  assert.match(host.text(cgroupConf), /^ConstrainRAMSpace=yes$/m);
  const conf = host.text('/etc/slurm/slurm.conf');
  assert.match(conf, /^ProctrackType=proctrack\/cgroup\nTaskPlugin=task\/cgroup,task\/affinity$/m);
  assert.match(conf, /^JobAcctGatherType=jobacct_gather\/cgroup$/m);
  assert.match(host.text('/etc/slurm/clusteros-slurmctld.conf'), /^ProctrackType=proctrack\/cgroup$/m);
  assert.deepEqual([worker().state, reportText(worker())], ['ready', '']);
});

test('without a required cgroup controller, jobs are not limited, and the worker reports this', async () => {
  const { host, worker } = await machine(each => each.put(controllersFile, 'cpuset cpu io pids\n'));
  assert.match(host.text('/etc/slurm/slurm.conf'), /^ProctrackType=proctrack\/linuxproc$/m);
  assert.equal(host.text(cgroupConf), '');
  assert.equal(worker().state, 'ready');
  assert.match(reportText(worker()), /can use more memory than they requested/);
});

test("an operator's cgroup.conf is kept, but a generated file is restored after a change", async () => {
  const own = await machine(host => host.put(cgroupConf, 'ConstrainSwapSpace=yes\n'));
  await own.node.slurm.withdraw(own.host);
  assert.equal(own.host.text(cgroupConf), 'ConstrainSwapSpace=yes\n');
  const { bench, node, host } = await machine();
  const whole = host.text(cgroupConf);
  host.put(cgroupConf, whole.replace('ConstrainCores=yes', 'ConstrainCores=no'));
  await bench.settle(node);
  assert.equal(host.text(cgroupConf), whole);
});

test('each start of a daemon has its own unit, because job steps may keep the previous unit', async () => {
  const { host } = await machine();
  const started = host.commands.filter(each => each.startsWith('systemd-run'));
  const units = started.map(each => /--unit=(\S+)/.exec(each)?.[1]).toSorted();
  // The last part is the time since boot.
  assert.deepEqual(units, [
    'clusteros-munged-100000',
    'clusteros-slurmctld-100000',
    'clusteros-slurmd-100000',
  ]);
  for (const each of started) assert.match(each, /--service-type=exec .*--property=Delegate=yes /);
  for (const each of started)
    assert.match(each, /--property=Wants=dbus.socket --property=After=dbus.socket /);
  assert.match(started.join('\n'), /-- slurmd -D -Z -N atlas /m);
});

test('the script that supervises slurmctld reaches bash unchanged, although systemd replaces variables', async () => {
  let script: string | undefined;
  await machine(host => {
    const bash = host.programs.get('bash');
    host.programs.set('bash', (args, on, input) => {
      script = args[1];
      return bash?.(args, on, input) ?? {};
    });
  });
  assert.equal(script, supervisedSlurmctld[2]);
});

test('if a daemon dies before it opens its log, the report quotes the journal', async () => {
  const { worker } = await machine(host => {
    host.programs.set('slurmd', () => ({}));
    host.programs.set('journalctl', () => ({ stdout: 'error: first\nfatal: no cgroup plugin\n' }));
  });
  assert.equal(worker().state, 'failing');
  assert.match(reportText(worker()), /running slurmd .*failed: fatal: no cgroup plugin/);
});

test('a daemon whose start has timed out, but still succeeds, is not started again', async () => {
  const { node, host } = await machine(({ programs }) => {
    const [run, systemctl] = [programs.get('systemd-run'), programs.get('systemctl')];
    const late: (() => unknown)[] = [];
    programs.set('systemd-run', (args, ...rest) => {
      if (!args.includes('slurmd')) return run?.(args, ...rest) ?? {};
      late.push(() => run?.(args, ...rest));
      return { exitCode: -1, stderr: 'did not finish' };
    });
    programs.set('systemctl', (args, ...rest) => {
      if (late.length === 0 || args[0] !== 'show') return systemctl?.(args, ...rest) ?? {};
      late.pop()?.();
      return { stdout: 'MainPID=7\n' };
    });
  });
  assert.deepEqual(states(node), ready);
  assert.equal(host.commands.filter(each => each.includes('-- slurmd -D')).length, 1);
});

test('packaged units are masked once before slurm.conf is written, and again after somebody unmasks one', async () => {
  const { bench, node, host, calls } = await machine();
  assert.deepEqual(calls, ['mask slurmctld.service slurmd.service munge.service, slurm.conf absent']);
  assert.deepEqual(states(node), ready);
  await bench.settle(node);
  assert.equal(calls.length, 1);
  host.files.delete('/etc/systemd/system/slurmctld.service');
  await bench.settle(node);
  assert.deepEqual(calls.slice(1), ['mask slurmctld.service, slurm.conf there']);
});

test('if a unit cannot be masked, no daemon of SLURM starts, and the report contains the fix', async () => {
  const refuse = ({ programs }: MemoryHost) =>
    programs.set('systemctl', ([verb]) =>
      verb === 'show' ? {} : { exitCode: 1, stderr: 'File already exists' },
    );
  const { node, host } = await machine(refuse);
  const { state, reason, detail } = shown(reportOf(node, 'controller'));
  assert.deepEqual([state, reason], ['failing', 'unit-not-masked']);
  assert.match(detail, /move \/etc\/systemd\/system\/slurmctld.service.* aside/);
  assert.ok(!host.runs('slurmctld') && !host.runs('slurmd'));
  const { bench, node: controller } = await machine();
  const standby = await bench.add('borea');
  refuse(standby.host);
  await bench.settle(controller);
  assert.deepEqual([controller, standby].map(states), [ready, ['standby failing', 'worker starting']]);
});

test('a removed member gets its units back and loses the generated files', async () => {
  const { node, host, calls } = await machine();
  host.put('/etc/slurm/local.conf', 'MaxArraySize=9\n');
  assert.equal(await node.slurm.withdraw(host), undefined);
  assert.match(calls.at(-1) ?? '', /^unmask slurmctld.service slurmd.service/);
  const left = [...host.files.keys()].filter(path => path.startsWith('/etc/slurm/'));
  assert.deepEqual(left, ['/etc/slurm/local.conf'], "only the operator's own file is kept");
});

test('a removed member ends only its own job steps, even if it had another name before', async () => {
  const { node, host } = await machine();
  host.put(`/proc/${host.pidOf('slurmd')}/cmdline`, 'slurmd\0-D\0-Z\0-N\0atlas\0');
  for (const socket of ['ares_3.batch', 'atlas_17.batch']) host.put(`/var/spool/slurmd/${socket}`, '');
  // pgrep finds programs of the first step, finds none of the second, and times out on the third.
  const exitCodes = new Map([0, 1, -1].map(code => [host.startProcess('slurmstepd', `/run/${code}`), code]));
  const pids = [...exitCodes.keys()];
  host.programs.set('pgrep', ([option, parent]) =>
    option === '--parent' ? { exitCode: exitCodes.get(Number(parent)) ?? 1 } : { stdout: pids.join('\n') },
  );
  const left = await node.slurm.withdraw(host);
  assert.deepEqual(
    pids.map(pid => host.processes.has(pid)),
    [true, false, true],
  );
  const updates = host.commands.filter(command => command.includes('state=down'));
  assert.deepEqual(updates, ['scontrol update nodename=atlas state=down reason=ClusterOS: removed']);
  assert.equal(left, 'some job steps are still running: atlas_17.batch');
});

test('a removed member names its job steps if pgrep cannot list them', async () => {
  const { node, host } = await machine();
  host.put(`/proc/${host.pidOf('slurmd')}/cmdline`, 'slurmd\0-D\0-Z\0-N\0atlas\0');
  host.put('/var/spool/slurmd/atlas_17.batch', '');
  host.programs.set('pgrep', () => ({ exitCode: -1 }));
  assert.equal(await node.slurm.withdraw(host), 'some job steps are still running: atlas_17.batch');
});

const stepGroup = (job: number) =>
  `/sys/fs/cgroup/system.slice/atlas_slurmstepd.scope/job_${job}/step_batch/user`;

/** Like {@link machine}, with a list of the control groups that were killed. */
async function machineWithJobs() {
  const { bench, node, host } = await machine();
  const killed: (string | undefined)[] = [];
  host.programs.set('timeout', args => {
    killed.push(args.at(-1));
    return {};
  });
  return { host, killed, viewAt: (seconds: number) => ({ ...bench.view(node), nowMs: 1000 * seconds }) };
}

test('a step is killed if it keeps losing many processes for lack of memory, but not for a few or for one burst', async () => {
  const { host, killed, viewAt } = await machineWithJobs();
  const group = outOfMemoryGroup();
  for (let seconds = 0; seconds <= 600; seconds += 10) {
    const kills = { 1: 5 * seconds, 2: 1000 + seconds / 5, 3: seconds < 100 ? 0 : 200 };
    for (const [job, count] of Object.entries(kills))
      host.put(`${stepGroup(Number(job))}/memory.events`, `oom 9999\noom_kill ${count}\n`);
    await group.pass(host, viewAt(seconds), () => {});
  }
  assert.deepEqual([...new Set(killed)], [stepGroup(1)]);
});

test('a step that loses its processes slowly is killed only if it also waits for memory all the time', async () => {
  const { host, killed, viewAt } = await machineWithJobs();
  const group = outOfMemoryGroup();
  for (let seconds = 0; seconds <= 600; seconds += 10) {
    const steps = [
      { job: 1, kills: seconds / 5, percent: 97.59 },
      { job: 2, kills: seconds / 5, percent: 20 },
      { job: 3, kills: seconds / 10, percent: 99.93 },
    ];
    for (const { job, kills, percent } of steps) {
      host.put(`${stepGroup(job)}/memory.events`, `oom_kill ${kills}\n`);
      host.put(`${stepGroup(job)}/memory.pressure`, `some avg10=${percent} avg60=0.00\nfull avg10=0.00\n`);
    }
    await group.pass(host, viewAt(seconds), () => {});
  }
  assert.deepEqual([...new Set(killed)], [stepGroup(1)]);
});

/** A machine on which job 1 does not end. `passAt` runs a pass at a time of the monotonic clock, in seconds. */
async function machineWithStuckJob() {
  const { host, killed } = await machineWithJobs();
  for (const job of [1, 12]) host.put(`${stepGroup(job)}/cgroup.kill`, '');
  host.programs.set('squeue', () => ({ stdout: '1 eve\n' }));
  host.programs.set('scontrol', () => ({ stdout: 'KillWait                = 120 sec\n' }));
  host.programs.set('pgrep', () => ({ exitCode: 1 }));
  const [node] = nodesFrom('NodeName=atlas State=IDLE+COMPLETING\n');
  const stuck = new StuckSteps();
  return {
    host,
    killed,
    passAt: (seconds: number, isDataAway = false) => stuck.end(host, node, 1000 * seconds, isDataAway),
  };
}

test("the programs of a job that does not end are killed, but only after the lab's KillWait", async () => {
  const { killed, passAt } = await machineWithStuckJob();
  for (const seconds of [0, 110]) await passAt(seconds);
  assert.deepEqual(killed, []);
  await passAt(130);
  assert.deepEqual(killed, [stepGroup(1)]);
});

test('a step is killed if it has no programs, but not if pgrep times out while it looks for them', async () => {
  const { host, passAt } = await machineWithStuckJob();
  const stepd = host.startProcess('slurmstepd', '/run/step');
  let exitCode = -1;
  host.programs.set('pgrep', ([option]) => (option === '--parent' ? { exitCode } : { stdout: `${stepd}\n` }));
  await passAt(0);
  await assert.rejects(passAt(40), /pgrep failed/);
  assert.ok(host.processes.has(stepd));
  exitCode = 1;
  await passAt(50);
  assert.ok(!host.processes.has(stepd));
});

test('a killed program that waits for a data folder does not hold its node, unless it has a GPU', async () => {
  const { host, passAt } = await machineWithStuckJob();
  const stepd = host.startProcess('slurmstepd', '/run/step');
  host.programs.set('pgrep', ([option]) => ({ stdout: option === '--full' ? `${stepd}\n` : '9999\n' }));
  const gpuRecord = '/run/clusteros-gpu-jobs/1';
  for (const seconds of [0, 100]) await passAt(seconds, true);
  await passAt(130, false);
  host.put(gpuRecord, '0');
  await passAt(140, true);
  assert.ok(host.processes.has(stepd));
  await host.removeFile(gpuRecord);
  await passAt(150, true);
  assert.ok(!host.processes.has(stepd));
});

test('the programs of all stuck jobs are killed even if pgrep times out', async () => {
  const { host, killed, passAt } = await machineWithStuckJob();
  host.programs.set('squeue', () => ({ stdout: '1 ada\n12 eve\n' }));
  host.programs.set('pgrep', () => ({ exitCode: -1 }));
  await passAt(0);
  await assert.rejects(passAt(130), /pgrep failed/);
  assert.deepEqual(killed, [stepGroup(1), stepGroup(12)]);
});
