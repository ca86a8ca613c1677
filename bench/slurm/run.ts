// Measures how long a machine needs to join SLURM, with its agent and by hand, and how long users cannot submit jobs while the leader or
// the controller changes. Prints one Markdown table.
// usage: node bench/slurm/run.ts [--runs N] [--together N]
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import {
  clusterctl,
  clusterctlText,
  peerAddress,
  startAgents,
} from '../../test/harness/agents/agent-host.ts';
import type { Host } from '../../test/harness/lab/host.ts';
import { Lab } from '../../test/harness/lab/lab.ts';
import { missingForSlurm } from '../../test/harness/lab/requirements.ts';
import { untilEndedOnce } from '../../test/harness/slurm/slurm-queue.ts';
import { waitFor } from '../../test/harness/wait-for.ts';
import { logProgress } from '../testbed/progress.ts';
import { Report } from '../testbed/report.ts';
import { seconds, summary } from '../testbed/samples.ts';
import { type Join, joinByAgent, joinByHand } from './joins.ts';
import {
  cooldownMs,
  defaultRuns,
  defaultTogether,
  joinTimeoutMs,
  moves,
  togetherTimeoutMs,
} from './limits.ts';
import { Submissions } from './submissions.ts';

const founders = 3;
const { values } = parseArgs({ options: { runs: { type: 'string' }, together: { type: 'string' } } });
const [runs, together] = [Number(values.runs ?? defaultRuns), Number(values.together ?? defaultTogether)];
const missing = missingForSlurm();
const isCount = (count: number, least: number) => Number.isSafeInteger(count) && count >= least;
if (!isCount(runs, 1) || !isCount(together, 0) || missing !== undefined) {
  console.error(missing ?? 'usage: node bench/slurm/run.ts [--runs N] [--together N]');
  process.exit(2);
}

const slurm = {
  name: 'agent',
  version: () => `SLURM from Debian, ${runs} consecutive joins of each kind`,
};
const report = await Report.begin(
  [slurm, { name: 'by hand', version: () => 'by hand: key, munged, slurm.conf, slurmd' }],
  undefined,
);
report.table.beginRow();
const lab = await Lab.start({ hosts: founders + 2 * runs + 2 * together });
try {
  const hosts = [...lab.hosts];
  const first = hosts.splice(0, founders);
  const [one] = first;
  assert.ok(one);
  const peers = first.map(peerAddress);
  await startAgents(first);
  await clusterctlText(one, ['wait', '--for', `members=${founders}`, '--timeout', '60s'], 70_000);
  await clusterctlText(one, ['wait', '--for', 'healthy', '--timeout', '90s'], 100_000);
  const serving = async () => {
    const { parts } = (await clusterctl(one, ['service', 'show', 'slurm'])) as {
      readonly parts: readonly {
        readonly holds: boolean;
        readonly member: string;
        readonly role: string;
        readonly state: string;
      }[];
    };
    const holder = parts.find(({ holds, state }) => holds && state === 'ready');
    const standbys = parts.filter(({ role, state }) => role === 'standby' && state === 'ready');
    return holder && standbys.length === 2
      ? { holder: holder.member, successor: standbys[0]?.member ?? '' }
      : undefined;
  };
  const settled = () => waitFor(serving, { timeoutMs: 90_000, what: 'a controller and two standbys' });
  const holder = lab.host((await settled()).holder);

  const [agents, hand]: [Join[], Join[]] = [[], []];
  for (let run = 1; run <= runs; run += 1) {
    const [byAgent, byHand] = hosts.splice(0, 2);
    assert.ok(byAgent && byHand);
    hand.push(await joinByHand(byHand, holder, joinTimeoutMs));
    agents.push(await joinByAgent(byAgent, peers, holder, joinTimeoutMs));
    logProgress(
      `join ${run}: agent ${JSON.stringify(agents.at(-1))}, by hand ${JSON.stringify(hand.at(-1))}`,
    );
    await sleep(cooldownMs);
  }
  const goal = '≤ 1.5 ×';
  const figures = (joins: readonly Join[]) => {
    const [idleMs, jobMs] = [joins.map(join => join.idleMs), joins.map(join => join.jobMs)];
    return [
      { what: 'start → SLURM reports the node as idle', goal, text: summary(idleMs, seconds) },
      { what: 'start → output of the first srun on it', goal, text: summary(jobMs, seconds) },
    ];
  };
  report.add('agent', founders, '', figures(agents));
  report.add('by hand', founders, '', figures(hand));

  if (together > 0) {
    const all = async (joins: readonly Promise<Join>[]) =>
      (await Promise.all(joins)).map(({ jobMs }) => jobMs);
    const [byHand, byAgent] = [hosts.splice(0, together), hosts.splice(0, together)];
    const handMs = await all(byHand.map(host => joinByHand(host, holder, togetherTimeoutMs)));
    logProgress(`${together} by hand: ${Math.max(...handMs)} ms`);
    const agentMs = await all(byAgent.map(host => joinByAgent(host, peers, holder, togetherTimeoutMs)));
    logProgress(`${together} agents: ${Math.max(...agentMs)} ms`);
    const what = `${together} machines started at once → output of the first srun on each`;
    report.add('agent', founders, '', [{ what, text: summary(agentMs, seconds) }]);
    report.add('by hand', founders, '', [{ what, text: summary(handMs, seconds) }]);
  }

  const submissions = new Submissions(holder);
  const blocked = async (what: string, goal: string, move: () => Promise<unknown>) => {
    const waits: number[] = [];
    for (let turn = 1; turn <= moves; turn += 1) {
      await settled();
      await sleep(cooldownMs);
      submissions.takeLongestMs();
      await move();
      await sleep(cooldownMs);
      waits.push(submissions.takeLongestMs());
      logProgress(`${what} ${turn}: no job was accepted for ${waits.at(-1)?.toFixed(0)} ms`);
    }
    report.add('agent', founders, '', [
      { what: `${what}: longest time without an accepted job`, goal, text: summary(waits, seconds) },
    ]);
  };
  await blocked('leadership transfer', '≤ 3 s', () => clusterctl(one, ['cluster', 'leader', 'transfer']));
  await blocked('controller move', '≤ 3 s', async () => {
    const { successor } = await settled();
    await clusterctl(one, ['service', 'move', 'slurm', '--to', successor], 60_000);
  });
  await submissions.end();
  await untilEnded(holder, submissions);
  const { accepted, refused } = submissions;
  const text = `accepted: ${accepted.length}, all completed once; refused: ${refused.length}`;
  report.add('agent', founders, '', [{ what: 'jobs submitted during the moves', goal: 'none lost', text }]);
} catch (error) {
  console.error(error);
  process.exitCode = 1;
} finally {
  await lab.stop();
}
report.end();

/** Waits until every accepted job has completed exactly once. */
async function untilEnded(on: Host, { accepted }: Submissions): Promise<void> {
  for (const job of accepted) await untilEndedOnce(on, job, 120_000);
}
