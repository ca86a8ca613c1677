// The steps that a reconciler takes to reach the desired state.

import type { Host } from '../host/host.ts';
import type { CodeWith } from '../model/problems/catalogue.ts';
import type { ServiceReport } from '../model/report.ts';
import type { ServiceError } from '../model/service-error.ts';
import type { ClusterView } from '../model/view.ts';

export interface Step {
  /** The stage of the join operation that this step belongs to, as shown by `clusterctl operations`. */
  readonly part: string;
  /** One-line summary shown to the operator. */
  readonly summary: string;
  /** Set if the step only waits for other nodes. The pass ends at this step, without an error. */
  readonly waits?: true;
  /** Set if the step restarts something. After `burst` attempts for the same `goal`, it backs off and names the `place` to look (start-limit.ts). */
  readonly limit?: { readonly goal: string; readonly burst: number; readonly place: string };
  /** Rejects with a ServiceError or Waiting; any other error is treated as temporary. */
  readonly run: (host: Host) => Promise<unknown>;
}

/** A step that runs in every pass once a role is ready. If it fails, the role stays ready, and the next pass tries again. */
export interface MaintenanceStep {
  /** What it means if the step fails. */
  readonly what: string;
  /** The problem that a failure is. Without one, a failure is only mentioned in the report's detail. */
  readonly warns?: CodeWith<'what' | 'cause'>;
  /** Runs the step. May resolve with new values for fields of the service report. Its problems are added to the others. */
  readonly run:
    | ((host: Host, view: ClusterView, report: ServiceReport) => Promise<Partial<ServiceReport>>)
    | ((host: Host, view: ClusterView, report: ServiceReport) => Promise<void>);
}

export function action(part: string, summary: string, run: Step['run']): Step {
  return { part, summary, run };
}

export function waiting(part: string, summary: string): Step {
  return { part, summary, waits: true, run: async () => {} };
}

/** Returns a step that reports a problem the agent cannot fix. */
export function failure(part: string, summary: string, error: ServiceError): Step {
  return { part, summary, run: () => Promise.reject(error) };
}
