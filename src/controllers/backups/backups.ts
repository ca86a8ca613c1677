// The backup controller: one member saves the shared folders and the cluster state with restic every night.

import { Backoff } from '../../host/backoff.ts';
import { sizeOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { endTasks } from '../../host/tasks.ts';
import { waitUntil } from '../../host/wait-until.ts';
import {
  automaticFolder,
  automaticSecret,
  holderIn,
  isAutomatic,
  privateRestic,
  runnerIn,
  service,
  settingsIn,
} from '../../model/backup.ts';
import { isHolderLost } from '../../model/backup-place.ts';
import { isHere } from '../../model/drains.ts';
import { oneLine } from '../../model/one-line.ts';
import { newProblem, type Problem } from '../../model/problems/catalogue.ts';
import { withProblems } from '../../model/report.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { automaticRequests, hasRepository, sweeperGroup } from './automatic.ts';
import { restoreRequests } from './restores.ts';
import { Runner, type RunnerParts } from './runner.ts';
import { isBackupDue, summaryOf } from './schedule.ts';
import { settingsValidator } from './settings-check.ts';
import { isOnSystemDisk } from './target.ts';

type Parts = RunnerParts & Pick<Context, 'view' | 'startBackup' | 'catchUp'>;

const isRunning = ({ operations }: ClusterView, ...kinds: readonly string[]) =>
  operations.some(({ kind, outcome }) => outcome === 'running' && kinds.includes(kind));

/** The member that starts the backups, and reports on them. */
function starterIn(view: ClusterView): ViewNode | undefined {
  if (settingsIn(view).repository === '' && !isAutomatic(view)) return undefined;
  return runnerIn(view) ?? view.nodes.find(isHere);
}

/** Why no backup can start; undefined if one can. */
function obstacleIn(view: ClusterView, isDue: boolean): Problem | undefined {
  if (isAutomatic(view) && isHolderLost(view)) {
    const hasRestic = view.nodes.some(({ capabilities }) => capabilities.includes('restic'));
    return isDue && !hasRestic ? newProblem('backup-impossible') : undefined;
  }
  if (runnerIn(view)) return undefined;
  const member = isAutomatic(view) ? holderIn(view)?.name : settingsIn(view).member;
  return member ? newProblem('backup-offline', { member }) : newProblem('backup-nowhere');
}

function nightlyGroup(parts: Parts): RoleGroup {
  const starts = new Backoff(30_000, 3_600_000);
  let watchedSinceMs: number | undefined;
  return {
    name: 'nightly',
    async pass(host, view) {
      watchedSinceMs = isAutomatic(view) ? (watchedSinceMs ?? view.nowMs) : undefined;
      if (starterIn(view)?.id !== view.self.id) return [];
      const isHolder = isAutomatic(view) && holderIn(view)?.id === view.self.id;
      const isDue = isBackupDue(view, {
        watchedMs: view.nowMs - (watchedSinceMs ?? view.nowMs),
        isEmpty: isHolder && !(await hasRepository(host, view)),
      });
      const obstacle = obstacleIn(view, isDue);
      // A cluster that is being restored has only half of its files.
      const isWanted =
        isDue && !obstacle && !isRunning(view, 'backup', 'check-backup', 'restore', 'move-storage');
      const hasWrongClock = isWanted && (await parts.trustedMs(host)) === undefined;
      if (isWanted && !hasWrongClock && starts.tryNow(view.nowMs)) await parts.startBackup();
      const { problems, detail } = summaryOf(view);
      const report = {
        ...readyReport(service, 'nightly'),
        detail: oneLine(isRunning(view, 'backup') ? `${detail}; a backup is running` : detail),
      };
      return [
        withProblems(
          report,
          obstacle,
          ...problems,
          hasWrongClock ? newProblem('backup-clock', { member: view.self.name }) : undefined,
        ),
      ];
    },
  };
}

export function backupsController(parts: Parts) {
  const runner = new Runner(parts);
  const viewAt = async (host: Host, version: number) => {
    const hasArrived = async () => ((await parts.view()).settings[service]?.version ?? 0) >= version;
    await waitUntil(host, { timeoutMs: 30_000, pollMs: 200 }, hasArrived);
    return await parts.view();
  };
  return {
    name: service,
    settings: settingsValidator(parts),
    boundSecrets: [automaticSecret],
    capabilities: async host =>
      (await host.which('restic')) || (await sizeOf(host, privateRestic)) > 0 ? ['restic'] : [],
    async withdraw(host) {
      await endTasks(host);
      // Backups that have moved are gone by now. These may be all that is left of the files.
      const hasBackups = (await host.listFolder(automaticFolder)).length > 0;
      return hasBackups ? `the automatic backups stay in ${automaticFolder}` : undefined;
    },
    requests: {
      ...restoreRequests(viewAt),
      ...automaticRequests(parts.view),
      'backup.isOnSystemDisk': (host, { path }) => isOnSystemDisk(host, path),
      'backup.save': async (host, request) => runner.save(host, await viewAt(host, request.version), request),
      'backup.check': async (host, request) =>
        runner.check(host, await viewAt(host, request.version), request),
      'backup.prune': async (host, request) =>
        runner.prune(host, await viewAt(host, request.version), request),
      'backup.stop': async (host, request) => runner.stop(host, await viewAt(host, request.version), request),
      'backup.status': async (host, { version }) => runner.status(host, await viewAt(host, version)),
    },
    roleGroups: [nightlyGroup(parts), sweeperGroup(parts)],
  } satisfies Controller;
}
