// Finds the updates that this machine can install next, and which of them are security updates.
import type { Host } from '../../host/host.ts';
import { type Change, simulate } from '../../integrations/apt/apt.ts';
import { partOf } from '../../integrations/apt/guarded.ts';
import {
  type Fields,
  installedRecords,
  newestOffer,
  offeredRecords,
} from '../../integrations/apt/records.ts';
import { byVersion, controlFields } from '../../model/shipped.ts';
import { brokenRule, changesK3sMinor, k3sMinorOf } from './plan.ts';

export const isOurs = (name: string): boolean => /^clusteros(-|$)/.test(name);
export const targetOf = ({ name, to }: Change): string => `${name}=${to}`;

const upgradable = (host: Host) => simulate(host, 'upgrade', '--with-new-pkgs');

/**
 * apt would take the newest k3s. Returns the change to the newest patch of the minor release that is `minorSteps` after the installed one;
 * undefined if there is none.
 */
async function k3sStep(host: Host, change: Change, minorSteps: 0 | 1): Promise<Change | undefined> {
  const to = await newestOffer(host, change.name, `1.${k3sMinorOf(change.from) + minorSteps}.`);
  return to !== undefined && byVersion(to, change.from) > 0 ? { ...change, to } : undefined;
}

/** All updates. k3s moves by one minor release, if the sources have that. @throws ServiceError */
export async function pendingUpdates(host: Host): Promise<readonly Change[]> {
  const all: Change[] = [];
  for (const change of await upgradable(host))
    all.push((changesK3sMinor(change) && (await k3sStep(host, change, 1))) || change);
  return all;
}

/** Our repository and Tailscale's have no suite for security updates. So each version counts, unless its security level is the same. */
function hasSecurityFix(change: Change, installed: readonly Fields[], offered: readonly Fields[]): boolean {
  if (!isOurs(change.name)) return change.isSecurity || partOf(change.name) === 'Tailscale';
  const levelIn = (records: readonly Fields[]) =>
    records.find(each => each.Package === change.name)?.[controlFields.securityLevel];
  return levelIn(offered) === undefined || levelIn(offered) !== levelIn(installed);
}

/**
 * The security updates of installed packages. Nobody watches while the weekly window installs them, so they never lead to another release
 * of k3s or of our SLURM, which cannot be undone.
 * @throws ServiceError
 */
export async function securityUpdates(host: Host): Promise<readonly Change[]> {
  const updates: Change[] = [];
  for (const change of await upgradable(host)) {
    const next = changesK3sMinor(change) ? await k3sStep(host, change, 0) : change;
    if (next && next.from !== '') updates.push(next);
  }
  const ours = updates.filter(({ name }) => isOurs(name));
  const installed = await installedRecords(
    host,
    ours.map(({ name }) => name),
  );
  const offered = await offeredRecords(host, ours.map(targetOf));
  const needsPerson = (change: Change) => isOurs(change.name) && brokenRule(change, updates) !== undefined;
  return updates.filter(each => hasSecurityFix(each, installed, offered) && !needsPerson(each));
}
