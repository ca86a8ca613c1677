// The backup integration: one storage member saves the home folders and the cluster state with restic every night.

import { keepFiles } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { SerialQueue } from '../../host/serial.ts';
import { systemctl } from '../../host/systemd.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { ask } from '../../integrations/apt/apt.ts';
import { answerOf, Task, type TaskStatus, topFolder, workFolder } from '../../integrations/restic/restic.ts';
import {
  ageReport,
  candidatesIn,
  isDue,
  runnerIn,
  secretKeys,
  secretOf,
  service,
  settingsFrom,
  settingsIn,
} from '../../model/backup.ts';
import { isHere } from '../../model/drains.ts';
import {
  hasMark,
  settingsIn as homeSettingsIn,
  marks,
  storageMembers,
  storageReport,
} from '../../model/home.ts';
import { readable } from '../../model/schema.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Integration, RoleGroup, SettingsChecker } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { administrator, restoreAnswer, signedRequest } from './restore.ts';

type Parts = Pick<Context, 'view' | 'record' | 'stateBackup'>;

/** The latest success or failure with the present repository. */
const recordOf = (view: ClusterView, key: 'done' | 'failed') =>
  view.serviceRecords.find(
    each => each.service === service && each.key === key && each.fields.sinceMs === settingsIn(view).sinceMs,
  );

const hasHomes = (view: ClusterView) => homeSettingsIn(view)?.storage === 'replicated';

class Nightly implements RoleGroup {
  readonly name = 'nightly';
  readonly #parts: Parts;
  readonly #queue = new SerialQueue();
  #last: TaskStatus = { state: 'none', text: '', answer: '' };

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Starts a backup, unless one is running. Only an operator creates a repository: at night, a missing one means an unmounted disk. */
  start(host: Host, view: ClusterView, creates: boolean): Promise<void> {
    return this.#queue.run(async () => {
      const task = new Task(host, 'backup');
      if ((await task.status()).state === 'running') return;
      await host.ensureFolder(workFolder, { mode: 0o700 });
      await keepFiles(host, { [`${topFolder}/cluster.json`]: await this.#parts.stateBackup() }, 0o600);
      const own = storageMembers(view).find(({ id }) => id === view.self.id);
      // The member's own copy is much faster to read, but only the volume is right while the copies differ.
      const isComplete =
        own &&
        storageReport(own)?.state === 'ready' &&
        storageMembers(view).every(each => isHere(each) && !hasMark(each, marks.incomplete));
      const source = isComplete ? 'copy' : view.self.ip;
      await task.start(view, 'backup', view.clusterId, hasHomes(view) ? source : '', creates ? 'create' : '');
    });
  }

  /** Saves the result of a backup that has ended. Resolves with the status of the latest one. */
  status(host: Host, view: ClusterView): Promise<TaskStatus> {
    return this.#queue.run(async () => {
      const task = new Task(host, 'backup');
      const status = await task.status();
      if (status.state === 'none') return this.#last;
      const isOver = status.state !== 'running' && (await this.#save(view, status.state, status.text));
      if (isOver) await task.forget();
      this.#last = isOver ? status : { ...status, state: 'running' };
      return this.#last;
    });
  }

  #save(view: ClusterView, key: 'done' | 'failed', text: string): Promise<boolean> {
    const message = `backup ${key} at ${new Date(view.wallMs).toISOString()}: ${text}`;
    return this.#parts.record([
      { key, event: `backup.${key}`, message, fields: { text, sinceMs: settingsIn(view).sinceMs } },
    ]);
  }

  async pass(host: Host, before: ClusterView) {
    const settings = settingsIn(before);
    if (settings.repository === '') return [];
    const isRunning = (await this.status(host, before)).state === 'running';
    const view = await this.#parts.view();
    const runner = runnerIn(view);
    if ((runner ?? view.nodes.find(isHere))?.id !== view.self.id) return [];
    const [done, failed] = [recordOf(view, 'done'), recordOf(view, 'failed')];
    const times = { doneAtMs: done?.atMs ?? 0, failedAtMs: failed?.atMs ?? 0 };
    if (runner && !isRunning && isDue(settings, times, view.wallMs))
      await this.start(host, view, false).catch(error =>
        this.#save(view, 'failed', oneLine(messageOf(error))),
      );
    const { reason, detail } = ageReport(done?.atMs, settings.sinceMs, view.wallMs);
    const failure = times.failedAtMs > times.doneAtMs && `the backup failed: ${failed?.fields.text}`;
    const problem = runner
      ? failure
      : `${settings.member || 'every storage member'} is offline or has no copy`;
    const parts = [
      detail,
      !hasHomes(view) && 'it has only the settings, because the home folders are not replicated',
      isRunning && 'a backup is running',
      problem,
    ];
    return [
      {
        ...readyReport(service, this.name),
        reason: problem ? 'backup-failed' : reason,
        detail: oneLine(parts.filter(Boolean).join('; ')),
      },
    ];
  }
}

export function backupIntegration(parts: Parts): Integration {
  const nightly = new Nightly(parts);
  /** The users with a request in progress. Each request starts programs as root. */
  const waiting = new Set<number>();
  const signatures = new SerialQueue();
  const cleanUp = async (host: Host) => {
    if (!(await host.sizeOf(workFolder)) || !(await parts.view()).settings[service]) return;
    await systemctl(host, 'stop', 'clusteros-restic-*');
    await ask(host, 'rm', '-rf', '--one-file-system', workFolder);
  };
  return {
    name: service,
    keys: [],
    settings: settingsChecker,
    capabilities: async host => ((await host.which('restic')) ? ['restic'] : []),
    decide: () => [],
    withdraw: host => cleanUp(host).then(() => '', messageOf),
    commands: {
      openVerbs: ['signed'],
      callees(view, verb, argument) {
        const runner = settingsIn(view).repository === '' ? undefined : runnerIn(view);
        const nodes = verb === 'password' ? [view.self] : runner ? [runner] : [];
        return {
          nodes: nodes.map(({ id }) => id),
          question: `${verb} ${view.settings[service]?.version ?? 0} ${argument}`,
        };
      },
      idleReason: view =>
        settingsIn(view).repository === '' ? 'run "clusterctl home backup set" as root' : '',
    },
    async answer(host, question) {
      const [, verb, version, argument = ''] = /^(\S+) (\d+) (.*)$/s.exec(question) ?? [];
      // The request may follow new settings at once.
      await waitUntil(
        host,
        { timeoutMs: 30_000, pollMs: 200 },
        async () => ((await parts.view()).settings[service]?.version ?? 0) >= Number(version),
      );
      const view = await parts.view();
      if (verb === 'password') return JSON.stringify(secretOf(view, 'password'));
      if (verb === 'start') return nightly.start(host, view, argument === 'create').then(() => '{}');
      if (verb === 'status') return JSON.stringify(await nightly.status(host, view));
      if (verb === 'state') return JSON.stringify(await answerOf(host, view, 'state', argument));
      if (verb !== 'signed' && verb !== 'request') throw new Error(`unknown request "${verb}"`);
      const [who, request] =
        verb === 'signed'
          ? await signatures.run(() => signedRequest(host, view, argument))
          : [administrator, argument];
      if (waiting.has(who.uid))
        throw new Error('another request of yours is still running: try again in a moment');
      waiting.add(who.uid);
      return restoreAnswer(host, view, who, request).finally(() => waiting.delete(who.uid));
    },
    roleGroups: [nightly],
  };
}

export const settingsChecker: SettingsChecker = {
  inForce: decided => readable(settingsFrom(decided?.settings)),
  async judge(_host, view, wanted) {
    const [before, after] = [settingsIn(view), settingsFrom(wanted)];
    if ('refused' in after) return after;
    const { repository, at } = after;
    const member = after.member || (repository.startsWith('/') ? view.self.name : '');
    const able = candidatesIn(view).map(({ name }) => name);
    if (member !== '' && !able.includes(member))
      return { refused: `${member} has no copy of the home folders: use --member with ${able.join(' or ')}` };
    const isMoved = repository !== before.repository || member !== before.member;
    const given = secretKeys.filter(key => after[key] !== undefined && after[key] !== secretOf(view, key));
    const place =
      repository === ''
        ? 'make no more backups'
        : `back up to ${repository}${member && ` on ${member}`} every day at ${at}`;
    return {
      settings: { repository, member, at, sinceMs: isMoved ? Math.round(view.wallMs) : before.sinceMs },
      secrets: Object.fromEntries(given.map(key => [`${service}/${key}`, after[key] ?? ''])),
      changes: [...(isMoved || at !== before.at ? [place] : []), ...given.map(key => `store the ${key}`)],
      harms: [],
    };
  },
};
