// Decides when the health of the cluster is worth a message. Pure.
import type { HealthResult } from '../../reconcile/definition.ts';

/** A problem must last this long, and be gone for as long. Most problems repair themselves sooner. */
const lastingMs = 60_000;
/** The same for a role that is starting, and for everything during a planned reboot. */
const patientMs = 15 * 60_000;

export interface Situation {
  readonly checks: readonly HealthResult[];
  readonly memberNames: readonly string[];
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

export class Alerts {
  /** Since when each problem has been new, or gone. */
  #changedAtMs = new Map<string, number>();

  /** Returns what to send and to remember; undefined if nothing has changed for long enough. */
  next({ checks, memberNames, announced, isRebooting, nowMs }: Situation): Alert | undefined {
    // A drain is somebody's decision, or has a cause with a check of its own.
    const failing = checks.filter(
      ({ name, state }) => name !== 'notify' && !['ok', 'running', 'draining', 'drained'].includes(state),
    );
    // A problem is a check and a member, because its text changes while it lasts.
    const present = new Map<string, HealthResult>(
      failing.flatMap(check => {
        // A lasting warning must not hide a failure.
        const severity = check.state === 'warning' ? ':warning' : '';
        const named = memberNames.filter(name => check.detail.split(/[^\w.-]+/).includes(name));
        return (named.length > 0 ? named : ['']).map(
          name => [`${check.name}:${name}${severity}`, check] as const,
        );
      }),
    );
    const changed = new Set(present.keys()).symmetricDifference(new Set(announced));
    const changeOf = (key: string) => `${present.has(key) ? 'new' : 'gone'} ${key}`;
    const sinceMs = (key: string) => this.#changedAtMs.get(changeOf(key)) ?? nowMs;
    this.#changedAtMs = new Map([...changed].map(key => [changeOf(key), sinceMs(key)]));
    const isExpected = (key: string) =>
      present.has(key) && (isRebooting || present.get(key)?.state === 'starting');
    const due = [...changed].filter(key => nowMs - sinceMs(key) >= (isExpected(key) ? patientMs : lastingMs));
    const left = announced.filter(key => !due.includes(key));
    if (due.some(key => present.has(key))) {
      const fresh = new Set([...changed].flatMap(key => present.get(key) ?? []));
      const text = [
        'The cluster needs attention.',
        ...[...fresh].map(({ name, detail, fix }) => `${name}: ${detail}. ${fix}`.trim()),
      ].join('\n');
      return { announced: [...new Set([...left, ...present.keys()])], message: { event: 'attention', text } };
    }
    if (due.length === 0 || (left.length === 0 && present.size > 0)) return undefined;
    return {
      announced: left,
      ...(left.length === 0 && { message: { event: 'healthy', text: 'The cluster is healthy again.' } }),
    };
  }
}
