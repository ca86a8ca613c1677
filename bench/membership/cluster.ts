// A cluster of agents that run the same program. Starts, kills and restarts them, and collects their log lines.
import { resultOf } from '../../test/harness/lab/machine.ts';
import { untilGone } from '../../test/harness/lab/processes.ts';
import { AgentGroup, type AgentSpec, logTailOf } from '../testbed/agent-group.ts';
import type { Network } from '../testbed/network.ts';
import type { Resources } from '../testbed/resources.ts';
import type { Contender } from './contender.ts';
import { checkMs, formTimeoutMs, listenTimeoutMs, tableTimeoutMs } from './limits.ts';
import { type LogEvent, WatchedAgent } from './watched-agent.ts';

export class Cluster extends AgentGroup {
  /** All relevant log lines of all agents, in order of arrival. Includes agents that were killed. */
  readonly events: LogEvent[] = [];
  readonly #contender: Contender;
  readonly #network: Network;
  readonly #resources: Resources;
  readonly #running = new Map<number, WatchedAgent>();

  /** Creates the agents' folders, but does not start the agents. */
  constructor(contender: Contender, network: Network, resources: Resources, size: number) {
    super(contender, resources, size, checkMs);
    this.#contender = contender;
    this.#network = network;
    this.#resources = resources;
  }

  /** The running agents, by number. */
  get agents(): WatchedAgent[] {
    return [...this.#running.values()].sort((one, other) => one.spec.number - other.spec.number);
  }

  /** Returns the agent with this number. @throws RangeError if it is not running */
  agent(number: number): WatchedAgent {
    const agent = this.#running.get(number);
    if (agent === undefined) throw new RangeError(`n${number} is not running`);
    return agent;
  }

  /** Returns a random running agent. */
  randomAgent(): WatchedAgent {
    const { agents } = this;
    const agent = agents[Math.floor(Math.random() * agents.length)];
    if (agent === undefined) throw new RangeError('no agent is running');
    return agent;
  }

  /** Starts one agent. When it listens, starts all others at once with its address. */
  async startWithSeed(): Promise<void> {
    const [seed, ...others] = this.specs;
    if (seed === undefined) return;
    await this.#start(seed, []);
    await this.untilListening();
    await this.#startAtOnce(others, [seed.ip]);
  }

  /** Starts all agents at once from their disks, without a peer address. */
  async startFromDisk(): Promise<void> {
    await this.#startAtOnce(this.specs, []);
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

  /** Kills all agents. Stops them first, so that no agent notices the death of another one. Resolves when all processes are gone. */
  async killAll(): Promise<void> {
    const { agents } = this;
    for (const agent of agents) agent.child.kill('SIGSTOP');
    for (const agent of agents) this.kill(agent);
    await untilGone(agents.flatMap(({ child }) => child.process ?? []));
    await Promise.all(agents.map(({ child }) => child.exited));
  }

  /** Waits until all running agents listen. @returns the time at which the last one started to listen */
  async untilListening(): Promise<number> {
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

  /** Returns the time at which the last agent saw all others; undefined if not all running agents see each other. */
  allSeeAll(): number | undefined {
    const { agents } = this;
    return latest(
      agents.flatMap(one => agents.filter(other => other !== one).map(other => one.seesSince(other))),
    );
  }

  /** Returns the time at which the last of the other agents saw `agent` as alive; undefined if not all of them do. */
  othersSee(agent: WatchedAgent): number | undefined {
    return latest(this.agents.filter(other => other !== agent).map(other => other.seesSince(agent)));
  }

  /** Waits until all agents see each other. @returns the time, or undefined after the timeout */
  async untilAllSeeAll(timeoutMs = formTimeoutMs): Promise<number | undefined> {
    return await this.until(() => this.allSeeAll(), timeoutMs);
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

  /** Reads the member tables of agents with the program's own command. Returns the names of the agents whose table is incomplete. */
  async incompleteTables(agents = this.agents): Promise<string[]> {
    const incomplete: string[] = [];
    for (const { name, spec } of agents) {
      const present = await this.#tableOf(spec);
      if (!this.specs.every(each => present.has(each.name))) incomplete.push(name);
    }
    return incomplete;
  }

  async #tableOf(spec: AgentSpec): Promise<ReadonlySet<string>> {
    const argv = this.#contender.tableArgv(spec);
    const child = await this.#resources.spawn(this.#network.namespaceOf(spec.number), argv);
    const { exitCode, stdout, stderr } = await resultOf(child, argv.join(' '), tableTimeoutMs);
    if (exitCode !== 0) throw new Error(`"${argv.join(' ')}" for ${spec.name}: exit ${exitCode}\n${stderr}`);
    return new Set(this.#contender.presentIn(stdout));
  }

  async #startAtOnce(specs: readonly AgentSpec[], seeds: readonly string[]): Promise<void> {
    for (const spec of specs) await this.#start(spec, seeds);
  }

  async #start(spec: AgentSpec, seeds: readonly string[]): Promise<WatchedAgent> {
    const spawnedAtMs = performance.now();
    const argv = this.#contender.argv(spec, seeds);
    const child = await this.#resources.spawn(this.#network.namespaceOf(spec.number), argv);
    const agent = new WatchedAgent(spec, child, this.#contender, spawnedAtMs, event =>
      this.events.push(event),
    );
    this.#running.set(spec.number, agent);
    return agent;
  }
}

/** Returns the latest time; undefined if a time is missing or the list is empty. */
export function latest(times: readonly (number | undefined)[]): number | undefined {
  let last: number | undefined;
  for (const time of times) {
    if (time === undefined) return undefined;
    last = last === undefined ? time : Math.max(last, time);
  }
  return last;
}
