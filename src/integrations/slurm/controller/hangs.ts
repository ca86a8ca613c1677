// Ends a slurmctld that runs and accepts connections, but answers nothing, as after a deadlock.
import type { Host } from '../../../host/host.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { action, failure, type Step } from '../../../reconcile/step.ts';
import { messageTimeoutS } from '../limits.ts';
import { askQueue, stopController } from './slurmctld.ts';

/** After this silence, the commands of users fail too. */
const hungAfterMs = messageTimeoutS * 1000;
/** A restart can lose the last seconds of the queue, so a slurmctld that is only overloaded gets more time. The leader can move it meanwhile. */
const restartAfterMs = 2 * hungAfterMs;
/** One that has never answered may be loading a large queue, and a restart would only begin that again. */
const loadingMsMax = 600_000;
/** A second hang within this time points to the machine, so the controller should move. */
const repeatedWithinMs = 3_600_000;
/** Passes are seconds apart while slurmctld is silent. After a longer gap, it was paused for a while, which is no hang. */
const gapMsMax = 45_000;

interface Query {
  readonly pid: number;
  readonly answer: Awaited<ReturnType<typeof askQueue>>;
  readonly nowMs: number;
}

export class HangWatch {
  #silence: { readonly pid: number; readonly sinceMs: number; readonly lastMs: number } | undefined;
  #answeredPid: number | undefined;
  #isAsking = false;
  #restartedAtMs = Number.NEGATIVE_INFINITY;

  /** Returns the step against a hang; undefined if slurmctld has not been silent for long. */
  stepFor(host: Host, { pid, answer, nowMs }: Query): Step | undefined {
    const before = this.#silence;
    const goesOn = before?.pid === pid && nowMs - before.lastMs < gapMsMax;
    const sinceMs = goesOn ? before.sinceMs : nowMs;
    this.#silence = answer === 'silent' ? { pid, sinceMs, lastMs: nowMs } : undefined;
    if (answer === 'answered') this.#answeredPid = pid;
    if (!this.#silence) return undefined;
    if (!this.#isAsking) void this.#askPatiently(host, pid);
    if (nowMs - sinceMs < hungAfterMs) return undefined;
    if (nowMs - sinceMs >= (this.#answeredPid === pid ? restartAfterMs : loadingMsMax))
      return action('answering', 'restart slurmctld, which does not answer', async () => {
        await stopController(host);
        this.#restartedAtMs = nowMs;
      });
    const code = nowMs - this.#restartedAtMs < repeatedWithinMs ? 'slurmctld-hangs-again' : 'slurmctld-hung';
    return failure(
      'answering',
      'slurmctld does not answer',
      new ServiceError(newProblem(code), { hasWaited: true }),
    );
  }

  /** A pass waits only a few seconds. A slurmctld that answers within the time that users wait is busy, and must keep running. */
  async #askPatiently(host: Host, pid: number): Promise<void> {
    this.#isAsking = true;
    const answer = await askQueue(host, hungAfterMs);
    this.#isAsking = false;
    if (answer !== 'answered') return;
    this.#answeredPid = pid;
    this.#silence = undefined;
  }
}
