// A Kubernetes cluster on fake machines, without ClusterOS agents. The test controls the clock, and the nodes run their passes one at a
// time.

import assert from 'node:assert/strict';
import { k3sIntegration } from '../../../../src/integrations/k3s/k3s.ts';
import { folders } from '../../../../src/integrations/k3s/names.ts';
import type { Capability, Facts } from '../../../../src/model/facts.ts';
import type { OperationView } from '../../../../src/model/operations.ts';
import type { ServiceReport } from '../../../../src/model/report.ts';
import type { ClusterView, Decision, ViewNode } from '../../../../src/model/view.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { stepDecisions } from '../../operations/instant-runner.ts';
import { type InOnePass, inOnePass } from '../../reconcile/one-pass.ts';
import { request } from '../../reconcile/requests.ts';
import { after, applied, emptyLog } from './log-state.ts';
import { MemoryK3s, type MemoryMachine } from './memory-k3s.ts';
import { clientOn } from './memory-kube.ts';
import { memberWith, viewWith } from './samples.ts';

export const markFile = '/var/lib/clusteros/k3s.json';
/** Time between two rounds of passes. A real agent runs its passes at the same interval while an operation is running. */
const roundMs = 2000;

export interface Node extends Pick<ViewNode, 'id' | 'name'> {
  readonly machine: MemoryMachine;
  k3s: InOnePass;
  /** `dead` if the agent is unreachable. k3s may still be running. */
  state: ViewNode['state'];
  capabilities: readonly Capability[];
  facts: Facts;
  tags: ViewNode['tags'];
  drain: ViewNode['drain'] | undefined;
  reports: readonly ServiceReport[];
}

export class K3sBench {
  wallMs = 1_800_000_000_000;
  readonly k3s = new MemoryK3s(() => this.wallMs);
  nodes: Node[] = [];
  log = emptyLog;
  readonly secrets = new Map<string, Uint8Array>();
  /** Other parts of the cluster view. */
  change: Partial<ClusterView> = {};
  /** All decisions and reports, none of which may contain a token. */
  readonly reported = new Map<string, string>();
  #added = 0;

  async add(name: string, host = new MemoryHost()): Promise<Node> {
    this.#added += 1;
    const ip = this.nodes.find(each => each.name === name)?.machine.ip ?? `100.64.0.${this.#added}`;
    const machine = this.k3s.add(name, ip, host);
    const id = `id-${this.#added}`;
    const k3s = this.#agentOn(machine, id);
    const capabilities = await k3s.capabilities(host);
    const node: Node = {
      id,
      name,
      machine,
      k3s,
      capabilities,
      facts: {},
      state: 'alive',
      tags: {},
      drain: undefined,
      reports: [],
    };
    this.nodes.push(node);
    return node;
  }

  #agentOn(machine: MemoryMachine, id: string): InOnePass {
    return inOnePass(
      k3sIntegration(
        {
          dataDir: '/var/lib/clusteros',
          retry: attempt => attempt(),
          counterparts: {
            ask: async (peer, name, input) => {
              const asked = this.nodes.find(each => each.id === peer.id);
              if (!asked || asked.state === 'dead') return undefined;
              return request(asked.k3s, asked.machine.host, name, input, id).catch(() => undefined);
            },
          },
          nowMs: () => this.wallMs,
          wallMs: () => this.wallMs,
        },
        clientOn(this.k3s, machine),
      ),
    );
  }

  node(name: string): Node {
    return this.nodes.find(each => each.name === name) ?? assert.fail(`there is no machine ${name}`);
  }

  /** Names of the members with a role, sorted. */
  having(role: string): readonly string[] {
    const ids = this.log.assignments.filter(each => each.role === role).map(({ node }) => node);
    return ids.map(id => this.nodes.find(each => each.id === id)?.name ?? id).sort();
  }

  coordinator(): Node {
    return this.node(this.having('coordinator')[0] ?? '');
  }

  /** PIDs of k3s on all machines. */
  pids(): readonly (number | undefined)[] {
    return this.nodes.map(({ machine }) => machine.life?.pid);
  }

  /** Number of old datastores on the machine whose labels start with `label`. */
  keptDatastores({ machine }: Node, label = ''): number {
    const start = `${folders.database}.before-${label}`;
    const paths = [...machine.host.files.keys()].filter(path => path.startsWith(start));
    return new Set(paths.map(path => path.split('/')[6])).size;
  }

  /** Number of times k3s was started on the machine. */
  starts({ machine }: Node): number {
    return machine.host.commands.filter(each => each.startsWith('systemctl start --no-block k3s')).length;
  }

  /** Replaces the server token, like "clusterctl service rotate-key". */
  replaceToken(): void {
    this.log = { ...this.log, index: this.log.index + 1 };
    this.secrets.set('k3s/server.token', new Uint8Array(32).fill(this.log.index));
  }

  configure(settings: unknown): void {
    this.change = { ...this.change, settings: { k3s: { version: this.log.index + 1, settings } } };
  }

  /** Cuts the power to a machine. */
  lose(node: Node): void {
    this.k3s.powerOff(node.machine);
    node.state = 'dead';
  }

  /** All lost machines return, and their agents have restarted. */
  returnAll(): void {
    for (const node of this.nodes) node.state = 'alive';
  }

  /** Restarts the agent of a machine, but not k3s. */
  async restartAgent(node: Node): Promise<void> {
    node.k3s = this.#agentOn(node.machine, node.id);
    node.capabilities = await node.k3s.capabilities(node.machine.host);
  }

  /** Reinstalls a machine. It becomes a new member with the same name, and the previous member is removed. */
  async reimage(node: Node): Promise<Node> {
    this.k3s.powerOff(node.machine);
    const fresh = await this.add(node.name);
    this.remove(node);
    return fresh;
  }

  remove(node: Node): void {
    this.nodes = this.nodes.filter(each => each !== node);
    this.log = after(this.log, { kind: 'remove', node: node.id, atMs: 0 });
  }

  view({ id, name, machine }: Node): ClusterView {
    return viewWith({
      self: { id, name, ip: machine.ip },
      nodes: this.nodes.map(({ machine: { ip }, k3s: _, drain, ...node }) =>
        memberWith({ ...node, ip, address: `${ip}:7443`, ...(drain && { drain }) }),
      ),
      ...this.log,
      wallMs: this.wallMs,
      secret: key => this.secrets.get(key),
      secretId: key => `key-${this.secrets.get(key)?.[0]}`,
      ...this.change,
    });
  }

  /** Applies the leader's decisions until there are none left. @throws Error if the leader never stops deciding */
  decide(): void {
    for (let round = 0; round < 10; round++) {
      const decisions = this.#decisions();
      if (decisions.length === 0) return;
      for (const decision of decisions) {
        this.reported.set(`decision ${this.log.index}`, JSON.stringify(decision));
        this.log = applied(this.log, decision);
        if (decision.kind === 'secret')
          this.secrets.set(decision.name, new Uint8Array(decision.bytes).fill(this.log.index));
        if (decision.kind === 'keep')
          this.secrets.set(decision.name, new TextEncoder().encode(decision.text));
      }
    }
    throw new Error('the leader never stops deciding');
  }

  #decisions(): readonly Decision[] {
    const leader = this.nodes.find(({ state }) => state !== 'dead') ?? assert.fail();
    const view = this.view(leader);
    return [...leader.k3s.decide(view), ...stepDecisions(view)];
  }

  /**
   * Starts a recovery of the datastore on `node`, as an operator would. Returns the ID of the operation.
   * @param snapshot name of a snapshot; empty to keep the content of the datastore
   */
  recover(node: Node, snapshot = ''): number {
    const found = node.k3s.datastore?.recoverable(this.view(node), node.id) ?? assert.fail();
    const { service, role, token } = found.assignment;
    const command = { kind: 'open-operation', operation: 'recover', atMs: 0 } as const;
    const target = { service, role, node: node.id, token, steps: found.steps };
    this.log = after(this.log, { ...command, ...target, spec: { snapshot } });
    return this.log.index;
  }

  /** Discards the Kubernetes cluster with its data, as an operator would. */
  forget(): void {
    this.log = after(this.log, { kind: 'forget-service', service: 'k3s', atMs: 0 });
    this.secrets.clear();
    this.change = { ...this.change, forgotten: { k3s: this.log.index } };
    this.k3s.foundersMax += 1;
  }

  operation(id: number): OperationView | undefined {
    return this.log.operations.find(each => each.id === id);
  }

  /** Applies the leader's decisions, runs one pass on every node, and advances the clock. */
  async round(stepMs = roundMs): Promise<void> {
    this.decide();
    for (const node of this.nodes.filter(({ state }) => state !== 'dead')) {
      const recordReport = (report: ServiceReport) =>
        this.reported.set(`${node.name} at ${this.wallMs}, ${report.role}`, JSON.stringify(report));
      node.reports = await node.k3s.pass(node.machine.host, this.view(node), recordReport);
      for (const report of node.reports) recordReport(report);
    }
    this.wallMs += stepMs;
    this.k3s.advance();
    assert.deepEqual(this.k3s.faults, []);
  }

  async rounds(count: number): Promise<void> {
    for (let i = 0; i < count; i++) await this.round();
  }

  /** Lets time pass, with a round every ten seconds, as in an agent that nothing wakes. */
  async minutes(count: number): Promise<void> {
    for (let i = 0; i < 6 * count; i++) await this.round(10_000);
  }

  /**
   * Runs rounds until `isTrue` returns true.
   * @param what what the test waits for
   * @throws Error with the state of the cluster if this takes more than `roundsMax` rounds
   */
  async until(isTrue: () => boolean, what: string, roundsMax = 400): Promise<void> {
    for (let i = 0; i < roundsMax; i++) {
      if (isTrue()) return;
      await this.round();
    }
    throw new Error(`waited ${roundsMax} rounds for ${what}\n${this.standing()}`);
  }

  /** Runs rounds until an operation has succeeded. */
  untilDone(id: number): Promise<void> {
    return this.until(() => this.operation(id)?.outcome === 'done', `operation ${id} to succeed`);
  }

  /** Runs rounds until every role is ready and every operation has ended. */
  async settle(): Promise<void> {
    const isReady = ({ role, node, token }: { role: string; node: string; token: number }) =>
      this.nodes
        .find(({ id }) => id === node)
        ?.reports.some(
          each => each.role === role && each.token === token && ['ready', 'drained'].includes(each.state),
        );
    const isSettled = () =>
      this.log.assignments.length > 0 &&
      this.#decisions().length === 0 &&
      this.log.operations.every(({ outcome }) => outcome !== 'running') &&
      this.log.assignments.every(isReady);
    await this.until(isSettled, 'all roles to be ready');
    this.k3s.check(this.reported);
  }

  /** Names of the Kubernetes nodes that are ready, sorted. */
  readyNodes(): readonly string[] {
    this.k3s.advance();
    const { kube } = this.k3s;
    const ready = [...kube.nodes.values()].filter(each => kube.isReady(each, this.wallMs));
    return ready.map(({ name }) => name).sort();
  }

  report(node: Node, role: string): ServiceReport | undefined {
    return node.reports.find(each => each.role === role);
  }

  /** Describes the state of the cluster, for the message of a failed test. */
  standing(): string {
    const running = this.log.operations.filter(({ outcome }) => outcome === 'running');
    const { etcd, kube } = this.k3s;
    const parts = [
      ...this.nodes.map(({ name, reports }) => [name, reports]),
      running,
      etcd.members,
      [...kube.nodes.keys()],
    ];
    return parts.map(part => JSON.stringify(part)).join('\n');
  }
}

/** Creates a cluster of `count` machines, and waits until all roles are ready. */
export async function readyBench(count: number): Promise<K3sBench> {
  const bench = new K3sBench();
  for (const name of ['atlas', 'borea', 'ceres', 'doris', 'eunom'].slice(0, count)) await bench.add(name);
  await bench.settle();
  return bench;
}
