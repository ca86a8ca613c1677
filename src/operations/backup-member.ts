// Finds the member that works with the repository of the backups.

import { runnerIn } from '../model/backup.ts';
import type { OperationContext } from './operation.ts';

/** Resolves with the member, and with the version of the settings that it must have. @throws Error while it is offline */
export function backupMember({ view }: OperationContext) {
  const runner = runnerIn(view());
  if (!runner) throw new Error('the member that makes the backups is offline');
  return { runner, version: view().settings.backup?.version ?? 0 };
}
