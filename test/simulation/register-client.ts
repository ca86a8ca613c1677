// A client that reads and writes registers in a simulated cluster, one request at a time, and records the history. A register is a service,
// and its value is the last role that was assigned for this service.
import type { Agent } from '../../src/agent/agent.ts';
import type { Operation } from './linearizable.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';

export const registers = ['x', 'y'] as const;

/** Refusals that prove that the request never reached a log. A write that was sent once and refused like this did not happen. */
const definiteRefusals: ReadonlySet<string> = new Set(['not-leader', 'busy', 'handing-over']);
/**
 * Minimum and maximum time that a client waits for an answer. The times are short, because a client that waits for a frozen leader cannot
 * observe what the other nodes do.
 */
const [answerWaitMsMin, answerWaitMsMax] = [150, 1200];
/** Maximum number of times a write is sent before its outcome is recorded as unknown. */
const asksMax = 4;
/** Share of writes with an unknown outcome that are sent again. */
const asksAgain = 0.8;

interface Write {
  readonly operation: Operation;
  readonly command: {
    readonly kind: 'assign';
    readonly service: string;
    readonly role: string;
    readonly node: string;
  };
  readonly seq: number;
  /** Number of times this write was sent. */
  asks: number;
  /** Number of attempts that may have reached a log. */
  doubtful: number;
}

export class RegisterClient {
  readonly #name: string;
  readonly #world: World;
  readonly #writes: number;
  readonly #history: Operation[] = [];
  #seq = 0;
  #write: Write | undefined;
  /** The time until which the client waits for an answer; 0 while it is idle. */
  #waitsUntilMs = 0;
  /** Number of times a write was repeated. */
  askedAgain = 0;

  /** @param writes share of writes among the requests. If it is 0, the client never waits for a write on an old leader */
  constructor(name: string, world: World, writes: number) {
    this.#name = name;
    this.#world = world;
    this.#writes = writes;
  }

  history(): readonly Operation[] {
    return this.#write && this.#write.doubtful > 0
      ? [...this.#history, this.#write.operation]
      : this.#history;
  }

  /** Sends a new request, or repeats an unanswered write. Does nothing while the client waits for an answer. */
  begin(): void {
    const { random, timeline, machines } = this.#world;
    if (timeline.nowMs < this.#waitsUntilMs) return;
    // This includes deposed leaders that have not noticed the new leader yet.
    const leaders = machines.filter(({ leads }) => leads);
    const machine = leaders[Math.floor(random() * leaders.length)];
    if (!machine) return;
    if (this.#write) {
      if (this.#write.asks < asksMax && random() < asksAgain) {
        this.#ask(machine, this.#write);
        return;
      }
      this.#giveUp();
    }
    const key = registers[Math.floor(random() * registers.length)] ?? 'x';
    if (random() < this.#writes) this.#ask(machine, this.#newWrite(machine, key));
    else void this.#read(machine, key);
  }

  /** Reads every register once through the leader. */
  async readAll(): Promise<void> {
    this.#giveUp();
    for (const key of registers) {
      let done = false;
      const ask = () => {
        const leader = this.#world.leader();
        if (leader && this.#world.timeline.nowMs >= this.#waitsUntilMs)
          void this.#read(leader, key).then(isRead => {
            done ||= isRead;
          });
        return done;
      };
      await this.#world.runUntil(ask, 20_000, `a last read of ${key}`);
    }
  }

  #newWrite(machine: Machine, key: string): Write {
    this.#seq += 1;
    const value = `${this.#name}${this.#seq}`;
    const startMs = this.#world.timeline.nowMs;
    return {
      operation: {
        client: this.#name,
        key,
        kind: 'write',
        value,
        startMs,
        endMs: Number.POSITIVE_INFINITY,
      },
      command: { kind: 'assign', service: key, role: value, node: machine.id },
      seq: this.#seq,
      asks: 0,
      doubtful: 0,
    };
  }

  /** Every attempt uses the same session and sequence number, so that the write is applied only once (I15). */
  #ask(machine: Machine, write: Write): void {
    this.#write = write;
    write.asks += 1;
    write.doubtful += 1;
    if (write.asks > 1) this.askedAgain += 1;
    this.#wait();
    const session = { client: this.#name, seq: write.seq };
    const asked = askAgent(this.#world, machine, agent => agent.consensus.decide(write.command, session));
    void asked.then(refused => {
      if (this.#write !== write) return;
      this.#waitsUntilMs = 0;
      if (refused === undefined) {
        this.#write = undefined;
        this.#history.push({ ...write.operation, endMs: this.#world.timeline.nowMs });
      } else if (definiteRefusals.has(refused)) {
        write.doubtful -= 1;
        if (write.doubtful === 0) this.#write = undefined;
      }
    });
  }

  /**
   * Reads in the same way as `clusterctl backup export`: confirms that the machine is the leader, and then reads its state if it has applied all
   * entries up to the returned read index.
   */
  async #read(machine: Machine, key: string): Promise<boolean> {
    const startMs = this.#world.timeline.nowMs;
    const waitsUntilMs = this.#wait();
    const { agent, answer } = await askAgent(this.#world, machine, async asked => ({
      agent: asked,
      answer: await asked.consensus.readIndex(),
    }));
    const { index, refused } = answer;
    // Ignore an answer that arrives after the client has stopped waiting.
    if (this.#waitsUntilMs !== waitsUntilMs) return false;
    this.#waitsUntilMs = 0;
    if (refused !== undefined || agent.consensus.logIndexes.applied < index) return false;
    const newest = agent.state.assignments
      .filter(({ service }) => service === key)
      .toSorted((a, b) => b.token - a.token)[0];
    const endMs = this.#world.timeline.nowMs;
    const value = newest?.role ?? '';
    this.#history.push({ client: this.#name, key, kind: 'read', value, startMs, endMs });
    return true;
  }

  #wait(): number {
    const waitMs = answerWaitMsMin + this.#world.random() * (answerWaitMsMax - answerWaitMsMin);
    this.#waitsUntilMs = this.#world.timeline.nowMs + waitMs;
    return this.#waitsUntilMs;
  }

  /** Records the outcome of the current write as unknown. */
  #giveUp(): void {
    if (this.#write && this.#write.doubtful > 0) this.#history.push(this.#write.operation);
    this.#write = undefined;
    this.#waitsUntilMs = 0;
  }
}

/**
 * Sends a request to an agent. A frozen agent gets the request when it resumes, either before or after the waiting messages from its peers,
 * because these use other sockets. The promise never settles if the machine crashes first.
 */
function askAgent<T>(world: World, machine: Machine, ask: (agent: Agent) => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const { agent, backlog } = machine;
    const begin = () => {
      if (agent && machine.agent === agent) ask(agent).then(resolve, reject);
    };
    if (!backlog) begin();
    else if (world.random() < 0.5) backlog.events.unshift(begin);
    else backlog.events.push(begin);
  });
}
