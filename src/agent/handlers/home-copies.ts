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
  const { effects, change } = await choose(admin, view, member, needsRecovery);
  if (needsRecovery) {
    const lost = view.nodes.filter(each => each.standing === 'voter' && !isHere(each)).map(each => each.name);
    const recovery = `recover the cluster from this machine, without ${lost.join(' and ')}. A voter that returns must then join as a new machine`;
    return { effects: [recovery, ...effects], needsRecovery };
  }
  if (!dryRun && !effects.every(each => confirmed.includes(each)))
    throw rejected('storage-changed-meanwhile', refusalTexts['storage-changed-meanwhile']);
  if (change && !dryRun) await decide(admin, { kind: 'change-storage', from: view.storage.version, change });
  return { effects: [...effects], isServed: isServed(view) && volume.server.node === member.id };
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
  if (isServed(view)) return repair(view, volume, member);
  const server = memberAt(view, volume.server);
  if (!server || !isHere(server) || storageReport(server)?.state === 'failing')
    return await rescue(admin, view, member, needsRecovery);
  if (server.id === member.id) return { effects: [] };
  throw unavailable('needed', `${server.name} has the current copy, and is about to serve it`);
}

/** The copy that is not chosen becomes stale, and its resync overwrites the blocks that differ. */
function repair(view: ClusterView, { server, standby, isStandbyCurrent }: Volume, member: ViewNode): Choice {
  const holder = memberAt(view, server);
  const differingKib = isStandbyCurrent ? statusOf(holder).differingKib : 0;
  if (differingKib && [server.node, standby?.node].includes(member.id)) {
    const isServer = member.id === server.node;
    const other = memberAt(view, isServer ? standby : server)?.name;
    return {
      effects: [`overwrite ${differingKib} KiB on ${other} with what ${member.name} has`],
      change: isServer ? { kind: 'confirm', isStandbyCurrent: false } : { kind: 'fail-over' },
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
  if (!server || !standby || (start && !(isServed(view) && volume.isStandbyCurrent)))
    throw unavailable('needed', 'the shared folders do not have two current copies: run "clusterctl status"');
  const { differingKib = 0 } = statusOf(server);
  const isRunning = volume.comparedAtMs === 0;
  const starts = start && !isRunning && differingKib === 0;
  if (starts)
    await decide(admin, {
      kind: 'change-storage',
      from: view.storage.version,
      change: { kind: 'compared', atMs: 0 },
    });
  const names = { server: server.name, standby: standby.name };
  if (starts) return { ...names, isRunning: true, percent: 0 };
  if (isRunning)
    return { ...names, isRunning, percent: Math.floor((100 * volume.comparedGib) / volume.sizeGib) };
  // The server's report may be from before the end.
  const { kib, files, areAllFiles } = await askMember(admin, server, 'home.differences', null);
  return { ...names, differingBytes: 1024 * kib, files: [...files], areAllFiles };
};
