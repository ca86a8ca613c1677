// Holds this node's view of the leader, the voters and the cluster state, and submits requests to change them.

import type { Election } from '../../election/election.ts';
import type { ElectionInput, Role } from '../../election/messages.ts';
import { type Configuration, emptyConfiguration } from '../../election/quorum.ts';
import { type ClusterState, emptyState } from '../../model/state/cluster-state.ts';
import type { Command } from '../../model/state/command.ts';
import type { Session } from '../../model/state/sessions.ts';
import { readTimeoutMs } from '../limits.ts';
import type { Environment } from './environment.ts';
import type { WorkQueue } from './work-queue.ts';

export interface Leadership {
  readonly role: Role;
  readonly term: number;
  /** Leader id; empty when no leader is known. */
  readonly leader: string;
  /** Monotonic time at which this leader and term were first seen. */
  readonly sinceMs: number;
}

/** The election core's response to a request. */
export interface Answer {
  /** Log index of the committed entry, or the read index; 0 if the request was rejected. */
  readonly index: number;
  readonly refused?: string;
}

/** Only `ElectionEffects` is allowed to modify this class's public fields. */
export class Consensus {
  state: ClusterState;
  configuration: Configuration;
  leadership: Leadership;
  appliedIndex: number;
  /** Operator-facing explanation of why this node has not joined a cluster yet. */
  waitingText: string | undefined;
  readonly #core: Election;
  readonly #queue: WorkQueue<ElectionInput>;
  readonly #environment: Pick<Environment, 'setTimer'>;
  /** Callbacks for pending requests, keyed by request number. */
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  #requests = 0;

  constructor(core: Election, queue: WorkQueue<ElectionInput>, environment: Environment) {
    this.#core = core;
    this.#queue = queue;
    this.state = core.state;
    this.appliedIndex = core.raft.commitIndex;
    this.configuration = core.state === emptyState ? emptyConfiguration : core.raft.configuration;
    this.leadership = { role: 'follower', term: core.raft.term, leader: '', sinceMs: environment.nowMs() };
    this.#environment = environment;
  }

  /** True if this node is the leader and has applied all log entries from earlier terms. */
  get leads(): boolean {
    return this.#core.raft.ready;
  }
  get waitingFor(): string | undefined {
    return this.state.clusterId === '' ? this.waitingText : undefined;
  }
  /** Indexes of the last log entry and of the last entry applied to the cluster state. */
  get logIndexes(): { readonly last: number; readonly applied: number } {
    return { last: this.#core.raft.lastIndex, applied: this.appliedIndex };
  }

  /**
   * Returns the read index after a majority has confirmed this node's leadership (Raft dissertation, section 6.4). The state at that index
   * contains all earlier writes.
   */
  readIndex(): Promise<Answer> {
    return this.#ask(request => ({ kind: 'read', request }));
  }

  /**
   * Transfers leadership from this node to the voter with the id `target`, or to the most up-to-date voter if `target` is empty. Resolves
   * with undefined once this node has stepped down, or with the reason if the transfer fails.
   */
  async handOver(target: string): Promise<string | undefined> {
    return (await this.#ask(request => ({ kind: 'transfer', request, target }))).refused;
  }

  /**
   * Proposes `command`. Only the leader can propose commands. If `session` is provided, the command takes effect at most once. Resolves
   * with undefined once the command is committed, or with the reason if it was rejected.
   */
  async decide(command: Command, session?: Session, timeoutMs = readTimeoutMs): Promise<string | undefined> {
    const once = session ? { session } : {};
    return (await this.#ask(request => ({ kind: 'propose', request, command, ...once }), timeoutMs)).refused;
  }

  /** Resolves a pending request with the core's response. */
  answer(request: number, answer: Answer): void {
    this.#waiting.get(request)?.(answer);
    this.#waiting.delete(request);
  }

  /** Submits a request. Resolves with the response, or with `timed-out` if the outcome is unknown. */
  async #ask(input: (request: number) => ElectionInput, timeoutMs = readTimeoutMs): Promise<Answer> {
    this.#requests += 1;
    const request = this.#requests;
    const { promise, resolve } = Promise.withResolvers<Answer>();
    this.#waiting.set(request, resolve);
    const cancel = this.#environment.setTimer(timeoutMs, () =>
      this.answer(request, { index: 0, refused: 'timed-out' }),
    );
    this.#queue.submit(input(request));
    return promise.finally(cancel);
  }
}
