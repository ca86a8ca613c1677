// Determines which stage of joining the tailnet this machine has reached, and what to do next. Has no side effects.

import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem, wordsOf } from '../../model/problems/catalogue.ts';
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

/** The stage and fix for each tailscaled state other than `Running`. */
const stagesBefore: Readonly<
  Record<Exclude<Status['BackendState'], 'Running'>, readonly [Stage['name'], Problem]>
> = {
  NoState: ['starting', newProblem('tailscaled-starting')],
  Starting: ['starting', newProblem('control-server-silent')],
  InUseOtherUser: ['needs-login', newProblem('tailscaled-in-use')],
  NeedsLogin: ['needs-login', newProblem('needs-login')],
  NeedsMachineAuth: ['needs-approval', newProblem('needs-approval')],
  Stopped: ['stopped', newProblem('tailscale-down')],
};

/** @param bound the addresses in `status` that are assigned to this machine's interfaces */
export function stageOf({ BackendState, Self, TUN }: Status, bound: ReadonlySet<string>): Stage {
  const stage = (name: Stage['name'], problem: Problem): Stage => ({
    name,
    ...wordsOf(problem),
    addresses: [],
  });
  if (BackendState !== 'Running') return stage(...stagesBefore[BackendState]);
  const [first] = Self?.TailscaleIPs ?? [];
  if (!Self || first === undefined) return stage('no-address', newProblem('no-tailnet-address'));
  // Require only the first address, which is IPv4 if the node has one. Members prefer IPv4 when they connect to each other, and IPv6 might
  // be disabled on this machine.
  if (!bound.has(first))
    return stage(
      'no-address',
      newProblem(TUN ? 'address-unassigned' : 'userspace-networking', { ip: first }),
    );
  const addresses = Self.TailscaleIPs.filter(address => bound.has(address));
  return { name: 'ready', text: `on the tailnet as ${first}`, fix: '', addresses };
}
