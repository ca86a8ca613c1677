// Row "form": starts new agents, and measures the time until all of them see each other.

import { elapsedMs, type Sample, seconds, single, summary } from '../../testbed/samples.ts';
import { latest } from '../cluster.ts';
import { formTimeoutMs } from '../limits.ts';
import { everySize, type Row } from './row.ts';

export const form: Row = {
  name: 'form',
  about: 'start new agents, and wait until all see each other',
  sizesOf: everySize,
  async measure(context) {
    const network = await context.loopback();
    const fromListening: Sample[] = [];
    const fromSpawn: Sample[] = [];
    for (let run = 1; run <= context.runs; run += 1) {
      const cluster = context.cluster(network);
      await cluster.startWithSeed();
      const listeningAtMs = await cluster.untilListening();
      const spawnedAtMs = latest(cluster.agents.map(agent => agent.spawnedAtMs)) ?? listeningAtMs;
      const convergedAtMs = await cluster.untilAllSeeAll();
      fromListening.push(elapsedMs(listeningAtMs, convergedAtMs));
      fromSpawn.push(elapsedMs(spawnedAtMs, convergedAtMs));
      context.logProgress(
        `run ${run}: all agents see each other ${single(fromListening.at(-1), seconds)} after the last one listens`,
      );
      await cluster.killAll();
    }
    return [
      {
        what: 'last agent listens → all agents see each other',
        goal: 'not slower than Serf',
        text: summary(fromListening, seconds, formTimeoutMs),
      },
      {
        what: 'last agent process started → all agents see each other',
        text: summary(fromSpawn, seconds, formTimeoutMs),
      },
    ];
  },
};
