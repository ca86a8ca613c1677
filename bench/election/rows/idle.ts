// Row "idle": measures the CPU time, memory and disk flushes of members that get no requests.

import { processorMs, proportionalSetSize } from '../../testbed/process-cost.ts';
import { flushesPerSecond, mebibytes, percent, summary } from '../../testbed/samples.ts';
import type { Figure } from '../../testbed/table.ts';
import { traceFlushes } from '../flush-trace.ts';
import { idleSettleMs, idleWindowMs, traceWindowMs } from '../limits.ts';
import type { Member } from '../member.ts';
import type { Row } from './row.ts';

export const idle: Row = {
  name: 'idle',
  about: 'CPU time, memory and disk flushes of an idle cluster',
  measure: context =>
    context.withCluster(async cluster => {
      await cluster.wait(idleSettleMs);
      const leader = cluster.leader();
      const groups: readonly (readonly [string, readonly Member[]])[] = [
        ['leader', [leader]],
        ['followers', cluster.followers()],
      ];
      const processor = await processorOf(cluster.agents, durationMs => cluster.wait(durationMs));
      const memory = new Map(cluster.agents.map(member => [member, proportionalSetSize(member.child.pid)]));
      const flushes = await traceFlushes(cluster.agents, context.resources, () =>
        cluster.connectionTo(leader).write(),
      );
      if (cluster.leader() !== leader) throw new Error('the leader changed during the idle phase');
      const figures: Figure[] = groups.flatMap(([name, members]) => {
        const of = (values: ReadonlyMap<Member, number>) => members.map(member => values.get(member));
        return [
          {
            what: `idle CPU time over ${idleWindowMs / 1000} s, ${name}, % of one core`,
            goal: '≤ 1 %',
            text: summary(of(processor), percent),
          },
          {
            what: `idle disk flushes over ${traceWindowMs / 1000} s, ${name}`,
            goal: '0',
            text: summary(of(flushes), flushesPerSecond),
          },
          { what: `memory (PSS), ${name}`, text: summary(of(memory), mebibytes) },
        ];
      });
      for (const { what, text } of figures) context.logProgress(`${what}: ${text}`);
      return figures;
    }),
};

async function processorOf(
  members: readonly Member[],
  wait: (durationMs: number) => Promise<void>,
): Promise<ReadonlyMap<Member, number>> {
  const sample = () =>
    members.map(({ child }) => ({ atMs: performance.now(), cpuMs: processorMs(child.pid) }));
  const before = sample();
  await wait(idleWindowMs);
  const after = sample();
  return new Map(
    members.map((member, index) => {
      const [start, end] = [before[index], after[index]];
      if (start === undefined || end === undefined) throw new RangeError('a member has no measurement');
      return [member, (100 * (end.cpuMs - start.cpuMs)) / (end.atMs - start.atMs)];
    }),
  );
}
