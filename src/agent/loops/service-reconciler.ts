// Runs the services that are assigned to this node, and pauses exclusive roles as soon as their lease expires. On the leader, this module
// also proposes the changes that each integration needs. It uses only committed state, so that a new leader resumes where the old leader
// left off.

import { isDeepStrictEqual } from 'node:util';
import { SerialQueue } from '../../host/serial.ts';
import { isReachable, type MemberRecord } from '../../membership/member.ts';
import { decidePhases } from '../../model/availability.ts';
import type { ServiceReport } from '../../model/report.ts';
import { ifReadable } from '../../model/section.ts';
import type { ClusterState } from '../../model/state/cluster-state.ts';
import type { Command } from '../../model/state/command.ts';
import { endedEvacuations } from '../../model/state/drains.ts';
import type { ClusterView, Decision } from '../../model/view.ts';
import { decideStorageMove } from '../../operations/move-storage.ts';
import { decideRebootDrains } from '../../operations/reboot/reboot.ts';
import { decideDepartures } from '../../operations/rename-member.ts';
import { decideUpgrade } from '../../operations/upgrade/rollout.ts';
import { isIntegration } from '../../reconcile/controller.ts';
import { withdrawAll } from '../../reconcile/withdraw.ts';
import { aloneSettleMs, passGraceMs, progressDelayMs, releaseSeenMs, settleMs } from '../limits.ts';
import { ClockJumps } from '../runtime/clock-jumps.ts';
import { clusterViewFrom } from '../runtime/cluster-view.ts';
import type { AgentContext } from '../runtime/context.ts';
import { Absences } from './absences.ts';
import { Executor } from './executor.ts';
import { ObservedGeneration } from './observed-generation.ts';
import { openRoleLease, type RoleLease } from './role-lease.ts';

/**
 * How long the leader waits for its decisions before it decides again. A slow proposal is still committed, and a second `assign` would
 * restart the join. A leader without a majority steps down much sooner, which ends the wait.
 */
const commitTimeoutMs = 120_000;
/** A busy member can lose and regain its lease with each heartbeat. A pass over all roles each time would keep it busy. */
const leasePokeIntervalMs = 5000;

export class ServiceReconciler {
  readonly #context: AgentContext;
  readonly #executors: readonly Executor[];
  readonly #roleLease: RoleLease;
  readonly #clockJumps: ClockJumps;
  readonly absences: Absences;
  readonly generation: ObservedGeneration;
  readonly #reports = new Map<string, readonly ServiceReport[]>();
  readonly #startedAtMs: number;
  readonly #decisions = new SerialQueue();
  #isDecisionDue = false;
  #leasePokeAtMs = Number.NEGATIVE_INFINITY;
  #nodesSettledAtMs: number;
  #cancelSettle: () => void = () => {};
  /** Set while some reports have not been published. */
  #cancelPublishing: (() => void) | undefined;
  #isClosed = false;

  constructor(context: AgentContext) {
    const { options, environment, changes, consensus, onFatal } = context;
    this.#context = context;
    this.#startedAtMs = environment.nowMs();
    this.#nodesSettledAtMs = this.#startedAtMs + settleMs;
    this.#clockJumps = new ClockJumps(environment);
    this.absences = new Absences(() => environment.nowMs());
    this.generation = new ObservedGeneration(context, () => this.#cancelPublishing && this.#publishReports());
    this.#roleLease = openRoleLease({
      ...context,
      self: options.id,
      onLapse: service => this.#onLapse(service),
      onRenewed: tokens => {
        for (const controller of options.controllers.filter(isIntegration)) {
          const token = tokens.get(controller.name);
          if (token === undefined) continue;
          // The role can move before the integration has renewed the lease.
          const leftMs = () => (this.#roleLease.stands(token) ? this.#roleLease.leftMs() : 0);
          controller.exclusiveRole?.renew(environment.host, leftMs, token).catch(onFatal);
        }
      },
    });
    const { assignments, nodes } = consensus.state;
    this.#roleLease.decided(assignments, isAlone(nodes));
    this.#executors = options.controllers.flatMap(({ name, roleGroups = [] }) =>
      roleGroups.map(
        group =>
          new Executor(
            name,
            group,
            context,
            () => this.view(),
            reports => this.#report(`${name} ${group.name}`, reports),
            generation => this.generation.observed(group, generation),
          ),
      ),
    );
    changes.listen(() => this.#drive());
  }

  view(): ClusterView {
    return clusterViewFrom(this.#context, this.#clockJumps.read(), this.#roleLease, (id, state) =>
      this.absences.awayMs(id, state),
    );
  }

  /** Returns the reachable agents that have the same cluster key but belong to another cluster. */
  otherClusters(): readonly MemberRecord[] {
    const { membership, consensus } = this.#context;
    const own = consensus.state.clusterId;
    return membership
      .records()
      .filter(({ state, clusterId }) => isReachable(state) && !['', own].includes(clusterId));
  }

  /** Extends the role lease from `baseMs`, a monotonic time at which this node had applied all committed entries. */
  renew(baseMs: number): void {
    const hadLapsed = this.#roleLease.leftMs() === 0;
    this.absences.confirmed();
    this.#roleLease.renew(baseMs);
    if (hadLapsed && this.#roleLease.leftMs() > 0) this.#pokeForLease();
  }

  #pokeForLease(): void {
    const { environment } = this.#context;
    const nowMs = environment.nowMs();
    if (this.#leasePokeAtMs > nowMs) return;
    this.#leasePokeAtMs = Math.max(nowMs, this.#leasePokeAtMs + leasePokeIntervalMs);
    if (this.#leasePokeAtMs === nowMs) this.poke();
    else environment.setTimer(this.#leasePokeAtMs - nowMs, () => this.poke());
  }

  /** Returns whether the role groups need a pass. */
  decided(before: ClusterState, after: ClusterState): boolean {
    const { assignments, nodes } = after;
    const needsPass = differsForRoles(before, after);
    this.generation.applied(needsPass);
    for (const id of endedEvacuations(before, after)) this.absences.resumed(id);
    this.#roleLease.decided(assignments, isAlone(nodes));
    if (Object.keys(nodes).length !== Object.keys(before.nodes).length && assignments.length === 0)
      this.#nodesSettledAtMs = this.#context.environment.nowMs() + settleMs;
    return needsPass;
  }

  poke(): void {
    if (this.#context.consensus.state.clusterId !== '')
      for (const executor of this.#executors) executor.poke();
  }

  /** Notifies the role groups that the record of the member `id` has changed. */
  hear(id: string, before: readonly ServiceReport[], after: readonly ServiceReport[]): void {
    const { clusterId, assignments } = this.#context.consensus.state;
    if (clusterId === '') return;
    const holds = assignments
      .filter(({ exclusive, node, former }) => exclusive && [node, former?.node].includes(id))
      .map(({ service }) => service);
    for (const executor of this.#executors) executor.hear(before, after, holds);
  }

  due(): number {
    return this.#context.consensus.state.clusterId === '' ? 0 : this.#pending().length;
  }

  #pending(): readonly Decision[] {
    const { controllers } = this.#context.options;
    const view = this.view();
    const deciders = [
      ...controllers.map(controller => () => controller.decide?.(view)),
      () => decidePhases(view, controllers),
      () => decideRebootDrains(view),
      () => decideStorageMove(view),
      () => decideDepartures(view),
      () => decideUpgrade(view, controllers),
    ];
    return deciders.flatMap(decide => ifReadable(decide) ?? []);
  }

  /** Stops all cluster services on this machine and removes their keys and settings. */
  async withdraw(): Promise<void> {
    const { options, environment, log } = this.#context;
    await this.#closeExecutors();

    for await (const { name, isDone, text } of withdrawAll(options.controllers, environment.host)) {
      const outcome = isDone
        ? `stopped the cluster's ${name} service and removed its configuration`
        : `cannot remove the cluster's ${name} service`;
      if (text === undefined) log.report('service.withdrawn', outcome);
      else log.report('service.withdrawn', `${outcome}; ${text}`, { level: 'warn' });
    }
  }

  /** Hands over this node's exclusive roles and prevents further passes. */
  async stop(): Promise<void> {
    const { options, environment, log } = this.#context;
    this.#isClosed = true;
    // A pass can wait a long time for a daemon. Abandoning the pass is safe, because every step already has to tolerate a crash.
    const { promise: waited, resolve } = Promise.withResolvers<void>();
    const cancelTimer = environment.setTimer(passGraceMs, resolve);
    await Promise.race([this.#closeExecutors(), waited]);
    cancelTimer();
    for (const { name, exclusiveRole } of options.controllers.filter(isIntegration)) {
      const released = await exclusiveRole?.stop(environment.host, this.view()).catch((error: Error) => {
        log.report('service.stop-failed', `cannot stop ${name}: ${error.message}`);
      });
      if (!released) continue;
      if (released.detail !== '') log.report('service.stop-failed', `${name}: ${released.detail}`);
      await this.#release(released);
    }
  }

  /**
   * Asks the leader to move a role that this node has stopped, and then confirms the new assignment. Only the confirmation spares the next
   * holder the wait for this node's lease, because until the move, a new agent could resume the role.
   */
  async #release(report: ServiceReport): Promise<void> {
    const { changes, consensus } = this.#context;
    const group = `${report.service} ${report.role}`;
    const next = () => consensus.state.assignments.find(({ former }) => former?.token === report.token);
    this.#report(group, [report]);
    await changes.until(() => next() !== undefined, releaseSeenMs);
    this.#report(group, [{ ...report, token: next()?.token ?? report.token }]);
  }

  /** Prevents further passes. Daemons keep running. */
  close(): void {
    this.#isClosed = true;
    this.#cancelSettle();
    this.#roleLease.close();
    void this.#closeExecutors();
  }

  async #closeExecutors(): Promise<void> {
    this.generation.close();
    this.#cancelPublishing?.();
    await Promise.all(this.#executors.map(executor => executor.close()));
  }

  #report(group: string, reports: readonly ServiceReport[]): void {
    const former = this.#reports.get(group) ?? [];
    const readyIn = (all: readonly ServiceReport[]) => all.filter(({ state }) => state === 'ready').length;
    const settledIn = (all: readonly ServiceReport[]) => all.filter(({ state }) => state !== 'starting');
    this.#reports.set(group, reports);
    if (isDeepStrictEqual(settledIn(former), settledIn(reports)))
      this.#cancelPublishing ??= this.#context.environment.setTimer(progressDelayMs, () =>
        this.#publishReports(),
      );
    else this.#publishReports();
    for (const executor of this.#executors.filter(({ name }) => name !== group)) {
      executor.hear(former, reports, []);
      if (readyIn(reports) > readyIn(former)) executor.hurry();
    }
  }

  #publishReports(): void {
    this.#cancelPublishing?.();
    this.#cancelPublishing = undefined;
    const services = [...this.#reports.values()].flat();
    this.#context.membershipQueue.submit({ kind: 'describe', change: { services } });
  }

  /** Pauses the exclusive role of `service` immediately, because the role lease has expired. */
  #onLapse(service: string): void {
    const { options, environment, log, onFatal } = this.#context;
    const controller = options.controllers.filter(isIntegration).find(({ name }) => name === service);
    controller?.exclusiveRole?.pause(environment.host).then(ended => {
      if (!ended) return;
      const why =
        'the role lease expired because a majority of the voters is unreachable or the role has moved';
      log.report('service.lapsed', `paused ${service}: ${why}`);
      this.#pokeForLease();
    }, onFatal);
  }

  /** On the leader, proposes pending changes to the cluster state, either immediately or after the current batch of proposals. */
  #drive(): void {
    const { options, environment, consensus, onFatal } = this.#context;
    this.#cancelSettle();
    if (options.controllers.length === 0 || !consensus.leads || this.#isDecisionDue) return;
    const restMs = this.#firstAssignmentAtMs() - environment.nowMs();
    if (restMs > 0) {
      this.#cancelSettle = environment.setTimer(restMs, () => this.#drive());
      return;
    }
    this.#isDecisionDue = true;
    this.#decisions.run(() => this.#decide()).catch(onFatal);
  }

  async #decide(): Promise<void> {
    const { log, consensus } = this.#context;
    this.#isDecisionDue = false;
    if (!consensus.leads || this.#isClosed) return;
    // The log keeps their order. One at a time, each would cost every member a round of passes.
    const proposals = this.#pending().map(async decision => {
      const command = this.#commandFrom(decision);
      const reason = await consensus.decide(command, undefined, commitTimeoutMs);
      if (reason === undefined) return;
      const message = `the cluster rejected the command "${command.kind}": ${reason}`;
      log.report('decision.refused', message, { fields: { reason } });
    });
    await Promise.all(proposals);
  }

  #commandFrom(decision: Decision): Command {
    const { options, environment } = this.#context;
    const seal = (name: string, content: Uint8Array) =>
      ({ kind: 'secret', name, sealed: options.sealer.seal(content) }) as const;
    switch (decision.kind) {
      case 'secret':
        return seal(decision.name, environment.secretBytes(decision.bytes));
      case 'keep':
        return seal(decision.name, new TextEncoder().encode(decision.text));
      case 'configure':
        return {
          kind: 'configure',
          from: { [decision.service]: decision.from ?? 0 },
          sections: { [decision.service]: decision.settings },
        };
      case 'drain':
      case 'resume':
      case 'advance-drain':
      case 'assign':
      case 'revoke':
      case 'move':
      case 'change-storage':
      case 'steer-upgrade':
        return decision;
      case 'open-operation':
      case 'advance-operation':
      case 'advance-upgrade':
      case 'start-upgrade':
        return { ...decision, atMs: environment.wallMs() };
    }
  }

  /**
   * Returns the earliest time at which the leader can assign the first role. A single node without assignments can still join another
   * cluster, so it waits longer if such a cluster might exist.
   */
  #firstAssignmentAtMs(): number {
    const { nodes, assignments } = this.#context.consensus.state;
    // An operator who has asked for a new cluster does not expect one on the other devices of the tailnet.
    const awaitsStrangers =
      this.#context.options.bootstrap.kind !== 'found' && this.#context.membership.awaitsStrangers;
    const mayJoin =
      isAlone(nodes) && assignments.length === 0 && (awaitsStrangers || this.otherClusters().length > 0);
    return mayJoin
      ? Math.max(this.#nodesSettledAtMs, this.#startedAtMs + aloneSettleMs)
      : this.#nodesSettledAtMs;
  }
}

/**
 * Returns whether a change can matter to a role. Most log entries only record what the members have reported: an event, or the progress of
 * a join or of a step. Every member would answer each of them with a pass over all its roles.
 */
export function differsForRoles(before: ClusterState, after: ClusterState): boolean {
  const inputsOf = ({ history: _history, sessions: _sessions, operations, ...rest }: ClusterState) => ({
    ...rest,
    operations: operations
      .filter(({ kind }) => kind !== 'join')
      .map(({ steps, members: _members, ...each }) => ({ ...each, steps: steps.map(({ state }) => state) })),
  });
  return before !== after && !isDeepStrictEqual(inputsOf(before), inputsOf(after));
}

/** Returns whether a cluster has only one member. */
const isAlone = (nodes: ClusterState['nodes']): boolean => Object.keys(nodes).length === 1;
