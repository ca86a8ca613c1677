// Decides when the health of the cluster is worth a message. Pure.
import type { DescribedProblem, ProblemCode } from '../../model/problems.ts';

/** A problem must last this long, and be gone for as long. Most problems repair themselves sooner. */
const lastingMs = 60_000;
/** The same for a role that is starting, and for everything during a planned reboot. */
const patientMs = 15 * 60_000;

export interface Situation {
  readonly problems: readonly DescribedProblem[];
  /** The problems that the lab has heard of. */
  readonly announced: readonly string[];
  readonly isRebooting: boolean;
  readonly nowMs: number;
}

export interface Alert {
  readonly announced: readonly string[];
  /** Absent if only some of the problems have ended. */
  readonly message?: { readonly event: 'attention' | 'healthy'; readonly text: string };
}

/** A drain is somebody's decision, or has a cause that is a problem of its own. */
const unannounced: readonly ProblemCode[] = ['member-drained', 'operation-running'];
/** Further members with a problem in the same check are only named. */
const textsMax = 5;

/** A member stays one problem while it turns from suspect to dead, and so does a role that keeps restarting. */
const sameAs: Partial<Record<ProblemCode, ProblemCode>> = {
  'member-suspect': 'member-dead',
  'member-left': 'member-dead',
  'role-starting': 'role-failing',
};

/** A mild problem that lasts must not hide a worse one. */
const keyOf = ({ check, member, code, args }: DescribedProblem) =>
  [
    check,
    member,
    sameAs[code] ?? code,
    ...('role' in args ? [args.role] : []),
    ...('name' in args ? [args.name] : []),
  ].join(':');

function lineOf([check, all]: readonly [string, readonly DescribedProblem[]]): string {
  const others = all.slice(textsMax).map(({ member }) => member);
  const texts = all.slice(0, textsMax).map(({ text }) => text);
  if (others.length > 0) texts.push(`also ${others.join(', ')}`);
  return `${check}: ${texts.join('; ')}. ${all[0]?.fix}`.trim();
}

export class Alerts {
  /** Since when each problem has been new, or gone. */
  #changedAtMs = new Map<string, number>();

  /** Returns what to send and to remember; undefined if nothing has changed for long enough. */
  next({ problems, announced, isRebooting, nowMs }: Situation): Alert | undefined {
    const worthy = problems.filter(
      ({ code, check, state }) => !unannounced.includes(code) && check !== 'notify' && state !== 'running',
    );
    const present = new Map(worthy.map(each => [keyOf(each), each]));
    const changed = new Set(present.keys()).symmetricDifference(new Set(announced));
    const changeOf = (key: string) => `${present.has(key) ? 'new' : 'gone'} ${key}`;
    const sinceMs = (key: string) => this.#changedAtMs.get(changeOf(key)) ?? nowMs;
    this.#changedAtMs = new Map([...changed].map(key => [changeOf(key), sinceMs(key)]));
    const isExpected = (key: string) =>
      present.has(key) && (isRebooting || present.get(key)?.state === 'starting');
    const due = [...changed].filter(key => nowMs - sinceMs(key) >= (isExpected(key) ? patientMs : lastingMs));
    const left = announced.filter(key => !due.includes(key));
    if (due.some(key => present.has(key))) {
      const fresh = Map.groupBy(
        worthy.filter(each => changed.has(keyOf(each))),
        ({ check }) => check,
      );
      const text = ['The cluster needs attention.', ...[...fresh].map(lineOf)].join('\n');
      return { announced: [...new Set([...left, ...present.keys()])], message: { event: 'attention', text } };
    }
    if (due.length === 0 || (left.length === 0 && present.size > 0)) return undefined;
    return {
      announced: left,
      ...(left.length === 0 && { message: { event: 'healthy', text: 'The cluster is healthy again.' } }),
    };
  }
}
