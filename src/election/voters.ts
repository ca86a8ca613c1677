// Chooses the voters and learners, and explains the choice. The leader runs this code after it handles each input, and proposes the result
// as the new Raft configuration.

import type { VoterOverride } from '../model/state/cluster-state.ts';
import { learnersMax, replaceVoterAfterMs, spreadVotersAfterMs, steadyAfterMs } from './limits.ts';
import { type Configuration, sameMembers } from './quorum.ts';

/** This node's view of an admitted node. */
export interface VoterCandidate {
  readonly id: string;
  readonly alive: boolean;
  /** A problem affecting a live node, such as `disk-full`; empty if the node is healthy. */
  readonly problem: string;
  /** A long-term reason to prefer other nodes as voters, such as `wireless`; empty if there is none. */
  readonly weakLink: string;
  /** Milliseconds that the node has spent in its current state (healthy, affected by its current problem, or not responding). */
  readonly forMs: number;
  /** True if the node's log is at most a few entries behind the leader's. */
  readonly caughtUp: boolean;
  /** The operator's `site` tag; empty if it is not set. */
  readonly site: string;
  readonly override: VoterOverride | undefined;
  /** Set from the beginning of an orderly shutdown until the node is back. */
  readonly isShuttingDown?: boolean;
}

export interface VoterChoice {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

/**
 * Returns the configuration that the leader should propose next, or undefined if no change is needed. The cluster goes from one voter to
 * three in a single joint configuration change, so it never has exactly two voters. The number of voters decreases only if an operator
 * lowers the target or removes nodes.
 * @param wanted target number of voters: 1, 3 or 5
 * @param self ID of the leader, which is the last voter to be replaced
 */
export function decideConfiguration(
  present: Configuration,
  admitted: readonly VoterCandidate[],
  wanted: number,
  self: string,
): VoterChoice | undefined {
  if (present.outgoing.length > 0) return undefined;
  const known = new Map(admitted.map(node => [node.id, node]));
  const voters = chooseVoters(present, known, wanted, self);
  const learners = chooseLearners(present, admitted, voters, known);
  const same = sameMembers(voters, present.voters) && sameMembers(learners, present.learners);
  return same ? undefined : { voters, learners };
}

type Known = ReadonlyMap<string, VoterCandidate>;

function chooseVoters(present: Configuration, known: Known, wanted: number, self: string): string[] {
  const voters = [...present.voters];
  const fewer = (count: number) => {
    const kept = [...voters].sort(
      (a, b) => voterScore(b, self, known) - voterScore(a, self, known) || byId(a, b),
    );
    return voters.filter(id => kept.indexOf(id) < count);
  };
  if (voters.length > wanted) return fewer(wanted);
  const removed = voters.filter(id => !known.has(id)).length;
  const replaceable = Math.min(removed, readyLearners(present, voters, known).length);
  // If there are not enough learners to replace all the removed voters, continue with fewer voters, but keep their number odd.
  const left = voters.length - removed + replaceable;
  if (removed > replaceable) return fewer(Math.max(1, left - (left % 2 === 0 ? 1 : 0)));
  const ready = readyLearners(present, voters, known);
  const heir = heirOfOnlyVoter(voters, ready, known);
  if (heir !== undefined) return [heir];
  const lacking = wanted - voters.length;
  // Add two voters at a time, because there are not enough learners to grow from one voter to five in a single step.
  if (lacking > 0 && ready.length >= 2) return [...voters, ...ready.slice(0, 2)];
  if (lacking > 0 && voters.length === 1) {
    // In a two-node cluster, an operator can still replace the only voter by setting that node's voter override to `never`.
    const unwanted = voters.find(id => known.get(id)?.override === 'never');
    const [replacement] = ready;
    return unwanted !== undefined && replacement !== undefined
      ? voters.map(id => (id === unwanted ? replacement : id))
      : voters;
  }
  for (const substitute of ready) {
    const outgoing = replacedBy(substitute, voters, known, self);
    if (outgoing !== undefined) return voters.map(id => (id === outgoing ? substitute : id));
  }
  return voters;
}

/** The cluster would stop with its only voter. So one that shuts down passes its vote on, and the machine that stops last has the whole log. */
function heirOfOnlyVoter(
  voters: readonly string[],
  ready: readonly string[],
  known: Known,
): string | undefined {
  const only = voters.length === 1 ? known.get(voters[0] ?? '') : undefined;
  if (!only?.isShuttingDown || only.override === 'always') return undefined;
  return ready.find(id => !known.get(id)?.isShuttingDown);
}

/** Returns a voter's score. The voter with the lowest score is replaced first. */
function voterScore(id: string, self: string, known: Known): number {
  const node = known.get(id);
  if (!node) return 0;
  const health = node.alive ? (node.problem !== '' ? 2 : node.weakLink !== '' ? 3 : 4) : 0;
  const overrideScore = node.override === 'always' ? 16 : node.override === 'never' ? -16 : 0;
  return 1 + health + overrideScore + (id === self ? 8 : 0);
}

/** Learners that could become voters now, best first. */
function readyLearners(present: Configuration, voters: readonly string[], known: Known): string[] {
  const ready = present.learners.filter(id => {
    const node = known.get(id);
    return node?.alive === true && node.caughtUp && node.override !== 'never';
  });
  return ready.sort((a, b) => preference(b, voters, known) - preference(a, voters, known) || byId(a, b));
}

/** The voter that `substitute` should replace now, if any. */
function replacedBy(
  substitute: string,
  voters: readonly string[],
  known: Known,
  self: string,
): string | undefined {
  const better = known.get(substitute);
  if (!better) return undefined;
  const lasting = (node: VoterCandidate | undefined) => (node?.forMs ?? 0) >= replaceVoterAfterMs;
  const weakest = [...voters].sort(
    (a, b) => voterScore(a, self, known) - voterScore(b, self, known) || byId(a, b),
  );
  return weakest.find(id => {
    const node = known.get(id);
    if (!node || node.override === 'never') return true;
    if (node.override === 'always') return false;
    if (!node.alive || (node.problem !== '' && better.problem === '')) return lasting(node);
    if (better.override === 'always') return true;
    // The remaining reasons for a replacement are not urgent, so wait until both nodes are stable.
    if (better.problem !== '' || Math.min(better.forMs, node.forMs) < spreadVotersAfterMs) return false;
    const avoidsWeakLink = node.weakLink !== '' && better.weakLink === '';
    return avoidsWeakLink || spreadsSites(better, node, voters, known);
  });
}

/** True if replacing the voter `node` with `better` would spread the voters over more sites. */
function spreadsSites(
  better: VoterCandidate,
  node: VoterCandidate,
  voters: readonly string[],
  known: Known,
): boolean {
  const sites = voters.map(id => known.get(id)?.site ?? '');
  const crowded = sites.filter(site => site === node.site).length > 1;
  const asGood = better.weakLink === '' || node.weakLink !== '';
  return asGood && crowded && better.site !== '' && !sites.includes(better.site);
}

function chooseLearners(
  present: Configuration,
  admitted: readonly VoterCandidate[],
  voters: readonly string[],
  known: Known,
): string[] {
  const eligible = admitted.filter(({ id, override }) => !voters.includes(id) && override !== 'never');
  const rank = (id: string) =>
    preference(id, voters, known) +
    (present.learners.includes(id) ? 1 : 0) -
    (known.get(id)?.alive ? 0 : 128);
  return eligible
    .map(({ id }) => id)
    .filter(id => known.get(id)?.alive === true || present.learners.includes(id))
    .sort((a, b) => rank(b) - rank(a) || byId(a, b))
    .slice(0, learnersMax);
}

/**
 * Scores a node as a potential voter. The criteria, from most to least important, are an operator's override, health, a direct wired
 * connection, stability, and whether the node's site still lacks a voter.
 */
function preference(id: string, voters: readonly string[], known: Known): number {
  const node = known.get(id);
  if (!node) return 0;
  const sites = new Set(voters.map(voter => known.get(voter)?.site));
  const elsewhere = node.site !== '' && !sites.has(node.site);
  return (
    (node.override === 'always' ? 64 : 0) +
    (node.problem === '' ? 32 : 0) +
    (node.weakLink === '' ? 16 : 0) +
    (node.forMs >= steadyAfterMs ? 8 : 0) +
    (elsewhere ? 4 : 0)
  );
}

/** Explains why a node is or is not a voter. @param isLagKnown false on a follower, which cannot know how far another node lags */
export function explainVoter(
  id: string,
  present: Configuration,
  admitted: readonly VoterCandidate[],
  wanted: number,
  isLagKnown: boolean,
): string {
  const node = admitted.find(each => each.id === id);
  if (!node) return 'not admitted to the cluster';
  const seconds = Math.round(node.forMs / 1000);
  const parts: string[] = [];
  if (node.override !== undefined) parts.push(`an operator set this machine to ${node.override} vote`);
  if (!node.alive) parts.push(`silent for ${seconds} s`);
  else if (node.problem !== '')
    parts.push(`${textOfProblem[node.problem] ?? node.problem} (for ${seconds} s)`);
  if (node.weakLink !== '') parts.push(`${node.weakLink} connection, so other machines are preferred`);
  if (present.voters.includes(id)) {
    if (node.override === 'never' || node.problem !== '' || !node.alive)
      parts.push('will be replaced once a healthy, up-to-date learner is available');
    if (parts.length > 0) return parts.join('; ');
    return present.voters.length === 1 ? 'the only voter' : `one of the ${present.voters.length} voters`;
  }
  if (present.outgoing.includes(id)) return 'about to stop voting';
  if (present.learners.includes(id)) {
    if (!isLagKnown) parts.push('spare: receives the log, so that it can replace a voter');
    else parts.push(node.caughtUp ? 'spare: up to date, can replace a voter' : 'catching up');
    return parts.join('; ');
  }
  if (parts.length > 0) return parts.join('; ');
  return `the cluster has enough voters (${wanted}) and learners (${learnersMax})`;
}

const textOfProblem: Readonly<Record<string, string>> = {
  degraded: 'most messages are late or lost',
  'disk-full': 'the disk is full',
  'disk-slow': 'the disk is slow',
};

const byId = (a: string, b: string) => (a < b ? -1 : 1);
