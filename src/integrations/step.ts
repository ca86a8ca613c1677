// The steps that a reconciler takes to reach the desired state.
import type { Host } from './host.ts';
import type { ServiceError } from './service-error.ts';

export interface Step {
  /** The part of the join that the step belongs to, as shown by `clusterctl operations`. */
  readonly part: string;
  /** One-line summary shown to the operator. */
  readonly summary: string;
  /** The step only waits for other nodes, which is not an error. The pass ends at this step. */
  readonly waits?: true;
  /** Rejects with a ServiceError or Waiting; any other error is treated as temporary. */
  readonly run: (host: Host) => Promise<unknown>;
}

export function action(part: string, summary: string, run: Step['run']): Step {
  return { part, summary, run };
}

export function waiting(part: string, summary: string): Step {
  return { part, summary, waits: true, run: async () => {} };
}

/** A step that reports a problem that the agent cannot fix. */
export function failure(part: string, summary: string, error: ServiceError): Step {
  return { part, summary, run: () => Promise.reject(error) };
}
