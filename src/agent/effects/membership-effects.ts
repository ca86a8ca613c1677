// Performs the membership core's effects, such as sending messages and saving the member table. Forwards changes to the election core, the
// services and the event log.
import type { MemberAdvice } from '../../election/messages.ts';
import { isEnded, isReachable, type MemberRecord } from '../../membership/member.ts';
import type { MembershipEffect } from '../../membership/messages.ts';
import type { ClusterState } from '../../model/state/cluster-state.ts';
import { reasonsOf, shutdownOwner } from '../../model/state/drains.ts';
import { isLaptop } from '../../model/tags.ts';
import { failedTogetherMin, failedTogetherMs, quietNoticeMs, stallReportMs } from '../limits.ts';
import type { ServiceReconciler } from '../loops/service-reconciler.ts';
import { reportMember } from '../runtime/change-events.ts';
import { tagsOf } from '../runtime/cluster-view.ts';
import type { AgentContext } from '../runtime/context.ts';
import type { PeerProblems } from '../runtime/peer-problems.ts';
import type { EffectHandler } from '../runtime/work-queue.ts';
import { type TableWriter, tableWriter } from './table-writer.ts';

export class MembershipEffects implements EffectHandler<MembershipEffect> {
  readonly #context: AgentContext;
  readonly #reconciler: ServiceReconciler;
  readonly #problems: PeerProblems;
  readonly #table: TableWriter;
  readonly #failed: string[] = [];
  #isChanged = true;
  #advised = '';
  #noticedAtMs = Number.NEGATIVE_INFINITY;
  #awaitedStrangers = false;
  #neighbours: ReadonlySet<string> = new Set();

  constructor(context: AgentContext, reconciler: ServiceReconciler, problems: PeerProblems) {
    const { environment, log } = context;
    this.#context = context;
    this.#reconciler = reconciler;
    this.#problems = problems;
    this.#table = tableWriter(environment, error =>
      log.report('table.write-failed', `cannot save the membership table (will retry): ${error}`),
    );
  }

  idle(): void {
    const nowMs = this.#context.environment.nowMs();
    const isChanged = this.#isChanged;
    const advised = this.#advised;
    const neighbours = this.#neighbours;
    this.advise();
    // Most inputs are probes. On the leader, each notice makes all controllers decide.
    const isQuiet = !isChanged && advised === this.#advised && neighbours === this.#neighbours;
    if (isQuiet && nowMs - this.#noticedAtMs < quietNoticeMs) return;
    this.#noticedAtMs = nowMs;
    this.#context.changes.notify();
  }

  /** Sends the member list to the election core if the list has changed. */
  advise(): void {
    const { membership, electionQueue } = this.#context;
    const { awaitsStrangers } = membership;
    if (this.#isChanged || awaitsStrangers !== this.#awaitedStrangers) {
      this.#isChanged = false;
      this.#awaitedStrangers = awaitsStrangers;
      const members = membership.records().map(record => adviceFrom(record, this.#context.consensus.state));
      // Sort the members, so that an unchanged list always serialises to the same JSON.
      members.sort((a, b) => (a.id < b.id ? -1 : 1));
      const text = JSON.stringify([members, awaitsStrangers]);
      if (text !== this.#advised) electionQueue.submit({ kind: 'advice', members, awaitsStrangers });
      this.#advised = text;
    }
    const ids = membership.connected();
    if (ids.symmetricDifference(this.#neighbours).size === 0) return;
    this.#neighbours = ids;
    electionQueue.submit({ kind: 'neighbours', ids });
  }

  close(): Promise<void> {
    return this.#table.close();
  }

  perform(effect: MembershipEffect): void {
    const { environment, log, nameOf } = this.#context;
    const { transport } = environment;
    switch (effect.kind) {
      case 'send':
        transport.send(effect.to, { layer: 'membership', message: effect.message });
        break;
      case 'dial':
        transport.dial(effect.address);
        break;
      case 'save':
        for (const record of effect.records) this.#table.put(record.id, record);
        break;
      case 'changed':
        this.#isChanged = true;
        this.#onChanged(effect.before, effect.after);
        break;
      case 'refuted': {
        const by = effect.accusers.map(nameOf).join(', ') || 'other machines';
        log.report(
          'member.refuted',
          `${by} suspected that this machine had failed; this machine refuted the suspicion`,
        );
        break;
      }
      case 'tcp-probe':
        transport.probeTcp(effect.address);
        break;
      case 'disconnect':
        transport.disconnect(effect.id);
        break;
      case 'forget':
        this.#isChanged = true;
        this.#table.put(effect.id, undefined);
        break;
      case 'lapsed': {
        const durationMs = Math.round(effect.durationMs);
        if (durationMs >= stallReportMs)
          log.report('agent.stalled', `this machine was stalled for ${durationMs} ms`, {
            fields: { durationMs },
          });
        break;
      }
      case 'rejected':
        this.#problems.rejectedRecord(effect.from, effect.subject, effect.reason);
        break;
      case 'duplicate-identity':
        this.#problems.duplicate(effect.id, effect.epoch, effect.address, effect.yields);
        break;
    }
  }

  #onChanged(before: MemberRecord | undefined, after: MemberRecord): void {
    const { options, log, consensus } = this.#context;
    const isDead = after.state === 'dead';
    const wasDead = before?.state === 'dead';
    if (isDead && !wasDead) this.#hasFailed(after.id);
    this.#reconciler.absences.changed(after.id, after.state);
    // Run the reconcilers, because they could be waiting for this change.
    if (shapeOf(before) !== shapeOf(after)) this.#reconciler.poke();
    // This node's own reports would make its reconcilers trigger themselves in a loop.
    else if (after.id !== options.id) this.#reconciler.hear(after.id, before?.services ?? [], after.services);
    if (after.id !== options.id) reportMember(log, before, after, consensus.state);
    // For the local node, report only service changes.
    else if (before)
      reportMember(log, { ...before, state: after.state, epoch: after.epoch }, after, consensus.state);
  }

  /** Waits briefly after a failure, so that simultaneous failures (for example, behind one switch) are reported in one event. */
  #hasFailed(id: string): void {
    this.#failed.push(id);
    if (this.#failed.length > 1) return;
    const { environment, log, nameOf } = this.#context;
    environment.setTimer(failedTogetherMs, () => {
      const names = this.#failed.splice(0).map(nameOf).sort();
      if (names.length < failedTogetherMin) return;
      const message = `${names.length} machines failed together: ${names.join(', ')}; check for a common cause, such as a shared switch, power supply or host`;
      log.report('members.failed-together', message, { fields: { members: names.join(' ') } });
    });
  }
}

/** What any role may depend on: whether a member is there, where it is, and what it can do. */
const shapeOf = (record: MemberRecord | undefined) =>
  record &&
  `${isEnded(record.state) && record.state} ${record.address} ${record.capabilities} ${JSON.stringify(record.facts)}`;

/** Converts a member record into the summary that the election core uses to admit nodes and choose voters. */
function adviceFrom(record: MemberRecord, cluster: ClusterState): MemberAdvice {
  const tags = tagsOf(cluster, record);
  const { id, name, address, state, clusterId, clusterSize, clusterVersion, formerClusters, facts } = record;
  return {
    id,
    name,
    address,
    clusterId,
    clusterSize,
    clusterVersion,
    formerClusters,
    isServing: record.services.some(({ token, state: its }) => token > 0 && its !== 'released'),
    site: tags.site ?? '',
    isTransient: isLaptop({ tags }),
    isShuttingDown: shutdownOwner in reasonsOf(cluster.drains[record.id]),
    ...(Object.keys(record.tags).length > 0 && { tags: record.tags }),
    alive: isReachable(state),
    gone: state === 'dead' || state === 'left',
    machine: facts.machineId ?? '',
    problem: state === 'degraded' ? 'degraded' : (record.problems[0] ?? ''),
    weakLink: facts.link === 'wireless' ? facts.link : '',
  };
}
