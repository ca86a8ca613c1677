// Determines which stage of joining the tailnet this machine has reached, and what to do next. Has no side effects.
import type { Status } from './schemas.ts';

export interface Stage {
  readonly name:
    | 'no-socket'
    | 'not-answering'
    | 'denied'
    | 'starting'
    | 'needs-login'
    | 'needs-approval'
    | 'stopped'
    | 'no-address'
    | 'ready';
  /** One-line description of the stage. */
  readonly text: string;
  /** One-line fix; empty if no action is needed. */
  readonly fix: string;
  /** Tailnet addresses assigned to this machine's interfaces, IPv4 first. Empty unless the stage is `ready`. */
  readonly addresses: readonly string[];
}

const seeLog = 'check "journalctl -u tailscaled -n 30"';

/** The stage and fix for each tailscaled state other than `Running`. */
const stagesBefore: Readonly<
  Record<Exclude<Status['BackendState'], 'Running'>, readonly [Stage['name'], string, string]>
> = {
  NoState: ['starting', 'tailscaled has just started', ''],
  Starting: [
    'starting',
    'tailscaled is waiting for a response from its control server',
    `check this machine's network ("ip route", "tailscale netcheck") and ${seeLog}`,
  ],
  InUseOtherUser: ['needs-login', 'tailscaled is in use by another user of this machine', seeLog],
  NeedsLogin: [
    'needs-login',
    'this machine is not signed in to a tailnet (NeedsLogin)',
    'run "tailscale-auth"; if it failed earlier, check "journalctl -u tailscale-auth -n 20". On a machine without the tag, its owner runs "tailscale up"',
  ],
  NeedsMachineAuth: [
    'needs-approval',
    'this machine is waiting for approval in the tailnet (NeedsMachineAuth)',
    'approve it in the admin console, or sign in with a pre-authorised key',
  ],
  Stopped: [
    'stopped',
    'tailscaled is signed in but switched off (Stopped: "tailscale down")',
    'run "tailscale-auth" or "tailscale up"',
  ],
};

/** @param bound the addresses in `status` that are assigned to this machine's interfaces */
export function stageOf({ BackendState, Self, TUN }: Status, bound: ReadonlySet<string>): Stage {
  const stage = (name: Stage['name'], text: string, fix: string): Stage => ({
    name,
    text,
    fix,
    addresses: [],
  });
  if (BackendState !== 'Running') return stage(...stagesBefore[BackendState]);
  const [first] = Self?.TailscaleIPs ?? [];
  if (!Self || first === undefined)
    return stage('no-address', 'tailscaled is running but has no address yet', 'check "tailscale status"');
  // Require only the first address, which is IPv4 if the node has one. Members prefer IPv4 when they connect to each other, and IPv6 might
  // be disabled on this machine.
  if (!bound.has(first))
    return stage(
      'no-address',
      `tailscaled is running, but its address ${first} is not assigned to any interface on this machine`,
      TUN
        ? 'check "ip address show tailscale0" and "journalctl -u tailscaled -n 30"'
        : 'remove --tun=userspace-networking from the tailscaled flags in /etc/default/tailscaled: this flag prevents programs from listening on the address',
    );
  const addresses = Self.TailscaleIPs.filter(address => bound.has(address));
  return { name: 'ready', text: `on the tailnet as ${first}`, fix: '', addresses };
}
