// Decides when the health of the cluster is worth a message. Pure.

import { catalogue, type ProblemCode } from '../../model/problems/catalogue.ts';
import { away } from '../../model/problems/causes.ts';
import { type Finding, isAlarm } from '../../model/problems/finding.ts';
import {
  adviceOn,
  checkOf,
  consequencesOf,
  findingText,
  subjectOf,
  textsOf,
} from '../../model/problems/words.ts';
import { someOf } from '../../model/text.ts';
import { longWaitMs } from '../../model/time-scale.ts';

/** An alarm must last this long, and be gone for as long. Most problems repair themselves sooner. */
const lastingMs = longWaitMs(60_000);
/** A message waits at most this long for a failover, whose outcome belongs into it. */
const failoverWaitMs = longWaitMs(180_000);
/** The end of the last problem waits at most this long for the cluster to become healthy. */
const settleWaitMs = longWaitMs(600_000);
/** Further members with a problem in the same check are only named. */
const textsMax = 5;
/** Enough to recognise a problem when it is resolved. */
const savedLengthMax = 150;

/** The problems that the lab has heard of: the beginning of each text, by its key. */
export type Announced = Readonly<Record<string, string>>;

export interface Situation {
  readonly findings: readonly Finding[];
  readonly announced: Announced;
  readonly nowMs: number;
}

export interface Alert {
  readonly added: Announced;
  /** The keys of the problems that have ended. */
  readonly ended: readonly string[];
  readonly message: { readonly event: 'attention' | 'resolved' | 'healthy'; readonly text: string };
}

/** A member stays one problem while it turns from suspect to dead. */
const sameAs: Partial<Record<ProblemCode, ProblemCode>> = {
  'member-suspect': 'member-dead',
  'member-left': 'member-dead',
};
const failovers: readonly ProblemCode[] = ['home-failing-over', 'slurm-down'];
const silences: readonly ProblemCode[] = [...away, 'laptop-away', 'no-reports'];

/** A role that keeps restarting stays one problem, whatever its last error was. But a mild problem that lasts must not hide a worse one. */
function keyOf(finding: Finding): string {
  const { code, member, role, isFailing } = finding;
  const isDown = isFailing || code === 'role-starting';
  if (isDown) return `${member}:${checkOf(finding)}:${role} failing`;
  return `${subjectOf(finding)}:${checkOf(finding)}:${sameAs[code] ?? code}`;
}

/** A consequence is news only if it needs a fix of its own. */
function isNews(finding: Finding): boolean {
  const { isQuiet, keepsFix } = catalogue[finding.code];
  return isAlarm(finding) && !isQuiet && (!finding.cause || keepsFix === true);
}

/** A problem has not ended just because another one explains it now, or because its member says nothing. */
const mayLast = (key: string, findings: readonly Finding[]) =>
  findings.some(
    each => keyOf(each) === key || (silences.includes(each.code) && key.startsWith(`${each.member}:`)),
  );

function linesOf(
  [check, causes]: readonly [string, readonly Finding[]],
  all: readonly Finding[],
): readonly string[] {
  const others = causes.slice(textsMax).map(({ member }) => member);
  const texts = [
    ...textsOf(causes.slice(0, textsMax)),
    ...(others.length > 0 ? [`also ${others.join(', ')}`] : []),
  ];
  const consequences = causes.flatMap(each => consequencesOf(each, all));
  const advice = new Set([...causes.slice(0, 1), ...consequences].map(adviceOn));
  return [
    `${check}: ${texts.join('; ')}.`,
    ...textsOf(consequences)
      .slice(0, 2 * textsMax)
      .map(text => `- ${text}`),
    ...advice,
  ].filter(Boolean);
}

const beginningOf = (text: string) =>
  text.length > savedLengthMax ? `${text.slice(0, savedLengthMax)}...` : text;

function attentionText(fresh: readonly Finding[], all: readonly Finding[]): string {
  const causes = fresh.filter(({ cause }) => !cause || !fresh.includes(cause));
  const lines = [...Map.groupBy(causes, checkOf)].flatMap(group => linesOf(group, all));
  return ['The cluster needs attention.', ...lines].join('\n');
}

export class Alerts {
  /** Since when each problem has been new, or gone. */
  #changedAtMs = new Map<string, number>();

  /** Returns what to send and to remember; undefined if nothing has changed for long enough. */
  next({ findings, announced, nowMs }: Situation): Alert | undefined {
    const fresh = findings.filter(each => isNews(each) && !Object.hasOwn(announced, keyOf(each)));
    const gone = Object.keys(announced).filter(key => !mayLast(key, findings));
    const changes = [...fresh.map(each => `new ${keyOf(each)}`), ...gone.map(key => `gone ${key}`)];
    this.#changedAtMs = new Map(changes.map(each => [each, this.#changedAtMs.get(each) ?? nowMs]));
    const ageMs = (change: string) => nowMs - (this.#changedAtMs.get(change) ?? nowMs);
    const ended = gone.filter(key => ageMs(`gone ${key}`) >= lastingMs);
    const endedTexts = ended.map(key => announced[key] ?? key);
    const resolved = `Resolved: ${someOf(endedTexts, { shownMax: textsMax, separator: '; ' })}.`;

    const isFailingOver = (finding: Finding) =>
      finding.code !== 'quorum-lost' &&
      findings.some(({ cause, code }) => cause === finding && failovers.includes(code));
    const isDue = (finding: Finding) =>
      ageMs(`new ${keyOf(finding)}`) >= (isFailingOver(finding) ? failoverWaitMs : lastingMs);
    if (fresh.some(isDue)) {
      const added = Object.fromEntries(fresh.map(each => [keyOf(each), beginningOf(findingText(each))]));
      const text = [attentionText(fresh, findings), ...(ended.length > 0 ? [resolved] : [])].join('\n');
      return { added, ended, message: { event: 'attention', text } };
    }

    // Changes that are under way go into the same message.
    if (ended.length === 0 || ended.length < changes.length) return undefined;
    const ending = (event: 'resolved' | 'healthy', text: string): Alert => ({
      added: {},
      ended,
      message: { event, text },
    });
    const partly = ending('resolved', `${resolved} Other problems remain.`);
    if (findings.some(isAlarm)) return partly;
    const isLast = ended.length === Object.keys(announced).length;
    const isSettled = findings.every(({ severity }) => severity === 'notice');
    if (isSettled) return isLast ? ending('healthy', `The cluster is healthy again. ${resolved}`) : partly;
    // Machines that are still starting will soon show whether the other problems have ended too.
    const hasWaited = ended.some(key => ageMs(`gone ${key}`) >= settleWaitMs);
    if (!hasWaited) return undefined;
    return isLast ? ending('resolved', resolved) : partly;
  }
}
