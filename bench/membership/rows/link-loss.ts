// Row "link-loss": drops a fifth of the packets between two agents, in both directions. If possible, the two agents are connected to each
// other.

import type { BridgeNetwork } from '../../testbed/bridge-network.ts';
import type { Cluster } from '../cluster.ts';
import { linkLossLinksMax, linkLossMs, linkLossPercent } from '../limits.ts';
import { marksText, selectEvents } from '../log-events.ts';
import { endLoss, losePackets } from '../packet-loss.ts';
import type { RowContext } from '../row-context.ts';
import { connectedAddresses } from '../traffic.ts';
import type { WatchedAgent } from '../watched-agent.ts';
import { everySize, type Row } from './row.ts';

export const linkLoss: Row = {
  name: 'link-loss',
  about: `drop ${linkLossPercent} % of the packets on one link, and count wrongly reported failures`,
  sizesOf: everySize,
  async measure(context) {
    const network = await context.bridge();
    const cluster = await context.formed(network);
    const sinceMs = performance.now();
    const links = Math.min(context.runs, linkLossLinksMax);
    let lost = 0;
    for (let run = 1; run <= links; run += 1) lost += await oneLink(context, cluster, network);
    const suspicions = selectEvents(cluster, { kind: 'suspected', sinceMs }).length;
    const degraded = selectEvents(cluster, { kind: 'degraded', sinceMs }).length;
    const marks = marksText(selectEvents(cluster, { kind: 'failed', sinceMs }));
    return [
      {
        what: `${linkLossPercent} % packet loss on one link for ${linkLossMs / 1000} s: healthy agents marked as failed`,
        goal: '0',
        text: `${marks} (links: ${links}, suspicions: ${suspicions}, degraded: ${degraded}, lost packets: ${lost})`,
      },
    ];
  },
};

async function oneLink(context: RowContext, cluster: Cluster, network: BridgeNetwork): Promise<number> {
  const one = cluster.randomAgent();
  const other = partnerOf(cluster, one);
  const [here, there] = [network.namespaceOf(one.spec.number), network.namespaceOf(other.spec.number)];
  await losePackets(here, linkLossPercent, other.spec.ip);
  await losePackets(there, linkLossPercent, one.spec.ip);
  const sinceMs = performance.now();
  await cluster.wait(linkLossMs);
  const lost = (await endLoss(here)) + (await endLoss(there));
  const marks = marksText(selectEvents(cluster, { kind: 'failed', sinceMs }));
  context.logProgress(
    `loss between ${one.name} and ${other.name}: lost packets: ${lost}, agents marked as failed: ${marks}`,
  );
  return lost;
}

function partnerOf(cluster: Cluster, one: WatchedAgent): WatchedAgent {
  const connected = connectedAddresses(one.child.pid);
  const others = cluster.agents.filter(other => other !== one);
  const partners = others.filter(({ spec }) => connected.has(spec.ip));
  const choice = partners.length > 0 ? partners : others;
  const partner = choice[Math.floor(Math.random() * choice.length)];
  if (partner === undefined) throw new RangeError(`${one.name} has no other agent to link to`);
  return partner;
}
