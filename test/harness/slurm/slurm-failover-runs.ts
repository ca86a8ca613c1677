// Measures failovers of the SLURM controller. `npm run lab:slurm-failover -- --runs 20` cuts the power of the controller's machine 20 times
// while jobs are running. It measures the time until another controller works, and checks that there are never two controllers at the same
// time. Prints each run, and a table with the minimum, median and maximum of each phase.
//
// `--fault` selects a different fault. `agent` only kills the agent, and restarts it after 5 s, as systemd would. With this fault, no job
// may be lost or run twice. `hang` freezes the agent (SIGSTOP), and `stop` stops it as systemd would (SIGTERM). After these two faults, the
// agent is restarted once another controller works.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { AgentEvent } from '../agents/agent-host.ts';
import { membersOn, untilCluster } from '../agents/agent-host.ts';
import { LabCluster } from '../agents/lab-cluster.ts';
import type { Host } from '../lab/host.ts';
import { missingForSlurm } from '../lab/requirements.ts';
import { waitFor } from '../wait-for.ts';
import { PortWatch, trust } from './port-watch.ts';
import { serves } from './slurm-controller.ts';
import { SlurmLoad } from './slurm-load.ts';
import { queueKept, runAsUser, submit, untilEndedOnce } from './slurm-queue.ts';

interface Run {
  readonly failedMs: number;
  readonly assignedMs: number;
  readonly readyMs: number;
  readonly srunMs: number;
}

const { values } = parseArgs({
  options: { runs: { type: 'string', default: '20' }, fault: { type: 'string', default: 'power' } },
});
const runs = Number(values.runs);
const missing = missingForSlurm();
const faults = ['agent', 'power', 'hang', 'stop'];
const isAgentOnly = values.fault === 'agent';
if (!Number.isSafeInteger(runs) || runs < 1 || !faults.includes(values.fault) || missing !== undefined) {
  console.error(
    missing ?? `usage: npm run lab:slurm-failover -- [--runs N] [--fault ${faults.join('|')}]   N: 1 or more`,
  );
  process.exit(2);
}

const cluster = new LabCluster({});

async function settled(on: Host): Promise<string> {
  return waitFor(
    async () => {
      const all = await membersOn(on);
      const holder = all.find(row => serves(row, 'controller'));
      const ready =
        all.filter(row => serves(row, 'standby')).length >= 2 && all.every(row => serves(row, 'worker'));
      return holder && ready ? holder.name : undefined;
    },
    { timeoutMs: 120_000, what: 'a controller, two standbys and all workers to be ready' },
  );
}

/** Submits a job, a dependent job and an array of jobs. None of them can run on `except`. */
async function jobs(on: Host, except: string): Promise<{ readonly running: string; readonly all: string[] }> {
  const running = await submit(on, 'sleep 25', '-x', except);
  const dependent = await submit(on, 'true', '-x', except, '-d', `afterok:${running}`);
  const array = await submit(on, 'sleep 1', '-x', except, '--array=1-4');
  const tasks = [1, 2, 3, 4].map(n => `${array}_${n}`);
  // Wait until the short tasks have ended. If slurmctld has not saved this before the power cut, the tasks run again, which this program
  // does not test.
  await ended(on, tasks);
  return { running, all: [running, dependent, ...tasks] };
}

async function ended(on: Host, ids: readonly string[]): Promise<void> {
  for (const id of ids) await untilEndedOnce(on, id, 120_000);
}

/** Kills the agent and restarts it after 5 s, like systemd (RestartSec in node-agent.service). */
async function restartAgent(name: string): Promise<void> {
  await cluster.agentOn(name).crash();
  restarted = sleep(5000).then(() => cluster.restart(name));
  restarted.catch(() => {});
}
let restarted: Promise<unknown> = Promise.resolve();

async function failOver(): Promise<Run> {
  const { first } = cluster;
  const former = await settled(first);
  const others = cluster.hosts.filter(({ name }) => name !== former);
  const [one] = others;
  assert.ok(one);
  turns.push(cluster.lab.host(former).ip);
  const { running, all } = await jobs(one, former);
  await queueKept(cluster.lab.host(former), running, 2);
  const load = isAgentOnly ? new SlurmLoad(one) : undefined;
  // Wait until there are jobs in every state, some of which slurmctld has not saved yet.
  if (load)
    await waitFor(() => load.acknowledged.size >= 20, { what: 'SLURM to accept 20 jobs', timeoutMs: 60_000 });
  const atMs = Date.now();
  if (isAgentOnly) await restartAgent(former);
  else if (values.fault === 'power') await cluster.lab.powerOff(former);
  else cluster.agentOn(former).kill(values.fault === 'hang' ? 'SIGSTOP' : 'SIGTERM');
  const seen = (event: string, isIt: (each: AgentEvent) => boolean) =>
    waitFor(
      () =>
        others
          .flatMap(({ name }) => cluster.eventsOf(name, event))
          .filter(each => each.atMs >= atMs && isIt(each))
          .sort((a, b) => a.atMs - b.atMs)[0],
      { timeoutMs: 60_000, what: `the event ${event}` },
    );
  const srun = (async () => {
    const argv = ['timeout', '4', 'srun', '-N1', 'true'];
    await waitFor(async () => (await runAsUser(one, argv, { timeoutMs: 20_000 })).exitCode === 0, {
      timeoutMs: 90_000,
      what: 'srun to work',
    });
    return Date.now() - atMs;
  })();
  const failed = await seen(
    values.fault === 'stop' ? 'member.left' : 'member.failed',
    ({ member }) => member === former,
  );
  // An agent that is restarted in time keeps the role.
  const assigned = isAgentOnly
    ? failed
    : await seen('service.assigned', ({ text }) => text.includes('slurm controller'));
  const ready = await seen('service.ready', ({ text }) => text.includes('slurm controller'));
  const srunMs = await srun;
  await restarted;
  await ended(one, all);
  if (load) await load.end(120_000);
  else {
    if (values.fault === 'power') await cluster.lab.powerOn(former);
    else {
      cluster.agentOn(former).kill('SIGKILL');
      // Also continue the agent's wrapper, which stopped together with the agent.
      cluster.agentOn(former).kill('SIGCONT');
      await cluster.agentOn(former).child.exited;
    }
    await cluster.restart(former);
  }
  return {
    failedMs: failed.atMs - atMs,
    assignedMs: assigned.atMs - atMs,
    readyMs: ready.atMs - atMs,
    srunMs,
  };
}

function line(what: string, figures: readonly number[]): string {
  const sorted = figures.toSorted((a, b) => a - b);
  const at = (share: number) => ((sorted[Math.round((sorted.length - 1) * share)] ?? 0) / 1000).toFixed(2);
  return `| ${what} | ${at(0)} / **${at(0.5)}** / ${at(1)} s |`;
}

/** Addresses of all controllers so far, in order. */
const turns: string[] = [];
const done: Run[] = [];
try {
  await cluster.start(5, async () => {}, 1);
  const ips = cluster.hosts.map(({ ip }) => ip);
  const watch = await PortWatch.begin(cluster.bystander, 6817, ips);
  const { first } = cluster;
  await untilCluster(first, 60, 'members=5');
  await trust(first, cluster.bystander);
  for (let n = 1; n <= runs; n++) {
    const run = await failOver();
    done.push(run);
    console.error(`run ${n} of ${runs}: ${JSON.stringify(run)}`);
  }
  turns.push(cluster.lab.host(await settled(first)).ip);
  assert.deepEqual(
    watch.turns(),
    turns.filter((ip, at) => ip !== turns[at - 1]),
    'two controllers served at the same time',
  );
} catch (error) {
  console.error(error);
  process.exitCode = 1;
} finally {
  await cluster.stop();
}
console.log(
  `${done.length} of ${runs} failovers passed. In each failover, 6 jobs ran exactly once, and two controllers never served at the same time. Time from the fault on the controller's machine until:`,
);
console.log('| | minimum / median / maximum |\n| --- | --- |');
const phases = {
  failedMs: 'another member marks the machine as failed',
  assignedMs: 'the role is assigned to another member',
  readyMs: 'the new slurmctld responds',
  srunMs: 'srun works again',
} as const;
for (const [phase, what] of Object.entries(phases) as [keyof Run, string][])
  console.log(
    line(
      what,
      done.map(run => run[phase]),
    ),
  );
