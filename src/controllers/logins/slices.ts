// Limits what logins can take from jobs (systemd.resource-control(5)).

import { dirname } from 'node:path';
import { confMark, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { agentUnit, hasDesktop, keepUnits, systemctl } from '../../host/systemd.ts';
import { gpusOf } from '../../integrations/gpu/inventory.ts';
import { hasConfinedJobs } from '../../integrations/slurm/worker/job-cgroups.ts';
import { type Shares, sharesOf } from '../../model/division.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { hasOwner } from '../../model/tags.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';

const rootUnit = 'clusteros-root-login.service';
const unitFolder = '/etc/systemd/system';
/** Has the limit of a workstation's logins while jobs run. */
const jobsMark = '/run/clusteros-logins-limit';
const dropIn = (slice: string) => `${unitFolder}/${slice}.slice.d/40-clusteros.conf`;
const files = {
  all: dropIn('user'),
  each: dropIn('user-'),
  root: dropIn('user-0'),
  rootUnit: `${unitFolder}/${rootUnit}`,
};

/** Root's logins are in user.slice too, so the slice gets this much more while root is logged in. */
const rootMib = 1024;

/** systemd has no list of denied devices. These patterns match every driver in /proc/devices except nvidia*, drm and kfd. */
const noGpus = `DevicePolicy=closed
${['block-*', 'char-[!ndk]*', 'char-n[!v]*', 'char-nv[!i]*', 'char-d[!r]*', 'char-k[!f]*'].map(each => `DeviceAllow=${each} rwm\n`).join('')}`;

const rootUnitText = (mib: number) => `${confMark}
[Unit]
Description=Room for root's login, even if users have taken all their memory
StopWhenUnneeded=yes
StartLimitIntervalSec=0

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=systemctl set-property --runtime user.slice MemoryMax=${mib + rootMib}M
ExecStop=systemctl set-property --runtime user.slice MemoryMax=${mib}M
`;

/** Logins that use this much of their share on a workstation get no limit, and the machine gets no new jobs. */
export const crowdedShare = 0.9;

const limitLogins = (host: Host, limit: string) =>
  systemctl(host, 'set-property', '--runtime', 'user.slice', `MemoryMax=${limit}`);

async function removeServerLimits(host: Host): Promise<void> {
  if ((await textOf(host, files.rootUnit)) === undefined) return;
  await systemctl(host, 'stop', rootUnit);
  await limitLogins(host, 'infinity');
  await keepUnits(host, Object.fromEntries(Object.values(files).map(path => [path, undefined])));
}

/** Limits each of these accounts, and no other. Leaves out one whose programs the limit would end. */
async function limitGuests(host: Host, uids: readonly number[], mib: number): Promise<void> {
  const texts: Record<string, string | undefined> = {};
  for (const name of await host.listFolder(unitFolder))
    if (/^user-[1-9]\d*\.slice\.d$/.test(name)) texts[dropIn(name.replace('.slice.d', ''))] = undefined;
  for (const slice of uids.map(uid => `user-${uid}`)) {
    const present = await textOf(host, dropIn(slice));
    const fits = (await usedMib(host, `user.slice/${slice}.slice`)) < mib;
    texts[dropIn(slice)] = fits
      ? `${confMark}\n[Slice]\nMemoryMax=${mib}M\nMemorySwapMax=0\nCPUWeight=10\n`
      : present;
  }
  if (!(await keepUnits(host, texts))) return;
  // rmdir leaves a folder that is not empty.
  await host.run('rmdir', Object.keys(texts).map(dirname), { timeoutMs: commandTimeoutMs });
}

/**
 * At a shutdown, jobs run until the agent has had them requeued. Lasts until the next boot.
 * @param isHurried slurmstepd does not end while it cannot reach the controller, and a shutdown would wait 90 s for it
 */
function orderJobs(host: Host, member: string, isHurried: boolean): Promise<boolean> {
  const text = `${confMark}\n[Unit]\nBefore=${agentUnit}\n${isHurried ? '[Scope]\nTimeoutStopSec=10\n' : ''}`;
  const paths = [`${member}_`, ''].map(
    prefix => `/run/systemd/system/${prefix}slurmstepd.scope.d/40-clusteros.conf`,
  );
  return keepUnits(host, Object.fromEntries(paths.map(path => [path, text])));
}

/** Limits all logins until the next boot; without `mib`, lifts that limit. Never sets one that would end a running program. */
async function limitForJobs(host: Host, mib?: number): Promise<void> {
  const present = await textOf(host, jobsMark);
  if (mib === undefined) {
    if (present !== undefined) await limitLogins(host, 'infinity');
    await host.removeFile(jobsMark);
  } else if (present !== String(mib) && (await usedMib(host)) < crowdedShare * mib) {
    await host.writeFile(jobsMark, '', { mode: 0o600, isVolatile: true });
    await limitLogins(host, `${mib}M`);
    await host.writeFile(jobsMark, String(mib), { mode: 0o600, isVolatile: true });
  }
}

async function removeOwnerLimits(host: Host): Promise<void> {
  await limitForJobs(host);
  await limitGuests(host, [], 0);
}

export async function removeLimits(host: Host): Promise<void> {
  await removeServerLimits(host);
  await removeOwnerLimits(host);
}

/** Memory of the logins that the kernel cannot reclaim, in MiB. */
export async function usedMib(
  host: Host,
  group = 'user.slice',
  kinds = /^(?:anon|shmem) (\d+)/gm,
): Promise<number> {
  const lines = (await textOrEmpty(host, `/sys/fs/cgroup/${group}/memory.stat`)).matchAll(kinds);
  return [...lines].reduce((sum, [, bytes]) => sum + Number(bytes), 0) / 2 ** 20;
}

/** @throws Error if files in a tmpfs take most of the logins' memory. They stay after their owner has logged out. */
export async function checkRoom(host: Host): Promise<void> {
  const mib = await usedMib(host, undefined, /^shmem (\d+)/gm);
  const limitMib = await presentLimitMib(host);
  if (mib > 0.7 * limitMib) throw new Error(problemText('login-memory-in-files'));
}

const presentLimitMib = async (host: Host) =>
  Number(/^MemoryMax=(\d+)/m.exec(await textOrEmpty(host, files.all))?.[1] ?? Number.POSITIVE_INFINITY);

/** One user must leave this much for the others to log in. */
const roomForOthers = (loginsMib: number) => Math.ceil(loginsMib / 5);

/** On a workstation or laptop, the owner has the whole machine while no job runs. */
async function keepOwnerLimits(host: Host, { logins, desktop }: Shares, guests: readonly number[]) {
  await removeServerLimits(host);
  const mib = logins.memoryMib + desktop.memoryMib;
  await limitGuests(host, guests, logins.memoryMib - roomForOthers(logins.memoryMib));
  await limitForJobs(host, (await hasConfinedJobs(host)) ? mib : undefined);
}

async function keepServerLimits(host: Host, { logins: { memoryMib: mib } }: Shares, hidesGpus: boolean) {
  await removeOwnerLimits(host);
  const eachMib = mib - roomForOthers(mib);
  if (mib < (await presentLimitMib(host)) && (await usedMib(host)) > eachMib)
    throw new Error(problemText('login-memory-exceeded', { mib }));
  const hasChanged = await keepUnits(host, {
    [files.all]: `${confMark}\n[Slice]\nMemoryMax=${mib}M\nMemorySwapMax=0\nCPUWeight=10\nIOWeight=10\n`,
    [files.each]: `${confMark}\n[Slice]\nMemoryMax=${eachMib}M\n${hidesGpus ? noGpus : ''}`,
    // This replaces the drop-in of the same name above.
    [files.root]: `${confMark}\n[Unit]\nWants=${rootUnit}\nAfter=${rootUnit}\n`,
    [files.rootUnit]: rootUnitText(mib),
  });
  if (hasChanged) await systemctl(host, 'restart', rootUnit);
}

/**
 * @param guests the UIDs of the accounts that the machine did not have before it joined, unless they sit at it
 * @throws Error with the reason why logins are not limited, and the fix
 */
export async function keepLimits(
  host: Host,
  view: ClusterView,
  own: ViewNode,
  guests: readonly number[] = [],
): Promise<void> {
  await orderJobs(host, own.name, hasOwner(own));
  const shares = sharesOf(view, own);
  if (!shares?.logins.memoryMib) return;
  const isGraphical = await hasDesktop(host);
  if (hasOwner(own)) await keepOwnerLimits(host, shares, guests);
  else if (isGraphical && own.tags.kind !== 'server') {
    await removeLimits(host);
    throw new Error(problemText('desktop-untagged', { member: own.name }));
  } else
    await keepServerLimits(host, shares, !isGraphical && (await gpusOf(host).cards(view.nowMs)).length > 0);
  const canLimit = (await textOrEmpty(host, '/sys/fs/cgroup/cgroup.controllers')).includes('memory');
  if (
    canLimit &&
    (await host.which('sshd')) &&
    !(await textOrEmpty(host, '/etc/pam.d/common-session')).includes('pam_systemd')
  )
    throw new Error(problemText('pam-systemd-missing'));
}
