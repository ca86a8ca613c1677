// Runs clients that write continuously while a test causes failures. At the end, compares the responses to the clients with the logs on the
// disks and the leaders that the agents reported. All random numbers come from one seed.
import assert from 'node:assert/strict';
import { type AdminClient, openAdminClient } from '../../../src/api/admin-client.ts';
import { randomFrom } from '../../simulation/random.ts';
import type { RunningAgent } from '../agents/agent-host.ts';
import type { LabCluster } from '../agents/lab-cluster.ts';
import type { Host } from '../lab/host.ts';
import { recoveryTimeoutMs, writeTimeoutMs } from '../lab/limits.ts';
import { waitFor } from '../wait-for.ts';
import type { DiskLog, LeaderReport, Operation } from './history.ts';
import { violationsOf } from './history-checker.ts';
import { inspectLog } from './log-reader.ts';
import { Writer } from './writer.ts';

/** Maximum number of violations to print. The first few usually explain the others. */
const violationsReportedMax = 10;

export interface TrialOptions {
  /** Path of the agents' data folder on the hosts. Default: the path in `host.paths`. */
  readonly dataDir?: string;
  readonly seed?: number;
}

export class WriteTrial {
  readonly seed: number;
  /** Returns a random number. Tests use it to choose the failures and the number of writes between them. */
  readonly random: () => number;
  readonly #cluster: LabCluster;
  readonly #dataDir: string | undefined;
  readonly #operations: Operation[] = [];
  readonly #diskLogs: DiskLog[] = [];
  readonly #leaders: LeaderReport[] = [];
  readonly #names = new Map<string, string>();
  #writers: readonly Writer[] = [];
  #ticks = 0;
  #registers = 0;

  constructor(
    cluster: LabCluster,
    { dataDir, seed = Math.floor(Math.random() * 2 ** 32) }: TrialOptions = {},
  ) {
    this.#cluster = cluster;
    this.#dataDir = dataDir;
    this.seed = seed;
    this.random = randomFrom(seed);
  }

  /**
   * Waits until all agents are in one cluster, and starts the clients. They change the voting override of each member, and the number of
   * voters.
   */
  async begin(): Promise<void> {
    const { hosts } = this.#cluster;
    for (const { name } of hosts) this.#recordLeaders(this.#cluster.agentOn(name));
    await Promise.all(hosts.map(({ name }) => this.#cluster.agentOn(name).untilEvent('agent.ready')));
    const members = await waitFor(
      async () => {
        const seen = await Promise.all(hosts.map(host => ask(host, client => client.listMembers())));
        const all = seen.every(
          ({ members }) =>
            members.filter(({ role }) => role === 'leader' || role === 'voter').length === hosts.length,
        );
        return all ? seen[0]?.members : undefined;
      },
      { what: 'all members to be voters' },
    );
    for (const { id, name } of members) this.#names.set(id, name);
    this.#writers = [
      ...members.map(({ id, name }, at) =>
        this.#writer(at, `override of ${id}`, ['always', 'none'], value => ({
          member: name,
          override: value as 'none',
        })),
      ),
      this.#writer(0, 'voters wanted', ['3', '5'], value => ({ count: Number(value) })),
    ];
    this.resume();
    // Until the joint configuration has ended, nothing works without the first voter. Two commits in a row end it.
    await this.progress(this.#writers.length + 1);
  }

  resume(): void {
    for (const writer of this.#writers) writer.start();
  }

  /** Stops the clients. Resolves when no write is in progress. */
  async pause(): Promise<void> {
    await Promise.all(this.#writers.map(writer => writer.stop()));
  }

  /** Sends one write to this host. Call `pause` first. */
  async write(host: Host): Promise<Operation> {
    const [writer] = this.#writers;
    assert.ok(writer);
    return await writer.writeOnce(host);
  }

  get acknowledged(): number {
    return this.#operations.filter(({ outcome }) => outcome === 'acknowledged').length;
  }

  /** Waits until this number of additional writes have been acknowledged. @throws Error with the seed after the timeout */
  async progress(writes: number, what = 'writes to continue'): Promise<void> {
    const goal = this.acknowledged + writes;
    await waitFor(() => this.acknowledged >= goal, {
      timeoutMs: recoveryTimeoutMs,
      what,
      explain: () => this.account(),
    });
  }

  /** Waits for a leader that a majority has confirmed, and returns its name. */
  async leader(): Promise<string> {
    return await waitFor(
      async () => {
        for (const host of this.#cluster.hosts.filter(({ isOn }) => isOn)) {
          const reported = await ask(host, client => client.getLeader()).catch(() => undefined);
          if (reported?.confirmed) return reported.name;
        }
        return undefined;
      },
      { timeoutMs: recoveryTimeoutMs, what: 'a confirmed leader', explain: () => this.account() },
    );
  }

  pick<T>(choices: readonly T[]): T {
    const chosen = choices[Math.floor(this.random() * choices.length)];
    assert.ok(chosen !== undefined);
    return chosen;
  }

  shuffled<T>(choices: readonly T[]): T[] {
    return choices
      .map(choice => ({ choice, place: this.random() }))
      .sort((a, b) => a.place - b.place)
      .map(({ choice }) => choice);
  }

  /** Kills the agents on these hosts at the same time, and records their logs. */
  async kill(names: readonly string[]): Promise<void> {
    const agents = names.map(name => this.#cluster.agentOn(name));
    for (const agent of agents) agent.kill('SIGKILL');
    await Promise.all(agents.map(({ child }) => child.exited));
    await this.recordLogs(names);
  }

  /** Records the logs on the disks of these hosts. Their agents must be down. */
  async recordLogs(names: readonly string[]): Promise<void> {
    for (const name of names) this.#diskLogs.push(await inspectLog(name, this.dataFolder(name)));
  }

  /** Returns the path at which this computer can access an agent's data folder. */
  dataFolder(name: string): string {
    const host = this.#cluster.lab.host(name);
    return host.outside(this.#dataDir ?? host.paths.dataDir);
  }

  async restart(names: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<void> {
    await Promise.all(
      names.map(async name => this.#recordLeaders(await this.#cluster.restart(name, {}, env))),
    );
  }

  /**
   * Ends the trial: writes through each host, waits until all hosts have the same log, kills all agents, and checks the history.
   * @returns the violations
   */
  async end(): Promise<string[]> {
    await this.pause();
    const { hosts } = this.#cluster;
    const [writer] = this.#writers;
    assert.ok(writer);
    for (const host of hosts) await writer.writeThrough(host).catch(error => this.#fail(error));
    const decidedIndex = await this.#agreement();
    await this.kill(hosts.map(({ name }) => name));
    return violationsOf({
      operations: this.#operations,
      diskLogs: this.#diskLogs,
      leaders: this.#leaders.map(reported => ({
        ...reported,
        leader: this.#names.get(reported.leader) ?? reported.leader,
      })),
      decidedIndex,
    });
  }

  /** Ends the trial. @throws AssertionError with the seed if there are violations */
  async assertNothingLost(): Promise<void> {
    const violations = await this.end();
    const reported = violations.slice(0, violationsReportedMax).join('\n');
    assert.equal(violations.length, 0, `${violations.length} violations:\n${reported}\n${this.account()}`);
  }

  /** Returns the seed and a summary of the writes in one line. */
  account(): string {
    const count = (outcome: string) => this.#operations.filter(each => each.outcome === outcome).length;
    const counts = ['acknowledged', 'refused', 'unknown'].map(each => `${count(each)} ${each}`);
    const answers = [...new Set(this.#operations.slice(-20).map(({ answer }) => answer))].join('; ');
    return `seed ${this.seed}: ${counts.join(', ')}; last answers: ${answers}`;
  }

  #fail(error: unknown): never {
    throw new Error(`${error instanceof Error ? error.message : error}\n${this.account()}`, {
      cause: error,
    });
  }

  /** Waits until all hosts have applied the same log. @returns the last index of the log */
  async #agreement(): Promise<number> {
    return await waitFor(
      async () => {
        const all = await Promise.all(
          this.#cluster.hosts.map(host => ask(host, client => client.getStatus())),
        );
        const indexes = new Set(all.flatMap(({ logIndex, appliedIndex }) => [logIndex, appliedIndex]));
        const [index] = indexes;
        return indexes.size === 1 ? index : undefined;
      },
      { timeoutMs: recoveryTimeoutMs, what: 'all hosts to have the same log', explain: () => this.account() },
    );
  }

  #writer(
    at: number,
    register: string,
    values: readonly string[],
    change: ConstructorParameters<typeof Writer>[0]['change'],
  ): Writer {
    const { hosts } = this.#cluster;
    return new Writer({
      register,
      values,
      change,
      // Each client has its own random numbers. Otherwise, the failures would depend on the speed of the writes.
      random: randomFrom(this.seed + 1 + this.#registers++),
      hosts: [...hosts.slice(at), ...hosts.slice(0, at)],
      tick: () => ++this.#ticks,
      onOperation: operation => this.#operations.push(operation),
    });
  }

  #recordLeaders(agent: RunningAgent): void {
    agent.onEvent(({ event, member, fields }) => {
      if (event === 'leader.elected')
        this.#leaders.push({ reporter: agent.machine.name, term: Number(fields.term), leader: member });
    });
  }
}

async function ask<Reply>(host: Host, question: (client: AdminClient) => Promise<Reply>): Promise<Reply> {
  const client = openAdminClient(`unix:${host.outside(host.paths.socket)}`, writeTimeoutMs);
  try {
    return await question(client);
  } finally {
    client.close();
  }
}
