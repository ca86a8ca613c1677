// Slows down a step that a role needs again and again, such as the start of a daemon that keeps exiting.

import { backoffMs } from '../host/backoff.ts';
import { newProblem } from '../model/problems/catalogue.ts';
import type { ServiceReport } from '../model/report.ts';
import { ServiceError } from '../model/service-error.ts';
import { failure, type Step } from './step.ts';

const backoff = { firstMs: 5000, maxMs: 300_000 };
/** The count starts again once the role is ready this long after the last attempt. */
const lastingMs = 30_000;

export class StartLimit {
  readonly #attempts = new Map<string, { goal: string; count: number; atMs: number }>();

  /**
   * Returns `step`, or a failure while the step must wait. Only steps with a `limit` are counted.
   * @param before the role's previous report, which keeps its error on display
   */
  apply(step: Step, nowMs: number, before: ServiceReport | undefined): Step {
    const { limit, summary, part } = step;
    if (!limit) return step;
    const known = this.#attempts.get(summary);
    const { count = 0, atMs = Number.NEGATIVE_INFINITY } = known?.goal === limit.goal ? known : {};
    const delayMs = count < limit.burst ? 0 : backoffMs(backoff, count - limit.burst);
    if (nowMs - atMs >= delayMs) {
      this.#attempts.set(summary, { goal: limit.goal, count: count + 1, atMs: nowMs });
      return step;
    }
    const own = newProblem('restarting', { action: summary, place: limit.place });
    // The reason for which the last attempt has failed says more.
    const [problem = own] = (before?.state === 'failing' && before.problems) || [];
    return failure(part, summary, new ServiceError(problem, { hasWaited: true }));
  }

  /** Call this when the role is ready. */
  succeeded(nowMs: number): void {
    for (const [summary, { atMs }] of this.#attempts)
      if (nowMs - atMs >= lastingMs) this.#attempts.delete(summary);
  }
}
