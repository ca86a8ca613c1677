// Submits small jobs one at a time, and records the accepted jobs and the longest time between two accepted jobs.
import type { Host } from '../../test/harness/lab/host.ts';
import { runAsUser } from '../../test/harness/slurm/slurm-queue.ts';
import { submitTimeoutMs } from './limits.ts';

export class Submissions {
  /** IDs of the accepted jobs. */
  readonly accepted: string[] = [];
  /** SLURM's error message for each failed submission. */
  readonly refused: string[] = [];
  #longestMs = 0;
  #ended = false;
  readonly #done: Promise<void>;

  /** Starts submitting jobs on `host` immediately. */
  constructor(host: Host) {
    this.#done = this.#run(host);
  }

  /** Returns the longest time between two accepted jobs since the last call. */
  takeLongestMs(): number {
    const longestMs = this.#longestMs;
    this.#longestMs = 0;
    return longestMs;
  }

  async end(): Promise<void> {
    this.#ended = true;
    await this.#done;
  }

  async #run(host: Host): Promise<void> {
    const argv = ['sbatch', '--parsable', '--mem', '10', '-D', '/tmp', '-o', '/dev/null', '--wrap', 'true'];
    let lastMs = performance.now();
    while (!this.#ended) {
      const { exitCode, stdout, stderr } = await runAsUser(host, argv, { timeoutMs: submitTimeoutMs });
      if (exitCode === 0) {
        this.accepted.push(stdout.trim());
        this.#longestMs = Math.max(this.#longestMs, performance.now() - lastMs);
        lastMs = performance.now();
      } else this.refused.push(stderr.trim());
    }
  }
}
