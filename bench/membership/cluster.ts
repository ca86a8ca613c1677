import { AgentGroup, type AgentSpec, logTailOf } from '../testbed/agent-group.ts';
import { makeLoopback, type Network } from '../testbed/network.ts';
import type { Resources } from '../testbed/resources.ts';
import type { Contender } from './contender.ts';
import { checkMs, formTimeoutMs, listenTimeoutMs, settleMs } from './limits.ts';
import { WatchedAgent } from './watched-agent.ts';

export class Cluster extends AgentGroup {
  readonly #contender: Contender;
  readonly #network: Network;
  readonly #resources: Resources;
  readonly #running = new Map<number, WatchedAgent>();

  /** Creates the agents' folders, but does not start the agents. */
  private constructor(contender: Contender, network: Network, resources: Resources, size: number) {
    super(contender, resources, size, checkMs);
    this.#contender = contender;
    this.#network = network;
    this.#resources = resources;
  }

  /** The running agents, by number. */
  get agents(): WatchedAgent[] {
    return [...this.#running.values()].sort((one, other) => one.spec.number - other.spec.number);
  }

  /** Returns a random running agent. */
  randomAgent(): WatchedAgent {
    const { agents } = this;
    const agent = agents[Math.floor(Math.random() * agents.length)];
    if (agent === undefined) throw new RangeError('no agent is running');
    return agent;
  }

  /** Starts one agent, and then all others with its address. Waits until all see each other, and `settleMs` has passed. */
  static async form(contender: Contender, resources: Resources, size: number): Promise<Cluster> {
    const cluster = new Cluster(contender, await makeLoopback(resources, size), resources, size);
    const [seed, ...others] = cluster.specs as [AgentSpec, ...AgentSpec[]];
    await cluster.#start(seed, []);
    await cluster.#untilListening();
    for (const spec of others) await cluster.#start(spec, [seed.ip]);
    await cluster.untilSeen(cluster.agents);
    await cluster.wait(settleMs);
    return cluster;
  }

  /** Restarts an agent that was killed, with the address of another agent. */
  async restart(spec: AgentSpec): Promise<WatchedAgent> {
    const seed = this.specs.find(({ number }) => number !== spec.number);
    return await this.#start(spec, seed === undefined ? [] : [seed.ip]);
  }

  /** Kills an agent with SIGKILL. @returns the time of the signal */
  kill(agent: WatchedAgent): number {
    this.#running.delete(agent.spec.number);
    const atMs = performance.now();
    agent.child.kill('SIGKILL');
    return atMs;
  }

  /** Waits until all running agents listen. @returns the time at which the last one started to listen */
  async #untilListening(): Promise<number> {
    const atMs = await this.until(
      () => latest(this.agents.map(agent => agent.listeningAtMs)),
      listenTimeoutMs,
    );
    if (atMs !== undefined) return atMs;
    const silent = this.agents.filter(agent => agent.listeningAtMs === undefined);
    const logTail = silent.slice(0, 1).map(logTailOf).join('');
    throw new Error(
      `${silent.map(({ name }) => name).join(' ')} of ${this.#contender.name} did not listen within ${listenTimeoutMs} ms\n${logTail}`,
    );
  }

  /** Waits until all others see these agents. A restarted one does not log the members that it knows already. @throws Error if they do not */
  async untilSeen(some: readonly WatchedAgent[]): Promise<void> {
    await this.#untilListening();
    const seenAtMs = () =>
      latest(
        some.flatMap(one => this.agents.filter(other => other !== one).map(other => other.seesSince(one))),
      );
    if ((await this.until(seenAtMs, formTimeoutMs)) === undefined)
      throw new Error(
        `the agents of ${this.#contender.name} did not see each other within ${formTimeoutMs} ms`,
      );
  }

  /** Returns the time at which the last of the other agents marked `member` as failed; undefined if not all of them have. */
  allMarkFailed(member: string): number | undefined {
    const others = this.agents.filter(({ name }) => name !== member);
    return latest(
      others.map(other => {
        const state = other.stateOf(member);
        return state?.kind === 'failed' ? state.sinceMs : undefined;
      }),
    );
  }

  async #start(spec: AgentSpec, seeds: readonly string[]): Promise<WatchedAgent> {
    const argv = this.#contender.argv(spec, seeds);
    const child = await this.#resources.spawn(this.#network.namespaceOf(spec.number), argv);
    const agent = new WatchedAgent(spec, child, this.#contender);
    this.#running.set(spec.number, agent);
    return agent;
  }
}

/** Returns the latest time; undefined if a time is missing or the list is empty. */
function latest(times: readonly (number | undefined)[]): number | undefined {
  let last: number | undefined;
  for (const time of times) {
    if (time === undefined) return undefined;
    last = last === undefined ? time : Math.max(last, time);
  }
  return last;
}
