// Carries out the steps of copy-plan.ts, and lets the volume grow. Only this class tells the log whether the standby is current, and only it
// lets DRBD go on alone. It does one thing at a time, so the two cannot overtake each other.
import { isDeepStrictEqual } from 'node:util';
import { Backoff } from '../../host/backoff.ts';
import type { Host } from '../../host/host.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { mountDisk } from '../../integrations/drbd/disk.ts';
import { isInSync, type Link } from '../../integrations/drbd/drbd.ts';
import { gibOf, Image, imageFolder, spareGib } from '../../integrations/drbd/image.ts';
import {
  isServing,
  keepExports,
  prepareServer,
  startServer,
  stopServer,
  volumeFolder,
} from '../../integrations/nfs/server.ts';
import { guardsStorage } from '../../integrations/nftables/table.ts';
import { isIpv4, storageReport } from '../../model/home.ts';
import { canStandbyServe, isStandbyExcused, memberAt, wantsHandover } from '../../model/placement.ts';
import { ServiceError } from '../../model/service-error.ts';
import { type Copy, copiesOf, type StorageChange, type Volume } from '../../model/state/storage.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';
import { Waiting } from '../../reconcile/reconciler.ts';
import { type CopyStep, nextCopyStep } from './copy-plan.ts';
import { Slot } from './slot.ts';

/** One copy on this member, as the log has it now. */
export interface Subject {
  readonly host: Host;
  readonly view: ClusterView;
  readonly volume: Volume;
  readonly copy: Copy;
  readonly isServer: boolean;
  readonly slot: Slot;
  readonly image: Image;
}

export function ownCopies(host: Host, view: ClusterView): readonly Subject[] {
  const { volume } = view.storage;
  if (!volume) return [];
  return copiesOf(view.storage)
    .filter(({ node }) => node === view.self.id)
    .map(copy => {
      const image = new Image(host, imageFolder(copy.disk, volume.name, copy.id));
      return {
        host,
        view,
        volume,
        copy,
        image,
        isServer: copy === volume.server,
        slot: new Slot(host, copy.slot),
      };
    });
}

function linkOf({ view, volume, copy, isServer }: Subject): Link | undefined {
  if (isServer && isStandbyExcused(view)) return undefined;
  const copies = copiesOf(view.storage);
  const peerIp =
    memberAt(
      view,
      copies.find(each => each !== copy),
    )?.ip ?? '';
  const pair = [volume.name, ...copies.map(({ id }) => id).sort()].join('-');
  return isIpv4(peerIp) ? { ownIp: view.self.ip, peerIp, pair } : undefined;
}

const lost = (what: string) =>
  new ServiceError(
    'copy-lost',
    false,
    `${what}, so this member does not serve: see "When a copy is lost" in docs/files.md`,
  );

export class CopyKeeper {
  readonly #parts: Pick<Context, 'changeStorage' | 'catchUp'>;
  /** Each attempt pauses all programs. */
  #handovers = new Backoff(60_000, 3_600_000);
  readonly #connections = [new Backoff(2000, 30_000), new Backoff(2000, 30_000)] as const;
  /** The copy of which this process has recorded that only it is current. A proposal with an unknown outcome ends that knowledge. */
  #aloneCopy: number | undefined;

  constructor(parts: Pick<Context, 'changeStorage' | 'catchUp'>) {
    this.#parts = parts;
  }

  /** Runs the next step. Resolves with false if there was none. @throws Waiting, ServiceError */
  async step(subject: Subject): Promise<boolean> {
    const { host, view, volume, slot, isServer } = subject;
    const link = linkOf(subject);
    if (isServer) await keepExports(host, view.nodes.map(({ ip }) => ip).filter(isIpv4));
    const facts = {
      role: isServer ? 'server' : 'standby',
      volume,
      device: await slot.device.state(),
      hasPeer: link !== undefined,
      hasRightPeer: link !== undefined && isDeepStrictEqual((await slot.note())?.link, link),
      isServing: await isServing(host),
    } as const;
    let step = nextCopyStep({ ...facts, wantsHandover: isServer && wantsHandover(view) });
    // Without a leader, neither copy could serve afterwards.
    if (step === 'hand-over' && !((await this.#parts.catchUp()) && this.#handovers.tryNow(view.wallMs)))
      step = nextCopyStep({ ...facts, wantsHandover: false });
    if (step === undefined || (step === 'connect' && !this.#connections[slot.number].tryNow(view.wallMs)))
      return false;
    if (['connect', 'serve'].includes(step) && !(await guardsStorage(host)))
      throw new Waiting('copy', 'waiting for the firewall');
    await this.#run(step, subject, link);
    return true;
  }

  async #run(step: CopyStep, subject: Subject, link: Link | undefined): Promise<void> {
    const { host, volume, copy, slot, image } = subject;
    switch (step) {
      case 'attach':
        return await attach(subject).catch(async error => {
          if (subject.isServer && canStandbyServe(subject.view))
            await this.#commit(subject, { kind: 'hand-over' });
          throw error;
        });
      case 'connect':
        return link && (await slot.connect(image, link));
      case 'disconnect':
        return await slot.disconnect();
      case 'close':
        await slot.close();
        throw new ServiceError(
          'copy-offline',
          false,
          `${image.data} was closed after an error: see "journalctl --dmesg"`,
        );
      case 'promote':
        await this.#confirm(subject, true);
        return await slot.device.promote();
      case 'promote-alone':
        await this.#confirm(subject, false);
        await slot.disconnect();
        return await slot.device.promoteAlone(volume.isNew);
      case 'resume-alone':
        // Nobody can depose a server whose standby is stale, so an interrupted resync needs no leader.
        if (volume.isStandbyCurrent || this.#aloneCopy !== copy.id) await this.#confirm(subject, false);
        // A handshake at this very moment would take the copies for equal.
        await slot.disconnect();
        return await slot.device.resume();
      case 'record-current':
      case 'record-stale':
        return await this.#confirm(subject, step === 'record-current');
      case 'record-formatted':
        return await this.#commit(subject, { kind: 'formatted' });
      case 'serve':
        await prepareServer(host, slot.device.path, volume.name);
        return await startServer(host);
      case 'hand-over':
        await stopServer(host);
        await slot.device.demote();
        // A standby that has just died would leave nobody to serve.
        if (!isInSync(await slot.device.state())) return;
        await this.#commit(subject, { kind: 'hand-over' });
        this.#handovers = new Backoff(60_000, 3_600_000);
        return;
      case 'refuse':
        return await this.#resign(subject);
    }
  }

  /** The device stays open until the log knows, because a failed disk cannot note that it has missed writes. */
  async #resign(subject: Subject): Promise<void> {
    const { host, view, slot, image } = subject;
    const state = await slot.device.state();
    // DRBD would go on confirming writes that only the standby has.
    if (state?.isPrimary && !state.isSuspended) await stopServer(host);
    if (!canStandbyServe(view)) throw lost(`DRBD reports that ${image.data} is ${state?.disk}`);
    await this.#commit(subject, { kind: 'resign' });
  }

  async #confirm(subject: Subject, isStandbyCurrent: boolean): Promise<void> {
    this.#aloneCopy = undefined;
    await this.#commit(subject, { kind: 'confirm', isStandbyCurrent });
    if (!isStandbyCurrent) this.#aloneCopy = subject.copy.id;
  }

  async #commit({ view }: Subject, change: StorageChange): Promise<void> {
    if (!(await this.#parts.changeStorage(view.storage.version, change)))
      throw new Waiting(
        'copy',
        'waiting for the leader to record which copy of the shared folders is current',
      );
  }
}

async function attach({ host, volume, copy, isServer, slot, image }: Subject): Promise<void> {
  await mountDisk(host, copy.disk);
  if (!(await image.exists())) {
    if (isServer && !volume.isNew) throw lost(`${image.folder} is missing`);
    // An unfinished attempt may have taken the room.
    await new Image(host, `${image.folder}.new`).delete();
    await needRoom(host, copy, volume.sizeGib);
    await image.create(volume.sizeGib, isServer, copy.node);
  }
  // DRBD refuses a peer that is smaller than the volume has become meanwhile.
  if (!isServer && (await image.reservedGib()) < volume.sizeGib) await image.reserve(volume.sizeGib);
  await slot.attach(image);
}

async function needRoom(host: Host, { disk }: Copy, gib: number): Promise<void> {
  // The leader has decided by a report from some seconds ago, so allow for a little that was written since.
  if ((await spareGib(host, disk)) + 1 < gib)
    throw new ServiceError(
      'copy-no-room',
      false,
      `has no room for ${gib} GiB more: free some space, or run "clusterctl home use-disk"`,
    );
}

/**
 * Reserves the space that the log asks for. The file system grows only into what the current copies have reserved. Resolves with true if
 * more steps follow.
 * @throws ServiceError
 */
export async function grow({ host, view, volume, copy, isServer, slot, image }: Subject): Promise<boolean> {
  const imageGib = await image.sizeGib();
  if (imageGib < volume.sizeGib) await needRoom(host, copy, volume.sizeGib - imageGib);
  if (Math.min(imageGib, await image.reservedGib()) < volume.sizeGib) await image.reserve(volume.sizeGib);
  if (!isServer) return false;
  const state = await slot.device.state();
  const standby = memberAt(view, volume.standby);
  const standbyGib = (standby && storageReport(standby)?.status?.sizeGib) ?? 0;
  const deviceGib = await gibOf(host, slot.device.path);
  if (deviceGib < volume.sizeGib && (!volume.isStandbyCurrent || standbyGib > deviceGib)) {
    // DRBD cannot grow during a resync, which continues afterwards.
    if (state?.syncedPercent !== undefined) await slot.disconnect();
    await slot.device.resize(!isInSync(state) && !volume.isStandbyCurrent);
    return (await gibOf(host, slot.device.path)) > deviceGib;
  }
  const { bytes = Number.POSITIVE_INFINITY } = (await host.sizeOf(volumeFolder)) ?? {};
  if (Math.ceil(bytes / 2 ** 30) < deviceGib) await runUnconfined(host, ['xfs_growfs', '-d', volumeFolder]);
  return false;
}
