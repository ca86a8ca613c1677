// A client that continuously writes to one member, and records when each write is confirmed. It repeats refused writes, and starts another
// write if one gets no answer in time.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from './contender.ts';
import { hedgeMs, retryMs } from './limits.ts';

export class RetryingClient {
  readonly #connection: Connection;
  /** Times at which writes were confirmed. */
  readonly #durableAtMs: number[] = [];
  #ended = false;

  /** Starts writing immediately. */
  constructor(connection: Connection) {
    this.#connection = connection;
    void this.#run();
  }

  /** Returns the time of the first confirmation at or after `atMs`; undefined if there is none yet. */
  firstSince(atMs: number): number | undefined {
    return this.#durableAtMs.find(each => each >= atMs);
  }

  end(): void {
    this.#ended = true;
  }

  async #run(): Promise<void> {
    while (!this.#ended) {
      const trial = this.#connection.write().then(
        () => void this.#durableAtMs.push(performance.now()),
        () => sleep(retryMs),
      );
      await Promise.race([trial, sleep(hedgeMs)]);
    }
  }
}
