// Moves files into the shared folders: those that this member had on its own disk, and, if
// the leader has chosen this member, those of the previous storage.
import { Backoff } from '../../host/backoff.ts';
import { sharedIn } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { Task } from '../../host/tasks.ts';
import { isHere } from '../../model/drains.ts';
import { formerFolder, mountReport, service, settingsIn } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import { type InputOf, pendingSuffix } from '../../model/tasks.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { mountableOf } from './mount.ts';

/** The folders of this member whose files have yet to move. */
export async function pendingFolders(host: Host): Promise<readonly string[]> {
  const names = await host.listFolder(formerFolder);
  return names.filter(name => name.endsWith(pendingSuffix)).map(name => `${formerFolder}/${name}`);
}

type Progress = Pick<ServiceReport, 'state' | 'reason' | 'detail'>;
const busy = (detail: string): Progress => ({ state: 'starting', reason: '', detail });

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
    const { move, storage } = settingsIn(view) ?? {};
    const { version = 0 } = view.settings[service] ?? {};
    const isChosen = move?.stage === 'copying' && move.by === view.self.id && this.movedVersion !== version;
    const [source = '', attempt = '0'] = (await task.id())?.split('\n') ?? [];
    const status = source === '' ? undefined : await task.status();
    if (status?.state === 'running') return busy(`moving files, ${status.text}`);
    if (status?.result) await this.#announce(view, source, status.result);
    if (isChosen && source === String(version) && status?.state === 'done') this.movedVersion = version;
    const next = folder ?? (isChosen && this.movedVersion !== version ? String(version) : undefined);
    if (next === undefined) return undefined;
    if (next === source && status?.state === 'failed' && !this.#retries.tryNow(view.wallMs))
      return { state: 'ready', reason: 'move-failed', detail: `cannot move the files yet: ${status.text}` };
    const isSwitching =
      move &&
      view.nodes.some(
        each => isHere(each) && each.id !== view.self.id && mountReport(each)?.status?.storage !== storage,
      );
    if (isSwitching || !(await this.#hasTurn(view, folder !== undefined)))
      return busy('waiting to move files');
    const input = async (): Promise<InputOf<'move'>> => ({
      shared: sharedIn(view),
      source: folder ?? (await mountableOf(host, view, move?.from ?? '', false)),
    });
    await task.ensure(`${next}\n${Number(attempt) + 1}`, input);
    return busy('moving files');
  }

  /** Members take turns, because two renames onto one name would lose one of the files. */
  async #hasTurn(view: ClusterView, isLocal: boolean): Promise<boolean> {
    const earlier = view.nodes.filter(
      each => isHere(each) && each.id !== view.self.id && (!isLocal || each.id < view.self.id),
    );
    const answers = await Promise.all(
      earlier.map(each => this.#parts.counterparts.ask(each, 'home.hasFilesToMove', null)),
    );
    return answers.every(answer => answer === false);
  }

  async #announce(
    { self }: ClusterView,
    source: string,
    { conflicts, keptIn }: { conflicts: number; keptIn: string },
  ) {
    const both =
      conflicts === 0 ? '' : ` ${conflicts} files had another version, which is now NAME.conflict-N.`;
    const message = `${self.name} has moved files into /cluster.${both} The originals are in ${keptIn}, and can be deleted.`;
    await this.#parts.record([
      { key: `moved ${self.name} ${source}`, event: 'home.moved', message, fields: {} },
    ]);
  }
}
