// What SLURM's role groups share.

import type { Host } from '../../../host/host.ts';
import type { SerialQueue } from '../../../host/serial.ts';
import type { ServiceReport } from '../../../model/report.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Context } from '../../../reconcile/definition.ts';
import type { Fence } from '../../../reconcile/fencing.ts';
import { reconcile } from '../../../reconcile/reconciler.ts';
import { StartLimit } from '../../../reconcile/start-limit.ts';
import type { Step } from '../../../reconcile/step.ts';
import type { LeaseLender } from '../controller/handover.ts';
import type { ControllerLease } from '../controller/lease.ts';
import type { QueueUsers } from '../machine/user-check.ts';
import { mungeKey, partsOf } from '../names.ts';
import type { ForeignDrain } from '../worker/foreign-drain.ts';

export interface SlurmOptions
  extends Pick<Context, 'retry' | 'copies' | 'counterparts' | 'record' | 'wallMs' | 'view'> {
  /** File with the fencing tokens that this node has accepted. Its folder must exist. */
  readonly fencingFile: string;
  /** File that records which role assignment the state folder belongs to. Its folder must exist. */
  readonly takenFile: string;
  /** Without it, old accounting records are never deleted. */
  readonly trustedMs?: Context['trustedMs'];
  /** Whether a new cluster records jobs for sacct(1) by default. */
  readonly startsAccounting?: boolean;
  /** Whether it then does without fair share. */
  readonly startsFifo?: boolean;
  /** File that records that a job has run on this node. Without it, a worker is ready as soon as it is registered. */
  readonly trialFile?: string;
}

export interface Parts extends SlurmOptions {
  /** Prevents two roles from starting or stopping munged at the same time. */
  readonly mutex: SerialQueue;
  /** Runs tasks on the accounting database one at a time. */
  readonly accounting: SerialQueue;
  /** True while `endServing` stops the daemons. */
  isEnding: boolean;
  readonly fence: Fence;
  readonly lease: ControllerLease;
  readonly lender: LeaseLender;
  readonly queueUsers: QueueUsers;
  readonly foreignDrain: ForeignDrain;
}

/** Returns the next step needed to set up a role on this machine, or undefined if no steps remain. */
type MissingStep = (host: Host, view: ClusterView, assignment: Assignment) => Promise<Step | undefined>;

export type OnReport = (report: ServiceReport) => void;

/** Reconciles one role. It remembers the previous report, so that it can detect persistent problems. */
export class RoleReconciler {
  readonly #parts: Parts;
  readonly #missingStep: MissingStep;
  readonly #startLimit = new StartLimit();
  #before: ServiceReport | undefined;

  constructor(parts: Parts, missingStep: MissingStep) {
    this.#parts = parts;
    this.#missingStep = missingStep;
  }

  async pass(
    host: Host,
    view: ClusterView,
    assignment: Assignment,
    onReport: OnReport,
  ): Promise<ServiceReport> {
    const { fence, retry } = this.#parts;
    const before = this.#before;
    const nextStep = async () => {
      const step = await this.#missingStep(host, view, assignment);
      if (step) return this.#startLimit.apply(step, view.nowMs, before);
      this.#startLimit.succeeded(view.nowMs);
      return undefined;
    };
    const parts = partsOf(assignment.role);
    this.#before = await reconcile(nextStep, { host, assignment, parts, fence, retry, before, onReport });
    return this.#before;
  }
}

/** Adds the munge key's ID to a ready role's report. Uses the key that was current when the pass began. */
export function withKey({ secretId }: ClusterView, report: ServiceReport): ServiceReport {
  return { ...report, keyId: secretId(mungeKey.name) };
}
