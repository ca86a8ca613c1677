// Simulated machines that run the real agent and the k3s integration on one in-memory Kubernetes. Requests between
// nodes take as long as on the virtual network, and commands and file writes take time too, so that a process can crash
// in the middle.
import assert from 'node:assert/strict';
import { operationContextOf } from '../../src/agent/handlers/operations.ts';
import { runOperations } from '../../src/agent/leader/operation-runner.ts';
import type { AdminContext } from '../../src/agent/request/handler.ts';
import type { Outcome, Ownership } from '../../src/host/host.ts';
import { k3sIntegration } from '../../src/integrations/k3s/k3s.ts';
import type { AnswerTo } from '../../src/model/requests.ts';
import { type ClusterState, clusterVersionMax } from '../../src/model/state/cluster-state.ts';
import type { Integration, RoleGroup } from '../../src/reconcile/controller.ts';
import type { Counterparts } from '../../src/reconcile/counterparts.ts';
import { MemoryHost } from '../unit/host/memory-host.ts';
import { MemoryK3s, type MemoryMachine } from '../unit/integrations/k3s/memory-k3s.ts';
import { clientOn } from '../unit/integrations/k3s/memory-kube.ts';
import { request } from '../unit/reconcile/requests.ts';
import { leaderOf } from './acts.ts';
import type { Machine } from './machine.ts';
import { World } from './world.ts';

/** Duration of a command or a file write. */
const effectMs = 5;
/** Timeout for the answer to a request, as in the agent (`peerAnswerTimeoutMs`). */
const answerMs = 3000;
/** Maximum number of log entries until all nodes are ready. A node that has to wait must not keep adding entries. */
const entriesMax = 150;
/** Interval at which the in-memory k3s processes advance. */
const tickMs = 100;
const service = 'k3s';

type After = (delayMs: number, run: () => void) => void;
/** Called after each command or file write on a machine. */
type OnEffect = () => void;

/** A machine on which commands and file writes take time. */
class TimedHost extends MemoryHost {
  readonly #after: After;
  readonly #onEffect: OnEffect;

  constructor(number: string, after: After, onEffect: OnEffect) {
    super();
    this.#after = after;
    this.#onEffect = onEffect;
    // The serial number of the hardware, which identifies the machine after it was reinstalled.
    this.put('/sys/class/dmi/id/product_uuid', number);
  }

  override run(program: string, args: readonly string[]): Promise<Outcome> {
    return this.#timed(super.run(program, args));
  }

  override writeFile(path: string, content: string | Uint8Array, as: Ownership): Promise<void> {
    return this.#timed(super.writeFile(path, content, as));
  }

  override rename(from: string, to: string): Promise<void> {
    return this.#timed(super.rename(from, to));
  }

  async #timed<Result>(effect: Promise<Result>): Promise<Result> {
    const result = await effect;
    this.#onEffect();
    await this.pause(effectMs);
    return result;
  }

  override pause(durationMs = 0): Promise<void> {
    return new Promise(resolve => this.#after(durationMs, resolve));
  }
}

export class K3sWorld {
  readonly world: World;
  readonly k3s: MemoryK3s;
  /** Reports and decisions of the integration, which must not contain tokens. */
  readonly #reported = new Set<string>();
  readonly #answering = new Map<string, Integration>();
  /** The last cluster state that `#count` has seen. */
  #counted: ClusterState | undefined;
  #decided = '';
  #decisions = 0;
  #crashAt = 0;
  #effects = 0;
  #crashAtEffect = 0;
  #hasCrashed = false;
  #tickedAtMs = 0;

  constructor(seed: number, nodes: number) {
    this.k3s = new MemoryK3s(() => 1_700_000_000_000 + Math.floor(this.world?.timeline.nowMs ?? 0));
    this.world = new World({
      seed,
      nodes,
      host: (name, ip) => this.#host(name, ip),
      integrations: name => [this.#integration(name)],
      // The steps of a leave and of a recovery only read the view.
      onStarted: agent => runOperations(agent, operationContextOf({ agent } as AdminContext)),
    });
  }

  /** Crashes the leader after `decisions` more changes that concern Kubernetes, and boots it again a few seconds later. */
  crashAfter(decisions: number): this {
    this.#crashAt = this.#decisions + decisions;
    return this;
  }

  /**
   * Crashes an agent right after it has run a command or written a file, and boots it again a few seconds later. @param effects number of
   * commands and file writes on all machines until the crash
   */
  crashAfterEffect(effects: number): this {
    this.#crashAtEffect = this.#effects + effects;
    return this;
  }

  /** How many later moments this run has offered for the requested crash. */
  get momentsAfterCrash(): number {
    return this.#crashAtEffect > 0 ? this.#effects - this.#crashAtEffect : this.#decisions - this.#crashAt;
  }

  machineOf({ name }: Machine): MemoryMachine {
    const found = [...this.k3s.machines.values()].find(each => each.name === name);
    assert.ok(found);
    return found;
  }

  /** Adds a machine and boots it. */
  grow(): Machine {
    const { machines } = this.world;
    const name = `node-${String.fromCharCode(97 + machines.length)}`;
    const machine = this.world.another(name, this.#host(name, `100.64.0.${machines.length + 1}`));
    this.world.boot(machine);
    return machine;
  }

  /** Cuts the power to a machine, which ends its agent and k3s immediately. */
  powerOff(machine: Machine): void {
    machine.crash();
    this.k3s.powerOff(this.machineOf(machine));
  }

  /** Advances time until `done` returns true, but not by more than `limitMs`. At this limit, throws an error if `what` is given. */
  async until(done: () => boolean, limitMs: number, what: string | undefined): Promise<void> {
    const isDone = () => {
      this.#tick();
      this.#count();
      return done();
    };
    try {
      await this.world.runUntil(isDone, limitMs, what);
    } catch (error) {
      if (error instanceof Error) error.message += `\n${this.summary()}`;
      throw error;
    }
    assert.deepEqual(this.k3s.faults, []);
  }

  run(durationMs: number): Promise<void> {
    return this.until(() => false, durationMs, undefined);
  }

  /** Waits until there are `servers` servers, all running nodes have their roles and are ready, and no decision is due. */
  async settle(servers: number, limitMs = 300_000): Promise<void> {
    const { world } = this;
    const before = world.leader()?.agent?.consensus.logIndexes.last ?? 0;
    await this.until(() => this.isSettled(servers), limitMs, `${servers} servers, and all nodes are ready`);
    await world.settleDown(60_000);
    const reported = [
      ...this.#reported,
      ...world.events.map(({ message }) => message),
      JSON.stringify(leaderOf(world).agent?.state),
    ];
    this.k3s.check(new Map(reported.map((text, i) => [`reported text ${i}`, text])));
    const entries = (leaderOf(world).agent?.consensus.logIndexes.last ?? 0) - before;
    assert.ok(entries <= entriesMax, `${entries} log entries until all nodes were ready`);
    assert.equal(this.k3s.founders.length, 1, 'Kubernetes was initialised once');
  }

  isSettled(servers: number): boolean {
    const agent = this.world.leader()?.agent;
    if (!agent || agent.state.clusterVersion < clusterVersionMax) return false;
    const { assignments, operations, nodes } = agent.state;
    const assignedTo = (role: string) =>
      assignments.filter(each => each.service === service && each.role === role);
    if (assignedTo('server').length !== servers || assignedTo('coordinator').length !== 1) return false;
    if (operations.some(({ outcome }) => outcome === 'running') || agent.decisionsDue() > 0) return false;
    const isWell = assignments.every(({ role, node, token }) =>
      agent
        .record(node)
        ?.services.some(each => each.role === role && each.token === token && each.state === 'ready'),
    );
    if (!isWell) return false;
    this.k3s.advance();
    const { kube, etcd } = this.k3s;
    const ready = [...kube.nodes.values()].filter(each => kube.isReady(each, this.k3s.nowMs()));
    const named = [...assignedTo('server'), ...assignedTo('agent')]
      .map(({ node }) => nodes[node]?.name)
      .sort();
    const isKnown = JSON.stringify(ready.map(({ name }) => name).sort()) === JSON.stringify(named);
    return isKnown && kube.nodes.size === named.length && etcd.voters.length === servers;
  }

  summary(): string {
    const agent = this.world.leader()?.agent;
    const { etcd, kube } = this.k3s;
    return [
      ...this.world.machines.map(({ name, agent: its }) => {
        const own = its?.record(its.options.id)?.services ?? [];
        const reports = own.map(({ role, state, step, detail }) => `${role} ${state} ${step} ${detail}`);
        return `${name}: ${its ? reports.join('; ') : 'off'}`;
      }),
      `assignments: ${agent?.state.assignments.map(({ role, node }) => `${role} ${agent.nameOf(node)}`).join(', ')}`,
      `running: ${JSON.stringify(agent?.state.operations.filter(({ outcome }) => outcome === 'running'))}`,
      `due: ${agent?.decisionsDue()}`,
      `etcd: ${etcd.members.map(({ name, isLearner }) => `${name}${isLearner ? ' (learner)' : ''}`).join(', ')}`,
      `nodes: ${[...kube.nodes.keys()].join(', ')}`,
    ].join('\n');
  }

  /** Advances k3s even while nothing queries it. */
  #tick(): void {
    const { nowMs } = this.world.timeline;
    if (nowMs - this.#tickedAtMs < tickMs) return;
    this.#tickedAtMs = nowMs;
    this.k3s.advance();
  }

  #count(): void {
    const state = this.world.leader()?.agent?.state;
    if (!state || state === this.#counted) return;
    this.#counted = state;
    const { assignments, operations, drains, secrets } = state;
    const text = JSON.stringify([assignments, operations, drains, Object.keys(secrets)]);
    // Ignore changes before the first assignment. Other scenarios cover how a cluster is founded.
    if (text === this.#decided || (assignments.length === 0 && Object.keys(secrets).length === 0)) return;
    this.#decided = text;
    this.#decisions += 1;
    if (this.#decisions !== this.#crashAt) return;
    this.#crash(leaderOf(this.world));
  }

  #crash(machine: Machine): void {
    this.#hasCrashed = true;
    machine.crash();
    this.world.timeline.after(500 + this.world.random() * 4000, () => this.world.boot(machine));
  }

  #onEffect(name: string): void {
    this.#effects += 1;
    const machine = this.world.machines.find(each => each.name === name && each.agent);
    const isDue = this.#crashAtEffect > 0 && this.#effects >= this.#crashAtEffect && !this.#hasCrashed;
    if (isDue && machine) this.#crash(machine);
  }

  #host(name: string, ip: string): MemoryHost {
    const host = new TimedHost(
      name,
      (delayMs, run) => this.world.timeline.after(delayMs, run),
      () => this.#onEffect(name),
    );
    this.k3s.add(name, ip, host);
    return host;
  }

  #integration(name: string): Integration {
    const machine = [...this.k3s.machines.values()].find(each => each.name === name);
    assert.ok(machine);
    const integration = k3sIntegration(
      {
        dataDir: '/var/lib/clusteros',
        retry: attempt => attempt(),
        counterparts: this.#counterparts(name),
        nowMs: () => this.world.timeline.nowMs,
        wallMs: this.k3s.nowMs,
      },
      clientOn(this.k3s, machine),
    );
    this.#answering.set(name, integration);
    const roleGroups = integration.roleGroups.map(group => this.#heard(group));
    return {
      ...integration,
      roleGroups,
      decide: view => {
        const decisions = integration.decide(view);
        for (const decision of decisions) this.#reported.add(JSON.stringify(decision));
        return decisions;
      },
    };
  }

  #heard(group: RoleGroup): RoleGroup {
    return {
      name: group.name,
      needsPassSoon: () => group.needsPassSoon?.() === true,
      pass: async (host, view, onReport) => {
        const reports = await group.pass(host, view, report => {
          this.#reported.add(JSON.stringify(report));
          onReport(report);
        });
        for (const report of reports) this.#reported.add(JSON.stringify(report));
        return reports;
      },
    };
  }

  /** Simulates the requests that integrations send to other nodes. Requests and answers take time, and a cut link loses them. */
  #counterparts(name: string): Counterparts {
    const { world } = this;
    const travel = (run: () => void) => world.timeline.after(0.5 + world.random() * 4, run);
    return {
      ask: ({ id }, requestName, input) =>
        new Promise(resolve => {
          let isOver = false;
          const end = (text: AnswerTo<typeof requestName> | undefined) => {
            if (!isOver) resolve(text);
            isOver = true;
          };
          world.timeline.after(answerMs, () => end(undefined));
          travel(() => {
            const asked = world.machines.find(each => each.id === id);
            const asker = world.machines.find(each => each.name === name);
            const integration = asked?.agent && this.#answering.get(asked.name);
            if (!asked?.host || !asker || !integration || world.network.isCut(asked.id, asker.id)) return;
            request(integration, asked.host, requestName, input, asker.id).then(
              text => travel(() => end(text)),
              () => travel(() => end(undefined)),
            );
          });
        }),
    };
  }
}
