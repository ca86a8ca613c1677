// Stores the latest copy of a service's state folder. The role holder and each standby have their own store. The copy is always one
// complete generation, even after a power cut.
import { Level } from 'level';
import { SerialQueue } from '../../host/serial.ts';
import { type Disk, realDisk } from './disk.ts';
import { storeBatchBytes, storeRoomBytesMin } from './limits.ts';
import { checkManifest, isNewer, type Manifest, type StateFile } from './manifest.ts';
import { place } from './placement.ts';
import { sha256Of } from './time-slices.ts';

/** Database key of the manifest. All other entries are file contents, keyed by their hash. */
const manifestKey = 'manifest';
const hashLength = 64;
/** Errors that do not mean the copy is damaged: the disk is full, another process is using the copy, or the system is out of resources. */
const notDamage =
  /No space left|quota exceeded|\/LOCK: |Too many open files|Cannot allocate memory|Read-only file system/;

type Change = { readonly type: 'put'; readonly key: string; readonly value: Uint8Array } | Deletion;
type Deletion = { readonly type: 'del'; readonly key: string };

export class CopyStore {
  readonly #disk: Disk;
  readonly #folder: string;
  readonly #db: Level<string, Uint8Array>;
  readonly #mutex = new SerialQueue();
  #manifest: Manifest | undefined;
  #damage: string | undefined;
  /** Hashes of the stored file contents, including those still in `#pending`. */
  #stored = new Set<string>();
  /** Writes to apply in one batch, so that one sync covers many files. */
  #pending: Change[] = [];
  #pendingBytes = 0;
  /**
   * True if the database must be reopened before the next change. After a failed write, LevelDB can lose later writes unless it is
   * reopened.
   */
  #isBroken = true;
  #isClosed = false;

  private constructor(folder: string, disk: Disk) {
    this.#disk = disk;
    this.#folder = folder;
    this.#db = new Level(folder, { valueEncoding: 'view' });
  }

  /** Creates the folder if needed. Deletes a damaged copy; see `damage`. */
  static async open(folder: string, disk: Disk = realDisk): Promise<CopyStore> {
    await disk.makeFolder(folder);
    const store = new CopyStore(folder, disk);
    await store.#change(async () => {});
    return store;
  }

  /** Manifest of the current copy; undefined if there is no copy. */
  get manifest(): Manifest | undefined {
    return this.#manifest;
  }

  /** Human-readable reason why the previous copy could not be used. */
  get damage(): string | undefined {
    return this.#damage;
  }

  has(sha256: string): boolean {
    return this.#stored.has(sha256);
  }

  /** Files in `manifest` whose contents are not in the store. Lists only one file for each content hash. */
  lacking({ files }: Manifest): readonly StateFile[] {
    const lacking = files.values().filter(({ sha256 }) => !this.has(sha256));
    return [...new Map(lacking.map(file => [file.sha256, file])).values()];
  }

  /** Stores a file's content for a later `commit`. @throws Error if the hash does not match */
  async put(sha256: string, content: Uint8Array): Promise<void> {
    if ((await sha256Of(content)) !== sha256)
      throw new Error(`the content does not match its hash ${sha256}`);
    await this.#change(async () => {
      if (this.has(sha256)) return;
      this.#stored.add(sha256);
      this.#pending.push({ type: 'put', key: sha256, value: content });
      this.#pendingBytes += content.length;
      if (this.#pendingBytes >= storeBatchBytes) await this.#write([]);
    });
  }

  /**
   * Commits the copy that `manifest` describes, making it the current copy. Once this resolves, the copy survives a power cut. The previous
   * copy's contents are kept until the next commit, because a standby may still be fetching them.
   * @throws Error if the manifest is invalid or not newer, if content is missing, or if the disk fails. After an error, the old copy
   * remains
   */
  async commit(manifest: Manifest): Promise<void> {
    await this.#change(async () => {
      if (!isNewer(manifest, this.#manifest))
        throw new Error(
          "cannot save this copy of the service's state: it is not newer than the existing copy",
        );
      await checkManifest(manifest);
      const [file] = this.lacking(manifest);
      if (file) throw new Error(`the content of ${file.path} is not in the store`);
      const needed = new Set([manifest, this.#manifest].flatMap(hashesIn));
      const deletions = [...this.#stored.difference(needed)].map((key): Deletion => ({ type: 'del', key }));
      this.#stored = needed;
      const text = Buffer.from(JSON.stringify({ ...manifest, files: [...manifest.files.values()] }));
      const value = Buffer.concat([Buffer.from(await sha256Of(text)), text]);
      await this.#write([...deletions, { type: 'put', key: manifestKey, value }]);
      this.#manifest = manifest;
    });
  }

  /** Returns the file content with this hash, or undefined if the content is damaged or not in the store. */
  async content(sha256: string): Promise<Uint8Array | undefined> {
    if (!this.has(sha256)) return undefined;
    const content = await this.#db.get(sha256).catch(() => undefined);
    if (content && (await sha256Of(content)) === sha256) return content;
    // The content is unreadable or corrupt, so reopen the store to check the whole copy. A damaged copy is deleted and fetched again.
    this.#change(async () => {
      await this.#write([]);
      await this.#reopen();
    }).catch(() => {});
    return undefined;
  }

  /**
   * Replaces the folder `target` with the copy, and keeps the old folder next to it. No program may use the folder while this runs. After a
   * crash, `recoverPlacement` restores the old folder or the new one.
   * @param owner user that owns the new files; the agent's user if undefined
   * @throws Error if there is no copy, if the copy is damaged, or if the disk fails
   */
  async materialise(target: string, owner: string | undefined): Promise<Manifest> {
    return this.#change(async () => {
      const manifest = this.#manifest;
      if (!manifest)
        throw new Error(
          `this machine has no copy of the service's state${this.#damage ? ` (${this.#damage})` : ''}`,
        );
      const content = async (sha256: string) => {
        const found = await this.content(sha256);
        if (!found) throw new Error(`the copy in ${this.#folder} is damaged`);
        return found;
      };
      await place(this.#disk, { manifest, content, target, owner });
      return manifest;
    });
  }

  /** Closes the store once in-flight changes have finished. Later attempts to change the store fail. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#mutex.run(() => this.#db.close());
  }

  /** Applies changes to the store one at a time. */
  #change<Result>(act: () => Promise<Result>): Promise<Result> {
    return this.#mutex.run(async () => {
      if (this.#isClosed) throw new Error("the store for the service's state is closed");
      if (this.#isBroken) await this.#reopen();
      return act();
    });
  }

  async #write(changes: readonly Change[]): Promise<void> {
    const all = [...this.#pending, ...changes];
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#isBroken = true;
    await this.#db.batch(all, { sync: true });
    this.#isBroken = false;
  }

  /**
   * Reopens LevelDB, which needs free disk space. If the disk is full, this method throws and leaves the database open, so that other nodes
   * can still read the copy.
   */
  async #reopen(): Promise<void> {
    if (this.#db.status === 'open' && (await this.#disk.roomIn(this.#folder)) < storeRoomBytesMin)
      throw new Error(`the disk containing ${this.#folder} is full`);
    await this.#open();
  }

  async #open(): Promise<void> {
    try {
      await this.#load();
    } catch (error) {
      const { message } = ((error as Error).cause ?? error) as Error;
      if (notDamage.test(message)) throw error;
      this.#manifest = undefined;
      this.#stored = new Set();
      this.#damage = `the copy in ${this.#folder} cannot be used: ${message}`;
      await this.#db.close();
      await this.#disk.remove(this.#folder);
      await this.#disk.makeFolder(this.#folder);
      await this.#load();
    }
    this.#isBroken = false;
  }

  /** @throws Error if the copy is damaged */
  async #load(): Promise<void> {
    await this.#db.close();
    await this.#db.open();
    this.#stored = new Set();
    let text = '';
    for await (const [key, value] of this.#db.iterator())
      if (key === manifestKey) text = new TextDecoder().decode(value);
      else if ((await sha256Of(value)) === key) this.#stored.add(key);
    if (text === '') return;
    const json = text.slice(hashLength);
    if ((await sha256Of(Buffer.from(json))) !== text.slice(0, hashLength))
      throw new Error('its manifest is damaged');
    const { files, ...name } = JSON.parse(json) as Omit<Manifest, 'files'> & { readonly files: StateFile[] };
    const manifest = { ...name, files: new Map(files.map(file => [file.path, file])) };
    const [file] = this.lacking(manifest);
    if (file) throw new Error(`the content of ${file.path} is missing or damaged`);
    this.#manifest = manifest;
  }
}

function hashesIn(manifest: Manifest | undefined): readonly string[] {
  return [...(manifest?.files.values() ?? [])].map(({ sha256 }) => sha256);
}
