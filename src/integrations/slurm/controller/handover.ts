// Lets the previous controller save its queue after the role has moved. Its own lease may have run out by then, because of a network gap or
// a slow disk, and killing it would lose the last seconds of its queue. As long as the new holder has not taken over, nobody serves, so the
// new holder can lend out its own lease. It then waits until the loan has expired or the previous controller has released the role.

import type { Host } from '../../../host/host.ts';
import type { Assignment, ClusterView } from '../../../model/view.ts';
import type { Counterparts } from '../../../reconcile/counterparts.ts';
import { beginsInMs } from '../../../reconcile/exclusive-role.ts';
import { roleLeaseMarginMs } from '../../../reconcile/limits.ts';
import { controllerAssignment, controllerNode } from '../plan/candidates.ts';
import type { ControllerLease } from './lease.ts';

const refused = 'refused';
/** Asks for a lease for the slurmctld of the assignment `token`. */
const loanQuestion = (token: number) => `lend-lease ${token}`;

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
   * Answers a `loanQuestion` with a duration in milliseconds, with `refused`, or with an empty string if the asker should ask again.
   * @param takenToken the assignment that this machine's state folder belongs to
   * @returns undefined for any other question
   */
  answer(question: string, takenToken: number): string | undefined {
    const token = Number(/^lend-lease (\d+)$/.exec(question)?.[1]);
    if (Number.isNaN(token)) return undefined;
    const open = this.#open;
    if (!open) return takenToken > token ? refused : '';
    const { view, assignment } = open;
    if (beginsInMs(view, assignment) === Number.POSITIVE_INFINITY) return '';
    // Another controller may have served since the asker did.
    if (assignment.former?.token !== token) return refused;
    const leftMs = Math.floor(view.roleLease.leftMs());
    open.untilMs = view.roleLease.knownForMs(assignment.token) + leftMs + roleLeaseMarginMs;
    return String(leftMs);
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
  let answer: string | undefined;
  await lease.renew(host, token, async () => {
    answer = await counterparts.ask(holder, loanQuestion(token));
    return /^[1-9]\d{0,4}$/.test(answer ?? '') ? Number(answer) : undefined;
  });
  return answer !== refused;
}
