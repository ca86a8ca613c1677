// Prints the events of all agents for the demo. If several agents report the same event, it is printed once.
import type { AgentEvent, RunningAgent } from '../agents/agent-host.ts';
import { narrationDelayMs } from '../lab/limits.ts';

/** The events that are printed. The others concern only one agent, or are too detailed for the demo. */
const milestones: ReadonlySet<string> = new Set([
  'cluster.founded',
  'leader.elected',
  'member.alive',
  'member.failed',
  'service.ready',
  'service.failed',
  'operation.failed',
]);

export class Narrator {
  readonly #print: (line: string) => void;
  readonly #names: readonly string[];
  readonly #reported = new Set<string>();
  readonly #seen = new Set<string>();
  readonly #startedAtMs = Date.now();
  #waiting: { readonly from: string; readonly event: AgentEvent }[] = [];
  #timer: NodeJS.Timeout | undefined;

  /** @param names names of all machines. One line is printed when all machines have found each other. */
  constructor(names: readonly string[], print: (line: string) => void) {
    this.#names = names;
    this.#print = print;
  }

  /** Prints pending events, and then the text. Each line starts with the number of seconds since the demo started. */
  say(text: string): void {
    this.#flush();
    this.#printAt(Date.now(), text);
  }

  /** Prints all past and future events of this agent. */
  follow(agent: RunningAgent): void {
    agent.onEvent(event => {
      this.#waiting.push({ from: agent.machine.name, event });
      this.#timer ??= setTimeout(() => this.#flush(), narrationDelayMs);
    });
  }

  /** Prints the collected events. Sorts them by time first, because the logs are read one at a time. */
  #flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const heard = this.#waiting.sort((one, other) => one.event.atMs - other.event.atMs);
    this.#waiting = [];
    for (const { from, event } of heard) {
      if (!milestones.has(event.event)) continue;
      if (event.event === 'member.alive') this.#sees(from, event);
      else if (this.#isNew(event)) this.#printAt(event.atMs, event.text);
    }
  }

  #printAt(atMs: number, text: string): void {
    const seconds = Math.max(0, atMs - this.#startedAtMs) / 1000;
    this.#print(`${seconds.toFixed(1).padStart(6)} s  ${text}`);
  }

  /** Returns whether no agent has reported this event yet. All agents use the same text for the same event. */
  #isNew({ event, text }: AgentEvent): boolean {
    const isNew = !this.#reported.has(`${event} ${text}`);
    this.#reported.add(`${event} ${text}`);
    return isNew;
  }

  #sees(from: string, { member, atMs }: AgentEvent): void {
    if (from === member || !this.#names.includes(member)) return;
    this.#seen.add(`${from} ${member}`);
    const all = this.#names.length * (this.#names.length - 1);
    if (this.#seen.size === all && this.#isNew({ event: 'all', text: '', atMs, member, fields: {} }))
      this.#printAt(atMs, `${this.#names.join(', ')} found each other`);
  }
}
