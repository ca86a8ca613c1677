// Applies the leader's decisions about drains, reboots and upgrades to a real cluster state.
import assert from 'node:assert/strict';
import { payloadFrom } from '../../../src/election/entry.ts';
import { slurmDrains, slurmWork } from '../../../src/integrations/slurm/plan/availability.ts';
import { decidePhases, disruptions } from '../../../src/model/availability.ts';
import { decideHealth } from '../../../src/model/checks.ts';
import { stepOf } from '../../../src/model/operations.ts';
import { homeDisruptions } from '../../../src/model/placement.ts';
import type { Condition, ServiceReport } from '../../../src/model/report.ts';
import { applyCommand } from '../../../src/model/state/apply-command.ts';
import { type ClusterState, emptyState, isClusterState } from '../../../src/model/state/cluster-state.ts';
import type { Command } from '../../../src/model/state/command.ts';
import { evacuates, reasonsOf } from '../../../src/model/state/drains.ts';
import type { ViewNode } from '../../../src/model/view.ts';
import { decideRebootDrains, rebootOperation } from '../../../src/operations/reboot/reboot.ts';
import { decideUpgrade } from '../../../src/operations/upgrade/rollout.ts';
import { clusterView, storageOn, viewNode } from '../model/views.ts';
import { stepDecisions } from './instant-runner.ts';

export const services = [
  { name: 'slurm', workLeft: slurmWork },
  { name: 'home', disruptions: homeDisruptions },
];
const roles = {
  worker: 'slurm',
  copy: 'home',
  checks: 'health',
  reboot: 'health',
  step: 'upgrade',
} as const;

/** A cluster of voters that run jobs. Their reports change only when a test says so. */
export class Cluster {
  state: ClusterState;
  readonly nodes = new Map<string, ViewNode>();
  wallMs = 0;
  #index = 100;

  constructor(ids = ['a', 'b', 'c']) {
    const assignments = ids.map(node => ({ service: 'slurm', role: 'worker', node, token: 0 }));
    const nodes = Object.fromEntries(ids.map(id => [id, { id, name: id, admittedAt: 1 }]));
    const settings = { home: { version: 1, settings: { storage: 'replicated' } } };
    this.state = { ...emptyState, nodes, assignments, settings };
    for (const id of ids) this.nodes.set(id, viewNode({ id }));
    for (const id of ids) for (const role of ['worker', 'copy', 'checks'] as const) this.report(id, role);
  }

  get view() {
    const nodes = [...this.nodes.values()].map(node => {
      const drain = this.state.drains[node.id];
      return drain
        ? { ...node, drain: evacuates(reasonsOf(drain)) ? drain : { ...drain, isCordonOnly: true as const } }
        : node;
    });
    const { clusterVersion, assignments, operations, settings, upgrade, storage } = this.state;
    return clusterView({
      self: { id: 'a', name: 'a', ip: '' },
      nodes,
      clusterVersion,
      assignments,
      operations,
      settings,
      wallMs: this.wallMs,
      ...(storage && { storage }),
      ...(upgrade && { upgrade }),
    });
  }

  node(id: string): ViewNode {
    return this.view.nodes.find(each => each.id === id) ?? assert.fail(id);
  }

  /** Applies a command, and then the leader's decisions until there are none. */
  apply(...commands: readonly Command[]): void {
    for (let due = commands, rounds = 0; due.length > 0 || rounds === 0; rounds++) {
      assert.ok(rounds < 40, 'the decisions do not converge');
      for (const command of due) {
        assert.ok(!('refused' in payloadFrom({ kind: 'command', command })), JSON.stringify(command));
        this.state = applyCommand(this.state, command, ++this.#index).state;
        assert.ok(isClusterState(this.state));
      }
      const { view } = this;
      const decisions = [
        decideHealth(view),
        slurmDrains(view),
        decidePhases(view, services),
        stepDecisions(view, services),
        decideRebootDrains(view),
        decideUpgrade(view, services),
      ];
      due = decisions.flat().map(each => ({ ...each, atMs: this.wallMs }) as Command);
    }
  }

  change(id: string, change: Partial<ViewNode>): void {
    this.nodes.set(id, { ...(this.nodes.get(id) ?? assert.fail(id)), ...change });
    this.apply();
  }

  report(id: string, role: keyof typeof roles, change: Partial<ServiceReport> = {}): void {
    const drainId = this.state.drains[id]?.id;
    const base = {
      service: roles[role],
      role,
      token: 0,
      state: 'ready',
      step: '',
      reason: '',
      detail: '',
    } as const;
    const others = this.node(id).reports.filter(each => each.role !== role);
    this.change(id, {
      reports: [...others, { ...base, ...(drainId !== undefined && { drainId }), ...change }],
    });
  }

  store(server: string, standby?: string): this {
    this.state = { ...this.state, storage: storageOn(server, standby) };
    return this;
  }

  confirm(isStandbyCurrent: boolean): void {
    this.apply({
      kind: 'change-storage',
      from: this.view.storage.version,
      change: { kind: 'confirm', isStandbyCurrent },
    });
  }

  drain = (node: string) => this.apply({ kind: 'drain', node, reason: 'fans', requeueAtMs: 0 });
  phase = (id: string) => this.state.drains[id]?.phase;
  owners = (id: string) => Object.keys(reasonsOf(this.state.drains[id]));
  harms = (id: string) => disruptions(this.view, services, this.node(id));
  reboots = () =>
    this.state.operations.map(each => (each.outcome === 'running' ? stepOf(each) : each.reason || 'done'));

  reboot(...ids: readonly string[]): void {
    const operation = rebootOperation({ force: false });
    for (const node of ids) this.apply({ kind: 'open-operation', ...operation, node, atMs: 1 });
  }

  /** The member comes back from its reboot. */
  back(id: string, ...conditions: readonly Condition[]): void {
    const operation = this.state.operations.findLast(({ node }) => node === id);
    this.report(id, 'reboot', { token: operation?.id ?? 0, conditions: ['rebooted', ...conditions] });
    this.change(id, { state: 'alive' });
  }
}
