// Row "idle": measures the CPU time, traffic and memory of idle agents, and the memory of an empty grpc-js server for comparison.

import { processorMs, proportionalSetSize } from '../../testbed/process-cost.ts';
import {
  bytesPerSecond,
  mebibytes,
  median,
  packetsPerSecond,
  percent,
  summary,
} from '../../testbed/samples.ts';
import type { Figure } from '../../testbed/table.ts';
import { isNode, startFloors } from '../floor-processes.ts';
import { idleSettleMs, idleWindowMs } from '../limits.ts';
import { sentBy } from '../traffic.ts';
import { everySize, type Row } from './row.ts';

export const idle: Row = {
  name: 'idle',
  about: 'CPU time, packets and memory of an idle agent, and memory of an empty grpc-js server',
  sizesOf: everySize,
  async measure(context) {
    const cluster = await context.formed(await context.bridge());
    const pids = cluster.agents.map(({ child }) => child.pid);
    const first = pids[0] ?? Number.NaN;
    const floors = isNode(first) ? await startFloors(context.resources, first) : [];
    await cluster.wait(idleSettleMs);
    const sample = () =>
      pids.map(pid => ({ atMs: performance.now(), cpuMs: processorMs(pid), ...sentBy(pid) }));
    const before = sample();
    await cluster.wait(idleWindowMs);
    const after = sample();
    /** Returns the average increase of a counter per second, for each agent. */
    const perSecond = (counter: 'cpuMs' | 'bytes' | 'packets') =>
      after.map((end, index) => {
        const start = before[index] ?? end;
        return (1000 * (end[counter] - start[counter])) / (end.atMs - start.atMs);
      });
    const cpuPercent = perSecond('cpuMs').map(msPerSecond => msPerSecond / 10);
    const memory = pids.map(proportionalSetSize);
    const floor = floors.map(({ pid }) => proportionalSetSize(pid));
    const figures: Figure[] = [
      {
        what: `CPU time per idle agent over ${idleWindowMs / 1000} s, % of one core`,
        goal: '≤ 0.5 %',
        text: summary(cpuPercent, percent),
      },
      {
        what: 'bytes sent per idle agent, including headers',
        goal: '≤ 1 kB/s at 48',
        text: summary(perSecond('bytes'), bytesPerSecond),
      },
      { what: 'packets sent per idle agent', text: summary(perSecond('packets'), packetsPerSecond) },
      { what: 'memory per idle agent (PSS)', goal: '≤ 1.3 × the floor', text: summary(memory, mebibytes) },
    ];
    if (floors.length > 0)
      figures.push(
        {
          what: 'floor: memory of an empty grpc-js server with mTLS (PSS)',
          text: summary(floor, mebibytes),
        },
        {
          what: 'memory per idle agent divided by the floor (medians)',
          goal: '≤ 1.3',
          text: `**${(median(memory) / median(floor)).toFixed(2)}**`,
        },
      );
    context.logProgress(`CPU ${figures[0]?.text}, ${figures[1]?.text}, memory ${figures[3]?.text}`);
    return figures;
  },
};
