// Publishes how much of the log this member's reports have seen, like `status.observedGeneration` in Kubernetes. It is one number for the
// member, because a role that a command has just created has no report yet that could be out of date.
import type { RoleGroup } from '../../reconcile/controller.ts';
import { generationDelayMs } from '../limits.ts';
import type { AgentContext } from '../runtime/context.ts';

export class ObservedGeneration {
  readonly #context: AgentContext;
  readonly #publishReports: () => void;
  /** For each group, the log index with which its last finished pass began. */
  readonly #seen: Map<RoleGroup, number>;
  /** Log index of the last entry that changed the cluster state. The entries after it, such as a new leader's first one, need no pass. */
  #changedAt = 1;
  #cancelTimer: (() => void) | undefined;

  /** @param publishReports publishes the reports that are waiting, which must never be older than the generation */
  constructor(context: AgentContext, publishReports: () => void) {
    this.#context = context;
    this.#publishReports = publishReports;
    const groups = context.options.controllers.flatMap(({ roleGroups = [] }) => roleGroups);
    this.#seen = new Map(groups.filter(each => !each.isBackground).map(each => [each, 0]));
  }

  applied(hasChangedState: boolean): void {
    if (hasChangedState) this.#changedAt = this.#context.consensus.appliedIndex;
    this.#publishSoon();
  }

  /** Called when this node gives up its log to join another cluster, in which the same indexes mean something else. */
  reset(): void {
    for (const group of this.#seen.keys()) this.observed(group, 0);
  }

  observed(group: RoleGroup, generation: number): void {
    if (this.#seen.has(group)) this.#seen.set(group, generation);
    this.#publishSoon();
  }

  /** Stops publishing for good. A new record would undo the member's leave message. */
  close(): void {
    this.#seen.clear();
    this.#cancelTimer?.();
  }

  get #value(): number {
    const oldest = Math.min(...this.#seen.values());
    return oldest >= this.#changedAt ? this.#context.consensus.appliedIndex : oldest;
  }

  /** Publishes the present value at once. */
  publish(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    if (this.#seen.size > 0) this.#publishReports();
    if (this.#isDue)
      this.#context.membershipQueue.submit({ kind: 'describe', change: { observedGeneration: this.#value } });
  }

  get #isDue(): boolean {
    return this.#seen.size > 0 && this.#value !== this.#context.membership.self().observedGeneration;
  }

  #publishSoon(): void {
    const { environment, membership } = this.#context;
    if (!this.#isDue) return;
    // With 0, the member counts as starting.
    if (this.#value === 0 || membership.self().observedGeneration === 0) this.publish();
    else this.#cancelTimer ??= environment.setTimer(generationDelayMs, () => this.publish());
  }
}
