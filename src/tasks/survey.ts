// Counts files for a plan, before anything is changed. A search follows no link, and stops when its time is up.
import { statfsSync } from 'node:fs';
import { bytesOf } from '../host/raw-paths.ts';
import type { Amount } from '../model/file-plan.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { mountPrivately, stream, type Work } from './work.ts';

/** A path must fit into PATH_MAX together with the staging folder. */
const pathBytesMax = 3900;
const areasMax = 20;

/** Adds up files by a key. A file with several names takes its space once. */
export class Census {
  readonly amounts = new Map<string, Amount>();
  readonly #linked = new Set<string>();
  readonly #endMs: number;

  constructor(budgetS: number) {
    this.#endMs = performance.now() + 1000 * budgetS;
  }

  /**
   * A search that is cut off marks the amounts that it has added to as incomplete, and that of `ownKey`, even if it has found nothing.
   * @param search the arguments of find(1)
   * @param keyOf gets the raw path
   */
  async count(search: readonly string[], ownKey: string, keyOf = (_path: string) => ownKey): Promise<void> {
    const keys = new Set([ownKey]);
    const exitCode = await stream(['find', ...search, '-printf', '%y %n %D:%i %b %p\\0'], {
      timeoutMs: Math.max(1, Math.round(this.#endMs - performance.now())),
      separator: '\0',
      encoding: 'latin1',
      onOutput: record => {
        const [head = '', type, links, inode = '', blocks] = /^(\w) (\d+) (\S+) (\d+) /.exec(record) ?? [];
        if (head === '') return;
        const isCounted = this.#linked.has(inode);
        if (type !== 'd' && links !== '1') this.#linked.add(inode);
        const key = keyOf(record.slice(head.length));
        keys.add(key);
        const sum = this.amounts.getOrInsert(key, this.amountOf(key));
        sum.files += 1;
        sum.bytes += isCounted ? 0 : 512 * Number(blocks);
      },
    });
    // find also fails for a file that has vanished.
    const wasCutOff = exitCode < 0;
    if (wasCutOff)
      for (const key of keys) this.amounts.set(key, { ...this.amountOf(key), isComplete: false });
  }

  amountOf(key: string): Amount {
    return this.amounts.get(key) ?? { files: 0, bytes: 0, isComplete: true };
  }
}

/** Arguments of find(1) that leave these paths out. */
export const pruning = (paths: readonly string[]) =>
  paths.flatMap(path => ['-path', path.replace(/[\\*?[]/g, '\\$&'), '-prune', '-o']);

export async function survey({
  folder,
  without,
  staysOnDisk,
  budgetS,
}: InputOf<'survey'>): Promise<OutputOf<'survey'>> {
  const census = new Census(budgetS);
  const left = without.flatMap(pattern => ['-path', `${folder}/${pattern}`, '-prune', '-o']);
  // Such as home/ada.
  const areaOf = (path: string) =>
    bytesOf(path)
      .toString()
      .slice(folder.length + 1)
      .split('/', 2)
      .join('/');
  const search = ['-H', folder, '-mindepth', '1', ...(staysOnDisk ? ['-xdev'] : []), ...left];
  await census.count(search, '', path => (path.length > pathBytesMax ? areaOf(path) : ''));
  const areas = [...census.amounts.keys()].filter(key => key !== '').slice(0, areasMax);
  return {
    ...census.amountOf(''),
    tooLong: areas.map(area => ({ ...census.amountOf(area), path: `${folder}/${area}` })),
  };
}

export async function room({ place }: InputOf<'room'>, work: Work): Promise<number> {
  const folder =
    typeof place === 'string'
      ? place
      : mountPrivately({ ...place, options: [...place.options, 'retry=0'] }, work);
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}
