// Decides which problem explains which, and which have lasted long enough to be an alarm. Reads no clock.

import { catalogue, type ProblemCode } from '../../model/problems/catalogue.ts';
import { planned } from '../../model/problems/causes.ts';
import type { Finding, Observed } from '../../model/problems/finding.ts';
import { subjectOf } from '../../model/problems/words.ts';
import { longWaitMs } from '../../model/time-scale.ts';

const isSameRole = (a: Observed, b: Observed) =>
  a.member === b.member && a.service === b.service && a.role === b.role;
const isFault = ({ code, reporter }: Observed) =>
  reporter !== '' && code !== 'role-starting' && catalogue[code].severity !== 'notice';

/** Returns the problem among `all` that directly explains `problem`. */
function causeOf(
  problem: Observed,
  all: ReadonlyMap<ProblemCode, readonly Observed[]>,
): Observed | undefined {
  const { explainedBy = [], explainedByAny = [], severity } = catalogue[problem.code];
  if (severity === 'notice') return undefined;
  const withCodes = (codes: readonly ProblemCode[]) => codes.flatMap(code => all.get(code) ?? []);
  const isReported = problem.reporter !== '';
  // A role's own fault is the cause of the outage of its service, and of the failure of its join.
  const ofRole =
    isReported || problem.role === ''
      ? []
      : [...all.values()].flat().filter(each => isFault(each) && isSameRole(each, problem));
  const candidates = [
    ...withCodes(isReported ? planned : []).filter(({ member }) => member === problem.reporter),
    ...withCodes(explainedBy).filter(({ member }) => member === problem.member),
    ...withCodes(explainedByAny).filter(each => !(isFault(problem) && isSameRole(each, problem))),
    ...ofRole,
  ];
  return candidates.find(each => each !== problem);
}

/** Follows the causes to the one that nothing explains. Of problems that explain each other, the first stands alone. */
function rootsOf(problems: readonly Observed[]): ReadonlyMap<Observed, Observed> {
  const byCode = Map.groupBy(problems, ({ code }) => code);
  const causes = new Map<Observed, Observed>();
  const rootOf = (problem: Observed): Observed => {
    const cause = causes.get(problem);
    return cause ? rootOf(cause) : problem;
  };
  for (const problem of problems.toReversed()) {
    const cause = causeOf(problem, byCode);
    if (cause && rootOf(cause) !== problem) causes.set(problem, cause);
  }
  return new Map(problems.map(each => [each, rootOf(each)]));
}

/** A role that restarts changes between its problems, so their times are kept until the role has none. */
const placeOf = ({ code, member, reporter, service, role }: Observed) =>
  reporter === '' ? `${code} ${member}` : `${reporter} ${service} ${role}`;

/** A refusal that a role keeps running into is an error. */
function severityOf({ code }: Observed): Finding['severity'] {
  const { severity } = catalogue[code];
  return severity === 'refusal' ? 'error' : severity;
}

/** A problem that returns within this time has not ended. Longer than a daemon runs between two of its crashes. */
const forgottenAfterMs = longWaitMs(300_000);

interface Onset {
  readonly place: string;
  /** Since when the problem has been without an explanation. */
  readonly sinceMs: number;
  /** Since when its place has had only other problems. */
  readonly goneAtMs?: number;
}

const identityOf = (problem: Observed) => `${placeOf(problem)} ${problem.code} ${subjectOf(problem)}`;

export class Onsets {
  #onsets: ReadonlyMap<string, Onset> = new Map();

  /** Returns the findings in the order of `problems`. Call it after every change, so that it sees when each problem began. */
  explain(problems: readonly Observed[], nowMs: number): readonly Finding[] {
    const roots = rootsOf(problems);
    const causes = [...new Set(roots.values())];
    this.#note(
      causes.filter(each => severityOf(each) !== 'notice'),
      nowMs,
    );
    const ofRoots = new Map(causes.map(each => [each, this.#rootFinding(each, nowMs)]));
    return problems.map(problem => {
      const cause = ofRoots.get(roots.get(problem) ?? problem);
      const isHarmless = cause?.severity === 'progress' || cause?.severity === 'notice';
      const severity = isHarmless ? cause.severity : severityOf(problem);
      return ofRoots.get(problem) ?? { ...problem, severity, cause };
    });
  }

  #note(present: readonly Observed[], nowMs: number): void {
    const places = new Set(present.map(placeOf));
    const onsets = new Map<string, Onset>();
    for (const [identity, { place, sinceMs, goneAtMs = nowMs }] of this.#onsets)
      if (places.has(place) && nowMs - goneAtMs < forgottenAfterMs)
        onsets.set(identity, { place, sinceMs, goneAtMs });
    for (const problem of present) {
      const { sinceMs = nowMs } = onsets.get(identityOf(problem)) ?? {};
      onsets.set(identityOf(problem), { place: placeOf(problem), sinceMs });
    }
    this.#onsets = onsets;
  }

  #rootFinding(problem: Observed, nowMs: number): Finding {
    const { afterMs = 0 } = catalogue[problem.code];
    const onset = this.#onsets.get(identityOf(problem));
    const isRecent = onset !== undefined && nowMs - onset.sinceMs < longWaitMs(afterMs);
    return { ...problem, severity: isRecent ? 'progress' : severityOf(problem), cause: undefined };
  }
}
