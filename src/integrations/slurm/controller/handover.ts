// Lets the previous controller save its queue after the role has moved. Its own lease may have run out by then, because of a network gap or
// a slow disk, and killing it would lose the last seconds of its queue. As long as the new holder has not taken over, nobody serves, so the
// new holder can lend out its own lease. It then waits until the loan has expired or the previous controller has released the role.

import type { Host } from '../../../host/host.ts';
import type { AnswerTo } from '../../../model/requests.ts';
import type { Assignment } from '../../../model/state/cluster-state.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { beginsInMs } from '../../../reconcile/exclusive-role.ts';
import { roleLeaseMarginMs } from '../../../reconcile/limits.ts';
import { controllerAssignment, controllerNode } from '../plan/candidates.ts';
import type { ControllerLease } from './lease.ts';

/** The new holder's side. It needs no saved state: after a restart, an agent waits for longer than any loan lasts. */
export class LeaseLender {
  /** The assignment for which this agent may still lend its lease. */
  #open: { readonly view: ClusterView; readonly assignment: Assignment; untilMs: number } | undefined;

  /** Starts lending. Call this only if no slurmctld has run under `assignment`. */
  open(view: ClusterView, assignment: Assignment): void {
    if (this.#open?.assignment.token !== assignment.token) this.#open = { view, assignment, untilMs: 0 };
  }

  /** Stops lending, unless a loan is still valid. Returns whether the previous controller is now certain to stay paused. */
  close(): boolean {
    if (!this.#open) return true;
    const { view, assignment, untilMs } = this.#open;
    const { roleLease } = view;
    if (roleLease.knownForMs(assignment.token) < untilMs && !roleLease.hasReleased(assignment)) return false;
    this.#open = undefined;
    return true;
  }

  /**
   * Lends the lease to the slurmctld of the assignment `token`.
   * @param takenToken the assignment that this machine's state folder belongs to
   */
  lend(token: number, takenToken: number): AnswerTo<'slurm.lendLease'> {
    const open = this.#open;
    if (!open) return takenToken > token ? 'refused' : 'later';
    const { view, assignment } = open;
    if (beginsInMs(view, assignment) === Number.POSITIVE_INFINITY) return 'later';
    // Another controller may have served since the asker did.
    if (assignment.former?.token !== token) return 'refused';
    const leftMs = Math.floor(view.roleLease.leftMs());
    open.untilMs = view.roleLease.knownForMs(assignment.token) + leftMs + roleLeaseMarginMs;
    return leftMs;
  }
}

/** The previous holder's side: asks for one loan. Resolves with false if there will never be one. */
export async function borrowLease(
  host: Host,
  view: ClusterView,
  token: number,
  { lease, counterparts }: { readonly lease: ControllerLease; readonly counterparts: Counterparts },
): Promise<boolean> {
  const holder = controllerNode(view);
  if (!holder || controllerAssignment(view)?.former?.token !== token) return false;
  let answer: AnswerTo<'slurm.lendLease'> | undefined;
  await lease.renew(host, token, async () => {
    answer = await counterparts.ask(holder, 'slurm.lendLease', { token });
    return typeof answer === 'number' && answer > 0 ? answer : undefined;
  });
  return answer !== 'refused';
}
