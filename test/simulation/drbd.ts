// A model of one DRBD 8.4 device with protocol C. It follows what the guests in test/faults/copies have shown, and the kernel's rules for
// generations (DRBD 8.4 User's Guide, "Generation Identifiers"). Each write has a block of its own, so a copy is a set of writes.

/** What a copy has on its disk. */
export interface Stored {
  readonly writes: Set<number>;
  /** The size of the image. */
  sizeGib: number;
  metadata: {
    /** The size of the device; 0 until it is known. */
    deviceGib: number;
    isConsistent: boolean;
    /** 0 for a copy that was just created. */
    generation: number;
    /** The generation since which the bitmap has been kept; 0 if there is none. */
    bitmapBase: number;
    history: number[];
    bitmap: Set<number>;
    activityLog: number[];
    isPrimary: boolean;
    hasCrashedAsPrimary: boolean;
  };
}

export const newMetadata = (): Stored['metadata'] => ({
  deviceGib: 0,
  isConsistent: false,
  generation: 0,
  bitmapBase: 0,
  history: [],
  bitmap: new Set(),
  activityLog: [],
  isPrimary: false,
  hasCrashedAsPrimary: false,
});

export interface Surroundings {
  /** A number that is never 0, and never repeats. */
  unique(): number;
  /** Whether packets pass between the two devices now. */
  connects(a: Drbd, b: Drbd): boolean;
  /** How long a resync of all blocks takes. */
  fullResyncS(): number;
  /** A resync begins, which must send this share of the writes. */
  resyncs(share: number): void;
  /** A write has ended. */
  completed(device: Drbd, write: number, isConfirmed: boolean): void;
}

/** An unanswered ping ends the connection after 5 to 25 s. */
const pingTimeoutS = (chance: number) => 5 + 20 * chance;
/** ko-count times timeout. */
const knockOutS = 63;

export class Drbd {
  readonly stored: Stored;
  readonly #around: Surroundings;
  /** The shared secret; undefined while the device is StandAlone. */
  secret: string | undefined;
  peer: Drbd | undefined;
  isPrimary = false;
  isSuspended = false;
  isFenced = false;
  hasDisk = true;
  /** Set while the disk completes no request. */
  hangs = false;
  #sync: { readonly role: 'Source' | 'Target'; leftS: number } | undefined;
  /** The seconds that the present comparison still needs. */
  #compareS = 0;
  #compareEnd = '';
  /** The first sector of each piece that was compared to its end. */
  readonly compared: number[] = [];
  #compareStart = 0;
  kernelLog = '';
  #pending: number[] = [];
  #silentS = 0;
  #patienceS = 0;
  #unansweredS = 0;
  #transferredKib = 0;

  /** Attaches a copy. */
  constructor(stored: Stored, around: Surroundings) {
    this.stored = stored;
    this.#around = around;
    const { metadata } = stored;
    if (metadata.isPrimary) {
      for (const write of metadata.activityLog) metadata.bitmap.add(write);
      metadata.hasCrashedAsPrimary = true;
    }
    metadata.isPrimary = false;
  }

  get #metadata() {
    return this.stored.metadata;
  }

  get #isUpToDate(): boolean {
    return this.hasDisk && this.#metadata.isConsistent;
  }

  /** Whether a write would be confirmed now. */
  get canConfirm(): boolean {
    if (!this.isPrimary || this.isSuspended || this.hangs) return false;
    return this.peer ? this.#reaches(this.peer) && !this.peer.hangs : this.hasDisk;
  }

  /** What a program would read. */
  get content(): ReadonlySet<number> | undefined {
    return (this.hasDisk ? this : this.peer)?.stored.writes;
  }

  /** The lines in /proc/drbd, after the number of the device. */
  get text(): string {
    const { peer } = this;
    const role = (device: Drbd | undefined) => device && (device.isPrimary ? 'Primary' : 'Secondary');
    const disk = (device: Drbd | undefined) =>
      device && (device.hasDisk ? ['Inconsistent', 'UpToDate'][Number(device.#isUpToDate)] : 'Diskless');
    const linked = this.#sync ? `Sync${this.#sync.role}` : this.#compareS > 0 ? 'VerifyS' : 'Connected';
    const connection = peer ? linked : this.secret === undefined ? 'StandAlone' : 'WFConnection';
    if (connection === 'StandAlone' && !this.hasDisk && !this.isPrimary) return 'cs:Unconfigured';
    const isBusy = this.hangs && (this.isPrimary ? this : (peer ?? this)).#pending.length > 0;
    return `cs:${connection} ro:${role(this)}/${role(peer) ?? 'Unknown'} ds:${disk(this)}/${disk(peer) ?? 'DUnknown'} C ${this.isSuspended ? 's' : 'r'}-----
    dw:${this.#transferredKib} dr:0 lo:${Number(isBusy)} oos:${4 * this.#metadata.bitmap.size}${this.#sync ? "\n\t[>...] sync'ed: 10.0%" : ''}`;
  }

  write(write: number): void {
    if (this.#pending.length >= 3) return;
    this.#pending.push(write);
    if (!this.isSuspended) this.#store(write);
    this.#replicate();
  }

  /** Returns false if DRBD refuses. */
  promote(isForced: boolean): boolean {
    const { peer } = this;
    if (peer ? peer.isPrimary || !this.#reaches(peer) : this.isFenced) return false;
    if (!this.hasDisk || !(this.#isUpToDate || isForced)) return false;
    this.isPrimary = true;
    Object.assign(this.#metadata, { isPrimary: true, isConsistent: true });
    this.#metadata.deviceGib ||= this.stored.sizeGib;
    if (!peer?.hasDisk) this.#newGeneration();
    return true;
  }

  /** Returns false if DRBD refuses. */
  verify(start: number, stop: number): boolean {
    if (!this.peer || this.#sync || this.#compareS > 0) return false;
    this.#compareS = 60;
    this.#compareStart = start;
    this.#compareEnd = `Online Verify reached sector ${stop}\n`;
    this.kernelLog += `Starting Online Verify from sector ${start}\n`;
    return true;
  }

  /** Returns false if DRBD refuses. */
  resize(): boolean {
    if (this.#sync || this.#compareS > 0) return false;
    const both = this.peer ? [this, this.peer] : [this];
    for (const each of both) each.#metadata.deviceGib = Math.min(...both.map(({ stored }) => stored.sizeGib));
    return true;
  }

  demote(): void {
    this.isPrimary = false;
    if (this.hasDisk) this.#metadata.isPrimary = false;
  }

  disconnect(): void {
    const { peer } = this;
    this.secret = undefined;
    if (peer && this.#reaches(peer)) peer.#losePeer();
    this.#losePeer();
  }

  resume(): void {
    if (this.isSuspended) this.#newGeneration();
    this.isSuspended = false;
    this.#replicate();
  }

  /** The metadata stays as it is, so after a reboot the copy looks up to date. The peer goes on confirming writes. */
  loseDisk(): void {
    this.hasDisk = false;
    this.#sync = undefined;
    if (!this.peer || !this.#reaches(this.peer)) return;
    this.peer.#sync = undefined;
    if (this.isPrimary || this.peer.isPrimary) this.peer.#newGeneration();
  }

  /** Lets one second pass. @param other the device at the other end of the connection, if it exists @param chance from 0 to 1 */
  tick(other: Drbd | undefined, chance: number): void {
    const { peer } = this;
    if (!peer) {
      const isWaiting = other?.secret !== undefined && other.secret === this.secret && !other.peer;
      if (isWaiting && chance < 0.3 && this.#around.connects(this, other) && !this.hangs && !other.hangs)
        this.#shakeHands(other);
    } else {
      if (this.#silentS === 0) this.#patienceS = pingTimeoutS(chance);
      this.#silentS = this.#reaches(peer) ? 0 : this.#silentS + 1;
      this.#unansweredS = peer.hangs && this.#pending.length > 0 ? this.#unansweredS + 1 : 0;
      if (this.#silentS >= this.#patienceS || this.#unansweredS >= knockOutS) this.#losePeer();
      else if (this.#sync?.role === 'Source' && this.#silentS === 0) this.#resync(peer, this.#sync);
      else if (this.#compareS > 0 && this.#silentS === 0 && --this.#compareS === 0) {
        this.compared.push(this.#compareStart);
        this.kernelLog += this.#compareEnd;
      }
    }
    this.#replicate();
  }

  #reaches(peer: Drbd): boolean {
    return peer.peer === this && this.#around.connects(this, peer);
  }

  #store(write: number): void {
    if (!this.hasDisk || this.hangs) return;
    if (!this.stored.writes.has(write)) this.#transferredKib += 4;
    this.stored.writes.add(write);
    if (this.isPrimary) this.#metadata.activityLog = [...this.#metadata.activityLog.slice(-20), write];
  }

  #replicate(): void {
    const { peer } = this;
    if (this.isSuspended) return;
    const receiver = peer && this.#reaches(peer) ? peer : undefined;
    for (const write of this.#pending) for (const each of [this, receiver]) if (each) each.#store(write);
    if (this.hangs || (peer && (!receiver || peer.hangs))) return;
    const holders = [this, receiver].filter(each => each?.hasDisk);
    for (const write of this.#pending.splice(0)) {
      if (holders.length === 1) holders[0]?.stored.metadata.bitmap.add(write);
      this.#around.completed(
        this,
        write,
        holders.some(each => each?.stored.metadata.isConsistent),
      );
    }
  }

  #losePeer(): void {
    const { peer } = this;
    if (!peer) return;
    if (this.#compareS > 0) this.kernelLog += 'Online Verify reached sector 8\n';
    this.#compareS = 0;
    const wasResyncing = this.#sync !== undefined;
    this.peer = this.#sync = undefined;
    if (!this.isPrimary || !this.hasDisk) return;
    if (this.isFenced && !wasResyncing) this.isSuspended = true;
    else this.#newGeneration();
  }

  #newGeneration(): void {
    const metadata = this.#metadata;
    if (!this.hasDisk || metadata.bitmapBase !== 0) return;
    metadata.bitmapBase = metadata.generation;
    metadata.generation = this.#around.unique();
  }

  #shakeHands(other: Drbd): void {
    const both = [this, other];
    const verdict = both.every(each => each.hasDisk) ? Drbd.#compare(this, other) : 'refused';
    const target = typeof verdict === 'object' ? both.find(each => each !== verdict.source) : undefined;
    const deviceGib = Math.min(this.stored.sizeGib, other.stored.sizeGib);
    const isRefused =
      verdict === 'refused' ||
      both.some(each => each.#isUpToDate && each.#metadata.deviceGib > deviceGib) ||
      target?.isPrimary ||
      both.every(each => each.isPrimary) ||
      (verdict !== 'equal' && !verdict.source.#isUpToDate);
    if (isRefused) {
      for (const each of both) each.secret = undefined;
      return;
    }
    for (const each of both) {
      each.peer = each === this ? other : this;
      each.isSuspended = false;
      each.#silentS = 0;
      each.#metadata.deviceGib = deviceGib;
    }
    if (target && typeof verdict === 'object') verdict.source.#startResync(target, verdict.isFull);
  }

  /** drbd_sync_handshake() and drbd_uuid_compare(), with --after-sb-1pri=discard-secondary and --always-asbp. */
  static #compare(a: Drbd, b: Drbd): { source: Drbd; isFull: boolean } | 'equal' | 'refused' {
    const [x, y] = [a.#metadata, b.#metadata];
    const either = (holds: (own: typeof x, other: typeof x) => boolean) =>
      holds(x, y) ? a : holds(y, x) ? b : undefined;
    const primary = [a, b].find(each => each.isPrimary);
    const whole = either((own, other) => own.isConsistent && !other.isConsistent);
    if (x.generation === 0 || y.generation === 0) return whole ? { source: whole, isFull: true } : 'refused';
    const crashed = either(own => own.hasCrashedAsPrimary);
    if (x.generation === y.generation) {
      const source = whole ?? (crashed && (primary ?? crashed));
      return source ? { source, isFull: false } : 'equal';
    }
    const ahead = either((own, other) => own.bitmapBase === other.generation);
    if (ahead) return { source: whole ?? ahead, isFull: false };
    const farAhead = either((own, other) => own.history.includes(other.generation));
    if (farAhead) return { source: whole ?? farAhead, isFull: true };
    const haveSplit = x.bitmapBase !== 0 && x.bitmapBase === y.bitmapBase;
    const source = whole ?? primary;
    return source && (haveSplit || x.history.some(each => y.history.includes(each)))
      ? { source, isFull: !haveSplit }
      : 'refused';
  }

  #startResync(target: Drbd, isFull: boolean): void {
    const [own, other] = [this.#metadata, target.#metadata];
    const all = isFull ? [...this.stored.writes, ...target.stored.writes] : [];
    own.bitmap = new Set([...own.bitmap, ...other.bitmap, ...all]);
    own.history = [own.bitmapBase, ...own.history].filter(Boolean).slice(0, 2);
    own.bitmapBase = this.#around.unique();
    Object.assign(other, { isConsistent: false, generation: own.bitmapBase, bitmap: new Set(own.bitmap) });
    const missing = [...own.bitmap].filter(write => !target.stored.writes.has(write));
    this.#around.resyncs(missing.length / Math.max(1, this.stored.writes.size));
    this.#sync = { role: 'Source', leftS: isFull ? this.#around.fullResyncS() : 4 };
    target.#sync = { role: 'Target', leftS: 0 };
  }

  #resync(target: Drbd, sync: { leftS: number }): void {
    if (this.hangs || target.hangs) return;
    const [own, other] = [this.#metadata, target.#metadata];
    for (const write of [...own.bitmap].slice(0, Math.ceil(own.bitmap.size / sync.leftS))) {
      if (this.stored.writes.has(write)) target.stored.writes.add(write);
      else target.stored.writes.delete(write);
      for (const each of [own, other]) each.bitmap.delete(write);
    }
    sync.leftS -= 1;
    if (sync.leftS > 0) return;
    Object.assign(own, {
      history: [own.bitmapBase, ...own.history].slice(0, 2),
      bitmapBase: 0,
      hasCrashedAsPrimary: false,
    });
    target.stored.metadata = {
      ...newMetadata(),
      deviceGib: own.deviceGib,
      isConsistent: true,
      generation: own.generation,
      history: own.history,
    };
    this.#sync = target.#sync = undefined;
  }
}
