// Finds out whether k3s enforces network policies. If it cannot, it only says so in its log, and goes on without them.
import type { Host } from '../../../host/host.ts';
import { newProblem, type Problem } from '../../../model/problems/catalogue.ts';
import { type Kind, searchLog, unitOf } from './service-unit.ts';

/** Logged once, at the start (pkg/agent/netpol/netpol.go in k3s). */
const skipped = 'Skipping network policy controller start';
/** Logged by each sync that fails (pkg/controllers/netpol/network_policy_controller.go in kube-router). */
const aborted = 'Aborting sync';
/** kube-router syncs every five minutes, so a failure that is older has ended. */
const abortedWithinS = 330;
/** A search of the journal takes up to a second. */
const intervalMs = 120_000;

export class PolicyWatch {
  #last: { readonly atMs: number; readonly problem: Problem | undefined } | undefined;

  async problem(host: Host, kind: Kind, nowMs: number): Promise<Problem | undefined> {
    if (this.#last && nowMs - this.#last.atMs < intervalMs) return this.#last.problem;
    const found =
      (await searchLog(host, kind, skipped)) ?? (await searchLog(host, kind, aborted, abortedWithinS));
    // The time at the start of the line would make each failure a new report.
    const line = found?.slice(found.search(`${skipped}|${aborted}`)).slice(0, 150);
    const problem = line === undefined ? undefined : newProblem('policies-off', { line, unit: unitOf(kind) });
    this.#last = { atMs: nowMs, problem };
    return problem;
  }
}
