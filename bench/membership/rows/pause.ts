// Row "pause": stops an agent for 4 s, later blocks the event loop of an agent for 3 s, and counts wrongly reported failures.
import type { Figure } from '../../testbed/table.ts';
import type { Cluster } from '../cluster.ts';
import { blockMs, longPauseMs, pauseRunsMax, pauseWatchMs } from '../limits.ts';
import { marksText, selectEvents } from '../log-events.ts';
import type { RowContext } from '../row-context.ts';
import { blockLoop, hasEventLoop, stop } from '../stall.ts';
import type { WatchedAgent } from '../watched-agent.ts';
import { everySize, type Row } from './row.ts';

export const pause: Row = {
  name: 'pause',
  about:
    'stop an agent for 4 s, later block the event loop of an agent for 3 s, and count wrongly reported failures',
  sizesOf: everySize,
  async measure(context) {
    const network = await context.bridge();
    const cluster = await context.formed(network);
    const canBlock = hasEventLoop(cluster.randomAgent());
    const stopped = await series(context, cluster, 'one agent stopped for 4 s (SIGSTOP)', agent =>
      stop(cluster, agent, longPauseMs),
    );
    const blocked = await series(context, cluster, 'event loop of one agent blocked for 3 s', agent =>
      canBlock ? blockLoop(network, context.resources, agent, blockMs) : stop(cluster, agent, blockMs),
    );
    return [stopped, { ...blocked, text: `${blocked.text}${canBlock ? '' : ' (by SIGSTOP)'}` }];
  },
};

async function series(
  context: RowContext,
  cluster: Cluster,
  name: string,
  stall: (agent: WatchedAgent) => Promise<void>,
): Promise<Figure> {
  const sinceMs = performance.now();
  const runs = Math.min(context.runs, pauseRunsMax);
  for (let run = 1; run <= runs; run += 1) {
    await context.randomDelay(cluster);
    const agent = cluster.randomAgent();
    const runSinceMs = performance.now();
    await stall(agent);
    const stalledMs = performance.now() - runSinceMs;
    await cluster.wait(pauseWatchMs);
    const marks = marksText(selectEvents(cluster, { kind: 'failed', sinceMs: runSinceMs }));
    context.logProgress(
      `${name}, run ${run} with ${agent.name}, ${stalledMs.toFixed(0)} ms: agents marked as failed: ${marks}`,
    );
  }
  const suspicions = selectEvents(cluster, { kind: 'suspected', sinceMs }).length;
  const marks = marksText(selectEvents(cluster, { kind: 'failed', sinceMs }));
  return {
    what: `${name}: healthy agents marked as failed`,
    goal: '0',
    text: `${marks} (runs: ${runs}, suspicions: ${suspicions})`,
  };
}
