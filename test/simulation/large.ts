// Measures large clusters in the simulator, for the first table of docs/limits.md. Time is virtual, so the results do not depend on the
// speed of the machine.
import { type Cell, Swarm } from './swarm.ts';

/**
 * Largest cluster for which a partition is simulated. Each link is cut separately, which would take most of an hour in a cluster of a
 * thousand nodes.
 */
const partitionNodesMax = 300;
/** Duration of the measurement of idle traffic. */
const idleMs = 60_000;

/** Results for one simulated cluster. Times are in milliseconds of virtual time. */
export interface Costs {
  /** From the start of the last node until all nodes see each other. */
  readonly formedMs: number;
  /** From the start of a new node until it sees all others and they see it. */
  readonly joinedMs: number;
  /** From a change of a member's tags until all nodes know the change. */
  readonly changeMs: number;
  /** From a SIGKILL until all others declare the node dead. */
  readonly killedMs: number;
  /** From a power cut until all others declare the node dead. */
  readonly cutMs: number;
  /** From a SIGKILL of a tenth of the nodes (at most ten) until all others declare them dead. */
  readonly manyMs: number;
  /**
   * From the end of a one-minute partition into halves until all tables are equal and all members are alive. NaN above
   * `partitionNodesMax`.
   */
  readonly healedMs: number;
  readonly messagesPerSecond: number;
  readonly bytesPerSecond: number;
  readonly streams: { readonly median: number; readonly most: number };
  /** Number of times a node declared a running member dead, not counting the partition. */
  readonly falseDeaths: number;
}

export function costsOf(nodes: number, seed: number, onProgress: (what: string) => void): Costs {
  const swarm = new Swarm({ seed, nodes: nodes + 1 });
  const newcomer = swarm.cell(nodes);
  const cells = swarm.cells.slice(0, nodes);
  const chance = () => swarm.cell(Math.floor(swarm.random() * nodes)).address;
  for (const cell of cells) {
    swarm.boot(cell, [chance(), chance(), swarm.cell(0).address]);
    swarm.run(1000 / nodes);
  }
  const formedMs = swarm.runUntil(() => swarm.whole(), 120_000, 'all nodes see each other', 10);
  onProgress(`${nodes}: formed`);
  swarm.run(40_000);
  const before = cells.map(({ messages, bytes }) => ({ messages, bytes }));
  swarm.run(idleMs);
  const sent = (key: 'messages' | 'bytes') =>
    median(cells.map((cell, i) => cell[key] - (before[i]?.[key] ?? 0))) / (idleMs / 1000);
  const [messagesPerSecond, bytesPerSecond] = [sent('messages'), sent('bytes')];
  const streams = { median: median(swarm.streams()), most: Math.max(...swarm.streams()) };
  onProgress(`${nodes}: idle traffic measured`);
  swarm.boot(newcomer, [chance()]);
  const joinedMs = swarm.runUntil(() => swarm.whole(), 60_000, 'all nodes see the new one', 10);
  swarm.run(5000);
  const speaker = swarm.cell(0);
  speaker.send({ kind: 'describe', change: { tags: { said: 'now' } } });
  const { incarnation } = speaker.core?.self() ?? { incarnation: 0 };
  const heard = () =>
    swarm.running().every(({ core }) => core?.record(speaker.id)?.incarnation === incarnation);
  const changeMs = swarm.runUntil(heard, 60_000, 'all nodes have the change', 5);
  swarm.run(5000);
  const gone = new Set<string>();
  const end = (victims: readonly Cell[], powerless: boolean) => {
    for (const victim of victims) {
      gone.add(victim.id);
      if (powerless) swarm.network.power(victim.address, false);
      victim.kill();
    }
    const took = swarm.runUntil(
      () => victims.every(each => swarm.allCall(each, 'dead')),
      60_000,
      'all others declare them dead',
      10,
    );
    swarm.run(10_000);
    return took;
  };
  const killedMs = end([newcomer], false);
  onProgress(`${nodes}: one node killed`);
  const cutMs = end([swarm.cell(nodes - 1)], true);
  onProgress(`${nodes}: power cut on one node`);
  const many = Math.max(1, Math.min(10, Math.floor(nodes / 10)));
  const manyMs = end(cells.slice(1, 1 + many), false);
  const falseDeaths = swarm.deathsOf(id => !gone.has(id));
  onProgress(`${nodes}: ${many} nodes killed at once`);
  const healedMs = nodes <= partitionNodesMax ? partitionMs(swarm) : Number.NaN;
  onProgress(`${nodes}: done`);
  const times = { formedMs, joinedMs, changeMs, killedMs, cutMs, manyMs, healedMs };
  return { ...times, messagesPerSecond, bytesPerSecond, streams, falseDeaths };
}

/** Splits a swarm into halves for a minute. Returns how long it then takes until all nodes see each other again. */
function partitionMs(swarm: Swarm): number {
  const running = swarm.running();
  const half = Math.floor(running.length / 2);
  for (const a of running.slice(0, half)) for (const b of running.slice(half)) swarm.network.cut(a.id, b.id);
  swarm.run(60_000);
  swarm.network.healAll();
  return swarm.runUntil(() => swarm.whole(), 120_000, 'all nodes see each other again', 20);
}

export function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0;
}
