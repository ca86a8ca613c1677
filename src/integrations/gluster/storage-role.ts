// Runs the role `storage` on a member, and says what the leader must know about its copy.
import type { Host } from '../../host/host.ts';
import { systemctl } from '../../host/systemd.ts';
import type { Disruption } from '../../model/drains.ts';
import { isEvacuating, isHere } from '../../model/drains.ts';
import { copyHas, service, storageMembers, storageReport } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import { hasCondition, withConditions } from '../../model/report.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Fence } from '../../reconcile/fencing.ts';
import type { Retry } from '../../reconcile/reconciler.ts';
import { reconcile } from '../../reconcile/reconciler.ts';
import type { Coordinator } from './coordinator.ts';
import { wantsToStopCopy } from './disk.ts';
import { storageFacts } from './facts.ts';
import { healStatus } from './gluster.ts';
import { files, storageParts } from './names.ts';
import { brickPid, Processes, storagePids } from './processes.ts';
import { observeSpace } from './space.ts';
import { hideCopy, missingStorageStep, observeCopy } from './storage.ts';

/** Interval between passes of the storage role while all is well. A pass runs three gluster commands, which cost 0.7 s of CPU time. */
const storageRestMs = 600_000;
/** The same while files are being copied, or while a member is about to stop. */
const storageBusyMs = 10_000;
/** How long the members need to connect to a copy that has started. GlusterFS tries every three seconds. */
const reconnectMs = 8000;

const splitBrain = {
  reason: 'split-brain',
  detail:
    'some files in /home cannot be used because their copies contradict each other: see "Resolve a split-brain" in troubleshooting.md',
};

export function storageGroup(retry: Retry, fence: Fence, coordinator: Coordinator): RoleGroup {
  const processes = new Processes();
  let last: ServiceReport | undefined;
  let brick = { pid: undefined as number | undefined, sinceMs: 0 };
  let isBusy = false;
  return {
    name: 'storage',
    restMs: () => (isBusy ? storageBusyMs : storageRestMs),
    watch: async host =>
      last
        ? `${await storagePids(host)} ${JSON.stringify(await observeSpace(host))} ${await wantsToStopCopy(host)}`
        : '',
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
            conditions: last?.conditions ?? [],
          },
        ];
      }
      if (!assignment) return [];
      const observed = await observeCopy(host);
      const missing = missingCopies(view);
      isBusy = true;
      if (missing !== '' && observed.conditions.includes('copy')) {
        last = { ...base, state: 'ready', step: '', reason: 'copies-missing', detail: missing, ...observed };
        return [last];
      }
      last = await reconcile(() => missingStorageStep(host, view, processes, coordinator), {
        host,
        assignment,
        parts: storageParts,
        fence,
        retry,
        before: last,
        onReport: report => onReport({ ...report, ...observed }),
      });
      const pid = await brickPid(host);
      if (pid !== brick.pid) brick = { pid, sinceMs: view.wallMs };
      const isYoung = Math.abs(view.wallMs - brick.sinceMs) < reconnectMs;
      last = { ...last, ...(await observeCopy(host)) };
      last = await withCopying(host, view, isYoung ? withConditions(last, 'young') : last);
      isBusy =
        hasCondition(last, 'incomplete') ||
        last.reason !== '' ||
        isYoung ||
        storageMembers(view).some(isEvacuating) ||
        (await wantsToStopCopy(host));
      return [last];
    },
  };
}

/** Returns the `home-storage` capability and the free space, or an empty list if this machine cannot store home folders. */
export async function capabilities(host: Host): Promise<string[]> {
  if ((await host.which('glusterd')) === undefined) return [];
  const bytes = (await host.roomIn(files.private)) ?? (await host.roomIn('/srv')) ?? 0;
  return ['home-storage', `home-room-gib=${Math.floor(bytes / 2 ** 30)}`];
}

/** Asks all copies whether they are up to date. This is also the proof that this member's copy responds. */
async function withCopying(host: Host, view: ClusterView, report: ServiceReport): Promise<ServiceReport> {
  if (report.state !== 'ready') return report;
  const incomplete = withConditions(report, 'incomplete');
  const contradicting = withConditions(incomplete, 'split-brain');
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
  if (status?.offline.includes(view.self.ip) && !hasCondition(report, 'young')) {
    const detail =
      'the copy of the home folders does not respond: check its disk, then run "systemctl restart glusterd"';
    return { ...incomplete, state: 'failing', step: 'copy', reason: 'copy-offline', detail };
  }
  if (status?.hasSplitBrain) {
    // The query takes no locks, so it can catch a file in the middle of a change. Warn when it is seen again.
    const isKnown = own && copyHas(own, 'split-brain');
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

/**
 * Explains why removing this member would put the home folders at risk. Returns an empty string if removal is safe. Two other members must
 * have a copy, because GlusterFS rejects writes when only one of the three copies is available.
 */
function removalRefusal(view: ClusterView, node: string): string {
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
  const isCopying = isOn && others.every(each => copyHas(each, 'incomplete'));
  return isCopying
    ? `${own.name} may have the only copy of some files: wait until "clusterctl service show home" shows that copying has finished`
    : '';
}

export function removalDisruption(view: ClusterView, node: string): Disruption | undefined {
  const text = removalRefusal(view, node);
  const working = storageMembers(view).filter(
    each => isHere(each) && storageReport(each)?.state !== 'failing',
  );
  return text === '' ? undefined : { text, isPermanent: working.length < storageFacts.copies };
}

/** Stops GlusterFS on a removed member, but keeps its copy of the files. */
export async function endStorage(host: Host): Promise<void> {
  if ((await host.which('glusterd')) === undefined) return;
  await systemctl(host, 'disable', '--now', 'glusterd');
  await host.removeFile(files.glusterdDropIn);
  // Stopping glusterd does not stop the processes that serve files, so stop them separately.
  await host.run('pkill', ['--exact', 'glusterfsd'], { timeoutMs: 10_000 });
}
