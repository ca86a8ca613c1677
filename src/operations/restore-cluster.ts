// Restores the users, the settings, the files and the accounting history of a lost cluster in a new one.

import { sharedFolder, storageInUse, storagePackages } from '../model/home.ts';
import { accountingMemberIn } from '../model/slurm.ts';
import { backupMember } from './backup-member.ts';
import type { OperationContext, Sequence } from './operation.ts';
import { progressOf, StepFailure } from './operation.ts';

function stateIn(context: OperationContext, backup: string): Promise<string> {
  const { runner, version } = backupMember(context);
  return context.ask(runner, 'backup.state', { version, backup });
}

export const restoreCluster: Sequence<'restore'> = {
  kind: 'restore',
  service: 'backup',
  steps: [
    {
      name: 'storage',
      async run({ view, addPackage, pending }, { spec }) {
        const canStore = view().nodes.some(({ capabilities }) => capabilities.includes('home-storage'));
        if (spec.hasHomes && !canStore && storageInUse(view()) === 'none')
          for (const name of storagePackages) await addPackage(name);
        return pending('packages');
      },
    },
    {
      name: 'settings',
      async run(context, { spec }) {
        await context.restoreState(await stateIn(context, spec.backup));
      },
    },
    { name: 'mount', run: async ({ pending }) => pending('home') },
    {
      // The members create no home folder before this step has ended (controllers/homes/entries.ts).
      name: 'files',
      limitMs: Number.POSITIVE_INFINITY,
      async run(context, { id, spec: { backup, hasHomes } }) {
        if (!hasHomes) return undefined;
        if (storageInUse(context.view()) === 'none')
          throw new StepFailure(
            'not-restored',
            'the files need a shared storage: run "clusterctl home set", and repeat the restore',
          );
        const { runner, version } = backupMember(context);
        const what = { path: sharedFolder, to: '', backup, overwrite: false, dryRun: false };
        const request = { ...what, version, operation: id, uid: 0, isNewCluster: true };
        return progressOf(await context.poll(runner, 'backup.restore', request));
      },
    },
    { name: 'accounts', run: async ({ pending }) => pending('users') },
    { name: 'packages', run: async ({ pending }) => pending('packages') },
    {
      // Some settings, such as those of Kubernetes, need the packages that were just restored. The others may have been changed on purpose
      // while the files were restored.
      name: 'other-settings',
      async run(context, { id, spec }) {
        const left = await context.restoreState(await stateIn(context, spec.backup), id);
        if (left.length > 0) throw new StepFailure('not-restored', left.join('; '));
      },
    },
    {
      name: 'accounting',
      async run(context, { spec: { backup } }) {
        const holder = accountingMemberIn(context.view());
        if (!holder) return undefined;
        const isReady = holder.reports.some(({ role, state }) => role === 'accounting' && state === 'ready');
        if (!isReady) return `waiting for the accounting on ${holder.name}`;
        const { runner, version } = backupMember(context);
        if (await context.ask(runner, 'backup.extractAccounts', { version, backup }))
          await context.poll(holder, 'slurm.restoreAccounts', {
            from: { id: runner.id, address: runner.address },
          });
        return undefined;
      },
    },
    {
      // This comes last, because a backup that is the cluster's own no longer restores the settings.
      name: 'old-backups',
      run: async (context, { spec }) =>
        context.inheritBackups(spec.cluster, await stateIn(context, spec.backup)),
    },
  ],
};
