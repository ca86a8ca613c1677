// A client that writes continuously and records the outcome of each write. No other client writes to the same register. If a host does not
// respond, the client sends the same request to another host.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type AdminClient, AdminError, openAdminClient } from '../../../src/api/admin-client.ts';
import type { Host } from '../lab/host.ts';
import { recoveryTimeoutMs, writePauseMaxMs, writeTimeoutMs } from '../lab/limits.ts';
import { waitFor } from '../wait-for.ts';
import type { Operation, Outcome, Write } from './history.ts';

export interface WriterOptions {
  readonly register: string;
  /** Values to write. The client chooses them at random, so that a missing write is noticed. */
  readonly values: readonly string[];
  readonly change: (value: string) => Parameters<AdminClient['changeVoting']>[0];
  /** The client starts with the first host. */
  readonly hosts: readonly Host[];
  readonly random: () => number;
  /** Returns the next logical time. All writers share the same logical clock. */
  readonly tick: () => number;
  readonly onOperation: (operation: Operation) => void;
}

/** Error codes that mean that the write is not in any log. After any other error, the write may be in a log. */
const refusals: ReadonlySet<string> = new Set([
  'no-leader',
  'no-such-member',
  'not-leader',
  'handing-over',
  'busy',
]);

export class Writer {
  readonly #options: WriterOptions;
  /** Index of the current host. */
  #at = 0;
  #client: AdminClient | undefined;
  #stopping = false;
  #running: Promise<void> = Promise.resolve();

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Writes until `stop` is called. */
  start(): void {
    this.#stopping = false;
    this.#running = this.#run();
  }

  /** Stops writing. Resolves when the last write has returned. */
  async stop(): Promise<void> {
    this.#stopping = true;
    await this.#running;
    this.#leave();
  }

  /** Sends one write to this host, without retries. */
  async writeOnce(host: Host): Promise<Operation> {
    this.#leave();
    this.#at = this.#options.hosts.indexOf(host);
    try {
      return await this.#write(1);
    } finally {
      this.#leave();
    }
  }

  /** Writes through this host until a write is acknowledged. @throws Error after the timeout */
  async writeThrough(host: Host): Promise<void> {
    let last = '';
    const acknowledged = async () => {
      const { outcome, answer } = await this.writeOnce(host);
      last = answer;
      return outcome === 'acknowledged';
    };
    await waitFor(acknowledged, {
      timeoutMs: recoveryTimeoutMs,
      what: `${host.name} to acknowledge a write`,
      explain: () => `last answer: ${last}`,
    });
  }

  async #run(): Promise<void> {
    const { random } = this.#options;
    while (!this.#stopping) {
      await this.#write();
      await sleep(random() * writePauseMaxMs);
    }
  }

  /**
   * Sends a write to the current host. While the outcome is unknown, repeats the request on the next host. By default, tries each host
   * once.
   */
  async #write(triesMax = this.#options.hosts.length): Promise<Operation> {
    const { register, values, random, tick, onOperation } = this.#options;
    const value = values[Math.floor(random() * values.length)] ?? '';
    const write: Write = { register, value, request: randomUUID() };
    const invokedAt = tick();
    let reported = await this.#ask(write);
    for (let tries = 1; tries < triesMax && reported.outcome === 'unknown'; tries++) {
      this.#moveOn();
      const again = await this.#ask(write);
      // If the repeated request is refused, the first attempt may still have succeeded.
      if (again.outcome === 'acknowledged') reported = again;
    }
    if (reported.outcome !== 'acknowledged') this.#moveOn();
    const operation: Operation = { ...write, invokedAt, returnedAt: tick(), ...reported };
    onOperation(operation);
    return operation;
  }

  async #ask({ value, request }: Write): Promise<{ readonly outcome: Outcome; readonly answer: string }> {
    const host = this.#options.hosts[this.#at];
    const isOff = { outcome: 'refused', answer: 'the host is off' } as const;
    if (!host?.isOn) return isOff;
    try {
      this.#client ??= openAdminClient(`unix:${host.outside(host.paths.socket)}`, writeTimeoutMs);
      await this.#client.changeVoting({ ...this.#options.change(value), client: request });
      return { outcome: 'acknowledged', answer: '' };
    } catch (error) {
      if (error instanceof AdminError)
        return { outcome: outcomeOf(error), answer: `${error.message} ${error.code}` };
      // The host may have lost power after the check above, before the request was sent.
      if (!host.isOn) return isOff;
      throw error;
    }
  }

  #moveOn(): void {
    this.#leave();
    this.#at = (this.#at + 1) % this.#options.hosts.length;
  }

  #leave(): void {
    this.#client?.close();
    this.#client = undefined;
  }
}

function outcomeOf({ reason, detail, code }: AdminError): Outcome {
  const neverSent = reason === 'no-agent' && detail !== 'connection lost';
  return neverSent || refusals.has(code) ? 'refused' : 'unknown';
}
