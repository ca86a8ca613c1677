// Lists current and upcoming tailnet problems on this node, each with its fix. Has no side effects.

import type { Problem, ProblemCode } from '../../model/problems/catalogue.ts';
import { catalogue, newProblem, wordsOf } from '../../model/problems/catalogue.ts';
import type { EnrolmentVerdict } from './enrolment.ts';
import { type Device, nameOf, type Prefs, type Status } from './schemas.ts';

/** A key that expires within this many days is an error, which is worth another notification. */
const urgentDays = 7;

export interface TailnetWarning {
  readonly code: ProblemCode;
  /** `warning`: may become an error. `error`: the node is cut off, or soon will be. */
  readonly severity: 'warning' | 'error';
  /** One-line description of the problem. */
  readonly text: string;
  /** One-line description of the fix. */
  readonly fix: string;
}

/** Returns the warnings for the agent's log, most severe first. */
export function tailnetWarnings({ Health }: Status, enrolment: EnrolmentVerdict): TailnetWarning[] {
  const problems = [
    ...(enrolment === 'cloned' ? [newProblem('cloned-state')] : []),
    ...(enrolment === 'renewed' ? [newProblem('ephemeral')] : []),
    ...Health.map(text => newProblem('tailscaled-health', { text: text.replace(/\s+/g, ' ') })),
  ];
  return problems.map(each => ({
    code: each.code,
    severity: catalogue[each.code].severity === 'error' ? 'error' : 'warning',
    ...wordsOf(each),
  }));
}

/** Describes a node key that expires, even if that is months away. @param nowMs milliseconds since the Unix epoch */
export function expiryProblem(
  self: Device | undefined,
  nowMs: number,
  withinDays = Number.POSITIVE_INFINITY,
): Problem | undefined {
  const expiresAtMs = Date.parse(self?.KeyExpiry ?? '');
  if (self?.Expired || (expiresAtMs > 0 && expiresAtMs <= nowMs)) return newProblem('key-expired');
  // A key that never expires has no time, or Go's zero time (year 1).
  const neverExpires = Number.isNaN(expiresAtMs) || expiresAtMs <= 0;
  if (!self || neverExpires) return undefined;
  const leftDays = (expiresAtMs - nowMs) / (24 * 3600_000);
  if (leftDays > withinDays) return undefined;
  return newProblem(leftDays <= urgentDays ? 'key-urgent' : 'key', {
    day: self.KeyExpiry.slice(0, 10),
    device: nameOf(self),
  });
}

/** `Relay` alone is not enough, because it names the device's home DERP region even if no traffic is relayed. */
export const isRelayed = ({ Active, Relay, CurAddr, PeerRelay }: Device): boolean =>
  Active && Relay !== '' && CurAddr === '' && PeerRelay === '';

export const shieldsProblem = ({ ShieldsUp }: Prefs): Problem | undefined =>
  ShieldsUp ? newProblem('shields') : undefined;

/** tailscaled answers on port 22 of the tailnet address itself, so sshd never sees these connections. */
export const sshProblem = ({ RunSSH }: Prefs): Problem | undefined =>
  RunSSH ? newProblem('tailscale-ssh') : undefined;
