// Reads the log of a running member: its name, and the latest leader that it knows. The time of an event is the time at which its log line
// arrives here.
import type { Child } from '../../test/harness/lab/child.ts';
import type { AgentSpec } from '../testbed/agent-group.ts';
import type { Contender } from './contender.ts';

export interface LeaderEvent {
  readonly leader: string;
  readonly term: number;
  readonly atMs: number;
}

export class Member {
  readonly spec: AgentSpec;
  readonly child: Child;
  #knownAs: string | undefined;
  #leaderEvent: LeaderEvent | undefined;

  constructor(spec: AgentSpec, child: Child, contender: Contender) {
    this.spec = spec;
    this.child = child;
    const take = (line: string) => {
      const observation = contender.observation(line);
      if (observation?.kind === 'known-as') this.#knownAs = observation.name;
      else if (observation?.kind === 'leader')
        this.#leaderEvent = { leader: observation.leader, term: observation.term, atMs: performance.now() };
    };
    for (const line of [...child.stdout, ...child.stderr]) take(line);
    child.onLine(take);
  }

  /** The name by which the logs refer to the member; undefined until the member has logged it. */
  get knownAs(): string | undefined {
    return this.#knownAs;
  }

  /** The latest leader that the member has logged; undefined if it has logged none. */
  get leaderEvent(): LeaderEvent | undefined {
    return this.#leaderEvent;
  }
}
