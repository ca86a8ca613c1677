// Moves files into the shared folders: those that this member had on its own disk, and, if
// the leader has chosen this member, those of the previous storage.
import { Backoff } from '../../host/backoff.ts';
import { sharedIn } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { Task } from '../../host/tasks.ts';
import { formerFolder, mountReport, mountStatus, service, settingsIn } from '../../model/home.ts';
import { newProblem, problemText } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { faultOf } from '../../model/report.ts';
import { type InputOf, type OutputOf, pendingSuffix } from '../../model/tasks.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { mountableOf } from './mount.ts';

/** The folders of this member whose files have yet to move. */
export async function pendingFolders(host: Host): Promise<readonly string[]> {
  const names = await host.listFolder(formerFolder);
  return names.filter(name => name.endsWith(pendingSuffix)).map(name => `${formerFolder}/${name}`);
}

/** The ID of the task has what it moves: a folder, or the version of the settings that chose this member. */
async function attemptOf(task: Task<'move'>) {
  const id = await task.id();
  const [source = '', attempt = '0'] = id?.split('\n') ?? [];
  return { id, source, attempt: Number(attempt) };
}

const isOutdated = (source: string, { settings }: ClusterView) =>
  /^\d+$/.test(source) && Number(source) !== settings[service]?.version;

/** Whether this member still copies for a move that has been turned back. */
export async function isMovingForEarlier(host: Host, view: ClusterView): Promise<boolean> {
  const task = new Task(host, 'move');
  return isOutdated((await attemptOf(task)).source, view) && (await task.status()).state === 'running';
}

/** Ends that copy. It would take files out of the storage to which they are going back. @throws ServiceError */
export async function stopEarlierMove(host: Host, view: ClusterView): Promise<void> {
  const task = new Task(host, 'move');
  const { id, source } = await attemptOf(task);
  if (id && isOutdated(source, view)) await task.stop(id);
}

/** A member that has only just gone may still be moving files, or have the old storage mounted. */
const mayBeWorking = ({ awayMs }: ViewNode) => awayMs < 120_000;

type Progress = Pick<ServiceReport, 'state' | 'problems' | 'detail'> & { readonly failedMoves?: number };
const busy = (detail: string): Progress => ({ state: 'starting', detail });

export class Mover {
  readonly #parts: Pick<Context, 'counterparts' | 'record'>;
  readonly #retries = new Backoff(30_000, 3_600_000);
  /** The version of the settings for which the files of the previous storage have moved. */
  movedVersion: number | undefined;

  constructor(parts: Pick<Context, 'counterparts' | 'record'>) {
    this.#parts = parts;
  }

  /** Starts or follows the next move. /cluster must be ready. Resolves with undefined if this member has nothing to move. */
  async advance(host: Host, view: ClusterView): Promise<Progress | undefined> {
    const task = new Task(host, 'move');
    const [folder] = await pendingFolders(host);
    const { move, storage } = settingsIn(view);
    const { version = 0 } = view.settings[service] ?? {};
    const isChosen = move?.stage === 'copying' && move.by === view.self.id && this.movedVersion !== version;
    const { source, attempt } = await attemptOf(task);
    const status = source === '' ? undefined : await task.status();
    if (status?.state === 'running') return busy(`moving files, ${status.text}`);
    if (status?.result) await this.#announce(view, source, status.result);
    if (isChosen && source === String(version) && status?.state === 'done') this.movedVersion = version;
    const next = folder ?? (isChosen && this.movedVersion !== version ? String(version) : undefined);
    if (next === undefined) return undefined;
    if (next === source && status?.state === 'failed' && !this.#retries.tryNow(view.nowMs))
      return {
        state: 'ready',
        problems: [newProblem('move-failed', { cause: status.text })],
        detail: '',
        failedMoves: attempt,
      };
    const isSwitching =
      move &&
      view.nodes.some(
        each => mayBeWorking(each) && each.id !== view.self.id && mountStatus(each).storage !== storage,
      );
    if (isSwitching || !(await this.#hasTurn(view, folder !== undefined)))
      return busy('waiting to move files');
    const input = async (): Promise<InputOf<'move'>> => ({
      shared: sharedIn(view),
      source: folder ?? (await mountableOf(host, view, move?.from ?? '', false)),
    });
    await task.ensure(`${next}\n${next === source ? attempt + 1 : 1}`, input);
    return busy('moving files');
  }

  /** Members take turns, because two renames onto one name would lose one of the files. */
  async #hasTurn(view: ClusterView, isLocal: boolean): Promise<boolean> {
    const earlier = view.nodes.filter(
      each => mayBeWorking(each) && each.id !== view.self.id && (!isLocal || each.id < view.self.id),
    );
    const answers = await Promise.all(
      // One that keeps failing must not hold up the others.
      earlier.map(
        each =>
          faultOf(mountReport(each)) !== 'move-failed' &&
          this.#parts.counterparts.ask(each, 'home.hasFilesToMove', null),
      ),
    );
    return answers.every(answer => answer === false);
  }

  async #announce({ self }: ClusterView, source: string, { conflicts, keptIn, skipped }: OutputOf<'move'>) {
    const entries = skipped.map(({ area, entries, cause }) => `${entries} in ${area} (${cause})`).join(', ');
    const args = {
      member: self.name,
      conflicts:
        conflicts === 0 ? '' : `. ${conflicts} files had another version, which is now NAME.conflict-N`,
      folder: keptIn,
    };
    const text =
      entries === ''
        ? problemText('files-moved', args)
        : problemText('files-partly-moved', { ...args, entries });
    const message = `${text}.`;
    await this.#parts.record([
      { key: `moved ${self.name} ${source}`, event: 'home.moved', message, fields: {} },
    ]);
  }
}
