// Makes this member the one that has the automatic backup. It is the first thing that a backup does on a member that does not have it yet.
import type { Host } from '../../host/host.ts';
import { SerialQueue } from '../../host/serial.ts';
import {
  automaticFolder,
  holderIn,
  passwordIn,
  placeIn,
  placeKey,
  recordOf,
  service,
} from '../../model/backup.ts';
import { isHolderLost } from '../../model/backup-place.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { fetchRepository, hasRepository } from './automatic.ts';

type Parts = Pick<Context, 'record' | 'counterparts' | 'nowMs'>;

/** The copy goes on only while the leader asks, so it ends with its operation. */
const sliceMs = 10_000;

export class Arrival {
  readonly #parts: Parts;
  readonly #queue = new SerialQueue();
  #copy: { operation: number; steps: AsyncGenerator<string, boolean>; isComplete?: boolean } | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Resolves with the progress, and with undefined once the backup can be made here. @throws Error */
  advance(host: Host, view: ClusterView, operation: number): Promise<string | undefined> {
    return this.#queue.run(async () => {
      if (passwordIn(view) === '') return 'waiting for the password';
      await host.ensureFolder(automaticFolder, { mode: 0o700 });
      const place = placeIn(view);
      const isHolder = place?.holder === view.self.id;
      // The earlier backups are gone if they have given their room to the shared folders, and the cluster must learn that.
      if (isHolder && (!recordOf(view, 'done') || (await hasRepository(host, view)))) return undefined;
      const holder = isHolder || isHolderLost(view) ? undefined : holderIn(view);
      if (holder && this.#copy?.operation !== operation)
        this.#copy = { operation, steps: fetchRepository(host, view, holder, this.#parts.counterparts) };
      const progress = holder && (await this.#copyMore());
      if (progress) return progress;
      const from = holder && this.#copy?.isComplete ? holder : undefined;
      const start = place ? 'begins again, without the earlier ones, on' : 'begins on';
      const stay = (await hasRepository(host, view)) ? 'continues on' : start;
      const news = from ? `has moved from ${from.name} to` : stay;
      await this.#parts.record([
        {
          key: placeKey,
          event: `${service}.placed`,
          message: `operation ${operation}: the automatic backup ${news} ${view.self.name}`,
          fields: {
            holder: view.self.id,
            from: from?.id ?? '',
            sinceMs: from && place ? place.sinceMs : Math.round(view.wallMs),
          },
        },
      ]);
      return 'saving its place';
    });
  }

  /** Resolves with the progress, and with undefined at the end. */
  async #copyMore(): Promise<string | undefined> {
    const copy = this.#copy;
    const endMs = this.#parts.nowMs() + sliceMs;
    while (copy && copy.isComplete === undefined) {
      const { done, value } = await copy.steps.next().catch(error => {
        this.#copy = undefined;
        throw error;
      });
      if (done) copy.isComplete = value;
      else if (this.#parts.nowMs() >= endMs) return value;
    }
    return undefined;
  }
}
