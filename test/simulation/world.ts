// A simulated cluster that runs the real `Agent` with virtual time, a virtual network and virtual disks. Checks the invariants after every
// step.
import assert from 'node:assert/strict';
import { createHash, type Hash } from 'node:crypto';
import { Agent } from '../../src/agent/agent.ts';
import { Cores } from '../../src/agent/cores.ts';
import { identityFrom } from '../../src/agent/identity/identity.ts';
import { sealerFrom } from '../../src/agent/identity/sealing.ts';
import type { AgentOptions } from '../../src/agent/runtime/context.ts';
import type { ClusterEvent } from '../../src/agent/runtime/event-log.ts';
import type { FoundingPolicy } from '../../src/election/bootstrap.ts';
import type { Host } from '../../src/host/host.ts';
import type { Controller } from '../../src/reconcile/controller.ts';
import { Checkers } from './checkers.ts';
import { VirtualDisk } from './disk.ts';
import { environmentOf, Machine } from './machine.ts';
import { VirtualNetwork } from './network.ts';
import { randomFrom } from './random.ts';
import { Timeline } from './timeline.ts';

export interface WorldOptions {
  readonly seed: number;
  readonly nodes: number;
  readonly bootstrap?: FoundingPolicy;
  /** Returns the integrations of a machine. Called at each boot. */
  readonly integrations?: (name: string) => readonly Controller[];
  /** Starts what the real agent runs beside the `Agent`. */
  readonly onStarted?: (agent: Agent) => void;
  /** Creates the host of a machine, which continues to run when the agent crashes. */
  readonly host?: (name: string, ip: string) => Host;
}

export class World {
  /** The newest world, so that `npm run sim` can print the events of a run that has failed. */
  static latest: World | undefined;
  readonly timeline = new Timeline();
  readonly random: () => number;
  readonly network: VirtualNetwork;
  readonly #machines: Machine[];
  readonly events: (ClusterEvent & { readonly on: string; readonly nowMs: number })[] = [];
  /** IDs with which a scenario sends forged messages. The checkers ignore these messages. */
  readonly hostile = new Set<string>();
  readonly #options: WorldOptions;
  readonly #checkers = new Checkers();
  readonly #trace: Hash = createHash('sha256');
  readonly #byId = new Map<string, Machine>();
  readonly #cloned = new Set<string>();
  readonly #clones: Machine[] = [];
  #steps = 0;
  #failure: unknown;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.random = randomFrom(options.seed);
    this.network = new VirtualNetwork(this.timeline, this.random);
    this.network.onSend = (from, to, message) => {
      const machine = this.#byId.get(from);
      // If two machines have this ID, the sender is ambiguous.
      if (machine && !this.#cloned.has(from) && !this.hostile.has(from))
        this.#guard(() => this.#checkers.sent(machine, to, message));
    };
    this.network.onDeliver = (from, to, message) => this.#note('deliver', from, to, message);
    this.#machines = Array.from({ length: options.nodes }, (_, i) => this.#machine(i));
    World.latest = this;
  }

  get machines(): readonly Machine[] {
    return this.#machines;
  }

  others(machine: Machine): Machine[] {
    return this.machines.filter(each => each !== machine);
  }

  /** Cuts the links between a machine and all others. */
  isolate(machine: Machine): void {
    for (const { id } of this.others(machine)) this.network.cut(machine.id, id);
  }

  machine(index: number): Machine {
    const machine = this.machines[index];
    assert.ok(machine, `the world has no machine ${index}`);
    return machine;
  }

  /** Starts the agent of a machine. The agent is ready only after virtual time has advanced. */
  boot(machine: Machine): void {
    assert.equal(machine.agent, undefined, `${machine.name} is already running`);
    machine.epoch += 1;
    machine.fatal = undefined;
    let alive = true;
    const transport = this.network.transport(
      machine.id,
      machine.key,
      id => machine.agent?.isRemoved(id) ?? false,
    );
    machine.backlog = undefined;
    const environment = environmentOf(machine, this, transport, () => alive);
    machine.crash = () => {
      alive = false;
      machine.disk.crash();
      transport.crash();
      machine.agent = undefined;
      machine.crash = () => {};
      this.#note('crash', machine.name);
    };
    const others = this.others(machine).map(({ address }) => address);
    const options: AgentOptions = {
      id: machine.id,
      epoch: machine.epoch,
      name: machine.name,
      clusterName: 'lab',
      version: '0.0.0',
      address: machine.address,
      tags: {},
      peers: machine.peers ?? others,
      bootstrap: this.#options.bootstrap ?? { kind: 'auto' },
      controllers: this.#options.integrations?.(machine.name) ?? [],
      ...(machine.clusterVersion === undefined ? {} : { clusterVersion: machine.clusterVersion }),
      sealer: sealerFrom(new TextEncoder().encode(machine.key), environment.secretBytes),
      onFatal: error => {
        if (!alive) return;
        machine.fatal = error;
        // A broken invariant in the agent fails the run. An error that an operator has to fix does not.
        if (!(error instanceof Error && ['StartError', 'LogStoreError'].includes(error.name)))
          this.#failure ??= error;
        this.#note('fatal', machine.name, String(error));
        machine.crash();
      },
    };
    Cores.load(options, environment)
      .then(cores => Agent.start(options, environment, cores))
      .then(
        agent => {
          if (!alive) return;
          machine.agent = agent;
          this.#options.onStarted?.(agent);
          for (const event of agent.events.recent()) this.#record(machine, event);
          agent.events.listen(event => this.#record(machine, event));
        },
        error => {
          // This is expected: the agent refuses to start with a damaged log.
          if (error instanceof Error && error.name === 'LogStoreError') {
            machine.fatal = error;
            machine.crash();
          } else this.#failure ??= error;
        },
      );
  }

  /** Creates a machine with the same identity and a copy of the disk. Does not boot it, and does not add it to `machines`. */
  cloneOf(original: Machine, address: string): Machine {
    const disk = this.#disk();
    original.disk.copyTo(disk);
    const clone = new Machine(original.id, original.name, address, disk, undefined);
    clone.epoch = original.epoch;
    // I14: the original and the clone together may vote only once in each term.
    disk.onSaved = (before, after) => this.#guard(() => this.#checkers.saved(clone, before, after));
    this.#cloned.add(original.id);
    this.#clones.push(clone);
    return clone;
  }

  /**
   * Freezes an agent for `durationMs`, as if its process were stopped or its event loop blocked. Afterwards, the agent first handles the
   * waiting messages, and then its overdue timers.
   */
  freeze(machine: Machine, durationMs: number): void {
    const backlog = { timers: [] as (() => void)[], events: [] as (() => void)[] };
    machine.backlog = backlog;
    this.#note('freeze', machine.name);
    this.timeline.after(durationMs, () => {
      if (machine.backlog !== backlog) return;
      machine.backlog = undefined;
      for (const run of [...backlog.events, ...backlog.timers]) run();
    });
  }

  bootAll(): void {
    for (const machine of this.machines) this.boot(machine);
  }

  /** Advances time by `durationMs`, and checks the invariants after every step. */
  async run(durationMs: number): Promise<void> {
    await this.runUntil(() => false, durationMs, undefined);
  }

  /** Advances time until `done` returns true, but not by more than `limitMs`. At this limit, throws an error if `what` is given. */
  async runUntil(done: () => boolean, limitMs: number, what: string | undefined): Promise<void> {
    const untilMs = this.timeline.nowMs + limitMs;
    await settle();
    while (!done()) {
      const more = this.timeline.next(untilMs);
      await settle();
      this.#guard(() => {
        this.#checkers.check(this.machines, this.#clones);
        if (this.#steps % 50 === 0) this.#checkers.checkMembers(this.machines);
      });
      this.#steps += 1;
      if (this.#failure !== undefined) throw this.#failed(this.#failure);
      if (more) continue;
      if (what === undefined) return;
      throw this.#failed(new Error(`expected within ${limitMs} ms: ${what}`));
    }
  }

  /** The leader. If several machines believe that they are the leader, returns the machine with the highest term. */
  leader(): Machine | undefined {
    return this.machines.filter(({ leads }) => leads).sort((a, b) => (b.term ?? 0) - (a.term ?? 0))[0];
  }

  /** Returns true if all running agents follow the same leader in the same term and have equal member tables. */
  agreed(): boolean {
    const agents = this.machines.flatMap(({ agent }) => (agent ? [agent] : []));
    const leaders = new Set(agents.map(({ leadership }) => `${leadership.term} ${leadership.leader}`));
    const digests = new Set(agents.map(agent => agent.membership.digest));
    const led = agents.every(({ leadership }) => leadership.leader !== '');
    return agents.length > 0 && led && leaders.size === 1 && digests.size === 1;
  }

  /** I19: every running agent is alive or degraded in the member table of every other agent. */
  allAlive(): boolean {
    const running = this.machines.filter(({ agent }) => agent);
    return running.every(({ agent }) =>
      running.every(({ id }) => {
        const state = agent?.record(id)?.state;
        return state === 'alive' || state === 'degraded';
      }),
    );
  }

  /**
   * Call this after the last fault. Waits up to `quietMs` until all nodes agree on a leader and a member table (I18, I19, I21), and then
   * checks I2, I17 and I20.
   */
  async settleDown(quietMs = 30_000): Promise<void> {
    await this.runUntil(
      () => this.agreed(),
      quietMs,
      'I18, I21: all nodes agree on one leader and one table',
    );
    await this.runUntil(() => this.allAlive(), quietMs, 'I19: every healthy node is alive in every table');
    this.#guard(() => {
      this.#checkers.checkLogs(this.machines);
      this.#checkers.checkMembers(this.machines);
    });
    if (this.#failure !== undefined) throw this.#failed(this.#failure);
  }

  /** Ends the run after the present step. */
  fail(reason: string): void {
    this.#failure ??= new Error(reason);
  }

  /** A hash of all delivered messages, events and crashes, in order. */
  traceHash(): string {
    return this.#trace.copy().digest('hex');
  }

  #disk(): VirtualDisk {
    return new VirtualDisk((delayMs, run) => this.timeline.after(delayMs, run), this.random);
  }

  /** Reinstalls a machine: its hardware stays the same, but its disk is empty, so it gets a new identity. Does not boot it. */
  recreated(machine: Machine): Machine {
    machine.crash();
    const at = this.machines.indexOf(machine);
    const recreated = this.#machine(at);
    this.#machines[at] = recreated;
    return recreated;
  }

  /** Adds a machine whose agent reports the name `name`, which another machine may already have. Does not boot it. */
  another(name: string, host: Host): Machine {
    const machine = this.#machine(this.#machines.length, { name, host });
    this.#machines.push(machine);
    return machine;
  }

  #machine(index: number, given?: { readonly name: string; readonly host: Host }): Machine {
    const seed = Uint8Array.from({ length: 32 }, () => Math.floor(this.random() * 256));
    const { id } = identityFrom(seed);
    const name = `node-${String.fromCharCode(97 + (index % 26))}${index >= 26 ? Math.floor(index / 26) : ''}`;
    const disk = this.#disk();
    const ip = `100.64.${Math.floor(index / 250)}.${(index % 250) + 1}`;
    const host = given?.host ?? this.#options.host?.(name, ip);
    const machine = new Machine(id, given?.name ?? name, `${ip}:7443`, disk, host);
    disk.onSaved = (before, after) => this.#guard(() => this.#checkers.saved(machine, before, after));
    this.#byId.set(id, machine);
    return machine;
  }

  #record(machine: Machine, event: ClusterEvent): void {
    this.events.push({ ...event, on: machine.name, nowMs: this.timeline.nowMs });
    this.#note('event', machine.name, event);
  }

  #note(...what: readonly unknown[]): void {
    this.#trace.update(`${this.timeline.nowMs} ${JSON.stringify(what)}\n`);
  }

  #guard(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#failure ??= error;
    }
  }

  #failed(cause: unknown): Error {
    const { seed } = this.#options;
    const reason = cause instanceof Error ? cause.message : String(cause);
    return new Error(`seed ${seed}, at ${this.timeline.nowMs.toFixed(1)} ms: ${reason}`, { cause });
  }
}

/** Waits for one turn of the real event loop, so that the callbacks of all settled promises have run. */
function settle(): Promise<void> {
  return new Promise(resolve => setImmediate(resolve));
}
