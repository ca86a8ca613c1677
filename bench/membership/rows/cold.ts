// Row "cold": kills all agents at once, and restarts them from disk without peer addresses.

import { elapsedMs, type Sample, seconds, single, summary } from '../../testbed/samples.ts';
import { type Cluster, latest } from '../cluster.ts';
import { coldGoalMs, coldPauseMs, coldSizeMax, coldTimeoutMs, settleMs } from '../limits.ts';
import type { Row } from './row.ts';

export const cold: Row = {
  name: 'cold',
  about: 'kill all agents, and restart them from disk without peer addresses',
  sizesOf: sizes => sizes.filter(size => size <= coldSizeMax),
  async measure(context) {
    const network = await context.loopback();
    const [fromListening, fromSpawn]: [Sample[], Sample[]] = [[], []];
    const incomplete: number[] = [];
    let cluster: Cluster | undefined;
    for (let run = 1; run <= context.runs; run += 1) {
      cluster ??= await context.formed(network);
      await cluster.killAll();
      await cluster.wait(coldPauseMs);
      await cluster.startFromDisk();
      const spawnedAtMs = latest(cluster.agents.map(agent => agent.spawnedAtMs)) ?? Number.NaN;
      const listeningAtMs = await cluster.untilListening();
      const convergedAtMs = await cluster.untilAllSeeAll(coldTimeoutMs);
      fromListening.push(elapsedMs(listeningAtMs, convergedAtMs));
      fromSpawn.push(elapsedMs(spawnedAtMs, convergedAtMs));
      const tables = (await cluster.incompleteTables()).length;
      incomplete.push(tables);
      context.logProgress(
        `run ${run}: all agents see each other after ${single(fromListening.at(-1), seconds)}, incomplete member tables: ${tables}`,
      );
      if (convergedAtMs === undefined || tables > 0) {
        await cluster.killAll();
        cluster = undefined;
      } else await cluster.wait(settleMs);
    }
    const inTime = fromListening.filter(
      (sample, run) => sample !== undefined && sample <= coldGoalMs && incomplete[run] === 0,
    ).length;
    const what = 'all agents killed and restarted from disk';
    return [
      {
        what: `${what}: runs in which all see each other within ${coldGoalMs / 1000} s`,
        goal: 'all',
        text: `**${inTime} of ${context.runs}**`,
      },
      {
        what: `${what}: last agent listens → all agents see each other`,
        goal: `≤ ${coldGoalMs / 1000} s`,
        text: summary(fromListening, seconds, coldTimeoutMs),
      },
      {
        what: `${what}: last agent process started → all agents see each other`,
        text: summary(fromSpawn, seconds, coldTimeoutMs),
      },
      {
        what: `${what}: agents with an incomplete member table at the end (worst run)`,
        goal: '0',
        text: `${Math.max(...incomplete)} of ${context.size}`,
      },
    ];
  },
};
