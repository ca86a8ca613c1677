// Finds out whether a workstation or a laptop is free for new jobs.

import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { sysfsText } from '../../integrations/gpu/pci.ts';
import { hasOwner, isLaptop } from '../../model/tags.ts';
import type { ViewNode } from '../../model/view.ts';

/** As in HTCondor's policy for desktops. */
const idleMs = 15 * 60_000;

async function isOnBattery(host: Host): Promise<boolean> {
  const folder = '/sys/class/power_supply';
  for (const name of await host.listFolder(folder)) {
    const read = (file: string) => sysfsText(host, `${folder}/${name}/${file}`);
    // A wireless mouse has a battery too.
    if ((await read('status')) === 'Discharging' && (await read('scope')) !== 'Device') return true;
  }
  return false;
}

async function isOwnerActive(host: Host, nowMs: number): Promise<boolean> {
  const loginctl = (...args: readonly string[]) =>
    host.run('loginctl', args, { timeoutMs: commandTimeoutMs });
  const { exitCode, stdout, stderr } = await loginctl('list-sessions', '--no-legend');
  if (exitCode !== 0) throw new Error(`cannot tell whether the owner is active: ${stderr}`);
  for (const [, id = ''] of stdout.matchAll(/^\s*(\w+) .* seat\d/gm)) {
    const { stdout: session } = await loginctl(
      'show-session',
      id,
      ...['Active', 'Class', 'IdleHint', 'IdleSinceHint'].map(each => `--property=${each}`),
    );
    const isIdle =
      /^IdleHint=yes/m.test(session) &&
      nowMs - Number(/^IdleSinceHint=(\d+)/m.exec(session)?.[1] ?? 0) / 1000 >= idleMs;
    if (/^Active=yes/m.test(session) && /^Class=user/m.test(session) && !isIdle) return true;
  }
  return false;
}

/** Returns why the machine takes no new jobs now; empty if it does. */
export async function whyOccupied(host: Host, own: Pick<ViewNode, 'tags'>, nowMs: number): Promise<string> {
  if (isLaptop(own) && (await isOnBattery(host))) return 'it runs on battery';
  return hasOwner(own) && (await isOwnerActive(host, nowMs)) ? 'its owner is using it' : '';
}
