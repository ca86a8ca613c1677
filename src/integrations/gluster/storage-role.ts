// Runs the role `storage` on a member, and says what the leader must know about its copy.
import type { Host } from '../../host/host.ts';
import { versionQueryTimeoutMs } from '../../host/limits.ts';
import { isEvacuating } from '../../model/drains.ts';
import { isOfStorage, service, storageMembers } from '../../model/home.ts';
import type { ServiceReport } from '../../model/report.ts';
import { hasCondition, withConditions } from '../../model/report.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { RoleGroup } from '../../reconcile/controller.ts';
import type { Fence } from '../../reconcile/fencing.ts';
import type { Retry } from '../../reconcile/reconciler.ts';
import { reconcile } from '../../reconcile/reconciler.ts';
import { Comparison, hasPendingHeals } from './comparison.ts';
import type { Coordinator } from './coordinator.ts';
import { wantsToStopCopy } from './disk.ts';
import { files, storageParts } from './names.ts';
import { retireOldCopy, withFormerCopy } from './owner.ts';
import { brickPid, Processes, storagePids } from './processes.ts';
import { observeSpace } from './space.ts';
import { hideCopy, missingStorageStep, observeCopy } from './storage.ts';
import { withVersionAdvice } from './versions.ts';

/** Interval between passes of the storage role while all is well. A pass runs three gluster commands, which cost 0.7 s of CPU time. */
const storageRestMs = 600_000;
/** The same while files are being copied, or while a member is about to stop. */
const storageBusyMs = 10_000;
/** How long the members need to connect to a copy that has started. GlusterFS tries every three seconds. */
const reconnectMs = 8000;

export function storageGroup(retry: Retry, fence: Fence, coordinator: Coordinator): RoleGroup {
  const processes = new Processes();
  const comparison = new Comparison();
  let last: ServiceReport | undefined;
  let brick = { pid: undefined as number | undefined, sinceMs: 0 };
  let isBusy = false;
  return {
    name: 'storage',
    follows: report => last !== undefined && isOfStorage(report),
    restMs: () => (isBusy ? storageBusyMs : storageRestMs),
    watch: async host =>
      last
        ? `${await storagePids(host)} ${JSON.stringify(await observeSpace(host))} ${await wantsToStopCopy(host)} ${isBusy || (await hasPendingHeals(host))}`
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
      await retireOldCopy(host, view);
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
      last = await comparison.addTo(host, view, isYoung ? withConditions(last, 'young') : last);
      isBusy =
        hasCondition(last, 'incomplete') ||
        last.reason !== '' ||
        isYoung ||
        storageMembers(view).some(isEvacuating) ||
        (await wantsToStopCopy(host));
      return [await withFormerCopy(host, withVersionAdvice(view, last))];
    },
  };
}

/** Returns the `home-storage` capability, the free space and the major version, or an empty list if this machine cannot store home folders. */
export async function capabilities(host: Host): Promise<string[]> {
  if ((await host.which('glusterd')) === undefined) return [];
  const bytes = (await host.roomIn(files.private)) ?? (await host.roomIn('/srv')) ?? 0;
  const { stdout } = await host.run('glusterd', ['--version'], { timeoutMs: versionQueryTimeoutMs });
  const [, major] = /^glusterfs (\d+)\./.exec(stdout) ?? [];
  return [
    'home-storage',
    `home-room-gib=${Math.floor(bytes / 2 ** 30)}`,
    ...(major ? [`home-version=${major}`] : []),
  ];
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
  return `files in /cluster cannot be changed because the copies on ${names} are unavailable: start at least one of these machines`;
}
