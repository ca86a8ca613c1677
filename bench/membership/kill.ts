// Kills a random agent several times, and measures the time until all others have marked it as failed.
import { logProgress } from '../testbed/progress.ts';
import { elapsedMs, type Sample, seconds, single, summary } from '../testbed/samples.ts';
import type { Cluster } from './cluster.ts';
import { cooldownMs, detectionTimeoutMs, phaseMaxMs } from './limits.ts';

export async function killMembers(cluster: Cluster, runs: number): Promise<string> {
  const noticed: Sample[] = [];
  for (let run = 1; run <= runs; run += 1) {
    await cluster.wait(Math.random() * phaseMaxMs);
    const victim = cluster.randomAgent();
    const killedAtMs = cluster.kill(victim);
    noticed.push(
      elapsedMs(
        killedAtMs,
        await cluster.until(() => cluster.allMarkFailed(victim.name), detectionTimeoutMs),
      ),
    );
    logProgress(
      `run ${run}: all others mark ${victim.name} as failed after ${single(noticed.at(-1), seconds)}`,
    );
    await victim.child.exited;
    await cluster.untilSeen([await cluster.restart(victim.spec)]);
    await cluster.wait(cooldownMs);
  }
  return summary(noticed, seconds, detectionTimeoutMs);
}
