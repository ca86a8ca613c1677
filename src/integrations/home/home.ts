// The home integration: gives all members the same home folders, either stored on an NFS server or replicated across three members.
import type { ClusterView, ServiceReport } from '../cluster-view.ts';
import type { Context } from '../definition.ts';
import { fenceIn } from '../fencing.ts';
import type { Host } from '../host.ts';
import type { Integration, SettingsChecker } from '../integration.ts';
import { reconcile } from '../reconciler.ts';
import { messageOf, oneLine, serviceErrorFrom } from '../service-error.ts';
import { readable } from '../settings-file.ts';
import { systemctl } from '../systemd.ts';
import type { Home } from './entries.ts';
import { filesToHeal } from './gluster.ts';
import { homeCopies } from './limits.ts';
import { mountHome, unmountHome } from './mount.ts';
import { certificateKey, files } from './names.ts';
import { decideHome, storageMembers, storageReport } from './placement.ts';
import { noStorage, service, settingsFrom, settingsIn } from './settings.ts';
import { evidenceOn, hideCopy, storageReconciler } from './storage.ts';

/** @param homesIn returns the folders that other services need */
export function homeIntegration(
  { dataDir, retry }: Pick<Context, 'dataDir' | 'retry'>,
  homesIn: (view: ClusterView) => readonly Home[] = () => [],
): Integration {
  const fence = fenceIn(`${dataDir}/fencing-home.json`);
  let last: ServiceReport | undefined;
  return {
    name: service,
    keys: [],
    settings,
    boundSecrets: [certificateKey.name],
    capabilities,
    decide: decideHome,
    removalHarm,
    async withdraw(host) {
      try {
        await unmountHome(host);
        await endStorage(host);
        return '';
      } catch (error) {
        return serviceErrorFrom(error).message;
      }
    },
    roleGroups: [
      { name: 'mount', pass: (host, view) => mountHome(host, view, homesIn(view)) },
      {
        name: 'storage',
        async pass(host, view, onReport) {
          const assignment = view.assignments.find(
            each => each.service === service && each.role === 'storage' && each.node === view.self.id,
          );
          const problem = await hideCopy(host).then(() => '', messageOf);
          if (problem !== '') {
            const detail = oneLine(`cannot close ${files.private} to users: ${problem}`);
            return [
              {
                service,
                role: 'storage',
                token: assignment?.token ?? 0,
                state: 'failing',
                step: 'volume',
                reason: 'home-unsafe',
                detail,
              },
            ];
          }
          if (!assignment) return [];
          const { token } = assignment;
          const evidence = await evidenceOn(host);
          const missing = missingCopies(view);
          if (missing !== '' && evidence.length > 0) {
            last = {
              service,
              role: 'storage',
              token,
              state: 'ready',
              step: '',
              reason: 'copies-missing',
              detail: missing,
              evidence,
            };
            return [last];
          }
          last = await reconcile(storageReconciler, {
            host,
            view,
            assignment,
            fence,
            retry,
            before: last,
            onReport: report => onReport({ ...report, evidence }),
          });
          last = await withCopying(host, { ...last, evidence: await evidenceOn(host) });
          return [last];
        },
      },
    ],
  };
}

/** Returns the `home-storage` capability and the free space, or an empty list if this machine cannot store home folders. */
async function capabilities(host: Host): Promise<string[]> {
  if ((await host.which('glusterd')) === undefined) return [];
  const bytes = (await host.roomIn('/srv')) ?? 0;
  return ['home-storage', `home-room-gib=${Math.floor(bytes / 2 ** 30)}`];
}

/** Marks the report as incomplete if files are still being copied, or if the copy status is unknown. */
async function withCopying(host: Host, report: ServiceReport): Promise<ServiceReport> {
  if (report.state !== 'ready') return report;
  const count = await filesToHeal(host).catch(() => undefined);
  if (count === 0) return report;
  const detail =
    count === undefined ? report.detail : 'copying changed files to the members that are missing them';
  return { ...report, detail, evidence: [...(report.evidence ?? []), incompleteMark] };
}

/**
 * Describes the problem if at least half of the copies are unavailable. Otherwise, returns an empty string. Without a quorum, GlusterFS
 * rejects changes to the files and to the volume.
 */
function missingCopies(view: ClusterView): string {
  const members = storageMembers(view);
  const away = members.filter(({ state }) => state === 'dead' || state === 'left');
  if (2 * away.length < members.length || away.length === 0) return '';
  const names = away
    .map(({ name }) => name)
    .sort()
    .join(' and ');
  return `files in /home cannot be changed because the copies on ${names} are unavailable: start at least one of these machines`;
}

const settings: SettingsChecker = {
  onEveryMember: true,
  inForce: decided => readable(settingsFrom(decided ? decided.settings : noStorage)),
  async judge(_host, view, wanted) {
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const before = settingsIn(view) ?? noStorage;
    const able = view.nodes.filter(({ capabilities: can }) => can.includes('home-storage')).length;
    if (after.storage === 'replicated' && able === 0)
      return {
        refused:
          'no member can store home folders: run "apt-get install glusterfs-server" on three members, then "systemctl restart node-agent"',
      };
    if (before.storage === after.storage) return { settings: { ...after }, changes: [], harms: [] };
    const changes = [`home folders: ${after.storage} (was: ${before.storage})`];
    if (before.storage === 'none')
      changes.push('this will hide the files currently in /home on each member, including SSH keys');
    else
      changes.push(
        'this will take effect on each member once its jobs and login sessions have stopped using /home',
      );
    if (after.storage === 'replicated' && able < homeCopies)
      changes.push(
        `there will be only one copy because glusterfs-server is installed on only ${able} of the ${homeCopies} members required`,
      );
    return { settings: { ...after }, changes, harms: [] };
  },
};

/** Indicates that a copy is missing some files, or that the copy status is unknown. */
const incompleteMark = 'incomplete';

/**
 * Explains why removing this member would put the home folders at risk. Returns an empty string if removal is safe. Two other members must
 * have a copy, because GlusterFS rejects writes when only one of the three copies is available.
 */
function removalHarm(view: ClusterView, node: string): string {
  const members = storageMembers(view);
  const own = members.find(({ id }) => id === node);
  if (!own) return '';
  if (members.length === 1) return `${own.name} has the only copy of the home folders, in ${files.copy}`;
  const isOn = own.state === 'alive';
  // If this member is down, do not require the others to be ready, because they might report problems until this member is replaced.
  const others = members.filter(
    each => each.id !== node && each.state === 'alive' && (!isOn || storageReport(each)?.state === 'ready'),
  );
  if (others.length < 2)
    return `${own.name} has one of the last two copies of the home folders: wait until a third member has a copy`;
  const isCopying = isOn && others.every(each => storageReport(each)?.evidence?.includes(incompleteMark));
  return isCopying
    ? `${own.name} may have the only copy of some files: wait until "clusterctl service show home" shows that copying has finished`
    : '';
}

/** Stops GlusterFS on a removed member, but keeps its copy of the files. */
async function endStorage(host: Host): Promise<void> {
  if ((await host.which('glusterd')) === undefined) return;
  await systemctl(host, 'disable', '--now', 'glusterd');
  // Stopping glusterd does not stop the processes that serve files, so stop them separately.
  await host.run('pkill', ['--exact', 'glusterfsd'], { timeoutMs: 10_000 });
}
