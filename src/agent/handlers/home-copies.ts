// What only a person can decide about the copies of the shared folders: to give up writes, and which of two differing copies is right.
import { isHere } from '../../model/drains.ts';
import { storageReport } from '../../model/home.ts';
import { isServed, memberAt, statusOf } from '../../model/placement.ts';
import { everyCopyOf, type StorageChange, type Volume } from '../../model/state/storage.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { askMember, onlineMember } from '../request/ask.ts';
import { decide, refusalTexts } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { rejected, unavailable } from '../request/refusal.ts';
import { votersOf } from '../request/replies.ts';
import { catchUp, untilCaughtUp } from './leader.ts';

interface Choice {
  readonly effects: readonly string[];
  readonly change?: StorageChange;
  /** The member whose version of the differing blocks is right. */
  readonly version?: string;
}

export function volumeIn({ storage }: ClusterView): Volume {
  if (!storage.volume)
    throw rejected('no-role', 'the shared folders are not stored on the machines: see "clusterctl home set"');
  return storage.volume;
}

export const useCopy: Handler<'UseCopy'> = async (admin, { member: name, dryRun, confirmed }) => {
  const { votersAnswering, quorum } = votersOf(admin.agent);
  const needsRecovery = votersAnswering < quorum && (await catchUp(admin)).refused !== undefined;
  if (!needsRecovery) await untilCaughtUp(admin);
  const view = admin.agent.view();
  const member = onlineMember(admin, name);
  const volume = volumeIn(view);
  if (needsRecovery && member.id !== view.self.id)
    throw rejected('no-quorum', `the cluster has no leader: run this command on ${member.name}`);
  const { effects, change, version } = await choose(admin, view, member, needsRecovery);
  if (needsRecovery) {
    const lost = view.nodes.filter(each => each.standing === 'voter' && !isHere(each)).map(each => each.name);
    const recovery = `recover the cluster from this machine, without ${lost.join(' and ')}. A voter that returns must then join as a new machine`;
    return { effects: [recovery, ...effects], needsRecovery };
  }
  if (!dryRun && !effects.every(each => confirmed.includes(each)))
    throw rejected('storage-changed-meanwhile', refusalTexts['storage-changed-meanwhile']);
  const server = memberAt(view, volume.server);
  if (server && version !== undefined && !dryRun)
    await askMember(admin, server, 'home.chooseVersion', { node: version });
  if (change && !dryRun) await decide(admin, { kind: 'change-storage', from: view.storage.version, change });
  return {
    effects: [...effects],
    isServed: isServed(view) && volume.server.node === member.id,
    hasTwoVersions: statusOf(server).versions !== undefined,
    ...(version !== undefined && change?.kind !== 'fail-over' && { server: volume.server.node }),
  };
};

async function choose(
  admin: AdminContext,
  view: ClusterView,
  member: ViewNode,
  needsRecovery: boolean,
): Promise<Choice> {
  const volume = volumeIn(view);
  const holder = volume.isStandbyHeld ? memberAt(view, volume.standby) : undefined;
  if (holder && member.id === volume.server.node)
    return {
      effects: [`keep the repaired files, and overwrite those from before the repair on ${holder.name}`],
      change: { kind: 'accept-repair' },
    };
  if (holder?.id === member.id) return await rescue(admin, view, member, needsRecovery);
  const server = memberAt(view, volume.server);
  // A standby that keeps its own version on its disk has missed the writes since.
  const isKeptAway = statusOf(server).versions?.isComplete === false && !volume.isStandbyCurrent;
  if (isKeptAway && member.id === volume.standby?.node && member !== server)
    return await rescue(admin, view, member, needsRecovery);
  if (isServed(view)) return repair(view, volume, member);
  if (!server || !isHere(server) || storageReport(server)?.state === 'failing')
    return await rescue(admin, view, member, needsRecovery);
  if (server.id === member.id) return { effects: [] };
  throw unavailable('needed', `${server.name} has the current copy, and is about to serve it`);
}

/**
 * The two versions, first the one in use, each with the member that an operator names to choose it. That is the member on whose disk it
 * was. If that one has been removed, another member with a copy stands for it.
 */
function versionsIn(view: ClusterView, { server, standby }: Volume) {
  const { served = server.node, other = standby?.node ?? '' } =
    statusOf(memberAt(view, server)).versions ?? {};
  const named = (node: string) => view.nodes.find(({ id }) => id === node);
  const spare = [server, standby]
    .map(each => memberAt(view, each))
    .filter(each => each && each.id !== served && each.id !== other);
  return [served, other].map(node => ({ node, member: named(node) ?? spare.shift() }));
}

/** The server writes the chosen version if it has saved both. Otherwise, the other copy becomes stale, and its resync overwrites it. */
function repair(view: ClusterView, volume: Volume, member: ViewNode): Choice {
  const { server, standby, isStandbyCurrent } = volume;
  const holder = memberAt(view, server);
  const { differingKib = 0, versions } = statusOf(holder);
  const unsyncedKib = isStandbyCurrent ? differingKib : 0;
  const kib = Math.max(unsyncedKib, versions?.kib ?? 0);
  const all = kib > 0 ? versionsIn(view, volume) : [];
  const chosen = all.find(each => each.member?.id === member.id);
  if (chosen) {
    const loser = all.find(each => each !== chosen)?.member?.name ?? 'a removed machine';
    const mustServe = member.id !== server.node && member.id === standby?.node && !versions?.isComplete;
    // Only a resync makes DRBD forget the differences.
    const change = mustServe
      ? ({ kind: 'fail-over' } as const)
      : ({ kind: 'confirm', isStandbyCurrent: false } as const);
    return {
      effects: [`overwrite ${kib} KiB of the version of ${loser} with that of ${member.name}`],
      version: chosen.node,
      ...(unsyncedKib > 0 && { change }),
    };
  }
  if (member.id === server.node) return { effects: [] };
  throw rejected('needed', `${holder?.name} serves the shared folders, so no other copy is needed`);
}

async function rescue(
  admin: AdminContext,
  view: ClusterView,
  member: ViewNode,
  needsRecovery: boolean,
): Promise<Choice> {
  const volume = volumeIn(view);
  const server = memberAt(view, volume.server);
  const copies = everyCopyOf(volume).filter(({ node }) => node === member.id);
  if (copies.length === 0) throw rejected('no-role', `${member.name} has no copy of the shared folders`);
  const checked = await Promise.all(
    copies.map(async ({ id }) => ({ id, ...(await askMember(admin, member, 'home.checkCopy', { id })) })),
  );
  const [best] = checked.toSorted((a, b) => (b.writtenAtMs ?? 0) - (a.writtenAtMs ?? 0));
  if (best?.writtenAtMs === undefined)
    throw rejected(
      'unsafe-storage-change',
      `the copy on ${member.name} is incomplete, so it cannot serve: start ${server?.name ?? 'the server'}, or see "When a copy is lost" in docs/files.md`,
    );
  const since = `${new Date(best.writtenAtMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  // Without a leader, the server may have gone on alone after the last entry that this member has.
  const isCurrent = best.id === volume.standby?.id && volume.isStandbyCurrent && !needsRecovery;
  if (isCurrent && statusOf(member).workingCopies?.includes(best.id))
    return {
      effects: [`serve the shared folders from ${member.name}, whose copy is current`],
      change: { kind: 'fail-over' },
    };
  return {
    effects: [
      `serve the shared folders from ${member.name}, and give up all changes after ${since}`,
      ...(best.id === volume.server.id
        ? []
        : [
            `leave the copy on ${server?.name ?? 'the former server'} untouched, so that you can read newer files from it`,
          ]),
    ],
    change: { kind: 'accept-loss', id: best.id },
  };
}

export const compareCopies: Handler<'CompareCopies'> = async (admin, { start }) => {
  const view = admin.agent.view();
  const volume = volumeIn(view);
  const server = memberAt(view, volume.server);
  const standby = memberAt(view, volume.standby);
  // A comparison outlasts a handover.
  const { differingKib = 0, versions } = statusOf(server);
  const canCompare = standby !== undefined && (!start || (isServed(view) && volume.isStandbyCurrent));
  if (!server || !(canCompare || versions))
    throw unavailable('needed', 'the shared folders do not have two current copies: run "clusterctl status"');
  // It cannot end while the standby waits for the choice.
  const isRunning = volume.comparedAtMs === 0 && (volume.isStandbyCurrent || !versions);
  const starts = start && !isRunning && differingKib === 0 && !versions;
  if (starts)
    await decide(admin, {
      kind: 'change-storage',
      from: view.storage.version,
      change: { kind: 'compared', atMs: 0 },
    });
  const [inUse, other] = versionsIn(view, volume).map(({ member }) => member?.name ?? 'a removed machine');
  const names = { server: inUse ?? '', standby: other ?? '' };
  if (starts) return { ...names, isRunning: true, percent: 0 };
  if (isRunning)
    return { ...names, isRunning, percent: Math.floor((100 * volume.comparedGib) / volume.sizeGib) };
  // The server's report may be from before the end.
  const { kib, files, areAllFiles } = await askMember(admin, server, 'home.differences', null);
  return { ...names, differingBytes: 1024 * kib, files: [...files], areAllFiles };
};
