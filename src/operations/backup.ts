// Makes a backup, reads it back once a week, and only then deletes old ones. A step that fails ends the operation, so nothing is deleted
// after a partial backup or a failed check.

import { mountReport, storageInUse } from '../model/home.ts';
import { memberOf } from './backup-member.ts';
import { progressOf, type Sequence } from './operation.ts';

const limitMs = Number.POSITIVE_INFINITY;

export const backup: Sequence<'backup'> = {
  kind: 'backup',
  service: 'backup',
  steps: [
    {
      name: 'install',
      async run(context, operation) {
        const { runner } = memberOf(context, operation);
        const packages = runner.capabilities.includes('restic') ? undefined : context.pending('packages');
        // One change of the configuration can choose both the storage and the repository.
        const storage = storageInUse(context.view());
        const isMounting =
          operation.spec.creates && storage !== 'none' && mountReport(runner)?.status?.storage !== storage;
        return (
          packages ??
          (isMounting ? `${runner.name}: ${mountReport(runner)?.detail ?? 'mounting /cluster'}` : undefined)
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
};
