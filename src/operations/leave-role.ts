// Takes a member out of Kubernetes. The coordinator drains and deletes its node, and the leader then revokes its role (decideK3s).

import { isLeaveWanted } from '../integrations/k3s/leader/decide.ts';
import { type LeaveProgress, leaveProgress } from '../integrations/k3s/leader/leave.ts';
import { recoveryOf } from '../integrations/k3s/view.ts';
import { service } from '../model/k3s.ts';
import type { OperationView } from '../model/operations.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { dayMs, jobsLimitMs, type OperationContext, type Sequence, StepFailure } from './operation.ts';

/** A step that ends when `isDone` says so. @param usually what it waits for, unless a member says more */
const until =
  (isDone: (progress: LeaveProgress) => boolean, usually: string) =>
  ({ view }: OperationContext, operation: OperationView) => {
    if (recoveryOf(view())) return 'waiting for the recovery of Kubernetes';
    const progress = leaveProgress(view(), operation);
    // No other server could remove the node from etcd.
    if (progress.isCoordinator)
      throw new StepFailure(
        'is-coordinator',
        'no other server is ready, so this one has become the coordinator',
      );
    return isDone(progress) ? undefined : (progress.waitsFor ?? usually);
  };

/** After a time limit, the leader opens the operation again if the member still must not have the role. */
export const leaveRole: Sequence<'leave'> = {
  kind: 'leave',
  service,
  steps: [
    {
      name: 'drain',
      limitMs: jobsLimitMs,
      run: until(({ isDrained }) => isDrained, 'waiting for the pods to move'),
    },
    {
      name: 'forget',
      limitMs: dayMs,
      run: until(({ isDeleted }) => isDeleted, 'waiting for the coordinator to delete the node'),
    },
    { name: 'stop', limitMs: dayMs, run: until(({ hasStopped }) => hasStopped, 'waiting for k3s to stop') },
  ],
  whyIrreversible(view, operation) {
    if (leaveProgress(view, operation).isDrained)
      return 'the node is being deleted from Kubernetes. It joins again if its settings allow that';
    if (isLeaveWanted(view, operation)) return problemText('leave-irreversible');
    return undefined;
  },
};
