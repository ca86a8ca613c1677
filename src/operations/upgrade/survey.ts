// Finds this machine's pending updates, and keeps other programs from installing the guarded ones.
import { dirname } from 'node:path';
import { confMark, textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { systemOf } from '../../host/os-release.ts';
import { ask, type Change, dpkgMark, simulate } from '../../integrations/apt/apt.ts';
import { guardedPatterns, partOf } from '../../integrations/apt/guarded.ts';
import { refreshAll, refreshOthers } from '../../integrations/apt/release.ts';
import { nextKernelWarning } from '../../integrations/drbd/kernels.ts';
import { storageMembers } from '../../model/home.ts';
import { releaseFiles } from '../../model/install-line.ts';
import { oneLine } from '../../model/one-line.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import { longWaitMs } from '../../model/time-scale.ts';
import type { Survey } from '../../model/upgrade.ts';
import { service, upgradeRoles } from '../../model/upgrade.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import { isOurs, pendingUpdates, securityUpdates, targetOf } from './pending.ts';
import { leftOutText } from './plan.ts';
import { failedKernelPrefix, kernelPin } from './scripts.ts';
import { debianLists, newerSourcesOf, ourPackages, refreshDebianLists, supportEndsIn } from './support.ts';

const hourMs = 3_600_000;
/** A machine that has just booted has more urgent work than to download package lists. */
const firstRefreshMs = hourMs / 2;
const refreshIntervalMs = 12 * hourMs;
const lists = '/var/lib/apt/lists';

export const guardFiles = {
  '/etc/apt/apt.conf.d/52clusteros': `${confMark}\nUnattended-Upgrade::Package-Blacklist { ${guardedPatterns.map(each => `"(${each})";`).join(' ')} };\nUnattended-Upgrade::Automatic-Reboot "false";\n`,
  '/etc/needrestart/conf.d/clusteros.conf': `${confMark}\n$nrconf{override_rc}{qr(^(clusteros-|node-agent|k3s))} = 0;\n`,
};

export const platformOf = async (host: Host) =>
  `${(await systemOf(host)).name} ${(await ask(host, 'dpkg', '--print-architecture')).trim()}`;

/** The running kernel, and the newest installed one of the same flavour. They are equal if the running kernel is not from /boot. */
export async function kernelsOf(host: Host): Promise<{ running: string; newest: string }> {
  const running = (await textOrEmpty(host, '/proc/sys/kernel/osrelease')).trim();
  const flavourOf = (release: string) => /-[a-z].*/.exec(release)?.[0];
  const installed = (await host.listFolder('/boot')).flatMap(
    name => /^vmlinuz-([\w.+~-]+)$/.exec(name)?.[1] ?? [],
  );
  const pin = await textOrEmpty(host, kernelPin);
  const rivals = installed.includes(running)
    ? installed.filter(
        each => flavourOf(each) === flavourOf(running) && !pin.includes(`${failedKernelPrefix}${each}\n`),
      )
    : [];
  return {
    running,
    newest: rivals.sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).at(-1) ?? running,
  };
}

/** Debian's kernel packages create /run/reboot-required only if unattended-upgrades is installed. */
export async function needsReboot(host: Host): Promise<boolean> {
  const { running, newest } = await kernelsOf(host);
  return running !== newest || (await host.readFile('/run/reboot-required')) !== undefined;
}

/** Whether GRUB can boot a kernel only once. On LVM, RAID or btrfs, it cannot note that it has done so (grub-reboot(8)). */
export async function canBootOnce(host: Host): Promise<boolean> {
  const probe = (target: string) =>
    host.run('grub-probe', [`--target=${target}`, '/boot/grub/grub.cfg'], { timeoutMs: 60_000 });
  return (
    (await probe('abstraction')).stdout.trim() === '' && /^(ext2|xfs|fat)$/m.test((await probe('fs')).stdout)
  );
}

/** Our packages wait while their server is off, so that they do not hold back the distribution's. */
function withoutOurs(updates: readonly Change[]) {
  const ours = updates.map(({ name }) => name).filter(isOurs);
  const note = problemText('release-silent', { names: ours.join(', '), consequence: leftOutText });
  return { available: updates.filter(({ name }) => !isOurs(name)), note: ours.length > 0 ? note : undefined };
}

async function copyWarning(
  host: Host,
  view: ClusterView,
  changes: readonly Change[],
): Promise<string | undefined> {
  if (!storageMembers(view).some(({ id }) => id === view.self.id)) return undefined;
  return await nextKernelWarning(
    host,
    changes.map(({ name }) => name),
    await kernelsOf(host),
  );
}

/** Downloads the package lists, and returns what an upgrade would change. @throws ServiceError */
export async function survey(host: Host, view: ClusterView, isSecurityOnly: boolean): Promise<Survey> {
  const { problem: stale, isReleaseOff } = await refreshAll(host);
  const all = await pendingUpdates(host);
  const wanted = isSecurityOnly ? await securityUpdates(host) : all;
  const { available, note } = isReleaseOff ? withoutOurs(wanted) : { available: wanted, note: undefined };
  // apt adds what the security updates depend on.
  const changes = isSecurityOnly
    ? await simulate(host, 'install', '--no-remove', ...available.map(targetOf))
    : available;
  const possible = await simulate(host, 'dist-upgrade');
  const k3s = await host.which('k3s');
  const isRisky = changes.some(({ name }) => partOf(name) === 'the kernel') && !(await canBootOnce(host));
  return {
    platform: await platformOf(host),
    changes: [...changes],
    heldBack: possible.filter(
      ({ name, from, to }) => from !== '' && to !== '' && !all.some(each => each.name === name),
    ),
    needsReboot: await needsReboot(host),
    notes: [
      ...[note, await copyWarning(host, view, changes)].filter(each => each !== undefined),
      ...(isRisky ? [problemText('no-boot-fallback')] : []),
      ...(stale ? [`some updates may be missing: ${stale.message}`] : []),
      ...(k3s?.startsWith('/usr/local/') ? [problemText('k3s-unpackaged', { path: k3s })] : []),
    ],
  };
}

/** Changes when a package list changes, because each index ends with its signature. */
async function listsMark(host: Host): Promise<string> {
  let mark = '';
  for (const folder of [lists, debianLists])
    for (const name of await host.listFolder(folder))
      if (/Release(\.gpg)?$/.test(name)) mark += (await host.readEnd(`${folder}/${name}`, 128)).text;
  return mark;
}

/** Asks dpkg and apt. A question that fails does not hide the other answers. @param hasLists whether apt has any package lists */
async function inspect(host: Host, hasLists: boolean) {
  const errors: string[] = [];
  const nothing = (error: unknown) => {
    errors.push(messageOf(error));
    return [];
  };
  const packages = await ourPackages(host).catch(nothing);
  const updates = hasLists ? await securityUpdates(host).catch(nothing) : [];
  const newerSources = hasLists ? await newerSourcesOf(host, packages).catch(nothing) : [];
  return { securityUpdates: updates.length, packages, newerSources, error: errors[0] ?? '' };
}

/** Reports pending security updates, a needed reboot, and our packages that get no fixes. Runs apt only if something has changed. */
export function updatesGroup(
  isManaged: (host: Host) => Promise<boolean>,
): RoleGroup & { notes(): readonly string[] } {
  const base = {
    service,
    role: upgradeRoles.updates,
    token: 0,
    state: 'ready',
    step: '',
  } as const;
  let refreshAtMs: number | undefined;
  let refreshErrors: readonly string[] = [];
  let debianSources: string | undefined;
  let debianProblem: string | undefined;
  let inspectedMark = '';
  let found: Awaited<ReturnType<typeof inspect>> | undefined;
  return {
    name: upgradeRoles.updates,
    isBackground: true,
    restMs: () => longWaitMs(30_000),
    /** For the plan of an upgrade, to which `status` sends the operator. */
    notes: () => (debianProblem === undefined ? [] : [debianProblem]),
    async pass(host, view): Promise<readonly ServiceReport[]> {
      if (!(await isManaged(host))) return [];
      for (const [path, text] of Object.entries(guardFiles))
        if ((await host.sizeOf(dirname(path))) && (await textOf(host, path)) !== text)
          await host.writeFile(path, text, { mode: 0o644 });
      refreshAtMs ??= view.nowMs + firstRefreshMs;
      const formerSources = debianSources;
      debianSources = await textOrEmpty(host, releaseFiles.debianSources);
      // Whoever has corrected that file wants to see the effect.
      const isEdited = formerSources !== undefined && formerSources !== debianSources;
      if (view.nowMs >= refreshAtMs || isEdited) {
        refreshAtMs = view.nowMs + refreshIntervalMs;
        debianProblem = await refreshDebianLists(host);
        const error = (await refreshOthers(host))?.message ?? debianProblem;
        refreshErrors = error ? [error, ...refreshErrors].slice(0, 3) : [];
      }
      const indexes = await listsMark(host);
      const mark = `${indexes}${await dpkgMark(host)}`;
      if (!found || mark !== inspectedMark) found = await inspect(host, indexes !== '');
      inspectedMark = mark;
      // Three failures in a row take a day.
      const detail = oneLine(found.error || (refreshErrors[2] ?? ''));
      const supportEnds = supportEndsIn(found.packages, view.wallMs);
      const updates = {
        securityUpdates: found.securityUpdates,
        needsReboot: await needsReboot(host),
        updatesUnknown: detail !== '',
        ...(supportEnds.length > 0 && { supportEnds }),
        ...(found.newerSources.length > 0 && { newerSources: found.newerSources }),
      };
      return Object.values(updates).some(Boolean) ? [{ ...base, detail, status: { updates } }] : [];
    },
  };
}
