// Row "write": measures durable writes, first one at a time through the leader and through a follower, and then from many clients at once.
// Each write must add an entry to the log.
import { setTimeout as sleep } from 'node:timers/promises';
import { processorMs } from '../../testbed/process-cost.ts';
import { milliseconds, percentile, single, summary, writesPerSecond } from '../../testbed/samples.ts';
import type { Figure } from '../../testbed/table.ts';
import type { Cluster } from '../cluster.ts';
import type { Connection } from '../contender.ts';
import {
  callTimeoutMs,
  concurrentMs,
  forwardedWarmUpWrites,
  forwardedWrites,
  refusedTimeoutMs,
  retryMs,
  serialWrites,
  warmUpWrites,
  writerCount,
} from '../limits.ts';
import type { RowContext } from '../row-context.ts';
import type { Row } from './row.ts';

export const write: Row = {
  name: 'write',
  about: 'durable writes: serial through the leader and a follower, then concurrent',
  measure: context =>
    context.withCluster(async cluster => {
      const leader = cluster.connectionTo(cluster.leader());
      const follower = cluster.followers()[0];
      if (follower === undefined) throw new Error('the leader has no followers');
      const before = (await leader.status()).lastIndex;
      const spent = () => cluster.agents.reduce((sum, { child }) => sum + processorMs(child.pid), 0);
      await serial(leader, 0, warmUpWrites);
      const spentBefore = spent();
      const direct = await serial(leader, 0, serialWrites);
      const perWrite = (spent() - spentBefore) / serialWrites;
      const other = cluster.connectionTo(follower);
      const forwarded = await serial(other, forwardedWarmUpWrites, forwardedWrites);
      const { count, rates } = await concurrent(context, cluster);
      const entries = (await leader.status()).lastIndex - before;
      const answered = warmUpWrites + direct.count + forwarded.count + count;
      if (entries < answered)
        throw new Error(`${answered} writes were answered, but the log has only ${entries} new entries`);
      const figures: Figure[] = [
        { what: 'serial durable write through the leader', goal: '≤ 2 × etcd', text: textOf(direct) },
        {
          what: 'CPU time of all three members per serial write through the leader',
          text: `**${single(perWrite, milliseconds)}**`,
        },
        { what: 'serial durable write through a follower', text: textOf(forwarded) },
        {
          what: `${writerCount} concurrent writers through the leader, writes per second`,
          text: summary(rates, writesPerSecond),
        },
      ];
      for (const { what, text } of figures) context.logProgress(`${what}: ${text}`);
      return figures;
    }),
};

interface Series {
  /** Duration of each write in milliseconds, including repeated attempts. */
  readonly took: readonly number[];
  /** Number of refused attempts. */
  readonly refused: number;
  /** Number of writes, including the warm-up. */
  readonly count: number;
}

async function serial(connection: Connection, warmUp: number, counted: number): Promise<Series> {
  const took: number[] = [];
  let refused = 0;
  for (let number = 0; number < warmUp + counted; number += 1) {
    const tries = await untilWritten(connection);
    if (number < warmUp) continue;
    took.push(tries.tookMs);
    refused += tries.refused;
  }
  return { took, refused, count: warmUp + counted };
}

/** Repeats a refused write until it succeeds. @throws Error if the write is still refused after `refusedTimeoutMs` */
async function untilWritten(
  connection: Connection,
): Promise<{ readonly tookMs: number; readonly refused: number }> {
  const begunAtMs = performance.now();
  for (let refused = 0; ; refused += 1) {
    try {
      await connection.write();
      return { tookMs: performance.now() - begunAtMs, refused };
    } catch (error) {
      if (performance.now() > begunAtMs + refusedTimeoutMs) throw error;
      await sleep(retryMs);
    }
  }
}

function textOf({ took, refused }: Series): string {
  const tail = `99 % ${single(percentile(took, 99), milliseconds)}`;
  return `${summary(took, milliseconds)}, ${tail}${refused === 0 ? '' : `; refused attempts: ${refused}`}`;
}

/** Returns the number of writes in each second after the warm-up, and the total number of writes including the warm-up. */
async function concurrent(
  { contender }: RowContext,
  cluster: Cluster,
): Promise<{ readonly count: number; readonly rates: readonly number[] }> {
  const { spec } = cluster.leader();
  const opening = Array.from({ length: writerCount }, () => contender.connect(spec, callTimeoutMs));
  const connections = await Promise.all(opening);
  const countsFromMs = performance.now() + concurrentMs / 2;
  const endsAtMs = countsFromMs + concurrentMs;
  const rates = Array.from({ length: Math.floor(concurrentMs / 1000) }, () => 0);
  let count = 0;
  const writeOn = async (connection: Connection) => {
    while (performance.now() < endsAtMs) {
      await connection.write();
      count += 1;
      const second = Math.floor((performance.now() - countsFromMs) / 1000);
      if (rates[second] !== undefined) rates[second] += 1;
    }
  };
  await Promise.all(connections.map(writeOn)).finally(() => {
    for (const connection of connections) connection.close();
  });
  return { count, rates };
}
