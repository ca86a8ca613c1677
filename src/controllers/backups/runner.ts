// The steps of a backup (src/operations/backup.ts) on the member that makes it. Each is a task, and its result goes into the cluster state.
import { dirname } from 'node:path';
import { automaticRepository } from '../../host/automatic-backup.ts';
import { textOrEmpty } from '../../host/file-text.ts';
import { sharedIn } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { fromPieces } from '../../host/pieces.ts';
import { Task } from '../../host/tasks.ts';
import { readyServers } from '../../integrations/k3s/view.ts';
import {
  accountsInBackup,
  isAutomatic,
  objectsInBackup,
  passwordIn,
  type RecordKey,
  recordOf,
  secretOf,
  settingsIn,
  sinceMsIn,
  type TaskStatus,
} from '../../model/backup.ts';
import {
  settingsIn as homeSettingsIn,
  probeFolder,
  sharedFolder,
  sharedMark,
  stagingFolder,
  storageInUse,
} from '../../model/home.ts';
import { oneLine } from '../../model/one-line.ts';
import { runningOperations } from '../../model/operations.ts';
import { problemText, sentenceOf } from '../../model/problems/catalogue.ts';
import type { RequestOf } from '../../model/requests.ts';
import { messageOf } from '../../model/service-error.ts';
import { accountingMemberIn } from '../../model/slurm.ts';
import { type Repository, type Shared, snapshotTop } from '../../model/tasks.ts';
import { sizeText } from '../../model/text.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { Arrival } from './arrival.ts';
import { boundOn, clearRemains } from './automatic.ts';
import { checkFailure, cutProblem, isCheckDue } from './schedule.ts';
import { targetProblem } from './target.ts';

export type RunnerParts = Pick<Context, 'record' | 'stateBackup' | 'counterparts' | 'trustedMs' | 'nowMs'>;

/** A request to a member ends after 150 s. */
const dumpTimeoutMs = 100_000;
const sampleFolder = '/var/cache/clusteros-restic/sample';
const skipped = [
  sharedMark,
  ...[probeFolder, stagingFolder].map(each => each.slice(sharedFolder.length + 1)),
  '.moved-*',
  // A file server shows its own snapshots here.
  '.snapshot',
  '.zfs',
];
const done: TaskStatus = { state: 'done', text: '' };

/** @throws Error if the repository must not be used */
export async function repositoryOf(host: Host, view: ClusterView): Promise<Repository> {
  const address = isAutomatic(view) ? automaticRepository(view) : settingsIn(view).repository;
  const password = passwordIn(view);
  const problem = await targetProblem(host, address);
  if (password === '') throw new Error(problemText('password-missing'));
  if (problem !== undefined) throw new Error(problem);
  return { address, password, environment: secretOf(view, 'environment'), sshKey: secretOf(view, 'sshKey') };
}

/** @throws Error */
function sourceIn(view: ClusterView): Shared {
  if (storageInUse(view) === 'none') throw new Error(problemText('backup-not-shared'));
  if (homeSettingsIn(view).move?.stage === 'copying')
    throw new Error('the files are moving to another storage');
  return sharedIn(view);
}

const orFailure = <Status>(status: Promise<Status>) =>
  status.catch(error => ({ state: 'failed' as const, text: oneLine(messageOf(error)), result: undefined }));

async function saveDump(host: Host, file: string, content: Uint8Array): Promise<void> {
  await host.ensureFolder(dirname(file), { mode: 0o700 });
  await host.writeFile(file, content, { mode: 0o600, isVolatile: true });
}

export const restoreTask = (host: Host, uid: number) => new Task(host, 'restore', `restore-${uid}`);

export class Runner {
  readonly #parts: RunnerParts;
  readonly #arrival: Arrival;

  constructor(parts: RunnerParts) {
    this.#parts = parts;
    this.#arrival = new Arrival(parts);
  }

  async save(
    host: Host,
    view: ClusterView,
    { operation, creates }: RequestOf<'backup.save'>,
  ): Promise<TaskStatus> {
    try {
      const progress = isAutomatic(view) ? await this.#arrival.advance(host, view, operation) : undefined;
      if (progress !== undefined) return { state: 'running', text: progress };
    } catch (error) {
      return await this.#record(view, operation, 'failed', oneLine(messageOf(error)));
    }
    const task = new Task(host, 'backup');
    const noteFile = `${task.folder}/omitted`;
    const input = async () => {
      const repository = await repositoryOf(host, view);
      const source = sourceIn(view);
      await clearRemains(host, view);
      const top = `${task.folder}/${snapshotTop}`;
      const lacking = await Promise.all([
        this.#fetchAccounts(host, view, top + accountsInBackup),
        this.#fetchObjects(host, view, top + objectsInBackup),
      ]);
      await host.writeFile(noteFile, lacking.filter(Boolean).join(', and '), {
        mode: 0o600,
        isVolatile: true,
      });
      return {
        repository,
        cluster: view.clusterId,
        // The automatic backup may have given its room to the shared folders.
        creates: creates || isAutomatic(view),
        bound: await boundOn(host, view),
        source,
        skipped,
        state: await this.#parts.stateBackup(),
      };
    };
    const { state, text, result } = await orFailure(task.ensure(String(operation), input));
    if (state === 'running') return { state, text };
    if (!result) return await this.#record(view, operation, 'failed', text);
    const [first] = result.omitted;
    const more = result.omitted.length > 1 ? ' and other files' : '';
    const files =
      first &&
      `${JSON.stringify(first.slice(0, 120))}${more}, which would take too long to read (sparse, or nested too deeply)`;
    const omitted = [files, await textOrEmpty(host, noteFile)].filter(Boolean).join(', and ');
    const summary = `backup ${result.backup} has ${result.files} files (${sizeText(result.bytes)})`;
    const { cutoff } = result;
    const lacking = {
      omitted: oneLine(omitted),
      ...(cutoff && { cutFiles: cutoff.files, cutBytes: cutoff.bytes, fileBytesMax: cutoff.fileBytesMax }),
    };
    return await this.#record(view, operation, 'done', summary, lacking);
  }

  async check(
    host: Host,
    view: ClusterView,
    { operation, ifDue, readsAll }: RequestOf<'backup.check'>,
  ): Promise<TaskStatus> {
    const task = new Task(host, 'check');
    if (ifDue && !isCheckDue(view) && (await task.id()) !== String(operation)) return done;
    const input = async () => ({
      repository: await repositoryOf(host, view),
      cluster: view.clusterId,
      // Another random part could miss the damage.
      readsAll: readsAll || checkFailure(view) !== undefined,
      scratch: sampleFolder,
    });
    const { state, text, result } = await orFailure(task.ensure(String(operation), input));
    if (state === 'running') return { state, text };
    if (!result) return await this.#record(view, operation, 'check-failed', text);
    return await this.#record(view, operation, 'checked', `restored a sample of ${result.files} files`);
  }

  async prune(host: Host, view: ClusterView, { operation }: RequestOf<'backup.prune'>): Promise<TaskStatus> {
    const task = new Task(host, 'prune');
    const nowMs = (await task.id()) === String(operation) ? 0 : await this.#parts.trustedMs(host);
    // The old backups can wait for another night.
    if (nowMs === undefined) return done;
    const input = async () => ({
      repository: await repositoryOf(host, view),
      cluster: view.clusterId,
      shared: sharedIn(view),
      nowMs: Math.round(nowMs),
      bound: await boundOn(host, view),
      restoring: [...runningOperations(view, 'restore-files'), ...runningOperations(view, 'restore')].map(
        ({ token }) => token,
      ),
    });
    const { state, text } = await orFailure(task.ensure(String(operation), input));
    if (state === 'running' || state === 'done') return { state, text };
    return await this.#record(
      view,
      operation,
      'failed',
      `it is saved, but the old backups could not be deleted: ${text}`,
    );
  }

  async stop(
    host: Host,
    view: ClusterView,
    { operation, uid, failure }: RequestOf<'backup.stop'>,
  ): Promise<void> {
    const tasks = [
      ...(['backup', 'check', 'prune'] as const).map(kind => new Task(host, kind)),
      restoreTask(host, uid),
    ];
    for (const task of tasks) await task.stop(String(operation));
    if (failure && (await this.#record(view, operation, 'failed', failure)).state === 'running')
      throw new Error('cannot record the result');
  }

  /** The progress of the step that is running, or else the latest results. */
  async status(host: Host, view: ClusterView): Promise<TaskStatus> {
    for (const kind of ['backup', 'check', 'prune'] as const) {
      const { state, text } = await new Task(host, kind).status();
      if (state === 'running') return { state, text };
    }
    const { text = '', omitted = '' } = recordOf(view, 'done')?.fields ?? {};
    const cut = cutProblem(view);
    const summary = omitted === '' ? String(text) : `${text}, but lacks ${omitted}`;
    return { state: 'done', text: cut ? `${summary}; ${sentenceOf(cut)}` : summary };
  }

  /** Resolves with what the backup will lack; empty if nothing. The files matter more than the history, so a failure stops nothing. */
  async #fetchAccounts(host: Host, view: ClusterView, file: string): Promise<string> {
    const holder = accountingMemberIn(view);
    if (!holder) return '';
    try {
      const ask = (offset: number) =>
        this.#parts.counterparts.ask(holder, 'slurm.accounts', { offset }, dumpTimeoutMs);
      const isCurrent = await this.#parts.counterparts.ask(holder, 'slurm.dumpAccounts', null, dumpTimeoutMs);
      await saveDump(host, file, await fromPieces(ask));
      // An earlier dump is better than none.
      return isCurrent
        ? ''
        : 'the latest accounting history (the database could not be dumped, so it has an earlier dump)';
    } catch (error) {
      return `the latest accounting history (${messageOf(error)})`;
    }
  }

  /** Like {@link #fetchAccounts}, for the objects of Kubernetes. */
  async #fetchObjects(host: Host, view: ClusterView, file: string): Promise<string> {
    if (!view.assignments.some(each => each.service === 'k3s')) return '';
    const { counterparts } = this.#parts;
    const [server] = readyServers(view);
    try {
      const omitted = server && (await counterparts.ask(server, 'k3s.exportObjects', null, dumpTimeoutMs));
      if (!server || omitted === undefined) throw new Error('no server has exported them');
      await saveDump(
        host,
        file,
        await fromPieces(offset => counterparts.ask(server, 'k3s.objects', { offset }, dumpTimeoutMs)),
      );
      return omitted;
    } catch (error) {
      return `the latest Kubernetes objects (${messageOf(error)})`;
    }
  }

  /** The step ends only once its result is in the cluster state. */
  async #record(
    view: ClusterView,
    operation: number,
    key: RecordKey,
    text: string,
    lacking: { readonly omitted: string } = { omitted: '' },
  ): Promise<TaskStatus> {
    const { omitted } = lacking;
    const why = text || 'it was interrupted';
    const message = `operation ${operation}: ${why}${omitted && `, but lacks ${omitted}`}`;
    const fields = { text: why, ...lacking, sinceMs: sinceMsIn(view) };
    if (!(await this.#parts.record([{ key, event: `backup.${key}`, message, fields }])))
      return { state: 'running', text: 'saving the result' };
    return { state: key.endsWith('failed') ? 'failed' : 'done', text: why };
  }
}
