// Runs the reconciler for one role group on this machine. A pass runs periodically and after each change. Passes never overlap.

import { isDeepStrictEqual } from 'node:util';
import { backoffMs } from '../../host/backoff.ts';
import { SerialQueue } from '../../host/serial.ts';
import type { k3sIntegration } from '../../integrations/k3s/k3s.ts';
import type { slurmIntegration } from '../../integrations/slurm/slurm.ts';
import { problemBytesMax, reportListMax } from '../../model/limits.ts';
import type { ServiceReport } from '../../model/report.ts';
import { failedWith } from '../../model/report.ts';
import { isUnreadable } from '../../model/section.ts';
import { messageOf, unexpected } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { reconcileIntervalMs, reconcileSoonMs } from '../limits.ts';
import type { AgentContext } from '../runtime/context.ts';

/** Interval between calls of `RoleGroup.watch`. */
const watchIntervalMs = 5000;
/** Longest interval between the passes of a group that watches its daemons. It is reached after two minutes without a change. */
const calmIntervalMs = 30_000;
/** Longest delay before the next pass while passes keep throwing. */
const crashDelayMsMax = 30_000;

type Context = Pick<AgentContext, 'onFatal'> & {
  readonly environment: Pick<AgentContext['environment'], 'host' | 'setTimer'>;
  readonly consensus: Pick<AgentContext['consensus'], 'appliedIndex'>;
};

export class Executor {
  readonly #service: string;
  readonly #group: RoleGroup;
  readonly #context: Context;
  readonly #view: () => ClusterView;
  readonly #onReports: (reports: readonly ServiceReport[]) => void;
  readonly #onObserved: (generation: number) => void;
  readonly #queue = new SerialQueue();
  #reports: readonly ServiceReport[] = [];
  #isDue = false;
  #isClosed = false;
  /** Number of passes in a row that have thrown. */
  #crashes = 0;
  /** How long the group has rested since something last changed. */
  #calmMs = 0;
  #cancelTimer = () => {};

  /**
   * @param group one of the `roleGroups` of the integration `service`. To find the code behind `group.pass`, start at
   * {@link slurmIntegration} or {@link k3sIntegration}
   * @param onReports receives all of the group's reports after each change
   * @param onObserved receives the log index with which a pass began, after the reports of that pass
   */
  constructor(
    service: string,
    group: RoleGroup,
    context: Context,
    view: () => ClusterView,
    onReports: (reports: readonly ServiceReport[]) => void,
    onObserved: (generation: number) => void,
  ) {
    this.#service = service;
    this.#group = group;
    this.#context = context;
    this.#view = view;
    this.#onReports = onReports;
    this.#onObserved = onObserved;
  }

  /** The service and the group, such as `slurm worker`. */
  get name(): string {
    return `${this.#service} ${this.#group.name}`;
  }

  /** Starts a pass now, or right after the current one, because something has changed. */
  poke(): void {
    this.#calmMs = 0;
    this.#start();
  }

  /**
   * Called when the reports of another member or group have changed.
   * @param holds the services whose exclusive role that member holds, or has last held
   */
  hear(before: readonly ServiceReport[], after: readonly ServiceReport[], holds: readonly string[]): void {
    const matters = (report: ServiceReport) =>
      report.service === this.#service && (holds.includes(this.#service) || this.#group.follows?.(report));
    if (!isDeepStrictEqual(before.filter(matters), after.filter(matters))) this.poke();
  }

  /** Called when another role on this machine has become ready, for which this group may be waiting. */
  hurry(): void {
    if (this.#reports.some(({ state }) => state === 'starting')) this.#start();
  }

  /** Prevents further passes. Daemons keep running. Resolves when the current pass has ended. */
  close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelTimer();
    return this.#queue.run(async () => {});
  }

  #start(): void {
    if (this.#isDue || this.#isClosed) return;
    this.#isDue = true;
    this.#queue.run(() => this.#pass()).catch(this.#context.onFatal);
  }

  async #pass(): Promise<void> {
    const group = this.#group;
    this.#isDue = false;
    this.#cancelTimer();
    if (this.#isClosed) return;
    // Look first, so that a change during the pass causes another pass.
    const seen = await this.#look();
    const view = this.#view();
    const generation = this.#context.consensus.appliedIndex;
    const drainId = view.nodes.find(({ id }) => id === view.self.id)?.drain?.id;
    const stamped = (report: ServiceReport) => (drainId === undefined ? report : { ...report, drainId });
    const onProgress = (report: ServiceReport) =>
      this.#publish([...this.#reports.filter(({ role }) => role !== report.role), stamped(report)]);
    try {
      this.#publish((await group.pass(this.#context.environment.host, view, onProgress)).map(stamped));
      this.#crashes = 0;
    } catch (error) {
      // A broken disk under one role must not cost the cluster this node's vote and its other roles.
      this.#publish(this.#failed(view, error).map(stamped));
      this.#crashes += 1;
    }
    if (!this.#isClosed) this.#onObserved(generation);
    const isSettled =
      !group.needsPassSoon?.() &&
      this.#reports.every(({ state }) => ['ready', 'drained', 'released', 'absent'].includes(state));
    const usualMs = Math.max(
      reconcileIntervalMs,
      group.watch ? Math.min(calmIntervalMs, this.#calmMs / 4) : 0,
    );
    if (isSettled) this.#rest(group.restMs?.() ?? usualMs, seen);
    else
      this.#rest(backoffMs({ firstMs: reconcileSoonMs, maxMs: crashDelayMsMax }, this.#crashes), undefined);
  }

  /** Returns the group's reports after a pass has thrown. They keep their conditions, such as that the machine has a copy of some data. */
  #failed({ assignments, self }: ClusterView, error: unknown): readonly ServiceReport[] {
    const service = this.#service;
    const role = this.#group.name;
    const { token = 0 } =
      assignments.find(each => each.service === service && each.role === role && each.node === self.id) ?? {};
    const known = this.#reports.length > 0 ? this.#reports : [{ service, role, token, step: '' }];
    return known.map(each => ({
      ...each,
      ...failedWith(isUnreadable(error) ? error : unexpected(messageOf(error))),
    }));
  }

  #publish(next: readonly ServiceReport[]): void {
    const sorted = next.map(withinLimits).toSorted((a, b) => (a.role < b.role ? -1 : 1));
    if (JSON.stringify(sorted) === JSON.stringify(this.#reports) || this.#isClosed) return;
    this.#reports = sorted;
    this.#calmMs = 0;
    this.#onReports(sorted);
  }

  async #look(): Promise<string | undefined> {
    return this.#group.watch?.(this.#context.environment.host).catch(messageOf);
  }

  /** Starts the next pass after `leftMs`, or as soon as the watched text differs from `seen`. */
  #rest(leftMs: number, seen: string | undefined): void {
    if (this.#isClosed) return;
    const delayMs = seen === undefined ? leftMs : Math.min(leftMs, watchIntervalMs);
    const wake = async () => {
      if (this.#isDue || this.#isClosed) return;
      this.#calmMs += delayMs;
      if (delayMs >= leftMs) this.#start();
      else if ((await this.#look()) !== seen) this.poke();
      else this.#rest(leftMs - delayMs, seen);
    };
    const { environment, onFatal } = this.#context;
    this.#cancelTimer = environment.setTimer(delayMs, () => void this.#queue.run(wake).catch(onFatal));
  }
}

/** Leaves out the last problems of a report that has very many. They show once the first ones are solved. */
function withinLimits(report: ServiceReport): ServiceReport {
  const { problems = [] } = report;
  const fits = (at: number) =>
    at === 0 || JSON.stringify(problems.slice(0, at + 1)).length <= problemBytesMax;
  const kept = problems.slice(0, reportListMax).filter((_, at) => fits(at));
  return kept.length === problems.length ? report : { ...report, problems: kept };
}
