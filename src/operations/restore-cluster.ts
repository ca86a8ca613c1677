// Restores the users, the settings and the home folders of a lost cluster in a new one.

import { storageFacts } from '../integrations/gluster/facts.ts';
import { backupMember } from './backup-member.ts';
import type { OperationContext, Sequence } from './operation.ts';
import { progressOf, StepFailure } from './operation.ts';

async function restoreState(
  context: OperationContext,
  backup: string,
  keepsAfter?: number,
): Promise<readonly string[]> {
  const { runner, version } = backupMember(context);
  return await context.restoreState(
    await context.ask(runner, 'backup.state', { version, backup }),
    keepsAfter,
  );
}

async function filesTask(context: OperationContext) {
  const { runner, version } = backupMember(context);
  return await context.poll(runner, 'backup.restoreStatus', { version, credential: '' });
}

export const restoreCluster: Sequence<'restore'> = {
  kind: 'restore',
  service: 'backup',
  steps: [
    {
      name: 'storage',
      async run({ view, addPackage, pending }, { spec }) {
        if (spec.hasHomes && !view().nodes.some(({ capabilities }) => capabilities.includes('home-storage')))
          await addPackage(storageFacts.serverPackage);
        return pending('packages');
      },
    },
    {
      name: 'settings',
      async run(context, { spec }) {
        await restoreState(context, spec.backup);
      },
    },
    { name: 'accounts', run: async ({ pending }) => pending('home') ?? pending('users') },
    {
      name: 'start-files',
      async run(context, { spec: { backup, hasHomes } }) {
        if (!hasHomes || (await filesTask(context)).state === 'running') return;
        const { runner, version } = backupMember(context);
        // The new home folders already contain the files of /etc/skel.
        await context.ask(runner, 'backup.restore', {
          version,
          credential: '',
          path: '/home',
          backup,
          overwrite: true,
          dryRun: false,
        });
      },
    },
    {
      name: 'files',
      limitMs: Number.POSITIVE_INFINITY,
      run: async (context, { spec }) => (spec.hasHomes ? progressOf(await filesTask(context)) : undefined),
    },
    { name: 'packages', run: async ({ pending }) => pending('packages') },
    {
      // Some settings, such as those of Kubernetes, need the packages that were just restored. The others may have been changed on purpose
      // while the files were restored.
      name: 'other-settings',
      async run(context, { id, spec }) {
        const left = await restoreState(context, spec.backup, id);
        if (left.length > 0) throw new StepFailure('not-restored', left.join('; '));
      },
    },
  ],
};
