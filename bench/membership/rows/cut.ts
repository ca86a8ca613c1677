// Row "cut": disconnects a host without resetting its connections, and reconnects it when all others have marked it as failed. Failures
// that the disconnected host reports are not counted.

import { elapsedMs, type Sample, seconds, single, summary } from '../../testbed/samples.ts';
import { cooldownMs, detectionTimeoutMs, healTimeoutMs } from '../limits.ts';
import { marksText, selectEvents } from '../log-events.ts';
import type { LogEvent } from '../watched-agent.ts';
import { everySize, type Row } from './row.ts';

export const cut: Row = {
  name: 'cut',
  about: 'disconnect a host, wait until all others mark it as failed, and reconnect it',
  sizesOf: everySize,
  async measure(context) {
    const network = await context.bridge();
    let cluster = await context.formed(network);
    const [suspected, every, healed]: [Sample[], Sample[], Sample[]] = [[], [], []];
    const falseMarks: LogEvent[] = [];
    for (let run = 1; run <= context.runs; run += 1) {
      await context.randomDelay(cluster);
      const { name, spec } = cluster.randomAgent();
      const cutAtMs = performance.now();
      await network.disconnect(spec.number);
      const everyAtMs = await cluster.until(() => cluster.allMarkFailed(name), detectionTimeoutMs);
      const by = (other: string) => other !== name;
      const about = (member: string) => member === name;
      const suspicion = selectEvents(cluster, { kind: 'suspected', sinceMs: cutAtMs, about, by })[0];
      suspected.push(elapsedMs(cutAtMs, suspicion?.atMs));
      every.push(elapsedMs(cutAtMs, everyAtMs));
      const reconnectedAtMs = performance.now();
      await network.connect(spec.number);
      const convergedAtMs = await cluster.untilAllSeeAll(healTimeoutMs);
      healed.push(elapsedMs(reconnectedAtMs, convergedAtMs));
      falseMarks.push(...selectEvents(cluster, { kind: 'failed', sinceMs: cutAtMs, about: by, by }));
      context.logProgress(
        `cut ${run} of ${name}: all others mark it as failed after ${single(every.at(-1), seconds)}, ` +
          `all agents see each other ${single(healed.at(-1), seconds)} after it is reconnected`,
      );
      if (run === context.runs) break;
      if (convergedAtMs === undefined) {
        await cluster.killAll();
        cluster = await context.formed(network);
      } else await cluster.wait(cooldownMs);
    }
    return [
      { what: 'host disconnected → first suspicion', text: summary(suspected, seconds, detectionTimeoutMs) },
      {
        what: 'host disconnected → all others mark it as failed',
        goal: '≤ 4 s',
        text: summary(every, seconds, detectionTimeoutMs),
      },
      {
        what: 'host disconnected and reconnected: healthy agents that connected agents marked as failed',
        goal: '0',
        text: marksText(falseMarks),
      },
      { what: 'host reconnected → all agents see each other', text: summary(healed, seconds, healTimeoutMs) },
    ];
  },
};
