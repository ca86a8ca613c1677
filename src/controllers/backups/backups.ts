// The backup controller: one storage member saves the home folders and the cluster state with restic every night.

import { randomBytes } from 'node:crypto';
import { keepFiles } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { SerialQueue } from '../../host/serial.ts';
import { systemctl } from '../../host/systemd.ts';
import { waitUntil } from '../../host/wait-until.ts';
import { ask } from '../../integrations/apt/apt.ts';
import { answerOf, Task, topFolder, workFolder } from '../../integrations/restic/restic.ts';
import type { TaskStatus } from '../../model/backup.ts';
import {
  ageReport,
  candidatesIn,
  recordOf,
  runnerIn,
  secretKeys,
  secretOf,
  service,
  settingsFrom,
  settingsIn,
} from '../../model/backup.ts';
import { isHere } from '../../model/drains.ts';
import { copyHas, settingsIn as homeSettingsIn, storageMembers, storageReport } from '../../model/home.ts';
import type { RequestOf } from '../../model/requests.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import { signedText } from '../../model/signed-request.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, RoleGroup, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import type { Requester } from './restore.ts';
import { administrator, restoreTask, signerOf, snapshotsOf, startRestore } from './restore.ts';
import { isDue } from './schedule.ts';

type Parts = Pick<Context, 'view' | 'record' | 'stateBackup'>;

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
        storageMembers(view).every(each => isHere(each) && !copyHas(each, 'incomplete'));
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

export function backupsController(parts: Parts) {
  const nightly = new Nightly(parts);
  /** The users with a request in progress. Each request starts programs as root. */
  const waiting = new Set<number>();
  const signatures = new SerialQueue();
  const viewAt = async (host: Host, version: number) => {
    const hasArrived = async () => ((await parts.view()).settings[service]?.version ?? 0) >= version;
    await waitUntil(host, { timeoutMs: 30_000, pollMs: 200 }, hasArrived);
    return await parts.view();
  };
  async function forUser<Answer>(
    host: Host,
    { version, credential }: RequestOf<'backup.list'>,
    what: Parameters<typeof signedText>[0],
    answer: (view: ClusterView, who: Requester) => Promise<Answer>,
  ): Promise<Answer> {
    const view = await viewAt(host, version);
    const who =
      credential === ''
        ? administrator
        : await signatures.run(() => signerOf(host, view, credential, signedText(what)));
    if (who.uid !== administrator.uid && waiting.has(who.uid))
      throw new Error('another request of yours is still running: try again in a moment');
    waiting.add(who.uid);
    return await answer(view, who).finally(() => waiting.delete(who.uid));
  }
  const cleanUp = async (host: Host) => {
    if (!(await host.sizeOf(workFolder)) || !(await parts.view()).settings[service]) return;
    await systemctl(host, 'stop', 'clusteros-restic-*');
    await ask(host, 'rm', '-rf', '--one-file-system', workFolder);
  };
  return {
    name: service,
    settings: settingsValidator,
    capabilities: async host => ((await host.which('restic')) ? ['restic'] : []),
    withdraw: host => cleanUp(host).then(() => '', messageOf),
    requests: {
      'backup.start': async (host, { version, creates }) =>
        nightly.start(host, await viewAt(host, version), creates),
      'backup.status': async (host, { version }) => nightly.status(host, await viewAt(host, version)),
      'backup.state': async (host, { version, backup }) =>
        answerOf(host, await viewAt(host, version), 'state', backup),
      'backup.list': (host, request) => forUser(host, request, 'list', view => snapshotsOf(host, view)),
      'backup.restore': (host, request) =>
        forUser(host, request, request, (view, who) => startRestore(host, view, who, request)),
      'backup.restoreStatus': (host, request) =>
        forUser(host, request, 'status', (_view, who) => restoreTask(host, who).status()),
    },
    roleGroups: [nightly],
  } satisfies Controller;
}

export const settingsValidator: SettingsValidator = {
  async validate(_host, view, wanted, context) {
    const [before, after] = [settingsIn(view), settingsFrom(wanted)];
    if ('refused' in after) return after;
    const { repository, at } = after;
    const usual = repository === before.repository ? before.member : view.self.name;
    const member = after.member || (repository.startsWith('/') ? usual : '');
    const able = candidatesIn(view).map(({ name }) => name);
    // The file may be older than the machines.
    if (view.nodes.some(({ name }) => name === member) && !able.includes(member))
      return {
        refused: `${member} has no copy of the home folders: choose ${able.join(' or ')}`,
        path: ['member'],
      };
    const isNew = repository !== '' && repository !== before.repository && !context?.isRestored;
    const hasRestic = view.nodes.some(({ capabilities }) => capabilities.includes('restic'));
    if (isNew && !hasRestic && !context?.packages.includes('restic'))
      return { refused: 'no member has restic: add it to "packages"', path: ['repository'] };
    const password = secretOf(view, 'password');
    const createsPassword =
      repository !== '' && password === '' && !context?.isRestored && after.password === undefined;
    if (createsPassword) after.password = randomBytes(24).toString('base64url');
    const storing = (key: string) =>
      key === 'password' && createsPassword
        ? 'create a password: run "clusterctl backup password", and keep a copy outside the cluster'
        : `store the ${key}`;
    const isMoved = repository !== before.repository || member !== before.member;
    const given = secretKeys.filter(key => after[key] !== undefined && after[key] !== secretOf(view, key));
    const place =
      repository === ''
        ? 'make no more backups'
        : `back up to ${repository}${member && ` on ${member}`} every day at ${at}`;
    return {
      settings: { repository, member, at, sinceMs: isMoved ? Math.round(view.wallMs) : before.sinceMs },
      secrets: Object.fromEntries(given.map(key => [`${service}/${key}`, after[key] ?? ''])),
      changes: [...(isMoved || at !== before.at ? [place] : []), ...given.map(storing)],
      disruptions: [
        ...(repository === '' && before.repository !== '' ? ['make no more backups'] : []),
        ...(password !== '' && given.includes('password')
          ? [
              'forget the present password, which the earlier backups need. "clusterctl backup password" prints it',
            ]
          : []),
      ],
    };
  },
};
