// Decides when to restart k3s, based on its log and previous attempts. If a restart can help, k3s is restarted with exponential backoff.
// Otherwise, k3s stays stopped until something changes. The state is kept only in memory, so a restarted ClusterOS agent always makes one
// attempt to start k3s.

import { backoffMs } from '../../../host/backoff.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import { type ServiceError, serviceErrorFrom } from '../../../model/service-error.ts';
import { action, failure, type Step } from '../../../reconcile/step.ts';
import {
  crashLoopStarts,
  healthyAfterMs,
  restartFirstMs,
  restartMaxMs,
  settleMs,
  startDeadlineMs,
} from '../limits.ts';
import { errorFrom, failureIn, isPermanent } from './failures.ts';

/** The state of k3s on this machine, as observed by a pass. */
export interface Life {
  readonly running: boolean;
  /** A key that identifies the current settings. The backoff is skipped when the key changes. */
  readonly key: string;
  /** The log since the last start. */
  readonly output: string;
  /** Monotonic time. */
  readonly nowMs: number;
}

export class Restarts {
  #key = '';
  #count = 0;
  #startedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * The time from which the startup timeout is measured. It is set when k3s starts, when k3s is found to be ready, or when this process
   * first notices a problem.
   */
  #soundAtMs: number | undefined;
  #wasReady = false;
  /** When the kubelet first missed its Node since the last start. */
  #lacksNodeSinceMs: number | undefined;
  /** The error from the last attempt to reset the datastore. */
  #failure: unknown;
  /** Set if the last start failed before k3s ran. The log then belongs to an earlier run. */
  #launchError: ServiceError | undefined;
  /** True if the next start should skip the backoff and ignore the old log. */
  #isFixed = true;
  /** Why k3s has last exited, unless it has been ready since. */
  #lastExit: ServiceError | undefined;

  /** Monotonic time of the last start; negative infinity if this process has not started k3s. */
  get startedAtMs(): number {
    return this.#startedAtMs;
  }

  /** True if k3s has been ready since this process started it. */
  get wasReady(): boolean {
    return this.#wasReady;
  }

  /** True if this process has started k3s, and has not seen it ready yet. */
  get isStarting(): boolean {
    return Number.isFinite(this.#startedAtMs) && !this.#wasReady;
  }

  /** Milliseconds until the backoff ends and k3s can be started. */
  waitMs({ key, nowMs }: Pick<Life, 'key' | 'nowMs'>): number {
    if (key !== this.#key || this.#isFixed) return 0;
    const delayMs = backoffMs({ firstMs: restartFirstMs, maxMs: restartMaxMs }, this.#count - 1);
    return Math.max(0, this.#startedAtMs + delayMs - nowMs);
  }

  /**
   * Returns the step that starts k3s. During the backoff or after a permanent failure, the step instead fails with the reason for the last
   * exit or failed start.
   */
  start(life: Life, summary: string, run: Step['run']): Step {
    const start = action('start', summary, run);
    if (life.key !== this.#key || this.#isFixed) return start;
    if (this.#launchError)
      return this.waitMs(life) > 0 ? failure('start', this.#launchError.message, this.#launchError) : start;
    const error = errorFrom('k3s has exited', life.output);
    this.#lastExit = error;
    const mustWait = isPermanent(error.reason) || this.waitMs(life) > 0;
    return mustWait ? failure('start', error.message, error) : start;
  }

  /**
   * Returns the reason code of the failure in the log. Returns an empty string if there is no failure, the log is outdated, or the backoff
   * has not ended.
   */
  failure(life: Life): string {
    const isOld = !life.running && this.#isFixed;
    return isOld || this.waitMs(life) > 0 ? '' : (failureIn(life.output)?.failure.code ?? '');
  }

  /** True when k3s must restart because its Node was deleted: a kubelet registers its node only when it starts (kubernetes#92769). */
  lacksNode(life: Life): boolean {
    if (this.failure(life) !== 'node-object-gone') return false;
    // Every kubelet logs "node not found" until it has registered its node. A slow server needs minutes before it starts its kubelet.
    this.#lacksNodeSinceMs ??= life.nowMs;
    return life.nowMs - (this.isStarting ? this.#lacksNodeSinceMs : this.#startedAtMs) >= settleMs;
  }

  /**
   * Describes what a running k3s is waiting for.
   * @throws ServiceError if the startup deadline has passed
   */
  progress({ output, nowMs }: Life, what: string): string {
    this.#soundAtMs ??= nowMs;
    // Otherwise, a k3s that exits after each start would look as if it were starting for most of the time.
    if (this.#lastExit && this.#count >= crashLoopStarts) throw this.#lastExit;
    if (nowMs - this.#soundAtMs > startDeadlineMs)
      throw errorFrom(`k3s has not become ready (${what})`, output);
    const found = failureIn(output);
    return found ? problemText(found.failure.code, { what, line: found.line }) : what;
  }

  started({ key, nowMs }: Pick<Life, 'key' | 'nowMs'>): void {
    const wasSound = nowMs - this.#startedAtMs > healthyAfterMs;
    this.#count = key === this.#key && !wasSound ? this.#count + 1 : 1;
    this.#key = key;
    this.#startedAtMs = nowMs;
    this.#soundAtMs = nowMs;
    this.#wasReady = false;
    this.#lacksNodeSinceMs = undefined;
    this.#isFixed = false;
    this.#launchError = undefined;
  }

  /** Records a start and runs `start`. If that fails, its error is reported until the backoff ends. */
  async launch(life: Life, start: () => Promise<void>): Promise<void> {
    this.started(life);
    try {
      await start();
    } catch (error) {
      this.#launchError = serviceErrorFrom(error);
      throw error;
    }
  }

  /** Runs `reset`, using the same backoff as for starting k3s. After a failure, rethrows the error until the next attempt is due. */
  async attempt(life: Pick<Life, 'key' | 'nowMs'>, reset: () => Promise<void>): Promise<void> {
    if (this.waitMs(life) > 0 && this.#failure) throw this.#failure;
    this.started(life);
    try {
      await reset();
      this.fixed();
    } catch (error) {
      this.#failure = error;
      throw error;
    }
  }

  /** Records that k3s is ready. */
  ready(nowMs: number): void {
    this.#soundAtMs = nowMs;
    this.#wasReady = true;
    this.#lastExit = undefined;
  }

  /**
   * Records that k3s was stopped on purpose, or that the cause of its exit was fixed. The next start is immediate, but the backoff counter
   * is not reset.
   */
  fixed(): void {
    this.#isFixed = true;
    this.#lastExit = undefined;
  }
}
