// Makes a backup, reads it back once a week, and only then deletes old ones. A step that fails ends the operation, so nothing is deleted
// after a partial backup or a failed check.

import { mountReport, mountStatus, storageInUse } from '../model/home.ts';
import { stepIndexOf } from '../model/operations.ts';
import { reportText } from '../model/report.ts';
import { taskLimitMs as limitMs, memberOf, stopTasks } from './backup-member.ts';
import { hourMs, progressOf, type Sequence } from './operation.ts';

export const backup: Sequence<'backup'> = {
  kind: 'backup',
  service: 'backup',
  steps: [
    {
      name: 'install',
      limitMs: hourMs,
      async run(context, operation) {
        const { runner } = memberOf(context, operation);
        const packages = runner.capabilities.includes('restic')
          ? undefined
          : context.pending('packages', runner);
        // One change of the configuration can choose both the storage and the repository.
        const storage = storageInUse(context.view());
        const isMounting =
          operation.spec.creates && storage !== 'none' && mountStatus(runner).storage !== storage;
        return (
          (packages === undefined ? undefined : `${runner.name}: ${packages || 'installing restic'}`) ??
          (isMounting
            ? `${runner.name}: ${reportText(mountReport(runner)) || 'mounting /cluster'}`
            : undefined)
        );
      },
    },
    {
      name: 'save',
      limitMs,
      async run(context, operation) {
        const { runner, step } = memberOf(context, operation);
        return progressOf(await context.poll(runner, 'backup.save', { ...step, ...operation.spec }));
      },
    },
    {
      name: 'check',
      limitMs,
      async run(context, operation) {
        const { runner, step } = memberOf(context, operation);
        return progressOf(
          await context.poll(runner, 'backup.check', { ...step, ifDue: true, readsAll: false }),
        );
      },
    },
    {
      name: 'prune',
      limitMs,
      async run(context, operation) {
        const { runner, step } = memberOf(context, operation);
        return progressOf(await context.poll(runner, 'backup.prune', step));
      },
    },
  ],
  // The member records a failure of its own task itself.
  undo: (context, { stop, ...operation }) =>
    stopTasks(
      context,
      operation,
      stop?.reason === 'cancelled' && stepIndexOf(operation) < 2 ? stop.detail : undefined,
    ),
};

export const checkBackup: Sequence<'check-backup'> = {
  kind: 'check-backup',
  service: 'backup',
  steps: [
    {
      name: 'check',
      limitMs,
      async run(context, operation) {
        const { runner, step } = memberOf(context, operation);
        return progressOf(
          await context.poll(runner, 'backup.check', { ...step, ...operation.spec, ifDue: false }),
        );
      },
    },
  ],
  undo: stopTasks,
};
