// The exclusive role `coordinator`: the one storage member that changes the GlusterFS volume and the entries of /cluster.
//
// A storage member may be a Raft observer, which has no role lease, and a change cannot be paused halfway. So a majority confirms the
// assignment before each change, and the next holder waits until a change that has begun must be over.

import type { Host } from '../../host/host.ts';
import { service } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import type { Fence } from '../../reconcile/fencing.ts';
import { readyReport, Waiting } from '../../reconcile/reconciler.ts';
import { confirmationLifeMs, takeoverMs } from './limits.ts';
import { coordinatorRole } from './names.ts';
import { coordinatorIn } from './placement.ts';

const takeoverText = 'waiting until the previous coordinator of the home folders has stopped';

export class Coordinator implements RoleGroup {
  readonly name = coordinatorRole;
  readonly #fence: Fence;
  readonly #catchUp: Context['catchUp'];
  #changesRunning = 0;
  #isReleasing = false;

  constructor(fence: Fence, catchUp: Context['catchUp']) {
    this.#fence = fence;
    this.#catchUp = catchUp;
  }

  isRestless(): boolean {
    return this.#isReleasing;
  }

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const assignment = coordinatorIn(view);
    this.#isReleasing = false;
    if (!assignment) return [];
    const { node, token, former } = assignment;
    const report = { ...readyReport(service, this.name), token };
    if (node === view.self.id)
      return (await this.#takeOver(host, view, assignment))
        ? [report]
        : [{ ...report, state: 'starting', step: 'takeover', detail: takeoverText }];
    // A holder that was still waiting cannot speak for the holder before it.
    if (former?.node !== view.self.id || !(await this.#fence.has(host, { ...assignment, ...former })))
      return [];
    this.#isReleasing = this.#changesRunning > 0;
    return this.#isReleasing ? [] : [{ ...report, state: 'released' }];
  }

  /**
   * Runs `work`, which must make its change within `glusterTimeoutMs`, while no other member makes one.
   * @throws Waiting if this member is not certain to be the only coordinator; the errors of `work`
   */
  async change<T>(host: Host, view: ClusterView, work: () => Promise<T>): Promise<T> {
    const assignment = coordinatorIn(view);
    if (assignment?.node !== view.self.id || !(await this.#takeOver(host, view, assignment)))
      throw new Waiting('volume', takeoverText);
    const [{ roleLease }, { token }] = [view, assignment];
    const askedAtMs = roleLease.knownForMs(token);
    const isConfirmed = (await this.#catchUp()) && roleLease.stands(token);
    if (!isConfirmed || roleLease.knownForMs(token) - askedAtMs > confirmationLifeMs)
      throw new Waiting('volume', 'waiting for the leader to confirm the coordinator of the home folders');
    this.#changesRunning += 1;
    try {
      return await work();
    } finally {
      this.#changesRunning -= 1;
    }
  }

  /** Returns whether the previous holder has stopped. The saved token spares a restarted agent the wait. */
  async #takeOver(host: Host, { roleLease }: ClusterView, assignment: Assignment): Promise<boolean> {
    if (await this.#fence.has(host, assignment)) return true;
    const isFree =
      !assignment.former ||
      roleLease.hasReleased(assignment) ||
      roleLease.knownForMs(assignment.token) >= takeoverMs;
    if (isFree) await this.#fence.admit(host, assignment);
    return isFree;
  }
}
