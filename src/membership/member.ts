// Defines a member record: a description signed by the member, plus any accusations (reports from other members that it may have failed).
// Merging records is commutative, associative and idempotent, so the order in which they arrive does not matter.

import type { Capability, Facts } from '../model/facts.ts';
import type { ServiceReport } from '../model/report.ts';
import { accusationsMax } from './limits.ts';

/**
 * - `alive` and `left`: reported by the member itself
 * - `suspect`: accused by other members
 * - `dead`: did not refute the accusations in time
 * - `degraded`: several other members report lossy links to this member
 */
export type MemberState = 'alive' | 'suspect' | 'degraded' | 'dead' | 'left';

/** True for members that are dead or have left. */
export function isEnded(state: MemberState): boolean {
  return state === 'dead' || state === 'left';
}
/** True for members that respond, even if only over lossy links. */
export function isReachable(state: MemberState): boolean {
  return state === 'alive' || state === 'degraded';
}

/** The description that a member publishes. Each change requires a higher incarnation number. */
export interface MemberDescription {
  readonly name: string;
  /** Address of the member's agent (HOST:PORT). The address can change, so it does not identify the member. */
  readonly address: string;
  /** Software version. */
  readonly version: string;
  /** ID of the member's cluster; empty if it has none. */
  readonly clusterId: string;
  /** Number of nodes admitted to the member's cluster, as far as the member knows; 0 if it has no cluster. */
  readonly clusterSize: number;
  readonly capabilities: readonly Capability[];
  readonly facts: Facts;
  /** The tags in node.yaml. The cluster state takes them over when the member is admitted. */
  readonly tags: Readonly<Record<string, string>>;
  readonly services: readonly ServiceReport[];
  /**
   * Every role has been reconciled with the log up to this index, in the run of the agent that `boot` names. This includes the roles that
   * had nothing to report. 0 until then; absent for an agent without roles.
   */
  readonly observedGeneration?: number;
  /** Sorted IDs of the members to which this member has a lossy link. */
  readonly lossy: readonly string[];
  /** Highest cluster version that the member's agent supports. */
  readonly clusterVersion: number;
  /** Sorted list of problems on the machine, such as `disk-full` and `disk-slow`. */
  readonly problems: readonly string[];
  /** Previous IDs of the member's cluster. Each recovery gives the cluster a new ID. */
  readonly formerClusters: readonly string[];
}

/** The content that a member signs: its description, and the counters that determine which version is newer. */
export interface Claim extends MemberDescription {
  /** Hash of the member's public key. */
  readonly id: string;
  /** Boot counter, which the agent saves before sending its first packet. */
  readonly epoch: number;
  /** Random per-boot string that distinguishes two machines with the same identity. */
  readonly boot: string;
  /** Starts at 1 in each epoch, and increases whenever the member changes its claim or refutes an accusation. */
  readonly incarnation: number;
  readonly state: 'alive' | 'left';
}

/** A claim with its signature. The signed text is kept unchanged, so that a node can forward fields that it does not recognise. */
export interface SignedClaim {
  /** JSON of a Claim. */
  readonly body: string;
  /** The member's raw Ed25519 public key, in base64. */
  readonly publicKey: string;
  /** Signature of `body`, in base64. */
  readonly signature: string;
}

/**
 * The evidence that an observer can report about a member, weakest first.
 * - `heard`: the observer still receives messages from the member, and vouches for it.
 * - `stalled`: the member is silent, but either its machine accepts connections or the link was already lossy.
 * - `silent`: neither the member nor its machine responds.
 * - `gone`: the machine refuses connections, so the process has exited.
 */
export const evidences = ['heard', 'stalled', 'silent', 'gone'] as const;
export type Evidence = (typeof evidences)[number];

/**
 * An observer's signed evidence about one incarnation of a member. `heard` means that the member is alive; any other value means that it
 * may have failed.
 */
export interface Accusation {
  readonly observer: string;
  readonly evidence: Evidence;
  readonly publicKey: string;
  readonly signature: string;
}

/** The part of a record that members send to each other. */
export interface CarriedRecord {
  readonly signed: SignedClaim;
  readonly accusations: readonly Accusation[];
}

export interface MemberRecord extends Omit<Claim, 'state'>, CarriedRecord {
  readonly state: MemberState;
}

/** The text that an observer signs to accuse the given incarnation of a member. */
export function accusationText({ id, epoch, incarnation }: Claim | MemberRecord, evidence: Evidence): string {
  return `clusteros accusation v1 ${id} ${epoch} ${incarnation} ${evidence}`;
}

/**
 * Compares two claims from the same member, for `sort`. Orders them by epoch, then incarnation, then state (`alive` before `left`), and
 * finally by the signed text. A well-behaved member never signs two claims that need this last tie-breaker.
 */
export function compareClaims(a: OrderedClaim, b: OrderedClaim): number {
  if (a.epoch !== b.epoch) return a.epoch - b.epoch;
  if (a.incarnation !== b.incarnation) return a.incarnation - b.incarnation;
  const [left, right] = [a.state === 'left' ? 1 : 0, b.state === 'left' ? 1 : 0];
  if (left !== right) return left - right;
  const [mine, theirs] = [a.signed.body, b.signed.body];
  return mine < theirs ? -1 : mine > theirs ? 1 : 0;
}

type OrderedClaim = Pick<MemberRecord, 'epoch' | 'incarnation' | 'state' | 'signed'>;

/**
 * Merges two records for the same member. The record with the newer claim wins. If the claims are equal, the accusations are combined.
 * Returns `a` itself if `b` adds nothing.
 */
export function mergeRecords(a: MemberRecord, b: MemberRecord): MemberRecord {
  const order = compareClaims(a, b);
  if (order !== 0) return order > 0 ? a : b;
  const accusations = joinAccusations(a.accusations, b.accusations);
  return accusations === a.accusations ? a : { ...a, state: accusedState(a.state, accusations), accusations };
}

/** Returns the observers that accuse the member, excluding those that vouch for it. */
export function accusersOf(accusations: readonly Accusation[]): string[] {
  return accusations.filter(({ evidence }) => evidence !== 'heard').map(({ observer }) => observer);
}

/** A member is a suspect while more observers accuse it than vouch for it. If it has already been declared dead, it stays dead instead. */
export function accusedState(state: MemberState, accusations: readonly Accusation[]): MemberState {
  const accusers = accusersOf(accusations).length;
  if (state === 'left') return state;
  if (2 * accusers <= accusations.length) return 'alive';
  return state === 'dead' ? state : 'suspect';
}

/**
 * Combines two lists of accusations. Keeps only each observer's strongest evidence. The result is sorted by observer and has at most
 * `accusationsMax` entries. Returns `a` itself if `b` adds nothing.
 */
export function joinAccusations(a: readonly Accusation[], b: readonly Accusation[]): readonly Accusation[] {
  const strongest = new Map(a.map(each => [each.observer, each]));
  for (const each of b) {
    const known = strongest.get(each.observer);
    if (!known || strength(each) > strength(known)) strongest.set(each.observer, each);
  }
  const kept = [...strongest.values()]
    .sort((x, y) => strength(y) - strength(x) || (x.observer < y.observer ? -1 : 1))
    .slice(0, accusationsMax)
    .sort((x, y) => (x.observer < y.observer ? -1 : 1));
  return kept.length === a.length && kept.every((each, i) => each === a[i]) ? a : kept;
}

export function strength({ evidence }: Accusation): number {
  return evidences.indexOf(evidence);
}
