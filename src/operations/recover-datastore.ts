// Rebuilds Kubernetes from one server's datastore, or from a snapshot. The leader revokes the other servers' roles (decideK3s).

import { type RecoveryProgress, recoveryProgress } from '../integrations/k3s/leader/recovery.ts';
import { service } from '../model/k3s.ts';
import type { OperationView } from '../model/operations.ts';
import { dayMs, hourMs, type OperationContext, type Sequence, StepFailure } from './operation.ts';

/** A step that ends when `isDone` says so. */
const until =
  (isDone: (progress: RecoveryProgress) => boolean, waitsFor: string) =>
  ({ view }: OperationContext, operation: OperationView) => {
    const progress = recoveryProgress(view(), operation);
    if (progress.failure) throw new StepFailure(progress.failure.reason, progress.failure.detail);
    return isDone(progress) ? undefined : waitsFor;
  };

export const recoverDatastore: Sequence<'recover'> = {
  kind: 'recover',
  service,
  steps: [
    {
      name: 'check',
      limitMs: hourMs,
      run: until(({ isAble }) => isAble, 'waiting for the server to check its data'),
    },
    {
      name: 'fence',
      limitMs: dayMs,
      run: until(({ isFenced }) => isFenced, 'waiting for the other servers to stop'),
    },
    {
      name: 'reset',
      limitMs: dayMs,
      run: until(({ hasReset }) => hasReset, 'waiting for the server to reset its datastore'),
    },
  ],
  whyIrreversible: (_view, { steps }) =>
    steps[0]?.state === 'done'
      ? 'the other servers may have lost their roles already. A recovery from another machine or snapshot replaces this one'
      : undefined,
};
