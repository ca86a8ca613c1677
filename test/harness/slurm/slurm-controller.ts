// Finds the member that is the SLURM controller, as reported by the agent on one host.
import { type MemberRow, membersOn } from '../agents/agent-host.ts';
import type { Host } from '../lab/host.ts';
import { type WaitOptions, waitFor } from '../wait-for.ts';

/** Returns whether the member is alive and reports this SLURM role as ready. */
export const serves = ({ state, services }: MemberRow, role: string) =>
  state === 'alive' && services.some(each => each.role === role && each.state === 'ready');

export interface ControllerOptions extends Partial<Omit<WaitOptions, 'what'>> {
  /** Ignore this member. */
  readonly except?: string;
}

/**
 * Waits for a controller that is alive and ready, and returns the name of the member. A single check is not enough, because a controller is
 * not ready for a moment after some changes, such as the loss of a member.
 */
export function controllerSeenBy(on: Host, { except, ...options }: ControllerOptions = {}): Promise<string> {
  const look = async () =>
    (await membersOn(on)).find(row => row.name !== except && serves(row, 'controller'))?.name;
  const what = except === undefined ? 'a controller' : `a controller other than ${except}`;
  return waitFor(look, { timeoutMs: except === undefined ? 20_000 : 70_000, what, ...options });
}
