// The logins controller: limits for logins, private processes, scratch space, and machines that somebody sits at.

import { readRecord, recordFileIn } from '../../host/account-record.ts';
import { textOf } from '../../host/file-text.ts';
import { withTheirId } from '../../host/getent.ts';
import type { Host } from '../../host/host.ts';
import { releaseScratch, scratchOf } from '../../host/scratch.ts';
import { hasConfinedJobs } from '../../integrations/slurm/worker/job-cgroups.ts';
import { isHere, keepReason } from '../../model/drains.ts';
import { faultOf, hasCondition } from '../../model/report.ts';
import { hasOwner } from '../../model/tags.ts';
import { settingsIn } from '../../model/users.ts';
import type { ClusterView, Decision, ViewNode } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { maintain, readyReport } from '../../reconcile/reconciler.ts';
import { seatedUids, seatFile, whyFull, whyOccupied } from './owner.ts';
import { hidingInputs, keepProcessesHidden, showProcesses } from './processes.ts';
import { keepProfile, neededBytesOn, ScratchFolders } from './scratch.ts';
import { checkRoom, keepLimits, removeLimits } from './slices.ts';

const service = 'logins';

const hourMs = 3_600_000;

/** This member; undefined if the agent must leave its machine alone. */
const managedNode = (view: ClusterView): ViewNode | undefined =>
  view.nodes.find(({ id, capabilities }) => id === view.self.id && capabilities.includes('logins'));

function decideDrains(view: ClusterView): Decision[] {
  return view.nodes.filter(isHere).flatMap(node => {
    const report = node.reports.find(each => each.service === service && each.role === 'owner');
    return hasOwner(node) && !report
      ? []
      : keepReason(node, service, report && hasCondition(report, 'occupied') ? report.detail : undefined);
  });
}

export function loginsController({
  view: currentView,
  trustedMs,
  dataDir,
  configDir,
}: Pick<Context, 'view' | 'trustedMs' | 'dataDir' | 'configDir'>) {
  const scratch = new ScratchFolders(dataDir);
  /** Set when an operator resumes the member. Lasts until the owner has left. */
  let isOverruled = false;
  const owner: RoleGroup = {
    name: 'owner',
    async pass(host, view) {
      const own = managedNode(view);
      if (!own || !hasOwner(own)) return [];
      const detail = (await whyOccupied(host, own, view)) ?? (await whyFull(host, view, own));
      isOverruled &&= detail !== undefined;
      return [
        {
          ...readyReport(service, 'owner'),
          detail: detail ?? '',
          conditions: detail === undefined || isOverruled ? [] : ['occupied'],
        },
      ];
    },
  };
  const cleanUp = async (host: Host) => {
    await keepProfile(host, false);
    await removeLimits(host);
    await showProcesses(host);
    return await releaseScratch(host);
  };
  return {
    name: service,

    capabilities: async () => ['logins'],
    decide: decideDrains,
    withdraw: cleanUp,
    async resume() {
      isOverruled = true;
    },
    roleGroups: [machineGroup(currentView, scratch, configDir), owner, cleaningGroup(trustedMs, scratch)],
  } satisfies Controller;
}

function machineGroup(currentView: Context['view'], scratch: ScratchFolders, configDir: string): RoleGroup {
  const guestsOn = async (host: Host, own: ViewNode) => {
    if (!hasOwner(own)) return [];
    const { users } = await readRecord(host, recordFileIn(configDir));
    const seated = await seatedUids(host);
    return Object.values(users).filter(uid => !seated.includes(uid));
  };
  return {
    name: 'machine',
    restMs: () => 120_000,
    async watch(host) {
      const own = managedNode(await currentView());
      const inUse = own && hasOwner(own) && [await hasConfinedJobs(host), await textOf(host, seatFile)];
      const machine = [
        await textOf(host, '/etc/passwd'),
        await scratch.watch(host),
        await hidingInputs(host),
      ];
      return `${JSON.stringify(own?.tags)}${inUse}${machine}`;
    },
    async pass(host, view) {
      const own = managedNode(view);
      if (!own) return [];
      const { users } = settingsIn(view);
      const present = await withTheirId(host, users);
      const isWaiting =
        present.length < users.length &&
        !own.reports.some(each => each.service === 'users' && each.state === 'failing');
      const steps = [
        {
          what: "users see each other's processes",
          warns: 'logins-upkeep',
          run: () => keepProcessesHidden(host),
        },
        { what: 'scratch space', warns: 'logins-upkeep', run: () => scratch.keep(host, present, view.nowMs) },
        {
          what: 'logins are not limited',
          warns: 'logins-upkeep',
          run: async () => keepLimits(host, view, own, await guestsOn(host, own)),
        },
        { what: 'logins may fail', warns: 'logins-upkeep', run: () => checkRoom(host) },
      ] as const;
      const report = await maintain(steps, host, view, readyReport(service, 'machine'));
      if (faultOf(report) !== undefined) return [report];
      return isWaiting ? [{ ...report, state: 'starting', detail: 'waiting for the new accounts' }] : [];
    },
  };
}

function cleaningGroup(trustedMs: Context['trustedMs'], folders: ScratchFolders): RoleGroup {
  let cleanedAtMs = Number.NEGATIVE_INFINITY;
  return {
    name: 'cleaning',
    isBackground: true,
    restMs: () => hourMs / 12,
    async pass(host, view) {
      if (!managedNode(view)) return [];
      // The machine's group reports why there is none.
      const scratch = await scratchOf(host)
        .ensure(view.nowMs)
        .catch(() => undefined);
      if (!scratch) return [];
      const neededBytes = await neededBytesOn(host, scratch);
      const intervalMs = neededBytes > 0 ? hourMs / 4 : 24 * hourMs;
      if (view.nowMs - cleanedAtMs < intervalMs) return [];
      const wallMs = await trustedMs(host);
      if (wallMs === undefined) return [];
      await folders.clean(host, neededBytes, wallMs);
      cleanedAtMs = view.nowMs;
      return [];
    },
  };
}
