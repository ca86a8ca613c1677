// Chooses the leader's next task: admitting a new node, raising the cluster version, or changing the voters and learners.
import { isApproved } from '../model/state/admission.ts';
import type { ClusterState } from '../model/state/cluster-state.ts';
import type { Command } from '../model/state/command.ts';
import { mayRaiseVersion } from '../model/state/versions.ts';
import { mayStillYield } from './bootstrap.ts';
import {
  admissionBurst,
  admissionProofMs,
  admissionRefillMs,
  caughtUpLagMax,
  discoveryWindowMs,
  formerSelfWaitMs,
  handOverRetryMaxMs,
  handOverRetryMinMs,
  provenAdmissionMs,
} from './limits.ts';
import type { Conflict, MemberAdvice } from './messages.ts';
import type { Configuration } from './quorum.ts';
import type { Raft } from './raft.ts';
import { decideConfiguration, explainVoter, type VoterCandidate, type VoterChoice } from './voters.ts';

export type LeaderAction =
  | { readonly kind: 'propose'; readonly command: Command }
  | (VoterChoice & { readonly kind: 'reconfigure' })
  /** The leader should no longer be a voter. It transfers leadership, and its successor then removes it from the set of voters. */
  | { readonly kind: 'step-aside' }
  /** The leader's disk is full, and `successor` is a healthy voter. */
  | { readonly kind: 'hand-over'; readonly successor: string };

/** Placeholder for a node without a member record. */
const unknown = { alive: false, problem: '', weakLink: '', site: '' };

export class LeaderTasks {
  readonly #own: string;
  readonly #clusterVersion: number;
  #members: readonly MemberAdvice[] = [];
  /**
   * Maps each member to its condition and the time at which that condition began. The condition is a description of a problem, `silent`, or
   * an empty string if the member is healthy.
   */
  readonly #conditions = new Map<string, { readonly condition: string; readonly sinceMs: number }>();
  /** Maps each neighbour to the time at which its stream opened. */
  #connectedAtMs: ReadonlyMap<string, number> = new Map();
  /** Token bucket for the admission rate limit: `left` tokens remained at `atMs`. */
  #admissions = { left: admissionBurst, atMs: 0 };
  /** When the leader last admitted a node that had stayed connected for `admissionProofMs`. */
  #provenAtMs = Number.NEGATIVE_INFINITY;
  /** Earliest time for the next attempt to hand over because of a full disk. */
  #handOverAtMs = 0;

  /** @param clusterVersion highest cluster version that this agent supports */
  constructor(own: string, clusterVersion: number) {
    this.#own = own;
    this.#clusterVersion = clusterVersion;
  }

  /** Updates the member list from the membership layer's latest report. */
  advise(members: readonly MemberAdvice[], nowMs: number): void {
    this.#members = members;
    for (const { id, alive, problem } of members) {
      const condition = alive ? problem : 'silent';
      if (this.#conditions.get(id)?.condition !== condition)
        this.#conditions.set(id, { condition, sinceMs: nowMs });
    }
  }

  /** Updates the set of connected neighbours. */
  meet(neighbours: ReadonlySet<string>, nowMs: number): void {
    const before = this.#connectedAtMs;
    this.#connectedAtMs = new Map([...neighbours].map(id => [id, before.get(id) ?? nowMs]));
  }

  /**
   * Returns the leader's next action. Returns undefined if there is nothing to do or a configuration change is in progress. Call this only
   * after all earlier actions have been committed.
   */
  next(raft: Raft, state: ClusterState, nowMs: number): LeaderAction | undefined {
    // Index the members by name to keep the loop fast even if a malicious node announces hundreds of fake newcomers.
    const admitted = this.#members.filter(({ id }) => Object.hasOwn(state.nodes, id));
    const byName = Map.groupBy(admitted, ({ name }) => name);
    const byGivenName = Map.groupBy(admitted, ({ id }) => state.nodes[id]?.name);
    for (const newcomer of this.#newcomers(raft, state)) {
      const { id: node, name, clusterVersion, tags } = newcomer;
      if (clusterVersion < state.clusterVersion || !isApproved(state, node)) continue;
      const hereForMs = nowMs - (this.#conditions.get(node)?.sinceMs ?? nowMs);
      // The newcomer, or the next node to answer, may know a cluster that this one should join.
      if (mayStillYield(state) && hereForMs < discoveryWindowMs) continue;
      // A member that was renamed may be reinstalled under either name.
      const namesakes = [...(byName.get(name) ?? []), ...(byGivenName.get(name) ?? [])];
      const former = namesakes.find(member => isSameMachine(member, newcomer));
      if (former && !former.gone) {
        // The newcomer looks like a reinstalled member, so wait until that member is declared dead and can be replaced. If the member stays
        // alive, the newcomer is a different machine that has a cloned disk or lacks a unique serial number.
        if (!former.alive || hereForMs < formerSelfWaitMs) continue;
      }
      if (!this.#mayAdmit(node, nowMs)) continue;
      const replaces = former?.gone ? { replaces: former.id } : {};
      return { kind: 'propose', command: { kind: 'admit', node, name, ...replaces, ...(tags && { tags }) } };
    }
    const clusterVersion = this.#commonVersion(state);
    if (clusterVersion > state.clusterVersion && mayRaiseVersion(state))
      return { kind: 'propose', command: { kind: 'raise-version', clusterVersion } };
    if (raft.replica.reconfiguring) return undefined;
    const candidates = this.#candidates(raft, state, nowMs);
    const choice = decideConfiguration(raft.configuration, candidates, state.voting.wanted, this.#own);
    if (!choice) return this.#handOverIfFull(raft.configuration, candidates, nowMs);
    // A sole voter has no peer to transfer leadership to. Instead, it remains leader until its replacement has the whole log, and then
    // steps down.
    const mayLead = choice.voters.includes(this.#own) || raft.configuration.voters.length === 1;
    return mayLead ? { kind: 'reconfigure', ...choice } : { kind: 'step-aside' };
  }

  /** `Raft.setFit` tries one transfer. That attempt can fail, or all voters may be unfit at the time. */
  #handOverIfFull(
    { voters }: Configuration,
    candidates: readonly VoterCandidate[],
    nowMs: number,
  ): LeaderAction | undefined {
    const own = candidates.find(({ id }) => id === this.#own);
    if (own?.problem !== 'disk-full' || own.forMs < handOverRetryMinMs || nowMs < this.#handOverAtMs)
      return undefined;
    const successor = candidates.find(
      ({ id, alive, caughtUp, problem }) => voters.includes(id) && alive && caughtUp && problem === '',
    );
    if (!successor) return undefined;
    this.#handOverAtMs = nowMs + Math.min(own.forMs, handOverRetryMaxMs);
    return { kind: 'hand-over', successor: successor.id };
  }

  /** Returns true if the admission limits allow the leader to admit this node now. If so, also counts the admission towards the limits. */
  #mayAdmit(id: string, nowMs: number): boolean {
    const connectedForMs = nowMs - (this.#connectedAtMs.get(id) ?? nowMs);
    if (connectedForMs >= admissionProofMs && nowMs - this.#provenAtMs >= provenAdmissionMs) {
      this.#provenAtMs = nowMs;
      return true;
    }
    const { left, atMs } = this.#admissions;
    const now = Math.min(admissionBurst, left + (nowMs - atMs) / admissionRefillMs);
    this.#admissions = { left: now >= 1 ? now - 1 : now, atMs: nowMs };
    return now >= 1;
  }

  /** @param shown the configuration to explain; the caller may not have seen Raft's latest one yet */
  reasons(raft: Raft, state: ClusterState, shown: Configuration, nowMs: number): ReadonlyMap<string, string> {
    const candidates = this.#candidates(raft, state, nowMs);
    const { wanted } = state.voting;
    const isLeader = raft.leading !== undefined;
    return new Map(
      candidates.map(({ id }) => [
        id,
        explainVoter(id, shown, candidates, wanted, isLeader || id === this.#own),
      ]),
    );
  }

  /** Returns the new nodes that cannot be admitted, each with a hint for the operator. */
  notAdmitted(raft: Raft, state: ClusterState): readonly { reason: Conflict; id: string; text: string }[] {
    return this.#newcomers(raft, state).flatMap(({ id, name, clusterVersion }) => {
      if (clusterVersion < state.clusterVersion) {
        const text = `cannot admit ${name}: it supports cluster version ${clusterVersion}, but this cluster requires version ${state.clusterVersion}`;
        return { reason: 'too-old', id, text: `${text}. Upgrade ClusterOS on ${name}` };
      }
      if (isApproved(state, id)) return [];
      const fix = `run "clusterctl member approve ${name}" to admit it`;
      return { reason: 'unapproved', id, text: `${name} is waiting for approval: ${fix}` };
    });
  }

  /** Candidates for admission: live nodes that do not belong to another cluster and have never been admitted or removed. */
  #newcomers({ clusterId: own }: Raft, { nodes, removed }: ClusterState): readonly MemberAdvice[] {
    return this.#members.filter(
      ({ id, alive, clusterId }) =>
        alive && ['', own].includes(clusterId) && !Object.hasOwn(nodes, id) && !Object.hasOwn(removed, id),
    );
  }

  /** The highest cluster version that all nodes support, including offline nodes. Returns 0 if any node's version is unknown. */
  #commonVersion({ nodes }: ClusterState): number {
    const versions = new Map(this.#members.map(({ id, clusterVersion }) => [id, clusterVersion]));
    versions.set(this.#own, this.#clusterVersion);
    return Math.min(...Object.keys(nodes).map(id => versions.get(id) ?? 0));
  }

  #candidates(raft: Raft, state: ClusterState, nowMs: number): VoterCandidate[] {
    const members = new Map(this.#members.map(member => [member.id, member]));
    return Object.keys(state.nodes).map(id => {
      const { alive, problem, weakLink, site } = members.get(id) ?? unknown;
      return {
        id,
        alive: alive || id === this.#own,
        problem,
        weakLink,
        site,
        forMs: nowMs - (this.#conditions.get(id)?.sinceMs ?? nowMs),
        caughtUp: id === this.#own || (raft.leading?.lagOf(id) ?? Number.POSITIVE_INFINITY) <= caughtUpLagMax,
        override: state.voting.overrides[id] ?? (members.get(id)?.isTransient ? 'never' : undefined),
        isShuttingDown: members.get(id)?.isShuttingDown ?? false,
      };
    });
  }
}

/**
 * True if two identities with the same name probably belong to the same machine. A machine gets a second identity when it is reinstalled or
 * loses its data folder. Compares their hardware identifiers or, if either is unknown, their addresses.
 */
function isSameMachine(a: MemberAdvice, b: MemberAdvice): boolean {
  return a.machine !== '' && b.machine !== '' ? a.machine === b.machine : a.address === b.address;
}
