// Reads the log of a running agent, and tracks the state that the agent reports for each member. The time of an event is the time at which
// its log line arrives here.
import type { Child } from '../../test/harness/lab/child.ts';
import type { AgentSpec } from '../testbed/agent-group.ts';
import type { Contender, Observation } from './contender.ts';

/** The latest state that an agent has logged for a member. */
export interface MemberState {
  readonly kind: 'alive' | 'degraded' | 'failed' | 'left';
  readonly sinceMs: number;
  readonly epoch: number | undefined;
}

/** A relevant log line of an agent. */
interface LogEvent extends Observation {
  readonly atMs: number;
}

export class WatchedAgent {
  readonly spec: AgentSpec;
  readonly child: Child;
  readonly #states = new Map<string, MemberState>();
  #listening: LogEvent | undefined;

  constructor(spec: AgentSpec, child: Child, contender: Contender) {
    this.spec = spec;
    this.child = child;
    const take = (line: string) => {
      const observation = contender.observation(line);
      if (observation === undefined) return;
      this.#note({ ...observation, atMs: performance.now() });
    };
    for (const line of [...child.stdout, ...child.stderr]) take(line);
    child.onLine(take);
  }

  get name(): string {
    return this.spec.name;
  }

  /** Time at which the agent logged that it was listening; undefined before that. */
  get listeningAtMs(): number | undefined {
    return this.#listening?.atMs;
  }

  /** The latest state that the agent has logged for `member`; undefined if it has logged none since its start. */
  stateOf(member: string): MemberState | undefined {
    return this.#states.get(member);
  }

  /** Returns the time since which this agent has seen the current run of `other` as alive; undefined if it does not see it as alive. */
  seesSince(other: WatchedAgent): number | undefined {
    const state = this.#states.get(other.name);
    if (state?.kind !== 'alive' && state?.kind !== 'degraded') return undefined;
    const [seen, is] = [state.epoch, other.#listening?.epoch];
    return seen !== undefined && is !== undefined && seen < is ? undefined : state.sinceMs;
  }

  #note(event: LogEvent): void {
    const { kind, member, atMs, epoch } = event;
    if (kind === 'listening') this.#listening ??= event;
    if (kind === 'listening') return;
    const before = this.#states.get(member);
    if (before?.kind === kind && before.epoch === epoch) return;
    this.#states.set(member, { kind, sinceMs: atMs, epoch });
  }
}
