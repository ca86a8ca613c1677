// Measures durable writes through the leader, one at a time. Each write must add an entry to the log.
import { milliseconds, percentile, single, summary } from '../testbed/samples.ts';
import type { Cluster } from './cluster.ts';
import { serialWrites, warmUpWrites } from './limits.ts';

export async function writeSerially(cluster: Cluster): Promise<string> {
  const leader = cluster.connectionTo(cluster.leader());
  const before = (await leader.status()).lastIndex;
  const all: number[] = [];
  while (all.length < warmUpWrites + serialWrites) {
    const begunAtMs = performance.now();
    await leader.write();
    all.push(performance.now() - begunAtMs);
  }
  const entries = (await leader.status()).lastIndex - before;
  if (entries < all.length)
    throw new Error(`${all.length} writes were answered, but the log has only ${entries} new entries`);
  const took = all.slice(warmUpWrites);
  return `${summary(took, milliseconds)}, 99 % ${single(percentile(took, 99), milliseconds)}`;
}
