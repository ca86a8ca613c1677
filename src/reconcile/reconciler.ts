// Brings one role on this machine into its desired state. Runs one step at a time, and observes the machine again after each step.
import pRetry from 'p-retry';
import type { Host } from '../host/host.ts';
import { oneLine } from '../model/one-line.ts';
import { newProblem } from '../model/problems/catalogue.ts';
import type { ServiceReport } from '../model/report.ts';
import { failedWith, withProblems } from '../model/report.ts';
import { messageOf, ServiceError } from '../model/service-error.ts';
import type { Assignment } from '../model/state/cluster-state.ts';
import type { ClusterView } from '../model/view.ts';
import type { Fence } from './fencing.ts';
import { attemptsMax, attemptWaitMs, stepsPerPassMax } from './limits.ts';
import type { MaintenanceStep, Step } from './step.ts';

/** Signals that the role must wait for other nodes. This is not a failure. Thrown by steps, and while choosing one. */
export class Waiting extends Error {
  override readonly name = 'Waiting';
  readonly part: string;
  readonly detail: string;

  constructor(part: string, detail: string) {
    super(detail);
    this.part = part;
    this.detail = detail;
  }
}

/**
 * Retries a failed `attempt` a limited number of times, as long as `again` returns true for the error. The simulator's implementation does
 * not use timers.
 */
export type Retry = (attempt: () => Promise<unknown>, again: (error: unknown) => boolean) => Promise<unknown>;

export const retryWithBackoff: Retry = (attempt, again) =>
  pRetry(attempt, {
    retries: attemptsMax - 1,
    minTimeout: attemptWaitMs,
    factor: 2,
    randomize: true,
    shouldRetry: ({ error }) => again(error),
  });

/** Observes the machine, and returns the next step towards the desired state; undefined if none is needed. */
export type NextStep = () => Promise<Step | undefined>;

/**
 * Runs one pass for a role that is assigned to this node. If the service has a problem, the promise still resolves, and the report
 * describes the problem.
 */
export async function reconcile(
  nextStep: NextStep,
  context: {
    readonly host: Host;
    readonly assignment: Assignment;
    /** The stages of the role's join, in order. Each step belongs to one of them (`Step.part`). */
    readonly parts: readonly string[];
    readonly fence: Pick<Fence, 'admit'>;
    readonly retry: Retry;
    /** The report from the previous pass, used to detect persistent problems. */
    readonly before: ServiceReport | undefined;
    readonly onReport: (report: ServiceReport) => void;
  },
): Promise<ServiceReport> {
  const { host, assignment, parts, fence, retry, before, onReport } = context;
  const { service, role } = assignment;
  const report = (change: Partial<ServiceReport>): ServiceReport => ({
    service,
    role,
    token: assignment.token,
    state: 'starting',
    step: '',
    detail: '',
    ...change,
  });
  const [first = ''] = parts;
  let part = '';
  let summary = '';
  try {
    await fence.admit(host, assignment);
    for (let taken = 0; taken < stepsPerPassMax; taken++) {
      const step = await nextStep();
      if (!step) return report({ state: 'ready' });
      if (step.waits) return report({ step: step.part, detail: oneLine(step.summary) });
      // If a step keeps failing or waiting, do not report it as newly started, because each report would add a log entry.
      const goesOn =
        before?.token === assignment.token &&
        (before.state === 'failing' || before.state === 'starting') &&
        before.step === step.part;
      if (!goesOn && step.part !== part) onReport(report({ step: step.part, detail: step.summary }));
      ({ part, summary } = step);
      await retry(
        () => step.run(host),
        error =>
          !(error instanceof Waiting) &&
          !(error instanceof ServiceError && (error.isPermanent || error.hasWaited)),
      );
    }
    const detail = oneLine(`still not ready after ${stepsPerPassMax} steps; the last one was: ${summary}`);
    return report({ step: part, detail });
  } catch (error) {
    if (error instanceof Waiting) return report({ step: error.part, detail: oneLine(error.detail) });
    return report({ ...failedWith(error), step: part || first });
  }
}

/**
 * Runs all maintenance steps for a ready role in order, continuing even if one fails. Resolves with the updated report.
 * @param isHeld false once an exclusive role has moved. Each further step would wait for the paused daemon, and delay the handover
 */
export async function maintain(
  steps: readonly MaintenanceStep[],
  host: Host,
  view: ClusterView,
  ready: ServiceReport,
  isHeld = () => true,
): Promise<ServiceReport> {
  let report = ready;
  for (const { what, warns, run } of steps) {
    if (!isHeld()) break;
    const outcome = await run(host, view, report).catch((error): Partial<ServiceReport> => {
      const cause = messageOf(error);
      return warns ? { problems: [newProblem(warns, { what, cause })] } : { detail: `${what}: ${cause}` };
    });
    const { problems = [], ...change } = outcome ?? {};
    report = withProblems({ ...report, ...change }, ...problems);
  }
  return { ...report, detail: oneLine(report.detail) };
}

/** The report of a working role that needs no assignment. */
export const readyReport = (service: string, role: string): ServiceReport => ({
  service,
  role,
  token: 0,
  state: 'ready',
  step: '',
  detail: '',
});
