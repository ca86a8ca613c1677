// Lists current and upcoming tailnet problems on this node, each with its fix. Has no side effects.

import { someOf } from '../../model/text.ts';
import type { EnrolmentVerdict } from './enrolment.ts';
import { peersNamedMax } from './limits.ts';
import { type Device, nameOf, type Prefs, type Status } from './schemas.ts';

/** What is wrong, and what to do about it, each in one line. */
export interface TailnetProblem {
  readonly why: string;
  readonly fix: string;
}

export interface TailnetWarning {
  readonly code: 'ephemeral' | 'cloned-state' | 'tailscaled-health';
  /** `warning`: may become an error. `error`: the node is cut off, or soon will be. */
  readonly severity: 'warning' | 'error';
  /** One-line description of the problem. */
  readonly text: string;
  /** One-line description of the fix. */
  readonly fix: string;
}

/** Returns the warnings for the agent's log, most severe first. */
export function tailnetWarnings({ Health }: Status, enrolment: EnrolmentVerdict): TailnetWarning[] {
  const warnings: TailnetWarning[] = [];
  if (enrolment === 'cloned')
    warnings.push({
      code: 'cloned-state',
      severity: 'error',
      text: 'the tailscaled state was copied from another machine: both machines share one tailnet node and are competing for its address',
      fix: 'on the machine with the copied disk, run "systemctl stop tailscaled; rm /var/lib/tailscale/tailscaled.state; systemctl start tailscaled tailscale-auth". Do not run "tailscale logout", which would also sign out the original machine',
    });
  if (enrolment === 'renewed')
    warnings.push({
      code: 'ephemeral',
      severity: 'warning',
      text: "this machine's tailnet node has changed since it signed in: the old node was removed from the tailnet or used an ephemeral key",
      fix: 'sign in with a non-ephemeral key (for example, by configuring an OAuth client in /etc/clusteros/tailscale.env), then remove the old node in the admin console',
    });
  for (const text of Health)
    warnings.push({
      code: 'tailscaled-health',
      severity: 'warning',
      text: `tailscaled reports: ${text.replace(/\s+/g, ' ')}`,
      fix: 'check "tailscale status" and "journalctl -u tailscaled -n 50"',
    });
  return warnings;
}

/** Describes a node key that expires, even if that is months away. @param nowMs milliseconds since the Unix epoch */
export function expiryOf(
  self: Device | undefined,
  nowMs: number,
): (TailnetProblem & { readonly leftDays: number }) | undefined {
  const expiresAtMs = Date.parse(self?.KeyExpiry ?? '');
  if (self?.Expired || (expiresAtMs > 0 && expiresAtMs <= nowMs))
    return {
      leftDays: 0,
      why: 'its Tailscale key has expired, so no member can reach it',
      fix: 'run "tailscale up" at its console; disabling key expiry now will not help',
    };
  // A key that never expires has no time, or Go's zero time (year 1).
  const neverExpires = Number.isNaN(expiresAtMs) || expiresAtMs <= 0;
  if (!self || neverExpires) return undefined;
  return {
    leftDays: (expiresAtMs - nowMs) / (24 * 3600_000),
    why: `its Tailscale key expires on ${self.KeyExpiry.slice(0, 10)}, and it then drops out of the cluster`,
    fix: `choose "Disable key expiry" for ${nameOf(self)} in Tailscale's admin console`,
  };
}

/** `Relay` alone is not enough, because it names the device's home DERP region even if no traffic is relayed. */
export const isRelayed = ({ Active, Relay, CurAddr, PeerRelay }: Device): boolean =>
  Active && Relay !== '' && CurAddr === '' && PeerRelay === '';

export function relayProblem(names: readonly string[]): TailnetProblem {
  return {
    why: `it reaches ${someOf(names, { shownMax: peersNamedMax })} only through a relay, which is slow`,
    fix: 'open UDP port 41641, and run "tailscale netcheck"',
  };
}

export const shieldsProblem = ({ ShieldsUp }: Prefs): TailnetProblem | undefined =>
  ShieldsUp
    ? {
        why: "Tailscale's shields are up, so no member can connect to it",
        fix: 'run "tailscale set --shields-up=false"',
      }
    : undefined;

/** tailscaled answers on port 22 of the tailnet address itself, so sshd never sees these connections. */
export const sshProblem = ({ RunSSH }: Prefs): TailnetProblem | undefined =>
  RunSSH
    ? {
        why: "Tailscale SSH is on. Over the tailnet, its rules then decide who logs in here, also from a job, and the users' SSH keys and workspaces do not work",
        fix: 'run "tailscale set --ssh=false", or give the users access in the "ssh" rules of the tailnet',
      }
    : undefined;
