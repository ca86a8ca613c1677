// Lists current and upcoming tailnet problems on this node, each with its fix. Has no side effects.
import type { EnrolmentVerdict } from './enrolment.ts';
import { keyExpiryErrorDays, keyExpiryNoticeDays, keyExpiryWarningDays, peersNamedMax } from './limits.ts';
import { type Device, membersIn, nameOf, type Status } from './schemas.ts';

/** `notice`: informational. `warning`: may become an error. `error`: the node is cut off, or soon will be. */
const severities = ['notice', 'warning', 'error'] as const;

export interface TailnetWarning {
  readonly code:
    | 'key-expired'
    | 'key-expires'
    | 'untagged'
    | 'ephemeral'
    | 'cloned-state'
    | 'relay-only'
    | 'tailscaled-health';
  readonly severity: (typeof severities)[number];
  /** One-line description of the problem. */
  readonly text: string;
  /** One-line description of the fix. */
  readonly fix: string;
}

export interface WarningInputs {
  readonly status: Status;
  /** Tag that members must have. */
  readonly tag: string;
  /** Current time, in milliseconds since the Unix epoch. */
  readonly nowMs: number;
  readonly enrolment: EnrolmentVerdict;
}

/** Returns the current warnings, most severe first. */
export function tailnetWarnings({ status, tag, nowMs, enrolment }: WarningInputs): TailnetWarning[] {
  const { Self: self, Health } = status;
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
  if (self) warnings.push(...keyWarnings(self, nowMs));
  if (self && !self.Tags.includes(tag))
    warnings.push({
      code: 'untagged',
      severity: 'error',
      text: `${nameOf(self)} ${self.Tags.length === 0 ? 'belongs to a user and has no tag' : `has ${self.Tags.join(', ')}`}: without ${tag}, the other members cannot find it`,
      fix: `set TAILSCALE_TAGS=${tag} in /etc/clusteros/tailscale.env, use a key or OAuth client that is allowed to assign this tag, and run "tailscale-auth --renew"`,
    });
  // Checking `Relay` is not enough, because it names the device's home DERP region even if no traffic is relayed.
  const relayed = membersIn(status, tag).filter(
    each => each.Active && each.Relay !== '' && each.CurAddr === '' && each.PeerRelay === '',
  );
  if (relayed.length > 0) {
    const names = relayed.slice(0, peersNamedMax).map(each => `${nameOf(each)} (${each.Relay})`);
    const more = relayed.length > peersNamedMax ? ` and ${relayed.length - peersNamedMax} more` : '';
    warnings.push({
      code: 'relay-only',
      severity: 'notice',
      text: `no direct connection to ${names.join(', ')}${more}: traffic goes through a relay, which is slower`,
      fix: 'allow UDP port 41641 in both directions on both machines; "tailscale netcheck" and "tailscale ping NAME" show where traffic is blocked',
    });
  }
  for (const text of Health)
    warnings.push({
      code: 'tailscaled-health',
      severity: 'warning',
      text: `tailscaled reports: ${text.replace(/\s+/g, ' ')}`,
      fix: 'check "tailscale status" and "journalctl -u tailscaled -n 50"',
    });
  return warnings.sort((a, b) => severities.indexOf(b.severity) - severities.indexOf(a.severity));
}

function keyWarnings(self: Device, nowMs: number): TailnetWarning[] {
  const expiresAtMs = Date.parse(self.KeyExpiry);
  const leftDays = (expiresAtMs - nowMs) / (24 * 3600_000);
  // Go's zero time (year 1) means that the key never expires.
  const expires = expiresAtMs > 0 && leftDays <= keyExpiryNoticeDays;
  if (self.Expired || (expires && leftDays <= 0))
    return [
      {
        code: 'key-expired',
        severity: 'error',
        text: `the tailnet key for ${nameOf(self)} has expired: no peer can reach this machine through the tailnet`,
        fix: 'run "tailscale-auth" on this machine, from its console if necessary; disabling key expiry now will not help',
      },
    ];
  if (!expires) return [];
  return [
    {
      code: 'key-expires',
      severity:
        leftDays <= keyExpiryErrorDays ? 'error' : leftDays <= keyExpiryWarningDays ? 'warning' : 'notice',
      text: `the tailnet key for ${nameOf(self)} expires on ${self.KeyExpiry.slice(0, 10)}`,
      fix: 'give the node a tag with "tailscale-auth --renew" (keys of tagged nodes do not expire), or disable key expiry in the admin console before that date',
    },
  ];
}
