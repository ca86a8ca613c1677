// The program behind `make demo` and `make demo-stop`. It starts three simulated machines, forms a cluster, runs a job, and removes the
// machines. With KEEP=1, the machines keep running until the program is called with --stop. The demo also installs missing packages, after
// listing them.
import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { clusterctlProgram, clusterctlText, type RunningAgent, startAgents } from '../agents/agent-host.ts';
import { Lab } from '../lab/lab.ts';
import { demoClusterTimeoutMs, demoJobTimeoutMs, demoServicesTimeoutMs, graceMs } from '../lab/limits.ts';
import type { Machine } from '../lab/machine.ts';
import { clusterPackages, installPackages } from '../lab/requirements.ts';
import { waitFor } from '../wait-for.ts';
import { type DemoMachines, openLab, openLoopback, whyNoHosts } from './demo-machines.ts';
import { Narrator } from './demo-narrator.ts';

const hosts = 3;
const exitCodes = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } as const;
const { KEEP, ...environment } = process.env;
const isKept = KEEP === '1';
const isStop = hasStopOption();

/**
 * Settings for agents on loopback addresses. SLURM and the dashboard are disabled, because several copies of them would use the same ports.
 */
const withoutWorkloads = { 'integrations.slurm.enabled': false, 'http.enabled': false } as const;

let demo: DemoMachines | undefined;
let agents: readonly RunningAgent[] = [];
let isEnding = false;

function hasStopOption(): boolean {
  try {
    return parseArgs({ options: { stop: { type: 'boolean' } } }).values.stop ?? false;
  } catch (error) {
    console.error(`error: ${(error as Error).message}\nusage: node test/harness/demo/demo.ts [--stop]`);
    process.exit(2);
  }
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Prints what will happen and creates the machines. @returns undefined if packages are missing and could not be installed */
async function openMachines(): Promise<DemoMachines | undefined> {
  const reason = whyNoHosts(environment);
  if (reason !== undefined) {
    print(`Running the demo without SLURM, because ${reason}.`);
    print('Starting three ClusterOS agents on 127.0.0.1, 127.0.0.2 and 127.0.0.3.');
    if (isKept) print('KEEP=1 is ignored, because there are no simulated machines to keep.');
    return openLoopback(hosts);
  }
  if (!installPackages('the demo', clusterPackages)) return undefined;
  print(`Starting ${hosts} simulated machines on this computer, each with its own ClusterOS agent.`);
  return await openLab(hosts, isKept);
}

async function runDemo(): Promise<number> {
  demo = await openMachines();
  if (demo === undefined) return 1;
  const { machines, lab } = demo;
  const [first] = machines;
  if (first === undefined) throw new Error('no machines');
  print('');
  const narrator = new Narrator(
    machines.map(({ name }) => name),
    print,
  );
  narrator.say(`${machines.map(({ name }) => name).join(', ')} are running; starting their agents`);
  agents = await startAgents(machines, lab === undefined ? { settings: withoutWorkloads } : {});
  for (const agent of agents) narrator.follow(agent);
  await Promise.race([
    untilCluster(machines).then(() => lab && untilServices(first)),
    ...agents.map(async ({ machine, child }) => {
      const { exitCode } = await child.exited;
      throw new Error(`the agent on ${machine.name} exited with exit code ${exitCode}`);
    }),
  ]);
  narrator.say('the cluster is healthy');
  await show(first, 'clusterctl members', [clusterctlProgram, 'members']);
  if (lab !== undefined) {
    await show(first, `srun -N${hosts} -l hostname`, ['srun', `-N${hosts}`, '-l', 'hostname']);
    if (isKept) leave(lab);
    else
      print(
        '\nThe demo is complete, and its machines are being removed. To keep them, run "make demo KEEP=1".',
      );
  } else
    print(
      '\nThe demo is complete. To also run a SLURM job, run the demo as root on a machine that allows namespaces.',
    );
  return 0;
}

/** Waits until every agent reports all members and a leader. */
async function untilCluster(machines: readonly Machine[]): Promise<void> {
  const conditions = ['--for', `members=${machines.length}`, '--for', 'leader'];
  await Promise.all(machines.map(machine => untilMet(machine, conditions, demoClusterTimeoutMs)));
}

async function untilServices(machine: Machine): Promise<void> {
  const isIdle = async () => {
    const { exitCode, stdout } = await machine.run(['sinfo', '--noheader', '--format=%D %t']);
    return exitCode === 0 && stdout.trim() === `${hosts} idle`;
  };
  await waitFor(isIdle, { timeoutMs: demoServicesTimeoutMs, what: `${hosts} idle SLURM nodes` });
  await untilMet(machine, ['--for', 'healthy'], demoClusterTimeoutMs);
}

async function untilMet(machine: Machine, conditions: readonly string[], timeoutMs: number): Promise<void> {
  const timeout = ['--timeout', `${timeoutMs}ms`];
  await clusterctlText(machine, ['wait', ...conditions, ...timeout], timeoutMs + graceMs);
}

/** Runs a command on a machine, and prints the command and its output as in a terminal. */
async function show(machine: Machine, title: string, argv: readonly string[]): Promise<void> {
  const env = { CLUSTERCTL_ENDPOINT: `unix:${machine.paths.socket}` };
  const { exitCode, stdout, stderr } = await machine.run(argv, { env, timeoutMs: demoJobTimeoutMs });
  print(`\n${machine.name}$ ${title}\n${stdout}${stderr}`.trimEnd());
  if (exitCode !== 0) throw new Error(`"${title}" on ${machine.name} failed with exit code ${exitCode}`);
}

function leave(lab: Lab): void {
  lab.keep();
  demo = undefined;
  const [first] = lab.hosts;
  const programs = dirname(clusterctlProgram);
  print(`
The cluster keeps running as ${lab.name}. To open a shell on ${first?.name}, run:

  ${first?.enterCommand().join(' ')} env PATH=${programs}:$PATH bash

For another machine, change the number after --target: ${lab.hosts.map(host => `${host.name} ${host.initPid}`).join(', ')}. Commands to try in that shell:

  clusterctl status                                     show the state of the cluster
  srun -N${hosts} hostname                                     run a job on all machines
  pkill -f 'main.ts start'                              stop the agent on this machine
  node-agent start --config ${first?.paths.config} &   start the agent again

These machines do not run systemd, so journalctl does not work. The agent's log is ${first?.paths.log}.
To remove the cluster, run "make demo-stop".`);
}

async function stopKept(): Promise<number> {
  const names = await Lab.stopKept();
  print(names.length === 0 ? 'no demo is running' : `stopped ${names.join(', ')}`);
  return 0;
}

/** Cleans up and exits, after success, an error or a signal. Only the first call has an effect. */
async function end(exitCode: number): Promise<void> {
  if (isEnding) return;
  isEnding = true;
  try {
    await demo?.stop();
  } catch (error) {
    process.stderr.write(`error: could not clean up: ${reasonOf(error)}\n`);
    process.exit(1);
  }
  process.exit(exitCode);
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

for (const [signal, code] of Object.entries(exitCodes)) process.on(signal, () => end(code));
try {
  await end(await (isStop ? stopKept() : runDemo()));
} catch (error) {
  if (!isEnding) {
    process.stderr.write(`error: ${reasonOf(error)}\n`);
    for (const agent of agents) process.stderr.write(`${agent.logTail()}\n`);
  }
  await end(1);
}
