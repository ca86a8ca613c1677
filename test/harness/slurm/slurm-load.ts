// Submits small jobs as an ordinary user, one at a time, even while there is no controller. Each job appends its name to a file, which
// shows whether a job was lost or ran twice.
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { sharedPath } from '../cluster/cluster.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';
import { runAsUser } from './slurm-queue.ts';

/** Pause between two submissions, in milliseconds. */
const pauseMs = 100;

const runsFile = `${sharedPath}/runs`;

export class SlurmLoad {
  readonly #from: Host;
  readonly #options: readonly string[];
  readonly #ids = new Map<string, string>();
  #isOver = false;
  readonly #done: Promise<void>;

  /** @param options additional arguments of sbatch(1) */
  constructor(from: Host, options: readonly string[] = []) {
    this.#from = from;
    this.#options = options;
    from.writeFile(runsFile, '', { mode: 0o666 });
    this.#done = this.#submit();
  }

  /** The job IDs that sbatch has printed, keyed by job name. */
  get acknowledged(): ReadonlyMap<string, string> {
    return this.#ids;
  }

  /**
   * Stops submitting jobs, and waits until every acknowledged job has run.
   * @throws Error if a job ran twice, or if two jobs got the same ID
   */
  async end(timeoutMs: number): Promise<void> {
    this.#isOver = true;
    await this.#done;
    await waitFor(() => this.#missing().length === 0 || undefined, {
      what: `all ${this.#ids.size} jobs to run`,
      timeoutMs,
      explain: async () =>
        `${this.#missing().join(' ')}\n${(await this.#from.run(['squeue', '-a', '-t', 'all'])).stdout}`,
    });
    const runs = this.#runs();
    assert.equal(new Set(runs).size, runs.length, `a job ran twice: ${runs.join(' ')}`);
    assert.equal(new Set(this.#ids.values()).size, this.#ids.size, 'two jobs got the same ID');
  }

  async #submit(): Promise<void> {
    for (let n = 1; !this.#isOver; n++) {
      const script = `#!/bin/sh\necho job${n} >> ${runsFile}\n`;
      const argv = ['timeout', '5', 'sbatch', '--parsable', '-D', '/', '-o', '/dev/null', '--mem=10'];
      const { exitCode, stdout } = await runAsUser(this.#from, [...argv, ...this.#options], {
        input: script,
      });
      if (exitCode === 0) this.#ids.set(`job${n}`, stdout.trim());
      await sleep(pauseMs);
    }
  }

  #runs(): readonly string[] {
    return this.#from.readFile(runsFile).split('\n').filter(Boolean);
  }

  #missing(): readonly string[] {
    const runs = new Set(this.#runs());
    return [...this.#ids.keys()].filter(name => !runs.has(name));
  }
}
