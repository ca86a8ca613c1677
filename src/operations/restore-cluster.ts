// Restores the users, the settings, the files, the accounting history and the Kubernetes objects of a lost cluster in a new one.

import { runnerAwayMs, runnerIn } from '../model/backup.ts';
import type { Section } from '../model/config.ts';
import { isHere } from '../model/drains.ts';
import { sharedFolder, storageInUse, storagePackages } from '../model/home.ts';
import { keeperReport } from '../model/namespaces.ts';
import { problemText } from '../model/problems/catalogue.ts';
import { accountingMemberIn } from '../model/slurm.ts';
import { backupMember, stopTasks, taskLimitMs } from './backup-member.ts';
import type { OperationContext, OperationStepOf, Sequence } from './operation.ts';
import { hourMs, progressOf, StepFailure } from './operation.ts';

function stateIn(context: OperationContext, backup: string): Promise<string> {
  const { runner, version } = backupMember(context);
  return context.ask(runner, 'backup.state', { version, backup });
}

const limitMs = hourMs;
/** How long a member may take to report the software that it has just installed. */
const detectionMs = 60_000;

/** A step that ends when every member uses a section of the configuration. One that is away catches up when it returns. */
const untilUsed = (name: string, section: Section): OperationStepOf<'restore'> => ({
  name,
  limitMs,
  answers: {
    absenceMs: runnerAwayMs,
    ifAbsent: 'skip',
    lacking({ pending }, _operation, member) {
      const detail = pending(section, member);
      return detail === '' ? 'waiting for its report' : detail;
    },
  },
});

export const restoreCluster: Sequence<'restore'> = {
  kind: 'restore',
  service: 'backup',
  steps: [
    {
      name: 'storage',
      limitMs,
      async run({ view, addPackage }, { spec }) {
        const canStore = view().nodes.some(({ capabilities }) => capabilities.includes('home-storage'));
        if (spec.hasHomes && !canStore && storageInUse(view()) === 'none')
          for (const name of storagePackages) await addPackage(name);
      },
    },
    untilUsed('install', 'packages'),
    {
      name: 'settings',
      limitMs,
      async run(context, { spec }) {
        await context.restoreState(await stateIn(context, spec.backup), spec.reinstate);
      },
    },
    untilUsed('mount', 'home'),
    {
      // The members create no home folder before this step has ended (controllers/homes/entries.ts).
      name: 'files',
      limitMs: taskLimitMs,
      async run(context, { id, spec: { backup, hasHomes } }) {
        if (!hasHomes) return undefined;
        if (storageInUse(context.view()) === 'none')
          throw new StepFailure('not-restored', problemText('restore-needs-storage'));
        const { runner, version } = backupMember(context);
        const what = { path: sharedFolder, to: '', backup, overwrite: false, dryRun: false };
        const request = { ...what, version, operation: id, uid: 0, isNewCluster: true };
        return progressOf(await context.poll(runner, 'backup.restore', request));
      },
    },
    untilUsed('accounts', 'users'),
    untilUsed('packages', 'packages'),
    {
      // Some settings, such as those of Kubernetes, need the packages that were just restored. The others may have been changed on purpose
      // while the files were restored.
      name: 'other-settings',
      limitMs,
      async run(context, { id, spec }) {
        const left = await context.restoreState(await stateIn(context, spec.backup), spec.reinstate, id);
        if (left.length > 0) throw new StepFailure('not-restored', left.join('; '));
      },
    },
    {
      name: 'accounting',
      limitMs,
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
      // This comes after the settings, because a backup that is the cluster's own no longer restores the settings.
      name: 'old-backups',
      limitMs,
      run: async (context, { spec }) =>
        context.inheritBackups(spec.cluster, await stateIn(context, spec.backup)),
    },
    {
      // This comes last, so that an object which Kubernetes refuses keeps nothing else from being restored.
      name: 'kubernetes',
      limitMs,
      async run(context, { id: operation, spec: { backup } }, waitedMs) {
        const { nodes } = context.view();
        const { runner, version } = backupMember(context);
        // No pod may start before the rules for its namespace apply.
        const keeper = nodes.find(each => isHere(each) && keeperReport(each)?.state === 'ready');
        const from = { id: runner.id, address: runner.address };
        if (keeper)
          return progressOf(
            await context.poll(keeper, 'k3s.restoreObjects', { operation, from, version, backup }),
          );
        if (nodes.some(({ capabilities }) => capabilities.includes('k3s-node')))
          return 'waiting for Kubernetes';
        if (!(await context.ask(runner, 'backup.extractObjects', { version, backup }))) return undefined;
        if (waitedMs < detectionMs) return 'waiting for k3s to be installed';
        throw new StepFailure('not-restored', problemText('restore-needs-k3s'));
      },
    },
  ],
  undo: (context, operation) =>
    stopTasks(context, { ...operation, node: runnerIn(context.view())?.id ?? '' }),
};

export const restoreKubernetes: Sequence<'restore'> = {
  ...restoreCluster,
  steps: restoreCluster.steps.slice(-1),
};
