// Row "lossy": drops four fifths of the packets to one agent for 90 s. Measures whether the other agents mark it as degraded, and whether
// this state remains stable.

import { elapsedMs, type Sample, seconds, summary } from '../../testbed/samples.ts';
import { latest } from '../cluster.ts';
import { inboundLossMs, inboundLossPercent, inboundLossRunsMax, inboundLossSize } from '../limits.ts';
import { marksText, selectEvents } from '../log-events.ts';
import { endLoss, losePackets } from '../packet-loss.ts';
import type { LogEvent } from '../watched-agent.ts';
import type { Row } from './row.ts';

export const lossy: Row = {
  name: 'lossy',
  about: `drop ${inboundLossPercent} % of the packets to one agent, and check that it becomes and stays degraded`,
  sizesOf: sizes =>
    sizes.includes(inboundLossSize) ? [inboundLossSize] : sizes.length > 0 ? [Math.max(...sizes)] : [],
  async measure(context) {
    const network = await context.bridge();
    const [first, every, flips, suspicions]: [Sample[], Sample[], number[], number[]] = [[], [], [], []];
    const [marksOfIt, marksOfOthers]: [LogEvent[], LogEvent[]] = [[], []];
    const runs = Math.min(context.runs, inboundLossRunsMax);
    for (let run = 1; run <= runs; run += 1) {
      const cluster = await context.formed(network);
      const { name, spec } = cluster.randomAgent();
      const sinceMs = performance.now();
      await losePackets(network.namespaceOf(spec.number), inboundLossPercent);
      await cluster.wait(inboundLossMs);
      const lost = await endLoss(network.namespaceOf(spec.number));

      const about = (member: string) => member === name;
      const others = cluster.agents.map(agent => agent.name).filter(other => other !== name);
      const degraded = selectEvents(cluster, { kind: 'degraded', sinceMs, about });
      const firstOf = (other: string) => degraded.find(({ by }) => by === other)?.atMs;
      const everyAtMs = latest(others.map(firstOf));
      first.push(elapsedMs(sinceMs, degraded[0]?.atMs));
      every.push(elapsedMs(sinceMs, everyAtMs));
      flips.push(Math.max(...others.map(other => flipsOf(cluster.events, other, name, sinceMs))));
      suspicions.push(selectEvents(cluster, { kind: 'suspected', sinceMs }).length);
      marksOfIt.push(...selectEvents(cluster, { kind: 'failed', sinceMs, about }));
      marksOfOthers.push(
        ...selectEvents(cluster, { kind: 'failed', sinceMs, about: member => member !== name }),
      );
      context.logProgress(
        `run ${run} with ${name}: lost packets: ${lost}, reports as degraded: ${degraded.length}`,
      );
      const observer = others[0] ?? '';
      context.logProgress(
        `run ${run} as seen by ${observer}: ${timelineOf(cluster.events, observer, name, sinceMs)}`,
      );
      await cluster.killAll();
    }
    const what = `${inboundLossPercent} % inbound packet loss on one agent for ${inboundLossMs / 1000} s`;
    return [
      {
        what: `${what} → first other agent marks it as degraded`,
        text: summary(first, seconds, inboundLossMs),
      },
      {
        what: `${what} → all others mark it as degraded`,
        goal: '≤ 30 s',
        text: summary(every, seconds, inboundLossMs),
      },
      {
        what: `${what}: maximum number of later state changes that one observer reported`,
        goal: '0',
        text: `${flips.join(', ')} (suspicions in each run: ${suspicions.join(', ')})`,
      },
      { what: `${what}: this agent marked as failed`, goal: '0', text: marksText(marksOfIt) },
      { what: `${what}: other agents marked as failed`, goal: '0', text: marksText(marksOfOthers) },
    ];
  },
};

/** Formats the log lines of one observer about a member, each with the number of seconds since the packet loss began. */
function timelineOf(events: readonly LogEvent[], by: string, member: string, sinceMs: number): string {
  return events
    .filter(each => each.by === by && each.member === member && each.atMs >= sinceMs)
    .map(({ kind, atMs }) => `${kind} ${((atMs - sinceMs) / 1000).toFixed(1)}`)
    .join(', ');
}

/** Returns the number of times that an observer changed the state of a member after the first change. Suspicions do not count. */
function flipsOf(events: readonly LogEvent[], by: string, member: string, sinceMs: number): number {
  let state = 'alive';
  let changes = 0;
  for (const each of events) {
    if (each.by !== by || each.member !== member || each.atMs < sinceMs) continue;
    if (each.kind === 'suspected' || each.kind === 'refuted' || each.kind === state) continue;
    state = each.kind;
    changes += 1;
  }
  return Math.max(0, changes - 1);
}
