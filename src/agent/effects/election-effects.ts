// Performs the log and network effects of the election core (Raft). Notifies the membership core and the services when the cluster state
// changes.

import { isDeepStrictEqual } from 'node:util';
import { slowSaveMinMs } from '../../election/limits.ts';
import type { ElectionEffect, Role } from '../../election/messages.ts';
import { type Configuration, emptyConfiguration } from '../../election/quorum.ts';
import { formerClustersMax } from '../../membership/limits.ts';
import type { MemberDescription } from '../../membership/member.ts';
import { type ClusterState, emptyState } from '../../model/state/cluster-state.ts';
import { removalNoticeMs } from '../limits.ts';
import type { ServiceReconciler } from '../loops/service-reconciler.ts';
import { reportDecisions } from '../runtime/change-events.ts';
import type { AgentContext } from '../runtime/context.ts';
import type { EventName } from '../runtime/event-log.ts';
import type { EffectHandler } from '../runtime/work-queue.ts';
import { exitCode, StartError } from '../start-error.ts';
import { type DiskProblem, type DiskWatch, watchDisk } from './disk-watch.ts';

const diskProblemTexts: Readonly<Record<DiskProblem, string>> = {
  'disk-full': 'the data disk is nearly full, so this machine cannot be the leader: free some space',
  'disk-slow':
    'the data disk is slow, so other machines are preferred as the leader: check "iostat -x 1" and "dmesg"',
};

const noticeEvents = {
  founded: 'cluster.founded',
  waiting: 'agent.waiting',
  'two-clusters': 'cluster.conflict',
  'foreign-cluster': 'cluster.conflict',
  'log-lost': 'member.log-lost',
  'too-old': 'member.too-old',
  unapproved: 'node.unapproved',
  'false-message': 'member.message-rejected',
} as const satisfies Record<Extract<ElectionEffect, { kind: 'notice' }>['reason'], EventName>;

export class ElectionEffects implements EffectHandler<ElectionEffect> {
  readonly #context: AgentContext;
  readonly #reconciler: ServiceReconciler;
  readonly #diskWatch: DiskWatch;
  #isReady = false;
  #voters = '';

  constructor(context: AgentContext, reconciler: ServiceReconciler) {
    this.#context = context;
    this.#reconciler = reconciler;
    this.#diskWatch = watchDisk(context.environment, problems => this.#onDisk(problems));
  }

  close(): void {
    this.#diskWatch.close();
  }

  /** Tells the membership core which streams Raft needs and which members must stay in the member table. */
  hold(): void {
    const { options, consensus, membershipQueue } = this.#context;
    const self = options.id;
    const { voters, outgoing, learners } = consensus.configuration;
    const voting = [...voters, ...outgoing];
    const members = Object.keys(consensus.state.nodes);
    let streams: readonly string[] = [];
    // Any voter can become the leader, so voters need streams to all voters and learners. Learners only need streams to the voters.
    if (voting.includes(self)) streams = [...voting, ...learners];
    else if (learners.includes(self)) streams = voting;
    // A new node needs a stream to the leader. Otherwise, the leader might not admit it.
    else if (!members.includes(self)) streams = [consensus.leadership.leader];
    const others = new Set(streams.filter(id => id !== '' && id !== self));
    membershipQueue.submit({ kind: 'hold', streams: [...others], members });
  }

  async perform(effect: ElectionEffect): Promise<void> {
    const { environment, log, consensus, onFatal } = this.#context;
    switch (effect.kind) {
      case 'save': {
        const durationMs = await this.#diskWatch.timed(environment.logStore.save(effect.save));
        if (durationMs >= slowSaveMinMs)
          this.#context.electionQueue.submitFirst({ kind: 'slow-save', durationMs });
        break;
      }
      case 'abandon': {
        await environment.logStore.clear();
        consensus.state = emptyState;
        consensus.appliedIndex = 0;
        this.#reconciler.generation.reset();
        consensus.configuration = emptyConfiguration;
        const { clusterId, inFavourOf } = effect;
        const why = inFavourOf === '' ? 'because all its voters have left' : `to join cluster ${inFavourOf}`;
        log.report(
          'cluster.abandoned',
          `left cluster ${clusterId} ${why}; its log is saved in the data folder`,
        );
        this.#describeCluster();
        break;
      }
      case 'expelled':
        log.report('agent.expelled', effect.text, { fields: { reason: effect.reason } });
        if (effect.reason === 'removed') await this.#reconciler.withdraw();
        // Exit with `denied`, so that systemd does not restart the agent. A restart would not help.
        onFatal(new StartError(effect.text, exitCode.denied));
        break;
      case 'send':
        environment.transport.send(effect.to, { layer: 'election', message: effect.message });
        break;
      case 'lease':
        this.#reconciler.renew(effect.baseMs);
        break;
      case 'role':
        this.#onRole(effect.role, effect.term, effect.leader);
        break;
      case 'applied':
        this.#onApplied(effect.index, effect.state, effect.configuration);
        break;
      case 'answer': {
        const { request, index, refused } = effect;
        consensus.answer(request, refused === undefined ? { index } : { index, refused });
        break;
      }
      case 'notice': {
        const event = noticeEvents[effect.reason];
        if (event === 'agent.waiting') consensus.waitingText = effect.text;
        log.report(event, effect.text, {
          fields: event === 'cluster.conflict' ? { reason: effect.reason } : {},
        });
        break;
      }
    }
  }

  #onDisk(problems: readonly DiskProblem[]): void {
    const { log, electionQueue } = this.#context;
    for (const problem of problems)
      log.report('disk.problem', diskProblemTexts[problem], { fields: { problem } });
    if (problems.length === 0)
      log.report('disk.recovered', 'the data disk is healthy again, so this machine can be the leader');
    this.#describe({ problems });
    electionQueue.submit({ kind: 'fitness', fit: problems.length === 0 });
  }

  #onRole(role: Role, term: number, leader: string): void {
    const { environment, log, nameOf, consensus, changes } = this.#context;
    const former = consensus.leadership;
    const isChanged = former.leader !== leader || former.term !== term;
    consensus.leadership = { role, term, leader, sinceMs: isChanged ? environment.nowMs() : former.sinceMs };
    if (leader !== '' && isChanged) {
      const member = nameOf(leader);
      const message = `${member} was elected leader in term ${term}`;
      log.report('leader.elected', message, { member, fields: { term } });
    } else if (leader === '' && former.leader !== '') {
      const member = nameOf(former.leader);
      log.report('leader.lost', `${member} is no longer the leader`, { member, fields: { term } });
    }
    if (former.leader !== leader) this.hold();
    this.#reportReady();
    changes.notify();
  }

  #onApplied(index: number, state: ClusterState, configuration: Configuration): void {
    const { log, consensus, changes } = this.#context;
    const { state: before, configuration: voters } = consensus;
    consensus.appliedIndex = index;
    consensus.state = state;
    consensus.configuration = configuration;
    // Update the reconciler before the listeners run, because a listener may call it.
    const needsPass = this.#reconciler.decided(before, state) || !isDeepStrictEqual(configuration, voters);
    reportDecisions(log, before, state);
    this.#reportVoters(configuration);
    this.hold();
    const sizeOf = ({ nodes }: ClusterState) => Object.keys(nodes).length;
    if (state.clusterId !== before.clusterId || sizeOf(state) !== sizeOf(before)) this.#describeCluster();
    for (const id of Object.keys(state.removed)) if (!Object.hasOwn(before.removed, id)) this.#disconnect(id);
    this.#reportReady();
    if (needsPass) this.#reconciler.poke();
    changes.notify();
  }

  #describe(change: Partial<MemberDescription>): void {
    this.#context.membershipQueue.submit({ kind: 'describe', change });
  }

  #describeCluster(): void {
    this.#describe(clusterDescription(this.#context.consensus.state));
  }

  /** Reports the new voters. Raft joint configurations are transitional and are not reported. */
  #reportVoters({ voters, outgoing }: Configuration): void {
    const { log, nameOf } = this.#context;
    const names = voters.map(nameOf).sort().join(', ');
    if (outgoing.length > 0 || names === this.#voters) return;
    this.#voters = names;
    log.report('voters.changed', `current voters: ${names}`, { fields: { voters: names } });
  }

  /**
   * Disconnects a removed node after a delay. The delay gives the node time to receive the log entry for its removal and shut down cleanly.
   */
  #disconnect(id: string): void {
    const { environment, membership, membershipQueue } = this.#context;
    environment.setTimer(removalNoticeMs, () => {
      environment.transport.expel(id);
      if (membership.connected().has(id)) membershipQueue.submit({ kind: 'down', id, reason: 'closed' });
    });
  }

  #reportReady(): void {
    const { options, log, nameOf, consensus } = this.#context;
    const { leader } = consensus.leadership;
    const { clusterId, clusterName, nodes } = consensus.state;
    if (this.#isReady || leader === '' || !Object.hasOwn(nodes, options.id)) return;
    this.#isReady = true;
    const message = `ready in cluster ${clusterName}; the leader is ${nameOf(leader)}`;
    log.report('agent.ready', message, { fields: { clusterId } });
  }
}

/** Returns the cluster information that a member advertises. */
export function clusterDescription({ clusterId, nodes, recoveries }: ClusterState) {
  const formerClusters = recoveries.map(({ formerId }) => formerId);
  return {
    clusterId,
    clusterSize: Object.keys(nodes).length,
    /** Newest first. */
    formerClusters: formerClusters.reverse().slice(0, formerClustersMax),
  };
}
