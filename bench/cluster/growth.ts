// Measures how quickly a cluster forms, and what its agents cost. All members share this computer's cores.
import { setTimeout as sleep } from 'node:timers/promises';
import { sizeOfAgent, usedMs } from '../../test/harness/cluster/agent-size.ts';
import { addServices, onAll, startAgents, untilJobWrites } from '../../test/harness/cluster/large-cluster.ts';
import type { Host } from '../../test/harness/lab/host.ts';
import type { Lab } from '../../test/harness/lab/lab.ts';
import { logProgress } from '../testbed/progress.ts';

/** The agent polls less once nothing has changed for two minutes. */
const settleS = 150;
/** Includes the checks that run only once in a minute or two. */
const idleS = 120;

async function termOf(host: Host): Promise<number> {
  const [text = ''] = await onAll([host], 'clusterctl members 2>&1');
  return Number(/, term (\d+)/.exec(text)?.[1]);
}

async function timeMs(run: () => Promise<unknown>): Promise<number> {
  const sinceMs = performance.now();
  await run();
  return performance.now() - sinceMs;
}

/** Resolves with the milliseconds until a job has run on all members. */
export const form = ({ hosts }: Lab) => timeMs(() => startAgents(hosts));

export async function equip({ hosts }: Lab) {
  const [first] = hosts as [Host];
  const elapsedMs = await timeMs(async () => {
    await addServices(first);
    await untilJobWrites(hosts);
  });
  return { elapsedMs, usedMs: hosts.map(usedMs), term: await termOf(first) };
}

/** Resolves with each agent's share of a core in percent, and its resident memory in bytes. */
export async function idle({ hosts }: Lab) {
  await rest('settling', settleS);
  const before = hosts.map(usedMs);
  await rest('measuring the idle agents', idleS);
  return {
    percent: hosts.map((host, at) => (usedMs(host) - (before[at] ?? 0)) / idleS / 10),
    residentBytes: (await Promise.all(hosts.map(sizeOfAgent))).map(each => each.residentBytes),
  };
}

async function rest(what: string, seconds: number): Promise<void> {
  for (let leftS = seconds; leftS > 0; leftS -= 10) {
    logProgress(`${what}: ${leftS} s left`);
    await sleep(10_000);
  }
}
