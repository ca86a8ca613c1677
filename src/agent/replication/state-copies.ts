// Replicates the state folder of one exclusive role. The standbys fetch each new version from the node that holds the role. A node that
// takes over the role installs the newest copy.
import type { ManifestPart } from '../../api/gen/clusteros/v1/ManifestPart.ts';
import { backoffMs } from '../../host/backoff.ts';
import { SerialQueue } from '../../host/serial.ts';
import { messageOf } from '../../model/service-error.ts';
import type { Copies, CopyName, FolderRules, OnCopied } from '../../reconcile/copies.ts';
import { releaseAckMs, stateLongPollMs, stateRetryMaxMs, stateRetryMs, stateSilenceMs } from '../limits.ts';
import type { PeerAddress } from '../peers/calls.ts';
import { realDisk } from './disk.ts';
import type { Manifest } from './manifest.ts';
import { isNewer } from './manifest.ts';
import { partsOf } from './manifest-parts.ts';
import { recoverPlacement } from './placement.ts';
import { refillEmptied } from './refill.ts';
import { StateSource } from './source.ts';
import type { StateLink } from './state-link.ts';
import { CopyStore } from './store.ts';

export interface StateCopiesOptions {
  readonly service: string;
  /** Folder for the copy; created if missing. */
  readonly folder: string;
  readonly rules: FolderRules;
  /** Opens a connection to a peer. */
  readonly link: (peer: PeerAddress) => StateLink;
  /** Queries a peer for the version of its copy. */
  readonly describe: (peer: PeerAddress) => Promise<CopyName>;
  readonly nowMs: () => number;
  readonly wallMs: () => number;
  readonly setTimer: (delayMs: number, run: () => void) => () => void;
  /** Called with the reason when a copy cannot be created, used or updated. */
  readonly onProblem: (why: string) => void;
}

/** A copy of the service's state. `atMs` is the time at which the state was read, according to the role holder's wall clock. */
export type DatedCopy = CopyName & { readonly atMs: number };

const noCopy: DatedCopy = { token: 0, generation: 0, atMs: 0 };

/** A node that copies the state from this node. */
interface Standby {
  readonly held: CopyName;
  readonly heardAtMs: number;
  /** The last manifest that this node has sent to the standby. */
  sent: Manifest | undefined;
}

export class StateCopies implements Copies {
  readonly service: string;
  readonly #options: StateCopiesOptions;
  readonly #store: CopyStore;
  readonly #queue = new SerialQueue();
  #source: { readonly token: number; readonly folder: string; readonly of: StateSource } | undefined;
  #onCopied: OnCopied | undefined;
  readonly #standbys = new Map<string, Standby>();
  /** Resolves when this node's state changes, or when a standby reports the version of its copy. */
  #change = Promise.withResolvers<void>();
  #holder: PeerAddress | undefined;
  #holderLink: StateLink | undefined;

  private constructor(options: StateCopiesOptions, store: CopyStore) {
    this.service = options.service;
    this.#options = options;
    this.#store = store;
  }

  /** Opens the on-disk copy. Reports and ignores a damaged copy. */
  static async open(options: StateCopiesOptions): Promise<StateCopies> {
    const store = await CopyStore.open(options.folder);
    if (store.damage !== undefined) options.onProblem(store.damage);
    return new StateCopies(options, store);
  }

  newest(): Manifest | undefined {
    return this.#store.manifest;
  }

  problem(): string | undefined {
    return this.#source?.of.lastingProblem;
  }

  /** Like `newest`, but without the file list. If there is no copy, the token is 0. */
  describe(): DatedCopy {
    const { token, generation, atMs } = this.newest() ?? noCopy;
    return { token, generation, atMs };
  }

  content(sha256: string): Promise<Uint8Array | undefined> {
    return this.#store.content(sha256);
  }

  /** The version served to the standbys, or undefined if this node does not hold the role or has not read the folder yet. */
  get served(): CopyName | undefined {
    const newest = this.newest();
    return newest?.token === this.#source?.token ? newest : undefined;
  }

  /** The versions of the copies that the connected standbys hold. */
  standbys(): readonly CopyName[] {
    for (const [id, { heardAtMs }] of this.#standbys)
      if (this.#options.nowMs() - heardAtMs > stateSilenceMs) this.#standbys.delete(id);
    return [...this.#standbys.values()].map(({ held }) => held);
  }

  /**
   * Yields the newest manifest for the standby `id`. Waits up to `stateLongPollMs` for a manifest newer than the standby's copy, `held`.
   */
  async *partsFor(id: string, held: CopyName): AsyncGenerator<ManifestPart> {
    const token = this.served?.token ?? held.token;
    if (token < held.token)
      throw new Error(
        `the peer's state has fencing token ${token}, but this machine's copy has the newer token ${held.token}`,
      );
    const sent = this.#standbys.get(id)?.sent;
    const standby: Standby = { held, heardAtMs: this.#options.nowMs(), sent };
    this.#standbys.set(id, standby);
    this.#notify();
    const stored = [sent, this.newest()].find(each => each && !isNewer(each, held) && !isNewer(held, each));
    if (stored)
      await this.#onCopied?.(path => stored.files.has(path)).catch(error =>
        this.#options.onProblem(messageOf(error)),
      );
    await this.#until(() => isNewer(this.describe(), held), stateLongPollMs);
    const newest = this.newest();
    if (!newest || !isNewer(newest, held)) return;
    standby.sent = newest;
    const hasSent = sent?.token === held.token && sent.generation === held.generation;
    yield* partsOf(newest, hasSent ? sent : undefined);
  }

  #notify(): void {
    this.#change.resolve();
    this.#change = Promise.withResolvers();
  }

  /** Resolves as soon as `isTrue` returns true, or after `timeoutMs`. */
  async #until(isTrue: () => boolean, timeoutMs: number): Promise<void> {
    let isLate = false;
    const cancel = this.#options.setTimer(timeoutMs, () => {
      isLate = true;
      this.#notify();
    });
    while (!isLate && !isTrue()) await this.#change.promise;
    cancel();
  }

  /** Starts serving `folder`. Repairs the folder first if a crash interrupted a `materialise` call. Resolves after the first scan. */
  hold(token: number, folder: string, onCopied?: OnCopied): Promise<void> {
    this.#onCopied = onCopied;
    return this.#queue.run(async () => {
      if (this.#source?.token === token && this.#source.folder === folder) return;
      await this.#source?.of.close();
      this.follow(undefined);
      const source = new StateSource({
        ...this.#options,
        disk: realDisk,
        store: this.#store,
        folder,
        token,
        onManifest: () => this.#notify(),
      });
      this.#source = { token, folder, of: source };
      await this.recover(folder);
      await source.start();
    });
  }

  /** Stores the folder's final state, and waits briefly for the standbys to fetch it. */
  release(): Promise<void> {
    return this.#queue.run(async () => {
      await this.#source?.of.stop();
      const last = this.served;
      if (last) await this.#until(() => !this.standbys().some(held => isNewer(last, held)), releaseAckMs);
      this.#source = undefined;
    });
  }

  follow(holder: PeerAddress | undefined): void {
    if (holder?.id === this.#holder?.id && holder?.address === this.#holder?.address) return;
    this.#holder = holder;
    this.#holderLink?.close();
    if (holder) this.#copyFrom(holder);
  }

  /** Copies each new version of the state from `holder` until this node switches to another holder. */
  async #copyFrom(holder: PeerAddress): Promise<void> {
    const { link, setTimer, onProblem } = this.#options;
    let problem = '';
    let retries = 0;
    while (this.#holder === holder) {
      const opened = link(holder);
      this.#holderLink = opened;
      try {
        for (;;) {
          await this.#update(opened);
          problem = '';
          retries = 0;
        }
      } catch (error) {
        opened.close();
        const { message } = error as Error;
        if (this.#holder === holder && message !== problem) onProblem(message);
        problem = message;
      }
      const delayMs = backoffMs({ firstMs: stateRetryMs, maxMs: stateRetryMaxMs }, retries);
      await new Promise<void>(resolve => setTimer(delayMs, resolve));
      retries += 1;
    }
  }

  /** Replaces this node's copy if the peer has a newer version of the state. */
  async #update(link: StateLink): Promise<void> {
    const manifest = await link.newerThan(this.#store.manifest);
    if (!manifest) return;
    await link.contents(this.#store.lacking(manifest), ({ sha256 }, content) =>
      this.#store.put(sha256, content),
    );
    await this.#store.commit(manifest);
  }

  async newestFrom(
    peers: readonly PeerAddress[],
    timeoutMs: number,
  ): Promise<Awaited<ReturnType<Copies['newestFrom']>>> {
    const { describe, link, nowMs, setTimer } = this.#options;
    const untilMs = nowMs() + timeoutMs;
    const names = await Promise.all(peers.map(peer => describe(peer).catch(() => undefined)));
    const offers = peers.flatMap((peer, at) => (names[at] ? [{ peer, name: names[at] }] : []));
    const silent = peers.filter((_, at) => !names[at]).map(({ id }) => id);
    const missed: (CopyName & { readonly id: string })[] = [];
    for (const { peer, name } of offers.sort((a, b) => (isNewer(a.name, b.name) ? -1 : 1))) {
      if (!isNewer(name, this.#store.manifest ?? noCopy)) break;
      const opened = link(peer);
      const cancel = setTimer(Math.max(0, untilMs - nowMs()), () => opened.close());
      await this.#update(opened).catch(() => missed.push({ id: peer.id, ...name }));
      cancel();
      opened.close();
    }
    const copy = this.#store.manifest;
    return { copy, missed: missed.filter(name => isNewer(name, copy)), silent };
  }

  materialise(target: string, owner: string | undefined): Promise<Manifest> {
    return this.#store.materialise(target, owner);
  }

  async recover(target: string): Promise<void> {
    await recoverPlacement(realDisk, target);
    await refillEmptied(realDisk, this.#store, target);
  }

  /** Stops replication without a final scan of the folder. The copy remains on disk. */
  async close(): Promise<void> {
    this.follow(undefined);
    await this.#source?.of.close();
    this.#source = undefined;
    await this.#store.close();
  }
}
