// A node's member table. Validates records and accusations (failure reports) from peers, and derives each member's state from them.
import { claimFrom, claimText, isOutdated } from './claim-codec.ts';
import { TableDigest } from './digest.ts';
import {
  endedStrangersMax,
  incarnationJumpMax,
  membersMax,
  reapDeadMs,
  reapLeftMs,
  tombstonesMax,
  verdictBatchMs,
} from './limits.ts';
import { LossyReports } from './lossy-reports.ts';
import {
  type Accusation,
  accusationText,
  accusedState,
  accusersOf,
  type CarriedRecord,
  type Claim,
  compareClaims,
  type Evidence,
  isEnded,
  joinAccusations,
  type MemberRecord,
  mergeRecords,
  strength,
} from './member.ts';
import type { Rejection } from './messages.ts';
import { Neighbourhood, neighboursFor } from './rings.ts';
import type { Seal } from './seal.ts';
import { observersNeeded, suspicionLifeMs } from './suspicion.ts';

/** A change to a member's record. */
export interface Change {
  readonly before: MemberRecord | undefined;
  readonly after: MemberRecord;
}

/** Result of processing a record from a peer or from disk. */
export interface MergeResult {
  readonly rejections: readonly { readonly subject: string; readonly reason: Rejection }[];
  readonly changes: readonly Change[];
  /** ID of the member that the record describes; empty if the record was rejected or discarded unread. */
  readonly subject: string;
  /** True if the sender's record is now identical to this node's record. */
  readonly same: boolean;
  /** Set if the record describes this node and contains either accusations or a claim that is newer or conflicting. */
  readonly ofSelf?: { readonly claim: Claim | MemberRecord; readonly accusers: readonly string[] };
  /** Set if two processes have the same identity and epoch but different `boot` strings. */
  readonly duplicate?: Claim;
}

/** True for a member that will be declared dead unless it refutes the accusations. */
function isAccused({ state, accusations }: MemberRecord): boolean {
  return !isEnded(state) && accusedState('alive', accusations) === 'suspect';
}

const nothing: MergeResult = { rejections: [], changes: [], subject: '', same: false };

export class Table {
  readonly id: string;
  readonly digest = new TableDigest();
  /** Members that are presumed to be running: `alive`, `degraded` or `suspect`. */
  readonly present: Neighbourhood;
  /**
   * All members, including those that are dead or have left. Used to find the neighbours that this node would have if every member were
   * present.
   */
  readonly known: Neighbourhood;
  readonly #seal: Seal;
  readonly #records = new Map<string, MemberRecord>();
  readonly #holders = new Map<string, string>();
  readonly #byAddress = new Map<string, Set<string>>();
  readonly #tombstones = new Map<string, number>();
  readonly #suspectedAtMs = new Map<string, number>();
  readonly #endedAtMs = new Map<string, number>();
  readonly #lossy = new LossyReports();
  #held: ReadonlySet<string> = new Set();
  /** Members whose records have been deleted since the last call to `reap`. */
  readonly #forgotten: string[] = [];

  constructor(id: string, seal: Seal) {
    this.id = id;
    this.#seal = seal;
    this.present = new Neighbourhood(id);
    this.known = new Neighbourhood(id);
  }

  get size(): number {
    return this.#records.size;
  }
  get(id: string): MemberRecord | undefined {
    return this.#records.get(id);
  }
  records(): MemberRecord[] {
    return [...this.#records.values()];
  }

  /** IDs of the members whose records contain `address`. */
  at(address: string): ReadonlySet<string> {
    return this.#byAddress.get(address) ?? new Set();
  }

  /** This node's own record. */
  self(): MemberRecord {
    const record = this.#records.get(this.id);
    if (!record) throw new Error('membership: this machine has no record of itself');
    return record;
  }

  /** Signs `claim` and makes it this node's own record. */
  publish(claim: Claim, nowMs: number): readonly Change[] {
    const body = claimText(claim);
    const { publicKey } = this.#seal;
    const signed = { body, publicKey, signature: this.#seal.sign(body) };
    return this.#put({ ...claim, signed, accusations: [] }, nowMs);
  }

  /** Validates a record from a peer or from disk and merges it. */
  hear(carried: CarriedRecord, nowMs: number): MergeResult {
    const { signed } = carried;
    const holder = this.#holders.get(signed.signature);
    const known = holder === undefined ? undefined : this.#records.get(holder);
    if (known?.signed.body === signed.body && known.signed.publicKey === signed.publicKey)
      return this.#hearAccusations(known, known, carried.accusations, nowMs);
    if (isOutdated(signed.body, id => this.#records.get(id))) return nothing;
    const reject = (reason: Rejection, subject: string): MergeResult => ({
      ...nothing,
      rejections: [{ subject, reason }],
    });
    const claim = claimFrom(signed.body);
    if (typeof claim === 'string') return reject(claim, '');
    const { id, epoch, incarnation } = claim;
    if (this.#seal.idOf(signed.publicKey) !== id) return reject('wrong-key', id);
    const before = this.#records.get(id);
    const isDuplicate = before?.epoch === epoch && before.boot !== claim.boot;
    if (before && compareClaims({ ...claim, signed }, before) < 0) {
      const verified = isDuplicate && this.#seal.verify(signed.publicKey, signed.body, signed.signature);
      return verified ? { ...nothing, subject: id, duplicate: claim } : { ...nothing, subject: id };
    }
    if (!before && epoch <= (this.#tombstones.get(id) ?? -1)) return reject('forgotten', id);
    if (incarnation - (before?.epoch === epoch ? before.incarnation : 0) > incarnationJumpMax)
      return reject('absurd', id);
    if (!this.#seal.verify(signed.publicKey, signed.body, signed.signature))
      return reject('bad-signature', id);
    if (!before && !this.#makeRoom()) return reject('table-full', id);
    if (id === this.id) {
      const accusers = accusersOf(carried.accusations);
      return { ...nothing, subject: id, ofSelf: { claim, accusers } };
    }
    const record: MemberRecord = { ...claim, signed, accusations: [] };
    const result = this.#hearAccusations(before, record, carried.accusations, nowMs);
    return isDuplicate ? { ...result, duplicate: claim } : result;
  }

  /** Adds this node's own evidence about a member, unless this node has already reported the same or stronger evidence. */
  accuse(id: string, evidence: Evidence, nowMs: number): readonly Change[] {
    const record = this.#records.get(id);
    const unneeded = evidence === 'heard' && record?.accusations.length === 0;
    if (!record || unneeded || isEnded(record.state)) return [];
    const signature = this.#seal.sign(accusationText(record, evidence));
    const accusation = { observer: this.id, evidence, publicKey: this.#seal.publicKey, signature };
    const accusations = joinAccusations(record.accusations, [accusation]);
    if (accusations === record.accusations) return [];
    return this.#put({ ...record, state: accusedState(record.state, accusations), accusations }, nowMs);
  }

  /**
   * Declares suspects dead if they have not refuted the accusations in time.
   * @param isDeaf whether the fault probably lies with this node. If so, the timer restarts for each suspect that no other member has
   * accused
   */
  expireSuspects(isDeaf: () => boolean, nowMs: number): readonly Change[] {
    const changes: Change[] = [];
    if (nowMs < this.nextDeathMs()) return changes;
    for (const id of this.#suspectedAtMs.keys()) {
      const record = this.#records.get(id);
      if (!record || this.#deathMs(id) > nowMs) continue;
      const onlyOwn = accusersOf(record.accusations).every(observer => observer === this.id);
      if (onlyOwn && isDeaf()) this.#suspectedAtMs.set(id, nowMs);
      else changes.push(...this.#put({ ...record, state: 'dead' }, nowMs));
    }
    return changes;
  }

  /**
   * Returns when to call `expireSuspects` next, or infinity if there are no suspects. Members are declared dead in batches, so that a
   * failed network switch causes a single event, not one per member (Rapid, section 4.2). A batch is delayed by up to
   * `verdictBatchMs` if other suspects are about to time out or have only just become silent.
   */
  nextDeathMs(): number {
    if (this.#suspectedAtMs.size === 0) return Number.POSITIVE_INFINITY;
    const suspects = [...this.#suspectedAtMs].map(([id, sinceMs]) => {
      return { id, sinceMs, deathMs: this.#deathMs(id) };
    });
    const firstMs = Math.min(...suspects.map(({ deathMs }) => deathMs));
    const untilMs = firstMs + verdictBatchMs;
    const isOpen = suspects.some(
      ({ id, sinceMs, deathMs }) =>
        deathMs > untilMs && firstMs - sinceMs < verdictBatchMs && this.#isCalledSilent(id),
    );
    if (isOpen) return untilMs;
    return Math.max(...suspects.map(({ deathMs }) => (deathMs <= untilMs ? deathMs : firstMs)));
  }

  /** True if any observer reports the member as silent or gone. */
  #isCalledSilent(id: string): boolean {
    const reports = this.#records.get(id)?.accusations ?? [];
    return reports.some(({ evidence }) => evidence === 'silent' || evidence === 'gone');
  }

  /** Restores the `dead` state of a member loaded from disk, provided that its record still marks it as suspected. */
  markDead(id: string, nowMs: number): void {
    const record = this.#records.get(id);
    if (record && isAccused(record)) this.#put({ ...record, state: 'dead' }, nowMs);
  }

  /** Sets the list of admitted members, whose records are never deleted. */
  hold(members: readonly string[]): void {
    this.#held = new Set(members);
  }

  /**
   * If the table is full, deletes the record of a dead or departed member that was never admitted. This stops a malicious node from filling
   * the table with fake members to keep real ones out. Returns false if the table remains full.
   */
  #makeRoom(): boolean {
    if (this.#records.size < membersMax) return true;
    for (const id of this.#endedAtMs.keys()) {
      const record = this.#records.get(id);
      if (!record || this.#held.has(id)) continue;
      this.#remove(record);
      this.#forgotten.push(id);
      return true;
    }
    return false;
  }

  /**
   * Deletes the expired records of dead or departed members that were never admitted. If there are too many such records, also deletes the
   * oldest ones. Returns the IDs of the deleted members.
   */
  reap(nowMs: number): readonly string[] {
    const reaped = this.#forgotten.splice(0);
    const strangers = [...this.#endedAtMs].filter(([id]) => !this.#held.has(id));
    const surplus = strangers.length - endedStrangersMax;
    for (const [at, [id, endedAtMs]] of strangers.entries()) {
      const record = this.#records.get(id);
      const lifeMs = record?.state === 'left' ? reapLeftMs : reapDeadMs;
      if (!record || (at >= surplus && nowMs - endedAtMs < lifeMs)) continue;
      this.#remove(record);
      reaped.push(id);
    }
    return reaped;
  }

  /** Returns how long this node has suspected a member, or undefined if the member is not a suspect. */
  suspectedForMs(id: string, nowMs: number): number | undefined {
    const sinceMs = this.#suspectedAtMs.get(id);
    return sinceMs === undefined ? undefined : nowMs - sinceMs;
  }

  #hearAccusations(
    before: MemberRecord | undefined,
    record: MemberRecord,
    heard: readonly Accusation[],
    nowMs: number,
  ): MergeResult {
    const rejections: { subject: string; reason: Rejection }[] = [];
    const verified = heard.filter(accusation => {
      const known = record.accusations.find(({ observer }) => observer === accusation.observer);
      if (known && strength(known) >= strength(accusation)) return false;
      const { observer, evidence, publicKey, signature } = accusation;
      const honest =
        observer !== record.id &&
        this.#seal.idOf(publicKey) === observer &&
        this.#seal.verify(publicKey, accusationText(record, evidence), signature);
      if (!honest) rejections.push({ subject: record.id, reason: 'forged-accusation' });
      return honest;
    });
    const { id } = record;
    if (id === this.id) {
      const result = { ...nothing, rejections, subject: id, same: heard.length === 0 };
      const accusers = accusersOf(verified);
      return accusers.length === 0 ? result : { ...result, ofSelf: { claim: record, accusers } };
    }
    const accusations = joinAccusations(record.accusations, verified);
    const left = record.state === 'left';
    const after = left ? record : { ...record, state: accusedState(record.state, accusations), accusations };
    const merged = before ? this.#settled(mergeRecords(before, after)) : after;
    const known = before && merged.signed === before.signed && merged.accusations === before.accusations;
    const changes = known ? [] : this.#put(merged, nowMs);
    const same = merged.accusations.every(each => heard.some(other => other.observer === each.observer));
    return { rejections, changes, subject: id, same };
  }

  #put(record: MemberRecord, nowMs: number): readonly Change[] {
    const before = this.#records.get(record.id);
    const after = this.#settled(record);
    if (before) this.#holders.delete(before.signed.signature);
    this.#holders.set(after.signed.signature, after.id);
    this.#records.set(after.id, after);
    this.#moveAddress(before, after);
    this.#tombstones.delete(after.id);
    this.digest.replace(before, after);
    const { id, state } = after;
    this.present.set(id, !isEnded(state));
    this.known.set(id, true);
    this.#keepTime(before, after, nowMs);
    return [{ before, after }, ...this.#resettle(this.#lossy.replace(before, after), nowMs)];
  }

  #moveAddress(before: MemberRecord | undefined, after: MemberRecord | undefined): void {
    if (before?.address === after?.address) return;
    if (before) {
      const there = this.#byAddress.get(before.address);
      there?.delete(before.id);
      if (there?.size === 0) this.#byAddress.delete(before.address);
    }
    if (after)
      this.#byAddress.set(after.address, (this.#byAddress.get(after.address) ?? new Set()).add(after.id));
  }

  /** Records when a member became a suspect and when it died or left. Each new incarnation restarts the suspicion timer. */
  #keepTime(before: MemberRecord | undefined, after: MemberRecord, nowMs: number): void {
    const { id, state } = after;
    const same = before?.epoch === after.epoch && before.incarnation === after.incarnation;
    if (!isAccused(after) || id === this.id) this.#suspectedAtMs.delete(id);
    else if (!same || !this.#suspectedAtMs.has(id)) this.#suspectedAtMs.set(id, nowMs);
    if (!isEnded(state)) this.#endedAtMs.delete(id);
    else if (before?.state !== state) this.#endedAtMs.set(id, nowMs);
  }

  /**
   * Returns the number of observers needed to confirm a suspicion. Suspected members still count as observers, because they may in fact be
   * healthy.
   */
  #observersNeeded(): number {
    const { size } = this.present;
    return observersNeeded(neighboursFor(size + 1), size);
  }

  #deathMs(id: string): number {
    const reports = this.#records.get(id)?.accusations.map(each => each.evidence) ?? [];
    const needed = this.#observersNeeded();
    const lifeMs = suspicionLifeMs(reports, needed, this.#records.size, this.#isDegraded(id));
    return (this.#suspectedAtMs.get(id) ?? Number.POSITIVE_INFINITY) + lifeMs;
  }

  #resettle(subjects: ReadonlySet<string>, nowMs: number): readonly Change[] {
    return [...subjects].flatMap(subject => {
      const record = this.#records.get(subject);
      return record && this.#settled(record) !== record ? this.#put(record, nowMs) : [];
    });
  }

  /**
   * Derives the state `alive`, `suspect` or `degraded` from the reports of other members. A `dead` or `left` record is returned unchanged.
   * A degraded member is never shown as a suspect, because silence is normal on its links.
   */
  #settled(record: MemberRecord): MemberRecord {
    if (isEnded(record.state)) return record;
    const state = this.#isDegraded(record.id) ? 'degraded' : accusedState(record.state, record.accusations);
    return state === record.state ? record : { ...record, state };
  }

  #isDegraded(id: string): boolean {
    const observers = this.#lossy.about(id);
    return observers > 0 && observers >= this.#observersNeeded();
  }

  #remove(record: MemberRecord): void {
    const { id, epoch, signed } = record;
    this.#records.delete(id);
    this.#holders.delete(signed.signature);
    this.#moveAddress(record, undefined);
    this.digest.replace(record, undefined);
    this.present.set(id, false);
    this.known.set(id, false);
    this.#endedAtMs.delete(id);
    this.#suspectedAtMs.delete(id);
    this.#tombstones.set(id, epoch);
    const [oldest] = this.#tombstones.keys();
    if (this.#tombstones.size > tombstonesMax && oldest !== undefined) this.#tombstones.delete(oldest);
  }
}
