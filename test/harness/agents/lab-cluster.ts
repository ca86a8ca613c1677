// A lab with an agent on each host, which the test starts, stops and restarts itself.
// All tests in a file share the lab, and run in order. The first test calls `start`.
import assert from 'node:assert/strict';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import {
  type AgentEvent,
  type AgentOptions,
  peerAddress,
  type RunningAgent,
  startAgent,
  startAgents,
} from './agent-host.ts';

/** Agents alone, on hosts without systemd. They start in a second, and run no services. */
export class LabCluster {
  readonly #agents = new Map<string, RunningAgent>();
  readonly #settings: NonNullable<AgentOptions['settings']>;
  readonly #env: NonNullable<AgentOptions['env']>;
  #lab: Lab | undefined;
  #members = 0;

  /** @param env additional environment variables for each agent */
  constructor(
    settings: NonNullable<AgentOptions['settings']> = {},
    env: NonNullable<AgentOptions['env']> = {},
  ) {
    this.#settings = settings;
    this.#env = env;
  }

  /**
   * Creates a lab with `hosts` hosts and starts an agent on each. All agents form one cluster.
   * @param prepare called before the agents start
   * @param bystanders number of additional hosts without an agent
   */
  async start(
    hosts: number,
    prepare: (lab: Lab) => Promise<void> = async () => {},
    bystanders = 0,
  ): Promise<void> {
    this.#lab = await Lab.start({ hosts: hosts + bystanders });
    this.#members = hosts;
    await prepare(this.#lab);
    for (const agent of await startAgents(this.hosts, { settings: this.#settings, env: this.#env }))
      this.#agents.set(agent.machine.name, agent);
  }

  async stop(): Promise<void> {
    await this.#lab?.stop();
  }

  get lab(): Lab {
    assert.ok(this.#lab, 'the lab was not started');
    return this.#lab;
  }
  /** The hosts on which `start` has started an agent. */
  get hosts(): readonly Host[] {
    return this.lab.hosts.slice(0, this.#members);
  }
  /** The host on which most tests run clusterctl. */
  get first(): Host {
    return this.lab.host('node-a');
  }
  /** The first host without an agent. */
  get bystander(): Host {
    const host = this.lab.hosts[this.#members];
    assert.ok(host, 'the lab was started without a bystander');
    return host;
  }

  agentOn(name: string): RunningAgent {
    const found = this.#agents.get(name);
    assert.ok(found, `no agent was started on ${name}`);
    return found;
  }

  eventsOf(name: string, event: string): readonly AgentEvent[] {
    return this.agentOn(name).events.filter(each => each.event === event);
  }

  /** Starts an agent on a new host, or on a host that has lost its disk. The agent gets the address of one member. */
  async add(name: string): Promise<RunningAgent> {
    const [first] = this.hosts;
    assert.ok(first);
    const peer = this.hosts.find(host => host.name !== name) ?? first;
    const agent = await startAgent(this.lab.host(name), {
      peers: [peerAddress(peer)],
      settings: this.#settings,
      env: this.#env,
    });
    this.#agents.set(name, agent);
    return agent;
  }

  /** Restarts the agent on a host after the agent has ended. The agent finds the cluster through the data on its disk. */
  async restart(
    name: string,
    settings: AgentOptions['settings'] = {},
    env: AgentOptions['env'] = {},
  ): Promise<RunningAgent> {
    const agent = await startAgent(this.lab.host(name), {
      peers: [],
      settings: { ...this.#settings, ...settings },
      env: { ...this.#env, ...env },
    });
    this.#agents.set(name, agent);
    return agent;
  }
}
