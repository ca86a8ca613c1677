// The operations that are lists of steps, and whether any operation can be cancelled. Pure.
import type { OperationKind, OperationOf, OperationView } from '../model/operations.ts';
import type { ClusterView } from '../model/view.ts';
import { backup, checkBackup } from './backup.ts';
import { moveDisk } from './move-disk.ts';
import { moveStorage } from './move-storage.ts';
import type { Sequence } from './operation.ts';
import { removeMember } from './remove-member.ts';
import { renameMember } from './rename-member.ts';
import { restoreCluster } from './restore-cluster.ts';
import { restoreFiles } from './restore-files.ts';

export const sequences = [
  removeMember,
  renameMember,
  moveDisk,
  moveStorage,
  backup,
  checkBackup,
  restoreFiles,
  restoreCluster,
] as readonly Sequence[];

const automatic =
  'the cluster keeps trying to give each member its roles, and ends this when the role has moved';
const reasons: Partial<Record<OperationKind, string>> = {
  join: `${automatic}. To take the member out of use, run "clusterctl member drain"`,
  leave:
    'the member would keep a role that it must not have any more. If it is lost, run "clusterctl member remove"',
  recover:
    'the other servers may have lost their roles already. A recovery from another member or snapshot replaces this one',
};

/** Says why a running operation must go on, and what to do instead; undefined if it can be cancelled now. */
export const whyNotCancellable = (view: ClusterView, operation: OperationView): string | undefined =>
  reasons[operation.kind] ??
  sequences
    .find(({ kind }) => kind === operation.kind)
    ?.whyIrreversible?.(view, operation as OperationOf<OperationKind>);
