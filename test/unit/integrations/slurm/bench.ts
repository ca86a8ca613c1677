// A SLURM cluster of fake machines, without ClusterOS agents.

import { machineFacts } from '../../../../src/agent/machine.ts';
import { slurmIntegration } from '../../../../src/integrations/slurm/slurm.ts';
import type { Capability, Facts } from '../../../../src/model/facts.ts';
import type { OperationView } from '../../../../src/model/operations.ts';
import type { ServiceReport } from '../../../../src/model/report.ts';
import { applyCommand } from '../../../../src/model/state/apply-command.ts';
import type { Assignment } from '../../../../src/model/state/cluster-state.ts';
import { emptyState } from '../../../../src/model/state/cluster-state.ts';
import type { ClusterView, Decision, ViewNode } from '../../../../src/model/view.ts';
import type { Counterparts } from '../../../../src/reconcile/counterparts.ts';
import { type MemoryHost, SlurmWorld } from '../../host/memory-host.ts';
import { clusterView, openLease, viewNode } from '../../model/views.ts';
import { CopyWorld, MemoryCopies } from '../../reconcile/memory-copies.ts';
import { type InOnePass, inOnePass } from '../../reconcile/one-pass.ts';
import { request } from '../../reconcile/requests.ts';
import { applied } from '../k3s/log-state.ts';

export const fencingFile = '/var/lib/clusteros/fencing.json';

export interface Node {
  readonly id: string;
  readonly name: string;
  readonly ip: string;
  readonly host: MemoryHost;
  slurm: InOnePass;
  reports: readonly ServiceReport[];
  capabilities: readonly Capability[];
  facts: Facts;
}

/** Contains its own cluster state, which `apply` changes in the same way as the replicated state machine. */
export class Bench {
  readonly slurms = new SlurmWorld();
  readonly copies = new CopyWorld();
  /** IDs of machines that are switched off. */
  readonly away = new Set<string>();
  /** How long these machines have been off. */
  awayMs = 3_600_000;
  roleLease = openLease;
  readonly nodes: Node[] = [];
  assignments: readonly Assignment[] = [];
  operations: readonly OperationView[] = [];
  readonly secrets = new Map<string, Uint8Array>();
  settings: ClusterView['settings'] = {};
  readonly tags = new Map<string, ViewNode['tags']>();
  /** Node ID → the drain that an operator has requested. */
  readonly drains = new Map<string, NonNullable<ViewNode['drain']>>();
  wallMs = 0;
  index = 10;
  /** All questions that nodes have asked each other. */
  readonly questions: string[] = [];
  /** Whether nodes can ask each other questions. */
  isConnected = true;
  readonly #counterparts: Counterparts = {
    ask: async ({ id }, name, input) => {
      this.questions.push(name);
      const asked = this.nodes.find(each => each.id === id);
      if (!asked || !this.isConnected || this.away.has(id)) return undefined;
      return request(asked.slurm, asked.host, name, input).catch(() => undefined);
    },
  };

  async add(name: string): Promise<Node> {
    const number = this.nodes.length + 1;
    const [id, ip] = [`id-${number}`, `100.64.0.${number}`];
    const host = this.slurms.addHost(name, ip);
    const slurm = this.agentOn(id, host);
    const capabilities = await slurm.capabilities(host);
    const facts = { ...(await machineFacts(host)), ...(await slurm.facts?.(host)) };
    const node: Node = { id, name, ip, host, slurm, reports: [], capabilities, facts };
    this.nodes.push(node);
    return node;
  }

  /** Creates the integration of an agent that has just started. */
  agentOn(id: string, host: MemoryHost): InOnePass {
    return inOnePass(
      slurmIntegration({
        fencingFile,
        takenFile: '/var/lib/clusteros/slurm-taken',
        retry: attempt => attempt(),
        copies: new MemoryCopies(this.copies, id, host),
        counterparts: this.#counterparts,
        wallMs: () => this.wallMs,
        record: async () => true,
        view: async () => this.view(this.nodes.find(each => each.id === id) as Node),
      }),
    );
  }

  view(self: Node): ClusterView {
    const nodes = this.nodes.map(({ id, name, ip, capabilities, facts, reports }) => {
      const drain = this.drains.get(id);
      const state = this.away.has(id) ? 'dead' : 'alive';
      const tags = this.tags.get(id) ?? {};
      return viewNode({
        id,
        name,
        ip,
        state,
        awayMs: state === 'dead' ? this.awayMs : 0,
        capabilities,
        facts,
        tags,
        reports,
        ...(drain && { drain }),
      });
    });
    return clusterView({
      self,
      nodes,
      assignments: this.assignments,
      operations: this.operations,
      wallMs: this.wallMs,
      settings: this.settings,
      secretNames: [...this.secrets.keys()],
      roleLease: this.roleLease,
      secret: name => this.secrets.get(name),
      secretId: name => `key-${this.secrets.get(name)?.[0]}`,
    });
  }

  /** Applies the decisions of `leader` until there are none left. */
  decide(leader: Node): void {
    for (let round = 0; round < 10; round++) {
      const decisions = leader.slurm.decide(this.view(leader));
      if (decisions.length === 0) return;
      for (const decision of decisions) this.apply(decision);
    }
    throw new Error('the leader never stops deciding');
  }

  apply(decision: Decision): void {
    if (decision.kind === 'drain' || decision.kind === 'resume') {
      const { node } = decision;
      const before = {
        ...emptyState,
        nodes: { [node]: { id: node, name: node, admittedAt: 0 } },
        drains: Object.fromEntries(this.drains),
      };
      const drain = applyCommand(before, decision, ++this.index).state.drains[node];
      if (drain) this.drains.set(node, drain);
      else this.drains.delete(node);
      return;
    }
    const { assignments, operations } = this;
    const before = { assignments, operations, secretNames: [...this.secrets.keys()], index: this.index };
    const after = applied(before, decision);
    this.assignments = after.assignments;
    this.operations = after.operations;
    this.index = after.index;
    if (decision.kind === 'secret')
      this.secrets.set(decision.name, new Uint8Array(decision.bytes).fill(this.index));
  }

  /** Removes a node and its roles from the cluster. */
  remove(node: Node): void {
    this.nodes.splice(this.nodes.indexOf(node), 1);
    this.assignments = this.assignments.filter(each => each.node !== node.id);
  }

  get controller(): Assignment | undefined {
    return this.assignments.find(({ role }) => role === 'controller');
  }

  move(to: Node): void {
    const from = this.controller?.token ?? 0;
    this.apply({ kind: 'move', service: 'slurm', role: 'controller', node: to.id, from });
  }

  /** Runs one pass on each of these nodes. */
  async pass(...nodes: readonly Node[]): Promise<void> {
    for (const node of nodes) node.reports = await node.slurm.pass(node.host, this.view(node), () => {});
  }

  /** Applies the leader's decisions and runs a pass on every node, until nothing changes. */
  async settle(leader: Node): Promise<void> {
    const state = () =>
      JSON.stringify([this.assignments, this.operations, this.nodes.map(({ reports }) => reports)]);
    for (let round = 0; round < 12; round++) {
      const before = state();
      this.decide(leader);
      await this.pass(...this.nodes.filter(({ id }) => !this.away.has(id)));
      this.decide(leader);
      if (before === state()) return;
    }
    throw new Error('the cluster does not settle');
  }
}

export async function readyCluster(): Promise<{ bench: Bench; a: Node; b: Node; c: Node }> {
  const bench = new Bench();
  const [a, b, c] = [await bench.add('atlas'), await bench.add('borea'), await bench.add('ceres')];
  await bench.settle(a);
  return { bench, a, b, c };
}

/** Returns the roles of a node with their states, such as `worker ready`. */
export function states({ reports }: Pick<Node, 'reports'>): readonly string[] {
  return reports.map(({ role, state }) => `${role} ${state}`);
}

/** Returns what a node reports about one of its roles. */
export function reportOf({ reports }: Pick<Node, 'reports'>, role: string): ServiceReport {
  const report = reports.find(each => each.role === role);
  if (!report) throw new Error(`no report about the role ${role}`);
  return report;
}
