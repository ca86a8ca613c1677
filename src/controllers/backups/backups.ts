// The backup controller: one member saves the shared folders and the cluster state with restic every night.

import { randomBytes } from 'node:crypto';
import { Backoff } from '../../host/backoff.ts';
import { sizeOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { endTasks } from '../../host/tasks.ts';
import { waitUntil } from '../../host/wait-until.ts';
import {
  privateRestic,
  recordOf,
  runnerIn,
  secretKeys,
  secretOf,
  service,
  settingsFrom,
  settingsIn,
  standingFailure,
} from '../../model/backup.ts';
import { isHere } from '../../model/drains.ts';
import { oneLine } from '../../model/one-line.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import { withProblems } from '../../model/report.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, RoleGroup, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { restoreRequests } from './restores.ts';
import { Runner, type RunnerParts } from './runner.ts';
import { isDue, summaryOf } from './schedule.ts';
import { targetProblem } from './target.ts';

type Parts = RunnerParts & Pick<Context, 'view' | 'startBackup'>;

const isRunning = ({ operations }: ClusterView, ...kinds: readonly string[]) =>
  operations.some(({ kind, outcome }) => outcome === 'running' && kinds.includes(kind));

function nightlyGroup(parts: Parts): RoleGroup {
  const starts = new Backoff(30_000, 3_600_000);
  return {
    name: 'nightly',
    async pass(host, view) {
      const settings = settingsIn(view);
      const runner = runnerIn(view);
      if (settings.repository === '' || (runner ?? view.nodes.find(isHere))?.id !== view.self.id) return [];
      const times = {
        doneAtMs: recordOf(view, 'done')?.atMs,
        failedAtMs: standingFailure(view, 'failed', 'done')?.atMs,
      };
      // A cluster that is being restored has only half of its files.
      const isWanted =
        runner &&
        !isRunning(view, 'backup', 'check-backup', 'restore', 'move-storage') &&
        isDue(settings, times, view.wallMs);
      const hasWrongClock = isWanted && (await parts.trustedMs(host)) === undefined;
      if (isWanted && !hasWrongClock && starts.tryNow(view.nowMs)) await parts.startBackup();
      const { problems, detail } = summaryOf(view);
      const offline = settings.member
        ? newProblem('backup-offline', { member: settings.member })
        : newProblem('backup-nowhere');
      const report = {
        ...readyReport(service, 'nightly'),
        detail: oneLine(isRunning(view, 'backup') ? `${detail}; a backup is running` : detail),
      };
      return [
        withProblems(
          report,
          runner ? undefined : offline,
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
    settings: settingsValidator,
    capabilities: async host =>
      (await host.which('restic')) || (await sizeOf(host, privateRestic)) > 0 ? ['restic'] : [],
    withdraw: host => endTasks(host).then(() => undefined),
    requests: {
      ...restoreRequests(viewAt),
      'backup.save': async (host, request) => runner.save(host, await viewAt(host, request.version), request),
      'backup.check': async (host, request) =>
        runner.check(host, await viewAt(host, request.version), request),
      'backup.prune': async (host, request) =>
        runner.prune(host, await viewAt(host, request.version), request),
      'backup.stop': async (host, request) => runner.stop(host, await viewAt(host, request.version), request),
      'backup.status': async (host, { version }) => runner.status(host, await viewAt(host, version)),
    },
    roleGroups: [nightlyGroup(parts)],
  } satisfies Controller;
}

export const settingsValidator: SettingsValidator = {
  async validate(host, view, wanted, context) {
    const before = settingsIn(view);
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const { repository, at } = after;
    const usual = repository === before.repository ? before.member : view.self.name;
    const member = after.member || (repository.startsWith('/') ? usual : '');
    const isNew = repository !== '' && repository !== before.repository && !context?.isRestored;
    if (isNew && context?.storage === 'none')
      return { refused: problemText('backup-not-shared'), path: ['repository'] };
    const problem = isNew && member === view.self.name ? await targetProblem(host, repository) : undefined;
    if (problem !== undefined) return { refused: problem, path: ['repository'] };
    const hasRestic = view.nodes.some(({ capabilities }) => capabilities.includes('restic'));
    if (isNew && !hasRestic && !context?.packages.includes('restic'))
      return { refused: problemText('restic-missing'), path: ['repository'] };
    const password = secretOf(view, 'password');
    const createsPassword =
      repository !== '' && password === '' && !context?.isRestored && after.password === undefined;
    if (createsPassword) after.password = randomBytes(24).toString('base64url');
    const storing = (key: string) =>
      key === 'password' && createsPassword ? problemText('password-created') : `store the ${key}`;
    const isMoved = repository !== before.repository || member !== before.member;
    const given = secretKeys.filter(key => after[key] !== undefined && after[key] !== secretOf(view, key));
    const place =
      repository === ''
        ? 'make no more backups'
        : `back up to ${repository}${member && ` on ${member}`} every day at ${at}`;
    return {
      settings: {
        repository,
        member,
        at,
        sinceMs: isMoved ? Math.round(view.wallMs) : before.sinceMs,
        restoredFrom: before.restoredFrom,
      },
      secrets: Object.fromEntries(given.map(key => [`${service}/${key}`, after[key] ?? ''])),
      changes: [...(isMoved || at !== before.at ? [place] : []), ...given.map(storing)],
      disruptions: [
        ...(repository === '' && before.repository !== '' ? ['make no more backups'] : []),
        ...(password !== '' && given.includes('password') ? [problemText('password-replaced')] : []),
      ],
    };
  },
};
