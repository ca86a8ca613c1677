// Restores a file or a folder for a user or an administrator. src/tasks/restore.ts does the work.

import { memberOf, stopTasks, taskLimitMs } from './backup-member.ts';
import { progressOf, type Sequence } from './operation.ts';

export const restoreFiles: Sequence<'restore-files'> = {
  kind: 'restore-files',
  service: 'backup',
  steps: [
    {
      name: 'restore',
      limitMs: taskLimitMs,
      async run(context, operation) {
        const { runner, step } = memberOf(context, operation);
        const request = { ...step, ...operation.spec, uid: operation.token, isNewCluster: false };
        return progressOf(await context.poll(runner, 'backup.restore', request));
      },
    },
  ],
  undo: stopTasks,
};
