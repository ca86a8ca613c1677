// A cluster with SLURM and replicated folders, as one agent sees it over time.
import { healthFrom } from '../../../../src/agent/health/checks.ts';
import { Onsets } from '../../../../src/agent/health/explain.ts';
import { observe } from '../../../../src/agent/health/observe.ts';
import { apiMethods } from '../../../../src/api/proto.ts';
import { slurmContinuity } from '../../../../src/integrations/slurm/plan/availability.ts';
import { lossesIn } from '../../../../src/model/availability.ts';
import { hasQuorum } from '../../../../src/model/drains.ts';
import { type OperationView, rebootSteps } from '../../../../src/model/operations.ts';
import { homeContinuity } from '../../../../src/model/placement.ts';
import type { Finding } from '../../../../src/model/problems/finding.ts';
import type { ServiceReport } from '../../../../src/model/report.ts';
import type { ClusterView, ViewNode } from '../../../../src/model/view.ts';
import { readyReport } from '../../../../src/reconcile/reconciler.ts';
import { clusterView, storageOn, viewNode } from '../../model/views.ts';

const services = [
  { name: 'slurm', continuity: slurmContinuity },
  { name: 'home', continuity: homeContinuity },
];

/** The first machine is the leader, the SLURM controller and the server of the folders. The second has the other copy. */
export class Scene {
  nodes: ViewNode[];
  operations: OperationView[] = [];
  nowMs = 0;
  settings: ClusterView['settings'] = { home: { version: 1, settings: { storage: 'replicated' } } };
  readonly #names: readonly string[];
  readonly #onsets = new Onsets();
  readonly #goneAtMs = new Map<string, number>();

  constructor(...names: readonly string[]) {
    this.#names = names;
    this.nodes = names.map((id, at) =>
      viewNode({
        id,
        standing: at === 0 || (names.length >= 3 && at < 3) ? 'voter' : 'learner',
        capabilities: ['slurm-controller'],
        reports: [
          { ...readyReport('slurm', at === 0 ? 'controller' : 'standby'), token: 5 },
          readyReport('slurm', 'worker'),
          readyReport('home', 'mount'),
          {
            ...readyReport('home', at === 0 ? 'file-server' : 'copy'),
            status: { workingCopies: [at + 1], servedCopy: 1 },
          },
        ],
      }),
    );
  }

  viewOf(self = this.#names.at(-1) ?? ''): ClusterView {
    const [first = '', second] = this.#names;
    return clusterView({
      self: { id: self, name: self, ip: '' },
      nodes: this.nodes,
      operations: this.operations,
      nowMs: this.nowMs,
      assignments: [{ service: 'slurm', role: 'controller', node: first, token: 5, exclusive: true }],
      settings: this.settings,
      storage: storageOn(first, second),
    });
  }

  change(name: string, change: Partial<ViewNode>): void {
    this.nodes = this.nodes.map(each => (each.id === name ? { ...each, ...change } : each));
    if (change.state) this.#goneAtMs.set(name, this.nowMs);
  }

  /** Changes the report of a role, or adds one. */
  report(name: string, service: string, role: string, change: Partial<ServiceReport>): void {
    const { reports = [] } = this.nodes.find(({ id }) => id === name) ?? {};
    const before = reports.find(each => each.service === service && each.role === role);
    this.change(name, {
      reports: [
        ...reports.filter(each => each !== before),
        { ...(before ?? readyReport(service, role)), ...change },
      ],
    });
  }

  /** Starts an operation that is at its step `reboot`. */
  reboot(node: string): void {
    const steps = rebootSteps.map(
      (name, at) => ({ name, state: at < 2 ? 'done' : 'running', detail: '' }) as const,
    );
    const common = {
      id: 9,
      service: 'machine',
      role: 'reboot',
      token: 0,
      outcome: 'running',
      reason: '',
    } as const;
    this.operations.push({ ...common, kind: 'reboot', node, steps, spec: { force: false } });
  }

  get leader(): string {
    return hasQuorum(this)
      ? (this.nodes.find(({ state }) => state === 'alive')?.id ?? '')
      : (this.#names[0] ?? '');
  }

  findings(): readonly Finding[] {
    const contactOf = (id: string) => ({
      seenMs: this.nowMs - (this.#goneAtMs.get(id) ?? this.nowMs),
      diskProblems: [],
      hasReported: true,
    });
    const problems = observe({
      view: this.viewOf(),
      services,
      leader: this.leader,
      waitingFor: undefined,
      strangers: [],
      contactOf,
    });
    return this.#onsets.explain(problems, this.nowMs);
  }

  /** The health once nothing has changed for `seconds`. */
  after(seconds: number) {
    this.findings();
    this.nowMs += 1000 * seconds;
    const health = healthFrom({
      status: apiMethods.GetStatus.responseDeserialize(Buffer.alloc(0)),
      members: [],
      operations: [],
      leader: 'none',
      findings: this.findings(),
      losses: lossesIn(this.viewOf(), services),
    });
    const lineOf = (check: string) =>
      health.checks
        .filter(({ name }) => name === check)
        .map(each => `${each.state}: ${each.detail}`)
        .join();
    return {
      ...health,
      lineOf,
      fixes: health.checks.map(({ fix }) => fix).filter(Boolean),
      codes: health.problems.map(({ code }) => code),
    };
  }
}
