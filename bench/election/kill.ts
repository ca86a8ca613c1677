// Kills the leader several times, and measures the time until all others know the next one.
import { logProgress } from '../testbed/progress.ts';
import { elapsedMs, type Sample, seconds, single, summary } from '../testbed/samples.ts';
import type { Cluster } from './cluster.ts';
import { cooldownMs, leaderChangeTimeoutMs, phaseMaxMs } from './limits.ts';

export async function killLeaders(cluster: Cluster, runs: number): Promise<string> {
  const known: Sample[] = [];
  for (let run = 1; run <= runs; run += 1) {
    await cluster.wait(Math.random() * phaseMaxMs);
    const leader = cluster.leader();
    const term = leader.leaderEvent?.term ?? 0;
    const killedAtMs = cluster.kill(leader);
    const allKnow = () => {
      const later = cluster.agents.flatMap(({ leaderEvent: seen }) =>
        seen && seen.term > term ? seen.atMs : [],
      );
      return later.length === cluster.agents.length ? Math.max(...later) : undefined;
    };
    known.push(elapsedMs(killedAtMs, await cluster.until(allKnow, leaderChangeTimeoutMs)));
    logProgress(`run ${run}: the others know a new leader after ${single(known.at(-1), seconds)}`);
    await leader.child.exited;
    await cluster.start(leader.spec);
    await cluster.untilHealthy();
    await cluster.wait(cooldownMs);
  }
  return summary(known, seconds, leaderChangeTimeoutMs);
}
