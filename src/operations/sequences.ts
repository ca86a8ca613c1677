// The operations that are lists of steps, and whether any operation can be cancelled. Pure.
import type { OperationKind, OperationOf, OperationView } from '../model/operations.ts';
import { problemText } from '../model/problems/catalogue.ts';
import type { ClusterView } from '../model/view.ts';
import { backup, checkBackup } from './backup.ts';
import { leaveRole } from './leave-role.ts';
import { moveDisk } from './move-disk.ts';
import { moveStorage } from './move-storage.ts';
import type { Sequence } from './operation.ts';
import { reboot } from './reboot/reboot.ts';
import { recoverDatastore } from './recover-datastore.ts';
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
  reboot,
  leaveRole,
  recoverDatastore,
] as readonly Sequence[];

/** Says why a running operation must go on, and what to do instead; undefined if it can be cancelled now. */
export function whyNotCancellable(view: ClusterView, operation: OperationView): string | undefined {
  if (operation.kind === 'join') return problemText('join-irreversible');
  const sequence = sequences.find(({ kind }) => kind === operation.kind);
  return sequence?.whyIrreversible?.(view, operation as OperationOf<OperationKind>);
}
