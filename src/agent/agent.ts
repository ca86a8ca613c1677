// Wires together the membership core, the election core and the service reconciler. The agent accesses the outside world only through its
// Environment, so that the simulator can run the same class.

import type { Election } from '../election/election.ts';
import type { Configuration } from '../election/quorum.ts';
import { isReachable, type MemberDescription, type MemberRecord } from '../membership/member.ts';
import type { Contact, Membership } from '../membership/membership.ts';
import type { ClusterState } from '../model/state/cluster-state.ts';
import type { ClusterView } from '../model/view.ts';
import type { Cores } from './cores.ts';
import { detectMachine } from './cores.ts';
import { ElectionEffects } from './effects/election-effects.ts';
import { MembershipEffects } from './effects/membership-effects.ts';
import type { Observations } from './health/observe.ts';
import { HealthTracker } from './health/tracker.ts';
import { handOverPauseMs, leaveGraceMs } from './limits.ts';
import { ServiceReconciler } from './loops/service-reconciler.ts';
import { Changes } from './runtime/changes.ts';
import { nameOf } from './runtime/cluster-view.ts';
import { Consensus, type Leadership } from './runtime/consensus.ts';
import type { AgentContext, AgentOptions } from './runtime/context.ts';
import type { Environment, TransportEvent } from './runtime/environment.ts';
import { EventLog } from './runtime/event-log.ts';
import { PeerProblems } from './runtime/peer-problems.ts';
import { WorkQueue } from './runtime/work-queue.ts';

export class Agent {
  readonly events: EventLog;
  readonly options: AgentOptions;
  readonly startedAtMs: number;
  readonly health: HealthTracker;
  readonly #cores: Cores;
  readonly #context: AgentContext;
  readonly #problems: PeerProblems;
  readonly #reconciler: ServiceReconciler;
  readonly #membershipEffects: MembershipEffects;
  readonly #electionEffects: ElectionEffects;
  #closed = false;
  #found: readonly string[] = [];

  private constructor(options: AgentOptions, environment: Environment, cores: Cores) {
    const { membership, election } = cores;
    const onFatal = (error: unknown) => this.#fatal(error);
    const membershipQueue = new WorkQueue(membership, environment, onFatal);
    const electionQueue = new WorkQueue(election, environment, onFatal);
    const consensus = new Consensus(election, electionQueue, environment);
    this.events = new EventLog(() => environment.wallMs());
    this.options = options;
    this.startedAtMs = environment.nowMs();
    this.#cores = cores;
    this.#context = {
      options,
      environment,
      log: this.events,
      changes: new Changes(environment),
      membership,
      membershipQueue,
      electionQueue,
      consensus,
      nameOf: id => nameOf(id, consensus.state, membership.record(id)),
      onFatal,
    };
    this.#problems = new PeerProblems(this.#context);
    this.#reconciler = new ServiceReconciler(this.#context);
    this.health = new HealthTracker(this.#context, () => this.#observations());
    this.#membershipEffects = new MembershipEffects(this.#context, this.#reconciler, this.#problems);
    this.#electionEffects = new ElectionEffects(this.#context, this.#reconciler);
    // The choice of voters depends on the tags, and on who is shutting down.
    let advised = consensus.state;
    this.#context.changes.listen(() => {
      const { settings, drains } = consensus.state;
      if (settings.members === advised.settings.members && drains === advised.drains) return;
      advised = consensus.state;
      this.#membershipEffects.advise();
    });
    membershipQueue.start(this.#membershipEffects);
    electionQueue.start(this.#electionEffects);
  }

  /** Listens for peers and starts all components. Rejects with a StartError if listening fails. */
  static async start(options: AgentOptions, environment: Environment, cores: Cores): Promise<Agent> {
    const { epoch, boot, name, address } = cores.membership.self();
    const agent = new Agent(options, environment, cores);
    await environment.transport.open({ epoch, boot, name, address }, event => agent.#onTransport(event));
    agent.seek([]);
    agent.#electionEffects.hold();
    agent.#membershipEffects.advise();
    agent.#reconciler.poke();
    return agent;
  }

  /** Hands over leadership and exclusive roles, notifies the other members and stops. Daemons for non-exclusive roles keep running. */
  async stop(): Promise<void> {
    if (this.#closed) return;
    // Without a handover, the cluster would wait for an election timeout.
    if (this.leadership.role === 'leader') {
      await this.consensus.handOver('');
      await this.until(() => false, handOverPauseMs);
    }
    await this.#reconciler.stop();
    this.events.report('agent.stopping', 'stopping; notifying the other machines');
    this.#context.membershipQueue.submit({ kind: 'leave' });
    await this.until(() => false, leaveGraceMs);
    await this.close();
  }

  /** Completes pending disk writes and stops without notifying the other members. To them, this looks like a crash. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#halt();
    const { transport, logStore } = this.#context.environment;
    await transport.close();
    await this.#membershipEffects.close();
    await logStore.close();
  }

  #observations(): Observations {
    return {
      view: this.view(),
      services: this.options.controllers,
      leader: this.leadership.leader,
      waitingFor: this.consensus.waitingFor,
      strangers: this.otherClusters()
        .map(({ id }) => this.nameOf(id))
        .sort(),
      contactOf: id => {
        const record = this.record(id);
        return {
          seenMs: this.seenMs(id),
          diskProblems: record?.problems ?? [],
          hasReported: record?.observedGeneration !== 0,
        };
      },
    };
  }

  /** Time since this agent last heard from a member, or else since it started. */
  seenMs(id: string): number {
    if (id === this.options.id) return 0;
    return Math.round(this.contact(id).heardAgoMs ?? this.nowMs - this.startedAtMs);
  }

  get state(): ClusterState {
    return this.#context.consensus.state;
  }
  get configuration(): Configuration {
    return this.#context.consensus.configuration;
  }
  get leadership(): Leadership {
    return this.#context.consensus.leadership;
  }
  get consensus(): Pick<
    Consensus,
    'leads' | 'decide' | 'readIndex' | 'handOver' | 'logIndexes' | 'waitingFor'
  > {
    return this.#context.consensus;
  }
  get inputsDropped(): number {
    return this.#context.membershipQueue.dropped + this.#context.electionQueue.dropped;
  }
  get nowMs(): number {
    return this.#context.environment.nowMs();
  }
  get wallMs(): number {
    return this.#context.environment.wallMs();
  }

  secretBytes(count: number): Uint8Array {
    return this.#context.environment.secretBytes(count);
  }
  newSecret(bytes: number): string {
    return this.options.sealer.seal(this.secretBytes(bytes));
  }

  /** Returns all member records. Removed members are included only while their agents are still responding. */
  records(): readonly MemberRecord[] {
    const records = this.#context.membership.records();
    return records.filter(({ id, state }) => !this.isRemoved(id) || isReachable(state));
  }
  record(id: string): MemberRecord | undefined {
    return this.#context.membership.record(id);
  }
  isAdmitted(id: string): boolean {
    return this.#cores.isAdmitted(id);
  }
  isRemoved(id: string): boolean {
    return this.#cores.isRemoved(id);
  }
  contact(id: string): Contact {
    return this.#context.membership.contact(id, this.#context.environment.nowMs());
  }
  watchersOf(id: string): ReadonlySet<string> {
    return this.#context.membership.watchersOf(id);
  }
  get membership(): Pick<Membership, 'counters' | 'health' | 'probes' | 'digest' | 'connected' | 'self'> {
    return this.#context.membership;
  }
  nameOf(id: string): string {
    return this.#context.nameOf(id);
  }
  view(): ClusterView {
    return this.#reconciler.view();
  }

  /** Returns why each node is or is not a voter, keyed by node id. */
  voterReasons(): ReadonlyMap<string, string> {
    return this.#cores.election.voterReasons(this.configuration, this.#context.environment.nowMs());
  }

  /** Uses this node's state to count the changes that the controllers need but the leader has not yet proposed. */
  decisionsDue(): number {
    return this.#reconciler.due();
  }

  /** Calls `listener` after each change to the members, the leadership or the cluster state. The returned function unsubscribes. */
  listen(listener: () => void): () => void {
    return this.#context.changes.listen(listener);
  }
  /** Resolves as soon as `isTrue` returns true, or after `timeoutMs`. */
  until(isTrue: () => boolean, timeoutMs: number): Promise<void> {
    return this.#context.changes.until(isTrue, timeoutMs);
  }

  otherClusters(): readonly MemberRecord[] {
    return this.#reconciler.otherClusters();
  }

  /** Sets the discovered peer addresses, which are used in addition to the configured ones. */
  seek(addresses: readonly string[]): void {
    this.#found = addresses;
    this.#context.membershipQueue.submit({
      kind: 'candidates',
      addresses: [...this.options.peers, ...addresses],
    });
  }

  /**
   * Starts listening on `address` (HOST:PORT) and announces the new address to the members. If listening fails, keeps the old address and
   * rejects with a StartError.
   */
  async relocate(address: string): Promise<void> {
    await this.#context.environment.transport.move(address);
    this.describe({ address });
  }

  /** Publishes this machine's capabilities and facts again. */
  async detectSoftware(): Promise<void> {
    const { capabilities, facts } = await detectMachine(this.options, this.#context.environment);
    const { tailnetDevice } = this.membership.self().facts;
    this.describe({ capabilities, facts: { ...facts, ...(tailnetDevice && { tailnetDevice }) } });
    this.#reconciler.poke();
  }

  /** Called when somebody waits for this member's observed generation. */
  publishGeneration(): void {
    this.#reconciler.generation.publish();
  }

  describe(change: Partial<MemberDescription>): void {
    this.#context.membershipQueue.submit({ kind: 'describe', change });
  }

  /**
   * Queues an event for the core that handles it. The membership queue calls {@link Membership.step}, and passes each effect to
   * {@link MembershipEffects.perform}. The election queue does the same with {@link Election.step} and {@link ElectionEffects.perform}.
   */
  #onTransport(event: TransportEvent): void {
    if (this.#closed) return;
    const { membershipQueue, electionQueue } = this.#context;
    switch (event.kind) {
      case 'message': {
        const { layer, message } = event.message;
        const input = { kind: 'message', from: event.from } as const;
        if (layer === 'membership') membershipQueue.submit({ ...input, message }, true);
        else electionQueue.submit({ ...input, message }, true);
        break;
      }
      case 'duplicate-identity':
        this.#problems.duplicate(
          this.options.id,
          event.epoch,
          event.address,
          event.epoch >= this.options.epoch,
        );
        break;
      case 'unreachable': {
        const { address, reason, id } = event;
        membershipQueue.submit({ kind: 'unreachable', address, refused: reason === 'refused' });
        if (reason === 'removed' && id) electionQueue.submit({ kind: 'refused-as-removed', by: id });
        this.#problems.unreachable(event, this.#found);
        break;
      }
      case 'turned-away':
        this.#problems.turnedAway(event);
        break;
      default:
        if (event.kind === 'up') this.#problems.met();
        membershipQueue.submit(event);
        if (event.kind === 'down' && event.reason === 'reset')
          electionQueue.submit({ kind: 'lost', id: event.id });
    }
  }

  #fatal(error: unknown): void {
    if (this.#closed) return;
    this.options.onFatal(error);
    // Stop everything immediately. The agent checks for unfinished writes when it next starts.
    this.#halt();
  }

  #halt(): void {
    this.#closed = true;
    this.#context.changes.close();
    this.health.close();
    this.#context.membershipQueue.close();
    this.#reconciler.close();
    this.#context.electionQueue.close();
    this.#electionEffects.close();
  }
}
