// A node's election state machine. Combines Raft, the cluster state, cluster bootstrap and the leader's tasks.

import { applyCommand } from '../model/state/apply-command.ts';
import { type ClusterState, clusterVersionMax, emptyState } from '../model/state/cluster-state.ts';
import type { Command } from '../model/state/command.ts';
import { versionNeeded } from '../model/state/versions.ts';
import { Discovery, type FoundingPolicy, mayStillYield } from './bootstrap.ts';
import type { Entry } from './entry.ts';
import { expulsionOf } from './expulsion.ts';
import { LeaderTasks } from './leader-tasks.ts';
import { snapshotEntries } from './limits.ts';
import { isKnown, isTermTooFarAhead, rejectionReason } from './message-checks.ts';
import type { ElectionEffect, ElectionInput, ElectionMessage, Proposal } from './messages.ts';
import { mergedInput } from './messages.ts';
import { Notices } from './notices.ts';
import { ObserverSync } from './observer-sync.ts';
import { Outbox } from './outbox.ts';
import { type Configuration, isMember } from './quorum.ts';
import { Raft } from './raft.ts';
import { nothingSaved, type Saved } from './replica.ts';
import { type Snapshot, type SnapshotContent, snapshotContent, snapshotText } from './snapshot.ts';
import { SnapshotDownload, sendChunk } from './snapshot-transfer.ts';

export interface ElectionOptions {
  readonly id: string;
  readonly name: string;
  /** The tags that this node brings along, if it creates a cluster. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Name of the cluster, if this node creates one. */
  readonly clusterName: string;
  readonly bootstrap: FoundingPolicy;
  /** Highest cluster version that this agent supports. Only the simulator sets this option. */
  readonly clusterVersion?: number;
  /** Contents of the log store; pass `nothingSaved` only if the store has never been written to. */
  readonly saved: Saved;
  readonly random: () => number;
  readonly nowMs: number;
}

/** Messages that a node without a cluster accepts, so that it can join one. */
const joiningMessages: ReadonlySet<ElectionMessage['kind']> = new Set([
  'append-request',
  'commit-notice',
  'fetch-reply',
  'snapshot-offer',
  'snapshot-chunk',
]);

export class Election {
  /** The cluster state as of the last applied entry. After a restart, this includes the committed entries on disk. */
  state: ClusterState = emptyState;
  raft: Raft;
  readonly #options: ElectionOptions;
  readonly #clusterVersion: number;
  readonly #outbox = new Outbox();
  readonly #observers = new ObserverSync(this.#outbox);
  readonly #download = new SnapshotDownload(this.#outbox);
  readonly #leaderTasks: LeaderTasks;
  readonly #discovery: Discovery;
  readonly #effects: ElectionEffect[] = [];
  readonly #notices = new Notices(this.#effects);
  #restored = false;
  #isExpelled = false;
  /** Peers that refuse this node's connections because an operator has removed it from the cluster. */
  readonly #refusedBy = new Set<string>();
  #reported: Extract<ElectionEffect, { kind: 'role' }> | undefined;
  #leaseNoticeMs = Number.NEGATIVE_INFINITY;
  /** Index of the command proposed by the last leader task. The next task waits until this command is committed. */
  #taskIndex = 0;

  constructor(options: ElectionOptions) {
    const { id, bootstrap, saved, random, nowMs } = options;
    this.#options = options;
    this.#clusterVersion = options.clusterVersion ?? clusterVersionMax;
    this.#leaderTasks = new LeaderTasks(id, this.#clusterVersion);
    this.#discovery = new Discovery(id, bootstrap, nowMs);
    this.raft = new Raft(id, saved, this.#outbox, random, nowMs);
    if (saved.snapshot) this.state = snapshotContent(saved.snapshot.text).state;
    this.#collect();
  }

  nextWakeMs(): number {
    const { clusterId } = this.raft;
    return Math.min(
      this.#observers.nextWakeMs(),
      this.#download.nextWakeMs(),
      this.#discovery.nextWakeMs(clusterId),
      clusterId === '' ? Number.POSITIVE_INFINITY : this.raft.nextWakeMs(),
    );
  }

  /**
   * Handles one input and returns its effects. The caller must perform them in order, and must wait for each `save` to become durable
   * before continuing.
   */
  step(input: ElectionInput, nowMs: number): ElectionEffect[] {
    const { commitIndex, leading } = this.raft;
    const lag = input.kind === 'message' ? leading?.lagOf(input.from) : undefined;
    this.#handle(input, nowMs);
    // Most inputs of an idle leader only acknowledge a heartbeat. They change nothing that its tasks depend on, and the next tick runs those.
    const isOnlyAcknowledgement =
      input.kind === 'message' &&
      input.message.kind === 'append-reply' &&
      input.message.success &&
      lag === 0 &&
      this.raft.leading?.lagOf(input.from) === 0 &&
      this.raft.commitIndex === commitIndex;
    do {
      this.raft.stepDownIfRemoved(nowMs);
      this.#collect();
    } while (!isOnlyAcknowledgement && this.#runLeaderTask(nowMs));
    // A node without a cluster does not expect to have a leader.
    this.#discovery.watchLeader(this.raft.clusterId !== '' && !this.#reported?.leader, nowMs);
    const { replica, lease } = this.raft;
    if (replica.lastApplied - (replica.snapshot?.index ?? 0) >= snapshotEntries) {
      const configuration = replica.log.configurationAt(replica.lastApplied);
      replica.compact(snapshotText({ configuration, state: this.state }));
    }
    const expulsion = expulsionOf(
      this.#options.name,
      this.#clusterVersion,
      this.raft,
      this.state,
      this.#refusedBy,
    );
    if (expulsion && !this.#isExpelled) this.#effects.push(expulsion);
    this.#isExpelled ||= expulsion !== undefined;
    this.#observers.update(this.raft, nowMs);
    this.#collect();
    if (lease.baseMs > this.#leaseNoticeMs) this.#effects.push({ kind: 'lease', baseMs: lease.baseMs });
    this.#leaseNoticeMs = lease.baseMs;
    return this.#effects.splice(0);
  }

  readonly merged = mergedInput;

  #handle(input: ElectionInput, nowMs: number): void {
    const { raft } = this;
    switch (input.kind) {
      case 'tick':
        this.#download.tick(nowMs);
        if (raft.clusterId !== '') raft.tick(nowMs);
        if (this.#discovery.nextWakeMs(raft.clusterId) <= nowMs) this.#chooseCluster(nowMs);
        break;
      case 'message':
        this.#receive(input.from, input.message, nowMs);
        break;
      case 'advice':
        this.#discovery.advise(input.members, input.awaitsStrangers, nowMs);
        this.#leaderTasks.advise(input.members, nowMs);
        raft.setSlow(
          new Set(input.members.filter(({ problem }) => problem === 'disk-slow').map(({ id }) => id)),
        );
        this.#chooseCluster(nowMs);
        break;
      case 'neighbours':
        this.#observers.meet(input.ids, raft);
        this.#leaderTasks.meet(input.ids, nowMs);
        break;
      case 'refused-as-removed':
        if (raft.clusterId !== '') this.#refusedBy.add(input.by);
        break;
      case 'fitness':
        raft.setFit(input.fit, nowMs);
        break;
      case 'slow-save':
        raft.saved(input.durationMs, nowMs);
        break;
      case 'lost':
        raft.lost(input.id, nowMs);
        break;
      case 'propose':
      case 'propose-all':
        this.#propose(input.kind === 'propose' ? [input] : input.proposals, nowMs);
        break;
      default:
        if (!raft.leading) this.#outbox.refuse(input.request, 'not-leader');
        else if (input.kind === 'read') raft.leading.read(input.request, nowMs);
        else raft.leading.transfer(input.request, input.target, nowMs);
    }
  }

  /** How long this node has been without a leader; 0 while it has one, or belongs to no cluster. */
  leaderlessForMs(nowMs: number): number {
    return this.#discovery.leaderlessForMs(nowMs);
  }

  #propose(proposals: readonly Proposal[], nowMs: number): void {
    const { leading } = this.raft;
    const readable = proposals.flatMap(({ request, command, session }) => {
      if (leading && versionNeeded(command) <= this.state.clusterVersion)
        return { request, payload: { kind: 'command', command, ...(session && { session }) } as const };
      this.#outbox.refuse(request, leading ? 'older-members' : 'not-leader');
      return [];
    });
    leading?.proposeAll(readable, nowMs);
  }

  #receive(from: string, message: ElectionMessage, nowMs: number): void {
    const { raft, state } = this;
    const own = raft.clusterId;
    const sender = this.#discovery.nameOf(from);
    // A node without a cluster joins the first cluster that sends it log entries. All other nodes accept messages only from their own
    // cluster.
    const isAccepted =
      own === ''
        ? joiningMessages.has(message.kind) && !this.#discovery.hasLeft(message.clusterId)
        : message.clusterId === own;
    if (!isAccepted) {
      if (own === '' || this.#discovery.isRelated(own, state.recoveries, from, message.clusterId)) return;
      const text = `${sender} belongs to cluster ${message.clusterId}, but this machine belongs to cluster ${own}`;
      this.#notices.conflict('foreign-cluster', message.clusterId, text);
      return;
    }
    const leaderlessForMs = this.#discovery.leaderlessForMs(nowMs);
    const rejection = rejectionReason(from, message, raft, state, leaderlessForMs, nowMs);
    if (rejection === '') {
      this.#accept(from, message, nowMs);
      return;
    }
    // The log entry that admitted the sender may not have reached this node yet, so ask known members for newer entries.
    if ('commitIndex' in message || message.kind === 'snapshot-offer') this.#observers.catchUp(raft, state);
    // A malicious member may have inflated some voters' terms. Voters whose terms are too far apart reject each other's messages, so raise
    // this node's term in steps until it catches up.
    if (isTermTooFarAhead(message, raft) && isKnown(from, raft, state)) raft.approachTerm(nowMs);
    // Do not report rejected messages of these kinds, because legitimate new nodes send them too.
    if (['commit-notice', 'fetch-request', 'snapshot-request'].includes(message.kind)) return;
    this.#notices.conflict(
      'false-message',
      from,
      `ignored a message (${message.kind}) from ${sender}: ${rejection}`,
    );
  }

  #accept(from: string, message: ElectionMessage, nowMs: number): void {
    const { raft } = this;
    switch (message.kind) {
      case 'commit-notice':
        this.#observers.noticed(from, message, raft, nowMs);
        break;
      case 'fetch-request':
        // A new node belongs to the first cluster whose log it gets, even before it is admitted.
        if (!mayStillYield(this.state)) this.#observers.requested(from, message.nextIndex, raft);
        break;
      case 'fetch-reply':
        this.#observers.fetched(from, message, raft, nowMs);
        break;
      case 'snapshot-offer':
        if (message.leads) raft.receive(from, message, nowMs);
        else if (!this.#observers.offered(from, nowMs)) break;
        this.#download.offered(from, message, raft.commitIndex, nowMs);
        break;
      case 'snapshot-request':
        sendChunk(this.#outbox, from, message, raft.replica);
        break;
      case 'snapshot-chunk':
        this.#install(message.clusterId, this.#download.arrived(from, message, nowMs));
        break;
      default:
        raft.receive(from, message, nowMs);
    }
  }

  #install(clusterId: string, snapshot: Snapshot | undefined): void {
    // A leader ignores snapshots, because it already has all committed entries.
    if (!snapshot || this.raft.leading) return;
    let content: SnapshotContent;
    try {
      content = snapshotContent(snapshot.text);
    } catch (error) {
      this.#notices.news('waiting', `${(error as Error).message}: upgrade ClusterOS on this machine`);
      return;
    }
    if (!this.raft.replica.install(clusterId, snapshot, content.configuration)) return;
    this.state = content.state;
    this.#restored = true;
    this.#observers.installed();
  }

  /** Creates a cluster or leaves the current one, depending on what `Discovery` decides. */
  #chooseCluster(nowMs: number): void {
    if (this.raft.clusterId === '') {
      const reason = this.#discovery.waitsFor(nowMs);
      if (reason === undefined) this.#found(nowMs);
      else this.#notices.news('waiting', reason);
      return;
    }
    const decision = this.#discovery.decideLeaving(this.raft, this.state, nowMs);
    if (decision.kind === 'leave') this.#abandon(decision.inFavourOf, nowMs);
    else if (decision.kind === 'conflict')
      this.#notices.conflict('two-clusters', decision.other, decision.text);
  }

  #found(nowMs: number): void {
    const { id, name, clusterName, random, tags = {} } = this.#options;
    const clusterId = Array.from({ length: 32 }, () => Math.floor(random() * 16).toString(16)).join('');
    const commands: Command[] = [
      { kind: 'found', clusterId, clusterName, founder: id },
      { kind: 'admit', node: id, name, ...(Object.keys(tags).length > 0 && { tags }) },
    ];
    this.raft.found(clusterId, commands, nowMs);
    this.#notices.news('founded', `created cluster ${clusterName} (${clusterId})`);
  }

  /** Leaves the current cluster so that another cluster can admit this node. */
  #abandon(inFavourOf: string, nowMs: number): void {
    const { id, random } = this.#options;
    const { clusterId } = this.raft;
    this.#discovery.leave(clusterId, nowMs);
    this.#effects.push({ kind: 'abandon', clusterId, inFavourOf });
    this.raft = new Raft(id, nothingSaved, this.#outbox, random, nowMs);
    this.#observers.reset();
    this.#download.reset();
    this.state = emptyState;
  }

  /** Runs the next leader task. Returns true if it proposed a log entry, in which case the caller should call this method again. */
  #runLeaderTask(nowMs: number): boolean {
    const { leading, commitIndex } = this.raft;
    if (!leading?.ready) this.#taskIndex = 0;
    // Skip tasks during a leadership transfer: proposals would be refused, but would still count towards the admission limits.
    if (!leading?.ready || leading.isTransferring || commitIndex < this.#taskIndex) return false;
    for (const { reason, id, text } of this.#leaderTasks.notAdmitted(this.raft, this.state))
      this.#notices.conflict(reason, id, text);
    const action = this.#leaderTasks.next(this.raft, this.state, nowMs);
    switch (action?.kind) {
      case 'propose':
        if (!leading.propose(0, { kind: 'command', command: action.command }, nowMs)) return false;
        this.#taskIndex = this.raft.lastIndex;
        return true;
      case 'reconfigure':
        return leading.reconfigure(action.voters, action.learners, nowMs);
      case 'hand-over':
        leading.transfer(0, action.successor, nowMs);
        return false;
      case 'step-aside':
        leading.transfer(0, '', nowMs);
        return false;
      case undefined:
        return false;
    }
  }

  /** Explains why each admitted node is or is not a voter. The keys are node IDs. */
  voterReasons(shown: Configuration, nowMs: number): ReadonlyMap<string, string> {
    return this.#leaderTasks.reasons(this.raft, this.state, shown, nowMs);
  }

  /** Converts the outbox to effects, in this order: early messages, the `save`, the remaining messages, and the committed entries. */
  #collect(): void {
    const { early, save, sends, committed, answers } = this.#outbox.take(this.raft.replica);
    for (const { to, message } of early) this.#effects.push({ kind: 'send', to, message });
    if (save) this.#effects.push({ kind: 'save', save });
    for (const { to, message } of sends) {
      this.#effects.push({ kind: 'send', to, message });
      if (message.kind !== 'log-lost') continue;
      const text = `${this.#discovery.nameOf(to)} has lost log entries that it had acknowledged, so its agent has stopped. To let it join again with a new identity, move its data folder aside and start the agent`;
      this.#notices.conflict('log-lost', to, text);
    }
    const refusals = this.#apply(committed);
    if (committed.length > 0 || this.#restored)
      this.#effects.push({
        kind: 'applied',
        index: this.raft.replica.lastApplied,
        entries: committed,
        state: this.state,
        configuration: this.raft.configuration,
      });
    this.#restored = false;
    this.#reportRole();
    for (const { request, index, refused = refusals.get(index) } of answers)
      this.#effects.push({ kind: 'answer', request, index, refused });
  }

  #apply(entries: readonly Entry[]): ReadonlyMap<number, string> {
    const refusals = new Map<number, string>();
    for (const { index, payload } of entries) {
      if (payload.kind !== 'command') continue;
      const { state, refused } = applyCommand(this.state, payload.command, index, payload.session);
      this.state = state;
      if (refused !== undefined) refusals.set(index, refused);
    }
    return refusals;
  }

  /** Reports the leader and the term. A node outside the Raft configuration may have to learn both from its neighbours. */
  #reportRole(): void {
    const { id, role, clusterId, configuration } = this.raft;
    let { term, leader } = this.raft;
    const { heard } = this.#observers;
    if (leader === '' && !isMember(configuration, id) && heard.term >= term) {
      term = heard.term;
      leader = this.#discovery.isGone(heard.leader, clusterId) ? '' : heard.leader;
    }
    const former = this.#reported;
    if (role === former?.role && term === former.term && leader === former.leader) return;
    this.#reported = { kind: 'role', role, term, leader };
    this.#effects.push(this.#reported);
  }
}
