// Finds the member that works with the repository of the backups.

import { runnerAwayMs, runnerIn } from '../model/backup.ts';
import { isHere } from '../model/drains.ts';
import type { OperationView } from '../model/operations.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { dayMs, type OperationContext, StepFailure } from './operation.ts';

/** Resolves with the member, and with the version of the settings that it must have. @throws Error while it is offline */
export function backupMember({ view }: OperationContext) {
  const runner = runnerIn(view());
  if (!runner) throw new Error('the machine that makes the backups is offline');
  return { runner, version: view().settings.backup?.version ?? 0 };
}

/**
 * Like {@link backupMember}, for an operation that must stay on the member on which it began.
 * @throws StepFailure once that member is lost, so that another one can take over
 */
export function memberOf({ view }: OperationContext, { id, node }: OperationView) {
  const runner = view().nodes.find(each => each.id === node);
  if (!runner || (!isHere(runner) && runner.awayMs >= runnerAwayMs))
    throw new StepFailure(
      'member-offline',
      problemText('went-offline', { names: runner?.name ?? 'the machine' }),
    );
  return { runner, step: { version: view().settings.backup?.version ?? 0, operation: id } };
}

/** Ends the tasks of an operation. @param failure becomes the result of the backup, so that the next one is not due at once */
export async function stopTasks(
  context: OperationContext,
  { id, node, token }: OperationView,
  failure?: string,
) {
  const view = context.view();
  const runner = view.nodes.find(each => each.id === node);
  if (!runner || runner.awayMs >= runnerAwayMs) return;
  const version = view.settings.backup?.version ?? 0;
  await context.poll(runner, 'backup.stop', { version, operation: id, uid: token, failure });
}

/** A task ends by itself after a week (src/host/tasks.ts). */
export const taskLimitMs = 8 * dayMs;
