// Runs the health checks on this member, and counts their results in a row.

import type { Host } from '../../host/host.ts';
import { checksRole, service } from '../../model/checks.ts';
import { reportListMax } from '../../model/limits.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { messageOf, problemFrom } from '../../model/service-error.ts';
import { countText } from '../../model/text.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { HealthCheck } from './check.ts';

/** Interval between runs of a check that passes, of one that fails, and of one that is about to change its verdict. */
const intervalMs = { passing: 30_000, failing: 10_000, doubtful: 2000 };
/** Number of results in a row that change a verdict. */
const failuresNeeded = 3;
const successesNeeded = 2;

interface Result {
  /** `unknown` until the check has passed once, or failed often enough. */
  verdict: 'unknown' | 'passing' | 'failing';
  /** The lasting problem, while the verdict is `failing`. */
  problem: Problem | undefined;
  /** Number of results in a row that contradict the verdict. */
  against: number;
  atMs: number;
  /** Whether an operator has resumed the member despite the problem. */
  isOverruled: boolean;
}

export class CheckRunner implements RoleGroup {
  readonly name = checksRole;
  readonly #checksOn: (host: Host) => Promise<readonly HealthCheck[]>;
  #results = new Map<string, Result & { readonly check: HealthCheck }>();
  #drainId: number | undefined;

  constructor(checksOn: (host: Host) => Promise<readonly HealthCheck[]>) {
    this.#checksOn = checksOn;
  }

  needsPassSoon(): boolean {
    return this.#results.values().some(({ against }) => against > 0);
  }

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const drainId = view.nodes.find(({ id }) => id === view.self.id)?.drain?.id;
    const isNewDrain = drainId !== undefined && drainId !== this.#drainId;
    this.#drainId = drainId;
    // A script that is added later must not make the whole member look as if it were starting.
    const verdict = this.#results.size === 0 ? 'unknown' : 'passing';
    const added: Result = {
      verdict,
      problem: undefined,
      against: 0,
      atMs: Number.NEGATIVE_INFINITY,
      isOverruled: false,
    };
    const checks = await this.#checksOn(host);
    this.#results = new Map(
      checks.map(check => [check.name, { ...(this.#results.get(check.name) ?? added), check }]),
    );
    const due = [...this.#results.values()].filter(each => isNewDrain || isDue(each, view.nowMs));
    await Promise.all(
      due.map(async each => record(each, await problemFoundBy(each.check, host, view), view.nowMs)),
    );
    return [this.#report(drainId !== undefined)];
  }

  /** Stops the checks that are failing now from draining this member, until they have passed again. */
  async overrule(host: Host): Promise<void> {
    for (const result of this.#results.values()) {
      if (result.verdict !== 'failing') continue;
      result.isOverruled = true;
      await result.check.accept?.(host);
    }
  }

  #report(isDrained: boolean): ServiceReport {
    const results = [...this.#results.values()];
    const report = { service, role: checksRole, token: 0, step: '' };
    const failing = results.filter(({ verdict }) => verdict === 'failing');
    const draining = failing.filter(({ check, isOverruled }) => check.effect !== 'warn' && !isOverruled);
    // A drained member is resumed on the strength of this report, so it must not pass while a result is in doubt.
    const isInDoubt = ({ verdict, against }: Result) => verdict === 'passing' && against > 0;
    const open = results.find(each => each.verdict === 'unknown' || (isDrained && isInDoubt(each)));
    if (open && draining.length === 0)
      return { ...report, state: 'starting', detail: `running the check "${open.check.name}"` };
    if (failing.length === 0)
      return { ...report, state: 'ready', detail: `${countText(results.length, 'check')} passed` };
    return {
      ...report,
      state: draining.length > 0 ? 'failing' : 'ready',
      // The problems that drain the member come first.
      problems: [...new Set([...draining, ...failing])].flatMap(({ problem }) => problem ?? []),
      detail: '',
      status: {
        failedChecks: failing.slice(0, reportListMax).map(({ check, isOverruled }) => ({
          name: check.name,
          effect: isOverruled ? 'overruled' : check.effect,
        })),
      },
    };
  }
}

function isDue({ verdict, against, atMs }: Result, nowMs: number): boolean {
  const settled = verdict === 'failing' ? 'failing' : 'passing';
  const kind = against > 0 ? 'doubtful' : settled;
  // Passes are not exactly on time.
  return nowMs - atMs >= 0.9 * intervalMs[kind];
}

function record(result: Result, problem: Problem | undefined, nowMs: number): void {
  const hasFailed = problem !== undefined;
  const agrees = hasFailed === (result.verdict === 'failing');
  result.atMs = nowMs;
  result.against = agrees ? 0 : result.against + 1;
  const needed = hasFailed ? failuresNeeded : successesNeeded;
  if (!agrees && result.against < needed) return;
  result.verdict = hasFailed ? 'failing' : 'passing';
  result.problem = problem;
  result.against = 0;
  result.isOverruled &&= hasFailed;
}

async function problemFoundBy(
  check: HealthCheck,
  host: Host,
  view: ClusterView,
): Promise<Problem | undefined> {
  try {
    return await check.run(host, view);
  } catch (error) {
    const problem = problemFrom(error);
    if (problem.code === 'home-silent') return problem;
    return newProblem('check-failed', { check: check.name, cause: messageOf(error) });
  }
}
