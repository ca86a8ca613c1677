// Gets the frozen versions onto a member. A version that no source delivers any more is left out, so that it does not hold back the others.

import type { Host } from '../../host/host.ts';
import {
  aptGet,
  type Change,
  change,
  finishInterrupted,
  installedOn,
  notDownloaded,
  refresh,
  requireRoom,
  simulate,
} from '../../integrations/apt/apt.ts';
import { partOf } from '../../integrations/apt/guarded.ts';
import { isOlder, offersOf } from '../../integrations/apt/records.ts';
import { deleteDownloads, removeOldKernels } from '../../integrations/apt/tidy.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { serviceErrorFrom } from '../../model/service-error.ts';
import type { Upgrade } from '../../model/state/upgrade.ts';
import { someOf } from '../../model/text.ts';
import type { Context } from '../../reconcile/definition.ts';
import { brokenRule, changesFor, suits } from './plan.ts';
import { kernelsOf, platformOf } from './survey.ts';

export interface Due {
  /** NAME=VERSION of each package that is downloaded, but not installed yet. */
  readonly targets: readonly string[];
  /** What apt would do to install them. */
  readonly changes: readonly Change[];
  /** Names the packages that are left out; empty if there are none. */
  readonly note: string;
}

export const nameIn = (target: string) => target.split('=')[0] ?? '';
const planOf = (host: Host, targets: readonly string[]) =>
  simulate(host, 'install', '--no-remove', ...targets);

/** Returns a handler that lets only an error with this reason pass. */
const tolerate = (reason: string) => (error: unknown) => {
  if (serviceErrorFrom(error).reason !== reason) throw error;
};

/** Finishes an interrupted installation, and deletes old kernels. */
async function repairAndTidy(host: Host): Promise<void> {
  const { running } = await kernelsOf(host);
  // A package that dpkg cannot configure must not block the version that fixes it. If there is none, apt reports it again.
  const repair = () => finishInterrupted(host).catch(tolerate('package-broken'));
  const tidy = () => removeOldKernels(host, running).catch(tolerate('package-broken'));
  try {
    await repair();
  } catch {
    // A full /boot may be why it was interrupted, so make room before the second attempt.
    await tidy();
    await repair();
    return;
  }
  await tidy();
}

/** Repairs dpkg, makes room, and downloads what the member `name` lacks. @throws Error */
export async function download(
  host: Host,
  name: string,
  upgrade: Upgrade,
  retry: Context['retry'],
): Promise<Due> {
  await repairAndTidy(host);
  const wanted = await lackedBy(host, name, upgrade);
  // This member may have been offline when the others fetched their package lists.
  if ((await offered(host, wanted)).length < wanted.length) await refresh(host);
  const targets = await offered(host, wanted);
  const changes = await planOf(host, targets);
  const rule = changes.map(each => brokenRule(each, changes)).find(Boolean);
  if (rule) throw new Error(rule);
  try {
    await requireRoom(host, changes);
  } catch {
    // Earlier downloads may be what fills the disk.
    await deleteDownloads(host);
    await requireRoom(host, changes);
  }
  await retry(
    () => change(host, [...aptGet, 'install', '--download-only', '--no-remove', ...targets]),
    () => true,
  ).catch(tolerate('download-failed'));
  return await dueOn(host, name, upgrade);
}

/** Downloads nothing. @throws Error if ClusterOS or k3s would be left out, because their versions must match those of the other members */
export async function dueOn(host: Host, name: string, upgrade: Upgrade): Promise<Due> {
  const wanted = await lackedBy(host, name, upgrade);
  const known = await offered(host, wanted);
  const absent = await notDownloaded(host, known);
  const targets = known.filter(each => !absent.includes(nameIn(each).replace(/:.*/, '')));
  const left = wanted.filter(each => !targets.includes(each)).map(nameIn);

  const note = left.length === 0 ? '' : problemText('not-downloaded', { names: someOf(left) });
  if (left.some(each => partOf(each) === 'ClusterOS'))
    throw new Error(problemText('release-not-downloaded', { names: someOf(left) }));
  return { targets, changes: await planOf(host, targets), note };
}

/** The frozen versions that are newer than what this machine has. */
async function lackedBy(host: Host, member: string, upgrade: Upgrade): Promise<readonly string[]> {
  const installed = await installedOn(host);
  const targets: string[] = [];
  for (const frozen of changesFor(upgrade, member, await platformOf(host))) {
    const { name, from, to } = frozen;
    const present = installed.get(name);
    if (present && !suits(frozen, present.version)) continue;
    const isBehind = async (version: string) => version === from || (await isOlder(host, version, to));
    if (present ? !present.isHeld && (await isBehind(present.version)) : from === '')
      targets.push(`${name}=${to}`);
  }
  return targets;
}

/** Those of `targets` that this machine's package lists have. A mirror drops a version once there is a newer one. */
async function offered(host: Host, targets: readonly string[]): Promise<readonly string[]> {
  const known = (await offersOf(host, targets.map(nameIn)))
    .filter(({ isSource }) => !isSource)
    .map(({ name, version }) => `${name}=${version}`);
  return targets.filter(each => known.includes(each));
}
