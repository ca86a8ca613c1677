// A cluster of three members that run the same program. Starts, kills and restarts them, and finds the leader.
import { setTimeout as sleep } from 'node:timers/promises';
import { AgentGroup, type AgentSpec } from '../testbed/agent-group.ts';
import { BridgeNetwork } from '../testbed/bridge-network.ts';
import type { Resources } from '../testbed/resources.ts';
import type { Connection, Contender } from './contender.ts';
import { callTimeoutMs, checkMs, formPollMs, formTimeoutMs, memberCount, settleMs } from './limits.ts';
import { Member } from './member.ts';

export class Cluster extends AgentGroup {
  readonly contender: Contender;
  readonly #network: BridgeNetwork;
  readonly #resources: Resources;
  readonly #members = new Map<AgentSpec, Member>();
  readonly #connections = new Map<AgentSpec, Connection>();

  private constructor(contender: Contender, network: BridgeNetwork, resources: Resources) {
    super(contender, resources, memberCount, checkMs);
    this.contender = contender;
    this.#network = network;
    this.#resources = resources;
  }

  /** Starts three members, and waits until they have a leader and `settleMs` has passed. @throws Error if they elect no leader in time */
  static async form(contender: Contender, resources: Resources): Promise<Cluster> {
    const cluster = new Cluster(contender, await BridgeNetwork.make(resources, memberCount), resources);
    for (const spec of cluster.specs) await cluster.start(spec);
    await cluster.untilHealthy();
    await cluster.wait(settleMs);
    return cluster;
  }

  /** The running members. */
  get agents(): Member[] {
    return [...this.#members.values()];
  }

  /** Returns the current leader, according to the logs. @throws Error if there is no running leader */
  leader(): Member {
    const latest = this.agents
      .flatMap(({ leaderEvent }) => leaderEvent ?? [])
      .sort((one, other) => other.term - one.term)[0];
    const leader = this.agents.find(({ knownAs }) => knownAs !== undefined && knownAs === latest?.leader);
    if (leader === undefined)
      throw new Error(`the three members of ${this.contender.name} have no running leader`);
    return leader;
  }

  /** Returns the connection to a member. It continues to work after the member has been restarted. */
  connectionTo({ spec }: Member): Connection {
    const connection = this.#connections.get(spec);
    if (connection === undefined) throw new RangeError(`${spec.name} has not been started`);
    return connection;
  }

  /** Starts or restarts a member. */
  async start(spec: AgentSpec): Promise<Member> {
    const argv = this.contender.argv(spec, this.specs);
    const child = await this.#resources.spawn(this.#network.namespaceOf(spec.number), argv);
    const member = new Member(spec, child, this.contender);
    this.#members.set(spec, member);
    if (!this.#connections.has(spec))
      this.#connections.set(spec, await this.contender.connect(spec, callTimeoutMs));
    return member;
  }

  /** Kills a member. @returns the time of the signal */
  kill(member: Member): number {
    this.#members.delete(member.spec);
    const atMs = performance.now();
    member.child.kill('SIGKILL');
    return atMs;
  }

  /** Waits until all three members vote and have the same leader. @throws Error if this takes too long */
  async untilHealthy(): Promise<void> {
    const deadline = performance.now() + formTimeoutMs;
    for (;;) {
      this.assertRunning();
      const connections = [...this.#connections.values()];
      const answers = await Promise.allSettled(connections.map(connection => connection.status()));
      const isSettled = answers.every(answer => answer.status === 'fulfilled' && answer.value.isSettled);
      const leaders = new Set(this.agents.map(({ leaderEvent }) => leaderEvent?.leader));
      if (isSettled && this.agents.length === memberCount && leaders.size === 1) return;
      if (performance.now() > deadline)
        throw new Error(
          `the three members of ${this.contender.name} had no common leader within ${formTimeoutMs} ms`,
        );
      await sleep(formPollMs);
    }
  }

  /** Closes the connections, but does not stop the members. */
  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }
}
