// Creates a new repository, and starts the first backup. From then on, the backups controller makes one every night.

import { backupMember } from './backup-member.ts';
import type { Sequence } from './operation.ts';

export const firstBackup: Sequence<'first-backup'> = {
  kind: 'first-backup',
  service: 'backup',
  steps: [
    {
      name: 'install',
      run: async context =>
        backupMember(context).runner.capabilities.includes('restic')
          ? undefined
          : context.pending('packages'),
    },
    {
      name: 'start',
      async run(context) {
        const { runner, version } = backupMember(context);
        await context.ask(runner, 'backup.start', { version, creates: true });
      },
    },
  ],
};
