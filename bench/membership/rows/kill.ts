// Row "kill": kills a random agent, and restarts it when all others have marked it as failed.

import { elapsedMs, type Sample, seconds, single, summary } from '../../testbed/samples.ts';
import { cooldownMs, detectionTimeoutMs, returnTimeoutMs } from '../limits.ts';
import { marksText, selectEvents } from '../log-events.ts';
import type { LogEvent } from '../watched-agent.ts';
import { everySize, type Row } from './row.ts';

const goals: Readonly<Record<number, string>> = { 3: '≤ 1 s', 16: '≤ 1.5 s', 48: '≤ 2 s' };

export const kill: Row = {
  name: 'kill',
  about: 'kill an agent, wait until all others mark it as failed, and restart it',
  sizesOf: everySize,
  async measure(context) {
    const cluster = await context.formed(await context.loopback());
    const [suspected, first, every]: [Sample[], Sample[], Sample[]] = [[], [], []];
    const [backFromListening, backFromSpawn]: [Sample[], Sample[]] = [[], []];
    const falseMarks: LogEvent[] = [];
    let incomplete = 0;
    for (let run = 1; run <= context.runs; run += 1) {
      await context.randomDelay(cluster);
      const victim = cluster.randomAgent();
      const killedAtMs = cluster.kill(victim);
      const everyAtMs = await cluster.until(() => cluster.allMarkFailed(victim.name), detectionTimeoutMs);
      const about = (member: string) => member === victim.name;
      const firstMs = (kind: 'suspected' | 'failed') =>
        elapsedMs(killedAtMs, selectEvents(cluster, { kind, sinceMs: killedAtMs, about })[0]?.atMs);
      suspected.push(firstMs('suspected'));
      first.push(firstMs('failed'));
      every.push(elapsedMs(killedAtMs, everyAtMs));
      await victim.child.exited;

      const again = await cluster.restart(victim.spec);
      const listeningAtMs = await cluster.untilListening();
      const seenAtMs = await cluster.until(() => cluster.othersSee(again), returnTimeoutMs);
      backFromListening.push(elapsedMs(listeningAtMs, seenAtMs));
      backFromSpawn.push(elapsedMs(again.spawnedAtMs, seenAtMs));
      await cluster.wait(cooldownMs);
      incomplete += (await cluster.incompleteTables([again])).length;
      const isOther = (member: string) => member !== victim.name;
      falseMarks.push(...selectEvents(cluster, { kind: 'failed', sinceMs: killedAtMs, about: isOther }));
      context.logProgress(
        `kill ${run} of ${victim.name}: all others mark it as failed after ${single(every.at(-1), seconds)}, ` +
          `see it again ${single(backFromListening.at(-1), seconds)} after it listens`,
      );
    }
    return [
      {
        what: 'SIGKILL to one agent → first suspicion',
        text: summary(suspected, seconds, detectionTimeoutMs),
      },
      {
        what: 'SIGKILL to one agent → first other agent marks it as failed',
        text: summary(first, seconds, detectionTimeoutMs),
      },
      {
        what: 'SIGKILL to one agent → all others mark it as failed',
        goal: goals[context.size] ?? '',
        text: summary(every, seconds, detectionTimeoutMs),
      },
      {
        what: 'SIGKILL to one agent: healthy agents marked as failed',
        goal: '0',
        text: marksText(falseMarks),
      },
      {
        what: 'restarted agent listens → all others see it',
        text: summary(backFromListening, seconds, returnTimeoutMs),
      },
      {
        what: 'agent process restarted → all others see it',
        text: summary(backFromSpawn, seconds, returnTimeoutMs),
      },
      {
        what: `restarted agents whose own member table is still incomplete after ${cooldownMs / 1000} s`,
        goal: '0',
        text: `${incomplete} of ${context.runs}`,
      },
    ];
  },
};
