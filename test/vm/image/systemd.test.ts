// Tests the agent as a systemd service on Debian 12, with the packaged units and Debian's kernel.
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import {
  agentUnit,
  clusterctl,
  done,
  installAgents,
  until,
  untilHealthy,
} from '../../harness/cluster/agent-service.ts';
import { clusterTimeoutMs, jobTimeoutMs } from '../../harness/image/limits.ts';
import { Rack } from '../../harness/image/rack.ts';
import { missingForImage } from '../../harness/image/requirements.ts';
import type { VirtualMachine } from '../../harness/image/virtual-machine.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForImage();
const test = testUnless(missing);
const packagedUnits = ['slurmctld.service', 'slurmd.service', 'munge.service'] as const;
const daemons = ['munged', 'slurmctld', 'slurmd'] as const;
/** Runs a command as the ordinary user "games", which exists on every Debian system. */
const asUser = ['setpriv', '--reuid', 'games', '--regid', 'games', '--clear-groups'];

let rack: Rack;
let machine: VirtualMachine;

before(async () => {
  if (missing !== undefined) return;
  rack = await Rack.build(1, 2);
  machine = rack.machine('node-a');
  await machine.powerOn();
});
after(() => rack?.remove());

/** Runs a shell script as an ordinary user's job, and waits until the job has finished. */
async function runJob(script: string) {
  const argv = [...asUser, 'srun', '--chdir=/tmp', 'sh', '-c', script];
  return await machine.run(argv, { timeoutMs: jobTimeoutMs });
}

async function submit(script: string): Promise<string> {
  const argv = [...asUser, 'sbatch', '--parsable', '--chdir=/tmp', '--output=/dev/null', `--wrap=${script}`];
  return (await done(machine, argv)).trim();
}

async function jobText(job: string): Promise<string> {
  return (await machine.run(['scontrol', '-o', 'show', 'job', job])).stdout;
}

/** Waits until slurmctld has saved the job, and syncs the disk. */
async function untilSaved(job: string): Promise<void> {
  const beganAt = Number(await done(machine, ['date', '+%s.%N']));
  // slurmctld saves changes with a delay. This additional change causes a save that is newer than `beganAt`.
  await done(machine, ['scontrol', 'update', `jobid=${job}`, `comment=${beganAt}`]);
  const argv = ['stat', '--format=%.Y', '/var/lib/slurm/slurmctld/job_state'];
  const isSaved = async () => Number((await machine.run(argv)).stdout) > beganAt;
  await until(machine, { what: 'slurmctld to save the job' }, isSaved);
  await done(machine, ['sync']);
}

/** Returns the PIDs of the daemons. Fails unless each daemon has exactly one process. */
async function daemonPids(): Promise<readonly string[]> {
  const pids = [];
  for (const each of daemons) pids.push((await done(machine, ['pgrep', '--exact', each])).trim());
  for (const each of pids) assert.match(each, /^\d+$/, 'a daemon does not have exactly one process');
  return pids;
}

test('the packaged units are enabled before the agent is installed', async () => {
  const states = await done(machine, ['systemctl', 'is-enabled', ...packagedUnits]);
  assert.deepEqual(states.trim().split('\n'), ['enabled', 'enabled', 'enabled']);
  // The output is "degraded" if a unit has failed.
  assert.equal((await machine.run(['systemctl', 'is-system-running', '--wait'])).stdout, 'running\n');
  await done(machine, ['systemctl', 'is-active', 'munge.service']);
});

test('the agent runs SLURM on a single machine', async () => {
  await installAgents([machine]);
  await untilHealthy(machine);
  const { exitCode, stdout, stderr } = await runJob('hostname; id --user --name');
  assert.equal(exitCode, 0, stderr);
  assert.equal(stdout, 'node-a\ngames\n');
  const shown = await clusterctl(machine, ['service', 'show', 'slurm']);
  assert.match(shown.stdout, /ready/, shown.stderr);
});

test('the agent has masked the packaged units, and none of them is running', async () => {
  // Ignore the exit code, which is 1 if no unit is enabled.
  const { stdout: enabled } = await machine.run(['systemctl', 'is-enabled', ...packagedUnits]);
  assert.deepEqual(enabled.trim().split('\n'), ['masked', 'masked', 'masked']);
  const { stdout: active } = await machine.run(['systemctl', 'is-active', ...packagedUnits]);
  assert.ok(!/^active$/m.test(active), active);
});

test('restarting the agent stops neither the daemons nor a running job', async () => {
  const job = await submit('sleep 30');
  const isRunning = async () => /JobState=RUNNING/.test(await jobText(job));
  await until(machine, { what: 'the job to run' }, isRunning);
  const pids = await daemonPids();
  // systemctl waits until the agent reports that it is ready.
  await done(machine, ['systemctl', 'restart', agentUnit], clusterTimeoutMs);
  // Check the PIDs immediately. If the emulated machine stalls for longer than the role lease, the agent correctly stops slurmctld and
  // starts it again.
  assert.deepEqual(await daemonPids(), pids);
  await untilHealthy(machine);
  const hasEnded = async () => !/JobState=(RUNNING|COMPLETING)/.test(await jobText(job));
  await until(machine, { what: 'the job to finish' }, hasEnded);
  assert.match(await jobText(job), /JobState=COMPLETED .*Restarts=0 .*ExitCode=0:0/);
});

test('after a power cut, the machine and its job queue recover automatically', async () => {
  const job = await submit('sleep 600');
  await until(machine, { what: 'the job to run' }, async () => /JobState=RUNNING/.test(await jobText(job)));
  await untilSaved(job);
  await machine.powerOff();
  await machine.powerOn();
  await untilHealthy(machine);
  assert.match(await jobText(job), new RegExp(`^JobId=${job} `));
  await done(machine, ['scancel', job]);
  assert.equal((await runJob('hostname')).stdout, 'node-a\n');
});
