// The home integration: gives all members the same home folders, either stored on an NFS server or replicated across three members.

import type { Host } from '../../host/host.ts';
import { systemctl } from '../../host/systemd.ts';
import { restoreCertificate } from '../../integrations/gluster/certificate.ts';
import { Coordinator } from '../../integrations/gluster/coordinator.ts';
import { wantsToStopCopy } from '../../integrations/gluster/disk.ts';
import { healStatus } from '../../integrations/gluster/gluster.ts';
import { homeCopies } from '../../integrations/gluster/limits.ts';
import {
  certificateKey,
  coordinatorCapability,
  files,
  storageParts,
} from '../../integrations/gluster/names.ts';
import { decideHome, homeHarms, homeWork } from '../../integrations/gluster/placement.ts';
import { brickPid, isUnfiltered, Processes, storagePids } from '../../integrations/gluster/processes.ts';
import { spaceEvidence } from '../../integrations/gluster/space.ts';
import { evidenceOn, hideCopy, missingStorageStep } from '../../integrations/gluster/storage.ts';
import { isEvacuating, isHere } from '../../model/drains.ts';
import {
  hasMark,
  marks,
  noStorage,
  service,
  settingsFrom,
  settingsIn,
  storageMembers,
  storageReport,
} from '../../model/home.ts';
import { readable } from '../../model/schema.ts';
import { messageOf, oneLine, serviceErrorFrom } from '../../model/service-error.ts';
import { isLaptop } from '../../model/tags.ts';
import type { ClusterView, ServiceReport } from '../../model/view.ts';
import type { Integration, RoleGroup, SettingsChecker } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { type Fence, fenceIn } from '../../reconcile/fencing.ts';
import { reconcile } from '../../reconcile/reconciler.ts';
import type { Home } from './entries.ts';
import { mountGroup, unmountHome } from './mount.ts';
import { commands, operatorAnswer } from './operator-requests.ts';

/** Interval between passes of the storage role while all is well. A pass runs three gluster commands, which cost 0.7 s of CPU time. */
const storageRestMs = 600_000;
/** The same while files are being copied, or while a member is about to stop. */
const storageBusyMs = 10_000;
/** How long the members need to connect to a copy that has started. GlusterFS tries every three seconds. */
const reconnectMs = 8000;

const unfiltered = {
  reason: 'restart-needed',
  detail:
    'fallocate(2) can fill the disk until the copy restarts: if this lasts, run "systemctl restart glusterd" while nobody uses /home',
};

const splitBrain = {
  reason: 'split-brain',
  detail:
    'some files in /home cannot be used because their copies contradict each other: see "Resolve a split-brain" in troubleshooting.md',
};

type Parts = Pick<Context, 'dataDir' | 'retry' | 'catchUp'>;

/** @param homesIn returns the folders that other services need */
export function homeIntegration(
  parts: Parts,
  homesIn: (view: ClusterView) => readonly Home[] = () => [],
): Integration {
  let lastView: ClusterView | undefined;
  const fence = fenceIn(`${parts.dataDir}/fencing-home.json`);
  const coordinator = new Coordinator(fence, parts.catchUp);
  return {
    name: service,
    keys: [],
    settings,
    boundSecrets: [certificateKey.name],
    capabilities,
    decide: decideHome,
    removalHarm,
    isRemovalHarmPassing: view =>
      storageMembers(view).filter(each => isHere(each) && storageReport(each)?.state !== 'failing').length >=
      homeCopies,
    workLeft: homeWork,
    stopHarms: homeHarms,
    commands,
    answer: (host, question) => operatorAnswer(host, lastView, question),
    async withdraw(host) {
      try {
        await unmountHome(host);
        await endStorage(host);
        await restoreCertificate(host);
        return '';
      } catch (error) {
        return serviceErrorFrom(error).message;
      }
    },
    roleGroups: [
      mountGroup(view => {
        lastView = view;
        return homesIn(view);
      }, coordinator),
      storageGroup(parts, fence, coordinator),
      coordinator,
    ],
  };
}

function storageGroup({ retry }: Parts, fence: Fence, coordinator: Coordinator): RoleGroup {
  const processes = new Processes();
  let last: ServiceReport | undefined;
  let brick = { pid: undefined as number | undefined, sinceMs: 0 };
  let isBusy = false;
  return {
    name: 'storage',
    restMs: () => (isBusy ? storageBusyMs : storageRestMs),
    watch: async host =>
      last ? `${await storagePids(host)} ${await spaceEvidence(host)} ${await wantsToStopCopy(host)}` : '',
    async pass(host, view, onReport) {
      const assignment = view.assignments.find(
        each => each.service === service && each.role === 'storage' && each.node === view.self.id,
      );
      const base = { service, role: 'storage', token: assignment?.token ?? 0 };
      const problem = await hideCopy(host).then(() => '', messageOf);
      if (problem !== '') {
        const detail = oneLine(`cannot close ${files.private} to users: ${problem}`);
        return [
          {
            ...base,
            state: 'failing',
            step: 'volume',
            reason: 'home-unsafe',
            detail,
            evidence: last?.evidence ?? [],
          },
        ];
      }
      if (!assignment) return [];
      const evidence = await evidenceOn(host);
      const missing = missingCopies(view);
      isBusy = true;
      if (missing !== '' && evidence.includes(marks.copy)) {
        last = { ...base, state: 'ready', step: '', reason: 'copies-missing', detail: missing, evidence };
        return [last];
      }
      last = await reconcile(() => missingStorageStep(host, view, processes, coordinator), {
        host,
        assignment,
        parts: storageParts,
        fence,
        retry,
        before: last,
        onReport: report => onReport({ ...report, evidence }),
      });
      const pid = await brickPid(host);
      if (pid !== brick.pid) brick = { pid, sinceMs: view.wallMs };
      const young = Math.abs(view.wallMs - brick.sinceMs) < reconnectMs ? [marks.young] : [];
      last = await withCopying(host, view, { ...last, evidence: [...(await evidenceOn(host)), ...young] });
      if (last.state === 'ready' && last.reason === '' && (await isUnfiltered(host)))
        last = { ...last, ...unfiltered, evidence: [...(last.evidence ?? []), marks.unfiltered] };
      const isCopying = last.evidence?.includes(marks.incomplete) === true;
      isBusy =
        isCopying ||
        last.reason !== '' ||
        young.length > 0 ||
        storageMembers(view).some(isEvacuating) ||
        (await wantsToStopCopy(host));
      return [last];
    },
  };
}

/** Returns the `home-storage` capability and the free space, or an empty list if this machine cannot store home folders. */
async function capabilities(host: Host): Promise<string[]> {
  if ((await host.which('glusterd')) === undefined) return [];
  const bytes = (await host.roomIn(files.private)) ?? (await host.roomIn('/srv')) ?? 0;
  return ['home-storage', coordinatorCapability, `home-room-gib=${Math.floor(bytes / 2 ** 30)}`];
}

/** Asks all copies whether they are up to date. This is also the proof that this member's copy responds. */
async function withCopying(host: Host, view: ClusterView, report: ServiceReport): Promise<ServiceReport> {
  if (report.state !== 'ready') return report;
  const incomplete = { ...report, evidence: [...(report.evidence ?? []), marks.incomplete] };
  const contradicting = { ...report, evidence: [...incomplete.evidence, marks.splitBrain] };
  const own = storageMembers(view).find(({ id }) => id === view.self.id);
  // Only a comparison of all copies can show that a split-brain is over.
  const uncompared =
    own && storageReport(own)?.reason === splitBrain.reason
      ? { ...contradicting, ...splitBrain }
      : incomplete;
  // The query would wait for the missing member, whose copy is certain to fall behind.
  if (!storageMembers(view).every(isHere)) return uncompared;
  // GlusterFS rejects the query if the volume has only one copy.
  if (storageMembers(view).length === 1) return report;
  const status = await healStatus(host).catch(() => undefined);
  if (status?.offline.includes(view.self.ip) && !report.evidence?.includes(marks.young)) {
    const detail =
      'the copy of the home folders does not respond: check its disk, then run "systemctl restart glusterd"';
    return { ...incomplete, state: 'failing', step: 'copy', reason: 'copy-offline', detail };
  }
  if (status?.hasSplitBrain) {
    // The query takes no locks, so it can catch a file in the middle of a change. Warn when it is seen again.
    const isKnown = own && hasMark(own, marks.splitBrain);
    return { ...contradicting, ...(isKnown ? splitBrain : { detail: 'comparing the copies again' }) };
  }
  const isCompared = status?.offline.length === 0;
  if (!isCompared && uncompared.reason !== '') return uncompared;
  if (status?.files)
    return { ...incomplete, detail: 'copying changed files to the members that are missing them' };
  return isCompared ? report : incomplete;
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
    const able = view.nodes.filter(
      node => node.capabilities.includes('home-storage') && !isLaptop(node),
    ).length;
    if (after.storage === 'replicated' && able === 0)
      return {
        refused: 'no member can store home folders: run "clusterctl package add glusterfs-server"',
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
  const isCopying = isOn && others.every(each => hasMark(each, marks.incomplete));
  return isCopying
    ? `${own.name} may have the only copy of some files: wait until "clusterctl service show home" shows that copying has finished`
    : '';
}

/** Stops GlusterFS on a removed member, but keeps its copy of the files. */
async function endStorage(host: Host): Promise<void> {
  if ((await host.which('glusterd')) === undefined) return;
  await systemctl(host, 'disable', '--now', 'glusterd');
  await host.removeFile(files.glusterdDropIn);
  // Stopping glusterd does not stop the processes that serve files, so stop them separately.
  await host.run('pkill', ['--exact', 'glusterfsd'], { timeoutMs: 10_000 });
}
