// Watches the state folder on the node that holds the role. Stores each new version of the folder as a generation that the standby nodes
// can copy. Never writes to the folder.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../model/service-error.ts';
import type { FolderRules } from '../../reconcile/copies.ts';
import type { Disk } from './disk.ts';
import {
  changeTimeGrainMs,
  copyFileBytesMax,
  missingCheckMs,
  missingChecksMax,
  stateFilesAtOnce,
  statePollMs,
  stateRestShare,
  stateScanMs,
} from './limits.ts';
import type { Manifest, StateFile } from './manifest.ts';
import type { CopyStore } from './store.ts';
import { atOnce, sha256Of } from './time-slices.ts';

export interface SourceOptions {
  readonly disk: Disk;
  readonly store: CopyStore;
  readonly folder: string;
  readonly token: number;
  readonly rules: FolderRules;
  /** Receives the newest generation after each read of the folder, even if nothing has changed. */
  readonly onManifest: (manifest: Manifest) => void;
  /** Called when the folder cannot be read or published. Called again only if the reason changes or the problem recurs. */
  readonly onProblem: (why: string) => void;
}

/** Longest interval between full scans. */
const calmScanMs = 60_000;
const problemLastsMs = 10_000;

type Files = ReadonlyMap<string, StateFile>;

export class StateSource {
  readonly #options: SourceOptions;
  readonly #end = new AbortController();
  #watching: Promise<void> | undefined;
  /** Cache of files that do not need to be reread, keyed by version. */
  #known = new Map<string, StateFile>();
  #problem: string | undefined;
  #failingSinceMs = 0;

  constructor(options: SourceOptions) {
    this.#options = options;
  }

  /** Why the folder has not been published for a while; undefined if it has. A single read can fail because slurmctld is writing. */
  get lastingProblem(): string | undefined {
    return performance.now() - this.#failingSinceMs < problemLastsMs ? undefined : this.#problem;
  }

  /** Starts watching the folder. Resolves after the folder has been read for the first time. */
  async start(): Promise<void> {
    await this.#publish();
    this.#watching = this.#watch();
  }

  /** Stops without reading the folder again. */
  async close(): Promise<void> {
    this.#end.abort();
    await this.#watching;
  }

  /** Reads the folder one last time and stops. */
  async stop(): Promise<void> {
    await this.close();
    await this.#publish();
  }

  async #watch(): Promise<void> {
    const { disk, folder } = this.#options;
    const { signal } = this.#end;
    let changes = '';
    let idleMs = 0;
    let isRecent = false;
    let scanMs = stateScanMs;
    while (!signal.aborted) {
      const startedMs = performance.now();
      const former = changes;
      changes = await disk.changesIn(folder).catch(() => '');
      // Read the folder once more after a change, because the first read may see a half-written file or a new subfolder that is still
      // empty.
      if (changes !== former || isRecent || idleMs >= scanMs) {
        isRecent = (await this.#publish()) || changes !== former;
        // A nested file is written soon after its folder appears, so scan ever more rarely while nothing happens.
        scanMs = isRecent ? stateScanMs : Math.min(calmScanMs, scanMs + idleMs);
        idleMs = 0;
      }
      const restMs = Math.max(statePollMs, (performance.now() - startedMs) * stateRestShare);
      await sleep(restMs, undefined, { signal }).catch(() => {});
      idleMs += restMs;
      if (isRecent || this.#problem !== undefined) continue;
      const waitedFromMs = performance.now();
      const scan = AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(Math.max(0, scanMs - idleMs)))]);
      // If the folder cannot be watched, this loop polls it.
      await disk.untilChange(folder, changes, scan).catch(() => {});
      idleMs += performance.now() - waitedFromMs;
    }
  }

  /**
   * Stores a new generation if the files or the token have changed, and returns whether it did so. Never rejects: after a failure, the
   * next call tries again.
   */
  async #publish(): Promise<boolean> {
    const { store, folder, token, onManifest, onProblem } = this.#options;
    try {
      const files = await this.#read();
      // An empty folder means that slurmctld has not started yet or that someone has deleted the files, so keep the existing copies.
      if (files.size === 0) throw new Error(`${folder} is empty`);
      const former = store.manifest;
      const hasChanged = former?.token !== token || !isSame(former.files, files);
      if (hasChanged) {
        const atMs = Date.now();
        // Never reuse a generation number, even if the clock was set back.
        const generation = Math.max(atMs, (former?.generation ?? 0) + 1);
        await store.commit({ token, generation, atMs, files });
      }
      this.#problem = undefined;
      if (store.manifest) onManifest(store.manifest);
      return hasChanged;
    } catch (error) {
      const why = messageOf(error);
      if (this.#problem === undefined) this.#failingSinceMs = performance.now();
      if (why !== this.#problem) onProblem(why);
      this.#problem = why;
      return false;
    }
  }

  /** Reads the folder. Rechecks missing top-level files, because they disappear for a few milliseconds while SLURM replaces them. */
  async #read(): Promise<Files> {
    const { formerSuffix } = this.#options.rules;
    let files = await this.#look();
    for (let looks = 0; looks < missingChecksMax && this.#missingIn(files).length > 0; looks++) {
      await sleep(missingCheckMs);
      files = await this.#look();
    }
    for (const path of this.#missingIn(files)) {
      const version = files.get(`${path}${formerSuffix}`);
      if (version) files.set(path, { ...version, path });
    }
    return files;
  }

  /**
   * Returns the missing top-level files. An absent file counts as missing if the last manifest lists it or its previous version still
   * exists.
   */
  #missingIn(files: Files): readonly string[] {
    const { store, rules } = this.#options;
    const former = [...files.keys()].filter(path => path.endsWith(rules.formerSuffix));
    const current = former.map(path => path.slice(0, -rules.formerSuffix.length));
    return [...(store.manifest?.files.keys() ?? []), ...current].filter(
      path => !path.includes('/') && !files.has(path),
    );
  }

  async #look(): Promise<Map<string, StateFile>> {
    const { disk, store, folder, rules } = this.#options;
    const listed = (await disk.files(folder)).filter(({ path }) => !path.split('/').some(rules.excluded));
    const files = new Map<string, StateFile>();
    const known = new Map<string, StateFile>();
    await atOnce(stateFilesAtOnce, listed, async ({ path, mode, bytes, version }) => {
      const same = this.#known.get(version);
      if (same && store.has(same.sha256)) {
        files.set(path, { ...same, path, mode });
        known.set(version, same);
        return;
      }
      if (bytes > copyFileBytesMax)
        throw new Error(`${path} is too large: ${bytes} bytes (the limit is ${copyFileBytesMax})`);
      const startedMs = Date.now();
      const read = await disk.read(join(folder, path));
      if (!read) return;
      const sha256 = await sha256Of(read.content);
      await store.put(sha256, read.content);
      const file = { path, mode, bytes: read.content.length, sha256 };
      files.set(path, file);
      // Do not cache a file that has just changed, because a second write in the same clock tick would not update its timestamp.
      if (startedMs - read.changedMs > changeTimeGrainMs) known.set(read.version, file);
    });
    this.#known = known;
    return files;
  }
}

function isSame(a: Files, b: Files): boolean {
  const isKept = ({ path, sha256, mode }: StateFile) =>
    a.get(path)?.sha256 === sha256 && a.get(path)?.mode === mode;
  return a.size === b.size && b.values().every(isKept);
}
