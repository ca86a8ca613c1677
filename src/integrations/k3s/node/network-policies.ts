// Finds out whether k3s enforces network policies. If it cannot, it only says so in its log, and goes on without them.
import type { Host } from '../../../host/host.ts';
import { isTimeout } from '../../../host/run-checked.ts';
import { newProblem, type Problem } from '../../../model/problems/catalogue.ts';
import { invocationOf, type Kind, searchLog, unitOf } from './service-unit.ts';

// The kubelet quotes the commands of users' pods in the same log, so both patterns begin at the start of a line.
/** Logged once, at the start (pkg/agent/netpol/netpol.go in k3s). */
const skipped = /^time="[^"]+" level=warning msg="(Skipping network policy controller start[^"]*)/;
/** Logged by each sync that fails (pkg/controllers/netpol/network_policy_controller.go in kube-router). */
const aborted = /^E\d{4} \S+ +\d+ network_policy_controller\.go:\d+\] (Aborting sync.*)/;
/** kube-router syncs every five minutes, so a failure that is older has ended. */
const abortedWithinS = 330;
/** A search of the journal takes up to a second. */
const intervalMs = 120_000;

export class PolicyWatch {
  #last: { readonly atMs: number; readonly problem: Problem | undefined } | undefined;
  /** Lasts as long as that run of k3s, even if the journal has dropped the line. */
  #skip: { readonly invocation: string; readonly line: string } | undefined;

  /** Keeps its last answer if the journal is too slow. @throws ServiceError */
  async problem(host: Host, kind: Kind, nowMs: number): Promise<Problem | undefined> {
    if (this.#last && nowMs - this.#last.atMs < intervalMs) return this.#last.problem;
    let problem = this.#last?.problem;
    try {
      const line = await this.#failureIn(host, await invocationOf(host, kind));
      problem = line === undefined ? undefined : newProblem('policies-off', { line, unit: unitOf(kind) });
    } catch (error) {
      if (!(error instanceof Error && isTimeout(error))) throw error;
    }
    this.#last = { atMs: nowMs, problem };
    return problem;
  }

  async #failureIn(host: Host, invocation: string): Promise<string | undefined> {
    if (invocation === '') return undefined;
    if (this.#skip?.invocation === invocation) return this.#skip.line;
    const line = await messageIn(host, invocation, skipped);
    if (line === undefined) return await messageIn(host, invocation, aborted, abortedWithinS);
    this.#skip = { invocation, line };
    return line;
  }
}

/** Leaves out the time at the start of the line, which would make each failure a new report. */
async function messageIn(host: Host, invocation: string, pattern: RegExp, withinS?: number) {
  const line = await searchLog(host, invocation, pattern, withinS);
  return line?.match(pattern)?.[1]?.slice(0, 150);
}
