// Finds out whether a workstation or a laptop is free for new jobs.

import { batteryStates } from '../../host/batteries.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked } from '../../host/run-checked.ts';
import { sharesOf } from '../../model/division.ts';
import { hasOwner, isLaptop } from '../../model/tags.ts';
import { ageMsOf, type Clocks } from '../../model/time.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { crowdedShare, usedMib } from './slices.ts';

/** As in HTCondor's policy for desktops. */
const idleMs = 15 * 60_000;

/** logind rewrites this file when somebody logs in or out at the machine. */
export const seatFile = '/run/systemd/seats/seat0';

/** The UIDs of the people who are logged in at the machine itself. */
export async function seatedUids(host: Host): Promise<readonly number[]> {
  const { stdout } = await host.run('loginctl', ['list-sessions', '--no-legend'], {
    timeoutMs: commandTimeoutMs,
  });
  return [...stdout.matchAll(/^\s*\w+ +(\d+) .* seat\d/gm)].map(([, uid]) => Number(uid));
}

async function isOwnerActive(host: Host, clocks: Clocks): Promise<boolean> {
  const options = { timeoutMs: commandTimeoutMs };
  const loginctl = (...args: readonly string[]) => host.run('loginctl', args, options);
  const stdout = await runChecked(host, 'loginctl', ['list-sessions', '--no-legend'], {
    ...options,
    explain: ({ stderr }) => new Error(`cannot tell whether the owner is active: ${stderr}`),
  });
  for (const [, id = ''] of stdout.matchAll(/^\s*(\w+) .* seat\d/gm)) {
    const { stdout: session } = await loginctl(
      'show-session',
      id,
      ...['Active', 'Class', 'IdleHint', 'IdleSinceHint'].map(each => `--property=${each}`),
    );
    const idleSinceUs = Number(/^IdleSinceHint=(\d+)/m.exec(session)?.[1] ?? 0);
    const isIdle = /^IdleHint=yes/m.test(session) && ageMsOf(clocks, idleSinceUs / 1000) >= idleMs;
    if (/^Active=yes/m.test(session) && /^Class=user/m.test(session) && !isIdle) return true;
  }
  return false;
}

/** Returns why the machine takes no new jobs now; undefined if it does. */
export async function whyOccupied(
  host: Host,
  own: Pick<ViewNode, 'tags'>,
  clocks: Clocks,
): Promise<string | undefined> {
  if (isLaptop(own) && (await batteryStates(host)).includes('Discharging')) return 'it runs on battery';
  return hasOwner(own) && (await isOwnerActive(host, clocks)) ? 'its owner is using it' : undefined;
}

/** Says that a job would not find its memory, because a program that the owner has left running uses it; undefined otherwise. */
export async function whyFull(host: Host, view: ClusterView, own: ViewNode): Promise<string | undefined> {
  const shares = sharesOf(view, own);
  if (!shares) return undefined;
  const reservedMib = shares.logins.memoryMib + shares.desktop.memoryMib;
  const isCrowded = (await usedMib(host)) >= crowdedShare * reservedMib;
  return isCrowded ? 'its desktop and its logins need the memory' : undefined;
}
